"""O degrau 3, num RabbitMQ de verdade: Estoque como quase todo mundo escreve da primeira vez.

Mate o verdadeiro e rode este. Antes de publicar, ele espera um Enter.
"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "microsservicos"))

from comum.pedido import Opcoes
from coreografia import Evento
from consumidor import abrir_servico, viver
from servico_estoque import OUVE, TABELAS

TIRAR = "UPDATE produtos SET quantidade = quantidade - :quantidade WHERE produto = :produto"


def atender(servico, fila):
    for evento in fila.receber():
        id = evento.pedido["id"]
        servico.banco.executemany(TIRAR, evento.pedido["itens"])
        input(f"{id}: tirei da prateleira, e ninguém sabe")
        fila.publicar([Evento(f"{id}:estoque.reservado", evento.corpo)])
        fila.ack([evento])


if __name__ == "__main__":
    escolha = Opcoes(__doc__, com_passo=True).parse_args()
    servico = abrir_servico("estoque", TABELAS, OUVE, escolha)
    servico.processar_lote = lambda fila: atender(servico, fila)
    viver(servico, escolha)
