"""A vida de um serviço: entra no RabbitMQ e trabalha; se a conexão cai, entra de novo."""

import time
from argparse import Namespace
from collections.abc import Callable, Iterable
from typing import NoReturn

import rabbitmq  # antes de fila.py, porque diz o que fazer se faltar o pika
from comum.banco import abrir, entrar, nome_da_loja
from comum.pedido import Opcoes
from comum.terminal import DO_LANCADOR, dizer, ouvir_entrada
from coreografia import Evento, conferir_servico
from diagrama_saga import Desenho
from fila import VALIDADE, AMQPError, Fila
from servico import TABELAS, Servico


def servir(nome: str, tabelas: str, ouve: dict[str, Callable], descricao: str) -> None:
    """O programa de um serviço. Pedidos tem um só dele, porque também recebe pedidos."""
    escolha = Opcoes(descricao, com_passo=True).parse_args()
    viver(abrir_servico(nome, tabelas, ouve, escolha), escolha)


def abrir_servico(
    nome: str, tabelas: str, ouve: dict[str, Callable], escolha: Namespace
) -> Servico:
    """O serviço, com o banco dele, na loja de --dados."""
    conferir_servico(nome, ouve)
    pasta = escolha.dados / "microsservicos"
    entrar(pasta)
    return Servico(nome, ouve, abrir(pasta / f"{nome}.db", tabelas + TABELAS))


class FilaNaTela(Fila):
    """Uma fila que desenha cada evento um instante antes de publicar."""

    def __init__(self, conexao: rabbitmq.Connection, loja: str, desenho: Desenho):
        super().__init__(conexao, loja, desenho.servico)
        self.desenho = desenho

    def publicar(self, eventos: Iterable[Evento]) -> None:
        super().publicar(self.desenho.um_a_um(list(eventos)))


def viver(
    servico: Servico,
    escolha: Namespace,
    abrir_sagas: Callable[[Servico, Fila, int], int] | None = None,
) -> NoReturn:
    """Dá os quatro passos a cada lote de eventos, para sempre. abrir_sagas: só Pedidos tem.

    Se a conexão cai, faz tudo outra vez: o que ficou sem ack volta à fila.
    """
    loja = nome_da_loja(escolha.dados / "microsservicos")
    desenho = Desenho(servico.nome, escolha.passo)
    if escolha.passo or DO_LANCADOR:
        ouvir_entrada(desenho.enter)
    dito = ""
    while True:
        try:
            conexao, onde = rabbitmq.conectar()
            with conexao:
                fila = FilaNaTela(conexao, loja, desenho)
                outros = f" (outras conexões ouvindo: {fila.outros})" if fila.outros else ""
                dizer(f"{servico.nome}: ouvindo a fila {fila.nome}, em {onde}{outros}")
                dito, abertas, usadas_em = "", 0, time.monotonic()
                while True:
                    if abrir_sagas:
                        abertas = abrir_sagas(servico, fila, abertas)
                    if fila.esperar():
                        servico.processar_lote(fila)
                    elif time.monotonic() - usadas_em > VALIDADE / 24:
                        rabbitmq.usar_filas(fila.canal, loja)
                        usadas_em = time.monotonic()
        except AMQPError as erro:
            # Sob o lançador, quem diz que não há RabbitMQ é rabbitmq.py.
            calado = DO_LANCADOR and isinstance(erro, rabbitmq.SEM_RABBITMQ)
            if str(erro) != dito and not calado:
                dizer(f"{servico.nome}: esperando o RabbitMQ: {erro}")
            dito = str(erro)
        time.sleep(0.5)
