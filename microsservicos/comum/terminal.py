"""O terminal: o que um programa escreve na tela, lê do teclado e recebe do ambiente."""

import os
import signal
import sys
import textwrap
from typing import NoReturn

WINDOWS = os.name == "nt"
LARGURA = 79  # no Windows, uma linha de 80 colunas já quebra
POUCOS = 8  # até aqui, a tela mostra cada pedido; acima disso, só diz quantos são
MORTO = 137  # o status que o shell mostra depois de um `kill -9`
SEM_LEITOR = 141  # o status de quem escreve num pipe que ninguém mais lê
COLA = "\N{NO-BREAK SPACE}"  # um espaço em que o textwrap não quebra a linha
CORES = {"": "", "vermelho": "\033[1;31m", "verde": "\033[32m", "forte": "\033[1m"}


def configurar_terminal() -> None:
    """Prepara o Ctrl-C, as cores e o UTF-8. É a primeira coisa que todo programa faz."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # um Ctrl-C é uma morte como outra qualquer
    if WINDOWS:
        os.system("")  # a partir daqui, o console entende as cores
    for saida in (sys.stdout, sys.stderr):
        if hasattr(saida, "reconfigure"):  # o console de alguns editores não tem
            saida.reconfigure(encoding="utf-8", errors="replace")


def variavel(nome: str) -> str:
    """Devolve o valor de uma variável de ambiente, ou "" se ela não existe."""
    # No cmd do Windows, `set NOME="valor"` deixa as aspas no valor.
    return os.environ.get(nome, "").strip(' "')


def num_terminal() -> bool:
    """Diz se a saída é um terminal que entende os códigos de cor e de posição."""
    return sys.stdout.isatty() and variavel("TERM") != "dumb"


def tem_teclado() -> bool:
    """Diz se alguém digita a entrada no mesmo terminal que mostra a saída."""
    return os.isatty(0) and os.isatty(1)


def dizer(texto: str, cor: str = "", fim: str = "\n") -> None:
    """Escreve o texto, numa das CORES se o terminal deixar. Uma trava (█) fica vermelha.

    Se ninguém mais lê a saída, como depois de um `| head`, o programa morre na hora, em silêncio e
    com status 141. É uma morte como outra qualquer, e a próxima execução faz a recuperação.
    """
    if num_terminal() and not variavel("NO_COLOR"):
        texto = texto.replace("█", f"{CORES['vermelho']}█\033[0m{CORES[cor]}")
        texto = f"{CORES[cor]}{texto}\033[0m"
    try:
        print(texto + fim, end="", flush=True)  # numa escrita só, pois vários programas usam a tela
    except BrokenPipeError:
        os._exit(SEM_LEITOR)  # numa thread, o `sys.exit` só encerraria a thread


def perguntar(texto: str, cor: str = "") -> str:
    """Escreve o texto e devolve a linha digitada, com o "\\n", ou "" se a entrada acabou."""
    dizer(texto, cor, fim="" if tem_teclado() else "\n")  # no teclado, o Enter termina a linha
    linha: str = sys.stdin.readline()
    if tem_teclado() and not linha:  # um Ctrl-D não termina a linha
        print()
    return linha


def sair_com_erro(mensagem: str) -> NoReturn:
    """Escreve a mensagem na saída de erros e encerra o programa com status 2."""
    print(legivel(mensagem), file=sys.stderr)
    sys.exit(2)


def morrer() -> NoReturn:
    """Termina com status 137, como num `kill -9`: nada mais é gravado nem fechado."""
    os._exit(MORTO)


def reais(centavos: int) -> str:
    """Formata um valor em centavos: 500000 vira "R$ 5.000,00"."""
    inteiros, _, fracao = f"{centavos / 100:,.2f}".partition(".")
    return f"R$ {inteiros.replace(',', '.')},{fracao}"


def abreviar(texto: str, largura: int = LARGURA) -> str:
    """Devolve o texto, cortado com "…" se ele passa de `largura` caracteres."""
    return texto if len(texto) <= largura else texto[: largura - 1] + "…"


def quebrar_linha(texto: str, recuo: str = "  ", linhas: int | None = 3) -> str:
    """Devolve o texto em até tantas `linhas` da tela, com "…" no lugar do que não couber.

    Com linhas=None, nada fica de fora. recuo: o começo de cada linha, da segunda em diante.
    A quebra não parte um id, como p-1, um valor, como R$ 50,00, nem o que passou por `colar`.
    """
    texto = textwrap.fill(
        texto.replace("R$ ", f"R${COLA}"),
        LARGURA,
        subsequent_indent=recuo,
        break_on_hyphens=False,
        max_lines=linhas,
        placeholder="…",
    )
    return texto.replace(COLA, " ")


def colar(trecho: str) -> str:
    """Devolve o trecho de um jeito que `quebrar_linha` não parte, se ele cabe numa linha."""
    cabe = len(f"    {trecho};") <= LARGURA  # contando um recuo e a pontuação
    return trecho.replace(" ", COLA) if cabe else trecho


def legivel(texto: str) -> str:
    """Devolve um texto que veio de fora, com um código no lugar de cada caractere de controle."""
    return "".join(letra if letra.isprintable() else ascii(letra).strip("'") for letra in texto)
