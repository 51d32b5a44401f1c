"""A tela e o teclado.

Tudo cabe em 79 colunas, e a cor nunca diz nada sozinha.
"""

import os
import re
import signal
import sys
import threading
from collections.abc import Callable, Collection
from pathlib import Path
from typing import NoReturn


def recusar(motivo: str) -> NoReturn:
    """Diz numa linha o que está errado e o que fazer, e encerra o programa com status 2."""
    print(motivo, file=sys.stderr)
    sys.exit(2)


if sys.version_info < (3, 10):
    recusar(f"use o Python 3.10 ou mais novo: este é o {sys.version.split()[0]}")

# Um Ctrl-C é uma morte como outra qualquer: só o lançador trata.
signal.signal(signal.SIGINT, signal.SIG_DFL)

WINDOWS = os.name == "nt"
if WINDOWS:
    os.system("")  # a partir daqui, o console entende as cores
NO_IDLE = "idlelib" in sys.modules  # a janela dele já é em UTF-8 e não tem cores
if not NO_IDLE:
    for fluxo in (sys.stdout, sys.stderr):
        if not hasattr(fluxo, "reconfigure"):
            recusar("o console do Spyder ou do Jupyter não serve: digite o comando num terminal")
        fluxo.reconfigure(encoding="utf-8", errors="replace")

RAIZ = Path(__file__).resolve().parents[2]
DADOS = RAIZ / "dados"
LARGURA = 79  # no Windows, uma linha de 80 já quebra
POUCOS = 8  # até aqui, a tela desenha e lista cada pedido; acima disso, só diz quantos são
CORES = {"": "", "vermelho": "\033[1;31m", "verde": "\033[32m", "forte": "\033[1m"}


def variavel(nome: str) -> str:
    """O valor de uma variável de ambiente, sem espaços nas pontas, ou "" se ela não existe."""
    return os.environ.get(nome, "").strip()  # o `set LOJA=turma && ...` do Windows deixa um espaço


DO_LANCADOR = bool(variavel("DO_LANCADOR"))  # se quem iniciou este programa foi orquestracao.py


# --- dizer ---


def num_terminal() -> bool:
    """Diz se a saída é um terminal que entende os códigos de cor e de posição."""
    return sys.stdout.isatty() and not NO_IDLE and variavel("TERM") != "dumb"


def dizer(texto: str, cor: str = "") -> None:
    """Escreve uma linha, em cores se for num terminal. O que está travado (█) fica vermelho."""
    if num_terminal() and not variavel("NO_COLOR"):
        texto = texto.replace("█", f"{CORES['vermelho']}█\033[0m")
        texto = f"{CORES[cor]}{texto}\033[0m"
    print(f"{texto}\n", end="", flush=True)  # numa escrita só: seis programas dividem a tela


def reais(centavos: int) -> str:
    """500000 -> "R$ 5.000,00"."""
    return f"R$ {centavos // 100:,}".replace(",", ".") + f",{centavos % 100:02}"


def curto(texto: str, cabem: int) -> str:
    """O texto, cortado se passa de `cabem` letras."""
    return texto if len(texto) <= cabem else texto[: cabem - 1] + "…"


def comando(programa: str, *opcoes: str, dados: Path = DADOS) -> str:
    """Um comando para digitar na pasta do projeto, em qualquer sistema."""
    palavras = ["python", programa, *opcoes]
    if dados != DADOS:
        palavras += ["--dados", str(dados)]
    return " ".join(
        palavra if re.fullmatch(r"[\w./:\\-]+", palavra) else f'"{palavra}"' for palavra in palavras
    )


# --- o desenho ---


class Raias:
    """Quem falou com quem: uma raia para cada um e uma mensagem em cada linha.

    nomes: da esquerda para a direita. marca: o sinal das raias que estão em `marcadas`.
    """

    def __init__(self, nomes: list[str], marca: str):
        self.marca = marca
        self.colunas = {nome: 11 + i * 67 // (len(nomes) - 1) for i, nome in enumerate(nomes)}

    def cabecalho(self) -> str:
        """Os nomes das raias."""
        letras = list("pedido".ljust(LARGURA))
        for nome, coluna in self.colunas.items():
            inicio = max(7, min(coluna - len(nome) // 2, LARGURA - len(nome)))
            letras[inicio : inicio + len(nome)] = nome.capitalize()
        return "".join(letras).rstrip()

    def linha(
        self,
        inicio: str,
        de: str,
        para: str,
        texto: str,
        marcadas: Collection[str] = (),
        traco: str = "─",
        nota: str = "",
    ) -> str:
        """Uma seta com o texto, `de` uma raia `para` outra. Na mesma, um ponto com o texto ao lado.

        inicio: o que vem antes das raias, em até 10 letras. nota: o que vem depois da seta, se
        couber.
        """
        letras = list(inicio.ljust(LARGURA))
        for nome, coluna in self.colunas.items():
            letras[coluna] = self.marca if nome in marcadas else "│"
        sai, chega = self.colunas[de], self.colunas[para]
        if sai == chega:
            letras[sai] = "●"
            texto = f" {curto(texto, 60)} "
            onde = sai + 1 if sai + len(texto) < LARGURA else sai - len(texto)
            letras[onde : onde + len(texto)] = texto
            return "".join(letras).rstrip()
        vao = abs(sai - chega) - 2  # uma coluna é da ponta da seta
        texto = f" {texto} " if len(texto) + 2 < vao else curto(texto, vao)
        meio = texto.center(vao, traco)
        letras[min(sai, chega) + 1 : max(sai, chega)] = meio + "►" if sai < chega else "◄" + meio
        if letras[sai] == "│":
            letras[sai] = "├" if sai < chega else "┤"
        depois = max(sai, chega) + 1
        if nota and depois + len(nota) + 1 < LARGURA:
            letras[depois : depois + len(nota) + 2] = f" {nota} "
        return "".join(letras).rstrip()


# --- o teclado ---


def ler_linhas(chegou: Callable[[str | None], None]) -> None:
    """Numa thread, chama chegou(linha) a cada Enter e chegou(None) quando a entrada acaba."""

    def ler() -> None:
        with open(0, "rb", buffering=0, closefd=False) as entrada:
            for linha in entrada:
                digitado = linha.decode("utf-8", "replace").strip()
                if not digitado and os.isatty(0) and num_terminal():
                    print("\033[A", end="", flush=True)  # o Enter deixou uma linha vazia
                chegou(digitado)
        chegou(None)

    threading.Thread(target=ler, daemon=True).start()


def ouvir_entrada(enter: threading.Event) -> None:
    """Marca `enter` a cada linha da entrada. Quando ela acaba, o programa também acaba.

    A entrada de um programa que o lançador iniciou é um pipe, que acaba quando o lançador morre.
    """

    def chegou(linha: str | None) -> None:
        if linha is None:
            os._exit(0)
        enter.set()

    ler_linhas(chegou)
