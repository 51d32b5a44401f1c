"""Por que quatro passos, e nesta ordem? São cinco degraus até `processar_lote`, que é o sexto.

Cada degrau conserta o anterior, e o que dá errado nele mostra o que ainda falta. Leia as funções,
mude uma e rode de novo. `servico.agir` faz o que o evento pede (reserva, cobra, despacha...) e
devolve a resposta. `servico.agir_uma_vez` também anota a resposta e, se o evento se repete, só a lê
de novo, com o campo `causa_repetida` preenchido. Os dois estão em saga/servico.py.
"""

import caminhos  # noqa: F401
from comum.banco import transacao
from degraus import CARLA_MORA_LONGE, Degrau, apresentar
from lojas_dos_degraus import SemDefesas, SemFilas, com_filas
from saga.servico import Servico
from sexto_degrau import SextoDegrau
from simulacao.casos import DISPUTA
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
    with transacao(servico.banco):  # agir e anotar, ou só reler
        respostas = [servico.agir_uma_vez(evento) for evento in eventos]
    # só tem causa_repetida a resposta que já estava anotada
    respostas = [nova for nova in respostas if not nova.causa_repetida]
    fila.publicar(respostas)
    fila.ack(eventos)  # a fila esquece os eventos


def sempre_a_mesma_resposta(servico, fila):
    eventos = fila.receber()  # quase sempre, um só
    with transacao(servico.banco):  # agir e anotar, ou só reler
        respostas = [servico.agir_uma_vez(evento) for evento in eventos]
    fila.publicar(respostas)
    fila.ack(eventos)  # a fila esquece os eventos


SEM_DEFESAS = (
    "as tabelas aceitam o mesmo pedido duas vezes (as chaves de verdade recusariam), e Pedidos só "
    "publica cada pedido uma vez."
)
DEGRAUS = [
    Degrau(
        "Pedidos manda em todos e compensa se Envio recusar",
        mandar_em_cada_um,
        SemFilas,
        diferenca="não há filas, e Pedidos chama cada serviço diretamente.",
        licao="Ter quem mande não é o erro. O erro é ninguém anotar o que falta.",
        caso=CARLA_MORA_LONGE,
        pergunta="Carla pede 1 caneca, e Envio recusa. Em que linha Pedidos não pode morrer?",
        morte=("pedidos", "mandar liberar"),
    ),
    Degrau(
        "cada serviço faz isto, e a fila lembra o que falta",
        ack_e_trabalho,
        SemDefesas,
        diferenca=SEM_DEFESAS,
        licao="Depois do ack, a fila esquece o evento. Então o ack deve vir no fim.",
        mesma_morte=SemDefesas(
            ack_e_trabalho, CARLA_MORA_LONGE, pedidos_cai_apos="p-1:pagamento.estornado"
        ),
    ),
    Degrau(
        "o ack vem no fim",
        trabalho_e_ack,
        SemDefesas,
        diferenca=SEM_DEFESAS,
        licao="Sem ack, a fila entrega de novo. O serviço precisa saber o que já fez.",
        morte=("estoque", "dar o ack"),
    ),
    Degrau(
        "o serviço anota o que fez e não faz de novo",
        uma_vez_so,
        SemDefesas,
        diferenca=SEM_DEFESAS,
        licao="Quem morreu ficou devendo a resposta, e o pedido espera por ela para sempre.",
    ),
    Degrau(
        "o evento repetido tem a mesma resposta",
        sempre_a_mesma_resposta,
        com_filas,
        licao="Sagas não têm isolamento. Uma reserva, depois desfeita, barrou Ana.",
        da_errado=False,
        caso=DISPUTA,
        pergunta="Há 2 notebooks. Carla, sem saldo, pede os dois. Logo depois, Ana, com saldo, "
        "também. Quem leva: Ana, Carla ou ninguém?",
    ),
]
REPETIU = (
    "O serviço ia repetir o trabalho, como no degrau 3, e a chave da tabela (UNIQUE) o barrou."
)
SEXTO = SextoDegrau(
    [Servico.processar_lote, Servico.agir_uma_vez],
    LojaSaga,
    notas={"return anotada": REPETIU, "self.anotar(evento.id, resposta)": REPETIU},
)


if __name__ == "__main__":
    apresentar(__doc__, DEGRAUS, SEXTO.apresentar)
