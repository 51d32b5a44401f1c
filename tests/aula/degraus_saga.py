"""Por que quatro passos, e nesta ordem? São cinco degraus até `processar_lote`, que é o sexto.

Cada degrau conserta o anterior, e o que dá errado nele mostra o que ainda falta. Leia as funções,
mude uma e rode de novo. `servico.agir` faz o que o evento pede (reserva, cobra, despacha...) e
devolve a resposta. `servico.responder` também anota a resposta e, se o evento se repete, só a lê de
novo. Os dois estão em saga/servico.py. Nas tabelas dos degraus de 2 a 4, um segundo registro do
mesmo pedido toma o lugar do primeiro, em vez de ser recusado.
"""

import caminhos  # noqa: F401
from comum.banco import transacao
from degraus import Degrau, apresentar
from lojas_dos_degraus import SemFilas, com_filas, com_tabelas_ingenuas
from saga.servico import Servico
from sexto_degrau import SextoDegrau
from simulacao.casos import ULTIMOS_NOTEBOOKS
from simulacao.loja_saga import LojaSaga


def mandar_em_cada_um(criado, pedidos, estoque, pagamentos, envio):
    reservado = estoque.agir(criado)
    aprovado = pagamentos.agir(reservado)
    fim = envio.agir(aprovado)
    if fim.tipo == "envio.recusado":
        estornado = pagamentos.agir(fim)
        fim = estoque.agir(estornado)
    pedidos.agir(fim)


def ack_e_trabalho(servico, fila):
    eventos = fila.receber()  # quase sempre, um só
    fila.ack(eventos)  # a fila esquece os eventos
    with transacao(servico.banco):  # agir: reservar, cobrar, despachar
        respostas = [servico.agir(evento) for evento in eventos]
    fila.publicar(respostas)


def trabalho_e_ack(servico, fila):
    eventos = fila.receber()  # quase sempre, um só
    with transacao(servico.banco):  # agir: reservar, cobrar, despachar
        respostas = [servico.agir(evento) for evento in eventos]
    fila.publicar(respostas)
    fila.ack(eventos)  # a fila esquece os eventos


def uma_vez_so(servico, fila):
    eventos = fila.receber()  # quase sempre, um só
    with transacao(servico.banco):  # responder: agir e anotar, ou reler
        respostas = [servico.responder(evento) for evento in eventos]
    respostas = [nova for nova in respostas if not nova.causa_repetida]
    fila.publicar(respostas)
    fila.ack(eventos)  # a fila esquece os eventos


def sempre_a_mesma_resposta(servico, fila):
    eventos = fila.receber()  # quase sempre, um só
    with transacao(servico.banco):  # responder: agir e anotar, ou reler
        respostas = [servico.responder(evento) for evento in eventos]
    fila.publicar(respostas)
    fila.ack(eventos)  # a fila esquece os eventos


DEGRAUS = [
    Degrau(
        "Pedidos manda em todos e desfaz se Envio recusar",
        mandar_em_cada_um,
        SemFilas,
        licao="Ter quem mande não é o erro. O erro é ninguém anotar o que falta.",
        exemplo="reservar",
    ),
    Degrau(
        "cada serviço faz isto, e a fila lembra o que falta",
        ack_e_trabalho,
        com_tabelas_ingenuas,
        licao="Depois do ack, a fila esquece o evento. Então o ack deve vir no fim.",
    ),
    Degrau(
        "o ack vem no fim",
        trabalho_e_ack,
        com_tabelas_ingenuas,
        licao="Sem ack, a fila entrega de novo. O serviço precisa saber o que já fez.",
    ),
    Degrau(
        "o serviço anota o que fez e não faz de novo",
        uma_vez_so,
        com_tabelas_ingenuas,
        licao="Quem morreu antes de publicar ficou devendo a resposta.",
    ),
    Degrau(
        "o evento repetido tem a mesma resposta",
        sempre_a_mesma_resposta,
        com_filas,
        licao="Sagas não têm isolamento. Uma reserva, depois desfeita, barrou Ana.",
        da_errado=False,
        caso=ULTIMOS_NOTEBOOKS,
        pergunta="Há 2 notebooks. Carla, sem saldo, pede os dois. Logo depois, Ana, com saldo, "
        "também. Quem leva: Ana, Carla ou ninguém?",
    ),
]
SEXTO = SextoDegrau([Servico.processar_lote, Servico.responder], LojaSaga, sem_dano={})


if __name__ == "__main__":
    apresentar(__doc__, DEGRAUS, SEXTO.apresentar)
