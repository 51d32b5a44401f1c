"""O cliente desiste de um pedido a caminho, por exemplo `python tests/aula/desistir.py p-1`.

Só funciona com o exercício 4 feito.
"""

import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "microsservicos"))

from comum.banco import abrir, nome_da_loja
from comum.terminal import DADOS, dizer
from coreografia import Evento
from diagrama_saga import setas
from pika import BasicProperties
from rabbitmq import conectar
from servico import Servico, tabelas


def desistencia(criado: Evento) -> Evento:
    """O que o cliente publica. criado: o evento que abriu o pedido dele."""
    pedido = {**criado.pedido, "motivo": "o cliente desistiu"}
    return Evento(f"{pedido['id']}:pedido.desistido", json.dumps(pedido))


if __name__ == "__main__":
    pasta = DADOS / "microsservicos"
    pedidos = Servico("pedidos", {}, abrir(pasta / "pedidos.db", tabelas()["pedidos"]))
    evento = desistencia(pedidos.anotada(sys.argv[1]))
    dizer(setas(evento))
    with conectar()[0] as conexao:
        conexao.channel().basic_publish(
            nome_da_loja(pasta), evento.tipo, evento.corpo, BasicProperties(message_id=evento.id)
        )
