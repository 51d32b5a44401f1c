"""lado-a-lado.html está em dia, e o que os capítulos dizem é o que as histórias deles mostram."""

import pytest

from capitulos import CAPITULOS, DECISAO, ESQUERDA, SUCESSO, TRAVAS, Legenda
from gerar import PAGINA, gerar, montar_capitulo
from palco import Palco
from simulacao.narrador import narrar


@pytest.mark.longo
def test_a_pagina_esta_em_dia_e_e_leve():
    em_dia = PAGINA.read_bytes() == gerar().encode()
    assert em_dia, "a página está velha. Rode: python tests/pagina/gerar.py"
    assert PAGINA.stat().st_size <= 400_000


# Cada medida olha para os registros de um lado e responde à pergunta de um capítulo.


def centavos_e_pacotes(registros):
    fim = registros[-1].retrato
    return sum(fim.pagaram.values()), fim.pacotes


def pago_quando_envio_sabe(registros):
    chegada = next(registro for registro in registros if registro.passo.para == "envio")
    return sum(chegada.retrato.pagaram.values())


def lancamentos(registros):
    pagos = [sum(registro.retrato.pagaram.values()) for registro in registros]
    return sum(antes != depois for antes, depois in zip(pagos, pagos[1:]))


def pacotes_antes_da_volta(registros):
    return next(r.retrato.pacotes for r in registros if r.passo.tipo == "reinicio")


def fim_do_ultimo_pedido(registros):
    *_, fim = registros[-1].retrato.raias["pedidos"].guarda.values()
    return fim.partition(":")[0]


def sins_de_estoque(registros):
    return sum((r.passo.de, r.passo.tipo) == ("estoque", "sim") for r in registros)


RESPOSTAS = {  # a opção certa, a medida, e o que ela dá à esquerda e à direita
    "problema": ("R$ 25,00, e não recebe nada", centavos_e_pacotes, [(0, 0), (2500, 0)]),
    "sucesso": ("Só no 2PC", pago_quando_envio_sabe, [0, 10000]),
    "recusa": ("Nenhum no 2PC, e dois na saga", lancamentos, [0, 2]),
    "queda": ("Só na saga", centavos_e_pacotes, [(0, 0), (10000, 1)]),
    "sem-anotar": ("Nada no 2PC, e R$ 200,00 na saga", centavos_e_pacotes, [(0, 1), (20000, 1)]),
    "bloqueio": ("Só na saga", pacotes_antes_da_volta, [0, 1]),
    "decisao": ("Nenhum dos dois", fim_do_ultimo_pedido, ["cancelado", "concluido"]),
    "travas": ("SIM às duas", sins_de_estoque, [1, 2]),
    "disputa": ("Só no 2PC", fim_do_ultimo_pedido, ["concluido", "cancelado"]),
}


@pytest.mark.parametrize("capitulo", CAPITULOS, ids=lambda capitulo: capitulo.id)
def test_a_resposta_de_um_capitulo_e_a_da_historia_dele(capitulo):
    certa, medir, medidas = RESPOSTAS[capitulo.id]
    assert capitulo.certa == certa
    assert [medir(narrar(lado.loja)) for lado in capitulo.lados] == medidas


def test_os_capitulos_terminam_nos_cinco_vereditos():
    lados = [lado for capitulo in CAPITULOS for lado in montar_capitulo(capitulo)["lados"]]
    assert " ".join(lado["cenas"][-1].placar.classes.split()[1] for lado in lados) == (
        "sem-venda errado vendido vendido sem-venda sem-venda sem-venda vendido errado errado "
        "no-meio no-meio sem-venda vendido vendido errado vendido atrapalhou"
    )


def test_decisao_termina_com_os_mesmos_cilindros_dos_dois_lados():
    capitulo = montar_capitulo(DECISAO)
    lados = zip(capitulo["lados"], capitulo["passosDaResposta"])
    antes, depois = [lado["cenas"][passos] for lado, passos in lados]
    assert antes.palco != depois.palco and antes.palco.filhos[-1] == depois.palco.filhos[-1]


def test_sem_as_travas_so_o_confirmar_que_estoque_nao_cumpre_e_em_vao():
    raias = [cena.raias for cena in Palco(TRAVAS.lados[1], com_anotacoes=False).cenas]
    assert "".join(raias).count("em vão") == 1 and "█" not in "".join(raias)


@pytest.mark.parametrize("passo, texto", [("TALVEZ", ""), ("SIM", "[a trava](envio.trava)")])
def test_a_geracao_para_se_o_passo_ou_a_peca_de_uma_legenda_sumiu(passo, texto):
    with pytest.raises(ValueError, match=f"sucesso.*{passo}"):
        montar_capitulo(SUCESSO._replace(legendas=[Legenda(ESQUERDA, "estoque", passo, texto)]))
