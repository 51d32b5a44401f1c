"""Inicia Pedidos, Estoque, Pagamentos e Envio, nesta ordem, e reinicia quem morrer.

Não participa da saga, que é coreografada: só digita por você os comandos de seis terminais e, se um
programa morre, digita de novo o dele. Roda até um Ctrl-C, que mostra o veredito e encerra tudo.
"""

import os
import signal
import subprocess
import sys
import time
from argparse import Namespace
from contextlib import suppress
from pathlib import Path
from queue import SimpleQueue

sys.path.insert(0, str(Path(__file__).resolve().parent / "microsservicos"))

from comum.banco import entrar, ler_todos, ocupar, recomecar
from comum.pedido import CENARIOS, Opcoes
from comum.terminal import RAIZ, comando, dizer, ler_linhas, recusar, variavel
from comum.invariantes import estado, veredito
from coreografia import SERVICOS
from rabbitmq import AMQPError, apagar_filas
from servico import tabelas

# O nome de cada programa: o que digitar para iniciar.
PROGRAMAS = {"rabbitmq": ["rabbitmq.py"], **{nome: [f"servico_{nome}.py"] for nome in SERVICOS}}
PROGRAMAS["pedidos"].append("--sem-pedido")
ENVIAR = ["servico_pedidos.py", "--so-enviar"]
PALAVRAS = f"""Digite um nome para matar o programa e de novo para iniciar:
  {" ".join(PROGRAMAS)}
ou um cenário, para mandar um pedido:
  {" ".join(CENARIOS)} todos
ou veredito, para ver como está tudo. Com --passo, Enter dá o próximo passo."""


def main() -> int:
    """Devolve o status de saída."""
    opcoes = Opcoes(__doc__, com_pedidos=True, com_passo=True)
    opcoes.add_argument("--estado", action="store_true", help="o estado dos quatro bancos, em JSON")
    opcoes.add_argument(
        "--limpar",
        action="store_true",
        help="só volta às linhas iniciais; com LOJA, apaga também as filas dela",
    )
    opcoes.add_argument("--sem-pedido", action="store_true", help="não manda nenhum pedido")
    opcoes.add_argument(
        "--ate-concluir",
        action="store_true",
        help="termina, com o veredito, quando nenhum pedido está esperando",
    )
    escolha = opcoes.parse_args()
    if escolha.estado:
        dizer(estado(ler_todos(escolha.dados / "microsservicos", tabelas())))
        return 0
    if escolha.limpar:
        limpar(escolha.dados)
        return 0
    return Lancador(escolha).escutar()


def limpar(dados: Path) -> None:
    """Volta às linhas iniciais e apaga as filas de uma loja com nome fixo. Se falha, nada muda."""
    pasta, loja = dados / "microsservicos", variavel("LOJA")
    ocupar(pasta)
    while loja:  # com o mesmo nome, os eventos antigos chegariam aos bancos novos
        try:
            apagar_filas(loja)
            break
        except AMQPError as erro:
            if "timed out" not in str(erro):  # um RabbitMQ que dorme volta
                recusar(f"nada foi apagado, porque não consegui apagar as filas de {loja}: {erro}")
            dizer(f"esperando o RabbitMQ: {erro}")
    recomecar(pasta, tabelas())


class Lancador:
    """Mantém os programas rodando e obedece ao que você digita."""

    def __init__(self, escolha: Namespace):
        pasta = escolha.dados / "microsservicos"
        entrar(pasta)
        self.escolha, self.bancos = escolha, ler_todos(pasta, tabelas())
        self.rodando: dict[str, subprocess.Popen] = {}
        self.digitado: SimpleQueue[str | None] = SimpleQueue()
        self.parar = self.falhou = False
        self.acabados_antes = set(
            self.bancos.execute("SELECT pedido FROM pedidos WHERE estado <> 'pendente'")
        )

    def quantos_esperam(self) -> int:
        consulta = "SELECT count(*) FROM pedidos WHERE estado = 'pendente'"
        return self.bancos.execute(consulta).fetchone()[0]

    # --- os programas ---

    def digitar(self, arquivo: str, *opcoes: str, **como) -> subprocess.Popen:
        """Mostra um comando, como você digitaria, e roda. como: os outros parâmetros do Popen."""
        arquivo, dados = f"microsservicos/{arquivo}", self.escolha.dados
        dizer(f"  {comando(arquivo, *opcoes, dados=dados)}")
        palavras = [sys.executable, str(RAIZ / arquivo), *opcoes, "--dados", str(dados)]
        return subprocess.Popen(palavras, **como)

    def iniciar(self, nome: str) -> None:
        """Inicia um programa. A entrada dele é um pipe: se este aqui morre, ele morre junto."""
        passo = ["--passo"] if self.escolha.passo and nome in SERVICOS else []
        self.rodando[nome] = self.digitar(
            *PROGRAMAS[nome],
            *passo,
            stdin=subprocess.PIPE,
            bufsize=0,
            env={**os.environ, "DO_LANCADOR": "sim", "PYTHONUNBUFFERED": "1"},
            # O Ctrl-C do terminal é só para este programa. No Windows, quem diz isso é a segunda.
            start_new_session=True,
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
        )

    def matar(self, nome: str) -> None:
        processo = self.rodando.pop(nome)
        processo.kill()
        processo.wait()

    def vigiar(self) -> None:
        """Quem foi morto de fora volta na hora. Quem parou com um erro espera alguém corrigir."""
        for nome, processo in list(self.rodando.items()):
            status = processo.poll()
            if status is None:
                continue
            del self.rodando[nome]
            if status < 0:  # morto por um sinal; no Windows não há sinais, e quem morre fica morto
                dizer(f"{programa(nome)} morreu e já volta", "vermelho")
                self.iniciar(nome)
            else:
                if self.escolha.ate_concluir:
                    self.parar = self.falhou = True
                dizer(f"{programa(nome)} parou. Corrija o problema e digite {nome}", "vermelho")

    # --- escutar ---

    def escutar(self) -> int:
        """Roda até um Ctrl-C ou, com --ate-concluir, o último pedido. Devolve o status de saída."""
        dizer("Não participo da saga: só digito por você o comando de cada terminal.")
        if not self.escolha.sem_pedido:
            status = self.digitar(*ENVIAR, *opcoes_de_pedido(self.escolha)).wait()
            if status:
                return status
        signal.signal(signal.SIGINT, self.anotar_ctrl_c)
        if self.escolha.passo or not self.escolha.ate_concluir:
            ler_linhas(self.digitado.put)
            dizer(PALAVRAS)
        for nome in PROGRAMAS:
            self.iniciar(nome)
        while not self.parar:
            time.sleep(0.05)
            self.vigiar()
            while not self.digitado.empty():
                self.obedecer(self.digitado.get())
            if self.escolha.ate_concluir and self.quantos_esperam() == 0:
                break
        return self.encerrar()

    def anotar_ctrl_c(self, *_) -> None:
        self.parar = True

    def obedecer(self, palavra: str | None) -> None:
        """Faz o que você digitou. None: a entrada acabou."""
        if palavra is None:
            if self.escolha.passo:  # ninguém mais pode teclar Enter
                self.parar = True
        elif palavra == "":
            for processo in self.rodando.values():
                with suppress(OSError):  # morreu agora
                    processo.stdin.write(b"\n")
        elif palavra in self.rodando:
            self.matar(palavra)
            dizer(f"{programa(palavra)} morreu", "vermelho")
        elif palavra in PROGRAMAS:
            self.iniciar(palavra)
        elif palavra in [*CENARIOS, "todos"]:
            if self.digitar(*ENVIAR, "--cenario", palavra).wait():
                dizer("O pedido não entrou: Pedidos não gravou", "vermelho")
        elif palavra == "veredito":
            self.dizer_veredito()
        else:
            dizer(PALAVRAS)

    def encerrar(self) -> int:
        """Encerra todos, o RabbitMQ por último, e dá o veredito. Devolve o status de saída."""
        if self.parar:
            dizer("")  # depois do ^C que o terminal escreveu
        time.sleep(0.2)  # Pedidos grava o fim um instante antes de desenhar
        for nome in reversed(list(self.rodando)):
            self.matar(nome)
        certo = self.dizer_veredito()
        esperam = self.quantos_esperam()
        if esperam:
            dizer(f"Pedidos esperando: {esperam}. A próxima execução continua com eles.")
        return 0 if certo and not self.falhou else 1

    def dizer_veredito(self) -> bool:
        """Dá o veredito de todos os pedidos, menos os que já tinham terminado antes."""
        linhas = self.bancos.execute("SELECT pedido FROM pedidos ORDER BY rowid")
        ids = [linha[0] for linha in linhas if linha not in self.acabados_antes]
        return veredito(self.bancos, ids, podem_esperar=True)


def programa(nome: str) -> str:
    """Quem morre é rabbitmq.py. O RabbitMQ só morre junto se foi ligado por ele."""
    return "rabbitmq.py" if nome == "rabbitmq" else nome


def opcoes_de_pedido(escolha: Namespace) -> list[str]:
    """As opções de pedido que você deu, prontas para digitar de novo."""
    palavras = []
    for nome in ("cenario", "cliente", "produto", "quantidade", "cep", "pedidos", "arquivo", "id"):
        valor = getattr(escolha, nome)
        if valor is not None:
            palavras += [f"--{nome}", str(valor)]
    return palavras


if __name__ == "__main__":
    sys.exit(main())
