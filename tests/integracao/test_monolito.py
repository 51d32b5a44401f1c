"""O monolito de verdade: o desenho, as mortes e a recuperação."""

import re
import sys

import pytest

from comum.pedido import CENARIOS
from comum.terminal import MORTO
from programas import MONOLITO, cabe_na_tela, esperar, sucessos

LOJA = "monolito"


def test_um_pedido_tem_17_passos_e_o_nono_mostra_as_quatro_travas(maquina):
    passos = re.findall(r"^p-1 +\d+ .*", maquina.rodar(MONOLITO), re.M)
    assert len(passos) == 17
    assert "CONFIRMAR" in passos[8] and passos[8].count("█") == 4


@pytest.mark.parametrize(
    "opcoes",
    [*(f"--cenario {nome}" for nome in CENARIOS), "--passo", "--falha envio:depois-de-responder"],
)
def test_um_pedido_cabe_na_tela(maquina, opcoes):
    tela = maquina.rodar(f"{MONOLITO} {opcoes}", entrada="\n" * 17)
    assert cabe_na_tela(re.sub("voltar: .*", "", tela[tela.index("pedido ") :]))


def test_passo_da_um_passo_por_enter_e_acaba_com_a_entrada(maquina):
    tela = maquina.rodar(f"{MONOLITO} --passo", status=2, entrada="\n\n")
    assert re.findall(r"^p-1 +(\d+)", tela, re.M) == ["1", "2", "3"]


@pytest.mark.parametrize(
    "passo, fim, vendas", [(8, "sem decisão no log", 0), (9, "concluido", 1), (13, "concluido", 1)]
)
def test_depois_de_uma_morte_o_log_decide(maquina, passo, fim, vendas):
    maquina.rodar(f"{MONOLITO} --cair-em {passo}", MORTO)
    assert ("diz: CONFIRMAR" in maquina.rodar(f"{MONOLITO} --em-duvida")) == (fim == "concluido")
    maquina.rodar(f"{MONOLITO} --recuperar --cair-em 2", MORTO)
    maquina.rodar(f"{MONOLITO} --recuperar")
    assert (maquina.fins(LOJA), maquina.vendas(LOJA)) == ({"p-1": fim}, sucessos(vendas))


def test_um_pedido_em_duvida_barra_quem_quer_o_mesmo_produto(maquina):
    maquina.rodar(f"{MONOLITO} --cair-em 9", MORTO)
    assert "até aqui" in maquina.rodar(f"{MONOLITO} --cliente carla --sem-recuperar")
    assert maquina.fins(LOJA) == {"p-1": "pendente", "p-2": "livro travado por p-1, em dúvida"}


def test_sem_o_log_nada_e_presumido(maquina):
    maquina.rodar(f"{MONOLITO} --cair-em 11", MORTO)
    (maquina.dados / "monolito/coordenador.log").unlink()
    for _ in range(2):
        assert "o log sumiu" in maquina.recusa(f"{MONOLITO} --recuperar")
    assert maquina.fins(LOJA) == {"p-1": "pendente"}


def test_so_um_programa_conduz_pedidos_numa_pasta(maquina):
    maquina.iniciar(f"{MONOLITO} --passo", ate="preparar")
    assert "outro programa" in maquina.recusa(MONOLITO)


def test_kill_no_meio_de_muitos_pedidos_nao_deixa_nenhum_pela_metade(maquina):
    maquina.abastecer(MONOLITO)
    for vez in range(1, 6):
        monolito = maquina.iniciar(f"{MONOLITO} --pedidos 10000", ate="^Recuperação")
        esperar(lambda ate=20 * vez: len(maquina.fins(LOJA)) > ate, "mais pedidos")
        monolito.matar()
    maquina.rodar(f"{MONOLITO} --recuperar")
    assert maquina.vendas(LOJA) == sucessos(list(maquina.fins(LOJA).values()).count("concluido"))


@pytest.mark.parametrize("opcao", ["--falha envio:antes-de-gravar", "--cair-em 17"])
def test_se_ninguem_caiu_a_tela_diz(maquina, opcao):
    assert re.search(
        "ninguém (caiu|morreu)", maquina.rodar(f"{MONOLITO} --cenario sem-estoque {opcao}")
    )


def test_um_veredito_que_falha_da_status_1(maquina):
    maquina.rodar(MONOLITO)
    maquina.sql("monolito/envio", "DELETE FROM envios")
    assert "atomicidade FALHA" in maquina.rodar(f"{MONOLITO} --recuperar", status=1)


@pytest.mark.so_linux
def test_o_comando_impresso_funciona_com_o_python_que_foi_digitado(maquina):
    (maquina.pasta / "python3").symlink_to(sys.executable)
    maquina.ambiente["PATH"] = str(maquina.pasta)  # aqui não existe `python`
    monolito = maquina.executar("python3", MONOLITO, "--cair-em=9", f"--dados={maquina.dados}")
    comando = maquina.terminar(monolito, MORTO).partition("Para voltar: ")[2]
    assert comando.startswith("python3 ")
    maquina.terminar(maquina.executar("/bin/sh", "-c", comando))
    assert maquina.fins(LOJA) == {"p-1": "concluido"}
