"""O banco do verificador nota toda gravação, por qualquer caminho, e volta a qualquer estado."""

import pytest

from comum.banco import transacao
from verificador.banco_em_memoria import BancoEmMemoria, copia_inicial

VAZIO = copia_inicial("CREATE TABLE t (x)")
INSERIR = "INSERT INTO t VALUES (1)"


def depois_de(sql, copia=VAZIO):
    banco = BancoEmMemoria(copia, copia, antes_de_gravar=lambda: None)
    banco.executescript(sql)
    return banco


@pytest.mark.parametrize(
    "gravar, gravacoes",
    [
        (lambda banco: banco.execute(INSERIR), 1),
        (lambda banco: banco.cursor().execute(INSERIR), 1),
        (lambda banco: banco.executemany(INSERIR, [(), ()]), 2),
        (lambda banco: banco.executescript(f"{INSERIR}; {INSERIR}"), 2),
        (lambda banco: banco.executescript(f"BEGIN; {INSERIR}; {INSERIR}; COMMIT"), 1),
        (lambda banco: banco.executescript(f"BEGIN; {INSERIR}; ROLLBACK"), 0),
        (lambda banco: banco.execute("CREATE TABLE outra (x)"), 1),
        (lambda banco: banco.execute("CREATE TEMP TABLE outra (x)"), 0),
    ],
)
def test_ha_um_aviso_antes_de_cada_gravacao(gravar, gravacoes):
    avisos = []
    gravar(BancoEmMemoria(VAZIO, VAZIO, antes_de_gravar=lambda: avisos.append("aviso")))
    assert len(avisos) == gravacoes


@pytest.mark.parametrize("forcada", [True, False])
def test_so_o_que_e_forcado_chega_ao_disco(forcada):
    banco = depois_de("")
    with transacao(banco, forcada):
        banco.execute(INSERIR)
    assert (banco.no_disco == banco.gravado) is forcada


def test_as_tabelas_de_um_aluno_voltam_exatamente_como_eram():
    banco = depois_de("""
        CREATE TABLE outbox (n INTEGER PRIMARY KEY AUTOINCREMENT, corpo);
        CREATE TABLE inbox (id TEXT PRIMARY KEY) WITHOUT ROWID;
        CREATE UNIQUE INDEX indice ON outbox (corpo);
        CREATE TRIGGER gatilho AFTER INSERT ON outbox BEGIN INSERT INTO t VALUES (1); END;
        INSERT INTO outbox (corpo) VALUES (NULL), (x'ff'), ('a;b');
        DELETE FROM outbox WHERE n = 3;
        INSERT INTO inbox VALUES ('a')""")
    assert list(depois_de("", banco.gravado).iterdump()) == list(banco.iterdump())


@pytest.mark.parametrize(
    "estas, aquelas, iguais",
    [
        ("(1), (2)", "(2), (1)", True),
        ("('2026-12-25 10:00:01')", "('2026-12-25 10:00:02')", True),
        ("(0)", "(1)", False),
        ("(NULL)", "('2026-12-25 10:00:01')", False),
        ("(1)", "(1), (1)", False),
    ],
)
def test_so_a_ordem_e_a_hora_nao_distinguem_dois_estados(estas, aquelas, iguais):
    este, aquele = (depois_de(f"INSERT INTO t VALUES {linhas}") for linhas in (estas, aquelas))
    assert (este.gravado == aquele.gravado) is iguais
