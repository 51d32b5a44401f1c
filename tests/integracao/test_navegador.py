"""A página num Chromium de verdade, comandado pelo teclado."""

import html
from itertools import cycle

import pytest

from capitulos import CAPITULOS
from gerar import PAGINA
from navegador import abrir_navegador
from programas import esperar

pytestmark = [pytest.mark.longo, pytest.mark.so_linux]

DEFEITOS = """(() => {
  const todos = (seletor) => [...document.querySelectorAll(seletor)].filter((e) => e.offsetParent);
  const caixa = (elemento) => elemento.getBoundingClientRect();
  const vaza = (dentro, fora) => dentro.left < fora.left - 1 || dentro.right > fora.right + 1;
  const janela = { left: 0, right: document.documentElement.clientWidth };
  const topo = caixa(document.getElementById("legenda")).bottom;
  const pe = caixa(document.getElementById("controles")).top;
  const atual = todos(".passo.atual").slice(0, 1);
  return Object.entries({
    "rótulo cortado": todos(".texto").filter((e) => vaza(caixa(e), caixa(e.closest(".diagrama")))),
    "fora da janela": todos("button, select, .lado, table").filter((e) => vaza(caixa(e), janela)),
    "cartão cortado": todos(".cartao").filter((e) => e.scrollWidth > e.clientWidth + 1),
    "diagrama baixo": todos(".diagrama").filter((e) => e.clientHeight < 8 * 22),
    "novo escondido": todos(".novo").filter((e) => caixa(e).top < caixa(e.parentNode).top - 2),
    "atual escondido": atual.filter((e) => caixa(e).top < topo - 2 || caixa(e).bottom > pe + 2),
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


@pytest.mark.parametrize("tecla, dito", [("1", "Você apostou em"), ("2", "Você acertou")])
def test_o_fim_do_capitulo_julga_a_aposta(pagina, tecla, dito):
    abrir(pagina, "capitulo=disputa")
    pagina.teclar(tecla)
    for _ in CAPITULOS[-1].legendas:
        pagina.teclar("PageDown")
    assert dito in textos(pagina, "#legenda")[0]


def test_com_shift_a_seta_anda_um_passo_que_e_lido_com_quem_manda_e_quem_recebe(pagina):
    abrir(pagina, "capitulo=sucesso&passo=4")
    pagina.teclar("ArrowLeft", com_shift=True)
    assert len(textos(pagina, ".passo")) == 3
    assert "De Coordenador para Estoque: preparar" in textos(pagina, "#voz")[0]


def test_um_link_abre_no_passo_com_as_travas_o_codigo_e_o_comando(pagina):
    abrir(pagina, "capitulo=explore&cenario=sucesso&falha=coordenador:log-coordenador&passo=9")
    pagina.avaliar("document.getElementById('ver-codigo').click()")
    assert len(textos(pagina, ".aviso.trava")) == 4
    assert "log.decidir" in textos(pagina, ".codigo .atual")[0]
    assert "--cair-em 9" in "".join(textos(pagina, ".comando"))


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
    assert textos(pagina, ".passo")


def test_a_pagina_funciona_dentro_de_outro_site(pagina, tmp_path):
    site = tmp_path / "site.html"
    site.write_text(f'<iframe srcdoc="{html.escape(PAGINA.read_text("utf-8"))}"></iframe>', "utf-8")
    pagina.abrir(site.as_uri())
    pagina.avaliar("frames[0].focus()")
    for _ in range(2):
        pagina.teclar("ArrowRight")
    assert pagina.avaliar("frames[0].document.querySelectorAll('.passo').length") == 2


def test_um_fragmento_sem_sentido_abre_o_inicio(pagina):
    abrir(pagina, "capitulo=__proto__&passo=x&aposta=length")
    assert textos(pagina, "[aria-current]") == ["Início"]
