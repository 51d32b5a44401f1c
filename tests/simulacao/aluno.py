"""Carrega o arquivo de um aluno e procura uma história em que ele dá errado."""

import ast
import io
import logging
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from pathlib import Path
from types import ModuleType
from unittest.mock import patch

from simulacao.busca import Falha
from simulacao.casos import CENARIO, UM_VAI_E_OUTRO_VOLTA, Caso
from simulacao.historia import Codigo, LojaSimulada, contraexemplo
from simulacao.relato import contar

CASOS = [CENARIO[nome] for nome in CENARIO if nome != "envio-recusado"]
CASOS.append(UM_VAI_E_OUTRO_VOLTA)  # é aqui que Envio recusa
VARIAVEIS_MORREM = "Lembre que as variáveis morrem com o programa. Só fica o que foi gravado."


def corrigir(arquivo: Path, loja: Callable[[Codigo, Caso], LojaSimulada], principal: str) -> str:
    """Devolve o que há de errado com o arquivo, ou "". principal: a função que não pode faltar."""
    try:
        codigo = carregar(arquivo, principal)
    except SyntaxError as erro:
        return f"{arquivo.name}, linha {erro.lineno or 1}: {erro.msg}"
    with _sem_pausas():
        with redirect_stdout(io.StringIO()), redirect_stderr(io.StringIO()):
            historia = contraexemplo(loja(codigo, caso) for caso in CASOS)
        if not historia:
            return ""
        relato = contar(historia)  # só agora os `print` do aluno aparecem
    if {Falha.MORTE, Falha.ENERGIA} & set(historia.plano.falhas.values()):
        relato += f"\n{VARIAVEIS_MORREM}"
    return f"{arquivo.name} dá errado nesta história:\n{relato}"


def carregar(arquivo: Path, principal: str) -> Codigo:
    """Devolve o código do arquivo. Levanta SyntaxError se ele não tem como ser simulado."""
    arvore = ast.parse(arquivo.read_bytes(), str(arquivo))
    for no in ast.walk(arvore):
        if isinstance(no, ast.ExceptHandler) and _pega_tudo(no):
            conselho = "este except seguraria até um kill -9. Diga qual exceção você quer pegar"
            raise SyntaxError(conselho, (str(arquivo), no.lineno, 0, ""))
        if isinstance(no, ast.FunctionDef) and no.name == principal and _vazia(no):
            conselho = f"escreva a função {principal}. O começo do arquivo diz o que ela pode usar"
            raise SyntaxError(conselho, (str(arquivo), no.lineno, 0, ""))
    compilado = compile(arvore, str(arquivo), "exec")

    def executar_o_arquivo() -> ModuleType:
        modulo = sys.modules["do_aluno"] = ModuleType("do_aluno")  # um dataclass o procura ali
        exec(compilado, vars(modulo))
        return modulo

    return Codigo(str(arquivo), executar_o_arquivo)


def _pega_tudo(tratador: ast.ExceptHandler) -> bool:
    return not tratador.type or "BaseException" in ast.unparse(tratador.type)


def _vazia(funcao: ast.FunctionDef) -> bool:
    return len(funcao.body) == 1 and ast.get_docstring(funcao) is not None


@contextmanager
def _sem_pausas() -> Iterator[None]:
    """O arquivo roda milhares de vezes, então ele não dorme nem acumula saídas do `logging`."""
    with patch("time.sleep", _ignorar), patch.object(logging.Logger, "addHandler", _ignorar):
        yield


def _ignorar(*_: object) -> None:
    pass
