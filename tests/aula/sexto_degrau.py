"""O degrau 6 na tela: a turma tira uma linha do código de verdade e vê o que a loja sofre.

Tirar uma linha para ver se algum teste percebe chama-se teste de mutação (mutation testing).
"""

import ast
import inspect
import sys
import textwrap
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

from comum.terminal import LARGURA, dizer, perguntar
from degraus import CASOS, esperar_aposta, mostrar_titulo, repetir
from simulacao.casos import Caso
from simulacao.juiz import Historia, contraexemplo
from simulacao.loja import Codigo, LojaSimulada
from simulacao.relato import contar

MUTANTE = "O código da tela"  # faz as vezes de um nome de arquivo, cujas linhas a história cita


class SextoDegrau:
    """funcoes: as da loja, de um mesmo arquivo. notas: {linha: o que a história não diz}."""

    def __init__(
        self,
        funcoes: list[Callable[..., object]],
        loja: Callable[[Codigo, Caso], LojaSimulada],
        notas: dict[str, str],
    ):
        self.nomes = [funcao.__name__ for funcao in funcoes]
        self.modulo = sys.modules[funcoes[0].__module__]
        self.fonte = inspect.getsource(self.modulo)
        self.loja = loja
        self.notas = notas

    def apresentar(self, do_quinto: Historia) -> None:
        """Pergunta que linha sai e mostra a loja sem ela, até um Enter sozinho."""
        mostrar_titulo(6, "o código de verdade")
        if do_quinto.erro:
            repetida = repetir(do_quinto, self.loja(self.codigo_sem(None), do_quinto.loja.caso))
            if repetida and not repetida.erro:
                dizer("A história do degrau 5 agora termina bem, porque ninguém desiste.", "verde")
        while True:
            self.mostrar_funcoes()
            resposta = perguntar("Que linha você tira? (Para sair, só Enter.) ").strip()
            if not resposta:
                return
            if resposta in map(str, self.removiveis()):
                self.experimentar(int(resposta))
            else:
                perguntar("Digite um dos números da lista. (Enter) ")

    def experimentar(self, numero: int) -> None:
        """Ouve a aposta e conta a história que dá errado sem esta linha."""
        linha = self.fonte.splitlines()[numero - 1].strip()
        dizer(f"{numero:4} - {linha}", "vermelho")
        esperar_aposta("o que a loja sofre sem essa linha?")
        historia = self.procurar(numero)
        if historia:
            dizer(contar(historia))
        else:
            dizer("Com uma falha só, a busca não achou nada que dê errado.", "verde")
        if linha in self.notas:
            dizer(textwrap.fill(self.notas[linha], LARGURA), "forte")
        perguntar("(Enter) ")

    def procurar(self, numero: int) -> Historia | None:
        """Devolve a história com menos falhas que dá errado sem esta linha, se houver."""
        codigo = self.codigo_sem(numero)
        return contraexemplo([self.loja(codigo, caso) for caso in CASOS], max_falhas=1)

    def codigo_sem(self, numero: int | None) -> Codigo:
        """Devolve as funções sem a linha deste número ou, com None, inteiras."""
        definicoes = [TirarLinha(numero).visit(definicao) for definicao in self.definicoes()]
        arvore = ast.fix_missing_locations(ast.Module(definicoes, type_ignores=[]))
        variaveis = dict(vars(self.modulo))  # uma cópia, em que as funções são trocadas
        exec(compile(arvore, MUTANTE, "exec"), variaveis)
        funcoes = SimpleNamespace(**variaveis)
        return Codigo(lambda: funcoes, MUTANTE)

    def definicoes(self) -> list[ast.FunctionDef]:
        """Devolve a árvore sintática de cada função, sem a docstring."""
        todas = [no for no in ast.walk(ast.parse(self.fonte)) if isinstance(no, ast.FunctionDef)]
        nossas = [definicao for definicao in todas if definicao.name in self.nomes]
        for definicao in nossas:
            del definicao.body[0]
        return nossas

    def removiveis(self) -> list[int]:
        """Devolve os números das linhas que podem sair. O `return` do fim só daria um None."""
        return [
            no.lineno
            for definicao in self.definicoes()
            for no in ast.walk(definicao)
            if isinstance(no, TirarLinha.TIPOS)
            and not (isinstance(no, ast.Return) and no is definicao.body[-1])
        ]

    def mostrar_funcoes(self) -> None:
        """Mostra as funções sem os comentários e os tipos, que entregariam a resposta."""
        removiveis = self.removiveis()
        for definicao in self.definicoes():
            parametros = ", ".join(parametro.arg for parametro in definicao.args.args)
            dizer(f"       def {definicao.name}({parametros}):")
            corpo = self.fonte.splitlines()[: definicao.end_lineno]
            for numero, linha in enumerate(corpo, 1):
                if numero >= definicao.body[0].lineno and linha.strip()[:1] not in ("", "#"):
                    rotulo = numero if numero in removiveis else ""
                    dizer(f"{rotulo:>4}   {linha[definicao.col_offset :]}")


class TirarLinha(ast.NodeTransformer):
    """Tira um comando. De um `with`, fica o bloco."""

    TIPOS = (ast.Expr, ast.Return, ast.With)  # sem uma atribuição, só faltaria uma variável

    def __init__(self, numero: int | None):
        self.numero = numero

    def visit(self, no: ast.AST) -> Any:
        """Devolve o que fica no lugar deste nó da árvore."""
        if not isinstance(no, self.TIPOS) or no.lineno != self.numero:
            return self.generic_visit(no)
        return no.body if isinstance(no, ast.With) else ast.copy_location(ast.Pass(), no)
