"""Lê o que você digita enquanto o programa trabalha."""

import threading
from collections.abc import Callable

from comum.terminal import num_terminal, tem_teclado


def ler_linhas(ao_ler: Callable[[str], None], ao_acabar: Callable[[], None]) -> None:
    """Numa thread, chama ao_ler(linha) a cada Enter e ao_acabar() quando a entrada acaba."""

    def ler() -> None:
        with open(0, "rb", buffering=0, closefd=False) as entrada:
            for linha in entrada:
                digitado = linha.decode("utf-8", "replace").strip()
                if not digitado and tem_teclado() and num_terminal():
                    print("\033[A", end="", flush=True)  # volta à linha vazia que o Enter deixou
                ao_ler(digitado)
        ao_acabar()

    threading.Thread(target=ler, daemon=True).start()
