"""As travas (locks) de um participante: o que um pedido travou, nenhum outro pedido usa.

Um pedido pega as travas quando o participante promete e só as solta na fase 2. É o travamento
estrito em duas fases (strict two-phase locking, 2PL). É ele, e não o 2PC, que isola um pedido do
outro (Bernstein, Hadzilacos e Goodman, "Concurrency Control and Recovery in Database Systems",
1987, cap. 3). As travas são gravadas junto com a promessa, então resistem a uma morte.
"""

from functools import lru_cache
from typing import NamedTuple

from comum.banco import Banco
from duas_fases.revezamento import Revezamento

TRAVAS = """
CREATE TABLE IF NOT EXISTS travas (recurso TEXT PRIMARY KEY, pedido TEXT NOT NULL) WITHOUT ROWID;
"""


class Trava(NamedTuple):
    """Um recurso travado, como "livro", e o id do pedido que o travou."""

    recurso: str
    pedido: str


class Travas:
    """A tabela de travas de um banco. `pegar` e `soltar` fazem parte da transação de quem chama."""

    def __init__(self, banco: Banco, revezamento: Revezamento):
        self.banco = banco
        self.revezamento = revezamento

    def procurar(self, recursos: list[str]) -> Trava | None:
        """Devolve uma trava que já existe sobre estes recursos, ou None se todos estão livres."""
        for recurso in recursos:
            consulta = "SELECT pedido FROM travas WHERE recurso = ?"
            if linha := self.banco.execute(consulta, (recurso,)).fetchone():
                return Trava(recurso, linha[0])
        return None

    def esperar(self, recursos: list[str]) -> Trava | None:
        """Espera os recursos ficarem livres. Se o prazo acaba antes, devolve a trava que ficou.

        Quem espera não segura nenhum deles, porque um pedido pega todos de uma vez. O participante
        não tem como saber se o coordenador de quem travou ainda está vivo.
        """

        @lru_cache(maxsize=1)  # enquanto o banco não muda, a consulta não precisa ser refeita
        def estao_livres(mudancas_no_banco: int) -> bool:
            return self.procurar(recursos) is None

        self.revezamento.esperar(lambda: estao_livres(self.banco.total_changes))
        return self.procurar(recursos)

    def pegar(self, id: str, recursos: list[str]) -> None:
        """Trava para o pedido `id` todos estes recursos, que precisam estar livres."""
        for recurso in recursos:
            self.banco.execute("INSERT INTO travas VALUES (?, ?)", (recurso, id))

    def soltar(self, id: str) -> None:
        """Solta tudo o que o pedido `id` travou."""
        self.banco.execute("DELETE FROM travas WHERE pedido = ?", (id,))

    def por_pedido(self) -> dict[str, list[str]]:
        """Devolve {id de um pedido: o que ele trava}, como {"p-1": ["livro"]}."""
        travados: dict[str, list[str]] = {}
        for recurso, id in self.banco.execute("SELECT recurso, pedido FROM travas"):
            travados.setdefault(id, []).append(recurso)
        return travados
