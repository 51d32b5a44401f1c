"""Os imports vão num sentido só."""

import re
import sys

import pytest

from comum.pasta import RAIZ

PODE_IMPORTAR = {  # além da biblioteca padrão e de comum/
    "microsservicos/comum": set(),
    "monolito/duas_fases": {"duas_fases"},
    "microsservicos/saga": {"saga"},
    "microsservicos/mensageria": {"saga", "mensageria", "pika"},
    "microsservicos": {"saga", "mensageria", "principal"},
    ".": {"saga", "mensageria"},
}


@pytest.mark.parametrize("pasta", PODE_IMPORTAR)
def test_cada_pasta_so_importa_o_que_fica_abaixo_dela(pasta):
    codigo = "".join(arquivo.read_text("utf-8") for arquivo in (RAIZ / pasta).glob("*.py"))
    importados = set(re.findall(r"^ *(?:from|import) (\w+)", codigo, re.M))
    assert importados - sys.stdlib_module_names - PODE_IMPORTAR[pasta] == {"comum"}
