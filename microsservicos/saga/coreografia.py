"""A SAGA coreografada: ninguém coordena, e só aqui dá para ver a saga inteira.

    pedidos ── pedido.criado ─► estoque ── estoque.reservado ─► pagamentos
    pagamentos ── pagamento.aprovado ─► envio ── envio.despachado ─► pedidos

Se alguém recusa, a saga volta por onde veio, e cada um compensa o que fez (Garcia-Molina e Salem,
"Sagas", SIGMOD 1987). É pela tabela abaixo que o RabbitMQ sabe em que filas pôr cada evento.
"""

import json
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from comum.pedido import Pedido


class Rota(NamedTuple):
    """Que serviço publica um evento e que serviços o ouvem."""

    publicador: str
    ouvintes: list[str]


EVENTOS = {  # na ordem em que podem acontecer
    "pedido.criado": Rota("pedidos", ["estoque"]),
    "estoque.reservado": Rota("estoque", ["pagamentos"]),
    "estoque.recusado": Rota("estoque", ["pedidos"]),
    "pagamento.aprovado": Rota("pagamentos", ["envio"]),
    "pagamento.recusado": Rota("pagamentos", ["estoque"]),  # quem ouve compensa
    "envio.despachado": Rota("envio", ["pedidos"]),  # o pivô: o pacote não volta
    "envio.recusado": Rota("envio", ["pagamentos"]),  # quem ouve compensa
    "pagamento.estornado": Rota("pagamentos", ["estoque"]),  # quem ouve compensa
    "estoque.liberado": Rota("estoque", ["pedidos"]),
    "pedido.concluido": Rota("pedidos", []),  # ninguém ouve
    "pedido.cancelado": Rota("pedidos", []),
}
# Todo serviço publica alguma coisa. Eles são iniciados na ordem em que aparecem na tabela.
SERVICOS = list(dict.fromkeys(rota.publicador for rota in EVENTOS.values()))


@dataclass
class Evento:
    """Algo que aconteceu com um pedido e que um serviço conta aos outros.

    `tipo` e `pedido` são calculados, mas você os lê sem parênteses, como os outros campos.
    """

    id: str  # PEDIDO:TIPO, como p-1:pedido.criado; numa repetição, é o mesmo
    corpo: str  # o pedido inteiro, em JSON
    causa_repetida: str = ""  # numa resposta que já estava anotada, o id do evento que veio de novo
    delivery_tag: int = 0  # o número da entrega nesta conexão com o RabbitMQ; serve para o ack
    reentregue: bool = False  # se o RabbitMQ já fez esta entrega, e o ack não veio (redelivered)

    @property
    def tipo(self) -> str:
        """Uma das chaves de EVENTOS, como "pedido.criado"."""
        return self.id.partition(":")[2]

    @property
    def id_do_pedido(self) -> str:
        """O começo do id, como "p-1"."""
        return self.id.partition(":")[0]

    @cached_property
    def pedido(self) -> Pedido:
        """O pedido que está no corpo."""
        pedido: Pedido = json.loads(self.corpo)
        return pedido


def novo_evento(tipo: str, pedido: Pedido, **campos: object) -> Evento:
    """Devolve o evento deste tipo que leva este pedido. Não grava nem publica nada.

    campos: o que muda ou entra no pedido daqui em diante, como motivo="saldo insuficiente".
    """
    return Evento(f"{pedido['id']}:{tipo}", json.dumps({**pedido, **campos}))
