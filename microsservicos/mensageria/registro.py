"""O registro de qual é o banco de cada serviço. Não faz parte da lição, e você pode pular.

Com dois bancos para Pagamentos, um cobraria, e o outro não teria o que estornar. Isso aconteceria
se dois grupos de uma sala iniciassem o mesmo serviço, ou se alguém apagasse o banco dele.

Por isso cada banco tem um id. O RabbitMQ lembra o primeiro id com que cada serviço entrou e recusa
os outros. Mas a cópia de um banco tem o mesmo id, e um RabbitMQ que nasce vazio aceita quem chegar
primeiro.
"""

import random

from pika.adapters.thread_safe_connection import Channel
from pika.exceptions import ChannelClosedByBroker

from comum.banco import Banco, transacao
from comum.terminal import sair_com_erro

DECLARADO_DE_OUTRO_JEITO = 406  # o código do erro PRECONDITION_FAILED


def identificar(banco: Banco) -> int:
    """Devolve o id do banco. Ele é sorteado na primeira vez e fica no cabeçalho do arquivo."""
    with transacao(banco):
        id: int = banco.execute("PRAGMA application_id").fetchone()[0]
        if id == 0:
            id = random.randrange(1, 2**31)
            banco.execute(f"PRAGMA application_id = {id}")
    return id


def registrar_o_banco(canal: Channel, nome_da_loja: str, servico: str, id_do_banco: int) -> None:
    """Faz o RabbitMQ lembrar qual é o banco do serviço. Se já era outro, encerra o programa.

    O RabbitMQ não deixa declarar um exchange de novo com outro "alternate-exchange". Por isso
    guardamos o id nessa opção, num exchange em que ninguém publica.
    """
    fila = f"{nome_da_loja}.{servico}"
    registro = f"{fila}.banco"
    opcoes = {"alternate-exchange": f"{registro}-{id_do_banco}"}
    try:
        canal.exchange_declare(registro, durable=True, auto_delete=True, arguments=opcoes)
    except ChannelClosedByBroker as erro:
        if erro.reply_code != DECLARADO_DE_OUTRO_JEITO:
            raise
        sair_com_erro(
            f"{servico}: a loja {nome_da_loja} já tem este serviço em outro lugar, com outro "
            "banco. Numa sala, um serviço só muda de lugar com uma LOJA nova para todos. "
            "Fora de uma sala, recomece com o --limpar de orquestracao.py"
        )
    canal.queue_bind(fila, registro)  # assim, o registro some junto com a fila
