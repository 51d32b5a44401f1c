"""Um programa que o lançador roda por você, como se você o digitasse em outro terminal."""

import os
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass

from comum.pasta import RAIZ, Pasta
from comum.terminal import MORTO, dizer


@dataclass
class Programa:
    """Um comando e o processo dele. Depois que o processo termina, dá para iniciar outro.

    Um programa preso ao lançador não ouve o terminal. A entrada dele é um pipe, que traz os Enters
    e que se fecha quando o lançador morre. Então ele morre junto (veja `ouvir_entrada`, em
    bastidores/com_o_lancador.py).
    """

    nome: str  # o que você digita para matá-lo ou iniciá-lo, como "envio"
    comando: list[str]  # o arquivo e as opções, como ["microsservicos/servico_envio.py", "--passo"]
    pasta: Pasta
    opcao_de_falha: Sequence[str] = ()  # como ["--falha", "antes-de-gravar"]
    capturar_saida: bool = False  # se o que ele escreve vai para `processo.stdout`, em vez da tela
    preso_ao_lancador: bool = True

    def __post_init__(self) -> None:
        self.processo: subprocess.Popen[bytes] | None = None  # de `iniciar` até `esperar_o_fim`
        self.vezes_iniciado = 0
        self.ja_caiu_por_falha = False

    def proximo_comando(self) -> list[str]:
        """Só o primeiro início leva --falha. Senão, o serviço voltaria só para cair de novo."""
        if self.vezes_iniciado == 0:
            return [*self.comando, *self.opcao_de_falha]
        return self.comando

    def mostrar_comando(self) -> None:
        """Escreve o comando como você o digitaria."""
        dizer(f"  {self.pasta.comando(*self.proximo_comando())}")

    def iniciar(self, variaveis: dict[str, str] | None = None) -> None:
        """Cria o processo, sem esperar por ele. variaveis: as de ambiente que ele ganha a mais."""
        preso = self.preso_ao_lancador
        ambiente = {**os.environ, "DO_LANCADOR": "sim" if preso else "", "PYTHONUNBUFFERED": "1"}
        self.processo = subprocess.Popen(
            [sys.executable, *self.proximo_comando(), "--dados", self.pasta.caminho.parent],
            cwd=RAIZ,
            env=ambiente | (variaveis or {}),
            stdin=subprocess.PIPE if preso else None,
            stdout=subprocess.PIPE if self.capturar_saida else None,
            bufsize=0,
            close_fds=preso,  # quem não está preso herda os arquivos que o shell abriu
            start_new_session=preso,  # o Ctrl-C do terminal só chega ao lançador
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),  # idem, no Windows
        )
        self.vezes_iniciado += 1

    def repassar_enter(self) -> None:
        """Tecla Enter no programa, se ele está rodando."""
        if self.processo and self.processo.stdin:
            with suppress(OSError):  # acabou de morrer
                self.processo.stdin.write(b"\n")

    def matar(self) -> None:
        """Se o programa está rodando, mata o processo, como o `kill -9`, e espera ele sumir."""
        if self.processo:
            self.processo.kill()
            self.esperar_o_fim()

    def acabou_de_morrer(self) -> bool:
        """Diz se o processo terminou, e ninguém chamou `esperar_o_fim` ainda."""
        return self.processo is not None and self.processo.poll() is not None

    def esperar_o_fim(self) -> int:
        """Espera o processo terminar, esquece esse processo e devolve o status de saída dele."""
        assert self.processo
        status = self.processo.wait()
        if self.foi_a_falha(status):
            self.ja_caiu_por_falha = True
        self.processo = None
        return status

    def foi_a_falha(self, status: int) -> bool:
        """Diz se o último processo, que terminou com este status, caiu por causa de --falha."""
        recebeu_a_opcao = bool(self.opcao_de_falha) and self.vezes_iniciado == 1
        return recebeu_a_opcao and status == MORTO


def gravar_pedido(palavras: list[str], pasta: Pasta, de_arquivo: bool = False) -> int:
    """Mostra e roda Pedidos com --so-gravar. Espera ele terminar e devolve o status de saída.

    palavras: as opções do pedido, como ["--cenario", "todos"]. de_arquivo: se uma é --arquivo.
    """
    comando = ["microsservicos/servico_pedidos.py", "--so-gravar", *palavras]
    # O arquivo pode ser a entrada padrão ou um pipe do shell, e um programa preso não os alcança.
    programa = Programa("pedidos", comando, pasta, preso_ao_lancador=not de_arquivo)
    programa.mostrar_comando()
    programa.iniciar()
    return programa.esperar_o_fim()
