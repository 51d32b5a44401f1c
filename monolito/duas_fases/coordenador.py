"""O coordenador do Two-Phase Commit, a confirmação em duas fases (2PC).

Só o coordenador decide, e só o log sabe o que ele decidiu. O log guarda apenas os CONFIRMAR, e a
recuperação aborta o pedido que não acha ali. É a presunção de aborto (Mohan, Lindsay e Obermarck,
"Transaction Management in the R* Distributed Database Management System", ACM TODS 11(4), 1986).

Cada mensagem das duas fases passa por rede.py, que a desenha e a entrega ao participante.

E se um participante não responde? Antes da decisão, o silêncio conta como NÃO. Depois dela, o
silêncio não muda nada. Os outros seguem, e ele fica em dúvida, com as travas, até uma recuperação
conseguir falar com ele.
"""

from collections.abc import Sequence
from contextlib import suppress

from comum.pedido import Pedido  # este arquivo não roda sozinho: rode monolito/app.py
from duas_fases.log import Log
from duas_fases.participante import Participante, Recusa, SemResposta

Participantes = Sequence[Participante]


def conduzir(pedido: Pedido, participantes: Participantes, log: Log) -> None:
    """Leva um pedido pelas duas fases, até decidir e avisar todos os que respondem."""
    prometeram = []

    # Fase 1: cada um promete. Se alguém recusa ou não responde, quem já disse SIM desfaz.
    try:
        for participante in participantes:
            participante.preparar(pedido)
            prometeram.append(participante)
    except (Recusa, SemResposta) as motivo:
        abortar_em_todos(prometeram, pedido["id"], str(motivo))
        return

    # A decisão. Quando `decidir` termina, ela está no disco e não tem mais volta.
    log.decidir(pedido["id"])

    # Fase 2: todos cumprem o que prometeram.
    confirmar_em_todos(participantes, pedido["id"])


def recuperar(participantes: Participantes, log: Log) -> None:
    """Pergunta ao log sobre cada pedido que ficou em dúvida e avisa quem prometeu.

    Ninguém pode estar conduzindo um pedido enquanto isso, porque um pedido ainda sem decisão seria
    abortado aqui e confirmado lá.
    """
    for id, prometeram in em_duvida(participantes).items():
        if log.decidiu(id):
            confirmar_em_todos(prometeram, id)
        else:
            abortar_em_todos(prometeram, id, "sem decisão no log")


# Os avisos vão do último participante ao primeiro, que é Pedidos. Assim, quando Pedidos mostra o
# fim do pedido, todos os que estão no ar já foram avisados.


def confirmar_em_todos(participantes: Participantes, id: str) -> None:
    """Manda confirmar o pedido. Quem não responde fica para a recuperação."""
    for participante in reversed(participantes):
        with suppress(SemResposta):
            participante.confirmar(id)


def abortar_em_todos(participantes: Participantes, id: str, motivo: str) -> None:
    """Manda abortar o pedido. Quem não responde fica para a recuperação."""
    for participante in reversed(participantes):
        with suppress(SemResposta):
            participante.abortar(id, motivo)


def em_duvida(participantes: Participantes) -> dict[str, list[Participante]]:
    """Devolve {id do pedido: quem prometeu e ainda não sabe a decisão}, entre os que respondem."""
    duvidas: dict[str, list[Participante]] = {}
    for participante in participantes:
        with suppress(SemResposta):
            for id in participante.promessas():
                duvidas.setdefault(id, []).append(participante)
    return duvidas
