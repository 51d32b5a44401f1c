"""O que os testes e os exercícios pedem à busca: uma história que dá errado, se houver."""

import ast
import asyncio
import io
import logging
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from pathlib import Path
from types import ModuleType
from unittest.mock import patch

import pytest

from simulacao.busca import Falha
from simulacao.casos import DE_UM_PEDIDO, DUAS_DUVIDAS, TODOS, UM_VAI_E_OUTRO_VOLTA
from simulacao.juiz import Historia, contraexemplo
from simulacao.loja import Codigo, CodigoReprovado, LojaSimulada
from simulacao.loja_2pc import Loja2PC
from simulacao.loja_saga import LojaSaga
from simulacao.narrador import narrar
from simulacao.relato import contar

# Todos os casos são tentados com uma falha. Com duas, que demoram mais, só estes.
COM_DUAS_FALHAS = {
    Loja2PC: [*DE_UM_PEDIDO.values(), UM_VAI_E_OUTRO_VOLTA, DUAS_DUVIDAS],
    LojaSaga: [*DE_UM_PEDIDO.values()],
}
VARIAVEIS_MORREM = "Lembre que as variáveis morrem com o programa. Só fica o que foi gravado."
SEGUROU = (
    "segurou a exceção e seguiu em frente. Deixe-a passar, sem dar o ack, para que a transação "
    "aberta seja desfeita e o evento volte. Ele só volta num reinício ou numa reconexão."
)
DESCARTOU = (
    "Um evento repetido ficou sem resposta. O consumidor idempotente de Richardson o descarta, "
    "porque tem uma outbox e confia no broker. O nosso RabbitMQ pode perder tudo. Responda de novo."
)


def exigir_que_de_certo(lojas: Iterable[LojaSimulada], max_falhas: int) -> None:
    """Faz o teste falhar, com a história como mensagem, se alguma destas lojas pode dar errado."""
    if historia := contraexemplo(lojas, max_falhas=max_falhas):
        pytest.fail(contar(historia), pytrace=False)


@contextmanager
def em_uma_linha(onde: str) -> Iterator[None]:
    """Troca o traceback de um erro no bloco por uma linha, que diz onde procurar."""
    try:
        yield
    except Exception as erro:
        mensagem = f"{onde}: {type(erro).__name__}: {erro}"
        raise pytest.fail.Exception(mensagem, pytrace=False) from None


def corrigir(arquivo: Path, loja: type[Loja2PC | LojaSaga]) -> str:
    """Devolve o que há de errado com o arquivo de um aluno, ou ""."""
    try:
        arvore = ast.parse(arquivo.read_bytes(), str(arquivo))
        codigo = carregar(arquivo, arvore)
        with _sem_pausas():
            with redirect_stdout(io.StringIO()), redirect_stderr(io.StringIO()):
                historia = contraexemplo((loja(codigo, caso) for caso in TODOS), max_falhas=1)
                if not historia:
                    lojas = (loja(codigo, caso) for caso in COM_DUAS_FALHAS[loja])
                    historia = contraexemplo(lojas, max_falhas=2)
                if not historia:
                    return ""
                causas = list(_causas(historia, arvore))
            relato = contar(historia, causas)  # só agora os `print` do aluno aparecem
    except SyntaxError as erro:
        return f"{arquivo.name}, linha {erro.lineno or 1}: {erro.msg}"
    except Exception as erro:  # o arquivo fechou um banco, por exemplo, ou apagou uma tabela
        return f"A simulação não consegue rodar {arquivo.name}.\n{type(erro).__name__}: {erro}"
    return f"{arquivo.name} dá errado nesta história:\n{relato}"


def _causas(historia: Historia, arvore: ast.Module) -> Iterator[str]:
    """Devolve as frases que dão nome ao engano de uma história que já foi reprovada."""
    loja = historia.loja
    passos = [registro.passo for registro in narrar(loja, historia.plano)]
    ultimos = {(p.de, p.pedido): p.tipo for p in passos if p.tipo.startswith(("recebe", "evento"))}
    if loja.segurou:
        yield f"{loja.segurou.capitalize()} {SEGUROU}"
    elif "recebe-de-novo" in ultimos.values() and not (loja.excecao or loja.engano):
        yield DESCARTOU
    if Falha.MORTE in historia.plano.falhas.values() and _guarda_em_variavel(arvore):
        yield VARIAVEIS_MORREM


def carregar(arquivo: Path, arvore: ast.Module) -> Codigo:
    """Devolve o código do arquivo. Levanta SyntaxError se ele não tem como ser simulado."""
    for no in ast.walk(arvore):
        if isinstance(no, ast.ExceptHandler) and _pega_tudo(no):
            conselho = "este except seguraria até um kill -9. Diga qual exceção você quer pegar"
            raise SyntaxError(conselho, (str(arquivo), no.lineno, 0, ""))
        if isinstance(no, ast.FunctionDef) and _falta_escrever(no):
            conselho = f"escreva a função {no.name}. O começo do arquivo diz o que ela pode usar"
            raise SyntaxError(conselho, (str(arquivo), no.lineno, 0, ""))
    compilado = compile(arvore, str(arquivo), "exec")

    def executar_o_arquivo() -> ModuleType:
        modulo = sys.modules[arquivo.stem] = ModuleType(arquivo.stem)  # um dataclass o procura ali
        exec(compilado, vars(modulo))
        return modulo

    return Codigo(executar_o_arquivo, str(arquivo), do_aluno=True)


def _pega_tudo(tratador: ast.ExceptHandler) -> bool:
    return not tratador.type or "BaseException" in ast.unparse(tratador.type)


def _falta_escrever(funcao: ast.FunctionDef) -> bool:
    so_a_docstring = len(funcao.body) == 1 and ast.get_docstring(funcao) is not None
    return so_a_docstring and funcao.name in ("conduzir", "processar_lote")


def _guarda_em_variavel(arvore: ast.Module) -> bool:
    """Diz se o arquivo tem uma variável global ou põe algo no atributo de um objeto."""
    atributos = (no for no in ast.walk(arvore) if isinstance(no, ast.Attribute))
    tem_global = any(isinstance(no, (ast.Assign, ast.AnnAssign)) for no in arvore.body)
    return tem_global or any(isinstance(no.ctx, ast.Store) for no in atributos)


@contextmanager
def _sem_pausas() -> Iterator[None]:
    """O arquivo roda milhares de vezes, sem pausas nem threads. O `logging` dele vira `print`."""
    logging.getLogger("asyncio").disabled = True  # ele reclamaria das tarefas de quem morreu
    with (
        patch("time.sleep", _ignorar),
        patch("threading.Thread.start", _recusar_threads),
        patch("asyncio.sleep", lambda *_, ceder=asyncio.sleep, **__: ceder(0)),
        patch("logging.Logger.addHandler", _ignorar),
        patch("logging.Logger.callHandlers", lambda _, registro: print(registro.getMessage())),
        patch("sys.tracebacklimit", 0, create=True),  # o `traceback.print_exc` dele só diz o erro
    ):
        yield


def _recusar_threads(*_: object) -> None:
    raise CodigoReprovado("A simulação não roda threads. Chame as funções da loja diretamente.")


def _ignorar(*_: object) -> None:
    pass
