"""O log do coordenador: um texto com uma linha para cada pedido confirmado.

Nenhuma linha é apagada. Depois de uma queda de energia, uma promessa já cumprida pode reaparecer, e
a recuperação vai perguntar por ela outra vez.
"""

import os
from pathlib import Path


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
        _, _, meia_linha = self.caminho.read_bytes().rpartition(b"\n")
        if meia_linha:
            self.forcar(" (linha cortada)")
        os.fsync(self.arquivo.fileno())

    def decidir(self, id: str) -> None:
        """Grava a linha "ID CONFIRMAR". Este é o instante em que o pedido é confirmado."""
        self.forcar(f"{id} CONFIRMAR")

    def decidiu(self, id: str) -> bool:
        """Procura a linha "ID CONFIRMAR". Um pedido abortado não aparece no log."""
        return f"{id} CONFIRMAR" in self.linhas()

    def forcar(self, linha: str) -> None:
        """Escreve a linha e espera ela chegar ao disco, a salvo de uma queda de energia."""
        self.arquivo.write(f"{linha}\n".encode())
        self.arquivo.flush()
        os.fsync(self.arquivo.fileno())

    def linhas(self) -> list[str]:
        """Devolve as linhas inteiras, menos as vazias. Uma queda de energia pode deixar lixo."""
        *inteiras, _ = self.caminho.read_bytes().decode(errors="replace").split("\n")
        return [linha.strip() for linha in inteiras if linha.strip()]
