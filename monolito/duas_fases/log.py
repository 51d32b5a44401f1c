"""O log do coordenador: um texto com uma linha para cada pedido confirmado.

Nos livros, o coordenador esquece um pedido depois de ouvir o `feito` de todos. O nosso não apaga
nada nem conta quem respondeu, porque a recuperação pergunta aos participantes o que ficou faltando.
"""

import os
import re
from codecs import BOM_UTF8
from pathlib import Path

from comum.pedido import ID


class Log:
    """Um arquivo de decisões. Para ler, basta o caminho. Para gravar, chame `abrir` antes."""

    def __init__(self, caminho: Path):
        self.caminho = caminho

    def abrir(self) -> None:
        """Cria o arquivo, se falta, e acerta o que um programa morto deixou nele.

        Ele pode ter deixado meia linha, que não decide nada, ou uma decisão que ainda não chegou ao
        disco, e que precisa chegar antes de alguém agir por causa dela.
        """
        self.arquivo = open(self.caminho, "ab")
        _, _, linha_sem_fim = self.caminho.read_bytes().rpartition(b"\n")
        if linha_sem_fim:
            self.forcar("")  # senão, a próxima decisão seria escrita na mesma linha
        os.fsync(self.arquivo.fileno())

    def decidir(self, id: str) -> None:
        """Grava a linha "ID CONFIRMAR". Este é o instante em que o pedido é confirmado."""
        self.forcar(f"{id} CONFIRMAR")

    def decidiu(self, id: str) -> bool:
        """Procura a linha "ID CONFIRMAR". Um pedido abortado não aparece no log."""
        return f"{id} CONFIRMAR" in self.linhas()

    def decididos(self) -> list[str]:
        """Devolve os ids de todos os pedidos que têm a linha "ID CONFIRMAR"."""
        return re.findall(f"^({ID.pattern}) CONFIRMAR$", "\n".join(self.linhas()), re.MULTILINE)

    def forcar(self, linha: str) -> None:
        """Escreve a linha e espera ela chegar ao disco, a salvo de uma queda de energia."""
        self.arquivo.write(f"{linha}\n".encode())
        self.arquivo.flush()
        os.fsync(self.arquivo.fileno())

    def linhas(self) -> list[str]:
        """Devolve as linhas, menos as vazias, sem o BOM nem os espaços que um editor deixa."""
        linhas = self.caminho.read_bytes().removeprefix(BOM_UTF8).splitlines()
        linhas = [linha.strip(b" \t") for linha in linhas]
        return [linha.decode(errors="replace") for linha in linhas if linha]
