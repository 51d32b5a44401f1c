"""A coreografia: ninguém coordena, e só aqui dá para ver a saga inteira.

    pedidos ── pedido.criado ─► estoque ── estoque.reservado ─► pagamentos
            ── pagamento.aprovado ─► envio ── envio.despachado ─► pedidos

Se alguém recusa, a saga volta por onde veio, e cada um compensa o que fez (Garcia-Molina e Salem,
"Sagas", SIGMOD 1987). A tabela abaixo não é só um desenho: é por ela que o RabbitMQ sabe em que
filas pôr cada evento.
"""

import json
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property

from comum.pedido import conferir
from comum.terminal import recusar

EVENTOS = {  # na ordem em que podem acontecer. Tipo do evento: (quem publica, quem ouve)
    "pedido.criado": ("pedidos", ["estoque"]),
    "estoque.reservado": ("estoque", ["pagamentos"]),
    "estoque.recusado": ("estoque", ["pedidos"]),
    "pagamento.aprovado": ("pagamentos", ["envio"]),
    "pagamento.recusado": ("pagamentos", ["estoque"]),  # quem ouve compensa
    "envio.despachado": ("envio", ["pedidos"]),  # o pivô: o pacote não volta
    "envio.recusado": ("envio", ["pagamentos"]),  # quem ouve compensa
    "pagamento.estornado": ("pagamentos", ["estoque"]),  # quem ouve compensa
    "estoque.liberado": ("estoque", ["pedidos"]),
    "pedido.concluido": ("pedidos", []),  # ninguém ouve
    "pedido.cancelado": ("pedidos", []),
}
# Todo serviço publica alguma coisa. Eles são iniciados na ordem em que aparecem na tabela.
SERVICOS = list(dict.fromkeys(quem for quem, _ in EVENTOS.values()))


@dataclass
class Evento:
    """Algo que aconteceu com um pedido e que um serviço conta aos outros.

    `tipo` e `pedido` são calculados, mas você os lê sem parênteses, como os outros campos.
    """

    id: str  # PEDIDO:TIPO, como p-1:pedido.criado; na repetição, é o mesmo
    corpo: str  # o pedido inteiro em JSON, com o total em centavos e o motivo
    repete: str = ""  # numa resposta repetida, o id do evento que chegou de novo
    delivery_tag: int = 0  # o número dele no RabbitMQ, nesta conexão; serve para o ack

    @property
    def tipo(self) -> str:
        return self.id.partition(":")[2]

    @cached_property
    def pedido(self) -> dict:
        """O pedido que está no corpo. O motivo é None até alguém recusar."""
        return json.loads(self.corpo)


def novo_evento(tipo: str, pedido: dict) -> Evento:
    """O evento que conta isto aos outros serviços."""
    conferir_pedido(pedido)  # quem receber o evento confere o mesmo
    return Evento(f"{pedido['id']}:{tipo}", json.dumps(pedido))


# Daqui para baixo só há conferências, que explicam na tela um engano seu. Você pode pular.


def conferir_pedido(pedido: dict) -> None:
    """Se um evento não pode levar este pedido, levanta uma exceção que explica por quê."""
    resto = dict(pedido)
    total, motivo = resto.pop("total"), resto.pop("motivo")
    conferir(resto)
    if type(total) is not int or not 0 <= total < 10**15:
        raise ValueError(f"total: use um número inteiro de centavos, não {total!r}")
    if motivo is not None and not (isinstance(motivo, str) and motivo.isprintable()):
        raise ValueError(f"motivo: use um texto ou None, não {motivo!r}")


def conferir_evento(evento: Evento, servico: str) -> None:
    """Se o serviço não tem como entender o evento, levanta uma exceção que explica por quê."""
    if evento.tipo not in EVENTOS or servico not in EVENTOS[evento.tipo][1]:
        raise ValueError(f"{servico} não ouve isto")
    conferir_pedido(evento.pedido)
    if evento.id != f"{evento.pedido['id']}:{evento.tipo}":
        raise ValueError(f"o pedido é outro: {evento.pedido['id']}")


def conferir_resposta(servico: str, ouvido: str, resposta: object) -> None:
    """Levanta ValueError se uma função não pode responder isto a um evento do tipo `ouvido`.

    Com uma resposta acima dele na tabela, a saga andaria em círculos para sempre.
    """
    tipos = list(EVENTOS)
    servem = [tipo for tipo in tipos[tipos.index(ouvido) + 1 :] if EVENTOS[tipo][0] == servico]
    if not isinstance(resposta, tuple) or resposta[0] not in servem:
        raise ValueError(
            f"a resposta a {ouvido} foi {resposta!r:.60}. Devolva: return EVENTO, "
            f"pedido. O evento precisa ser de {servico} e estar abaixo de {ouvido} na "
            f"tabela EVENTOS: {', '.join([*servem, 'ou um novo'])}"
        )


def conferir_servico(nome: str, ouve: dict[str, Callable]) -> None:
    """Se OUVE e a tabela discordam, encerra o programa e diz o que falta ou sobra."""
    tabela, arquivo = "a tabela EVENTOS, em microsservicos/coreografia.py,", f"servico_{nome}.py"
    if nome not in SERVICOS:
        recusar(f"{tabela} não tem nenhum evento publicado por {nome} ({arquivo})")
    for tipo, (_, ouvem) in EVENTOS.items():
        for ouvinte in {*ouvem} - {*SERVICOS}:
            recusar(f"{tabela} entrega {tipo} a {ouvinte}, que não publica nenhum evento")
    entregues = {tipo for tipo, (_, ouvem) in EVENTOS.items() if nome in ouvem}
    for tipo in entregues - ouve.keys():
        recusar(f"falta {tipo} no OUVE de {arquivo}: {tabela} entrega esse evento a {nome}")
    for tipo in ouve.keys() - entregues:
        recusar(f"sobra {tipo} no OUVE de {arquivo}: {tabela} não entrega esse evento a {nome}")
