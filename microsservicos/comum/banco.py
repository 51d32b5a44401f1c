"""O SQLite: um arquivo para cada participante ou serviço, e as transações nesse arquivo.

Uma gravação forçada só termina quando já está no disco. Uma gravação comum também resiste à morte
do programa, mas pode sumir numa queda de energia, até que uma forçada, no mesmo arquivo, leve as
duas ao disco (manual do SQLite, "Write-Ahead Logging" e "PRAGMA synchronous").
"""

import re
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

from comum.terminal import comando, sair_com_erro

Banco = sqlite3.Connection


@contextmanager
def transacao(banco: Banco, forcada: bool = True) -> Iterator[None]:
    """Em `with transacao(banco):`, grava o bloco inteiro ou, se houver uma exceção, não grava nada.

    forcada: se o COMMIT espera pelo disco. Uma transação não pode ficar dentro de outra.
    """
    banco.execute(f"PRAGMA synchronous = {'FULL' if forcada else 'NORMAL'}")
    with banco:  # no fim do bloco, COMMIT; numa exceção, ROLLBACK
        banco.execute("BEGIN IMMEDIATE")
        yield


def abrir(arquivo: Path, tabelas: str) -> Banco:
    """Abre o banco e roda o SQL de `tabelas`, que cria o que falta sem mexer no que já existe.

    Encerra o programa se o arquivo está danificado ou foi criado com outras tabelas.
    """
    pasta = arquivo.parent
    conferir_pasta(pasta.parent)
    pasta.mkdir(exist_ok=True)
    conferir_arquivo(arquivo, pasta)
    # Se outro programa está gravando no banco, este espera até um minuto.
    banco = sqlite3.connect(arquivo, timeout=60, isolation_level=None)
    banco.execute("PRAGMA page_size = 1024")  # bytes; cada COMMIT grava páginas inteiras
    if _tabelas_mudaram(banco, tabelas):
        sair_com_erro(
            f"{arquivo} foi criado com outras tabelas. Para começar do zero:\n"
            f"  {_comando_de_limpar(pasta)}"
        )
    banco.executescript(f"BEGIN IMMEDIATE; {tabelas}; COMMIT; PRAGMA journal_mode = WAL")
    return banco


def ler_todos(pasta: Path, tabelas: dict[str, str]) -> Banco:
    """Devolve uma conexão que lê todos os bancos da pasta. tabelas: {nome do banco: o SQL dele}.

    Serve só para ler, porque um COMMIT nela poderia gravar em alguns arquivos e em outros não.
    """
    conferir_pasta(pasta.parent)
    bancos = sqlite3.connect(":memory:", isolation_level=None)
    for nome, sql in tabelas.items():
        arquivo = pasta / f"{nome}.db"
        if not arquivo.exists() or arquivo.stat().st_size == 0:
            abrir(arquivo, sql).close()
        conferir_arquivo(arquivo, pasta)
        bancos.execute(f"ATTACH ? AS {nome}_db", (str(arquivo),))
    return bancos


# --- o que impede de abrir um banco ---


@cache  # uma vez basta
def conferir_pasta(dados: Path) -> None:
    """Cria a pasta. Encerra o programa se o SQLite não consegue travar arquivos ou usar WAL ali."""
    try:
        dados.mkdir(parents=True, exist_ok=True)
        with TemporaryDirectory(dir=dados, ignore_cleanup_errors=True) as temporaria:
            with closing(sqlite3.connect(f"{temporaria}/teste.db", timeout=0)) as banco:
                banco.executescript("PRAGMA journal_mode = WAL; BEGIN EXCLUSIVE; CREATE TABLE t(x)")
    except (OSError, sqlite3.OperationalError) as erro:
        sair_com_erro(
            f"o SQLite não consegue trabalhar em {dados} ({erro}): escolha outra pasta com --dados"
        )


def conferir_arquivo(arquivo: Path, pasta: Path) -> None:
    """Encerra o programa se o arquivo, da loja que fica em `pasta`, está danificado."""
    if danificado(arquivo):
        limpar = _comando_de_limpar(pasta)
        sair_com_erro(f"{arquivo} está danificado. Para começar do zero: {limpar}")


def danificado(arquivo: Path) -> bool:
    """Diz se o arquivo existe e o SQLite não o reconhece como um banco inteiro."""
    if not arquivo.exists():
        return False
    try:
        with closing(sqlite3.connect(arquivo, timeout=0)) as banco:
            banco.execute("PRAGMA ignore_check_constraints = ON")  # os valores, o veredito confere
            return banco.execute("PRAGMA quick_check").fetchall() != [("ok",)]
    except sqlite3.OperationalError:  # outro programa travou o arquivo, o que não é um dano
        return False
    except sqlite3.DatabaseError:
        return True


def _tabelas_mudaram(banco: Banco, tabelas: str) -> bool:
    with closing(sqlite3.connect(":memory:")) as rascunho:
        rascunho.executescript(tabelas)
        no_codigo = _definicoes(rascunho)
    no_arquivo = _definicoes(banco)
    return any(no_arquivo.get(nome, sql) != sql for nome, sql in no_codigo.items())


def _definicoes(banco: Banco) -> dict[str, str]:
    """{tabela: o CREATE TABLE dela, sem espaços nem comentários}."""
    linhas = banco.execute("SELECT name, sql FROM sqlite_master WHERE type = 'table'")
    return {nome: re.sub(r"--.*|\s", "", sql) for nome, sql in linhas}


def _comando_de_limpar(pasta: Path) -> str:
    programa = "monolito/app.py" if pasta.name == "monolito" else "orquestracao.py"
    return comando(programa, "--limpar", dados=pasta.parent)
