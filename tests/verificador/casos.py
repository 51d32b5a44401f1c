"""Os pedidos com que o verificador experimenta a loja, e como cada um deve terminar."""

from collections.abc import Iterable
from typing import NamedTuple

import pedidos
from comum.pedido import CENARIOS, Pedido, PedidoNovo, novo_pedido


class Caso(NamedTuple):
    """Um pedido de um item só. fim: "concluido", "cancelado" ou None, se os dois servem."""

    cliente: str
    produto: str
    quantidade: int
    cep: str
    fim: str | None
    id: str = "p-1"

    @property
    def mercadoria(self) -> str:
        """O item por extenso, como "2 livros"."""
        return f"{self.quantidade} {self.produto}{'s' if self.quantidade > 1 else ''}"

    def disputa_com(self, outro: "Caso") -> bool:
        """Diz se os dois pedidos precisam de uma mesma trava."""
        return self.cliente == outro.cliente or self.produto == outro.produto

    def como_chega(self) -> PedidoNovo:
        """Devolve o pedido que o cliente manda."""
        return {**novo_pedido(self.cliente, self.produto, self.quantidade, self.cep), "id": self.id}

    def com_total(self) -> Pedido:
        """Devolve o pedido que o coordenador recebe."""
        return pedidos.criar(self.id, self.como_chega())


def numerar(casos: Iterable[Caso]) -> list[Caso]:
    """Devolve os mesmos casos, com os ids p-1, p-2..."""
    return [caso._replace(id=f"p-{numero}") for numero, caso in enumerate(casos, 1)]


SUCESSO = Caso(*CENARIOS["sucesso"], fim="concluido")
SEM_ESTOQUE = Caso(*CENARIOS["sem-estoque"], fim="cancelado")
SEM_SALDO = Caso(*CENARIOS["pagamento-recusado"], fim="cancelado")
SEM_ENTREGA = Caso(*CENARIOS["envio-recusado"], fim="cancelado")
OS_QUATRO = [SUCESSO, SEM_ESTOQUE, SEM_SALDO, SEM_ENTREGA]

CANECAS_DA_ANA = SUCESSO._replace(produto="caneca")
CANECAS_DA_CARLA = CANECAS_DA_ANA._replace(cliente="carla")
# Só há dois notebooks. Carla não tem como pagar, mas a reserva dela pode barrar Ana.
ULTIMOS_NOTEBOOKS = numerar(
    [
        SUCESSO._replace(cliente="carla", produto="notebook", fim="cancelado"),
        SUCESSO._replace(produto="notebook", fim=None),
    ]
)
