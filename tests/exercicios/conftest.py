"""O que todo exercício confere antes de começar."""

import sqlite3
import sys

import pytest

from comum.banco import Banco
from saga.validacao import conferir_servico
from simulacao.loja_saga import MODULOS

if hasattr(sys.__stdout__, "reconfigure"):  # no Windows, o padrão não tem os sinais do desenho
    sys.__stdout__.reconfigure(encoding="utf-8")


@pytest.fixture(autouse=True)
def servicos_concordam_com_a_tabela() -> None:
    """Falha com a mesma linha que o serviço de verdade escreveria."""
    try:
        for nome, modulo in MODULOS.items():
            conferir_servico(nome, modulo.OUVE)
    except ValueError as erro:
        raise pytest.fail.Exception(str(erro), pytrace=False) from None


@pytest.fixture(autouse=True)
def o_sql_das_tabelas_roda() -> None:
    """O erro do SQLite não diria de que arquivo o SQL veio. Ele roda a cada início do serviço."""
    for nome, modulo in MODULOS.items():
        try:
            Banco().executescript(f"{modulo.TABELAS}; {modulo.TABELAS}")
        except sqlite3.Error as erro:
            mensagem = f"servico_{nome}.py, em TABELAS: {type(erro).__name__}: {erro}"
            raise pytest.fail.Exception(mensagem, pytrace=False) from None
