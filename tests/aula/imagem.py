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


def filmar(comando: str, *falas: tuple[str, str]) -> list[str]:
    """O que aparece num terminal. falas: (o que esperar, o que digitar depois)."""
    visto, faltam = b"", list(falas)

    def ler(camera: int) -> bytes:
        nonlocal visto
        novo = os.read(camera, 4096)
        visto += novo
        if faltam and re.search(faltam[0][0], visto.decode("utf-8", "ignore"), re.S):
            os.write(camera, faltam.pop(0)[1].encode())
        return novo

    pty.spawn(["sh", "-c", comando], ler)
    return visto.decode("utf-8").splitlines()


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
    gravar("2pc", [MORTE, *filmar(MORTE), VOLTA, *filmar(VOLTA)])
    saga = "\n".join(
        filmar(
            "python orquestracao.py --sem-pedido",
            ("(ouvindo a fila.*){4}", "envio-recusado\n"),
            ("pedido.cancelado", "veredito\n"),
            ("Veredito", "\x03"),
        )
    )
    gravar("saga", re.search("^envio-recusado\n.*?Veredito.*?$", saga, re.M | re.S)[0].split("\n"))
