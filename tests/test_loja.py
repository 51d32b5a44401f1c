"""A mesma loja, duas vezes: as duas arquiteturas aceitam, recusam e guardam a mesma coisa."""

import json
import re
import shutil

import pytest

from app import TABELAS
from comum.banco import ler_todos
from comum.pedido import conferir
from comum.invariantes import veredito
from conftest import (
    UM_DE_CADA,
    WINDOWS,
    copiar_projeto,
    editar,
    em_linhas,
    fingir,
    juntos,
    num_terminal,
    pedido,
)
from coreografia import SERVICOS

MONOLITO, LANCADOR = "monolito/app.py", "orquestracao.py"
PEDIDOS, ESTOQUE, PAGAMENTOS, ENVIO = (f"microsservicos/servico_{nome}.py" for nome in SERVICOS)
ENVIAR = f"{PEDIDOS} --so-enviar"
ALAS = {MONOLITO: "monolito/", LANCADOR: "microsservicos/servico_"}  # como começam os arquivos


# --- os mesmos pedidos ---

SEM_ESTOQUE, SEM_ENTREGA = "estoque insuficiente", "CEP fora da área de entrega"
NO_LIMITE = [  # (o pedido, o total dele, o motivo se é recusado)
    (pedido("dois-de-dois", "ana", "notebook", 2), 900000, None),
    (pedido("mais-um", "carla", "notebook"), 450000, SEM_ESTOQUE),
    (pedido("tudo-ou-nada") | {"itens": UM_DE_CADA}, 457500, SEM_ESTOQUE),
    (pedido("todo-o-saldo", "ana", "livro", 18, "01310100"), 90000, None),
    (pedido("sem-saldo", "ana", "caneca"), 2500, "saldo insuficiente"),
    (
        pedido("novo", "carla") | {"itens": [{"produto": "cd", "quantidade": 5}, UM_DE_CADA[0]]},
        7000,
        None,
    ),
    (pedido("volta", "carla", cep="69900062") | {"itens": UM_DE_CADA[::2]}, 7500, SEM_ENTREGA),
    (pedido("A.z_0-" + "9" * 58, "ana", "disco", 1000), 0, "produto desconhecido"),
    (pedido("davi", "é" * 64), 5000, "cliente desconhecido"),
]
SEM_O_QUE_O_WINDOWS_NAO_TEM = """
import os, signal, subprocess, sys
sys.modules["fcntl"] = None
subprocess.Popen.kill = lambda processo: processo.send_signal(9)  # aqui, o do Python usa o SIGKILL
for nome in "SIGHUP SIGKILL SIGSTOP SIGCHLD killpg getpgrp tcgetpgrp setsid fork uname".split():
    delattr(signal if nome.startswith("SIG") else os, nome)
"""


def test_os_mesmos_pedidos_terminam_com_os_mesmos_bytes(saga):
    """Até os de um produto criado depois, e numa máquina que é quase um Windows.

    Na saga os pedidos andam juntos, mas nenhum precisa do que outro vai devolver.
    """
    if not WINDOWS:
        fingir(saga, SEM_O_QUE_O_WINDOWS_NAO_TEM)
        saga.ambiente |= {  # e um open() sem encoding passa a ser um erro
            "PYTHONIOENCODING": "cp1252",
            "PYTHONWARNDEFAULTENCODING": "1",
            "PYTHONWARNINGS": "error::EncodingWarning",
        }
    juntos(saga.rodar, [f"{programa} --limpar" for programa in ALAS])  # com os produtos de antes
    for ala in ALAS.values():
        editar(saga, f"{ala}estoque.py", "('livro', 100", "('cd', 5, 5), ('livro', 100")
        editar(saga, f"{ala}pedidos.py", '"livro": 5000', '"livro": 5000, "cd": 900')
    arquivo = saga.dados.with_name("pedidos do PowerShell.jsonl")
    arquivo.write_text(em_linhas(*(no_limite for no_limite, _, _ in NO_LIMITE)), "utf-16")
    for opcoes in "--cenario todos", f'--arquivo "{arquivo}"', "--id novo":
        ditos = juntos(saga.rodar, [f"{programa} {opcoes}" for programa in (MONOLITO, ENVIAR)])
    assert all("já existiam, e ficam como estavam" in dito for dito in ditos)
    assert "tudo certo" in saga.rodar(f"{LANCADOR} --sem-pedido --ate-concluir")
    estado, outro = juntos(saga.rodar, [f"{programa} --estado" for programa in ALAS])
    assert estado == outro
    finais = [
        ("p-1", 10000, None),
        ("p-2", 1350000, SEM_ESTOQUE),
        ("p-3", 20000, "saldo insuficiente"),
        ("p-4", 2500, SEM_ENTREGA),
        *((no_limite["id"], total, motivo) for no_limite, total, motivo in NO_LIMITE),
    ]
    assert json.loads(estado) == {
        "clientes": {"ana": 0, "bruno": 10000, "carla": 93000},
        "envios": {id: "despachado" for id, _, motivo in finais if not motivo},
        "pedidos": {
            id: {"estado": "cancelado" if motivo else "concluido", "motivo": motivo, "total": total}
            for id, total, motivo in finais
        },
        "produtos": {"livro": 80, "caneca": 49, "cd": 0, "teclado": 10, "notebook": 0},
    }

    for programa, ala in (MONOLITO, ALAS[MONOLITO]), (ESTOQUE, ALAS[LANCADOR]):
        # Se uma tabela mudou, o programa diz isso numa linha e dá um comando que funciona.
        editar(saga, f"{ala}estoque.py", "inicial INTEGER NOT NULL", "inicial INTEGER")
        _, comando, _ = saga.rodar(programa, status=2).split("\n")
        assert "linhas iniciais" in saga.rodar(comando.strip())


def test_sem_id_um_pedido_e_p_n_ou_o_proximo_livre(loja):
    for opcoes in "--id p-2", "--pedidos 2", "--id x --pedidos 2":
        juntos(loja.rodar, [f"{programa} {opcoes}" for programa in (MONOLITO, ENVIAR)])
    for ala in "monolito", "microsservicos":
        ids = loja.sql(f"{ala}/pedidos", "SELECT pedido FROM pedidos ORDER BY pedido")
        assert ids == [("p-2",), ("p-3",), ("p-4",), ("x-1",), ("x-2",)]
    assert loja.rodar(f"{ENVIAR} --quantidade 0", status=2).startswith("quantidade: ")
    iguais = em_linhas(pedido("y"), pedido("y"))
    assert loja.rodar(f"{MONOLITO} --arquivo -", entrada=iguais).count("concluido") == 1


def test_limpar_nao_apaga_o_que_nao_e_da_loja(loja):
    loja.rodar(MONOLITO)
    (loja.dados / "monolito/minha.py").write_text("", "utf-8")  # `--dados .` é a pasta do código
    assert "minha.py" in loja.rodar(f"{MONOLITO} --limpar", status=2)
    assert loja.sql("monolito/pedidos", "SELECT pedido FROM pedidos") == [("p-1",)]


# --- o veredito, que é o mesmo arquivo nas duas ---

DESMENTIDOS = [  # p-1 levou dois livros: (garantia, dono, o estrago, o que aparece)
    ("estoque", "estoque", "UPDATE produtos SET quantidade = 97", "faltam 3, reservados 2"),
    ("estoque", "estoque", "INSERT INTO produtos VALUES ('x', -1, -1)", "quantidade -1, faltam 0"),
    ("dinheiro", "pagamentos", "UPDATE clientes SET saldo = saldo - 1", "saldo 989999, pago 10000"),
    ("dinheiro", "pagamentos", "INSERT INTO clientes VALUES ('x', -1, -1)", "saldo -1, pago 0"),
    ("atomicidade", "pedidos", "UPDATE pedidos SET estado = 'cancelado'", "cancelado, vale em"),
    ("atomicidade", "pedidos", "DELETE FROM pedidos", "pedido p-1, estado nenhum, vale em estoque"),
    ("atomicidade", "envio", "DELETE FROM envios", "vale em estoque.db e pagamentos.db\n"),
    ("atomicidade", "pedidos", "UPDATE pedidos SET pedido = 'x'", "pedido x, estado concluido"),
    ("término", "pedidos", "INSERT INTO pedidos VALUES ('x', '', 0, 'pendente', '')", "x, estado"),
]


def test_o_veredito_acha_o_que_se_estraga_a_mao(loja, capsys, monkeypatch):
    loja.rodar(MONOLITO)
    loja.sql("monolito/estoque", "INSERT INTO reservas VALUES ('p-1', 'caneca', 0)")  # outro item
    monkeypatch.setattr("comum.invariantes.time.sleep", lambda _: None)
    for garantia, dono, sql, linha in DESMENTIDOS:
        aqui = loja.outra(sql)
        shutil.copytree(loja.dados, aqui.dados)
        aqui.sql(f"monolito/{dono}", "PRAGMA ignore_check_constraints = ON", sql)
        assert not veredito(ler_todos(aqui.dados / "monolito", TABELAS), [])
        dito = capsys.readouterr().out
        assert f"Veredito: {garantia} FALHA" in dito and linha in dito


def test_o_veredito_olha_de_novo_com_pedidos_a_caminho(loja, monkeypatch):
    loja.rodar(MONOLITO)
    loja.sql("monolito/estoque", "UPDATE produtos SET quantidade = quantidade - 1")
    monkeypatch.setattr(
        "comum.invariantes.time.sleep",
        lambda _: loja.sql("monolito/estoque", "UPDATE produtos SET quantidade = quantidade + 1"),
    )
    assert veredito(ler_todos(loja.dados / "monolito", TABELAS), [])


# --- a porta: um erro de quem digita vira uma linha, com status 2, e nada é gravado ---

FORA = {  # campo: pedidos com erro nele
    "id": [pedido(ruim) for ruim in ("", "a b", "p\n", "é", "x" * 65, 7, None)],
    "cliente": [pedido("x", ruim) for ruim in ("", "a\n", "x" * 65, ["ana"], "\ud800")],
    "produto": [pedido("x", produto=ruim) for ruim in ("", "x" * 65, 7)],
    "quantidade": [pedido("x", quantidade=ruim) for ruim in (0, -1, 1001, 1.0, "1", True)],
    "cep": [pedido("x", cep=ruim) for ruim in ("1310-100", "013101000", "٠١٣١٠١٠٠", 1310100)],
    "itens": [
        pedido("x") | {"itens": ruim}
        for ruim in (
            [],
            {},
            ["livro"],
            [UM_DE_CADA[0] | {"cor": "azul"}],
            UM_DE_CADA * 2,
            UM_DE_CADA * 17,
        )
    ],
    "não conheço o campo 'total'": [pedido("x") | {"total": 5000}],
}


@pytest.mark.parametrize("campo", FORA)
def test_um_pedido_fora_do_limite_diz_o_campo(campo):
    for ruim in FORA[campo]:
        with pytest.raises(ValueError, match=f"^{campo}"):
            conferir(ruim)


def test_por_uma_linha_ruim_nenhum_pedido_entra(loja):
    ruim = em_linhas(pedido("x"), {"id": "y"})
    for dito in juntos(
        lambda programa: loja.rodar(f"{programa} --arquivo -", 2, ruim),
        [MONOLITO, LANCADOR, PEDIDOS],
    ):
        assert dito.endswith("-, linha 2: falta o campo cliente\n")
    formatado = json.dumps(pedido("x"), indent=4)  # como o VS Code deixa
    assert "numa linha só" in loja.rodar(f"{MONOLITO} --arquivo -", 2, formatado)
    for banco in loja.dados.rglob("pedidos.db"):
        assert not loja.sql(f"{banco.parent.name}/pedidos", "SELECT * FROM pedidos")


DE_PEDIDOS = "--passo --cenario --cliente --produto --quantidade --cep --pedidos --arquivo --id "
OPCOES = {  # as do contrato, além de --dados
    MONOLITO: DE_PEDIDOS + "--estado --limpar --recuperar --sem-recuperar --em-duvida --cair-em "
    "--fora-do-ar",
    LANCADOR: DE_PEDIDOS + "--estado --limpar --sem-pedido --ate-concluir",
    PEDIDOS: DE_PEDIDOS + "--sem-pedido --so-enviar",
    ESTOQUE: "--passo",
    PAGAMENTOS: "--passo",
    ENVIO: "--passo",
    "microsservicos/rabbitmq.py": "",
    "microsservicos/rastro.py": "",
}


def test_a_ajuda_diz_as_opcoes_do_contrato(loja):
    ajudas = juntos(loja.rodar, [f"{programa} --help" for programa in OPCOES])
    for ajuda, opcoes in zip(ajudas, OPCOES.values()):
        assert {*re.findall(r"^  (--[a-z-]+)", ajuda, re.M)} == {"--dados", *opcoes.split()}


def test_um_python_antigo_ou_sem_o_pika_diz_o_que_falta(loja):
    copiar_projeto(loja)
    (loja.raiz / "microsservicos/pika.py").write_text("raise SystemExit", "utf-8")  # de um aluno
    assert re.search(
        "^falta o pika 1.5 .*\n.*pip install -r requirements.txt\n$", loja.rodar(ESTOQUE, status=2)
    )
    fingir(loja, "import sys; sys.version, sys.version_info = '3.9.6 (default)', (3, 9, 6)")
    assert loja.rodar(LANCADOR, 2) == "use o Python 3.10 ou mais novo: este é o 3.9.6\n"


SEM_TRAVAS = """
import functools, sqlite3
class SemTravas(sqlite3.Connection):
    def execute(self, *_): raise sqlite3.OperationalError("database is locked")
    executescript = execute
sqlite3.connect = functools.partial(sqlite3.connect, factory=SemTravas)
"""


def test_uma_pasta_de_rede_em_que_nada_se_trava(loja):
    """Ali, parece que outro programa está sempre usando a pasta."""
    fingir(loja, SEM_TRAVAS)
    for dito in juntos(
        lambda programa: loja.rodar(programa, 2), [MONOLITO, ESTOQUE, f"{LANCADOR} --estado"]
    ):
        assert dito.startswith(f"o SQLite não consegue trabalhar em {loja.dados} ")


JANELA_DE_UM_EDITOR = """
import sys, types
class Janela:
    write, flush = sys.stdout.write, sys.stdout.flush
    def isatty(self): return True
sys.stdout = sys.stderr = Janela()
"""


def test_f5_no_idle_serve_e_no_spyder_diz_que_se_use_um_terminal(loja):
    """Os dois rodam código próprio antes do programa e trocam a saída por um objeto deles."""
    fingir(loja, JANELA_DE_UM_EDITOR)
    assert loja.rodar(MONOLITO, 2).endswith("não serve: digite o comando num terminal\n")
    fingir(loja, f"{JANELA_DE_UM_EDITOR}sys.modules['idlelib'] = types.ModuleType('idlelib')")
    assert "\033" not in loja.abrir(MONOLITO, "tudo certo").tela.read_text("utf-8"), "sem cores"


@num_terminal
def test_um_terminal_tem_cores_se_as_entende_e_se_alguem_as_quer(loja):
    def com_cores(variavel: str) -> bool:
        aqui = loja.outra(variavel)
        nome, valor = variavel.split("=")
        aqui.ambiente[nome] = valor
        tela = aqui.abrir(f"{MONOLITO} --estado", ate="{", terminal=True).tela
        return "\033" in tela.read_text("utf-8")

    assert juntos(com_cores, ["NO_COLOR=", "NO_COLOR=1", "TERM=dumb"]) == [True, False, False]
