"""A página num Chromium de verdade, comandado pelo teclado e pelo mouse."""

import base64
import html
import re
from itertools import chain, cycle
from types import SimpleNamespace

import pytest

from capitulos import CAPITULOS, DISPUTA, QUEDA
from e_se import casos
from gerar import PAGINA
from navegador import abrir_navegador
from programas import esperar, exigir_nesta_ordem

pytestmark = [pytest.mark.longo, pytest.mark.so_linux]

NOTEBOOK, PROJETOR, CELULAR = (1366, 700), (1024, 768), (390, 844)
PARA_A_FRENTE = ["ArrowRight", " ", "PageDown", "ArrowDown"]
FORA_DA_JANELA = """todos("nav a, .atual :is(svg, label, table, .nota, .legenda, .razao)")
.filter((e) => {
  const { left, right, bottom } = e.getBoundingClientRect(), pe = um("footer").offsetTop;
  return e.checkVisibility() && (left < 0 || right > innerWidth || bottom > pe);
}).map((e) => e.outerHTML.slice(0, 80))"""


@pytest.fixture(scope="module")
def chromium():
    with abrir_navegador() as navegador:
        yield navegador


@pytest.fixture
def pagina(chromium):
    """O navegador. No fim, confere que o JavaScript não teve nenhum erro."""
    chromium.erros.clear()
    chromium.imitar("prefers-reduced-motion", "reduce")
    yield chromium
    assert chromium.erros == []


def abrir(pagina, fragmento="", tamanho=NOTEBOOK):
    pagina.abrir(f"{PAGINA.as_uri()}#{fragmento}", *tamanho)


def recarregar(pagina):
    pagina.abrir(pagina.avaliar("location.href"))


def teclar(pagina, *teclas):
    for tecla in teclas:
        pagina.teclar(tecla)


def texto(pagina, seletor):
    return pagina.avaliar(f"um('{seletor}').innerText")


def caixa(pagina, seletor):
    return pagina.avaliar(f"um('{seletor}').getBoundingClientRect().toJSON()")


def percorrer(pagina):
    """Avança até o fim, com uma tecla diferente a cada vez, e devolve o endereço de cada parada."""
    vistos = []
    for tecla in cycle(PARA_A_FRENTE):
        if (endereco := pagina.avaliar("location.hash")) in vistos:
            return
        vistos.append(endereco)
        yield endereco
        pagina.teclar(tecla)


# --- o roteiro ---


@pytest.fixture(scope="module", params=[NOTEBOOK, PROJETOR, CELULAR], ids=str)
def roteiro(chromium, request):
    """Vai da capa ao fim, uma vez em cada tamanho, e devolve o que viu em cada parada."""
    chromium.erros.clear()
    chromium.imitar("prefers-reduced-motion", "reduce")
    abrir(chromium, "apostas=0000000000112", request.param)  # erra as situações
    paradas = [
        SimpleNamespace(
            endereco=endereco,
            fora_da_janela=chromium.avaliar(FORA_DA_JANELA),
            sem_desenho=chromium.avaliar("todos('.atual use:not([href])').length"),
        )
        for endereco in percorrer(chromium)
    ]
    assert chromium.erros == []
    return paradas


def test_o_teclado_passa_por_todas_as_paradas(roteiro):
    enderecos = [parada.endereco for parada in roteiro]
    for capitulo in CAPITULOS:  # a aposta, as legendas e a resposta
        assert "".join(enderecos).count(f"={capitulo.id}&") == len(capitulo.legendas) + 2
    assert "capitulo=explore" in enderecos[-1]


def test_cada_parada_cabe_na_janela(roteiro):
    assert [parada for parada in roteiro if parada.fora_da_janela] == []


def test_cada_parada_monta_os_seus_desenhos(roteiro):
    assert [parada for parada in roteiro if parada.sem_desenho] == []


def test_uma_tecla_toca_os_passos_e_outra_pula_para_o_fim_deles(pagina):
    abrir(pagina, "capitulo=sucesso")
    pagina.imitar("prefers-reduced-motion", "no-preference")
    pagina.avaliar("setTimeout = () => 1")  # o primeiro quadro não acaba
    for passo in ["0", "4"]:
        pagina.teclar("ArrowRight")
        assert pagina.avaliar("um('.atual .lado').style.getPropertyValue('--t')") == passo


def test_um_passo_do_filme_dura_ate_um_segundo(pagina):
    abrir(pagina, "capitulo=sucesso")
    pagina.imitar("prefers-reduced-motion", "no-preference")
    pagina.avaliar("setTimeout = (_, ms) => window.espera = ms")
    pagina.teclar("ArrowRight")
    assert pagina.avaliar("espera") <= 1000


def test_com_shift_a_frase_do_passo_toma_o_lugar_da_legenda(pagina):
    abrir(pagina, "capitulo=sucesso&passo=4")
    pagina.teclar("ArrowLeft", com_shift=True)
    frase = "O coordenador manda Pedidos confirmar."
    assert texto(pagina, ".atual .legenda") == texto(pagina, "#voz") == frase


def test_voltar_leva_ao_capitulo_anterior(pagina):
    abrir(pagina, "capitulo=problema&passo=999")
    teclar(pagina, *["ArrowRight"] * 3)
    pagina.avaliar("history.back()")
    esperar(lambda: texto(pagina, "[aria-current]") == "1 O problema", "o capítulo 1")


@pytest.mark.parametrize("tecla, passo", [("PageDown", 2), ("ArrowDown", 2), ("ArrowUp", 0)])
def test_depois_de_um_clique_na_lista_um_passador_anda_sem_trocar_o_caso(pagina, tecla, passo):
    abrir(pagina, "capitulo=explore&passo=1&caso=coordenador-4")
    pagina.clicar("[for=caso]")  # dá o foco à lista, sem abri-la
    pagina.teclar(tecla)
    assert pagina.avaliar("location.hash").endswith(f"passo={passo}&caso=coordenador-4")


def test_a_pagina_funciona_dentro_de_outro_site(pagina, tmp_path):
    site = tmp_path / "site.html"
    site.write_text(f'<iframe srcdoc="{html.escape(PAGINA.read_text("utf-8"))}"></iframe>', "utf-8")
    pagina.abrir(site.as_uri())
    pagina.avaliar("frames[0].focus()")
    teclar(pagina, "ArrowRight", "ArrowRight")
    assert pagina.avaliar("frames[0].progresso.innerText") == "2 de 6"


def test_um_fragmento_sem_sentido_abre_o_inicio(pagina):
    abrir(pagina, "capitulo=__proto__&passo=x&apostas=length&caso=x")
    assert texto(pagina, "[aria-current]") == "Início"


# --- as apostas dos capítulos ---


@pytest.mark.parametrize("tecla, dito", [("1", "Você apostou: Nas duas"), ("2", "Você acertou")])
def test_a_aposta_e_julgada_na_resposta(pagina, tecla, dito):
    abrir(pagina, "capitulo=disputa")
    teclar(pagina, tecla, *["PageDown"] * (len(DISPUTA.legendas) + 1))
    assert dito in texto(pagina, "#voz")


@pytest.mark.parametrize("tecla, acertos", [("1", 0), ("2", 1)])
def test_a_aposta_conta_mesmo_depois_de_recarregar(pagina, tecla, acertos):
    abrir(pagina, "capitulo=disputa")
    pagina.teclar(tecla)
    recarregar(pagina)
    assert f"{acertos} de 1" in texto(pagina, "#acertos")


def test_as_apostas_de_uma_turma_sao_limpas_e_voltar_nao_as_traz(pagina):
    abrir(pagina, "capitulo=disputa&apostas=1111111111111")
    pagina.avaliar("um('nav a').click(); um('#limpar').click(); history.back()")
    esperar(lambda: "Disputa" in texto(pagina, "[aria-current]"), "a volta")
    assert pagina.avaliar("todos('input:checked, output:not(:empty)').length") == 0
    assert "apostas" not in pagina.avaliar("location.hash")


# --- as três situações. Na primeira, a certa é a 2, o 2PC ---

PRIMEIRA_SITUACAO = "capitulo=resumo&passo=2"


def marcadas(pagina):
    """Devolve o texto de cada opção marcada na página inteira, depois do número dela."""
    return pagina.avaliar("todos('label:has(:checked)').map((opcao) => opcao.textContent)")


@pytest.mark.parametrize("tecla", PARA_A_FRENTE)
def test_sem_escolha_avancar_mostra_so_a_resposta_desta_situacao(pagina, tecla):
    abrir(pagina, PRIMEIRA_SITUACAO)
    assert "A empresa controla" not in texto(pagina, "main")
    pagina.teclar(tecla)
    tela = texto(pagina, "main")
    assert "2PC. A empresa controla" in tela
    assert "viagem" not in tela and marcadas(pagina) == []


@pytest.mark.parametrize("onde", [".atual", "#voz"])
@pytest.mark.parametrize("aposta", ["", "2", "3"], ids=["nenhuma", "certa", "errada"])
def test_a_resposta_da_as_tres_razoes_e_comeca_pela_certa(pagina, aposta, onde):
    abrir(pagina, PRIMEIRA_SITUACAO)
    teclar(pagina, *aposta, "PageDown")
    razoes = "2PC. A empresa controla", "Um COMMIT só? Melhor não.", "Saga? Melhor não."
    exigir_nesta_ordem(texto(pagina, onde), *razoes)


@pytest.mark.parametrize("onde", [".atual", "#voz"])
def test_uma_escolha_errada_e_lembrada(pagina, onde):
    abrir(pagina, PRIMEIRA_SITUACAO)
    teclar(pagina, "3", "PageDown")
    assert "Você apostou: Saga" in texto(pagina, onde)


def test_um_segundo_algarismo_corrige_a_mesma_situacao(pagina):
    abrir(pagina, PRIMEIRA_SITUACAO)
    teclar(pagina, "1", "3")
    assert marcadas(pagina) == ["3Saga"]


def test_depois_de_um_clique_um_algarismo_vai_para_a_situacao_que_esta_na_tela(pagina):
    abrir(pagina, PRIMEIRA_SITUACAO)
    pagina.clicar(".atual label")
    teclar(pagina, "PageDown", "PageDown", "3")
    assert marcadas(pagina) == ["1Um COMMIT só", "3Saga"]


def test_o_espaco_nao_desfaz_o_algarismo_que_corrigiu_um_clique(pagina):
    abrir(pagina, PRIMEIRA_SITUACAO)
    pagina.clicar(".atual label")
    teclar(pagina, "2", " ")
    assert "Você acertou" in texto(pagina, ".atual")


def test_as_situacoes_nao_contam_entre_as_apostas_dos_capitulos(pagina):
    abrir(pagina, "capitulo=resumo&apostas=0000000002231")
    assert len(marcadas(pagina)) == 4
    assert texto(pagina, "#acertos").lower().endswith("você acertou 1 de 1")


# --- o Tab e o foco ---


def tab_ate(pagina, seletor):
    """Tecla Tab até o foco chegar a um elemento com este seletor."""
    for _ in range(30):
        pagina.teclar("Tab")
        if pagina.avaliar(f"document.activeElement.matches('{seletor}')"):
            return
    pytest.fail(f"o Tab não chega a {seletor}")


def onde_esta(pagina):
    """Devolve o endereço da parada, sem as apostas."""
    return pagina.avaliar("location.hash").removeprefix("#").partition("&apostas")[0]


def test_a_capa_diz_que_um_algarismo_aposta(pagina):
    abrir(pagina)
    assert "Aposte com um clique ou teclando 1, 2, 3 ou 4" in texto(pagina, ".atual")


@pytest.mark.parametrize(
    "parada, setas, opcao",
    [
        ("capitulo=disputa&passo=0", ["ArrowDown"], "2Só no 2PC"),
        (PRIMEIRA_SITUACAO, ["ArrowDown", "ArrowDown"], "3Saga"),
        (PRIMEIRA_SITUACAO, ["ArrowDown", "ArrowUp"], "1Um COMMIT só"),
        ("capitulo=disputa&passo=0", ["ArrowRight"], "2Só no 2PC"),
        (PRIMEIRA_SITUACAO, ["ArrowRight", "ArrowLeft"], "1Um COMMIT só"),
    ],
)
def test_quem_chega_a_uma_aposta_pelo_tab_escolhe_com_as_setas(pagina, parada, setas, opcao):
    abrir(pagina, parada)
    tab_ate(pagina, "input")
    teclar(pagina, *setas)
    assert (onde_esta(pagina), marcadas(pagina)) == (parada, [opcao])


@pytest.mark.parametrize("seta, caso", [("ArrowDown", 6), ("ArrowUp", 2)])
@pytest.mark.parametrize("antes", [[], ["ArrowRight"]], ids=["logo", "na-parada-seguinte"])
def test_quem_chega_a_lista_pelo_tab_escolhe_com_as_setas(pagina, antes, seta, caso):
    abrir(pagina, "capitulo=explore&caso=coordenador-4")
    tab_ate(pagina, "select")
    teclar(pagina, *antes, seta)
    assert onde_esta(pagina) == f"capitulo=explore&passo=0&caso=coordenador-{caso}"


NUMA_APOSTA = "capitulo=resumo&passo={}", 2, "input"
NA_LISTA = "capitulo=explore&passo={}&caso=coordenador-4", 1, "select"


@pytest.mark.parametrize(
    "parada, passo, foco, tecla, sentido",
    [
        (*NUMA_APOSTA, "PageDown", 1),
        (*NUMA_APOSTA, "PageUp", -1),
        (*NA_LISTA, "PageDown", 1),
        (*NA_LISTA, "PageUp", -1),
        (*NA_LISTA, "ArrowRight", 1),
        (*NA_LISTA, "ArrowLeft", -1),
    ],
)
def test_as_outras_teclas_viram_a_pagina_mesmo_depois_do_tab(
    pagina, parada, passo, foco, tecla, sentido
):
    abrir(pagina, parada.format(passo))
    tab_ate(pagina, foco)
    pagina.teclar(tecla)
    assert (onde_esta(pagina), marcadas(pagina)) == (parada.format(passo + sentido), [])


def test_fora_da_aposta_a_seta_para_baixo_volta_a_avancar(pagina):
    abrir(pagina, PRIMEIRA_SITUACAO)
    tab_ate(pagina, "input")
    teclar(pagina, "PageDown", "ArrowDown", "ArrowDown")
    assert (onde_esta(pagina), marcadas(pagina)) == ("capitulo=resumo&passo=5", [])


@pytest.mark.parametrize("antes", [[], ["Tab"]], ids=["so-o-mouse", "ja-usou-o-tab"])
@pytest.mark.parametrize("seta", ["ArrowDown", "ArrowRight"])
def test_depois_de_um_clique_numa_opcao_a_seta_avanca(pagina, antes, seta):
    abrir(pagina, PRIMEIRA_SITUACAO)
    teclar(pagina, *antes)
    pagina.clicar(".atual label")
    pagina.teclar(seta)
    assert (onde_esta(pagina), marcadas(pagina)) == ("capitulo=resumo&passo=3", ["1Um COMMIT só"])


@pytest.mark.parametrize("seta", ["ArrowDown", "ArrowRight"])
def test_depois_de_um_algarismo_a_seta_avanca_mesmo_para_quem_veio_pelo_tab(pagina, seta):
    abrir(pagina, PRIMEIRA_SITUACAO)
    tab_ate(pagina, "input")
    teclar(pagina, "3", seta)
    assert (onde_esta(pagina), marcadas(pagina)) == ("capitulo=resumo&passo=3", ["3Saga"])


@pytest.mark.parametrize("foco", ['[href$="=queda"]', "#recuar"])
def test_um_enter_nao_aciona_o_que_ficou_paradas_atras(pagina, foco):
    abrir(pagina, "capitulo=queda&passo=1")
    tab_ate(pagina, foco)
    teclar(pagina, "Enter", *["ArrowRight"] * (len(QUEDA.legendas) + 2), "3", "Enter")
    assert onde_esta(pagina) == "capitulo=depois-do-sim&passo=0"


def test_depois_do_voltar_do_navegador_um_enter_nao_aciona_a_aba(pagina):
    abrir(pagina, "capitulo=problema")
    tab_ate(pagina, '[href$="=queda"]')
    pagina.teclar("Enter")
    pagina.avaliar("history.back()")
    esperar(lambda: texto(pagina, "[aria-current]") == "1 O problema", "o capítulo 1")
    pagina.teclar("Enter")
    assert onde_esta(pagina) == "capitulo=problema&passo=0"


def test_quem_anda_pelo_botao_continua_com_o_foco_nele(pagina):
    abrir(pagina, "capitulo=sucesso")
    tab_ate(pagina, "#avancar")
    teclar(pagina, "Enter", "Enter", " ")
    assert onde_esta(pagina) == "capitulo=sucesso&passo=3"


@pytest.mark.parametrize(
    "parada, botao, herdeiro",
    [
        ("capitulo=explore&passo=1&caso=coordenador-4", "#avancar", "caso"),
        ("capitulo=problema", "#recuar", "avancar"),
        ("capitulo=sucesso&passo=1&quadro=0", "#passo-atras", "avancar"),
    ],
)
def test_um_botao_que_some_passa_o_foco_adiante(pagina, parada, botao, herdeiro):
    abrir(pagina, parada)
    tab_ate(pagina, botao)
    pagina.teclar("Enter")
    assert pagina.avaliar("document.activeElement.id") == herdeiro


def test_quem_chega_ao_fim_de_um_caso_pela_seta_nao_troca_de_caso_com_ela(pagina):
    abrir(pagina, "capitulo=explore&passo=1&caso=coordenador-4")
    tab_ate(pagina, "#avancar")
    teclar(pagina, "ArrowDown", "ArrowDown")
    assert onde_esta(pagina) == "capitulo=explore&passo=2&caso=coordenador-4"


# --- o tamanho da janela ---


def test_no_projetor_nenhum_caso_de_e_se_precisa_rolar(pagina):
    abrir(pagina, "", PROJETOR)
    for caso in chain(*casos().values()):
        pagina.avaliar(f"abrir('#capitulo=explore&caso={caso.id}')")
        for endereco in percorrer(pagina):
            assert pagina.avaliar("document.documentElement.scrollHeight") == PROJETOR[1], endereco


def test_no_projetor_o_placar_desce_e_o_palco_ocupa_a_largura(pagina):
    abrir(pagina, "capitulo=sucesso&passo=1", PROJETOR)
    palco, placar = caixa(pagina, ".atual .largo"), caixa(pagina, ".atual .tira")
    assert placar["top"] >= palco["bottom"] and palco["width"] > 0.95 * PROJETOR[0]


def test_no_celular_toda_aba_tem_um_nome_ou_um_numero(pagina):
    abrir(pagina, "", CELULAR)
    assert "" not in pagina.avaliar("todos('nav a').map((aba) => aba.innerText)")


def test_no_celular_o_nome_de_cada_caso_aparece_inteiro(pagina):
    abrir(pagina, "", CELULAR)
    nome = "um('#nome-do-caso')"
    cabe = f"{nome}.checkVisibility() && {nome}.scrollWidth <= {nome}.clientWidth"
    for caso in chain(*casos().values()):
        pagina.avaliar(f"abrir('#capitulo=explore&caso={caso.id}')")
        assert texto(pagina, "#nome-do-caso") == caso.texto and pagina.avaliar(cabe)


PARTIDOS = """(padrao) => {  // os trechos da parada que casam com o padrão e ocupam duas linhas
  const textos = document.createTreeWalker(um(".atual"), NodeFilter.SHOW_TEXT), partidos = [];
  while (textos.nextNode()) {
    for (const { 0: achado, index } of textos.currentNode.data.matchAll(padrao)) {
      const trecho = new Range();
      trecho.setStart(textos.currentNode, index);
      trecho.setEnd(textos.currentNode, index + achado.length);
      if (trecho.getClientRects().length > 1) partidos.push(achado);
    }
  }
  return partidos;
}"""


@pytest.mark.parametrize(
    "parada, padrao",
    [
        pytest.param("capitulo=sucesso", r"fase\s\d", id="fase-1"),
        pytest.param("capitulo=bloqueio&passo=999", r"--[\w-]+", id="opcao-de-um-comando"),
    ],
)
def test_o_que_se_le_junto_nao_muda_de_linha_em_nenhuma_largura(pagina, parada, padrao):
    abrir(pagina, parada)
    pagina.avaliar("abrirAsDobras(true)")
    assert re.search(padrao, texto(pagina, ".atual"))
    for largura in range(320, 1300, 20):
        pagina.avaliar(f"um('main').style.width = '{largura}px'")
        assert pagina.avaliar(f"({PARTIDOS})(/{padrao}/g)") == [], largura


# --- o leitor de tela, os desenhos e o papel ---


def test_um_leitor_de_tela_ouve_o_placar(pagina):
    abrir(pagina, "capitulo=sucesso&passo=4")
    assert "2PC: Venda feita; Ana pagou R$\xa0100,00" in texto(pagina, "#voz")


def test_um_leitor_de_tela_nao_acha_o_que_esta_fora_de_cena(pagina):
    abrir(pagina, "capitulo=sucesso&passo=4")  # o 2PC, que não tem eventos
    assert "pedido.criado" not in str(pagina.pedir("Accessibility.getFullAXTree"))


def test_ao_abrir_a_pagina_quase_nenhum_desenho_e_montado(pagina):
    abrir(pagina, "capitulo=explore&caso=coordenador-4")
    assert pagina.avaliar("""todos("use[href^='#d']").length / todos("use").length""") < 0.2


@pytest.fixture(scope="module")
def papel(chromium):
    """Imprime a página em A4, a partir de um caso de "E se…?", e devolve o que saiu."""
    chromium.erros.clear()
    abrir(chromium, "capitulo=explore&caso=coordenador-4")
    pdf = base64.b64decode(chromium.pedir("Page.printToPDF", paperHeight=11.69)["data"])
    chromium.pedir("Emulation.setEmulatedMedia", media="print")
    assert chromium.erros == []
    escondidas = "todos('section, .razao').filter((parte) => !parte.checkVisibility()).length"
    return SimpleNamespace(
        folhas=pdf.count(b"/Type /Page\n"),
        escondidas=chromium.avaliar(escondidas),
        sem_desenho=chromium.avaliar("todos('main use:not([href])').length"),
    )


def test_o_papel_tem_tudo_ate_o_caso_escolhido(papel):
    assert (papel.escondidas, papel.sem_desenho) == (0, 0)


def test_no_papel_um_capitulo_ocupa_umas_duas_folhas(papel):
    assert 1.5 <= papel.folhas / len(CAPITULOS) <= 2.6
