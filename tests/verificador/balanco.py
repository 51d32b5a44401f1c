"""As contas da loja num estado: as invariantes violadas e o que aconteceu com cada pedido."""

import sqlite3
from collections.abc import Iterable, Sequence
from contextlib import closing
from typing import NamedTuple

from comum.banco import Banco
from comum.invariantes import TERMINO, violacoes
from verificador.banco_em_memoria import Copia, preencher
from verificador.casos import Caso

TABELAS_DO_NEGOCIO = ["pedidos", "produtos", "reservas", "clientes", "cobrancas", "envios"]

# Conta para este pedido tudo o que saiu da prateleira ou do saldo e não é de nenhum outro.
CONTA = """
    SELECT (SELECT estado FROM pedidos WHERE pedido = :id),
           p.inicial - p.quantidade - (SELECT ifnull(sum(quantidade), 0) FROM reservas
                                        WHERE produto = :produto AND pedido <> :id),
           p.quantidade,
           p.inicial,
           c.inicial - c.saldo - (SELECT ifnull(sum(total), 0) FROM cobrancas
                                   WHERE cliente = :cliente AND pedido <> :id),
           (SELECT count(*) FROM envios WHERE pedido = :id),
           (SELECT count(*) FROM reservas WHERE pedido = :id),
           (SELECT count(*) FROM cobrancas WHERE pedido = :id)
      FROM produtos p, clientes c WHERE p.produto = :produto AND c.cliente = :cliente"""


class Conta(NamedTuple):
    """O que os bancos dizem de um pedido."""

    caso: Caso
    estado: str | None  # None se Pedidos não o registrou
    sairam: int  # unidades do produto, como as duas seguintes
    sobram: int
    havia: int
    pago: int  # centavos
    pacotes: int  # linhas de uma tabela, como as duas seguintes
    reservas: int
    cobrancas: int

    @property
    def fecha(self) -> bool:
        """Se o pedido terminou e foi atendido por inteiro, ou não custou nada a ninguém."""
        efeito = self.sairam, self.pago, self.pacotes, self.reservas, self.cobrancas
        if self.estado == "concluido":
            return efeito == (self.caso.quantidade, self.caso.com_total()["total"], 1, 1, 1)
        return self.estado != "pendente" and not any(efeito)

    @property
    def terminou_como_devia(self) -> bool:
        """Se o estado do pedido é o que o caso exige."""
        return self.caso.fim in (None, self.estado)


class Balanco(NamedTuple):
    """violadas: os nomes das invariantes violadas, menos o término. contas: uma por pedido."""

    violadas: list[str]
    contas: list[Conta]


def fazer_balanco(
    copias: Iterable[Copia], iniciais: Iterable[Copia], casos: Sequence[Caso]
) -> Balanco:
    """Confere estes bancos com as consultas do veredito da loja. iniciais: como eles começaram."""
    with closing(_juntar(copias, iniciais)) as bancos:
        violadas = [invariante.nome for invariante in violacoes(bancos) if invariante != TERMINO]
        contas = [Conta(caso, *bancos.execute(CONTA, caso._asdict()).fetchone()) for caso in casos]
    return Balanco(violadas, contas)


def _juntar(copias: Iterable[Copia], iniciais: Iterable[Copia]) -> Banco:
    """Um banco só, com as tabelas de negócio de todos e sem as que o código em teste criou."""
    bancos = sqlite3.connect(":memory:", isolation_level=None)
    for copia, inicial in zip(copias, iniciais):
        for sql in copia.esquema:
            _, tipo, nome, *_ = sql.split()
            if tipo == "TABLE" and nome in TABELAS_DO_NEGOCIO and nome in inicial.tabelas:
                bancos.execute(sql)
                preencher(bancos, nome, copia.tabelas[nome])
    return bancos
