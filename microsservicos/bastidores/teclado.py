"""Lê o que você digita enquanto o programa trabalha.

O sistema suspende (com o sinal SIGTTIN) um programa que lê o terminal em segundo plano, como depois
de um `&`. Nós ignoramos esse sinal, então o programa continua rodando, e a leitura, que falha com o
erro EIO, é repetida até o `fg` devolver o teclado.
"""

import errno
import signal
import threading
import time
from collections.abc import Callable

from comum.terminal import num_terminal, tem_teclado


def ler_linhas(ao_ler: Callable[[str], None], ao_acabar: Callable[[], None]) -> None:
    """Numa thread, chama ao_ler(linha) a cada Enter e ao_acabar() quando a entrada acaba."""

    def ler() -> None:
        while linha := _proxima_linha():
            digitado = linha.decode("utf-8", "replace").strip()
            if not digitado and tem_teclado() and num_terminal():
                print("\033[A", end="", flush=True)  # volta à linha vazia que o Enter deixou
            ao_ler(digitado)
        ao_acabar()

    if hasattr(signal, "SIGTTIN"):  # o Windows não tem
        signal.signal(signal.SIGTTIN, signal.SIG_IGN)
    threading.Thread(target=ler, daemon=True).start()


def _proxima_linha() -> bytes:
    """Espera uma linha. Devolve b"" se a entrada acabou ou não pode ser lida, como sob o nohup."""
    while True:
        try:
            with open(0, "rb", buffering=0, closefd=False) as entrada:
                return entrada.readline()
        except OSError as erro:
            if erro.errno != errno.EIO:
                return b""
        time.sleep(0.2)
