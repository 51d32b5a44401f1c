"""A 2PC sob falhas: mortes em cada linha do desenho, travas e quedas de energia."""

import re
from contextlib import contextmanager

import app
from comum import banco
from conftest import UM_DE_CADA, WINDOWS, em_linhas, juntos, pedido

APP, MORTO = "monolito/app.py", 137


# --- o programa de verdade, morto de verdade ---

FINS = [  # (cenário, a linha de --cair-em, como o pedido termina)
    ("sucesso", 2, "cancelado: sem decisão no log"),
    ("sucesso", 8, "cancelado: sem decisão no log"),
    ("sucesso", 9, "concluido"),  # a linha 9 é a decisão
    ("sucesso", 12, "concluido"),
    ("envio-recusado", 10, "cancelado: sem decisão no log"),
]


def test_morto_e_morto_outra_vez_ao_recuperar_o_inicio_seguinte_recupera(loja):
    """Aqui, só algumas linhas. test_degraus.py testa uma morte depois de cada gravação."""

    def morrer(cenario: str, linha: int, fim: str) -> None:
        aqui = loja.outra(f"{cenario} {linha}")
        aqui.rodar(f"{APP} --cenario {cenario} --cair-em {linha}", status=MORTO)
        assert "Quem responde é o log" in aqui.rodar(f"{APP} --cair-em 1", status=MORTO)
        dito = aqui.rodar(APP)
        assert f",00  {fim}\n" in dito and dito.count(" 1 ") == 2 and "tudo certo" in dito

    juntos(morrer, *zip(*FINS))


def test_quem_prometeu_trava_o_que_prometeu_e_so_o_log_responde(loja):
    loja.rodar(f"{APP} --cair-em 8", status=MORTO)
    dito = loja.rodar(f"{APP} --em-duvida")  # só olha: não resolve nada
    assert "não diz nada" in dito and re.findall(r"█ (\w+) +prometeu e trava (.+)", dito) == [
        ("Pedidos", "p-1"),
        ("Estoque", "livro"),
        ("Pagamentos", "ana"),
        ("Envio", "p-1"),
    ]
    dito = loja.rodar(
        f"{APP} --sem-recuperar --arquivo -",
        status=1,
        entrada=em_linhas(
            pedido("do-livro", "carla") | {"itens": UM_DE_CADA},
            pedido("da-ana", "ana", "caneca"),
            pedido("outro-p-1", "carla", "caneca"),
        ),
    )
    assert (
        re.findall(",00  (.*)", dito)
        == [
            "cancelado: livro travado por p-1, em dúvida",
            "cancelado: ana travado por p-1, em dúvida",
            "concluido",
        ]
        and "término FALHA" in dito
    )
    assert "cancelado: sem decisão no log" in loja.rodar(f"{APP} --recuperar")
    assert "cancelado: Pagamentos não responde" in loja.rodar(f"{APP} --fora-do-ar pagamentos")
    with open(loja.dados / "monolito/coordenador.log", "a") as log:
        log.write("de quem morreu aqui, fica meia linha")
    loja.rodar(f"{APP} --cair-em 9", status=MORTO)
    assert "diz: CONFIRMAR" in loja.rodar(f"{APP} --em-duvida")


def test_com_passo_cada_linha_espera_um_enter_e_ninguem_mais_conduz_na_pasta(loja):
    programa = loja.abrir(f"{APP} --passo", terminal=not WINDOWS)
    programa.esperar_dizer("^p-1 +1 ")
    for linha in range(2, 7):
        assert not programa.disse(f"^p-1 +{linha} ")
        programa.digitar(ate=f"^p-1 +{linha} ")
    for dito in juntos(lambda opcao: loja.rodar(f"{APP} {opcao}", 2), ["--passo", "--limpar"]):
        assert "outro programa está usando" in dito
    assert "" not in programa.linhas, "o Enter não deixa uma linha vazia"
    programa.matar()
    assert "ninguém pode teclar Enter" in loja.rodar(f"{APP} --passo", status=2)
    dito = loja.rodar(f"{APP} --passo", entrada="\n" * 24)
    assert dito[dito.index("pedido Coordenador") :].count("\n") <= 24, "cabe numa tela"


# --- o disco; o que some numa queda de energia é de test_degraus.py ---


def test_so_as_promessas_e_a_decisao_esperam_pelo_disco(loja, monkeypatch):
    @contextmanager
    def transacao(conexao, forcada=True):
        with banco.transacao(conexao, forcada):
            yield
        gravacoes.append(conexao.execute("PRAGMA synchronous").fetchone() == (2,))  # FULL

    gravacoes = []
    monkeypatch.setattr("participante.transacao", transacao)
    monkeypatch.setattr("os.fsync", lambda _: gravacoes.append("log"))
    monkeypatch.setattr("sys.argv", ["app.py", "--dados", str(loja.dados)])
    app.main()
    assert gravacoes == ["log", *[True] * 4, "log", *[False] * 4]  # o primeiro "log" é da abertura
