"""O que a turma vê de um serviço, e onde ele para e espera.

Quem chama `um_a_um` é programa.py: cada evento é publicado um instante depois de ser desenhado.
"""

import threading
from collections import Counter
from collections.abc import Iterator

from comum.terminal import DO_LANCADOR, POUCOS, Raias, curto, dizer
from coreografia import EVENTOS, SERVICOS, Evento

RAIAS = Raias(SERVICOS, marca="░")
PODEM_DESFAZER = {  # evento: quem talvez ainda tenha algo a desfazer, além de quem publica
    "pagamento.aprovado": ["estoque"],
    "pagamento.recusado": ["estoque"],
    "envio.recusado": ["estoque", "pagamentos"],
    "pagamento.estornado": ["estoque"],
}


def setas(evento: Evento, sinal: str = "", quantos: int = 1) -> str:
    """Uma linha com uma seta para cada serviço que ouve o evento. Se ninguém ouve, um ponto.

    sinal: o que vem logo depois do nome do evento. quantos: quantos eventos a seta representa.
    """
    pedido = evento.pedido
    inicio = curto(pedido["id"], 10) if quantos == 1 else f"{quantos} ×"
    quem, ouvem = EVENTOS[evento.tipo]
    texto = f"{evento.tipo}{sinal}"
    if not ouvem:
        if pedido["motivo"] and quantos == 1:
            texto += f": {pedido['motivo']}"
        return RAIAS.linha(inicio, quem, quem, texto)
    marcadas = PODEM_DESFAZER.get(evento.tipo, [])
    traco = "═" if pedido["motivo"] else "─"
    return "\n".join(
        RAIAS.linha(inicio, quem, ouvinte, texto, marcadas, traco) for ouvinte in ouvem
    )


class Desenho:
    """Desenha o que um serviço publica. passo: se cada evento espera um Enter."""

    def __init__(self, servico: str, passo: bool):
        self.servico, self.passo = servico, passo
        self.enter = threading.Event()
        self.publicados: set[str] = set()  # os eventos deste programa, desde o início
        self.vistos: set[str] = set()  # os pedidos deles

    def um_a_um(self, eventos: list[Evento]) -> Iterator[Evento]:
        """Devolve os mesmos eventos, já desenhados. Se são muitos, cada tipo é uma seta só."""
        if len(eventos) > POUCOS and not self.passo:
            self.nomear_raias(eventos)
            quantos = Counter(evento.tipo for evento in eventos)
            um_de_cada = {evento.tipo: evento for evento in eventos}
            for tipo, evento in um_de_cada.items():
                dizer(setas(evento, quantos=quantos[tipo]))
            self.publicados.update(evento.id for evento in eventos)
            yield from eventos
            return
        for evento in eventos:
            sinal = "*" if evento.repete or evento.id in self.publicados else ""
            if self.passo:
                self.esperar_enter(evento)
            self.nomear_raias([evento])
            dizer(setas(evento, sinal))
            self.publicados.add(evento.id)
            yield evento

    def esperar_enter(self, evento: Evento) -> None:
        """Diz o que já está gravado e espera o Enter para publicar."""
        if evento.repete:
            dito = f"{evento.repete} veio de novo: a resposta é a mesma"
        elif evento.tipo == "pedido.criado":  # Pedidos pode ter publicado antes de morrer
            dito = f"{evento.id} está gravado"
        else:
            dito = f"{evento.id} está gravado, e nada publicado"
        self.enter.clear()  # um Enter antigo não vale para este passo
        dizer(f"{self.servico}: {dito}")
        self.enter.wait()

    def nomear_raias(self, eventos: list[Evento]) -> None:
        """Escreve os nomes das raias antes de cada saga nova."""
        novos = {evento.pedido["id"] for evento in eventos} - self.vistos
        # Com os quatro no mesmo terminal, uma saga só começa em Pedidos.
        if novos and (eventos[0].tipo == "pedido.criado" or not DO_LANCADOR):
            dizer(RAIAS.cabecalho(), "forte")
        self.vistos |= novos
