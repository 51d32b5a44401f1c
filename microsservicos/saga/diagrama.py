"""O desenho da saga. Este arquivo só desenha, e você pode pular."""

from collections.abc import Mapping
from functools import partial

from comum.raias import Passo, Raias, Tipo, passo_de_queda
from comum.terminal import POUCOS, dizer
from saga.com_o_lancador import DO_LANCADOR
from saga.coreografia import EVENTOS, SERVICOS, Evento
from saga.servico import Tratador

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
    """A parte do desenho que cabe a um serviço. nome e ouve: como em `Servico`.

    Num terminal só dele, um serviço desenha o que recebe, o que faz e o que publica. Com o
    lançador, todos dividem a mesma tela, e cada um só desenha o que publica.
    """

    def __init__(self, nome: str, ouve: Mapping[str, Tratador]):
        self.nome = nome
        self.ouve = ouve
        self.ultimo_pedido = ""
        self.recebidos: list[Evento] = []  # o lote cujo trabalho ainda falta desenhar

    def desenhar_chegada(self, eventos: list[Evento]) -> None:
        """Desenha as setas que trazem este lote ao serviço, sem as que vão a outros ouvintes."""
        if DO_LANCADOR or not eventos:
            return
        self.recebidos = eventos
        self._nomear_raias(eventos[0])
        for passo in _passos_do_lote(eventos):
            if passo.para == self.nome:
                dizer(RAIAS.linha(passo))

    def desenhar_trabalho(self, respostas: list[Evento]) -> None:
        """Depois do COMMIT, desenha um ponto para cada evento recebido, se eles são poucos.

        respostas: uma para cada evento, na mesma ordem. Uma segunda chamada não repete os pontos.
        """
        if len(self.recebidos) <= POUCOS:
            for evento, resposta in zip(self.recebidos, respostas):
                texto = _o_que_fez(self.ouve[evento.tipo], resposta)
                dizer(RAIAS.linha(Passo(evento.id_do_pedido, self.nome, "trabalho", texto)))
        self.recebidos = []

    def desenhar_saida(self, eventos: list[Evento]) -> None:
        """Desenha os eventos que o serviço vai publicar."""
        if eventos:
            self._nomear_raias(eventos[0])
        for passo in _passos_do_lote(eventos):
            dizer(RAIAS.linha(passo))

    def desenhar_queda(self, evento: Evento, quando: str) -> None:
        """Desenha um `×` na raia do serviço, que caiu enquanto tratava este evento."""
        self._nomear_raias(evento)
        dizer(RAIAS.linha(passo_de_queda(evento.id_do_pedido, self.nome, quando)), "vermelho")

    def _nomear_raias(self, evento: Evento) -> None:
        """Com todos na mesma tela, os nomes vêm quando uma saga começa. Senão, a cada pedido."""
        outro_pedido = evento.id_do_pedido != self.ultimo_pedido
        nomear = evento.tipo == "pedido.criado" if DO_LANCADOR else outro_pedido
        if nomear:
            dizer(RAIAS.cabecalho(), "forte")
        self.ultimo_pedido = evento.id_do_pedido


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


def _o_que_fez(tratador: Tratador, resposta: Evento) -> str:
    """Diz de onde veio a resposta: de uma função, como "cobrar()", ou do que já estava anotado."""
    if resposta.causa_repetida:
        return "já feito: só publica"
    funcao = tratador.func if isinstance(tratador, partial) else tratador
    nome = getattr(funcao, "__name__", type(funcao).__name__)  # um objeto com __call__ não tem nome
    return f"{nome}() recusa" if resposta.tipo.endswith(".recusado") else f"{nome}()"
