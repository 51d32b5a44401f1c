"""O desenho da saga, na tela do lançador. Este arquivo só desenha."""

from bastidores.tela import Tela
from comum.raias import Passo, Raias, Tipo, passo_de_queda
from comum.terminal import POUCOS, dizer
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


class Diagrama(Tela):
    """Todos dividem a mesma tela, então cada serviço só desenha o que publica. nome: o dele."""

    def __init__(self, nome: str):
        self.nome = nome

    def mostrar_saida(self, eventos: list[Evento]) -> None:
        """Desenha os eventos que o serviço vai publicar."""
        if eventos:
            _nomear_raias(eventos[0])
        for passo in _passos_do_lote(eventos):
            dizer(RAIAS.linha(passo))

    def mostrar_queda(self, evento: Evento, quando: str) -> None:
        """Desenha um `×` na raia do serviço, que caiu enquanto tratava este evento."""
        _nomear_raias(evento)
        dizer(RAIAS.linha(passo_de_queda(evento.id_do_pedido, self.nome, quando)), "vermelho")


def _nomear_raias(evento: Evento) -> None:
    """Escreve os nomes das raias, se este é o evento com que uma saga começa."""
    if evento.tipo == "pedido.criado":
        dizer(RAIAS.cabecalho(), "forte")


def _passos_do_lote(eventos: list[Evento]) -> list[Passo]:
    """Devolve os passos de cada evento ou, se são muitos, os de cada tipo de evento."""
    if len(eventos) <= POUCOS:
        return [passo for evento in eventos for passo in passos_de(evento)]
    por_tipo: dict[str, list[Evento]] = {}
    for evento in eventos:
        por_tipo.setdefault(evento.tipo, []).append(evento)
    passos = []
    for tipo, iguais in por_tipo.items():
        texto = f"{tipo}*" if all(evento.causa_repetida for evento in iguais) else tipo
        for passo in passos_de(iguais[0]):
            passos.append(passo._replace(pedido=f"{len(iguais)} ×", texto=texto))
    return passos
