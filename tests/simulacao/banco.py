"""Um SQLite de verdade, na memória, que avisa de cada gravação e sabe voltar no tempo.

Cada história se passa dentro de uma grande transação, que nunca faz COMMIT e é desfeita antes da
história seguinte. Dentro dela, há duas marcas (SAVEPOINT):

    disco       a última gravação forçada, aonde uma queda de energia volta
    transacao   o BEGIN do programa, aonde um ROLLBACK ou uma morte voltam
"""

import sqlite3
from collections.abc import Callable, Iterable
from typing import Any

from comum.banco import Banco
from comum.pasta import executar_comandos


class BancoSimulado(Banco):
    """O banco de um participante ou de um serviço. sql: cria as tabelas dele.

    ao_escrever é chamada a cada INSERT, UPDATE ou DELETE. Um COMMIT, ou uma escrita fora de uma
    transação, é uma gravação: ela fica entre antes_de_gravar(o_que) e depois_de_gravar().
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
        self.de_verdade = super().execute
        self.aberta = False  # se o programa está no meio de uma transação
        self.forcada = True  # se a próxima gravação espera pelo disco
        self.tem_o_que_perder = False  # se há uma gravação depois da última forçada
        sqlite3.Connection.executescript(self, f"{sql}; BEGIN")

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

    def execute(self, sql: str, valores: Any = (), /) -> sqlite3.Cursor:
        """Executa o comando. Os que abrem e fecham uma transação viram marcas."""
        verbo = sql.replace(";", " ").lstrip()[:9].upper()
        if verbo.startswith("SELECT"):
            return self.de_verdade(sql, valores)
        if sql.startswith("PRAGMA synchronous"):
            self.forcada = sql.endswith("FULL")
        elif verbo.startswith("BEGIN"):
            self._abrir()
        elif verbo.startswith("ROLLBACK"):
            self._desfazer()
        elif verbo.startswith("COMMIT"):
            self.antes_de_gravar("fazer o COMMIT")
            self.de_verdade("RELEASE transacao")
            self.aberta = False
            self._gravou()
        else:
            return self._escrever(self.de_verdade, sql, valores)
        return self.cursor()

    def executemany(self, sql: str, valores: Iterable[Any], /) -> sqlite3.Cursor:
        """Executa o comando para cada conjunto de valores."""
        return self._escrever(super().executemany, sql, valores)

    def executescript(self, sql: str, /) -> sqlite3.Cursor:
        """Executa um comando de cada vez, porque o do sqlite3 apagaria as marcas."""
        self.commit()
        executar_comandos(self, sql)
        return self.cursor()

    def _escrever(
        self, executar: Callable[[str, Any], sqlite3.Cursor], sql: str, valores: Any
    ) -> sqlite3.Cursor:
        self.ao_escrever()
        if self.aberta:
            return executar(sql, valores)
        self.antes_de_gravar("gravar")
        cursor = executar(sql, valores)
        self._gravou()
        return cursor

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
