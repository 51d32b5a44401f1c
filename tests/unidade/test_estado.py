"""Como a tela diz a prateleira, os saldos e o que cada banco guarda de um pedido."""

from functools import partial

import pytest

from comum.estado import mostrar_a_loja, mostrar_pedidos, partes_de
from comum.partes import unidades
from programas import cabe_na_tela, compra, exigir_nesta_ordem
from simulacao import loja_2pc, loja_saga
from simulacao.busca import Plano
from simulacao.casos import Caso

LOJAS = {
    "2pc": partial(loja_2pc.Loja2PC, loja_2pc.CODIGO_REAL),
    "saga": partial(loja_saga.LojaSaga, loja_saga.CODIGO_REAL),
}
nas_duas = pytest.mark.parametrize("loja", LOJAS)


def depois_de(pedido, loja="2pc"):
    """Devolve os bancos de uma loja que só recebeu este pedido, o p-1."""
    simulada = LOJAS[loja](Caso([pedido]))
    simulada.rodar(Plano())
    return simulada.bancos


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


@nas_duas
@pytest.mark.parametrize(
    "estado, total, avisa",
    [
        ("concluido", 0, True),
        ("concluido", 1, False),
        ("cancelado", 0, False),
        ("pendente", 0, False),
    ],
)
def test_so_um_pedido_concluido_com_total_zero_foi_de_graca(capsys, loja, estado, total, avisa):
    bancos = depois_de(compra(livro=2), loja)
    bancos["pedidos"].execute("UPDATE pedidos SET estado = ?, total = ?", (estado, total))
    assert ("PRECOS" in abaixo_do_pedido(bancos, capsys)[-1]) == avisa


@pytest.mark.parametrize(
    "sql, dito",
    [
        ("", "reservou e liberou"),
        ("DELETE FROM respostas WHERE evento = 'p-1:estoque.reservado'", "sem reserva"),
        ("DELETE FROM respostas WHERE evento = 'p-1:estoque.liberado'", "sem reserva"),
        ("UPDATE respostas SET evento = 'p-1:estoque.liberado'", "sem reserva"),  # duas iguais
        ("INSERT INTO reservas VALUES ('p-1', 'teclado', 1)", "reservou 1 teclado"),
    ],
)
def test_estoque_so_reservou_e_liberou_se_anotou_as_duas_respostas_e_nao_guarda_nada(sql, dito):
    bancos = depois_de(compra("bruno", teclado=1), "saga")  # Bruno não tem saldo
    bancos["estoque"].executescript(sql)
    assert partes_de(bancos, "p-1")["estoque"] == dito


def test_a_linha_de_um_pedido_quebra_entre_dois_bancos(capsys):
    assert abaixo_do_pedido(depois_de(compra(notebook=2)), capsys) == [
        "    Estoque: baixa de 2 notebooks; Pagamentos: R$ 9.000,00 de ana;",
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


@nas_duas
def test_a_prateleira_e_os_saldos_aparecem_inteiros(capsys, loja):
    bancos = depois_de(compra(livro=2), loja)
    nomes = [f"azaleia {numero}" for numero in range(10, 30)]
    cadastrar(bancos, *nomes)
    mostrar_a_loja(bancos, terminados=[])
    tela = capsys.readouterr().out
    assert cabe_na_tela(tela)
    exigir_nesta_ordem(tela, *nomes, "98 livros", "10 teclados", "Saldos", *nomes, "carla")


@nas_duas
@pytest.mark.parametrize("saldo", ["1500.05", "499.90"])
def test_um_saldo_com_casas_decimais_e_dito_em_centavos(capsys, loja, saldo):
    bancos = depois_de(compra(livro=2), loja)
    bancos["pagamentos"].execute(f"INSERT INTO clientes VALUES ('dora', {saldo}, {saldo})")
    mostrar_a_loja(bancos, terminados=[])
    assert f"dora {saldo} centavos" in capsys.readouterr().out
