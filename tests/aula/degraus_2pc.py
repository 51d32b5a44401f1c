"""Por que duas fases, e por que um log? São cinco degraus até `conduzir`, que é o sexto.

O que dá errado num degrau mostra o que falta, e o degrau seguinte conserta. O quinto quebra o
quarto de propósito. Leia as funções, mude uma e rode de novo. Só os degraus usam isto:

    participante.fazer(pedido)         confere e já age, sem prometer nada
    participante.desiste_se_demorar    se é True, ele aborta sozinho quando o coordenador morre
"""

import caminhos  # noqa: F401
from comum.banco import transacao
from degraus import CARLA_MORA_LONGE, Degrau, apresentar
from duas_fases.coordenador import abortar_em_todos, conduzir, confirmar_em_todos, recuperar
from duas_fases.participante import Recusa
from lojas_dos_degraus import ComPromessas, ComQuatroCommits, ComUmBanco
from sexto_degrau import SextoDegrau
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
    try:
        for participante in participantes:
            participante.preparar(pedido)  # grava uma promessa
    except Recusa as recusa:
        abortar_em_todos(participantes, pedido["id"], str(recusa))
        return
    for participante in reversed(participantes):
        participante.confirmar(pedido["id"])


def decidir_no_log(pedido, participantes, log):
    try:
        for participante in participantes:
            participante.preparar(pedido)  # grava uma promessa
    except Recusa as recusa:
        abortar_em_todos(participantes, pedido["id"], str(recusa))
        return
    log.decidir(pedido["id"])
    for participante in reversed(participantes):
        participante.confirmar(pedido["id"])


def cansar_de_esperar(pedido, participantes, log):
    try:
        for participante in participantes:
            participante.preparar(pedido)  # grava uma promessa
    except Recusa as recusa:
        abortar_em_todos(participantes, pedido["id"], str(recusa))
        return
    participantes[-1].desiste_se_demorar = True  # é Envio
    log.decidir(pedido["id"])
    for participante in reversed(participantes):
        participante.confirmar(pedido["id"])


SO_FAZER = "`fazer` confere e já age, sem prometer nada."
DEGRAUS = [
    Degrau(
        "os quatro participantes num banco só, com um COMMIT",
        um_commit,
        ComUmBanco,
        diferenca=f"há um banco só, e {SO_FAZER}",
        licao="O COMMIT grava tudo ou não grava nada. Se der, use um banco só.",
        da_errado=False,
        morte=("coordenador", "fazer o COMMIT"),
    ),
    Degrau(
        "cada participante tem o seu banco e o seu COMMIT",
        quatro_commits,
        ComQuatroCommits,
        diferenca=SO_FAZER,
        licao="Carla pagou por nada, porque cada COMMIT gravou sem esperar os outros.",
        caso=CARLA_MORA_LONGE,
        pergunta="Carla pede 1 caneca, e Envio não atende o CEP dela. Quanto ela paga?",
    ),
    Degrau(
        "todos prometem, e o COMMIT fica para depois",
        prometer_e_cumprir,
        ComPromessas,
        diferenca="o log fica vazio, então quem volta aborta toda promessa.",
        licao="Falta gravar a decisão. Na volta, o coordenador não sabe qual foi e aborta.",
    ),
    Degrau(
        "a decisão é gravada antes de alguém agir",
        decidir_no_log,
        ComPromessas,
        licao="O log guarda a decisão, mas quem não a ouviu espera o coordenador voltar.",
        da_errado=False,
        morte=("coordenador", "confirmar em Envio"),
    ),
    Degrau(
        "e se Envio cansar de esperar e desistir?",
        cansar_de_esperar,
        ComPromessas,
        diferenca="Envio aborta sozinho quando o coordenador morre.",
        licao="Quem prometeu não pode desistir, por mais que o coordenador demore.",
    ),
]
ATE_A_PROXIMA = "As travas ficam até a próxima execução"
SEXTO = SextoDegrau(
    [conduzir, recuperar, confirmar_em_todos],
    Loja2PC,
    notas={
        "with suppress(SemResposta):": "Sem ela, um participante calado derruba o coordenador, e a "
        "recuperação termina o trabalho. Ela existe para os outros não ficarem travados até lá.",
        "prometeram.append(participante)": f"{ATE_A_PROXIMA}, que aborta o pedido.",
        'abortar_em_todos(prometeram, pedido["id"], str(motivo))': f"{ATE_A_PROXIMA}, que aborta.",
        'confirmar_em_todos(participantes, pedido["id"])': f"{ATE_A_PROXIMA}, que lê o log e "
        "conclui o pedido. É para isso que o log serve.",
    },
)


if __name__ == "__main__":
    apresentar(__doc__, DEGRAUS, SEXTO.apresentar)
