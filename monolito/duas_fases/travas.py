"""As travas (locks) de um participante: o que um pedido travou, nenhum outro pedido usa.

Um pedido pega as travas quando o participante promete e só as solta na fase 2. É o travamento
estrito em duas fases (strict two-phase locking, 2PL). É ele, e não o 2PC, que isola um pedido do
outro (Bernstein, Hadzilacos e Goodman, "Concurrency Control and Recovery in Database Systems",
1987, cap. 3). As travas são gravadas junto com a promessa, então resistem a uma morte.
"""

from collections.abc import Callable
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

    def esperar(
        self, id: str, recursos: list[str], ao_esperar: Callable[[str, Trava], None]
    ) -> Trava | None:
        """Espera todos os recursos ficarem livres e devolve None. Se não adianta, devolve a trava.

        Só adianta esperar por um pedido a caminho. As travas de um pedido que ninguém mais conduz
        ficam até uma recuperação. Se vai haver espera, chama antes ao_esperar(id, a trava).
        """
        trava = self._obstaculo(recursos)
        if trava is None or self._abandonada(trava):
            return trava
        ao_esperar(id, trava)
        mudancas_vistas = self.banco.total_changes

        def acabou() -> bool:
            nonlocal trava, mudancas_vistas
            if self.banco.total_changes != mudancas_vistas:  # senão, não precisa consultar de novo
                mudancas_vistas = self.banco.total_changes
                trava = self._obstaculo(recursos)
            return trava is None or self._abandonada(trava)

        self.revezamento.esperar(acabou)
        return trava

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

    def _obstaculo(self, recursos: list[str]) -> Trava | None:
        """Devolve uma trava que já existe sobre estes recursos, de preferência uma abandonada."""
        consulta = "SELECT pedido FROM travas WHERE recurso = ?"
        travas = [
            Trava(recurso, dono)
            for recurso in recursos
            for (dono,) in self.banco.execute(consulta, (recurso,))
        ]
        return max(travas, key=self._abandonada) if travas else None

    def _abandonada(self, trava: Trava) -> bool:
        return trava.pedido not in self.revezamento.a_caminho
