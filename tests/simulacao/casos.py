"""Os pedidos das histórias. Um caso é uma lista deles, e quem não tem id ganha p-1, p-2..."""

from typing import NamedTuple

from comum.pedido import CENARIOS, PedidoNovo, novo_pedido


class Venda(NamedTuple):
    """Um pedido, e o estado em que ele termina se nada falhar."""

    pedido: PedidoNovo
    fim: str


Caso = list[Venda]

PERTO, LONGE = "01310-100", "69900-062"  # Envio só entrega no primeiro CEP

CENARIO: dict[str, Caso] = {
    nome: [Venda(novo_pedido(*campos), "concluido" if nome == "sucesso" else "cancelado")]
    for nome, campos in CENARIOS.items()
}
DUAS_CANECAS = [Venda(novo_pedido("ana", "caneca", 2, PERTO), "concluido")]

# Dois pedidos mostram o que um só não mostra, como um lote ou duas dúvidas ao mesmo tempo.
UM_VAI_E_OUTRO_VOLTA = [
    Venda(novo_pedido("ana", "livro", 2, PERTO), "concluido"),
    Venda(novo_pedido("ana", "livro", 1, LONGE), "cancelado"),
]
SALDO_PARA_UM_SO = [
    Venda(novo_pedido("bruno", "livro", 2, PERTO), "concluido"),
    Venda(novo_pedido("bruno", "livro", 1, PERTO), "cancelado"),
]
IDS_PARECIDOS = [
    Venda({**novo_pedido("ana", "livro", 2, PERTO), "id": "p-10"}, "concluido"),
    Venda({**novo_pedido("bruno", "caneca", 1, PERTO), "id": "p-1"}, "concluido"),
]
ULTIMOS_NOTEBOOKS = [  # só na saga: no 2PC, Ana leva os dois
    Venda(novo_pedido("carla", "notebook", 2, PERTO), "cancelado"),
    Venda(novo_pedido("ana", "notebook", 2, PERTO), "cancelado"),
]
TODOS = [*CENARIO.values(), UM_VAI_E_OUTRO_VOLTA, SALDO_PARA_UM_SO, IDS_PARECIDOS]
