"""No seu terminal, um serviço desenha o que recebe, o que faz e o que publica.

O serviço, o banco e a Fila são os de verdade. O assunto é a tela, então não há um RabbitMQ.
"""

import re
import sqlite3
import sys
from contextlib import closing
from functools import partial
from unittest.mock import Mock

import pytest

import servico_estoque
import servico_pagamentos
import servico_pedidos
from comum.banco import Banco
from comum.pasta import RAIZ
from mensageria.fila import Fila
from programas import compra
from saga.caixa_de_saida import ServicoDePedidos
from saga.coreografia import EVENTOS, Rota, novo_evento
from saga.falhas import FilaComFalhas, Interferencia
from saga.servico import RESPOSTAS, Servico
from servico_pagamentos import cobrar

CABECALHO = "pedido Pedidos Estoque Pagamentos Envio"
UMA_VENDA = [CABECALHO, "p-1 estoque.reservado", "p-1 ● cobrar()", "p-1 pagamento.aprovado"]


def evento(tipo="estoque.reservado", id="p-1", **campos):
    pedido = compra(livro=2) | {"id": id, "total": 10000, "motivo": None}
    return novo_evento(tipo, pedido, **campos)


def reservados(quantos):
    return [evento(id=f"p-{n}") for n in range(1, quantos + 1)]


def fila_com(servico, *eventos):
    """Devolve a Fila do serviço, com estes eventos já entregues."""
    fila = Fila(Mock(), "loja", servico, id_do_banco=1)
    fila.recibos = Mock()
    fila.entregues.extend(eventos)
    return fila


def tratar(servico, *eventos, passo=False, falha=None):
    """Faz o serviço tratar estes eventos num lote só."""
    fila = fila_com(servico, *eventos)
    if passo or falha:
        fila = FilaComFalhas(fila, fila.diagrama, servico, Interferencia(passo, falha, ""))
    servico.processar_lote(fila)


@pytest.fixture
def banco():
    with closing(Banco()) as banco:
        for modulo in servico_pedidos, servico_estoque, servico_pagamentos:
            banco.executescript(modulo.TABELAS + RESPOSTAS)
        yield banco


@pytest.fixture
def pagamentos(banco):
    return Servico("pagamentos", dict(servico_pagamentos.OUVE), banco)


@pytest.fixture
def tela(capsys):
    """tela() devolve as linhas novas da tela, sem os traços das raias e das setas."""
    return lambda: [
        re.sub("[ │├┤─═◄►]+", " ", linha).strip() for linha in capsys.readouterr().out.splitlines()
    ]


def test_uma_venda_aparece_em_pagamentos_como_no_readme(pagamentos, capsys):
    tratar(pagamentos, evento(id="p-5"))
    assert f"```text\n{capsys.readouterr().out}…\n" in (RAIZ / "README.md").read_text("utf-8")


@pytest.mark.parametrize(
    "recebido, ponto",
    [
        (evento(cliente="ninguém"), "cobrar() recusa"),
        (evento("envio.recusado", motivo="CEP fora da área de entrega"), "estornar()"),
    ],
)
def test_o_ponto_so_diz_recusa_se_foi_esta_funcao_que_recusou(pagamentos, tela, recebido, ponto):
    tratar(pagamentos, recebido)
    assert tela()[2] == f"p-1 ● {ponto}"


def test_um_evento_que_vem_duas_vezes_no_lote_mostra_a_funcao_uma_vez(pagamentos, tela):
    tratar(pagamentos, evento(), evento())
    assert tela() == [
        CABECALHO,
        "p-1 estoque.reservado",
        "p-1 estoque.reservado",
        "p-1 ● cobrar()",
        "p-1 ● já feito: só publica",
        "p-1 pagamento.aprovado",
        "p-1 pagamento.aprovado*",
    ]


def test_sob_o_lancador_so_aparece_o_que_o_servico_publica(pagamentos, tela, monkeypatch):
    monkeypatch.setattr("saga.diagrama.DO_LANCADOR", True)
    tratar(pagamentos, evento())
    assert tela() == ["p-1 pagamento.aprovado"]


def test_abrir_uma_saga_nao_repete_o_ponto_do_lote_anterior(banco, tela):
    pedidos = ServicoDePedidos(servico_pedidos.OUVE, banco, servico_pedidos.criar)
    fila = fila_com(pedidos, evento("envio.despachado", id="antigo"))
    pedidos.processar_lote(fila)
    assert "antigo ● concluir()" in tela()
    pedidos.gravar([compra(livro=1)])
    pedidos.abrir_sagas(fila)
    assert tela() == [CABECALHO, "p-1 pedido.criado"]


# --- os lotes ---


def test_num_lote_de_oito_cada_evento_tem_o_seu_ponto(pagamentos, tela):
    tratar(pagamentos, *reservados(8))
    assert tela()[9:17] == [f"p-{n} ● cobrar()" for n in range(1, 9)]


def test_um_lote_maior_tem_uma_chegada_de_cada_tipo_e_nenhum_ponto(pagamentos, tela):
    tratar(pagamentos, *reservados(8), evento("envio.recusado"))
    chegadas = ["8 × estoque.reservado", "1 × envio.recusado"]
    assert tela() == [CABECALHO, *chegadas, "8 × pagamento.aprovado", "1 × pagamento.estornado"]


@pytest.mark.parametrize("quantos", [1, 9])
def test_a_seta_de_outro_ouvinte_nao_e_uma_chegada(pagamentos, capsys, monkeypatch, quantos):
    monkeypatch.setitem(EVENTOS, "estoque.reservado", Rota("estoque", ["envio", "pagamentos"]))
    tratar(pagamentos, *reservados(quantos))
    assert re.findall("├.*reservado.*►", capsys.readouterr().out) == ["├ estoque.reservado ─►"]


# --- --falha e --passo ---


@pytest.mark.parametrize(
    "quando, antes_da_queda",
    [
        ("antes-de-gravar", []),
        ("antes-de-responder", ["p-1 ● reservar()"]),
        ("depois-de-responder", ["p-1 ● reservar()", "p-1 estoque.reservado"]),
    ],
)
def test_antes_da_queda_aparece_o_que_foi_feito(banco, tela, monkeypatch, quando, antes_da_queda):
    monkeypatch.setattr("saga.falhas.morrer", sys.exit)
    estoque = Servico("estoque", servico_estoque.OUVE, banco)
    with pytest.raises(SystemExit):
        tratar(estoque, evento("pedido.criado"), falha=quando)
    queda = f"p-1 × Estoque cai {quando.replace('-', ' ')}"
    assert tela() == [CABECALHO, "p-1 pedido.criado", *antes_da_queda, queda]


def test_com_passo_o_trabalho_do_lote_aparece_antes_da_espera(pagamentos, tela, monkeypatch):
    monkeypatch.setattr("saga.falhas.ENTER", Mock())
    tratar(pagamentos, *reservados(2), passo=True)
    assert [linha for linha in tela() if re.search("●|Enter", linha)] == [
        "p-1 ● cobrar()",
        "p-2 ● cobrar()",
        "pagamentos: p-1:pagamento.aprovado está gravado. Enter publica",
        "pagamentos: p-2:pagamento.aprovado está gravado. Enter publica",
    ]


# --- as funções de um aluno ---


def test_se_uma_funcao_levanta_um_erro_nenhum_trabalho_do_lote_aparece(pagamentos, tela):
    pagamentos.ouve["envio.recusado"] = lambda banco, pedido: banco.execute("um engano")
    with pytest.raises(sqlite3.OperationalError):
        tratar(pagamentos, evento(), evento("envio.recusado"))
    assert tela() == [CABECALHO, "p-1 estoque.reservado", "p-1 envio.recusado"]


def test_uma_funcao_que_esvazia_o_pedido_nao_muda_o_desenho(pagamentos, tela):
    def cobrar(banco, pedido):
        resposta = novo_evento("pagamento.aprovado", pedido)
        pedido.clear()
        return resposta

    pagamentos.ouve["estoque.reservado"] = cobrar
    tratar(pagamentos, evento())
    assert tela() == UMA_VENDA


class Cobrador:
    """Trata um evento sem ser uma função."""

    def __call__(self, banco, pedido):
        """Só cobra."""
        return cobrar(banco, pedido)


@pytest.mark.parametrize(
    "tratador, nome",
    [
        (partial(cobrar), "cobrar"),
        (lambda banco, pedido: cobrar(banco, pedido), "<lambda>"),
        (Cobrador(), "Cobrador"),
    ],
)
def test_todo_tratador_tem_um_nome_no_desenho(pagamentos, tela, tratador, nome):
    pagamentos.ouve["estoque.reservado"] = tratador
    tratar(pagamentos, evento())
    assert tela()[2] == f"p-1 ● {nome}()"
