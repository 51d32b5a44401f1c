"""O que vai ao disco: as transações e o log do coordenador."""

import os

import pytest

from comum.banco import Banco, transacao
from comum.pasta import Pasta
from duas_fases.log import Log


@pytest.fixture
def banco(tmp_path):
    banco = Pasta(tmp_path, "loja", "app.py").abrir("teste.db", "CREATE TABLE numeros (n)")
    yield banco
    banco.close()


@pytest.mark.parametrize(
    "engano", ["banco.commit()", "with banco: pass", "banco.executescript('')"]
)
def test_quem_encerra_a_transacao_no_meio_nao_grava_nada(banco, engano):
    with pytest.raises(RuntimeError, match="tire o commit"), transacao(banco):
        banco.execute("INSERT INTO numeros VALUES (1)")
        exec(engano)
    assert banco.execute("SELECT * FROM numeros").fetchall() == []


def test_todo_commit_espera_pelo_disco(banco):
    with transacao(banco):
        assert banco.execute("PRAGMA synchronous").fetchone() == (2,)  # FULL


def test_dentro_de_uma_transacao_outra_copia_do_programa_nao_grava(banco):
    outra = Banco(banco.arquivo)
    outra.execute("PRAGMA busy_timeout = 0")
    with transacao(banco), pytest.raises(Exception, match="locked"):
        outra.execute("INSERT INTO numeros VALUES (1)")
    outra.close()


def test_o_log_forca_ao_disco_o_que_achou_e_cada_decisao(tmp_path, monkeypatch):
    log = Log(tmp_path / "log")
    log.caminho.write_bytes(b"p-1 CONFIRMAR\n")
    no_disco = []
    monkeypatch.setattr(os, "fsync", lambda _: no_disco.append(log.linhas()))
    log.abrir()
    log.decidir("p-2")
    assert no_disco == [["p-1 CONFIRMAR"], ["p-1 CONFIRMAR", "p-2 CONFIRMAR"]]


@pytest.mark.parametrize(
    "conteudo, decide",
    [
        (b"p-1 CONFIRMAR", True),
        (b"p-0 CONFIRMAR\r\np-1 CONFIRMAR\r\n", True),
        (b"\xef\xbb\xbfp-1 CONFIRMAR\n", True),
        (b"p-1 CONF", False),
        (b"\xff\0p-1 CONFIRMAR\n", False),
        (b"xp-1 CONFIRMAR\n", False),
        (b"p-10 CONFIRMAR\n", False),
        (b"p-1 CONFIRMAR\x0c?\n", False),
    ],
)
def test_so_uma_linha_inteira_decide_e_nenhuma_atrapalha_a_seguinte(tmp_path, conteudo, decide):
    log = Log(tmp_path / "log")
    log.caminho.write_bytes(conteudo)
    assert log.decidiu("p-1") is ("p-1" in log.decididos()) is decide
    log.abrir()
    log.decidir("p-2")
    assert (log.decidiu("p-1"), log.decidiu("p-2")) == (decide, True)
