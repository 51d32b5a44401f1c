"""Como a tela diz a prateleira, os saldos e o que cada banco guarda de um pedido."""

import pytest

from comum.estado import mostrar_a_loja, mostrar_pedidos
from comum.partes import unidades
from programas import cabe_na_tela, compra
from simulacao.busca import Plano
from simulacao.casos import Caso
from simulacao.loja_2pc import CODIGO_REAL, Loja2PC


def depois_de(pedido):
    """Devolve os bancos de uma loja que só recebeu este pedido, o p-1."""
    loja = Loja2PC(CODIGO_REAL, Caso([pedido]))
    loja.rodar(Plano())
    return loja.bancos


def cadastrar(bancos, *nomes):
    """Cria, com cada nome, um produto com 5 unidades e um cliente com R$ 5,00."""
    for nome in nomes:
        bancos["estoque"].execute("INSERT INTO produtos VALUES (?, 5, 5)", (nome,))
        bancos["pagamentos"].execute("INSERT INTO clientes VALUES (?, 500, 500)", (nome,))


def abaixo_do_pedido(bancos, capsys):
    """Devolve as linhas que vêm abaixo do estado de p-1."""
    mostrar_pedidos(bancos, ["p-1"])
    return capsys.readouterr().out.splitlines()[1:]


@pytest.mark.parametrize(
    "quantidade, produto, dito",
    [
        (1, "livro", "1 livro"),
        (0, "notebook", "0 notebooks"),
        (1, "pão", "1 pão"),
        (2, "computador", "2 unidades de computador"),
        (2, "lápis", "2 unidades de lápis"),
    ],
)
def test_so_os_produtos_do_catalogo_tem_plural(quantidade, produto, dito):
    assert unidades({"produto": produto, "quantidade": quantidade}) == dito


@pytest.mark.parametrize(
    "pedido, nomes",
    [
        (compra("Ana", livro=2), "Os clientes da loja são: ana, bruno, carla, cravo"),
        (compra(livros=2), "Os produtos da loja são: caneca, cravo, livro, notebook, teclado"),
    ],
)
def test_abaixo_de_um_nome_desconhecido_vem_os_que_o_banco_tem(capsys, pedido, nomes):
    bancos = depois_de(pedido)
    cadastrar(bancos, "cravo")
    assert abaixo_do_pedido(bancos, capsys)[1:] == [f"    {nomes}"]


def test_a_linha_de_um_pedido_quebra_entre_dois_bancos(capsys):
    assert abaixo_do_pedido(depois_de(compra(notebook=2)), capsys) == [
        "    Estoque: reservou 2 notebooks; Pagamentos: R$ 9.000,00 de ana;",
        "    Envio: um pacote",
    ]


def test_uma_parte_maior_que_a_linha_quebra_entre_as_palavras_e_aparece_inteira(capsys):
    bancos = depois_de(compra(livro=2))
    produtos = [f"paralelepípedo{numero}" for numero in range(10, 30)]
    for produto in produtos:
        bancos["estoque"].execute("INSERT INTO reservas VALUES ('p-1', ?, 1)", (produto,))
    tela = "\n".join(abaixo_do_pedido(bancos, capsys))
    assert cabe_na_tela(tela)
    assert all(trecho in tela for trecho in [*produtos, "Envio: um pacote"])


def test_a_prateleira_e_os_saldos_quebram_entre_dois_itens(capsys):
    bancos = depois_de(compra(livro=2))
    cadastrar(bancos, "violeta do campo")
    mostrar_a_loja(bancos, terminados=[])
    assert capsys.readouterr().out.splitlines() == [
        "Na prateleira: 50 canecas, 98 livros, 2 notebooks, 10 teclados,",
        "  5 unidades de violeta do campo",
        "Saldos: ana R$ 9.900,00; bruno R$ 100,00; carla R$ 1.000,00;",
        "  violeta do campo R$ 5,00",
    ]


def test_a_prateleira_e_os_saldos_ocupam_ate_tres_linhas_cada(capsys):
    bancos = depois_de(compra(livro=2))
    cadastrar(bancos, *[f"rosa {numero}" for numero in range(40)])
    mostrar_a_loja(bancos, terminados=[])
    tela = capsys.readouterr().out
    assert cabe_na_tela(tela)
    assert [linha.endswith("…") for linha in tela.splitlines()] == [False, False, True] * 2
