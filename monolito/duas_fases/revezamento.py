"""Vários pedidos ao mesmo tempo, que se revezam: cada um anda uma mensagem e passa a vez.

Cada pedido a caminho roda `conduzir` numa thread, mas só anda a thread que está com a vez. Por isso
os participantes não precisam de mutex, e o mesmo comando dá sempre o mesmo desenho. É o
escalonamento cooperativo (cooperative scheduling).
"""

import time
from collections.abc import Callable, Iterable, Iterator
from queue import SimpleQueue
from threading import Thread

from comum.pedido import Pedido

Vez = SimpleQueue[None]  # cada thread dorme no `get` da sua, até alguém acordá-la com um `put`
Condicao = Callable[[], bool]


class Interrompido(BaseException):
    """Outro pedido teve um erro, que encerra o programa. Este não anda mais."""


class Revezamento:
    """Sabe que pedidos estão a caminho e decide de quem é a vez."""

    def __init__(self) -> None:
        self.atual = Vez()  # a da thread que está andando
        self.chegada = {self.atual: 0}  # em que lugar chegou o pedido que cada thread conduz
        self.prontas: list[Vez] = []  # as das threads que podem andar, em fila
        self.esperas: dict[Vez, Condicao] = {}  # as das outras, da espera mais antiga à mais nova
        self.erro: BaseException | None = None

    def conduzir_todos(
        self, pedidos: Iterable[Pedido], conduzir: Callable[[Pedido], None], simultaneos: int
    ) -> None:
        """Chama conduzir(pedido) para todos, na ordem, com até `simultaneos` a caminho.

        Uma exceção num pedido interrompe os outros e é levantada aqui.
        """
        faltam = enumerate(pedidos)

        def trabalhar(vez: Vez) -> None:
            try:
                self._dormir(vez)
                for lugar, pedido in faltam:
                    self.chegada[vez] = lugar
                    conduzir(pedido)
                self._passar_a_vez()
            except BaseException as erro:
                self.erro = self.erro or erro
                for outra in vezes:
                    outra.put(None)

        vezes = [Vez() for _ in range(simultaneos)]
        threads = [Thread(target=trabalhar, args=[vez], daemon=True) for vez in vezes[1:]]
        self.prontas = list(vezes)
        for thread in threads:
            thread.start()
        self._passar_a_vez()
        trabalhar(vezes[0])  # a thread de quem chamou também conduz pedidos
        for thread in threads:
            thread.join()
        if self.erro:
            raise self.erro

    def ceder(self, segundos: float) -> None:
        """Vai para o fim da fila e só continua depois deste tempo. Enquanto isso, os outros andam.

        Todos cedem pelo mesmo tempo, então a fila já está na ordem em que os tempos acabam.
        """
        hora_de_seguir = time.perf_counter() + segundos
        if self.prontas or self.esperas:
            vez = self.atual
            self.prontas.append(vez)
            self._passar_a_vez()
            self._dormir(vez)
        if (falta := hora_de_seguir - time.perf_counter()) > 0:
            time.sleep(falta)

    def esperar(self, condicao: Condicao) -> None:
        """Passa a vez até a condição ser verdadeira, ou até acabar o prazo (timeout) do pedido.

        Aqui, o prazo não usa relógio. Quando nenhum pedido pode andar, acaba o do mais antigo.
        """
        vez = self.atual
        self.esperas[vez] = condicao
        self._passar_a_vez()
        self._dormir(vez)

    def podem_andar(self) -> Iterator[Vez]:
        """Devolve quem pode ter a vez, em ordem. Quem estava esperando passa na frente."""
        for vez, condicao in self.esperas.items():
            if condicao():
                yield vez
        yield from self.prontas

    def _passar_a_vez(self) -> None:
        vez = next(self.podem_andar(), None)
        if vez is None and self.esperas:  # uma trava ficou em dúvida, ou é um deadlock
            vez = min(self.esperas, key=lambda outra: self.chegada[outra])
        if vez is None:  # era o último pedido
            return
        if vez in self.esperas:
            del self.esperas[vez]
        else:
            self.prontas.remove(vez)
        self.atual = vez
        vez.put(None)

    def _dormir(self, vez: Vez) -> None:
        vez.get()
        if self.erro:
            raise Interrompido
