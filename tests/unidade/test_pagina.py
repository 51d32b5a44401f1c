"""lado-a-lado.html está em dia, e o que os capítulos dizem é o que as histórias deles mostram."""

import pytest

from capitulos import CAPITULOS, DECISAO, DISPUTA, ESQUERDA, RECUSA, SUCESSO, Legenda
from escolhas import escolhas
from gerar import PAGINA, SemRepeticao, gerar, montar_capitulo
from lados import CENARIOS, Desenhista, visiveis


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


RESPOSTAS = {  # a opção certa, a medida, e o que ela dá à esquerda e à direita
    "problema": ("R$ 25,00, e não recebe nada", centavos_e_pacotes, [(0, 0), (2500, 0)]),
    "sucesso": ("Só no 2PC", pago_quando_envio_sabe, [0, 10000]),
    "recusa": ("Nenhum no 2PC, e dois na saga", lancamentos, [0, 2]),
    "queda": ("Só na saga", centavos_e_pacotes, [(0, 0), (10000, 1)]),
    "sem-anotar": ("Nada no 2PC, e R$ 200,00 na saga", centavos_e_pacotes, [(0, 1), (20000, 1)]),
    "bloqueio": ("Só na saga", pacotes_antes_da_volta, [0, 1]),
    "decisao": (
        "Nenhum dos dois",
        fim_do_ultimo_pedido,
        ["cancelado", "concluido"],
    ),
    "disputa": ("Só no 2PC", fim_do_ultimo_pedido, ["concluido", "cancelado"]),
}


@pytest.mark.parametrize("capitulo", CAPITULOS, ids=lambda capitulo: capitulo.id)
def test_a_resposta_de_um_capitulo_e_a_da_historia_dele(capitulo):
    certa, medir, medidas = RESPOSTAS[capitulo.id]
    assert capitulo.certa == certa
    assert [medir(visiveis(lado)) for lado in capitulo.lados] == medidas


def test_os_capitulos_passam_pelos_quatro_desfechos():
    desfechos = {
        capitulo.id: [[r.desfecho for r in visiveis(lado) if r.desfecho] for lado in capitulo.lados]
        for capitulo in CAPITULOS
    }
    assert desfechos["problema"] == [["bem"], ["errado"]]
    assert desfechos["queda"] == [["no-meio", "bem"], ["no-meio", "bem"]]
    assert desfechos[DISPUTA.id] == [["bem"], ["atrapalhou"]]


def test_nas_mortes_dos_passos_8_e_9_so_o_log_e_diferente():
    sem_decisao, com_decisao = [
        next(r.retrato.raias for r in visiveis(lado) if r.desfecho) for lado in DECISAO.lados
    ]
    assert [raia for raia in sem_decisao if sem_decisao[raia] != com_decisao[raia]] == [
        "coordenador"
    ]


def test_uma_compensacao_fica_no_cartao():
    _, saga = RECUSA.lados
    registros = visiveis(saga)
    desenhista = Desenhista(saga.loja, registros)
    for registro in registros:
        desenhista.passo(registro)
    _, _, pagamentos, _ = desenhista.cartoes()
    assert pagamentos["guarda"] == [["−R$ 25,00", "+R$ 25,00"]]


def test_a_geracao_para_se_o_passo_de_uma_legenda_sumiu():
    capitulo = SUCESSO._replace(legendas=[Legenda(ESQUERDA, "estoque", "TALVEZ", "")])
    with pytest.raises(ValueError, match="sucesso.*TALVEZ"):
        montar_capitulo(capitulo, SemRepeticao())


@pytest.mark.parametrize("cenario", CENARIOS)
def test_na_escolha_livre_alguem_cai_e_nenhuma_historia_se_repete(cenario):
    _, *com_falha = escolhas(cenario)
    historias = {tuple(r.passo for r in visiveis(escolha.lados[0])) for escolha in com_falha}
    assert len(historias) == len({escolha.id for escolha in com_falha}) == len(com_falha)
    assert all("queda" in [passo.tipo for passo in historia] for historia in historias)
