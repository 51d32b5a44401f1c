"""O que todo exercício confere antes de começar."""

import pytest

from saga.validacao import conferir_servico
from simulacao.loja_saga import OUVE


@pytest.fixture(autouse=True)
def servicos_concordam_com_a_tabela() -> None:
    """Falha com a mesma linha que o serviço de verdade escreveria."""
    try:
        for nome, ouve in OUVE.items():
            conferir_servico(nome, ouve)
    except ValueError as erro:
        raise pytest.fail.Exception(str(erro), pytrace=False) from None
