"""A ponte entre a busca e o pytest."""

from collections.abc import Iterable

import pytest

from simulacao.historia import LojaSimulada, contraexemplo
from simulacao.relato import contar


def exigir_que_de_certo(lojas: Iterable[LojaSimulada], max_falhas: int) -> None:
    """Faz o teste falhar, com a história como mensagem, se alguma destas lojas pode dar errado."""
    if historia := contraexemplo(lojas, max_falhas=max_falhas):
        pytest.fail(contar(historia), pytrace=False)
