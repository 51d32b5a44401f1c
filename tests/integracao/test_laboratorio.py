"""Uma turma com um RabbitMQ só, que digita os comandos como eles estão nas páginas.

São duas seções: "Uma loja em quatro computadores", de LABORATORIO.md, e "O RabbitMQ do professor",
de INSTALACAO.md.

Cada computador é uma cópia do projeto, e uma tampa fechada é um processo parado.
"""

import re
import signal
import sys
from contextlib import ExitStack

import pytest
from pika import Connection, URLParameters

from comum.pasta import RAIZ
from mensageria.broker_privado import porta_livre
from programas import PEDIDOS, Maquina, esperar, sucessos
from saga.coreografia import SERVICOS

pytestmark = [pytest.mark.longo, pytest.mark.so_linux]

LABORATORIO = (RAIZ / "tests/aula/LABORATORIO.md").read_text("utf-8")
_, EXPERIMENTO = LABORATORIO.split("## Uma loja em quatro computadores")


def variaveis_do_bash(texto):
    """Devolve {nome: valor}, com o que o único `export` do texto define."""
    (linha,) = re.findall("export .*", texto)
    return dict(re.findall(r"(\w+)=(\S+)", linha))


class Sala:
    """Os computadores de uma aula e os blocos do experimento, que são lidos um depois do outro."""

    def __init__(self, computadores):
        self.computadores = computadores  # {"servidor" ou o nome de um serviço: a máquina dele}
        experimento = EXPERIMENTO.replace("192.168.0.10:5673", f"127.0.0.2:{porta_livre()}")
        self.blocos = iter(re.findall(r"^```\w+\n(.*?)^```", experimento, re.M | re.S))
        self.telas = {}  # com as mesmas chaves, o último programa do terminal de cada um

    def proximo_bloco(self):
        """Devolve as linhas dele."""
        return next(self.blocos).splitlines()

    def digitar(self, quem, comando):
        """Digita um comando no único terminal de um computador, que precisa estar livre."""
        assert quem not in self.telas or self.telas[quem].poll() is not None
        self.telas[quem] = self.computadores[quem].executar(sys.executable, *comando.split()[1:])

    def teclar_ctrl_c(self, quem):
        """Encerra o programa desse terminal, que ainda precisa estar rodando."""
        programa = self.telas[quem]
        assert programa.poll() is None, programa.tela
        programa.send_signal(signal.SIGINT)
        programa.wait()

    def procurar(self, quem, linha):
        """Espera esta linha do experimento aparecer na tela de um computador."""
        esperar(lambda: self.telas[quem].linhas_como(linha), linha)

    def conferir(self, *nomes):
        """O próximo bloco tem uma linha da tela de cada um destes. Espera cada uma aparecer."""
        for quem, linha in zip(nomes, self.proximo_bloco(), strict=True):
            self.procurar(quem, linha)

    def ligar_tudo(self):
        """Define as variáveis, liga o RabbitMQ e os serviços e espera o primeiro pedido."""
        no_bash, _ = self.proximo_bloco()
        for computador in self.computadores.values():
            computador.ambiente |= variaveis_do_bash(no_bash)
        self.digitar("servidor", *self.proximo_bloco())
        for linha in self.proximo_bloco():
            self.procurar("servidor", linha)
        esperadas = {}
        for nome in SERVICOS:
            self.digitar(nome, *self.proximo_bloco())
            (esperadas[nome],) = self.proximo_bloco()
        for nome, linha in esperadas.items():
            self.procurar(nome, linha)

    def pedir_com_a_tampa_fechada(self):
        """Para o processo de Pagamentos, manda o segundo pedido e vê até onde ele chega."""
        self.telas["pagamentos"].send_signal(signal.SIGSTOP)
        self.teclar_ctrl_c("pedidos")
        self.digitar("pedidos", *self.proximo_bloco())
        self.conferir("pedidos")
        self.conferir("pedidos", "estoque")
        assert not self.telas["envio"].linhas_com("p-2")

    def abrir_a_tampa(self):
        """Deixa Pagamentos continuar e espera o fim do segundo pedido."""
        self.telas["pagamentos"].send_signal(signal.SIGCONT)
        self.conferir("pagamentos", "envio", "pedidos")

    def olhar_os_bancos(self):
        """Em cada grupo, encerra o serviço e digita o último comando do experimento."""
        (comando,) = self.proximo_bloco()
        for nome in SERVICOS:
            self.teclar_ctrl_c(nome)
            self.digitar(nome, comando)
        self.conferir(*SERVICOS)
        assert list(self.blocos) == []

    def ir_embora(self):
        """Tecla Ctrl-C em cada terminal."""
        for quem in self.telas:
            self.teclar_ctrl_c(quem)


@pytest.fixture
def computador(tmp_path):
    """computador(dono) devolve uma máquina nova, com a sua cópia do projeto."""

    def ligar(dono):
        (tmp_path / dono).mkdir()
        maquina = ligadas.enter_context(Maquina(tmp_path / dono))
        maquina.copiar_projeto()
        maquina.dados = maquina.projeto / "dados"  # os comandos das páginas não têm --dados
        return maquina

    with ExitStack() as ligadas:
        yield ligar
    for tela in sorted(tmp_path.glob("*/tela *")):
        print(tela, tela.read_text("utf-8"), sep="\n")  # o pytest só mostra isto se o teste falhou


@pytest.fixture
def sala(computador):
    """Uma sala em que o primeiro pedido já terminou."""
    sala = Sala({nome: computador(nome) for nome in ["servidor", *SERVICOS]})
    sala.ligar_tudo()
    return sala


def esperar_o_rabbitmq_desistir_de_pagamentos(sala):
    """Numa aula, a tampa fica fechada por mais que o meio minuto que o RabbitMQ espera."""
    ambiente = sala.computadores["servidor"].ambiente
    with Connection(URLParameters(ambiente["RABBITMQ_URL"])) as conexao:
        canal, fila = conexao.channel(), f"{ambiente['LOJA']}.pagamentos"
        esperar(
            lambda: canal.queue_declare(fila, passive=True).method.consumer_count == 0,
            "a desistência do RabbitMQ",
            pausa=0.5,
        )


def test_o_experimento_mostra_o_que_o_plano_diz(sala):
    sala.pedir_com_a_tampa_fechada()
    esperar_o_rabbitmq_desistir_de_pagamentos(sala)
    sala.abrir_a_tampa()
    sala.olhar_os_bancos()


def test_na_segunda_semana_com_pedidos_em_outro_computador_bruno_e_recusado(sala, computador):
    sala.pedir_com_a_tampa_fechada()
    sala.abrir_a_tampa()
    sala.ir_embora()

    segunda = Sala(sala.computadores | {"pedidos": computador("outro")})  # com a mesma LOJA
    segunda.ligar_tudo()
    segunda.teclar_ctrl_c("pedidos")
    segunda.digitar("pedidos", f"python {PEDIDOS} --cenario pagamento-recusado")
    segunda.telas["pedidos"].esperar_linha("^p-2.*3 publica")
    assert segunda.telas["pedidos"].linhas_com("^p-2.*pedido.cancelado: saldo insuficiente")


# --- o RabbitMQ do professor ---


@pytest.fixture
def secao_do_professor():
    """O texto dessa seção, com um endereço desta máquina no lugar do exemplo."""
    instalacao = (RAIZ / "microsservicos/INSTALACAO.md").read_text("utf-8")
    (secao,) = re.findall(r"^## O RabbitMQ do professor$(.*?)^## ", instalacao, re.M | re.S)
    return secao.replace("192.168.0.10:5673", f"127.0.0.2:{porta_livre()}")


def test_a_linha_do_powershell_define_o_mesmo_que_a_do_bash(secao_do_professor):
    no_powershell = dict(re.findall(r'\$env:(\w+) = "(.*?)"', secao_do_professor))
    assert no_powershell == variaveis_do_bash(secao_do_professor)


def test_no_rabbitmq_do_professor_cada_aluno_tem_a_sua_loja(computador, secao_do_professor):
    ligar, limpar, lancar = re.findall(r"`python (\S+\.py.*?)`", secao_do_professor)
    (deu_certo,) = re.findall("Deu certo se aparecer `(.*?)`", secao_do_professor)
    professor = computador("professor")
    alunos = [computador("davi"), computador("eva")]
    for maquina in professor, *alunos:
        maquina.ambiente |= variaveis_do_bash(secao_do_professor)

    professor.executar(sys.executable, *ligar.split()).esperar_linha("rabbitmq: pronto")
    filas = set()
    for aluno in alunos:  # a loja de Davi continua rodando enquanto Eva compra
        aluno.terminar(aluno.executar(sys.executable, *limpar.split()))
        lancador = aluno.executar(sys.executable, *lancar.split())
        lancador.esperar_linha("usando o que responde em 127.0.0.2:")
        lancador.esperar_linha(deu_certo)
        filas.update(re.findall(r"loja-\w+\.envio", lancador.tela))

    assert len(filas) == 2
    assert [aluno.vendas() for aluno in alunos] == [sucessos(1), sucessos(1)]
