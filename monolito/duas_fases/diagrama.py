"""O desenho do 2PC. Este arquivo só desenha, e você pode pular."""

from comum.raias import Passo, Raias
from comum.terminal import dizer, num_terminal
from duas_fases.participante import Participante

COORDENADOR = "coordenador"  # o nome da primeira raia


class Diagrama:
    """Uma raia para cada participante. `█` marca quem prometeu e ainda segura alguma trava."""

    def __init__(self, participantes: list[Participante]):
        self.participantes = participantes
        self.raias = Raias([COORDENADOR, *(quem.nome for quem in participantes)])
        self.recomecar(pedidos_juntos=False)

    def recomecar(self, pedidos_juntos: bool) -> None:
        """Começa outro desenho. pedidos_juntos: se os passos de vários pedidos vão se misturar."""
        self.pedidos_juntos = pedidos_juntos
        self.ultimo_pedido = ""

    def desenhar(self, passo: Passo) -> str:
        """Devolve a linha do passo. Os nomes das raias vêm antes de cada pedido, ou uma vez só."""
        travados = [quem.nome for quem in self.participantes if quem.travas.por_pedido()]
        linha = self.raias.linha(passo, travados)
        anterior, self.ultimo_pedido = self.ultimo_pedido, passo.pedido
        if anterior == passo.pedido or (anterior and self.pedidos_juntos):
            return linha
        return f"{self.raias.cabecalho()}\n{linha}"


class Progresso:
    """A linha que conta os pedidos, quando eles são muitos para desenhar. Senão, fica invisível."""

    def __init__(self, total: int, visivel: bool):
        self.total = total
        self.visivel = visivel
        self.feitos = 0

    def mais_um(self) -> None:
        """Conta um pedido. Num terminal, reescreve a linha. Fora dele, só escreve a última."""
        self.feitos += 1
        acabou = self.feitos == self.total
        if self.visivel and (acabou or num_terminal()):
            dizer(f"{self.feitos} de {self.total} pedidos", fim="\n" if acabou else "\r")


def travas_por_extenso(recursos: list[str]) -> str:
    """Diz o que uma promessa trava, como "trava caneca, livro"."""
    return f"trava {', '.join(recursos)}" if recursos else "não trava nada"
