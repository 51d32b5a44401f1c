"""Pedidos: recebe um pedido, abre a saga dele e guarda como ela terminou.

Ouve:     envio.despachado                          concluir
          estoque.recusado, estoque.liberado        cancelar
Publica:  pedido.criado; pedido.concluido ou pedido.cancelado

Envia um pedido e continua ouvindo. Leia lado a lado com monolito/pedidos.py.
"""

import json
import os
from argparse import Namespace

from comum.banco import Banco, transacao
from comum.opcoes import LinhaDeComando, ler_pedidos
from comum.pasta import Pasta
from comum.pedido import Pedido, PedidoNovo, dar_ids
from comum.terminal import POUCOS, configurar_terminal, dizer
from saga.ambiente import (
    DO_LANCADOR,
    abrir_servico,
    nome_da_loja,
    numa_sala,
    ouvir_entrada,
    pasta_da_saga,
)
from saga.coreografia import Evento, novo_evento
from saga.falhas import Interferencia
from saga.servico import Servico
from saga.validacao import conferir_criado

TABELAS = """
CREATE TABLE IF NOT EXISTS pedidos (
    pedido TEXT PRIMARY KEY, cliente TEXT NOT NULL,
    total INTEGER NOT NULL CHECK (typeof(total) = 'integer'),  -- centavos
    estado TEXT NOT NULL, motivo TEXT,
    itens TEXT NOT NULL);  -- o que foi pedido, em JSON
CREATE INDEX IF NOT EXISTS pendentes ON pedidos (estado) WHERE estado = 'pendente';
"""
PRECOS = {"livro": 5000, "caneca": 2500, "teclado": 20000, "notebook": 450000}  # centavos


def criar(banco: Banco, id: str, novo: PedidoNovo) -> Evento:
    """Calcula o total em centavos (um produto desconhecido custa 0) e grava o pedido, pendente."""
    total = 0
    for item in novo["itens"]:
        total += PRECOS.get(item["produto"], 0) * item["quantidade"]
    pedido: Pedido = {**novo, "id": id, "total": total, "motivo": None}
    banco.execute(
        "INSERT INTO pedidos VALUES (:id, :cliente, :total, 'pendente', NULL, :itens)",
        {**pedido, "itens": json.dumps(pedido["itens"])},
    )
    return novo_evento("pedido.criado", pedido)


def concluir(banco: Banco, pedido: Pedido) -> Evento:
    """Marca o pedido como concluído. A saga termina aqui."""
    banco.execute("UPDATE pedidos SET estado = 'concluido' WHERE pedido = :id", pedido)
    return novo_evento("pedido.concluido", pedido)


def cancelar(banco: Banco, pedido: Pedido) -> Evento:
    """Compensa `criar`, que foi o primeiro passo: marca o pedido como cancelado, com o motivo.

    É a última compensação da saga, porque os outros serviços já fizeram as deles.
    """
    banco.execute(
        "UPDATE pedidos SET estado = 'cancelado', motivo = :motivo WHERE pedido = :id", pedido
    )
    return novo_evento("pedido.cancelado", pedido)


# EVENTOS, em saga/coreografia.py, diz a quem um evento chega. OUVE diz o que o serviço faz com ele.
OUVE = {
    "envio.despachado": concluir,
    "estoque.recusado": cancelar,
    "estoque.liberado": cancelar,
}


def gravar_pedidos(servico: Servico, novos: list[PedidoNovo], sufixo: str = "") -> list[str]:
    """Grava cada pedido junto com o seu pedido.criado, que o Servico publica depois.

    Todo pedido entra na loja por aqui. Um id que já existe não muda nada. Devolve os ids que
    gravou. sufixo: o fim dos ids que a loja escolhe.
    """
    with transacao(servico.banco):
        por_id = dar_ids(servico.banco, novos, sufixo)
        for id, pedido_novo in por_id.items():
            criado = criar(servico.banco, id, pedido_novo)
            conferir_criado(id, criado)
            servico.anotar(id, criado)
    return list(por_id)


def abrir_e_gravar(pasta: Pasta, pedidos_novos: list[PedidoNovo], lembrete: str = "") -> Servico:
    """Grava os pedidos, diz quais gravou e devolve o serviço. lembrete: o fim dessa frase."""
    servico = abrir_servico("pedidos", TABELAS, OUVE, pasta)
    # Numa sala, este banco pode ser novo, e os dos outros serviços, da aula passada. Sem uma parte
    # sorteada, o p-1 de hoje receberia as respostas que eles anotaram para o p-1 daquele dia.
    sufixo = f"-{os.urandom(2).hex()}" if numa_sala(pasta) else ""
    ids = gravar_pedidos(servico, pedidos_novos, sufixo)
    if ids and not DO_LANCADOR:
        gravados = ", ".join(ids) if len(ids) <= POUCOS else f"{len(ids)} pedidos"
        dizer(f"pedidos: gravei {gravados}{lembrete}")
    return servico


def ler_opcoes() -> Namespace:
    """Devolve as opções da linha de comando. Encerra o programa se uma está errada."""
    parser = LinhaDeComando(__doc__)
    parser.aceitar_pedidos()
    parser.aceitar_passo()
    parser.aceitar_modos({"--sem-pedido": "só ouve", "--so-enviar": "só grava o pedido e termina"})
    return parser.ler(incompativeis={"--sem-pedido": parser.de_pedido, "--so-enviar": ["--passo"]})


def main() -> None:
    """Grava os pedidos da linha de comando e, sem --so-enviar, fica ouvindo a fila."""
    configurar_terminal()
    opcoes = ler_opcoes()
    pedidos_novos = [] if opcoes.sem_pedido else ler_pedidos(opcoes)
    enter = ouvir_entrada(opcoes.passo)
    pasta = pasta_da_saga(opcoes.dados)
    if opcoes.so_enviar:
        abrir_e_gravar(pasta, pedidos_novos, ". Só um Pedidos com esta pasta de dados vai publicar")
        return

    from mensageria.conexao import ler_enderecos  # só aqui o serviço precisa do pika
    from mensageria.consumidor import servir

    enderecos = ler_enderecos()
    servico = abrir_e_gravar(pasta, pedidos_novos)
    servir(servico, nome_da_loja(pasta), enderecos, Interferencia(enter))


if __name__ == "__main__":
    main()
