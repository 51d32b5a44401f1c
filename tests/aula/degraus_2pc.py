"""Por que duas fases, e por que um log? São cinco degraus até `conduzir`, que é o sexto.

O que dá errado num degrau mostra o que falta, e o degrau seguinte conserta. O quinto quebra o
quarto de propósito. Leia as funções, mude uma e rode de novo. Só os degraus usam isto:

    participante.fazer(pedido)     confere e já age, sem prometer nada
    participante.paciencia = 30    quantos segundos ele espera pela decisão antes de desistir
"""

import caminhos  # noqa: F401
from comum.banco import transacao
from degraus import Degrau, apresentar
from duas_fases.coordenador import conduzir, confirmar_em_todos, recuperar
from lojas_dos_degraus import ComQuatroBancos, ComUmBanco
from sexto_degrau import SextoDegrau
from simulacao.casos import CENARIO
from simulacao.loja_2pc import Loja2PC


def um_commit(pedido, participantes, banco):
    with transacao(banco):  # no fim do bloco, um COMMIT
        for participante in participantes:
            participante.fazer(pedido)


def quatro_commits(pedido, participantes, log):
    for participante in participantes:
        with transacao(participante.banco):  # um COMMIT de cada vez
            participante.fazer(pedido)


def prometer_e_cumprir(pedido, participantes, log):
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
        "os quatro participantes num banco só, com um COMMIT",
        um_commit,
        ComUmBanco,
        licao="O COMMIT grava tudo ou não grava nada. Se der, use um banco só.",
        da_errado=False,
        exemplo="morre",
    ),
    Degrau(
        "cada participante tem o seu banco e o seu COMMIT",
        quatro_commits,
        ComQuatroBancos,
        licao="Carla pagou por nada, porque cada COMMIT gravou sem esperar os outros.",
        caso=CENARIO["envio-recusado"],
        pergunta="Carla pede 1 caneca, e Envio não atende o CEP dela. Quanto ela paga?",
    ),
    Degrau(
        "primeiro todos prometem, e só depois alguém age",
        prometer_e_cumprir,
        ComQuatroBancos,
        licao="Falta gravar a decisão. Na volta, o coordenador não sabe qual foi e aborta.",
    ),
    Degrau(
        "a decisão é gravada antes de alguém agir",
        decidir_no_log,
        ComQuatroBancos,
        licao="O log guarda a decisão, mas tudo fica travado até o coordenador voltar.",
        da_errado=False,
        exemplo="o log tem CONFIRMAR",
    ),
    Degrau(
        "e se Envio cansar de esperar e desistir?",
        cansar_de_esperar,
        ComQuatroBancos,
        licao="Quem prometeu não pode desistir, por mais que o coordenador demore.",
    ),
]
SEXTO = SextoDegrau(
    [conduzir, recuperar, confirmar_em_todos],
    Loja2PC,
    sem_dano={
        "with suppress(SemResposta):": "Sem ela, um participante calado derruba o coordenador, e a "
        "recuperação termina o trabalho. Ela existe para os outros não ficarem travados até lá."
    },
)


if __name__ == "__main__":
    apresentar(__doc__, DEGRAUS, SEXTO.apresentar)
