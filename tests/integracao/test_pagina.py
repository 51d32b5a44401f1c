"""lado-a-lado.html está em dia e funciona num navegador de verdade."""

import html
import json
import re

import pytest

from gerar import PAGINA, gerar
from navegador import chromium

pytestmark = pytest.mark.longo

# Este trecho vai no fim de uma cópia da página. Ele age como o leitor e põe no título o que vê.
LEITOR = """<script>
const teclar = (key) => dispatchEvent(new KeyboardEvent("keydown", { key }));
const textos = (loja, seletor) => [...loja.querySelectorAll(seletor)].map((e) => e.innerText);
%s;
document.title = JSON.stringify({
  endereco: location.hash,
  rola: document.documentElement.scrollHeight > innerHeight,
  lojas: [...document.querySelectorAll(".loja")].map((loja) => ({
    passos: textos(loja, ".passo"),
    bancos: textos(loja, ".guarda"),
    avisos: textos(loja, ".aviso.ativo"),
    codigo: textos(loja, ".codigo .atual"),
  })),
});
</script>"""


@pytest.fixture
def ver(tmp_path):
    """ver(fragmento, acoes) abre a página, executa o JavaScript e devolve o que ela mostra."""

    def abrir(fragmento, acoes=""):
        copia = tmp_path / "pagina.html"
        copia.write_text(PAGINA.read_text("utf-8") + LEITOR % acoes, "utf-8")
        dom = chromium(f"{copia.as_uri()}#{fragmento}", "--dump-dom", "--window-size=1366,768")
        return json.loads(html.unescape(re.search("<title>(.*)</title>", dom)[1]))

    return abrir


def test_a_pagina_esta_em_dia_e_e_leve():
    em_dia = PAGINA.read_bytes() == gerar().encode()
    assert em_dia, "a página está velha. Rode: python tests/pagina/gerar.py"
    assert PAGINA.stat().st_size <= 300_000


def test_um_link_abre_no_passo_com_as_travas_e_a_linha_de_codigo(ver):
    do_2pc, _ = ver("cenario=sucesso&falha=coordenador:9&passo=9")["lojas"]
    assert "CONFIRMAR" in do_2pc["passos"][-1] and "log.decidir" in do_2pc["codigo"][0]
    assert do_2pc["avisos"] == ["trava p-1", "trava livro", "trava ana", "trava p-1"]


def test_as_setas_avancam_e_recuam_as_duas_lojas(ver):
    vista = ver(
        "", 'for (const lado of ["Right", "Right", "Right", "Left"]) teclar("Arrow" + lado)'
    )
    assert [len(loja["passos"]) for loja in vista["lojas"]] == [2, 2]
    assert vista["lojas"][1]["avisos"] == ["fila: pedido.criado"]
    assert vista == ver(vista["endereco"][1:])


def test_as_duas_lojas_se_encontram_no_veredito(ver):
    clicar = 'document.getElementById("ate-o-veredito").click()'
    do_2pc, da_saga = ver("cenario=sucesso&falha=pagamentos:antes-de-responder", clicar)["lojas"]
    assert "até aqui" in do_2pc["passos"][-1] and "até aqui" in da_saga["passos"][-1]
    assert do_2pc["bancos"] == ["nada", "cancelado", "nada", "nada", "nada"]
    assert da_saga["bancos"] == ["pendente", "2 livros", "R$ 100,00 de ana", "nada"]


def test_a_historia_mais_longa_cabe_na_tela(ver):
    assert not ver("cenario=envio-recusado&falha=estoque:depois-de-responder&passo=999")["rola"]


def test_um_fragmento_sem_sentido_abre_a_primeira_historia(ver):
    assert ver("cenario=__proto__&passo=x")["endereco"] == "#cenario=sucesso&falha=nenhuma&passo=0"
