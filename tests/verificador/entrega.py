"""O arquivo de um aluno, carregado do zero a cada vida, como se o Python tivesse sido reiniciado.

Este módulo mexe em `sys` e apaga a pasta de trabalho. Use-o só no processo de isolamento.py.
"""

import faulthandler
import io
import logging
import os
import random
import shutil
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import cached_property
from pathlib import Path
from types import CodeType, ModuleType
from typing import Any, TextIO

from verificador.programa import Codigo, Funcao

PACIENCIA = 10  # segundos para uma execução, que costuma levar um milésimo


class Entrega:
    """Um arquivo, com os módulos auxiliares que ele importa da pasta dele.

    trabalho: uma pasta descartável. alarme: onde fica a pilha de uma execução que travou.
    """

    def __init__(self, arquivo: Path, trabalho: Path, alarme: TextIO):
        self.arquivo = arquivo
        self.trabalho = trabalho
        self.alarme = alarme
        self.saida = SaidaCapturada()
        self.vidas = 0
        self.auxiliares: set[str] = set()  # os caminhos deles
        self._modulo = ModuleType("entrega_do_aluno")
        self._valores_iniciais: dict[str, object] = {}
        self.variaveis_alteradas: set[str] = set()
        self._caminho_de_busca = [*sys.path, str(arquivo.parent)]
        self._modulos_de_fora = set(sys.modules)

    @cached_property
    def _compilado(self) -> CodeType:
        return compile(self.arquivo.read_bytes(), str(self.arquivo), "exec")

    def importar(self) -> ModuleType:
        """Devolve o módulo recém-executado. Levanta o que o arquivo levantar."""
        self.esquecer()
        self.vidas += 1
        self._modulo = modulo = sys.modules["entrega_do_aluno"] = ModuleType("entrega_do_aluno")
        modulo.__file__ = str(self.arquivo)
        exec(self._compilado, vars(modulo))
        self._valores_iniciais = _variaveis(modulo)
        return modulo

    def esquecer(self) -> None:
        """Desfaz o que a última vida deixou no Python e na pasta de trabalho."""
        for nome, valor in _variaveis(self._modulo).items():
            if valor != self._valores_iniciais.get(nome):
                self.variaveis_alteradas.add(nome)
        self._esquecer_auxiliares()
        sys.path[:] = self._caminho_de_busca
        random.seed(self.vidas)  # o mesmo arquivo tem sempre a mesma nota
        for registro in logging.root, *logging.root.manager.loggerDict.values():
            while isinstance(registro, logging.Logger) and registro.handlers:
                registro.handlers.pop().close()
        sys.stdout = io.TextIOWrapper(io.BufferedWriter(self.saida), "utf-8", "replace")
        os.chdir(self.trabalho)
        for sobra in self.trabalho.iterdir():
            shutil.rmtree(sobra, ignore_errors=True)
            with suppress(OSError):  # era uma pasta, ou o Windows ainda a tem aberta
                sobra.unlink()

    def _esquecer_auxiliares(self) -> None:
        for nome in sys.modules.keys() - self._modulos_de_fora - {self._modulo.__name__}:
            caminho = getattr(sys.modules[nome], "__file__", None)
            pacote = self.arquivo.parent / nome.partition(".")[0]
            if caminho is None and pacote.is_dir():  # uma pasta sem __init__.py
                del sys.modules[nome]
            elif caminho and Path(caminho).with_suffix("").is_relative_to(pacote):
                self.auxiliares.add(caminho)
                del sys.modules[nome]
            else:
                self._modulos_de_fora.add(nome)


def _variaveis(modulo: ModuleType) -> dict[str, object]:
    """As variáveis globais simples do módulo. De uma coleção, só o tamanho."""
    return {
        nome: len(valor) if isinstance(valor, (list, set, dict)) else valor
        for nome, valor in vars(modulo).items()
        if isinstance(valor, (list, set, dict, int, str)) and not nome.startswith("__")
    }


class CodigoDoAluno(Codigo):
    """As funções de uma entrega que têm estes `nomes`."""

    tem_variaveis = True

    def __init__(self, entrega: Entrega, nomes: Sequence[str] = ()):
        super().__init__()
        self.entrega = entrega
        self.nomes = nomes
        self._arquivo = str(entrega.arquivo)

    def carregar(self) -> list[Funcao]:
        """Executa o arquivo outra vez e devolve as funções, com variáveis novas."""
        modulo = self.entrega.importar()
        return [getattr(modulo, nome) for nome in self.nomes]

    def contem(self, trecho: CodeType) -> bool:
        """Diz se o trecho está no arquivo do aluno."""
        return trecho.co_filename == self._arquivo

    @contextmanager
    def em_execucao(self) -> Iterator[None]:
        """Se a execução travar, grava a pilha e encerra o processo. Nenhum `except` impede isso."""
        self.entrega.saida.linhas_restantes = 12
        faulthandler.dump_traceback_later(PACIENCIA, file=self.entrega.alarme, exit=True)
        try:
            yield
        finally:
            faulthandler.cancel_dump_traceback_later()

    def impresso(self) -> list[str]:
        """Devolve o começo do que o aluno imprimiu desde a última chamada."""
        with suppress(ValueError, AttributeError):  # ele pode ter fechado ou trocado a saída
            sys.stdout.flush()
        return self.entrega.saida.retirar()


class SaidaCapturada(io.RawIOBase):
    """A saída padrão do aluno. Aceita quaisquer bytes, mas só guarda o que cabe num desenho."""

    def __init__(self) -> None:
        self.linhas_restantes = 0
        self._guardado = b""

    def retirar(self) -> list[str]:
        """Devolve as primeiras linhas guardadas e esquece todas."""
        if not self._guardado:
            return []
        linhas = self._guardado.decode("utf-8", "replace").strip().splitlines()
        linhas = linhas[: min(3, self.linhas_restantes)]
        self.linhas_restantes -= len(linhas)
        self._guardado = b""
        return linhas

    def write(self, dados: Any) -> int:
        """Guarda os bytes, até um total de 300, e diz que escreveu todos."""
        self._guardado += bytes(dados[: 300 - len(self._guardado)])
        return len(dados)

    def writable(self) -> bool:
        """Diz que sim."""
        return True

    def fileno(self) -> int:
        """Devolve o descritor da saída padrão, que isolamento.py joga fora."""
        return 1

    def close(self) -> None:
        """Não fecha, porque a próxima vida usa a mesma saída."""
