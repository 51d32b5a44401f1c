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
    "engano", ["banco.commit()", "banco.rollback()", "with banco: pass", "banco.executescript('')"]
)
def test_quem_encerra_a_transacao_no_meio_nao_grava_nada(banco, engano):
    with pytest.raises(RuntimeError, match="tire o commit"), transacao(banco):
        banco.execute("INSERT INTO numeros VALUES (1)")
        exec(engano)
    assert banco.execute("SELECT * FROM numeros").fetchall() == []


def test_o_erro_de_um_rollback_aconselha_conferir_antes_de_escrever(banco):
    with pytest.raises(RuntimeError, match="confira tudo antes de escrever"), transacao(banco):
        banco.rollback()


def test_todo_commit_espera_pelo_disco(banco):
    with transacao(banco):
        assert banco.execute("PRAGMA synchronous").fetchone() == (2,)  # FULL


def test_dentro_de_uma_transacao_outra_copia_do_programa_nao_grava(banco):
    outra = Banco(banco.arquivo)
    outra.execute("PRAGMA busy_timeout = 0")
    with transacao(banco), pytest.raises(Exception, match="locked"):
        outra.execute("INSERT INTO numeros VALUES (1)")
    outra.close()


@pytest.fixture
def log(tmp_path):
    return Log(tmp_path / "log")


@pytest.fixture
def no_disco(log, monkeypatch):
    """As linhas que o log tinha em cada fsync."""
    vezes = []
    monkeypatch.setattr(os, "fsync", lambda _: vezes.append(log.linhas()))
    return vezes


def test_ao_abrir_o_log_forca_ao_disco_o_que_um_programa_morto_deixou(log, no_disco):
    log.caminho.write_bytes(b"p-1 CONFIRMAR\n")
    log.abrir()
    assert no_disco == [["p-1 CONFIRMAR"]]


def test_cada_decisao_e_forcada_ao_disco(log, no_disco):
    log.abrir()
    log.decidir("p-1")
    assert no_disco[-1] == ["p-1 CONFIRMAR"]


com_cada_log = pytest.mark.parametrize(
    "conteudo, decide",
    [
        (b"p-1 CONFIRMAR", True),
        (b"p-0 CONFIRMAR\r\np-1 CONFIRMAR\r\n", True),
        (b"\xef\xbb\xbfp-1 CONFIRMAR\n", True),
        (b"p-1 CONFIRMAR \n", True),
        (b" \tp-1 CONFIRMAR\t \r\n", True),
        (b"p-1 CONF", False),
        (b"p-1 CONF \n", False),
        (b"p-1 \n CONFIRMAR\n", False),
        (b"p-1 CONFIRMAR\x0c\n", False),
        (b"\xff\0p-1 CONFIRMAR\n", False),
        (b"xp-1 CONFIRMAR\n", False),
        (b"p-10 CONFIRMAR\n", False),
        (b"p-1 CONFIRMAR\x0c?\n", False),
    ],
)


@com_cada_log
def test_so_uma_linha_inteira_decide(log, conteudo, decide):
    log.caminho.write_bytes(conteudo)
    assert log.decidiu("p-1") is decide
    assert ("p-1" in log.decididos()) is decide


@com_cada_log
def test_uma_decisao_nova_nao_se_mistura_com_o_que_o_log_ja_tinha(log, conteudo, decide):
    log.caminho.write_bytes(conteudo)
    log.abrir()
    log.decidir("p-2")
    assert (log.decidiu("p-1"), log.decidiu("p-2")) == (decide, True)
