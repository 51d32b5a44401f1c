"""Digita num terminal o que o README sugere e grava o que aparece: são as duas imagens do README.

Rode este programa na pasta do projeto, com as duas lojas limpas. No Windows não existe o `pty`.
"""

import os
import pty
import re
from html import escape
from pathlib import Path

COLUNA, LINHA = 8.4, 16  # a largura e a altura de uma letra
CORES = {"": "#c9d1d9", "0": "#c9d1d9", "1": "#ffffff", "32": "#7ee787", "1;31": "#ff7b72"}
MORTE, VOLTA = "python monolito/app.py --cair-em 9", "python monolito/app.py --recuperar"


def capturar(comando: str, *roteiro: tuple[str, str]) -> list[str]:
    """Devolve as linhas do terminal. roteiro: (o que esperar, o que digitar depois)."""
    tela = bytearray()
    faltam = list(roteiro)

    def ler(terminal: int) -> bytes:
        trecho = os.read(terminal, 4096)
        tela.extend(trecho)
        if faltam and re.search(faltam[0][0], tela.decode("utf-8", "ignore"), re.S):
            _, teclas = faltam.pop(0)
            os.write(terminal, teclas.encode())
        return trecho

    pty.spawn(["sh", "-c", comando], ler)
    return tela.decode("utf-8").splitlines()


def gravar(nome: str, linhas: list[str]) -> None:
    """Um SVG em que cada linha surge depois da anterior e tem a mesma largura em qualquer fonte."""
    textos = []
    for numero, linha in enumerate(linhas, 1):
        coluna = 1
        for cor, texto in re.findall(r"\033\[([\d;]*)m([^\033]+)", f"\033[m{linha}"):
            textos.append(
                f'<text x="{coluna * COLUNA:.1f}" y="{(numero + 0.5) * LINHA}" '
                f'fill="{CORES[cor]}" textLength="{len(texto) * COLUNA:.1f}" '
                f'style="animation-delay: {numero * 0.35:.2f}s">{escape(texto)}</text>\n'
            )
            coluna += len(texto)
    Path(f"tests/aula/{nome}.svg").write_text(
        f'<svg xmlns="http://www.w3.org/2000/svg" xml:space="preserve" font-family="monospace" '
        f'font-size="14" width="{81 * COLUNA}" height="{(len(linhas) + 1.5) * LINHA}">\n'
        "<style>@keyframes surge { from { opacity: 0 } } text { animation: surge .1s both }"
        '</style>\n<rect width="100%" height="100%" rx="8" fill="#0d1117"/>\n'
        f"{''.join(textos)}</svg>\n",
        "utf-8",
    )


if __name__ == "__main__":
    gravar("2pc", [MORTE, *capturar(MORTE), VOLTA, *capturar(VOLTA)])
    saga = "\n".join(
        capturar(
            "python orquestracao.py --sem-pedido",
            ("(ouvindo a fila.*){4}", "envio-recusado\n"),
            ("pedido.cancelado", "veredito\n"),
            ("Veredito", "\x03"),
        )
    )
    gravar("saga", re.findall("^envio-recusado\n.*?Veredito.*?$", saga, re.M | re.S)[0].split("\n"))
