"""Os degraus de 1 a 5 na tela: a função, a aposta, a história que a busca achou e a lição."""

import inspect
import textwrap
from argparse import ArgumentParser
from collections.abc import Callable
from difflib import SequenceMatcher
from typing import NamedTuple

from comum.raias import SINAL_DE_QUEDA
from comum.terminal import LARGURA, configurar_terminal, dizer, perguntar
from simulacao.busca import Falha
from simulacao.casos import DUAS_CANECAS, Caso
from simulacao.historia import Codigo, Historia, LojaSimulada, historias
from simulacao.relato import contar

Funcao = Callable[..., None]


class Degrau(NamedTuple):
    """Uma função curta, a loja em que ela roda e o que o degrau diz sobre ela."""

    titulo: str
    funcao: Funcao
    loja: Callable[[Codigo, Caso], LojaSimulada]
    licao: str
    da_errado: bool = True  # se a busca discordar disto, alguém mudou a função
    exemplo: str = ""  # das histórias que servem, a tela mostra a primeira que tem este texto
    caso: Caso = DUAS_CANECAS
    pergunta: str = "Ana pede 2 canecas. Em que linha o programa não pode morrer?"


def apresentar(descricao: str, degraus: list[Degrau], sexto: Callable[[], None]) -> None:
    """Mostra o degrau que a linha de comando pede, ou todos. descricao: o texto do --help."""
    configurar_terminal()
    parser = ArgumentParser(description=descricao.partition("\n\n")[0])
    ajuda = "de 1 a 6; sem N, todos, com um Enter entre um e outro"
    parser.add_argument("degrau", metavar="N", nargs="?", type=int, choices=range(1, 7), help=ajuda)
    escolhido = parser.parse_args().degrau
    anterior = degraus[0]
    for numero, degrau in enumerate(degraus, 1):
        if escolhido in (None, numero):
            mostrar_titulo(numero, degrau.titulo)
            mostrar_funcao(degrau.funcao, anterior.funcao)
            perguntar(textwrap.fill(f"Preveja: {degrau.pergunta}", LARGURA - 1) + " ")
            mostrar_resposta(degrau)
            if not escolhido:
                perguntar("(Enter) ")
        anterior = degrau
    if escolhido in (None, 6):
        sexto()


def mostrar_titulo(numero: int, titulo: str) -> None:
    """Escreve a primeira linha de um degrau."""
    dizer(f"Degrau {numero} de 6: {titulo} ".ljust(LARGURA, "═"), "forte")


def mostrar_funcao(funcao: Funcao, anterior: Funcao) -> None:
    """Mostra a função como está no arquivo. + é o que entrou desde a anterior, e - o que saiu."""
    cabecalho, *corpo = inspect.getsource(funcao).splitlines()
    _, *corpo_anterior = inspect.getsource(anterior).splitlines()
    primeira = funcao.__code__.co_firstlineno
    dizer(f"{primeira:4}   {cabecalho}")
    diferencas = SequenceMatcher(None, corpo_anterior, corpo)
    for tipo, inicio_antes, fim_antes, inicio, fim in diferencas.get_opcodes():
        if tipo != "equal" and diferencas.ratio() > 0:  # sem nada em comum, é outra função
            for linha in corpo_anterior[inicio_antes:fim_antes]:
                dizer(f"     - {linha}", "vermelho")
        sinal, cor = (" ", "") if tipo == "equal" else ("+", "verde")
        for posicao in range(inicio, fim):
            dizer(f"{primeira + 1 + posicao:4} {sinal} {corpo[posicao]}", cor)


def mostrar_resposta(degrau: Degrau) -> None:
    """Tenta todas as mortes. Conta uma história que dá errado ou, se não há, uma que dá certo."""
    codigo = Codigo(degrau.funcao.__code__.co_filename, lambda: degrau.funcao)
    todas = list(historias([degrau.loja(codigo, degrau.caso)], max_falhas=1, tipos=[Falha.MORTE]))
    erradas = [historia for historia in todas if historia.erro]
    servem = erradas or todas
    relatos = (relato for relato in map(contar, servem) if degrau.exemplo in relato)
    dizer(next(relatos, None) or contar(servem[0]))
    if not erradas:
        dizer("Pode morrer em qualquer linha, e as contas sempre fecham.", "verde")
    elif not erradas[0].plano.falhas:
        dizer("Dá errado sem que ninguém morra.", "vermelho")
    else:
        dizer(linhas_fatais(erradas), "vermelho")
    if bool(erradas) == degrau.da_errado:
        dizer(degrau.licao, "forte")
    else:
        dizer("A função mudou, e a resposta agora é essa.", "forte")


def linhas_fatais(erradas: list[Historia]) -> str:
    """Diz em que linhas dá errado morrer, para quem morre na primeira destas histórias."""
    registros = [registro for historia in erradas for registro in historia.narrar()]
    mortes = [registro for registro in registros if registro.passo.sinal == SINAL_DE_QUEDA]
    quem = mortes[0].passo.de
    linhas = {linha.numero for passo, linha, _ in mortes if linha and passo.de == quem}
    numeros = ", ".join(map(str, sorted(linhas)))
    return f"Linhas em que {quem.capitalize()} não pode morrer: {numeros}"
