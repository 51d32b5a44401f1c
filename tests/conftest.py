"""O que os testes usam: uma loja numa pasta só dela e os comandos do projeto, como alguém digita.

Os programas são processos de verdade e morrem como no `kill -9`. O RabbitMQ é o que responde em
RABBITMQ_URL. Se nenhum responder, rabbitmq.py liga um, que morre no fim dos testes.
"""

import copy
import json
import os
import re
import shlex
import shutil
import signal
import sqlite3
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from subprocess import PIPE, STDOUT, Popen

import pytest

RAIZ = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(RAIZ / "microsservicos"), str(RAIZ / "monolito")]

import pika

import rabbitmq
from comum.banco import nome_da_loja

# Os testes param direito com o Ctrl-C, que comum.terminal tirou, e com o SIGTERM, o "parar" do VS Code.
for sinal in signal.SIGINT, signal.SIGTERM:
    signal.signal(sinal, signal.default_int_handler)
os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # cada processo compilaria tudo outra vez
os.environ.pop("LOJA", None)  # cada loja de teste escolhe o próprio nome

IDA = [
    "pedido.criado",
    "estoque.reservado",
    "pagamento.aprovado",
    "envio.despachado",
    "pedido.concluido",
]
SAGAS = {  # cenário: os eventos dele; cada um é causado pelo anterior
    "sucesso": IDA,
    "sem-estoque": [*IDA[:1], "estoque.recusado", "pedido.cancelado"],
    "pagamento-recusado": [*IDA[:2], "pagamento.recusado", "estoque.liberado", "pedido.cancelado"],
    "envio-recusado": [
        *IDA[:3],
        "envio.recusado",
        "pagamento.estornado",
        "estoque.liberado",
        "pedido.cancelado",
    ],
}
PRAZO = 120  # segundos para cada condição; com folga, para que uma máquina lenta não falhe
WINDOWS = os.name == "nt"
so_linux = pytest.mark.skipif(sys.platform != "linux", reason="só o Linux tem o /proc")
num_terminal = pytest.mark.skipif(WINDOWS, reason="usa um terminal de mentira, que só o Unix tem")


def esperar(condicao, que: str) -> None:
    """Espera até `condicao()` valer. que: o nome do que o teste espera."""
    fim = time.monotonic() + PRAZO
    while not condicao():
        assert time.monotonic() < fim, f"em {PRAZO} s não veio: {que}"
        time.sleep(0.02)


def juntos(funcao, *casos) -> list:
    """map(funcao, *casos), mas todos ao mesmo tempo: quase tudo neles é esperar."""
    with ThreadPoolExecutor() as executor:
        return list(executor.map(funcao, *casos))


# --- um programa ---

# Na frente de um comando, faz ele rodar num terminal, como numa janela. Matar isto fecha a janela.
JANELA = [
    sys.executable,
    "-c",
    "import os, pty, signal, sys\n"
    "signal.signal(signal.SIGHUP, signal.SIG_DFL)\n"  # um `nohup pytest` ignora este sinal
    "sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))",
]


class Programa(Popen):
    """Um programa rodando. tela: o arquivo em que fica o que ele diz."""

    def __init__(self, palavras: list, tela: Path, **como):
        self.tela = tela
        with open(tela, "w") as saida:
            super().__init__(
                palavras,
                stdin=PIPE,
                stdout=saida,
                stderr=STDOUT,
                encoding="utf-8",
                start_new_session=True,
                **como,
            )

    @property
    def linhas(self) -> list[str]:
        """O que já apareceu na tela, sem as cores e sem as linhas vazias que um Enter abriu."""
        dito = self.tela.read_text("utf-8", errors="replace")
        return re.sub(r"\n\033\[A|\033\[[\d;]*m", "", dito).splitlines()

    def disse(self, padrao: str) -> int:
        """Quantas linhas têm esta expressão regular."""
        return sum(re.search(padrao, linha) is not None for linha in self.linhas)

    def esperar_dizer(self, padrao: str, vezes: int = 1) -> None:
        esperar(lambda: self.disse(padrao) >= vezes or self.poll() is not None, padrao)
        assert self.disse(padrao) >= vezes, f"acabou, e não disse: {padrao}"

    def digitar(self, palavra: str = "", ate: str = "", vezes: int = 1) -> None:
        """Digita a palavra e Enter, e espera ele dizer `ate`. Num terminal, "\\x03" é o Ctrl-C."""
        self.stdin.write(f"{palavra}\n")
        self.stdin.flush()
        self.esperar_dizer(ate, vezes)

    def matar(self) -> None:
        """Como no `kill -9`, ou no Gerenciador de Tarefas do Windows."""
        self.kill()
        self.wait(PRAZO)


# --- uma loja ---


class Loja:
    """Uma pasta de dados e quem trabalha nela. raiz: a pasta do projeto ou de uma cópia dele."""

    def __init__(self, dados: Path):
        self.dados, self.raiz, self.programas = dados, RAIZ, []
        # TMPDIR mostra quais processos vieram daqui. Um RabbitMQ também cria a pasta dele ali.
        self.ambiente = {
            **os.environ,
            "RABBITMQ_URL": rabbitmq.URL,
            "PYTHONIOENCODING": "utf-8",
            "TMPDIR": str(dados.parent),
            "TERM": "xterm",
        }
        self.maquina: list[str] = []  # o que vem antes de um comando, para ele rodar em outra

    def outra(self, pasta: str) -> "Loja":
        """Outra loja, ao lado desta. As duas fecham juntas."""
        outra = copy.copy(self)
        outra.dados, outra.ambiente = self.dados.with_name(pasta), dict(self.ambiente)
        return outra

    @property
    def nome(self) -> str:
        """O nome da loja no RabbitMQ, desde a última vez que ela abriu."""
        return nome_da_loja(self.dados / "microsservicos")

    def abrir(self, comando: str, ate: str = "", terminal: bool = False) -> Programa:
        """Digita um comando na pasta do projeto, espera ele dizer `ate` e deixa rodando.

        Aceita um comando que um programa imprimiu. Os dos testes vêm sem `python` nem `--dados`.
        """
        palavras = shlex.split(comando.replace("\\", "/").removeprefix("python "))
        if "--dados" not in palavras and "degraus" not in comando:
            palavras += ["--dados", str(self.dados)]
        programa = Programa(
            [*JANELA * terminal, *self.maquina, sys.executable, *palavras],
            self.dados.with_name(f"tela {os.urandom(4).hex()}"),
            cwd=self.raiz,
            env=self.ambiente,
        )
        self.programas.append(programa)
        if ate:
            programa.esperar_dizer(ate)
        return programa

    def rodar(self, comando: str, status: int = 0, entrada: str = "") -> str:
        """Digita um comando, que precisa terminar com este status, e devolve o que ele disse."""
        programa = self.abrir(comando)
        programa.communicate(entrada, PRAZO)
        assert programa.returncode == status, comando
        return "\n".join(programa.linhas) + "\n"

    def ligar(self, *nomes: str) -> list[Programa]:
        """Inicia estes serviços e espera até que estejam ouvindo."""
        opcoes = {"pedidos": "--sem-pedido"}
        return juntos(
            lambda nome: self.abrir(
                f"microsservicos/servico_{nome}.py {opcoes.get(nome, '')}", "ouvindo a fila"
            ),
            nomes,
        )

    def sql(self, banco: str, *comandos: str) -> list[tuple]:
        """Roda SQL num banco, como "monolito/estoque", e devolve as linhas do último comando."""
        with closing(sqlite3.connect(self.dados / f"{banco}.db", isolation_level=None)) as aberto:
            return [aberto.execute(comando).fetchall() for comando in comandos][-1]

    def esperar_fim(self, pedidos: int) -> None:
        """Espera até Pedidos ter esta quantidade de pedidos, todos terminados."""
        esperar(
            lambda: (
                self.sql(
                    "microsservicos/pedidos",
                    "SELECT count(*), sum(estado = 'pendente') FROM pedidos",
                )
                == [(pedidos, 0)]
            ),
            "o fim de todos",
        )

    @contextmanager
    def canal(self):
        """Por onde qualquer outro programa fala com o RabbitMQ."""
        with pika.Connection(pika.URLParameters(self.ambiente["RABBITMQ_URL"])) as conexao:
            yield conexao.channel()

    def mensagens(self, servico: str) -> int:
        """Quantas mensagens esperam na fila de um serviço."""
        with self.canal() as canal:
            return canal.queue_declare(f"{self.nome}.{servico}", passive=True).method.message_count

    def vivos(self, comando: str = "") -> list[int]:
        """Os processos que vieram daqui, até os filhos dos filhos. comando: só os que têm isto."""
        achados = []
        for processo in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):  # acabou agora
                if (
                    f"TMPDIR={self.dados.parent}".encode() in (processo / "environ").read_bytes()
                    and comando.encode() in (processo / "cmdline").read_bytes()
                ):
                    achados.append(int(processo.name))
        return achados

    def fechar(self) -> None:
        while self.programas:
            programa = self.programas.pop()
            programa.matar()
            print(*programa.linhas, sep="\n")  # o pytest só mostra isto se o teste falhou
            for linha in programa.linhas:  # todo console tem estes sinais, e um desenho cabe nele
                raros = {sinal for sinal in linha if not sinal.encode("cp1252", "ignore")}
                assert raros <= set("─│├┤═█░●►◄") and (not raros or len(linha) <= 79)


def pedido(id: str, cliente="ana", produto="livro", quantidade=1, cep="01310-100") -> dict:
    return {
        "id": id,
        "cliente": cliente,
        "cep": cep,
        "itens": [{"produto": produto, "quantidade": quantidade}],
    }


UM_DE_CADA = [{"produto": nome, "quantidade": 1} for nome in ("caneca", "notebook", "livro")]


def em_linhas(*pedidos: dict) -> str:
    """Os pedidos no formato que `--arquivo` lê."""
    return "".join(json.dumps(pedido) + "\n" for pedido in pedidos)


def copiar_projeto(loja: Loja) -> None:
    """Daqui em diante a loja roda uma cópia do projeto, que o teste pode estragar."""
    loja.raiz = loja.dados.with_name("projeto")
    shutil.copytree(
        RAIZ, loja.raiz, dirs_exist_ok=True, ignore=shutil.ignore_patterns("dados*", ".*")
    )


def editar(loja: Loja, arquivo: str, certo: str, errado: str) -> None:
    """Troca um trecho de um arquivo numa cópia do projeto, que a loja passa a rodar."""
    if loja.raiz == RAIZ:
        copiar_projeto(loja)
    texto = (loja.raiz / arquivo).read_text(encoding="utf-8")
    assert texto.count(certo) == 1, f"{arquivo}: {certo!r}"
    (loja.raiz / arquivo).write_text(texto.replace(certo, errado), encoding="utf-8")


def fingir(loja: Loja, outro: str) -> None:
    """Daqui em diante, o Python desta loja roda isto antes de qualquer linha dos programas dela."""
    loja.dados.with_name("sitecustomize.py").write_text(outro, encoding="utf-8")
    loja.ambiente["PYTHONPATH"] = str(loja.dados.parent)


# --- para o pytest ---


def pytest_configure(config):
    config.addinivalue_line("markers", "longo: varreduras, que só rodam com -m longo")
    config.option.markexpr = config.option.markexpr or "not longo"


def pytest_collection_modifyitems(items):
    """Enquanto o RabbitMQ liga, rodam os testes que não precisam dele."""
    items.sort(key=lambda item: "saga" in item.fixturenames)


@pytest.fixture(scope="session", autouse=True)
def no(tmp_path_factory):
    """O RabbitMQ desta rodada. Começa a ligar logo, e só espera quem precisa dele."""
    loja = Loja(tmp_path_factory.mktemp("rabbitmq") / "loja")
    yield loja.abrir("microsservicos/rabbitmq.py")
    loja.fechar()


@pytest.fixture
def loja(tmp_path):
    """Uma loja vazia, numa pasta com o nome que um navegador lhe daria."""
    loja = Loja(tmp_path / "uma loja(1)")
    yield loja
    loja.fechar()


@pytest.fixture
def saga(loja, no):
    """A mesma, com o RabbitMQ de pé."""
    no.esperar_dizer("pronto|usando o que responde")
    yield loja
    loja.fechar()
