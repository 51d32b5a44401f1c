"""Confere eventos, respostas e serviços contra a tabela da coreografia. Você pode pular."""

from collections.abc import Collection
from functools import cache

from comum.pedido import conferir_pedido, conferir_total
from saga.coreografia import EVENTOS, SERVICOS, Evento

NA_TABELA = "na tabela EVENTOS, de saga/coreografia.py"


def conferir_corpo(pedido: object) -> None:
    """Levanta ValueError se isto não pode ir num evento. Um campo a mais não é um erro."""
    conferir_pedido(pedido)
    assert isinstance(pedido, dict)
    for campo in ("id", "total", "motivo"):
        if campo not in pedido:
            raise ValueError(f"falta o campo {campo}")
    conferir_total(pedido["total"])
    motivo = pedido["motivo"]
    if motivo is not None and not (isinstance(motivo, str) and motivo.isprintable()):
        raise ValueError(f"motivo: use uma linha de texto ou None, e não {motivo!r}")


def conferir_resposta(servico: str, evento: Evento, resposta: Evento) -> None:
    """Levanta ValueError se uma função do serviço não pode dar esta resposta a este evento."""
    _conferir_tipo(resposta, _respostas_possiveis(servico, evento.tipo))
    if resposta.corpo != evento.corpo:  # senão, ele já foi conferido ao chegar
        _conferir_pedido_de(resposta, evento.id_do_pedido)


def conferir_criado(id: str, criado: Evento) -> None:
    """Levanta ValueError se isto não serve para abrir a saga do pedido `id`."""
    _conferir_tipo(criado, list(EVENTOS)[:1])
    _conferir_pedido_de(criado, id)


def _conferir_tipo(resposta: object, tipos: list[str]) -> None:
    if not isinstance(resposta, Evento):
        raise ValueError(
            f"a função devolveu {resposta!r:.60}. Termine-a com return novo_evento(TIPO, pedido)"
        )
    if resposta.tipo not in EVENTOS:
        raise ValueError(f"{resposta.tipo} não está {NA_TABELA}. Acrescente-o ou corrija o nome")
    if resposta.tipo not in tipos:
        conselhos = [*(f"use {tipo}" for tipo in tipos), "corrija a tabela"]
        raise ValueError(
            f"a resposta {resposta.tipo} precisa ser deste serviço e estar abaixo da pergunta "
            f"{NA_TABELA}: {' ou '.join(conselhos)}"
        )


def _conferir_pedido_de(resposta: Evento, id: str) -> None:
    conferir_corpo(resposta.pedido)
    if resposta.pedido["id"] != id:
        raise ValueError(f"a resposta é sobre {resposta.pedido['id']}. Mantenha o id, {id}")


@cache
def _respostas_possiveis(servico: str, pergunta: str) -> list[str]:
    """Só servem as que estão abaixo da pergunta. Com as outras, a saga andaria em círculos."""
    tipos = list(EVENTOS)
    abaixo = tipos[tipos.index(pergunta) + 1 :]
    return [tipo for tipo in abaixo if EVENTOS[tipo].publicador == servico]


def conferir_servico(nome: str, ouve: Collection[str]) -> None:
    """Levanta ValueError se o OUVE do serviço e a tabela EVENTOS discordam."""
    for quem in [nome, *(ouvinte for rota in EVENTOS.values() for ouvinte in rota.ouvintes)]:
        if quem not in SERVICOS:
            raise ValueError(f"{quem!r} não publica nada {NA_TABELA}. O nome está certo?")
    entregues = [tipo for tipo, rota in EVENTOS.items() if nome in rota.ouvintes]
    for tipo in entregues:
        if tipo not in ouve:
            raise ValueError(f"falta {tipo} no OUVE, e {nome!r} o ouve {NA_TABELA}")
    for tipo in ouve:
        if tipo not in entregues:
            raise ValueError(f"{tipo} está no OUVE, mas {nome!r} não o ouve {NA_TABELA}")
