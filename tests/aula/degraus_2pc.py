"""Por que duas fases, e por que um log? São cinco degraus até `conduzir`, que é o sexto.

A morte que estraga um degrau mostra o que falta, e o degrau seguinte conserta. O quinto, de
propósito, estraga o quarto. Leia as funções, mude uma e rode de novo. Só os degraus usam isto:

    participante.fazer(pedido)     confere e já age, sem prometer nada
    participante.paciencia = 30    quantos segundos ele espera pela decisão antes de desistir
"""

import caminhos  # noqa: F401
import coordenador
from comum.banco import transacao
from degraus import ANA, CARLA, Codigo, Degrau, que_linha, subir
from verificador.modelo_2pc import EnsaioDa2PC


def um_commit(pedido, participantes, banco):
    with transacao(banco):  # no fim do bloco, um COMMIT
        for participante in participantes:
            participante.fazer(pedido)


def quatro_commits(pedido, participantes):
    for participante in participantes:
        with transacao(participante.banco):  # um COMMIT de cada vez
            participante.fazer(pedido)


def prometer_e_cumprir(pedido, participantes):
    for participante in participantes:
        participante.preparar(pedido)  # grava uma promessa
    for participante in reversed(participantes):
        participante.confirmar(pedido["id"])


def decidir_no_log(pedido, participantes, log):
    for participante in participantes:
        participante.preparar(pedido)  # grava uma promessa
    log.decidir(pedido["id"])
    for participante in reversed(participantes):
        participante.confirmar(pedido["id"])


def cansar_de_esperar(pedido, participantes, log):
    for participante in participantes:
        participante.preparar(pedido)  # grava uma promessa
    participantes[-1].paciencia = 30  # depois disso, Envio desiste
    log.decidir(pedido["id"])
    for participante in reversed(participantes):
        participante.confirmar(pedido["id"])


DEGRAUS = [
    Degrau(
        um_commit,
        "os quatro donos num banco só, com um COMMIT",
        EnsaioDa2PC(ANA, um_commit, um_banco=True),
        mostra="morre",
        licao="Antes do COMMIT nada vale; depois, vale tudo. Se der, use um banco só.",
    ),
    Degrau(
        quatro_commits,
        "cada dono tem o seu banco e o seu COMMIT",
        EnsaioDa2PC(CARLA, quatro_commits),
        pergunta="Carla pede 1 caneca, e Envio não atende o CEP dela. Quanto ela paga?",
        licao="Carla pagou por nada: cada COMMIT valeu sozinho.",
    ),
    Degrau(
        prometer_e_cumprir,
        "primeiro todos prometem, e só depois alguém age",
        EnsaioDa2PC(ANA, prometer_e_cumprir),
        licao="Falta gravar a decisão: quem volta não sabe qual foi e aborta.",
    ),
    Degrau(
        decidir_no_log,
        "a decisão é gravada antes de alguém agir",
        EnsaioDa2PC(ANA, decidir_no_log),
        mostra="CONFIRMAR, .*\n.*morre",
        licao="O log responde por quem morreu. Até alguém ler, tudo fica travado.",
    ),
    Degrau(
        cansar_de_esperar,
        "e se Envio cansar de esperar e desistir?",
        EnsaioDa2PC(ANA, cansar_de_esperar),
        licao="Quem prometeu não pode desistir, por mais que o coordenador demore.",
    ),
]


def sexto() -> None:
    que_linha(
        "conduzir e recuperar, de coordenador.py",
        Codigo(coordenador.conduzir, coordenador.recuperar),
        EnsaioDa2PC,
    )


if __name__ == "__main__":
    subir(__doc__, DEGRAUS, sexto)
