"""Os degraus de 1 a 5 na tela: a função, o conserto, a aposta, a história que a busca achou."""

import inspect
import textwrap
from argparse import ArgumentParser
from collections.abc import Callable, Iterator
from difflib import SequenceMatcher
from typing import NamedTuple

from comum.terminal import LARGURA, configurar_terminal, dizer, perguntar
from lojas_dos_degraus import Funcao
from simulacao.busca import Falha, Plano
from simulacao.casos import DE_UM_PEDIDO, DUAS_CANECAS, Caso
from simulacao.juiz import Historia, historias, tentar
from simulacao.loja import LojaSimulada
from simulacao.narrador import Registro, narrar
from simulacao.relato import contar, dizer_o_fim

CARLA_MORA_LONGE = DE_UM_PEDIDO["envio-recusado"]
CASOS = [DUAS_CANECAS, CARLA_MORA_LONGE]  # todo degrau passa pelos dois


class Degrau(NamedTuple):
    """Uma função curta, a loja em que ela roda e o que o degrau diz sobre ela."""

    titulo: str
    funcao: Funcao
    loja: Callable[[Funcao, Caso], LojaSimulada]
    licao: str
    diferenca: str = ""  # o que esta loja tem de diferente da de verdade
    da_errado: bool = True  # se a busca discordar disto, alguém mudou a função
    caso: Caso = DUAS_CANECAS
    pergunta: str = "Ana pede 2 canecas. Em que linha o programa não pode morrer?"
    morte: tuple[str, str] | None = None  # se várias servem, a preferida: quem, e o que ia fazer
    mesma_morte: LojaSimulada | None = None  # a do degrau anterior, se a busca não passa por ela


def apresentar(descricao: str, degraus: list[Degrau], sexto: Callable[[Historia], None]) -> None:
    """Mostra o degrau que a linha de comando pede, ou todos. descricao: o texto do --help."""
    configurar_terminal()
    parser = ArgumentParser(description=descricao.partition("\n\n")[0])
    ajuda = "de 1 a 6; sem N, todos, com um Enter entre um e outro"
    parser.add_argument("degrau", metavar="N", nargs="?", type=int, choices=range(1, 7), help=ajuda)
    escolhido = parser.parse_args().degrau
    for numero, (degrau, anterior) in enumerate(zip(degraus, [None, *degraus]), 1):
        if escolhido in (None, numero):
            mostrar_pergunta(numero, degrau, anterior)
            mostrar_resposta(degrau)
            if not escolhido:
                perguntar("(Enter) ")
    if escolhido in (None, 6):
        sexto(escolher(degraus[-1], procurar(degraus[-1])))


def mostrar_pergunta(numero: int, degrau: Degrau, anterior: Degrau | None) -> None:
    """Mostra a função e o que ela conserta, e espera a aposta."""
    mostrar_titulo(numero, degrau.titulo)
    mostrar_funcao(degrau.funcao, (anterior or degrau).funcao)
    if degrau.diferenca:
        dizer(textwrap.fill(f"Só nesta loja: {degrau.diferenca}", LARGURA))
    if anterior:
        quebrada = escolher(anterior, procurar(anterior))
        if quebrada.erro and degrau.mesma_morte:
            mostrar_conserto(numero, tentar(degrau.mesma_morte, Plano()))
        elif quebrada.erro:
            loja = degrau.loja(degrau.funcao, quebrada.loja.caso)
            mostrar_conserto(numero, repetir(quebrada, loja))
    esperar_aposta(degrau.pergunta)


def esperar_aposta(pergunta: str) -> None:
    """Faz a pergunta e espera um Enter. A aposta é só do aluno, e ninguém a confere."""
    dizer(textwrap.fill(f"Preveja: {pergunta}", LARGURA))
    perguntar("(Tecle Enter para ver a resposta.) ")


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
        if tipo != "equal":
            for linha in corpo_anterior[inicio_antes:fim_antes]:
                dizer(f"     - {linha}", "vermelho")
        sinal, cor = (" ", "") if tipo == "equal" else ("+", "verde")
        for posicao in range(inicio, fim):
            dizer(f"{primeira + 1 + posicao:4} {sinal} {corpo[posicao]}", cor)


def mostrar_conserto(numero: int, repetida: Historia | None) -> None:
    """Diz como termina, neste degrau, a história que quebrou o anterior."""
    if not repetida:  # alguém mudou a função, e ela não passa mais por aquela morte
        return
    morte = morte_de(repetida)
    como = f"em que {morte.passo.de.capitalize()} morre" if morte else "sem mortes"
    fim = "ainda dá errado" if repetida.erro else "agora termina bem"
    frases = [f"A história do degrau {numero - 1}, {como}, {fim}:", *dizer_o_fim(repetida.loja)]
    dizer("\n  ".join(frases), "vermelho" if repetida.erro else "verde")


def mostrar_resposta(degrau: Degrau) -> None:
    """Conta uma história que dá errado ou, se não há, uma que dá certo."""
    todas = procurar(degrau)
    contada = escolher(degrau, todas)
    dizer(contar(contada))
    morte = morte_de(contada)
    if (contada.loja.excecao or contada.loja.engano) and not morte:  # de quem mexeu na função
        return
    if not contada.erro:
        dizer("Pode morrer em qualquer linha, e as contas sempre fecham.", "verde")
    elif not morte:
        dizer("Dá errado sem que ninguém morra.", "vermelho")
    else:
        dizer(linhas_fatais(todas, morte.passo.de), "vermelho")
    if bool(contada.erro) == degrau.da_errado:
        dizer(degrau.licao, "forte")
    else:
        dizer("A função mudou, e a resposta agora é essa.", "forte")


# --- a busca ---


def procurar(degrau: Degrau) -> list[Historia]:
    """Devolve todas as histórias com até uma morte, a começar pelas do caso do degrau."""
    casos = [degrau.caso, *(caso for caso in CASOS if caso != degrau.caso)]
    return [historia for caso in casos for historia in _mortes(degrau.loja(degrau.funcao, caso))]


def escolher(degrau: Degrau, todas: list[Historia]) -> Historia:
    """Devolve a história que a tela conta. Se alguma dá errado, é uma das que dão."""
    servem = [historia for historia in todas if historia.erro] or todas
    sem_morte_ja_da_errado = servem[0].erro and not servem[0].plano.falhas
    if sem_morte_ja_da_errado or not degrau.morte:
        return servem[0]
    return next((h for h in servem if _onde_morre(h) == degrau.morte), servem[0])


def repetir(historia: Historia, loja: LojaSimulada) -> Historia | None:
    """Devolve a história desta outra loja em que o mesmo programa morre no mesmo ponto."""
    onde = _onde_morre(historia)
    return next((outra for outra in _mortes(loja) if _onde_morre(outra) == onde), None)


def morte_de(historia: Historia) -> Registro | None:
    """Roda a história outra vez e devolve o registro da morte, se há uma."""
    registros = narrar(historia.loja, historia.plano)
    return next((registro for registro in registros if registro.passo.tipo == "queda"), None)


def linhas_fatais(todas: list[Historia], quem: str) -> str:
    """Diz de que linha a que linha estão as mortes deste programa que dão errado."""
    mortes = filter(None, (morte_de(historia) for historia in todas if historia.erro))
    linhas = [morte.linha for morte in mortes if morte.linha and morte.passo.de == quem]
    if not linhas:
        return f"Dá errado se {quem.capitalize()} morre."
    primeira, ultima = min(linhas), max(linhas)
    onde = f"na linha {ultima}" if primeira == ultima else f"nas linhas {primeira} a {ultima}"
    return f"A busca achou mortes de {quem.capitalize()} que dão errado {onde}."


def _mortes(loja: LojaSimulada) -> Iterator[Historia]:
    return historias([loja], max_falhas=1, tipos=[Falha.MORTE])


def _onde_morre(historia: Historia) -> tuple[str, str]:
    morte = morte_de(historia)
    return (morte.passo.de, morte.ia) if morte else ("", "")
