"""Os degraus na tela: a função, a pergunta e o que dá errado.

Quem acha as histórias é ensaio.py.
"""

import argparse
import ast
import inspect
import re
import sys
from collections.abc import Callable, Collection, Iterable
from difflib import unified_diff
from pathlib import Path
from textwrap import fill
from typing import NamedTuple

from verificador.busca import Ensaio, Historia
from comum.terminal import LARGURA, dizer

ANA = {
    "id": "p-1",
    "cliente": "ana",
    "cep": "01310-100",
    "itens": [{"produto": "caneca", "quantidade": 2}],
}
CARLA = {
    "id": "p-1",
    "cliente": "carla",
    "cep": "69900-062",
    "itens": [{"produto": "caneca", "quantidade": 1}],
}
PEDIDOS = {"Ana pede 2 canecas.": ANA, "Carla pede 1 caneca, e Envio não atende o CEP dela.": CARLA}
EM_QUE_LINHA = "Ana pede 2 canecas. Em que linha morrer estraga algo? Ou em nenhuma?"


class Degrau(NamedTuple):
    """Uma função e o que o degrau diz sobre ela.

    pergunta: se falta, o degrau pergunta em que linha uma morte estraga algo.
    ensaio: a loja em que a função roda. mostra: um trecho que a história desenhada precisa ter.
    exemplo: a loja do desenho, se nada estraga a função.
    """

    funcao: Callable
    titulo: str
    ensaio: Ensaio
    licao: str
    pergunta: str = ""
    mostra: str = ""
    exemplo: Ensaio | None = None


def subir(descricao: str, degraus: list[Degrau], sexto: Callable[[], None]) -> None:
    """Mostra o degrau que a linha de comando pede, ou todos."""
    opcoes = argparse.ArgumentParser(description=descricao.partition("\n\n")[0])
    opcoes.add_argument(
        "degrau",
        metavar="N",
        nargs="?",
        type=int,
        choices=range(1, 7),
        help="de 1 a 6; sem N, todos, com um Enter entre um e outro",
    )
    escolhido = opcoes.parse_args().degrau
    for numero, degrau in enumerate(degraus, 1):
        if escolhido in (None, numero):
            dizer_titulo(numero, degrau.titulo)
            mostrar_funcao(degrau.funcao, degraus[max(numero - 2, 0)].funcao)
            perguntar(f"Preveja: {degrau.pergunta or EM_QUE_LINHA} ")
            mostrar_resposta(degrau)
            if escolhido:
                dizer(degrau.licao)
            else:
                perguntar(f"{degrau.licao} (Enter) ")
    if escolhido in (None, 6):
        sexto()


def dizer_titulo(numero: int, titulo: str) -> None:
    dizer(f"Degrau {numero} de 6: {titulo} ".ljust(LARGURA, "═"), "forte")


def perguntar(texto: str) -> str:
    """Mostra o texto e espera uma linha. Se a entrada acabou, é como um Enter sozinho."""
    print(texto, end="", flush=True)
    linha = sys.stdin.readline()
    if not linha:
        print()
    return linha.strip()


# --- os cinco primeiros ---


def mostrar_funcao(funcao: Callable, anterior: Callable) -> None:
    """Mostra a função como está no arquivo. + é o que entrou desde a anterior, e - o que saiu."""
    codigo, de_antes = [inspect.getsource(uma).splitlines() for uma in (funcao, anterior)]
    numero = funcao.__code__.co_firstlineno
    dizer(f"{numero:4}   {codigo[0]}")
    iguais = [f" {linha}" for linha in codigo[1:]]  # no primeiro degrau, não há diferenças
    diferencas = [*unified_diff(de_antes[1:], codigo[1:], n=99)][3:] or iguais
    muda = any(linha[0] == " " for linha in diferencas)  # senão, é outra função
    for sinal, *linha in diferencas:
        if sinal != "-":
            numero += 1
            dizer(f"{numero:4} {sinal} {''.join(linha)}", "verde" if sinal == "+" else "")
        elif muda:
            dizer(f"     - {''.join(linha)}", "vermelho")


def mostrar_resposta(degrau: Degrau) -> None:
    """Mostra a história mais curta que estraga o degrau ou, se não há, uma que dá certo."""
    ensaio = degrau.ensaio
    quebradas = [historia for historia in ensaio.procurar() if historia.quebrada]
    if not quebradas:
        ensaio = degrau.exemplo or ensaio
    historias = quebradas or [*ensaio.procurar()]
    que_mostram = [
        historia
        for historia in historias
        if re.search(degrau.mostra, "\n".join(historia.desenho()))
    ]
    contar(ensaio, (que_mostram or historias)[0])
    if not quebradas:
        dizer("Pode morrer em qualquer linha: nada se estraga.", "verde")
    elif not degrau.pergunta:
        mortes = {morte for historia in quebradas for morte in citadas(historia.desenho())[:1]}
        dizer(
            "Linhas em que morrer estraga algo, antes de gravar ou publicar: "
            + ", ".join(map(str, sorted(mortes)))
        )


def citadas(linhas: Iterable[str]) -> list[int]:
    """Os números das linhas de código que este texto cita."""
    return [int(numero) for numero in re.findall(r"na linha (\d+)", "\n".join(linhas))]


def contar(ensaio: Ensaio, historia: Historia, codigo: "Codigo | None" = None) -> None:
    """Mostra o desenho, até tudo parar, e o que aconteceu com o pedido.

    codigo: se há, repete as linhas que o desenho cita.
    """
    erro = historia.passos[-1].erro if historia.passos else None
    depois = ensaio.ate_parar(historia)
    if not erro and (depois.quebrada or not historia.quebrada):  # senão, o estrago se conserta
        historia = depois
    ditas = [ensaio.explicar(erro)] if erro else []
    dizer(ensaio.cabecalho(), "forte")
    dizer("\n".join(historia.desenho()))
    if codigo:
        codigo.mostrar({}, citadas([*historia.desenho(), *ditas]))
    for frase in [*ditas, ensaio.contar(historia)]:
        dizer(fill(frase, LARGURA), "vermelho" if historia.quebrada else "")


# --- o sexto: o código de verdade ---


class Codigo:
    """Funções de um arquivo, sem uma das linhas, só na memória.

    linhas: {número: linha}, sem comentários nem docstrings, que dariam a resposta.
    comandos: {número da linha: (o bloco em que o comando está, o comando)}.
    """

    def __init__(self, *funcoes: Callable):
        self.funcoes, self.arquivo = funcoes, inspect.getsourcefile(funcoes[0])
        texto = Path(self.arquivo).read_text("utf-8")
        nomes = [funcao.__name__ for funcao in funcoes]
        self.arvores = [
            no
            for no in ast.walk(ast.parse(texto))
            if isinstance(no, ast.FunctionDef) and no.name in nomes
        ]
        self.comandos: dict[int, tuple[list[ast.stmt], ast.stmt]] = {}
        self.linhas: dict[int, str] = {}
        for arvore in self.arvores:
            parametros = ", ".join(parametro.arg for parametro in arvore.args.args)
            self.linhas[arvore.lineno] = f"def {arvore.name}({parametros}):"
            for no in ast.walk(arvore):
                if isinstance(no, (ast.stmt, ast.ExceptHandler)):
                    for bloco in getattr(no, "body", []), getattr(no, "orelse", []):
                        self.comandos |= {comando.lineno: (bloco, comando) for comando in bloco}
            if ast.get_docstring(arvore):
                del self.comandos[arvore.body[0].lineno]
            primeira = min(numero for numero in self.comandos if numero > arvore.lineno)
            for numero in range(primeira, arvore.end_lineno + 1):
                linha = texto.splitlines()[numero - 1][arvore.col_offset :].partition("  # ")[0]
                if linha.strip() and not linha.lstrip().startswith("#"):
                    self.linhas[numero] = linha

    def sem(self, numero: int, outro: int | None = None) -> list[Callable]:
        """As funções sem esta linha. Se há `outro`, com a linha `outro` acima desta.

        Levanta KeyError se uma delas não pode sair e ValueError se não são do mesmo bloco.
        """
        copia = Codigo(*self.funcoes)
        bloco, comando = copia.comandos[numero]
        posicao = bloco.index(comando)
        if outro:
            _, de_baixo = copia.comandos[outro]
            bloco.remove(de_baixo)
            bloco.insert(posicao, de_baixo)
        elif isinstance(comando, (ast.With, ast.Try)):  # o que está dentro fica
            bloco[posicao : posicao + 1] = comando.body
        elif isinstance(comando, ast.Assign):
            comando.value = ast.copy_location(ast.Constant(None), comando)
        else:
            bloco[posicao] = ast.copy_location(ast.Pass(), comando)
        prontas: dict[str, Callable] = {}
        exec(
            compile(ast.Module(copia.arvores, []), self.arquivo, "exec"),
            self.funcoes[0].__globals__,
            prontas,
        )
        return [*prontas.values()]

    def mostrar(self, sinais: dict[int, str], so: Collection[int] | None = None) -> None:
        """Mostra as funções, ou `so` estas linhas, com estes sinais. Tem número a que pode sair."""
        for numero, linha in self.linhas.items():
            if so is None or numero in so:
                sinal = sinais.get(numero, " ")
                dizer(
                    f"{numero if numero in self.comandos else '':>4} {sinal} {linha}",
                    "vermelho" if sinal == "-" else "",
                )

    def mostrar_sem(self, numero: int) -> None:
        """Mostra o que sai com esta linha, as vizinhas e o que isso quer dizer para o Python."""
        _, comando = self.comandos[numero]
        saem = {*range(numero, comando.end_lineno + 1)}
        linhas = [*self.linhas]
        vizinhas = linhas[linhas.index(numero) - 1 : linhas.index(max(saem & {*linhas})) + 2]
        if isinstance(comando, (ast.With, ast.Try)):
            saem -= {*range(comando.body[0].lineno, comando.body[-1].end_lineno + 1)}
        self.mostrar(dict.fromkeys(saem, "-"), vizinhas)
        if isinstance(comando, ast.Assign):
            dizer(f"Sem ela, {ast.unparse(comando.targets[0])} vale None aqui.")
        if isinstance(comando, ast.With):
            dizer("Sem ela, cada gravação vale sozinha.")
        if isinstance(comando, ast.Return) and numero in [no.end_lineno for no in self.arvores]:
            dizer("Sem ela, a função devolve None.")


def que_linha(titulo: str, codigo: Codigo, ensaiar: Callable[..., Ensaio], nota: str = "") -> None:
    """Pergunta que linha sai e mostra a loja sem ela, até um Enter sozinho.

    ensaiar(pedido, *funções): a loja em que as funções rodam.
    """
    dizer_titulo(6, titulo)
    if nota:
        dizer(nota)
    _, ensaio, historia = pior(ensaiar, codigo.funcoes)
    resposta = ""
    if historia.quebrada:
        dizer("Antes de tirar qualquer linha, o código que está no arquivo já estraga algo:")
        contar(ensaio, historia, codigo)
        resposta = perguntar("(Enter) ")
    tiradas: dict[int, str] = {}
    while True:
        if not resposta:
            codigo.mostrar(tiradas)
            resposta = perguntar(
                "Que linha você tira? (Dois números trocam a ordem. Para sair, só Enter.) "
            )
        if not resposta:
            return
        numeros = sorted({int(numero) for numero in re.findall(r"\d+", resposta)})
        try:
            funcoes = codigo.sem(*numeros)
        except (KeyError, ValueError, TypeError):
            resposta = perguntar("Digite um número da lista, ou dois do mesmo bloco: ")
            continue
        pede, ensaio, historia = pior(ensaiar, funcoes)
        if len(numeros) == 1:
            codigo.mostrar_sem(numeros[0])
            tiradas[numeros[0]] = "×"
        else:
            dizer(f"A linha {numeros[1]} passa para cima da {numeros[0]}.")
        perguntar(f"Preveja: {pede} O que acontece? ")
        if historia.quebrada:
            contar(ensaio, historia, codigo)
        else:
            dizer("Nada se estraga, morra quem morrer.", "verde")
        resposta = perguntar("(Enter ou outro número) ")


def pior(
    ensaiar: Callable[..., Ensaio], funcoes: Iterable[Callable]
) -> tuple[str, Ensaio, Historia]:
    """O pedido e a história que mais ensinam sobre estas funções."""
    for pede, pedido in PEDIDOS.items():
        ensaio = ensaiar(pedido, *funcoes)
        historia = max(ensaio.procurar(), key=ensaio.quanto_ensina)
        if historia.quebrada:
            break
    return pede, ensaio, historia
