"""O desenho da saga. Este arquivo só desenha, e você pode pular."""

from comum.raias import Passo, Raias, Tipo, passo_de_queda
from comum.terminal import POUCOS, dizer
from saga.ambiente import DO_LANCADOR
from saga.coreografia import EVENTOS, SERVICOS, Evento

RAIAS = Raias(SERVICOS)


def passos_de(evento: Evento) -> list[Passo]:
    """Devolve uma seta para cada ouvinte do evento ou, se ninguém o ouve, um ponto."""
    id, motivo = evento.id_do_pedido, evento.pedido["motivo"]
    publicador, ouvintes = EVENTOS[evento.tipo]
    texto = f"{evento.tipo}*" if evento.causa_repetida else evento.tipo
    tipo: Tipo = "evento-de-volta" if motivo else "evento"
    if not ouvintes:
        return [Passo(id, publicador, tipo, f"{texto}: {motivo}" if motivo else texto)]
    return [Passo(id, publicador, tipo, texto, ouvinte) for ouvinte in ouvintes]


class Diagrama:
    """A parte do desenho que cabe a um serviço."""

    def __init__(self) -> None:
        self.ultimo_pedido = ""

    def desenhar(self, eventos: list[Evento]) -> None:
        """Desenha uma seta para cada evento ou, se são muitos, uma para cada tipo de evento."""
        if eventos:
            self._nomear_raias(eventos[0])
        if len(eventos) > POUCOS:
            self._resumir(eventos)
            return
        for evento in eventos:
            for passo in passos_de(evento):
                dizer(RAIAS.linha(passo))

    def desenhar_queda(self, evento: Evento, servico: str, quando: str) -> None:
        """Desenha um `×` na raia do serviço, que caiu enquanto tratava este evento."""
        self._nomear_raias(evento)
        dizer(RAIAS.linha(passo_de_queda(evento.id_do_pedido, servico, quando)), "vermelho")

    def _resumir(self, eventos: list[Evento]) -> None:
        por_tipo: dict[str, list[Evento]] = {}
        for evento in eventos:
            por_tipo.setdefault(evento.tipo, []).append(evento)
        for tipo, iguais in por_tipo.items():
            texto = f"{tipo}*" if all(evento.causa_repetida for evento in iguais) else tipo
            for passo in passos_de(iguais[0]):
                dizer(RAIAS.linha(passo._replace(pedido=f"{len(iguais)} ×", texto=texto)))

    def _nomear_raias(self, evento: Evento) -> None:
        """Com todos na mesma tela, os nomes vêm quando uma saga começa. Senão, a cada pedido."""
        outro_pedido = evento.id_do_pedido != self.ultimo_pedido
        if evento.tipo == "pedido.criado" or (outro_pedido and not DO_LANCADOR):
            dizer(RAIAS.cabecalho(), "forte")
        self.ultimo_pedido = evento.id_do_pedido
