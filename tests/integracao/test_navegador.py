"""A página num Chromium de verdade, comandado pelo teclado."""

import html
from itertools import cycle

import pytest

from capitulos import CAPITULOS
from comum.terminal import MORTO
from gerar import PAGINA
from navegador import abrir_navegador
from programas import esperar

pytestmark = [pytest.mark.longo, pytest.mark.so_linux]

DEFEITOS = """(() => {
  const todos = (seletor) => [...document.querySelectorAll(seletor)]
    .filter((e) => e.checkVisibility({ visibilityProperty: true }) && e.offsetParent);
  const caixa = (elemento) => elemento.getBoundingClientRect();
  const vaza = (dentro, fora) => dentro.left < fora.left - 1 || dentro.right > fora.right + 1;
  const janela = { left: 0, right: document.documentElement.clientWidth };
  const pe = caixa(document.getElementById("controles")).top;
  const seTocam = (a, b) => a.left < b.right - 1 && b.left < a.right - 1
    && a.top < b.bottom - 1 && b.top < a.bottom - 1;
  const pecas = todos(".mensagem, .cartao, .programa, .fila, .trava, .cabecalho");
  return Object.entries({
    "fora da janela": todos("button, select, .lado, table").filter((e) => vaza(caixa(e), janela)),
    "cortado": pecas.filter((e) => e.scrollWidth > e.clientWidth + 1),
    "sobreposto": pecas.filter((e) => pecas.some((o) => o !== e && seTocam(caixa(e), caixa(o)))),
    "miúdo": todos("body *").filter((e) => parseFloat(getComputedStyle(e).fontSize) < 12),
    "escondido": todos(".acesa, .um-so .veredito").filter((e) => caixa(e).bottom > pe),
  }).flatMap(([defeito, elementos]) => elementos.map((e) => `${defeito}: ${e.innerText}`));
})()"""


@pytest.fixture(scope="module")
def chromium():
    with abrir_navegador() as navegador:
        yield navegador


@pytest.fixture
def pagina(chromium):
    """O navegador. No fim, confere que o JavaScript não teve nenhum erro."""
    chromium.erros.clear()
    chromium.permitir_movimento(False)
    yield chromium
    assert chromium.erros == []


def abrir(pagina, fragmento="", *tamanho):
    pagina.abrir(f"{PAGINA.as_uri()}#{fragmento}", *tamanho)


def textos(pagina, seletor):
    return pagina.avaliar(f"[...document.querySelectorAll('{seletor}')].map((e) => e.textContent)")


@pytest.mark.parametrize("tamanho", [(1366, 768), (911, 427), (390, 844)], ids=str)
def test_o_teclado_percorre_o_roteiro_sem_que_nada_suma(pagina, tamanho):
    abrir(pagina, "", *tamanho)
    enderecos = [""]
    for tecla in cycle(["ArrowRight", " ", "PageDown"]):
        pagina.teclar(tecla)
        endereco = pagina.avaliar("location.hash")
        if endereco == enderecos[-1]:
            break
        enderecos.append(endereco)
        assert pagina.avaliar(DEFEITOS) == [], endereco
    for capitulo in CAPITULOS:  # a introdução, as legendas e a resposta
        telas = [endereco for endereco in enderecos if f"capitulo={capitulo.id}&" in endereco]
        assert len(telas) == len(capitulo.legendas) + 2
    assert "capitulo=explore" in enderecos[-1]


@pytest.mark.parametrize("tecla, dito, acertos", [("1", "apostou em", 0), ("2", "acertou", 1)])
def test_a_aposta_e_julgada_e_conta_no_resumo_mesmo_depois_de_recarregar(
    pagina, tecla, dito, acertos
):
    abrir(pagina, "capitulo=disputa")
    for tecla_apertada in [tecla, *["PageDown"] * len(CAPITULOS[-1].legendas)]:
        pagina.teclar(tecla_apertada)
    assert dito in textos(pagina, "#legenda")[0]
    pagina.teclar("PageDown")
    pagina.abrir(pagina.avaliar("location.href"))
    assert f"{acertos} de 1" in textos(pagina, "#acertos")[0]


def test_uma_tecla_toca_os_passos_e_outra_pula_para_o_quadro_que_viria_sem_movimento(pagina):
    abrir(pagina, "capitulo=sucesso&passo=4")
    sem_movimento = pagina.avaliar("lados.innerHTML")
    abrir(pagina, "capitulo=sucesso")
    pagina.permitir_movimento(True)
    pagina.avaliar("setTimeout = () => {}")  # o primeiro passo não acaba nunca
    pagina.teclar("ArrowRight")
    assert textos(pagina, ".viajante") == ["preparar"]
    pagina.teclar("ArrowRight")
    assert pagina.avaliar("lados.innerHTML") == sem_movimento


def test_com_shift_a_seta_anda_um_passo_que_e_lido_com_quem_manda_e_quem_recebe(pagina):
    abrir(pagina, "capitulo=sucesso&passo=4")
    pagina.teclar("ArrowLeft", com_shift=True)
    assert "De Coordenador para Estoque: preparar" in textos(pagina, "#voz")[0]


def test_um_link_abre_no_passo_com_o_codigo_e_com_as_raias_que_o_comando_desenha(pagina, maquina):
    abrir(pagina, "capitulo=explore&cenario=sucesso&falha=coordenador:log-coordenador&passo=9")
    pagina.avaliar("document.querySelectorAll('#ver-codigo, #ver-raias').forEach((b) => b.click())")
    assert "log.decidir" in textos(pagina, ".codigo .atual")[0]
    tela = maquina.rodar(textos(pagina, ".comando")[1].removeprefix("python "), MORTO)
    assert textos(pagina, ".lado:first-child .raias div") == tela.splitlines()[1:11]


def test_voltar_leva_ao_capitulo_anterior(pagina):
    abrir(pagina, "capitulo=problema&passo=999")
    for _ in range(3):
        pagina.teclar("ArrowRight")
    pagina.avaliar("history.back()")
    esperar(lambda: textos(pagina, "[aria-current]") == ["1 O problema"], "o capítulo 1")


def test_trocar_o_pedido_mantem_a_falha_e_pagedown_numa_lista_avanca(pagina):
    abrir(pagina, "capitulo=explore&cenario=sucesso&falha=estoque:antes-de-responder")
    pagina.avaliar("""const lista = document.getElementById("cenario");
        lista.focus(); lista.value = "sem-estoque"; lista.dispatchEvent(new Event("change"))""")
    pagina.teclar("PageDown")
    assert "cenario=sem-estoque&falha=estoque:antes-de-responder" in pagina.avaliar("location.hash")
    assert textos(pagina, "#lados li")


def test_a_pagina_funciona_dentro_de_outro_site(pagina, tmp_path):
    site = tmp_path / "site.html"
    site.write_text(f'<iframe srcdoc="{html.escape(PAGINA.read_text("utf-8"))}"></iframe>', "utf-8")
    pagina.abrir(site.as_uri())
    pagina.avaliar("frames[0].focus()")
    for _ in range(2):
        pagina.teclar("ArrowRight")
    assert pagina.avaliar("frames[0].document.querySelectorAll('.lado').length") == 2


def test_um_fragmento_sem_sentido_abre_o_inicio(pagina):
    abrir(pagina, "capitulo=__proto__&passo=x&aposta=length")
    assert textos(pagina, "[aria-current]") == ["Início"] and not textos(pagina, "#sem-script")
