"""A trava de uma pasta de dados, e o nome que a loja tem enquanto alguém usa essa pasta.

A trava é uma transação aberta num pequeno banco SQLite. Ela funciona em qualquer sistema e some
quando o processo morre. Os dois arquivos, PASTA.em-uso e PASTA.nome, ficam ao lado da pasta, porque
o Windows não renomeia uma pasta que tem um arquivo aberto.
"""

import os
import sqlite3
from contextlib import closing
from pathlib import Path

from comum.banco import Banco, conferir_arquivo, conferir_pasta, danificado, transacao
from comum.terminal import sair_com_erro, variavel

_TRAVAS: list[Banco] = []  # ficam abertas até o processo morrer


def ocupar(pasta: Path) -> None:
    """Pega a trava exclusiva da pasta. Encerra o programa se outro está usando a pasta."""
    if not _travar(_abrir_trava(pasta, segundos_de_espera=1), exclusiva=True):
        sair_com_erro(f"outro programa está usando {pasta}")


def compartilhar(pasta: Path) -> None:
    """Pega uma trava compartilhada da pasta. Encerra o programa se outro tem a exclusiva.

    Quem chega a uma pasta que ninguém usa dá à loja o nome da variável LOJA ou um nome novo. Assim,
    os eventos de outro dia ou de uma cópia da pasta nunca chegam a estes bancos.
    """
    nome = variavel("LOJA") or f"loja-{os.urandom(3).hex()}"
    # Os programas que chegam juntos passam por esta transação um de cada vez.
    with closing(_abrir_nomes(pasta)) as nomes, transacao(nomes):
        trava = _abrir_trava(pasta, segundos_de_espera=0)
        if _travar(trava, exclusiva=True):  # ninguém estava usando a pasta
            trava.execute("ROLLBACK")
            nomes.execute("DELETE FROM nomes")
            nomes.execute("INSERT INTO nomes VALUES (?)", (nome,))
        if not _travar(trava, exclusiva=False):
            sair_com_erro(f"outro programa está usando {pasta}")


def nome_da_loja(pasta: Path) -> str:
    """Devolve o nome que `compartilhar` gravou, como "loja-3f9c1a"."""
    with closing(_abrir_nomes(pasta)) as nomes:
        return str(nomes.execute("SELECT nome FROM nomes").fetchone()[0])


def apagar_travas_danificadas(pasta: Path) -> None:
    """Apaga PASTA.em-uso e PASTA.nome se estão danificados. Nenhum dos dois guarda pedidos."""
    for arquivo in pasta.with_suffix(".em-uso"), pasta.with_suffix(".nome"):
        if danificado(arquivo):
            arquivo.unlink()


def _abrir_nomes(pasta: Path) -> Banco:
    nomes = _abrir_ao_lado(pasta, ".nome", segundos_de_espera=60)
    nomes.execute("CREATE TABLE IF NOT EXISTS nomes (nome TEXT)")
    return nomes


def _abrir_trava(pasta: Path, segundos_de_espera: int) -> Banco:
    trava = _abrir_ao_lado(pasta, ".em-uso", segundos_de_espera)
    _TRAVAS.append(trava)
    return trava


def _abrir_ao_lado(pasta: Path, extensao: str, segundos_de_espera: int) -> Banco:
    arquivo = pasta.with_suffix(extensao)
    conferir_pasta(pasta.parent)  # onde não há travas, pareceria que outro programa usa a pasta
    conferir_arquivo(arquivo, pasta)
    return sqlite3.connect(arquivo, timeout=segundos_de_espera, isolation_level=None)


def _travar(trava: Banco, exclusiva: bool) -> bool:
    """Diz se conseguiu a trava."""
    try:
        trava.execute("BEGIN EXCLUSIVE" if exclusiva else "BEGIN")
        trava.execute("SELECT * FROM sqlite_master").fetchall()  # a compartilhada vem com a leitura
    except sqlite3.OperationalError as erro:
        if "locked" not in str(erro):  # o Python 3.10 não dá o código do erro
            raise
        return False
    return True
