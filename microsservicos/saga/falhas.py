"""O caminho entre um serviço e a fila dele, onde agem --falha e --passo.

Um serviço recebe, grava, publica e dá o ack. Os três momentos de --falha ficam entre esses quatro
passos, e a morte é de verdade.

Leia lado a lado com monolito/duas_fases/falhas.py.
"""

import threading
from argparse import Namespace

from comum.terminal import abreviar, dizer, morrer
from saga.ambiente import DO_LANCADOR, pasta_da_saga
from saga.coreografia import Evento
from saga.diagrama import Diagrama
from saga.servico import FilaDeEventos, Servico


class FilaComFalhas:
    """Envolve a fila de verdade. É esta que `processar_lote` recebe.

    opcoes: as do serviço. enter: é marcado a cada Enter.
    """

    def __init__(
        self, fila: FilaDeEventos, servico: Servico, opcoes: Namespace, enter: threading.Event
    ):
        self.fila = fila
        self.servico = servico
        self.opcoes = opcoes
        self.enter = enter
        self.diagrama = Diagrama()
        self.alvo: Evento | None = None  # o evento com que --falha pega o serviço

    def receber(self) -> list[Evento]:
        """Quem morre aqui ainda não fez nada."""
        eventos = self.fila.receber()
        if self.opcoes.momento_da_falha:
            self.alvo = next(filter(self._serve_de_alvo, eventos), None)
        self._talvez_morrer("antes-de-gravar")
        return eventos

    def publicar(self, eventos: list[Evento]) -> None:
        """Quem morre aqui já gravou, e ninguém sabe. Com --passo, sai um evento a cada Enter."""
        self._talvez_morrer("antes-de-responder")
        if not self.opcoes.passo:
            self._desenhar_e_publicar(eventos)
            return
        for evento in eventos:
            self._esperar_enter(evento)
            self._desenhar_e_publicar([evento])

    def ack(self, eventos: list[Evento]) -> None:
        """Quem morre aqui já respondeu, mas a fila vai entregar os eventos de novo."""
        self._talvez_morrer("depois-de-responder")
        self.fila.ack(eventos)

    def _serve_de_alvo(self, evento: Evento) -> bool:
        """O lançador quer a falha num pedido novo, e não na sobra de um que já terminou."""
        return not (DO_LANCADOR and self.servico.anotada(evento.id))

    def _talvez_morrer(self, quando: str) -> None:
        if not self.alvo or self.opcoes.momento_da_falha != quando:
            return
        self.diagrama.desenhar_queda(self.alvo, self.servico.nome, quando)
        if not DO_LANCADOR:  # lá, basta digitar o nome, e o lançador diz isso
            programa = f"microsservicos/servico_{self.servico.nome}.py"
            dizer(f"Para voltar: {pasta_da_saga(self.opcoes.dados).comando(programa)}")
        morrer()

    def _esperar_enter(self, evento: Evento) -> None:
        if evento.causa_repetida:
            aviso = f"{evento.causa_repetida} veio de novo, e a resposta é a mesma"
        else:
            aviso = f"{evento.id} está gravado. Enter publica"
        self.enter.clear()  # um Enter antigo não conta para este passo
        dizer(abreviar(f"{self.servico.nome}: {aviso}"))
        self.enter.wait()

    def _desenhar_e_publicar(self, eventos: list[Evento]) -> None:
        """Nesta ordem, cada seta aparece na tela antes do que ela causa nos outros serviços."""
        self.diagrama.desenhar(eventos)
        self.fila.publicar(eventos)
