"""A mesma loja, duas vezes: as duas arquiteturas aceitam, recusam e guardam a mesma coisa."""

import json

import pytest

from apoio import ENVIAR, LANCADOR, MONOLITO, TRES_ITENS, em_linhas, pedido
from comum.terminal import WINDOWS

nas_duas = pytest.mark.parametrize(
    "programa, arquitetura", [(MONOLITO, "monolito"), (ENVIAR, "microsservicos")]
)

SEM_ESTOQUE, SEM_ENTREGA = "estoque insuficiente", "CEP fora da área de entrega"
CANECA_E_LIVRO = TRES_ITENS[::2]
# Na saga estes pedidos andam juntos, mas nenhum precisa do que outro vai devolver.
NO_LIMITE = [  # o pedido, o total dele e o motivo, se é recusado
    (pedido("dois-de-dois", "ana", "notebook", 2), 900000, None),
    (pedido("mais-um", "carla", "notebook"), 450000, SEM_ESTOQUE),
    (pedido("tudo-ou-nada") | {"itens": TRES_ITENS}, 457500, SEM_ESTOQUE),
    (pedido("todo-o-saldo", "ana", "livro", 20, "01310100"), 100000, None),
    (pedido("sem-saldo", "ana", "caneca"), 2500, "saldo insuficiente"),
    (pedido("dois-itens", "carla") | {"itens": CANECA_E_LIVRO}, 7500, None),
    (pedido("volta", "carla", cep="69900062") | {"itens": CANECA_E_LIVRO}, 7500, SEM_ENTREGA),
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


@pytest.fixture
def quase_windows(saga):
    """Uma loja sem o que falta no Windows, e em que abrir um texto sem `encoding` é um erro."""
    if not WINDOWS:
        saga.rodar_antes(SEM_O_QUE_O_WINDOWS_NAO_TEM)
        saga.ambiente["PYTHONIOENCODING"] = "cp1252"
        saga.ambiente["PYTHONWARNDEFAULTENCODING"] = "1"
        saga.ambiente["PYTHONWARNINGS"] = "error::EncodingWarning"
    return saga


def test_os_mesmos_pedidos_deixam_os_mesmos_bytes(quase_windows):
    entrada = em_linhas(*(pedido for pedido, _, _ in NO_LIMITE))
    quase_windows.rodar(f"{MONOLITO} --arquivo -", entrada=entrada)
    quase_windows.rodar(f"{LANCADOR} --arquivo - --ate-concluir", entrada=entrada)

    estado = quase_windows.rodar(f"{MONOLITO} --estado")
    assert quase_windows.rodar(f"{LANCADOR} --estado") == estado
    assert json.loads(estado) == {
        "clientes": {"ana": 0, "bruno": 10000, "carla": 92500},
        "produtos": {"livro": 79, "caneca": 49, "teclado": 10, "notebook": 0},
        "envios": {pedido["id"]: "despachado" for pedido, _, motivo in NO_LIMITE if not motivo},
        "pedidos": {
            pedido["id"]: {
                "estado": "cancelado" if motivo else "concluido",
                "motivo": motivo,
                "total": total,
            }
            for pedido, total, motivo in NO_LIMITE
        },
    }


@nas_duas
def test_um_pedido_sem_id_recebe_o_proximo_livre(loja, programa, arquitetura):
    loja.rodar(f"{programa} --id p-2")
    loja.rodar(f"{programa} --pedidos 2")
    assert loja.fins(arquitetura).keys() == {"p-2", "p-3", "p-4"}


@nas_duas
def test_um_id_que_ja_existe_nao_muda_nada(loja, programa, arquitetura):
    entrada = em_linhas(pedido("x", "ana"), pedido("x", "carla"))
    tela = loja.rodar(f"{programa} --arquivo -", entrada=entrada)
    assert "já existiam, e ficam como estavam: x" in tela
    assert loja.sql(f"{arquitetura}/pedidos", "SELECT cliente FROM pedidos") == [("ana",)]


@nas_duas
def test_com_uma_linha_errada_nenhum_pedido_entra(loja, programa, arquitetura):
    erro = loja.recusa(f"{programa} --arquivo -", em_linhas(pedido("x"), {"id": "y"}))
    assert erro == "-, linha 2: falta o campo cliente"
    assert not (loja.dados / arquitetura).exists()
