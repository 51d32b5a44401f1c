"""Quem pode importar quem, e o que um import não pode fazer."""

import re
import subprocess
import sys

import pytest

from comum.terminal import RAIZ


def modulos(pasta):
    return {arquivo.stem for arquivo in (RAIZ / pasta).glob("*.py")}


AULA = modulos("tests/aula") | modulos("tests")
PROIBIDOS = {
    "tests/verificador": AULA | {"pika"},
    "monolito": AULA | modulos("microsservicos") | {"verificador", "pika"},
    "microsservicos": AULA | modulos("monolito") | {"verificador"},
    "microsservicos/comum": AULA
    | modulos("monolito")
    | modulos("microsservicos")
    | {"verificador"},
}


@pytest.mark.parametrize("pasta", PROIBIDOS)
def test_os_imports_vao_num_sentido_so(pasta):
    codigo = "".join(arquivo.read_text("utf-8") for arquivo in (RAIZ / pasta).glob("*.py"))
    importados = set(re.findall(r"^ *(?:from|import) (\w+)", codigo, re.M))
    assert "comum" in importados
    assert not importados & PROIBIDOS[pasta]


def test_importar_a_loja_nao_mexe_em_sinais_nem_na_saida():
    codigo = f"""
import signal, sys
sys.path += ["monolito", "microsservicos"]
sys.stdout.reconfigure(encoding="ascii")
antes = signal.getsignal(signal.SIGINT), sys.stdout.encoding
import orquestracao, {", ".join(modulos("monolito") | modulos("microsservicos"))}
print(antes == (signal.getsignal(signal.SIGINT), sys.stdout.encoding))"""
    assert subprocess.check_output([sys.executable, "-c", codigo], cwd=RAIZ).strip() == b"True"
