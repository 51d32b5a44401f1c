"""Os mesmos pedidos e a mesma falha, nos dois programas de verdade e na página."""

import json
import re

import pytest

from gerar import PAGINA
from programas import LANCADOR, MONOLITO

pytestmark = pytest.mark.usefixtures("rabbitmq")


def test_os_quatro_cenarios_dao_os_mesmos_bytes(maquina):
    maquina.rodar(f"{MONOLITO} --cenario todos")
    maquina.rodar(f"{LANCADOR} --cenario todos --ate-concluir")
    assert maquina.rodar(f"{LANCADOR} --estado") == maquina.rodar(f"{MONOLITO} --estado")
    assert maquina.fins() == {
        "p-1": "concluido",
        "p-2": "estoque insuficiente",
        "p-3": "saldo insuficiente",
        "p-4": "CEP fora da área de entrega",
    }


@pytest.mark.parametrize(
    "comando, loja", [(MONOLITO, "monolito"), (f"{LANCADOR} --ate-concluir", "microsservicos")]
)
def test_mil_pedidos_para_cem_livros_vendem_cem(maquina, comando, loja):
    maquina.rodar(f"{comando} --quantidade 1 --pedidos 1000")
    assert maquina.vendas(loja) == (100, 500000, 100)


def vereditos_da_tela(tela):
    """Devolve, para cada veredito, como está p-1, se Ana pagou e o que o veredito diz."""
    achados = re.findall(r"^(p-1 [a-z].*)\n.*Pagamentos: (.*?);.*\n(Veredito.*)", tela, re.M)
    return [(pedido, pagou != "nada", veredito) for pedido, pagou, veredito in achados]


def vereditos_da_pagina(quando, lado):
    """Devolve o mesmo, do arquivo lado-a-lado.html. lado: 0 é o 2PC, e 1 é a saga."""
    dados = json.loads(re.search('/json">(.*?)</script>', PAGINA.read_text("utf-8"), re.S)[1])
    pecas, coluna = dados["pecas"], dados["raias"][lado].index("pagamentos")
    escolha = {"cenario": "sucesso", "falha": f"pagamentos:{quando}"}
    (historia,) = [outra for outra in dados["historias"] if escolha.items() <= outra.items()]
    return [
        (passo["nota"], pecas[passo["estado"]][coluna]["guarda"] != "nada", passo["texto"])
        for passo in (pecas[numero] for numero in pecas[historia["lados"][lado]]["passos"])
        if passo["tipo"] == "veredito"
    ]


CANCELADO = "p-1 cancelado: Pagamentos não responde"


@pytest.mark.parametrize(
    "quando, fim, travado, paga_na_volta",
    [
        ("antes-de-gravar", CANCELADO, False, False),
        ("antes-de-responder", CANCELADO, True, False),
        ("depois-de-responder", "p-1 concluido", True, True),
    ],
)
def test_pagamentos_cai_no_2pc(maquina, quando, fim, travado, paga_na_volta):
    tela = maquina.rodar(f"{MONOLITO} --falha pagamentos:{quando}")
    assert ("Pagamentos está em dúvida" in tela) == travado
    (na_queda,) = vereditos_da_tela(tela)
    veredito = maquina.rodar(f"{MONOLITO} --recuperar").splitlines()[-1]
    assert na_queda[:2] == (fim, False)
    assert maquina.vendas("monolito")[1] == (10000 if paga_na_volta else 0)
    assert vereditos_da_pagina(quando, lado=0) == [na_queda, (fim, paga_na_volta, veredito)]


@pytest.mark.parametrize(
    "quando, estado, pagou",
    [
        ("antes-de-gravar", "p-1 pendente", False),
        ("antes-de-responder", "p-1 pendente", True),
        ("depois-de-responder", "p-1 concluido", True),
    ],
)
def test_pagamentos_cai_na_saga(maquina, quando, estado, pagou):
    lancador = maquina.iniciar(f"{LANCADOR} --falha pagamentos:{quando}", ate="pagamentos morreu")
    if quando == "depois-de-responder":
        maquina.esperar_fim()
    lancador.digitar("veredito", ate="^Veredito")
    lancador.digitar("pagamentos", ate=r"pagamento.aprovado\*" if pagou else "pagamento.aprovado")
    maquina.esperar_fim()
    lancador.digitar("veredito", ate="^Veredito")
    na_queda, na_volta = vereditos_da_tela("\n".join(lancador.linhas_com("^p-1 [a-z]|^   |^Vered")))
    assert (na_queda[:2], na_volta[:2]) == ((estado, pagou), ("p-1 concluido", True))
    assert maquina.vendas() == (2, 10000, 1)
    assert vereditos_da_pagina(quando, lado=1) == [na_queda, na_volta]
