"""A prova dos dois protocolos, e as mesmas histórias nas duas lojas, tudo na simulação."""

from functools import partial

import pytest

from comum.opcoes import Queda
from comum.pedido import novo_pedido
from comum.veredito import estado_em_json, situacao
from simulacao import loja_2pc, loja_saga
from simulacao.busca import Plano
from simulacao.casos import CENARIO, PERTO, SALDO_PARA_UM_SO, UM_VAI_E_OUTRO_VOLTA, Venda
from simulacao.correcao import exigir_que_de_certo
from simulacao.registro import SINAL_DE_VEREDITO

DO_2PC = partial(loja_2pc.Loja2PC, loja_2pc.CODIGO_REAL)
DA_SAGA = partial(loja_saga.LojaSaga, loja_saga.CODIGO_REAL)
nas_duas = pytest.mark.parametrize("criar_loja", [DO_2PC, DA_SAGA], ids=["2pc", "saga"])


@nas_duas
@pytest.mark.parametrize("cenario", CENARIO)
def test_um_pedido_resiste_a_duas_falhas(criar_loja, cenario):
    exigir_que_de_certo([criar_loja(CENARIO[cenario])], max_falhas=2)


@nas_duas
@pytest.mark.parametrize("falhas", [1, pytest.param(2, marks=pytest.mark.longo)])
def test_dois_pedidos_do_mesmo_produto_e_do_mesmo_cliente_resistem(criar_loja, falhas):
    exigir_que_de_certo(map(criar_loja, [UM_VAI_E_OUTRO_VOLTA, SALDO_PARA_UM_SO]), falhas)


def com_itens(**quantidades):
    itens = [{"produto": nome, "quantidade": n} for nome, n in quantidades.items()]
    return {"cliente": "ana", "itens": itens, "cep": PERTO}


@pytest.mark.parametrize(
    "pedido, fim",
    [
        (com_itens(livro=1, caneca=3), "concluido"),
        (com_itens(livro=100), "concluido"),
        (com_itens(livro=101), "cancelado: estoque insuficiente"),
        (com_itens(livro=1, notebook=3), "cancelado: estoque insuficiente"),
        (com_itens(livro=1, piano=1), "cancelado: produto desconhecido"),
        (novo_pedido("davi", "livro", 1, PERTO), "cancelado: cliente desconhecido"),
        (novo_pedido("bruno", "livro", 2, PERTO), "concluido"),
        (novo_pedido("bruno", "livro", 3, PERTO), "cancelado: saldo insuficiente"),
        (
            {**com_itens(livro=1, caneca=3), "cep": "69000000"},
            "cancelado: CEP fora da área de entrega",
        ),
    ],
)
def test_o_mesmo_pedido_deixa_as_duas_lojas_no_mesmo_estado(pedido, fim):
    lojas = [criar_loja([Venda(pedido, fim)]) for criar_loja in (DO_2PC, DA_SAGA)]
    assert [loja.rodar(Plano()).erro for loja in lojas] == ["", ""]
    assert situacao(lojas[0].bancos, "p-1") == fim
    assert estado_em_json(lojas[0].bancos) == estado_em_json(lojas[1].bancos)


def test_quem_caiu_depois_do_sim_nao_obedece_a_um_abortar():
    loja = DO_2PC(CENARIO["envio-recusado"], Queda("pagamentos", "depois-de-responder"))
    registros = loja.rodar(Plano()).narrar()
    antes, depois = [
        r.estados["pagamentos"].travas for r in registros if r.passo.sinal == SINAL_DE_VEREDITO
    ]
    assert (antes, depois) == (("carla",), ())


@pytest.mark.parametrize("cenario", CENARIO)
def test_quando_pedidos_mostra_o_fim_no_2pc_ninguem_mais_tem_travas(cenario):
    loja = DO_2PC(CENARIO[cenario])
    for registro in loja.rodar(Plano()).narrar():
        if registro.estados["pedidos"].guarda != "pendente":
            assert not any(estado.travas for estado in registro.estados.values())


def test_uma_compensacao_nao_devolve_o_que_o_pedido_nao_tirou():
    loja = DA_SAGA(CENARIO["envio-recusado"])
    loja.rodar(Plano())
    antes = estado_em_json(loja.bancos)
    pedido = loja.servicos["pedidos"].anotada("p-1").pedido
    loja_saga.OUVE["estoque"]["pagamento.estornado"](loja.bancos["estoque"], pedido)
    loja_saga.OUVE["pagamentos"]["envio.recusado"](loja.bancos["pagamentos"], pedido)
    assert estado_em_json(loja.bancos) == antes
