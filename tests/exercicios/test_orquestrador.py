"""Confere o exercício "A mesma saga, com alguém no comando"."""

if __name__ == "__main__":
    import como_conferir

import pytest

from saga.coreografia import EVENTOS
from simulacao.casos import TODOS
from simulacao.correcao import exigir_que_de_certo
from simulacao.loja_saga import CODIGO_REAL, LojaSaga


def test_os_servicos_so_falam_com_o_orquestrador():
    for tipo, (publicador, ouvintes) in EVENTOS.items():
        for ouvinte in ouvintes:
            if "orquestrador" not in (publicador, ouvinte):
                erro = f"{tipo} vai de {publicador} a {ouvinte} sem passar pelo orquestrador."
                pytest.fail(erro, pytrace=False)


def test_a_saga_continua_terminando_bem():
    exigir_que_de_certo([LojaSaga(CODIGO_REAL, caso) for caso in TODOS], max_falhas=1)
