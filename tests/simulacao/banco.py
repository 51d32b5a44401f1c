"""Um SQLite de verdade, na memória, que avisa de cada gravação e sabe voltar no tempo.

Cada história se passa dentro de uma grande transação, que nunca faz COMMIT e é desfeita antes da
história seguinte. Dentro dela, há duas marcas (SAVEPOINT):

    disco       a última gravação forçada, aonde uma queda de energia volta
    transacao   o BEGIN do programa, aonde um ROLLBACK ou uma morte voltam
"""

import sqlite3
from collections.abc import Callable
from typing import Any

from comum.banco import Banco
from comum.pasta import executar_comandos


class BancoSimulado(Banco):
    """O banco de um participante ou de um serviço. sql: cria as tabelas dele.

    ao_escrever é chamada a cada escrita de uma transação. Um COMMIT, ou uma escrita avulsa, é uma
    gravação, e fica entre antes_de_gravar("do COMMIT") e depois_de_gravar().
    """

    def __init__(
        self,
        sql: str,
        ao_escrever: Callable[[], None],
        antes_de_gravar: Callable[[str], None],
        depois_de_gravar: Callable[[], None],
    ):
        super().__init__()
        self.ao_escrever = ao_escrever
        self.antes_de_gravar = antes_de_gravar
        self.depois_de_gravar = depois_de_gravar
        self.de_verdade = sqlite3.Cursor(self).execute
        self.aberta = False  # se o programa está no meio de uma transação
        self.forcada = True  # se a próxima gravação espera pelo disco
        self.tem_o_que_perder = False  # se há uma gravação depois da última forçada
        sqlite3.Cursor(self).executescript(f"{sql}; BEGIN")

    def recomecar(self) -> None:
        """Volta aos dados iniciais."""
        self.desconectar()
        self.de_verdade("ROLLBACK")
        self.de_verdade("BEGIN")
        self.de_verdade("SAVEPOINT disco")
        self.tem_o_que_perder = False

    def desconectar(self) -> None:
        """Esquece a transação e as opções de um programa que terminou."""
        self._desfazer()
        self.forcada = True

    def cortar_energia(self) -> None:
        """Depois de `desconectar`, perde o que não foi forçado ao disco."""
        self.de_verdade("ROLLBACK TO disco")
        self.tem_o_que_perder = False

    # --- o que o programa chama ---

    @property
    def in_transaction(self) -> bool:
        """Só conta a transação do programa, e não a que guarda as marcas."""
        return self.aberta

    def cursor(self, *_: Any, **__: Any) -> Any:
        """Devolve um cursor, cujos comandos também passam por `interceptar`."""
        return CursorSimulado(self)

    def execute(self, sql: str, valores: Any = (), /) -> Any:
        """Executa o comando num cursor novo."""
        return self.cursor().execute(sql, valores)

    def executemany(self, sql: str, valores: Any, /) -> Any:
        """Executa o comando num cursor novo, para cada conjunto de valores."""
        return self.cursor().executemany(sql, valores)

    def executescript(self, sql: str, /) -> Any:
        """Executa um comando de cada vez, porque o do sqlite3 apagaria as marcas."""
        self.commit()
        executar_comandos(self, sql)

    def interceptar(self, sql: str, valores: Any, executar: Callable[[str, Any], object]) -> None:
        """Executa o comando. Os que abrem e fecham uma transação viram marcas."""
        comando = sql.strip("; \n").upper()
        if comando.startswith(("SELECT", "CREATE TABLE IF NOT EXISTS")):  # repetir não muda nada
            executar(sql, valores)
        elif comando.startswith("PRAGMA SYNCHRONOUS"):
            self.forcada = comando.endswith("FULL")
        elif comando.startswith("BEGIN"):
            self._abrir()
        elif comando == "ROLLBACK":
            self._desfazer()
        elif comando == "COMMIT":
            self.antes_de_gravar("do COMMIT")
            self.de_verdade("RELEASE transacao")
            self.aberta = False
            self._gravou()
        elif self.aberta:
            self.ao_escrever()
            executar(sql, valores)
        else:
            self.antes_de_gravar("de uma gravação")
            executar(sql, valores)
            self._gravou()

    def _abrir(self) -> None:
        if self.aberta:
            raise sqlite3.OperationalError("uma transação não pode ficar dentro de outra")
        self.de_verdade("SAVEPOINT transacao")
        self.aberta = True

    def _desfazer(self) -> None:
        if self.aberta:
            self.de_verdade("ROLLBACK TO transacao")
            self.de_verdade("RELEASE transacao")
        self.aberta = False

    def _gravou(self) -> None:
        if self.forcada:
            self.de_verdade("SAVEPOINT disco")  # ROLLBACK TO volta à mais nova com este nome
        self.tem_o_que_perder = not self.forcada
        self.depois_de_gravar()


class CursorSimulado(sqlite3.Cursor):
    """Um cursor que deixa o banco ver cada comando antes de executá-lo."""

    connection: BancoSimulado

    def execute(self, sql: str, valores: Any = (), /) -> Any:
        """Como no sqlite3."""
        self.connection.interceptar(sql, valores, super().execute)
        return self

    def executemany(self, sql: str, valores: Any, /) -> Any:
        """Como no sqlite3."""
        self.connection.interceptar(sql, valores, super().executemany)
        return self
