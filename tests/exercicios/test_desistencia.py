"""Confere o exercício "Cancelar a caminho": Ana desiste de p-1, mais cedo ou mais tarde."""

import pytest

from saga.coreografia import EVENTOS, novo_evento
from simulacao.casos import CENARIO, Venda
from simulacao.correcao import exigir_que_de_certo
from simulacao.loja_saga import CODIGO_REAL, LojaSaga

((LIVROS, _),) = CENARIO["sucesso"]


class LojaComDesistencia(LojaSaga):
    """pedido.desistido entra nas filas logo depois do evento `gatilho` de p-1."""

    def __init__(self, gatilho, fim):
        if "pedido.desistido" not in EVENTOS:
            pytest.fail("Acrescente pedido.desistido à tabela EVENTOS.", pytrace=False)
        super().__init__(CODIGO_REAL, [Venda(LIVROS, fim), Venda(LIVROS, "concluido")])
        self.gatilho = gatilho

    def entregar(self, evento):
        """Entrega o evento e, se ele é o gatilho, também a desistência."""
        super().entregar(evento)
        if evento.id == f"p-1:{self.gatilho}":
            super().entregar(novo_evento("pedido.desistido", evento.pedido))


@pytest.mark.parametrize(
    "gatilho, fim",
    [
        ("pedido.criado", "cancelado: o cliente desistiu"),
        ("estoque.reservado", "cancelado: o cliente desistiu"),
        ("envio.despachado", "concluido"),
    ],
)
def test_desistir_so_cancela_antes_do_despacho(gatilho, fim):
    exigir_que_de_certo([LojaComDesistencia(gatilho, fim)], max_falhas=1)
