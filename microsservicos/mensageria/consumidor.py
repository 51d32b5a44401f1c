"""O laço de um serviço: conecta ao RabbitMQ e consome a fila. Se a conexão cai, reconecta."""

import threading
import time
from argparse import Namespace
from collections.abc import Callable, Mapping
from typing import NoReturn

from pika import URLParameters
from pika.exceptions import AMQPError

from comum.opcoes import MOMENTOS, LinhaDeComando
from comum.terminal import configurar_terminal, dizer
from mensageria.conexao import SEM_MEMORIA, Espera, conectar, explicar, ler_enderecos
from mensageria.fila import Fila
from saga.ambiente import abrir_servico, nome_da_loja, ouvir_entrada, pasta_da_saga
from saga.falhas import FilaComFalhas
from saga.servico import FilaDeEventos, Servico, Tratador


def main(nome: str, tabelas: str, ouve: Mapping[str, Tratador], descricao: str) -> NoReturn:
    """É o `main` de todo serviço, menos Pedidos. descricao: o texto do --help."""
    configurar_terminal()
    parser = LinhaDeComando(descricao)
    parser.aceitar_passo()
    ajuda = "morre de verdade no primeiro lote"
    parser.add_argument("--falha", dest="momento_da_falha", choices=MOMENTOS, help=ajuda)
    opcoes = parser.parse_args()
    enderecos = ler_enderecos()
    enter = ouvir_entrada(opcoes.passo)
    servir(abrir_servico(nome, tabelas, ouve, opcoes.dados), enderecos, opcoes, enter)


def servir(
    servico: Servico,
    enderecos: list[URLParameters],
    opcoes: Namespace,
    enter: threading.Event,
    abrir_sagas: Callable[[Servico, FilaDeEventos, int], int] | None = None,
) -> NoReturn:
    """Processa um lote depois do outro, até o programa morrer.

    enter: o que `ouvir_entrada` devolveu. abrir_sagas: a função de Pedidos, que os outros não têm.
    """
    nome = nome_da_loja(pasta_da_saga(opcoes.dados))
    espera = Espera(servico.nome)
    while True:
        try:
            conexao, onde = conectar(enderecos)
            with conexao:
                conexao.add_on_connection_blocked_callback(lambda *_: espera.avisar(SEM_MEMORIA))
                fila = Fila(conexao, nome, servico.nome)
                dizer(f"{servico.nome}: ouvindo a fila {fila.nome}, em {onde}")
                espera.terminar()
                com_falhas = FilaComFalhas(fila, servico, opcoes, enter)
                ultimo_aberto = 0
                while True:
                    if abrir_sagas:
                        ultimo_aberto = abrir_sagas(servico, com_falhas, ultimo_aberto)
                    if fila.esperar():
                        servico.processar_lote(com_falhas)
        except AMQPError as erro:  # o que estava sem ack volta para a fila
            espera.avisar(explicar(erro))
        time.sleep(0.5)
