"""Por que quatro passos, e nesta ordem? São cinco degraus até `processar_lote`, que é o sexto.

Cada degrau conserta o anterior, e a morte que ele sofre mostra o que ainda falta. Leia as funções,
mude uma e rode de novo. `servico.agir` faz o que o evento pede (reserva, cobra, despacha...) e
devolve a resposta. `servico.responder` também anota a resposta e, se o evento se repete, só a lê de
novo. Os dois estão em servico.py. Os degraus de 2 a 4 têm uma diferença: nas tabelas deles, uma
segunda linha do mesmo pedido toma o lugar da primeira, em vez de ser recusada.
"""

import caminhos  # noqa: F401
from comum.banco import transacao
from degraus import ANA, Codigo, Degrau, que_linha, subir
from verificador.modelo_saga import EnsaioDaSaga
from servico import Servico

NOTEBOOKS = [{"produto": "notebook", "quantidade": 2}]  # todos os que há
CARLA_E_ANA = [
    {**ANA, "cliente": "carla", "itens": NOTEBOOKS},  # ela não tem como pagar
    {**ANA, "id": "p-2", "itens": NOTEBOOKS},
]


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
    respostas = [nova for nova in respostas if not nova.repete]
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
        mandar_em_cada_um,
        "Pedidos manda em todos e desfaz se Envio recusar",
        EnsaioDaSaga([ANA], quem_manda=mandar_em_cada_um),
        mostra="reservar",
        licao="Ninguém mais sabe o que falta fazer ou desfazer. Quem vai lembrar?",
    ),
    Degrau(
        ack_e_trabalho,
        "cada serviço faz isto, e a fila lembra o que falta",
        EnsaioDaSaga([ANA], ack_e_trabalho, simples=True),
        licao="Depois do ack, a fila esquece o evento: o ack precisa vir no fim.",
    ),
    Degrau(
        trabalho_e_ack,
        "o ack vem no fim",
        EnsaioDaSaga([ANA], trabalho_e_ack, simples=True),
        licao="Sem ack, a fila entrega de novo: o serviço precisa saber o que já fez.",
    ),
    Degrau(
        uma_vez_so,
        "o serviço anota o que fez e não faz de novo",
        EnsaioDaSaga([ANA], uma_vez_so, simples=True),
        licao="Quem morreu antes de publicar ficou devendo a resposta.",
    ),
    Degrau(
        sempre_a_mesma_resposta,
        "o evento repetido tem a mesma resposta",
        EnsaioDaSaga([ANA], sempre_a_mesma_resposta),
        pergunta="Carla pede os 2 notebooks, e Ana também. Só Ana tem saldo. Quem leva?",
        exemplo=EnsaioDaSaga(CARLA_E_ANA, com_falhas=False),
        mostra="p-2 .*estoque insuficiente",
        licao="Sagas não têm isolamento: Ana perdeu para uma reserva logo desfeita.",
    ),
]


def sexto() -> None:
    que_linha(
        "processar_lote e responder, de servico.py",
        Codigo(Servico.processar_lote, Servico.responder),
        lambda pedido, *funcoes: EnsaioDaSaga([pedido], *funcoes),
        nota="Aqui as tabelas são as da loja: recusam uma segunda linha do mesmo pedido.",
    )


if __name__ == "__main__":
    subir(__doc__, DEGRAUS, sexto)
