"""O que a tela diz, nas duas lojas, depois que um aluno muda os produtos e os clientes."""

import json
from typing import NamedTuple

import pytest

from programas import ESTOQUE, LANCADOR, MONOLITO, compra, em_linhas, exigir_nesta_ordem

pytestmark = pytest.mark.usefixtures("rabbitmq")

AVISO = "o SQL do código mudou"


class Loja(NamedTuple):
    """O que muda de uma loja para a outra."""

    pasta: str
    programa: str
    comprar: str  # o comando que leva um pedido até o fim
    estoque: str  # o arquivo com as TABELAS de Estoque


LOJAS = [
    Loja("monolito", MONOLITO, MONOLITO, "monolito/estoque.py"),
    Loja("microsservicos", LANCADOR, f"{LANCADOR} --ate-concluir", ESTOQUE),
]


@pytest.fixture(params=LOJAS, ids=["2pc", "saga"])
def loja(request, maquina):
    """Cada uma das LOJAS, com os bancos já criados e sem nenhum pedido."""
    maquina.rodar(f"{request.param.programa} --limpar")
    return request.param


# --- no código ---


def acrescentar_um_produto_a_tabelas(maquina, loja):
    maquina.editar(loja.estoque, "('notebook', 2, 2)", "('notebook', 2, 2), ('mouse', 5, 5)")


def test_veredito_avisa_que_o_sql_mudou_com_a_mesma_linha_de_uma_compra(maquina, loja):
    acrescentar_um_produto_a_tabelas(maquina, loja)
    (da_compra,) = [linha for linha in maquina.rodar(loja.comprar).splitlines() if AVISO in linha]
    assert maquina.rodar(f"{loja.programa} --veredito").startswith(f"{da_compra}\nNa prateleira")


def test_veredito_avisa_sem_rodar_o_sql_novo(maquina, loja):
    acrescentar_um_produto_a_tabelas(maquina, loja)
    assert AVISO in maquina.rodar(f"{loja.programa} --veredito", status=2)
    assert ("mouse",) not in maquina.sql(f"{loja.pasta}/estoque", "SELECT produto FROM produtos")


def test_depois_de_limpar_veredito_mostra_o_produto_novo_sem_o_aviso(maquina, loja):
    acrescentar_um_produto_a_tabelas(maquina, loja)
    maquina.rodar(f"{loja.programa} --limpar")
    tela = maquina.rodar(f"{loja.programa} --veredito", status=2)
    assert "5 unidades de mouse" in tela and AVISO not in tela


def test_veredito_nao_avisa_de_um_banco_que_ainda_nao_foi_criado(maquina, loja):
    maquina.apagar(f"{loja.pasta}/e*.db")  # estoque.db e envio.db
    (maquina.dados / loja.pasta / "envio.db").touch()  # como se Envio morresse ao criá-lo
    assert maquina.rodar(f"{loja.programa} --veredito", status=2).startswith("Na prateleira")


def test_com_o_sql_mudado_estado_continua_sendo_so_json(maquina, loja):
    acrescentar_um_produto_a_tabelas(maquina, loja)
    assert json.loads(maquina.rodar(f"{loja.programa} --estado"))["produtos"]["livro"] == 100


# --- nos bancos ---


def test_abaixo_do_pedido_que_saiu_de_graca_a_tela_diz_onde_ficam_os_precos(maquina, loja):
    maquina.sql(f"{loja.pasta}/estoque", "INSERT INTO produtos VALUES ('mouse', 5, 5)")
    pedidos = em_linhas(compra(mouse=1), compra(mouse=1, livro=1))
    tela = maquina.rodar(f"{loja.comprar} --arquivo -", entrada=pedidos)
    exigir_nesta_ordem(tela, "p-1 concluido", "PRECOS", "p-2 concluido", "tudo certo")
    assert tela.count("PRECOS") == 1


def test_se_o_aluno_so_muda_o_saldo_o_veredito_diz_as_duas_colunas_da_conta(maquina, loja):
    dar_saldo = "UPDATE clientes SET saldo = 30000 WHERE cliente = 'bruno'"
    maquina.sql(f"{loja.pasta}/pagamentos", dar_saldo)
    um_teclado = "--cliente bruno --produto teclado --quantidade 1"
    tela = maquina.rodar(f"{loja.comprar} {um_teclado}", status=1)
    assert "dinheiro FALHA: bruno: saíram R$ 0,00 (inicial - saldo)" in tela
