"""O que as páginas mandam digitar funciona, e aparece o que elas dizem que aparece.

Cada bloco `sh` é colado num terminal, como faz quem lê. O bloco sem nome que vem depois é o que
aparece nele (`…` vale por qualquer coisa). Na aula há dois terminais, e o último que veio em
**negrito** é o da vez. Também valem "Enter em", "Ctrl-C em" e "troque `isto` por `aquilo`".
"""

import os
import re
import shutil
import subprocess
import sys
import time

import pytest

from conftest import JANELA, RAIZ, Loja, Programa, copiar_projeto, editar, esperar, num_terminal
from rabbitmq import porta_livre

RESPOSTAS = ".gabarito/respostas.md"  # uma cópia sem as pastas escondidas não as tem
CAMINHO = {"PATH": f"{os.path.dirname(sys.executable)}{os.pathsep}{os.environ['PATH']}"}
PAGINAS = {
    pagina: (RAIZ / pagina).read_text("utf-8")
    for pagina in (
        "README.md",
        "monolito/README.md",
        "microsservicos/README.md",
        "tests/aula/README.md",
        "tests/aula/exercicios.md",
        RESPOSTAS,
    )
    if (RAIZ / pagina).exists()
}
DIGITA = re.compile(r"^```sh\n(.*?)\n```$", re.M | re.S)
PECA = re.compile(
    r"^```sh\n(?P<digita>.*?)\n```$|^```\w+\n.*?\n```$|^```\n(?P<mostra>.*?)\n```$"
    r"|Em\s`(?P<arquivo>[^`]+)`,\stroque\s`(?P<certo>[^`]+)`\spor\s`(?P<errado>[^`]+)`"
    r"|(?:(?P<tecla>Ctrl-C|só\sEnter|Enter)\sem\s)?\*\*(?P<terminal>Comandos|Saga)\*\*",
    re.M | re.S,
)


class Terminal(Programa):
    """Um shell na pasta do projeto. lidas: quantas linhas dele já foram lidas."""

    def __init__(self, loja: Loja, nome: str):
        # Em /tmp, um RabbitMQ ligado aqui apaga a pasta dele sem atrapalhar o fim do teste.
        ambiente = loja.ambiente | CAMINHO | {"PS1": "", "TMPDIR": "/tmp"}
        super().__init__(
            [*JANELA, "sh", "-i"],
            loja.dados.with_name(f"terminal {nome}"),
            cwd=loja.raiz,
            env=ambiente,
        )
        loja.programas.append(self)
        self.lidas = 0
        self.largar()  # antes disso, um Ctrl-C mataria o shell

    def largar(self) -> None:
        """Espera o shell responder: o que rodava ali acabou."""
        antes = len(self.linhas)
        esperar(lambda: self.digitar("echo livre") or "livre" in self.linhas[antes:], "o shell")

    def ver(self, esperada: str, com_enter: bool) -> None:
        """Espera uma linha, entre as que ainda não foram lidas. com_enter: tecla Enter até lá."""
        padrao = re.compile(".*".join(map(re.escape, esperada.split("…"))))

        def veio() -> bool:
            for numero, linha in enumerate(self.linhas[self.lidas :], self.lidas + 1):
                if padrao.fullmatch(linha.rstrip()):
                    self.lidas = numero
                    return True
            return com_enter and bool(self.digitar() or time.sleep(0.4))

        esperar(veio, esperada)


def seguir(loja: Loja, texto: str) -> None:
    """Faz tudo o que a aula manda, nos dois terminais, e espera tudo o que ela mostra."""
    terminais = {nome: Terminal(loja, nome) for nome in ("Comandos", "Saga")}
    for peca in PECA.finditer(texto):
        if peca["terminal"]:
            terminal, tecla = terminais[peca["terminal"]], peca["tecla"]
        if peca["tecla"] == "Ctrl-C":
            terminal.digitar("\x03")
            terminal.largar()
        elif peca["tecla"] not in ("Enter", None):  # só um
            terminal.digitar()
        if peca["digita"]:
            terminal.digitar(peca["digita"])
        if peca["arquivo"]:
            editar(loja, peca["arquivo"], peca["certo"], peca["errado"])
        for esperada in (peca["mostra"] or "").splitlines():
            terminal.ver(esperada, com_enter=tecla == "Enter")


def colar(loja: Loja, texto: str) -> str:
    """Roda num shell todos os blocos `sh` do texto e devolve o que aparece."""
    return subprocess.run(
        ["sh", "-c", "\n".join(DIGITA.findall(texto))],
        cwd=loja.raiz,
        env=loja.ambiente | CAMINHO,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        encoding="utf-8",
    ).stdout


@pytest.fixture
def copia(saga):
    """Uma loja numa cópia do projeto, que o teste pode estragar."""
    copiar_projeto(saga)
    if RESPOSTAS in PAGINAS:
        shutil.copytree(RAIZ / ".gabarito", saga.raiz / ".gabarito")
    return saga


@num_terminal
def test_a_tabela_das_mortes_da_2pc(copia):
    vistas = colar(copia, PAGINAS["monolito/README.md"])
    assert re.search("morre aqui\n(.*\n)*.*trava livro\n(.*\n)*.* sem decisão no log", vistas)


def test_cada_programa_no_seu_terminal(copia):
    cada_um, enviar, _ = DIGITA.findall(PAGINAS["microsservicos/README.md"])
    pedidos = [copia.abrir(comando) for comando in cada_um.splitlines()][-1]
    copia.rodar(enviar)
    pedidos.esperar_dizer("pedido.cancelado: CEP fora da área de entrega")


def test_links_das_paginas_levam_a_algum_lugar():
    for pagina, texto in PAGINAS.items():
        for arquivo, titulo in re.findall(r"\]\((?!http)([^)#]*)#?([^)]*)\)", texto):
            destino = (RAIZ / pagina).parent / arquivo if arquivo else RAIZ / pagina
            if arquivo.endswith(RESPOSTAS) and RESPOSTAS not in PAGINAS:
                continue
            assert destino.exists(), (pagina, arquivo)
            titulos = [
                re.sub(r"[^\w -]", "", linha).strip().lower().replace(" ", "-")
                for linha in re.findall("^#+ .*", destino.read_text("utf-8"), re.M)
            ]
            assert not titulo or titulo in titulos, (pagina, titulo)


@num_terminal
@pytest.mark.longo
def test_a_aula_inteira(copia):
    """Num RabbitMQ só dela, que a aula liga e mata."""
    copia.ambiente["RABBITMQ_URL"] = f"amqp://guest:guest@localhost:{porta_livre()}/"
    seguir(copia, PAGINAS["tests/aula/README.md"])


@num_terminal
@pytest.mark.longo
def test_as_imagens_do_readme_sao_o_que_se_ve_hoje(copia):
    colar(copia, "```sh\npython tests/aula/imagem.py\n```")
    for imagem in ("tests/aula/2pc.svg", "tests/aula/saga.svg"):
        assert (copia.raiz / imagem).read_text("utf-8") == (RAIZ / imagem).read_text("utf-8")


@num_terminal
@pytest.mark.longo
def test_sem_solucao_a_conferencia_diz_nao(copia):
    vistas = colar(copia, PAGINAS["tests/aula/exercicios.md"])
    assert vistas.count("não. O que conferi") == 4
    # As pistas do exercício 2 levam à resposta.
    assert "trava livro\n  O log diz: CONFIRMAR" in vistas
    assert re.search("p-1 parou entre Pagamentos(.*\n)*p-2 parou entre Estoque", vistas)


@num_terminal
@pytest.mark.longo
@pytest.mark.skipif(RESPOSTAS not in PAGINAS, reason="esta cópia não tem as respostas")
def test_solucoes(copia):
    for solucao in re.findall("```sh\n.*?```\n\n```\n.*?\n```", PAGINAS[RESPOSTAS], re.S):
        vista = colar(copia, solucao)
        assert solucao.splitlines()[-2].strip("…") in vista, solucao
        copiar_projeto(copia)
