"""O desenho do 2PC. Este arquivo só desenha, e você pode pular."""

from comum.raias import Passo, Raias
from duas_fases.participante import Participante

COORDENADOR = "coordenador"  # o nome da primeira raia


class Diagrama:
    """Uma raia para cada participante. `█` marca quem prometeu e ainda não cumpriu nem desfez."""

    def __init__(self, participantes: list[Participante]):
        self.participantes = participantes
        self.raias = Raias([COORDENADOR, *(quem.nome for quem in participantes)])
        self.ultimo_pedido = ""

    def desenhar(self, passo: Passo) -> str:
        """Devolve a linha do passo. Antes de cada pedido, vêm também os nomes das raias."""
        travados = [quem.nome for quem in self.participantes if quem.travas()]
        linha = self.raias.linha(passo, travados)
        if passo.pedido == self.ultimo_pedido:
            return linha
        self.ultimo_pedido = passo.pedido
        return f"{self.raias.cabecalho()}\n{linha}"
