"""Os degraus, como a turma vê, e a busca deles no código de verdade."""

import json
import re
import sys
from importlib import import_module
from pathlib import Path
from types import ModuleType

import pytest

import coordenador
from degraus import ANA, CARLA, Codigo, pior
from comum.pedido import CENARIOS
from conftest import WINDOWS, copiar_projeto, editar, fingir, pedido
from verificador.modelo_2pc import EnsaioDa2PC
from verificador.modelo_saga import EnsaioDaSaga
from servico import Servico

QUEBRAM = {  # pasta: para cada degrau, o que aparece antes da morte, se há uma, e o estrago
    "monolito": [
        ("fazer ──.*►│$", "Pode morrer em qualquer linha: nada se estraga."),
        ("", "Da prateleira saiu 1, Carla pagou R$ 25,00, e nada foi despachado."),
        ("confirmar ──.*►│$", "Ana pagou R$ 0,00, e o pacote partiu."),
        ("CONFIRMAR, forçado ao log", "Pode morrer em qualquer linha: nada se estraga."),
        ("CONFIRMAR, forçado ao log", "Ana pagou R$ 50,00, e nada foi despachado."),
    ],
    "microsservicos": [
        ("reservar", "Da prateleira saíram 2, Ana pagou R$ 0,00, e o pedido espera para sempre."),
        ("reservar", "Da prateleira não saiu nada, Ana pagou R$ 0,00, e o pedido espera"),
        ("reservar", "Ana pediu 2 canecas, e saíram 4 da prateleira: sobram 46, de 50."),
        ("reservar", "Da prateleira saíram 2, Ana pagou R$ 0,00, e o pedido espera para sempre."),
        ("", "Pode morrer em qualquer linha: nada se estraga."),
    ],
}


def cabe(tela: str) -> bool:
    """Diz se o que aparece entre dois Enter cabe num terminal."""
    linhas = tela.splitlines()
    return len(linhas) <= 24 and max(map(len, linhas)) <= 79


@pytest.mark.parametrize("ala", QUEBRAM)
def test_cada_degrau_mostra_a_morte_que_o_estraga(loja, ala):
    fingir(loja, "import sys; sys.modules['pika'] = None")  # basta o Python
    copiar_projeto(loja)
    telas = re.split("(?=^Degrau )", loja.rodar(f"{ala}/degraus.py"), flags=re.M)[1:]
    for tela, (antes, estrago) in zip(telas, QUEBRAM[ala]):
        linhas = tela.splitlines()
        assert cabe(tela) and estrago in tela
        mortes = [n for n, linha in enumerate(linhas) if re.search("● .*morre|morre .*●", linha)]
        assert len(mortes) == bool(antes)
        if mortes:
            assert re.search(antes, linhas[mortes[0] - 1])
            (morreu_em,) = re.findall(r"morre na linha (\d+)", tela)
            assert re.search(f"^ +{morreu_em} ", tela, re.M), "a linha está na tela"
    assert loja.rodar(f"{ala}/degraus.py 5") == telas[4].replace(" (Enter) ", "")
    if not WINDOWS:  # num terminal, a pergunta espera, e a resposta fica ao lado dela
        degrau = loja.abrir(f"{ala}/degraus.py 5", ate="^Preveja: ", terminal=True)
        degrau.digitar("já sei", ate="^Preveja: .*já sei$")
    assert not (loja.raiz / "dados").exists()


@pytest.mark.parametrize(
    "ala, numero, certo, errado",
    [  # a pasta, o degrau, o conserto, sem ele
        ("monolito", 4, 'log.decidir(pedido["id"])', "pass"),
        ("microsservicos", 5, "with transacao(servico.banco):", "if True:"),
    ],
)
def test_sem_o_conserto_o_degrau_se_estraga_de_novo(loja, ala, numero, certo, errado):
    copiar_projeto(loja)
    arquivo = loja.raiz / ala / "degraus.py"
    partes = arquivo.read_text("utf-8").split("\ndef ")  # uma função em cada uma
    assert certo in partes[numero]
    partes[numero] = partes[numero].replace(certo, errado)
    arquivo.write_text("\ndef ".join(partes), "utf-8")
    assert "Pode morrer" not in loja.rodar(f"{ala}/degraus.py {numero}")


def test_um_degrau_que_um_aluno_conserta_diz_que_nada_se_estraga(loja):
    so_as_novas = "    respostas = [nova for nova in respostas if not nova.repete]\n"
    editar(loja, "tests/aula/degraus_saga.py", so_as_novas, "")
    assert "Pode morrer em qualquer linha" in loja.rodar("tests/aula/degraus_saga.py 4")


# --- o sexto: cada linha do código de verdade ---

SEXTO = {
    "monolito": (Codigo(coordenador.conduzir, coordenador.recuperar), EnsaioDa2PC),
    "microsservicos": (
        Codigo(Servico.processar_lote, Servico.responder),
        lambda pedido, *funcoes: EnsaioDaSaga([pedido], *funcoes),
    ),
}


@pytest.mark.parametrize("ala", SEXTO)
def test_cada_linha_das_quatro_funcoes_faz_falta(loja, ala):
    codigo, _ = SEXTO[ala]
    entrada = "".join(f"{linha}\n\n\n" for linha in codigo.comandos)
    dito = loja.rodar(f"{ala}/degraus.py 6", entrada=entrada)
    assert "já estraga algo" not in dito and "Nada se estraga" not in dito
    telas = re.split(r"^Degrau .*\n|acontece\? |só Enter.\) |\(Enter.*?\) ", dito, flags=re.M)
    assert len(telas) == 3 + 3 * len(codigo.comandos) and all(map(cabe, filter(None, telas)))


def test_o_arquivo_que_se_editou_e_ensaiado_antes_da_pergunta(loja):
    editar(loja, "monolito/coordenador.py", '    log.decidir(pedido["id"])\n', "")
    dito = loja.rodar("tests/aula/degraus_2pc.py 6", entrada="\n23 27\n27 36\n\n\n")
    assert re.search("já estraga algo:\n(.*\n)*.* e o pacote partiu.\n.*def conduzir", dito)
    assert "Digite um número da lista" in dito, "estão em blocos diferentes"


@pytest.mark.parametrize(
    "ala, acima, abaixo, estrago",
    [
        (
            "monolito",
            "log.decidir",
            "for participante in reversed(participantes)",
            "o pacote partiu",
        ),
        (
            "microsservicos",
            "fila.publicar",
            "fila.ack",
            "o pedido espera até Pedidos ser reiniciado",
        ),
    ],
)
def test_dois_numeros_trocam_a_ordem(ala, acima, abaixo, estrago):
    codigo, ensaiar = SEXTO[ala]
    linhas = [
        numero
        for texto in (acima, abaixo)
        for numero, linha in codigo.linhas.items()
        if texto in linha
    ]
    _, ensaio, historia = pior(ensaiar, codigo.sem(*linhas))
    assert estrago in ensaio.contar(historia)


# --- a busca, no código de verdade ---


def test_a_2pc_com_uma_morte_antes_de_cada_gravacao_e_outra_vez_ao_recuperar():
    """E com quedas de energia: o que não foi forçado ao disco some."""
    for pedido_da_vez, gravacoes in (ANA, 9), (CARLA, 6):
        historias = [*EnsaioDa2PC(pedido_da_vez).procurar()]
        assert not [historia for historia in historias if historia.quebrada]
        mortes = [[passo.falha for passo in historia.passos] for historia in historias]
        assert mortes.count(["coordenador"]) == gravacoes + 1  # a última, depois de tudo
        assert ["coordenador", "coordenador", "a energia"] in mortes


@pytest.mark.parametrize(
    "arquivo, certo, errado",
    [
        (
            "participante",
            "with transacao(self.banco):",
            "with transacao(self.banco, forcada=False):",
        ),
        ("coordenador", "in reversed(participantes)", "in participantes"),
    ],
)  # Pedidos é o último
def test_defeito_posto_na_2pc_e_achado(loja, arquivo, certo, errado):
    editar(loja, f"monolito/{arquivo}.py", certo, errado)
    assert "o código que está no arquivo já estraga algo" in loja.rodar(
        "tests/aula/degraus_2pc.py 6"
    )


LOTE, PUBLICA = "with transacao(self.banco):", "fila.publicar(respostas)"
DEFEITOS = {  # defeito: (o módulo, {o certo: o errado}, o estrago)
    "evento-repetido-age-outra-vez": ("servico", {"if anotada:": "if False:"}, "python"),
    "cada-gravacao-vale-sozinha": ("servico", {LOTE: "if True:"}, "estoque"),
    "gravacao-que-nao-se-forca": (
        "servico",
        {LOTE: "with transacao(self.banco, forcada=False):"},
        "atomicidade",
    ),
    "ack-antes-da-resposta": ("servico", {PUBLICA: f"fila.ack(eventos); {PUBLICA}"}, "término"),
    "nenhum-ack": ("servico", {"fila.ack(eventos)": "pass"}, "ack"),
    "repetido-sem-resposta": (
        "servico",
        {PUBLICA: "fila.publicar([uma for uma in respostas if not uma.repete])"},
        "término",
    ),
    "respostas-que-se-apagam": (
        "servico_pedidos",
        {
            "return esperam[-1][0]": "servico.banco.execute('DELETE FROM "
            "respostas')\n    return esperam[-1][0]"
        },
        "término",
    ),
    "pedido-gravado-sem-o-seu-evento": (
        "servico_pedidos",
        {"with transacao(servico.banco):": "if True:"},
        "término",
    ),
    "commit-no-meio-da-funcao": (
        "servico_estoque",
        {
            'return "estoque.reservado", pedido': 'banco.commit(); return "estoque.reservado", pedido'
        },
        "python",
    ),
    "compensacao-repoe-o-que-havia": (
        "servico_estoque",
        {"quantidade = quantidade + :quantidade": "quantidade = inicial"},
        "estoque",
    ),
}
SITUACOES = {  # os pedidos: todos os jeitos em que podem terminar
    **{
        nome: ([pedido("p-1", *escolha)], {fim})
        for (nome, escolha), fim in zip(
            CENARIOS.items(),
            [
                "concluido",
                "estoque insuficiente",
                "saldo insuficiente",
                "CEP fora da área de entrega",
            ],
        )
    },
    "ultimo-centavo": ([pedido("p-1", "bruno", "livro", 2)], {"concluido"}),
    # Só há dois notebooks, e o primeiro pedido será recusado no fim da saga.
    "cabem-os-dois": (
        [pedido("p-1", "ana", "notebook", 1, "69900-062"), pedido("p-2", "ana", "notebook")],
        {"CEP fora da área de entrega; concluido"},
    ),
    "ultima-unidade": (
        [pedido("p-1", "ana", "notebook", 2, "69900-062"), pedido("p-2", "ana", "notebook", 2)],
        {
            "CEP fora da área de entrega; concluido",
            "estoque insuficiente; concluido",
            # Ninguém leva os notebooks: um pedido viu a reserva do outro, que logo foi desfeita.
            "CEP fora da área de entrega; estoque insuficiente",
        },
    ),
}


@pytest.mark.parametrize(
    "situacao",
    [
        nome if len(pedidos) == 1 else pytest.param(nome, marks=pytest.mark.longo)
        for nome, (pedidos, _) in SITUACOES.items()
    ],
)
def test_em_toda_ordem_possivel_a_saga_cumpre_o_que_promete(situacao):
    pedidos, fins = SITUACOES[situacao]
    historias = [*EnsaioDaSaga(pedidos).procurar()]
    assert not [historia for historia in historias if historia.quebrada]
    assert fins == {
        "; ".join(
            motivo or estado
            for *_, estado, motivo in json.loads(historia.estado.bancos[0])["pedidos"]
        )
        for historia in historias
        if historia.parada
    }


@pytest.mark.parametrize("defeito", DEFEITOS)
def test_defeito_posto_na_saga_e_achado(defeito, monkeypatch):
    nome, trocas, estrago = DEFEITOS[defeito]
    fonte = Path(import_module(nome).__file__).read_text(encoding="utf-8")
    for certo, errado in trocas.items():
        assert fonte.count(certo) == 1, f"{nome}.py mudou: ponha este defeito de outro jeito"
        fonte = fonte.replace(certo, errado)
    com_defeito = ModuleType(nome)  # só na memória: nenhum arquivo muda
    exec(compile(fonte, nome, "exec"), vars(com_defeito))
    monkeypatch.setitem(sys.modules, nome, com_defeito)
    monkeypatch.delitem(sys.modules, "ensaio_da_saga")  # outro, que use o módulo com defeito
    ensaio = import_module("ensaio_da_saga").EnsaioDaSaga
    pedidos = SITUACOES["cabem-os-dois"][0] if "repoe" in defeito else [ANA]
    assert any(historia.quebrada == estrago for historia in ensaio(pedidos).procurar())
