"""Um arquivo SQLite para cada dono.

Uma gravação forçada só termina quando já está no disco. Uma comum também resiste à morte do
programa, mas pode sumir numa queda de energia, até que uma forçada, no mesmo arquivo, leve as duas
ao disco (manual do SQLite, "Write-Ahead Logging" e "PRAGMA synchronous").
"""

import os
import re
import shutil
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import lru_cache
from pathlib import Path
from tempfile import TemporaryDirectory

from comum.terminal import comando, dizer, recusar, variavel

_TRAVAS: list[sqlite3.Connection] = []  # abertas até o processo morrer


@lru_cache()  # uma vez basta
def _experimentar(dados: Path) -> None:
    """Encerra o programa se o SQLite não consegue travar arquivos ou dividir memória ali."""
    try:
        dados.mkdir(parents=True, exist_ok=True)
        with TemporaryDirectory(dir=dados, ignore_cleanup_errors=True) as prova:
            with closing(sqlite3.connect(f"{prova}/prova.db", timeout=0)) as banco:
                banco.executescript(
                    "PRAGMA journal_mode = WAL; BEGIN EXCLUSIVE; CREATE TABLE prova (x)"
                )
    except (OSError, sqlite3.OperationalError) as erro:
        recusar(
            f"o SQLite não consegue trabalhar em {dados} ({erro}): escolha outra pasta com --dados"
        )


def abrir(arquivo: Path, tabelas: str) -> sqlite3.Connection:
    """Abre o banco e cria as tabelas e linhas iniciais que faltam, sem mexer nas que já existem."""
    _experimentar(arquivo.parents[1])
    arquivo.parent.mkdir(exist_ok=True)
    # Se outro programa está com o banco, este espera até um minuto.
    banco = sqlite3.connect(arquivo, timeout=60, isolation_level=None)
    with closing(sqlite3.connect(":memory:")) as modelo:
        modelo.executescript(tabelas)
        pedidas = _definicoes(modelo)
    existentes = _definicoes(banco)
    if any(existentes.get(nome, sql) != sql for nome, sql in pedidas.items()):
        programa = "monolito/app.py" if arquivo.parent.name == "monolito" else "orquestracao.py"
        recusar(
            f"{arquivo} foi criado com outras tabelas. Para começar do zero:\n"
            f"  {comando(programa, '--limpar', dados=arquivo.parents[1])}"
        )
    banco.executescript(f"BEGIN IMMEDIATE; {tabelas}; COMMIT; PRAGMA journal_mode = WAL")
    return banco


def _definicoes(banco: sqlite3.Connection) -> dict[str, str]:
    """{tabela: como ela foi escrita, sem espaços nem comentários}."""
    return {
        nome: re.sub(r"--.*|\s", "", sql)
        for nome, sql in banco.execute("SELECT name, sql FROM sqlite_master WHERE type = 'table'")
    }


@contextmanager
def transacao(banco: sqlite3.Connection, forcada: bool = True) -> Iterator[None]:
    """`with transacao(banco): ...`: o bloco inteiro é gravado junto. Com uma exceção, nada é."""
    banco.execute(f"PRAGMA synchronous = {'FULL' if forcada else 'NORMAL'}")
    with banco:  # no fim do bloco, COMMIT; numa exceção, ROLLBACK
        banco.execute("BEGIN IMMEDIATE")
        yield


def ler_todos(pasta: Path, tabelas: dict[str, str]) -> sqlite3.Connection:
    """Uma conexão para ler os bancos de todos os donos. tabelas: {dono: o SQL das tabelas dele}.

    Só para ler: um COMMIT nela não valeria para todos juntos, se a energia caísse.
    """
    _experimentar(pasta.parent)
    todos = sqlite3.connect(":memory:", isolation_level=None)
    for dono, sql in tabelas.items():
        arquivo = pasta / f"{dono}.db"
        if not arquivo.exists() or arquivo.stat().st_size == 0:
            abrir(arquivo, sql).close()
        todos.execute(f"ATTACH ? AS {dono}_db", (str(arquivo),))
    return todos


# --- quem trabalha numa pasta ---


def ocupar(pasta: Path) -> None:
    """Até este processo morrer, a pasta é só dele."""
    if not _travar(_trava(pasta, paciencia=1), "BEGIN EXCLUSIVE"):
        recusar(f"outro programa está usando {pasta}")


def entrar(pasta: Path) -> None:
    """Até este processo morrer, ninguém tem a pasta só para si, e a loja tem um nome.

    Quem chega a uma pasta que ninguém usa escreve um nome novo, ou o da variável LOJA. Quem vem
    depois usa o que está escrito.
    """
    nome = variavel("LOJA") or f"loja-{os.urandom(3).hex()}"
    trava = _trava(pasta, paciencia=0)
    # Os que chegam juntos passam por esta transação um de cada vez.
    with closing(_nomes(pasta)) as nomes, transacao(nomes):
        if _travar(trava, "BEGIN EXCLUSIVE"):  # ninguém estava lá dentro
            trava.execute("ROLLBACK")
            nomes.execute("DELETE FROM nomes")
            nomes.execute("INSERT INTO nomes VALUES (?)", (nome,))
        if not _travar(trava, "BEGIN"):
            recusar(f"outro programa está usando {pasta}")


def nome_da_loja(pasta: Path) -> str:
    """O nome que está escrito. Não muda enquanto alguém usa a pasta."""
    with closing(_nomes(pasta)) as nomes:
        return nomes.execute("SELECT nome FROM nomes").fetchone()[0]


def _nomes(pasta: Path) -> sqlite3.Connection:
    nomes = sqlite3.connect(f"{pasta}.nome", timeout=60, isolation_level=None)
    nomes.execute("CREATE TABLE IF NOT EXISTS nomes (nome TEXT)")
    return nomes


def _trava(pasta: Path, paciencia: int) -> sqlite3.Connection:
    """A trava de uma pasta. É um banco, que o sistema solta quando o processo morre.

    paciencia: quantos segundos esperar, se a trava está com outro.
    """
    _experimentar(pasta.parent)  # sem travas, pareceria que outro programa usa a pasta
    # Fica ao lado da pasta: o Windows não renomeia uma pasta com um arquivo aberto.
    trava = sqlite3.connect(f"{pasta}.em-uso", timeout=paciencia, isolation_level=None)
    _TRAVAS.append(trava)
    return trava


def _travar(trava: sqlite3.Connection, como: str) -> bool:
    """Diz se conseguiu a trava: inteira, com "BEGIN EXCLUSIVE", ou dividida, com "BEGIN"."""
    try:
        trava.execute(como)
        trava.execute("SELECT * FROM sqlite_master").fetchall()  # é a leitura que divide a trava
    except sqlite3.OperationalError as erro:
        if "locked" not in str(erro):
            raise
        return False
    return True


def recomecar(pasta: Path, tabelas: dict[str, str]) -> None:
    """Volta às linhas iniciais. tabelas: como em `ler_todos`.

    Apaga a pasta inteira ou nada: primeiro renomeia de uma vez, e só depois apaga.
    """
    alheios = [
        arquivo.name
        for arquivo in pasta.glob("*")
        if ".db" not in arquivo.name and arquivo.name != "coordenador.log"
    ]
    if alheios:  # --dados . é a pasta do próprio código
        recusar(f"nada foi apagado: {pasta} tem arquivos que não são da loja, como {alheios[0]}")
    apagada = pasta.with_name(f"{pasta.name}.apagada")
    # No Windows, o que alguém ainda está lendo fica para a próxima vez.
    shutil.rmtree(apagada, ignore_errors=True)
    if pasta.exists():
        try:
            pasta.rename(apagada)
        except OSError as erro:
            recusar(f"nada foi apagado: {erro}")
        shutil.rmtree(apagada, ignore_errors=True)
    ler_todos(pasta, tabelas)  # cria os bancos
    dizer(f"{pasta}: linhas iniciais")
