"""As transações do SQLite. Cada uma grava num arquivo só, e é por isso que há protocolos.

Toda gravação é forçada (forced write), ou seja, o COMMIT só termina quando ela já está no disco.
Quem liga isso é `Pasta.abrir`, em pasta.py (manual do SQLite, "PRAGMA synchronous").
"""

import sqlite3
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import NoReturn

from comum.terminal import dizer

PACIENCIA = 1  # segundos de espera por outro programa, antes de dizer isso na tela
SO_TRANSACAO = (
    "tire o commit, o rollback, o executescript ou o `with banco`, porque quem encerra a transação "
    "é a loja. Para não ter o que desfazer, confira tudo antes de escrever, como faz Estoque"
)


@contextmanager
def transacao(banco: "Banco") -> Iterator[None]:
    """Em `with transacao(banco):`, grava o bloco inteiro ou, se houver uma exceção, não grava nada.

    Uma transação não pode ficar dentro de outra.
    """
    banco.insistir("BEGIN IMMEDIATE")  # daqui até o fim, nenhum outro programa grava neste banco
    try:
        yield
    except BaseException:
        if banco.in_transaction:  # com o disco cheio, o SQLite já desfez tudo sozinho
            banco.execute("ROLLBACK")
        raise
    banco.execute("COMMIT")


class Banco(sqlite3.Connection):
    """Uma conexão do sqlite3 que ajuda a não encerrar uma transação no meio.

    Dentro de uma transação, `commit`, `rollback` e `executescript` levantam RuntimeError, e
    `with banco` levanta esse erro sempre. Um COMMIT em SQL, com `banco.execute`, não é barrado.
    """

    def __init__(self, arquivo: Path | str = ":memory:"):
        # No monolito, as threads dos pedidos usam a mesma conexão, uma de cada vez.
        super().__init__(arquivo, timeout=PACIENCIA, isolation_level=None, check_same_thread=False)
        self.arquivo = arquivo

    def insistir(self, sql: str) -> None:
        """Executa o comando assim que outro programa soltar o arquivo. Se demora, diz qual é."""
        hora_de_avisar = time.monotonic() + PACIENCIA
        while True:
            try:
                self.execute(sql)
                return
            except sqlite3.OperationalError as erro:
                if not ocupado(erro):
                    raise
            time.sleep(0.05)
            if time.monotonic() > hora_de_avisar:
                dizer(f"esperando outro programa terminar de gravar em {self.arquivo}")
                hora_de_avisar = float("inf")

    def commit(self) -> None:
        """Fora de uma transação, não há o que fazer. Dentro, gravaria só metade do trabalho."""
        if self.in_transaction:
            raise RuntimeError(SO_TRANSACAO)

    rollback = commit

    def executescript(self, sql: str, /) -> sqlite3.Cursor:
        """Executa vários comandos. No sqlite3, isso começa com um COMMIT."""
        self.commit()
        return super().executescript(sql)

    def __enter__(self) -> NoReturn:
        raise RuntimeError(SO_TRANSACAO)


Bancos = Mapping[str, Banco]  # {nome, como "estoque": o banco dele}


def consultar(banco: Banco, consulta: str, **valores: str) -> sqlite3.Cursor:
    """Como `banco.execute`, mas cada linha se lê pelo nome da coluna, como em linha["total"]."""
    cursor = banco.cursor()
    cursor.row_factory = sqlite3.Row
    return cursor.execute(consulta, valores)


def ocupado(erro: Exception) -> bool:
    """Diz se o SQLite desistiu porque outra conexão está com o arquivo."""
    return "database is locked" in str(erro)  # o Python 3.10 não dá o código do erro
