"""Inicia Pedidos, Estoque, Pagamentos e Envio, nesta ordem, e os mantém rodando.

Este é o lançador. Ele não participa da saga, que é coreografada, e só digita por você os comandos
de cada terminal. Roda até um Ctrl-C ou um Ctrl-D, que encerram tudo e mostram o veredito.

O lançador espera o RabbitMQ responder, mas não espera nenhum serviço ficar pronto. Cada serviço
declara as filas de todos, então um evento pode esperar na fila por quem ainda não começou.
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
from threading import Thread

# Os módulos abaixo estão na pasta dos serviços.
sys.path.insert(0, str(Path(__file__).resolve().parent / "microsservicos"))

import apoio_do_lancador as apoio
from comum.opcoes import LinhaDeComando, palavras_do_pedido
from comum.pasta import RAIZ, Pasta
from comum.pedido import CENARIOS
from comum.terminal import MORTO, configurar_terminal, dizer, ler_linhas, tem_teclado
from saga.ambiente import pasta_da_saga
from saga.coreografia import SERVICOS

PROGRAMAS = {  # o nome que você digita: o arquivo do programa e as opções dele
    "rabbitmq": ["microsservicos/rabbitmq.py"],
    **{nome: [f"microsservicos/servico_{nome}.py"] for nome in SERVICOS},
    # Com --sem-pedido, Pedidos não cria um pedido, mas publica os que GRAVAR deixa no banco.
    "pedidos": ["microsservicos/servico_pedidos.py", "--sem-pedido"],
}
GRAVAR = ["microsservicos/servico_pedidos.py", "--so-gravar"]
DICA = 'Digite "ajuda" para ver como matar um serviço ou comprar. Ctrl-C encerra tudo.'
AJUDA = f"""Digite um nome para matar o programa e de novo para iniciar:
  {" ".join(PROGRAMAS)}
ou um cenário, para mandar um pedido:
  {" ".join(CENARIOS)}
ou veredito, para ver como está tudo. Com --passo, Enter dá o próximo passo.
Ctrl-C encerra tudo."""
NAO_DESLIGA = """Matar rabbitmq.py não desliga um RabbitMQ que o lançador não ligou.
Para matar um RabbitMQ, veja "O RabbitMQ perde tudo", em tests/aula/README.md."""


def main() -> int:
    """Faz o que a linha de comando pede e devolve o status de saída."""
    configurar_terminal()
    opcoes = ler_opcoes()
    pasta = pasta_da_saga(opcoes.dados, esperar=not opcoes.estado)
    if opcoes.estado:
        apoio.mostrar_estado(pasta)
    elif opcoes.limpar:
        apoio.limpar(pasta)
    else:
        apoio.conferir_antes_de_iniciar(opcoes, pasta)
        return Lancador(opcoes, pasta).rodar()
    return 0


class Lancador:
    """Mantém os programas rodando e obedece ao que você digita."""

    def __init__(self, opcoes: Namespace, pasta: Pasta):
        self.opcoes = opcoes
        self.pasta = pasta
        self.relatorio = apoio.Relatorio(pasta)
        self.ja_em_uso = pasta.bancos_em_uso(apoio.ESQUEMAS)  # antes de iniciar qualquer programa
        self.processos: dict[str, subprocess.Popen[bytes]] = {}
        self.ja_iniciados: set[str] = set()
        self.vai_cair: subprocess.Popen[bytes] | None = None  # o que recebeu --falha QUANDO
        # O processo de rabbitmq.py, se ele achou um RabbitMQ que já estava ligado.
        self.achou_um_ligado: subprocess.Popen[bytes] | None = None
        self.digitado: SimpleQueue[str] = SimpleQueue()
        self.parar = False
        self.houve_erro = False
        self.rabbitmq_respondeu = False

    def rodar(self) -> int:
        """Roda até um Ctrl-C ou, com --ate-concluir, o último pedido. Devolve o status de saída."""
        dizer("Sou o lançador: digito os comandos por você e não participo da saga.")

        # 1. Gravar um pedido no banco de Pedidos. Quem o publica é esse serviço, no passo 3.
        if not self.opcoes.sem_pedido:
            dizer("Faço a compra. Por enquanto, Pedidos só a grava no banco dele:")
            palavras = palavras_do_pedido(self.opcoes)
            status = self.gravar(palavras, com_pipe=self.opcoes.arquivo is None)
            if status != 0:
                return status

        try:
            self.ouvir_o_teclado()

            # 2. Iniciar o RabbitMQ e esperar por ele. Antes disso, os serviços só reclamariam.
            dizer("Procuro o RabbitMQ, que guarda as filas (Ctrl-C encerra):")
            self.mostrar_e_iniciar("rabbitmq")
            while not self.rabbitmq_respondeu and not self.acabou():
                self.vigiar_e_obedecer()

            # 3. Iniciar Pedidos, Estoque, Pagamentos e Envio, nesta ordem.
            if not self.acabou():
                self.iniciar_servicos()
            else:  # mesmo sem iniciar os serviços, o lançador dá este aviso
                apoio.avisar_dos_bancos_em_uso(self.ja_em_uso)

            # 4. Manter os programas rodando e obedecer ao que você digita.
            while not self.acabou():
                self.vigiar_e_obedecer()
        except KeyboardInterrupt:
            dizer("")  # depois do ^C que o terminal escreveu

        # 5. Encerrar tudo e mostrar o veredito.
        return self.encerrar()

    def gravar(self, palavras: list[str], com_pipe: bool = True) -> int:
        """Mostra e roda GRAVAR, com estas opções de pedido. Devolve o status dele."""
        self.mostrar(GRAVAR + palavras)
        return self.executar(GRAVAR + palavras, com_pipe).wait()

    def iniciar_servicos(self) -> None:
        """Inicia, em ordem, os que você ainda não iniciou, menos o de um --falha sem QUANDO."""
        # Escrevemos tudo antes de iniciar o primeiro, porque ele logo começa a desenhar a saga.
        fila = f"{self.relatorio.loja}.{min(SERVICOS, key=len)}"  # a mais curta cabe na linha
        dizer(f"Inicio os serviços, em ordem. Cada um tem a sua fila, como {fila}:")
        servicos = []
        for nome in SERVICOS:
            if nome in self.ja_iniciados:
                continue
            if self.opcoes.falha == (nome, ""):
                dizer(f"{nome} está fora do ar. Para ele voltar, digite {nome}", "vermelho")
            else:
                self.mostrar(self.comando_de(nome))
                servicos.append(nome)
        apoio.avisar_dos_bancos_em_uso(self.ja_em_uso)  # só agora, para o aviso ficar na tela
        dizer("" if self.opcoes.ate_concluir else f"\n{DICA}\n")

        # Com um pedido à espera, os serviços que começam juntos escreveriam "ouvindo a fila" no
        # meio do desenho uns dos outros. Só eles herdam esta variável, que consumidor.py lê.
        os.environ["OMITIR_OUVINDO"] = "sim" if apoio.ha_pendentes(self.pasta) else ""
        for nome in servicos:
            self.iniciar(nome)
        del os.environ["OMITIR_OUVINDO"]

    def vigiar_e_obedecer(self) -> None:
        """Espera um instante, vê se algum programa morreu e faz o que você digitou."""
        time.sleep(0.05)
        self.vigiar_processos()
        while not self.digitado.empty():
            self.obedecer(self.digitado.get().lower())

    def acabou(self) -> bool:
        """Diz se é hora de encerrar. Com --ate-concluir, basta não haver pedidos pendentes."""
        if self.opcoes.ate_concluir and not apoio.ha_pendentes(self.pasta):
            self.parar = True  # um pedido que chegar depois não muda mais a resposta
        return self.parar

    def encerrar(self) -> int:
        """Mata todos, o RabbitMQ por último, e dá o veredito. Devolve o status de saída."""
        signal.signal(signal.SIGINT, signal.SIG_DFL)  # outro Ctrl-C mata o lançador na hora
        time.sleep(0.2)  # só pela tela: Pedidos grava o fim um instante antes de desenhá-lo
        for nome in [*SERVICOS, "rabbitmq"]:
            if nome in self.processos:
                self.matar(nome)
        sem_erros = self.relatorio.mostrar_veredito()
        if apoio.ha_pendentes(self.pasta):
            dizer(f"Para terminar: {apoio.como_terminar(self.pasta)}")
        caiu = self.vai_cair and self.vai_cair.returncode == MORTO
        if self.opcoes.falha and self.opcoes.falha.quando and not caiu:
            dizer("--falha: ninguém caiu")
        return 0 if sem_erros and not self.houve_erro else 1

    # --- o teclado ---

    def ouvir_o_teclado(self) -> None:
        """Daqui em diante, um Ctrl-C levanta KeyboardInterrupt, e as linhas vão para `digitado`."""
        signal.signal(signal.SIGINT, signal.default_int_handler)
        if not self.opcoes.ate_concluir:
            ler_linhas(self.digitado.put, self.ao_acabar_a_entrada)

    def ao_acabar_a_entrada(self) -> None:
        """Um Ctrl-D encerra tudo. Sem teclado, só --passo fica sem ter como continuar."""
        if self.opcoes.passo or tem_teclado():
            self.parar = True

    def obedecer(self, palavra: str) -> None:
        """Faz o que você digitou. Um Enter sozinho é repassado a todos os programas."""
        if palavra == "":
            for processo in self.processos.values():
                assert processo.stdin
                with suppress(OSError):  # acabou de morrer
                    processo.stdin.write(b"\n")
        elif palavra in self.processos:
            processo = self.processos[palavra]
            self.matar(palavra)
            dizer(f"{nome_na_tela(palavra)} morreu", "vermelho")
            if processo is self.achou_um_ligado:
                dizer(NAO_DESLIGA, "forte")
        elif palavra in PROGRAMAS:
            self.mostrar_e_iniciar(palavra)
        elif palavra in CENARIOS:
            self.gravar(["--cenario", palavra])
        elif palavra == "veredito":
            self.relatorio.mostrar_veredito()
        else:
            dizer(AJUDA)

    # --- os processos ---

    def comando_de(self, nome: str) -> list[str]:
        """Devolve o comando de um dos PROGRAMAS. Um serviço só recebe --falha na primeira vez."""
        comando = PROGRAMAS[nome] + (["--passo"] if self.opcoes.passo and nome in SERVICOS else [])
        quem, quando = self.opcoes.falha or ("", "")
        if nome == quem and quando and nome not in self.ja_iniciados:
            comando += ["--falha", quando]
        return comando

    def mostrar(self, comando: list[str]) -> None:
        """Escreve o comando como você o digitaria."""
        dizer(f"  {self.pasta.comando(*comando)}")

    def executar(self, comando: list[str], com_pipe: bool = True) -> subprocess.Popen[bytes]:
        """Inicia o comando e devolve o processo. com_pipe: se ele morre junto com o lançador."""
        return subprocess.Popen(
            [sys.executable, *comando, "--dados", self.pasta.caminho.parent],
            cwd=RAIZ,
            stdin=subprocess.PIPE if com_pipe else None,
            stdout=subprocess.PIPE if comando[0] in PROGRAMAS["rabbitmq"] else None,
            bufsize=0,
            close_fds=com_pipe,  # sem o pipe, ele herda o que --arquivo talvez precise ler
            env={**os.environ, "DO_LANCADOR": "sim" if com_pipe else "", "PYTHONUNBUFFERED": "1"},
            start_new_session=com_pipe,  # o Ctrl-C do terminal só chega ao lançador
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),  # idem, no Windows
        )

    def mostrar_e_iniciar(self, nome: str) -> None:
        """Mostra o comando de um dos PROGRAMAS e o inicia."""
        self.mostrar(self.comando_de(nome))
        self.iniciar(nome)

    def iniciar(self, nome: str) -> None:
        """Inicia um dos PROGRAMAS, cujo comando já está na tela, e passa a vigiá-lo."""
        comando = self.comando_de(nome)
        self.processos[nome] = self.executar(comando)
        if "--falha" in comando:
            self.vai_cair = self.processos[nome]
        self.ja_iniciados.add(nome)
        if nome == "rabbitmq":
            Thread(target=self.ouvir_o_rabbitmq, args=[self.processos[nome]], daemon=True).start()

    def ouvir_o_rabbitmq(self, processo: subprocess.Popen[bytes]) -> None:
        """Repete na tela o que rabbitmq.py escreve. Anota se o RabbitMQ respondeu e se é nosso."""
        assert processo.stdout
        # Com bufsize=0, `read` devolve o que já chegou, então um aviso de duas linhas vem inteiro.
        while texto := processo.stdout.read(65536).decode():
            if "rabbitmq: usando" in texto:
                self.achou_um_ligado = processo
            for linha in texto.splitlines():
                dizer(linha)
            if "rabbitmq: pronto" in texto or "rabbitmq: usando" in texto:
                self.rabbitmq_respondeu = True

    def matar(self, nome: str) -> None:
        """Mata um dos PROGRAMAS, como o `kill -9`, e espera ele sumir."""
        processo = self.processos.pop(nome)
        processo.kill()
        processo.wait()

    def vigiar_processos(self) -> None:
        """Reinicia quem foi morto de fora. Quem caiu por --falha ou por um erro espera por você."""
        for nome, processo in list(self.processos.items()):
            status = processo.poll()
            if status is None:
                continue
            del self.processos[nome]
            programa = nome_na_tela(nome)
            if status < 0:  # morto por um sinal; no Windows não há sinais, e quem morre fica morto
                dizer(f"{programa} morreu e já volta", "vermelho")
                self.mostrar_e_iniciar(nome)
            elif status == MORTO and processo is self.vai_cair:
                dizer(f"{programa} morreu. Para ele voltar, digite {nome}", "vermelho")
            elif self.opcoes.ate_concluir:
                dizer(f"{programa} parou. Corrija o problema e rode de novo", "vermelho")
                self.parar = self.houve_erro = True
            else:
                dizer(f"{programa} parou. Corrija o problema e digite {nome}", "vermelho")


def nome_na_tela(nome: str) -> str:
    """Quem morre é rabbitmq.py. O RabbitMQ só morre junto se foi ligado por ele."""
    return "rabbitmq.py" if nome == "rabbitmq" else nome


def ler_opcoes() -> Namespace:
    """Devolve as opções da linha de comando. Encerra o programa se uma está errada."""
    parser = LinhaDeComando(__doc__)
    parser.aceitar_pedidos()
    parser.aceitar_passo()
    parser.aceitar_falha(SERVICOS)
    parser.aceitar_modos(
        {
            "--estado": "só mostra o estado dos bancos, em JSON",
            "--limpar": "só restaura os dados iniciais",
            "--sem-pedido": "não manda nenhum pedido",
        }
    )
    ajuda = "termina, com o veredito, quando nenhum pedido está pendente"
    parser.add_argument("--ate-concluir", action="store_true", help=ajuda)
    de_rodar = [*parser.opcoes_de_pedido, "--passo", "--falha", "--ate-concluir"]
    return parser.ler(
        incompativeis={
            "--estado": de_rodar,
            "--limpar": de_rodar,
            "--sem-pedido": parser.opcoes_de_pedido,
            "--ate-concluir": ["--falha", "--passo"],  # --ate-concluir não lê o teclado
        }
    )


if __name__ == "__main__":
    sys.exit(main())
