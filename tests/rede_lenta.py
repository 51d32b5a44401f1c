"""Uma rede lenta para desempenho.py: um relé TCP que segura cada pedaço até a hora dele."""

import socket
import time
from contextlib import suppress
from queue import SimpleQueue
from threading import Thread


def ligar_rede_lenta(maquina: str, porta: int, segundos: float) -> int:
    """Devolve uma porta desta máquina que leva a maquina:porta, com este atraso em cada sentido.

    O relé roda em threads, até o programa terminar.
    """
    servidor = socket.create_server(("127.0.0.1", 0))

    def atender() -> None:
        while True:
            cliente, _ = servidor.accept()
            destino = socket.create_connection((maquina, porta))
            Thread(target=_receber, args=[cliente, destino, segundos], daemon=True).start()
            Thread(target=_receber, args=[destino, cliente, segundos], daemon=True).start()

    Thread(target=atender, daemon=True).start()
    return int(servidor.getsockname()[1])


def _receber(origem: socket.socket, destino: socket.socket, segundos: float) -> None:
    """Anota a hora de cada pedaço. Quem dorme é outra thread, para que os atrasos não se somem."""
    pedacos: SimpleQueue[tuple[float, bytes]] = SimpleQueue()
    Thread(target=_entregar, args=[pedacos, destino], daemon=True).start()
    with suppress(OSError):  # o programa do outro lado morreu
        while pedaco := origem.recv(65536):
            pedacos.put((time.perf_counter() + segundos, pedaco))
    pedacos.put((0, b""))


def _entregar(pedacos: SimpleQueue[tuple[float, bytes]], destino: socket.socket) -> None:
    with suppress(OSError):
        destino.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)  # sem um atraso a mais
        for hora, pedaco in iter(pedacos.get, (0, b"")):
            time.sleep(max(0, hora - time.perf_counter()))
            destino.sendall(pedaco)
        destino.shutdown(socket.SHUT_WR)
