"""O que --falha e --passo põem entre um serviço e a fila dele.

Sem essas opções, o serviço usa a fila diretamente.

Um serviço recebe, grava, publica e dá o ack. Os três momentos de --falha ficam entre esses quatro
passos, e a morte é de verdade.

Leia lado a lado com monolito/duas_fases/rede.py.
"""

from typing import NamedTuple

from bastidores.com_o_lancador import ENTER
from bastidores.tela import Tela
from comum.terminal import abreviar, dizer, morrer
from saga.coreografia import Evento
from saga.servico import FilaDeEventos, Servico


class Interferencia(NamedTuple):
    """O que --passo e --falha pedem a um serviço."""

    passo: bool
    momento_da_falha: str | None
    como_voltar: str  # o que a tela diz depois da queda


class FilaComFalhas:
    """Envolve a fila de verdade. tela: a mesma em que ela mostra os eventos."""

    def __init__(self, fila: FilaDeEventos, tela: Tela, servico: Servico, opcoes: Interferencia):
        self.fila = fila
        self.tela = tela
        self.servico = servico
        self.passo, self.momento_da_falha, self.como_voltar = opcoes
        self.alvo: Evento | None = None  # o evento com que --falha pega o serviço

    def esperar(self, segundos: float) -> bool:
        """Ninguém morre aqui."""
        return self.fila.esperar(segundos)

    def receber(self) -> list[Evento]:
        """Quem morre aqui ainda não fez nada."""
        eventos = self.fila.receber()
        if self.momento_da_falha:  # só num evento novo, e não na sobra de um pedido antigo
            novos = (evento for evento in eventos if not self.servico.anotada(evento.id))
            self.alvo = next(novos, None)
        self._talvez_morrer("antes-de-gravar")
        return eventos

    def publicar(self, eventos: list[Evento]) -> None:
        """Quem morre aqui já gravou, e ninguém sabe. Com --passo, sai um evento a cada Enter."""
        self.tela.mostrar_trabalho(eventos)  # antes da queda e da espera pelo Enter
        self._talvez_morrer("antes-de-responder")
        if not self.passo:
            self.fila.publicar(eventos)
            return
        for evento in eventos:
            self._esperar_enter(evento)
            self.fila.publicar([evento])

    def ack(self, eventos: list[Evento]) -> None:
        """Quem morre aqui já respondeu, mas a fila vai entregar os eventos de novo."""
        self._talvez_morrer("depois-de-responder")
        self.fila.ack(eventos)

    def _talvez_morrer(self, quando: str) -> None:
        if not self.alvo or self.momento_da_falha != quando:
            return
        self.tela.mostrar_queda(self.alvo, quando)
        if self.como_voltar:
            dizer(self.como_voltar)
        morrer()

    def _esperar_enter(self, evento: Evento) -> None:
        if evento.causa_repetida:
            aviso = f"{evento.causa_repetida} veio de novo. Enter repete a resposta"
        else:
            aviso = f"{evento.id} está gravado. Enter publica"
        ENTER.clear()  # um Enter antigo não conta para este passo
        dizer(abreviar(f"{self.servico.nome}: {aviso}"))
        ENTER.wait()
