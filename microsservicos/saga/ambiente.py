"""O que um programa da saga encontra ao começar: a pasta, o nome da loja e quem o iniciou.

O nome da loja, como loja-3f9c1a, vai no exchange e nas filas. Ele nasce com a pasta e é apagado
junto com os bancos, para que os bancos novos não recebam os eventos antigos.
"""

import os
import re
import sys
import threading
from collections.abc import Mapping
from contextlib import closing
from pathlib import Path

from comum.pasta import RAIZ, Pasta
from comum.terminal import ler_linhas, sair_com_erro, variavel
from saga.servico import RESPOSTAS, Servico, Tratador
from saga.validacao import conferir_servico

DO_LANCADOR = bool(variavel("DO_LANCADOR"))  # se foi orquestracao.py que iniciou este programa
# É um banco, porque vários serviços podem criá-lo ao mesmo tempo. `rm *.db*` o apaga com os outros.
ARQUIVO_DO_NOME = "loja.db"
# A linha 1 da tabela é o nome da loja, e a 2 é o que estava em LOJA quando a pasta nasceu, ou "".
NOMES = "CREATE TABLE IF NOT EXISTS nomes (nome)"


def nome_escolhido() -> str:
    """Devolve o nome que está na variável LOJA, ou "". Encerra o programa se ele não serve."""
    nome = variavel("LOJA")
    if not re.fullmatch(r"[\w-]*", nome):
        sair_com_erro("LOJA: use só letras, dígitos, - e _")
    return nome


def pasta_da_saga(dados: Path | None) -> Pasta:
    """Devolve a pasta dos bancos. dados: o valor de --dados. Cada LOJA tem o seu padrão."""
    if not nome_escolhido():
        return Pasta(dados, "microsservicos", "orquestracao.py")
    padrao = RAIZ / "dados" / "lojas" / nome_escolhido()
    pasta = Pasta(dados or padrao, "microsservicos", "orquestracao.py")
    pasta.como_recomecar = "Para recomeçar do zero, ponha um nome novo em LOJA"
    return pasta


def nome_da_loja(pasta: Pasta) -> str:
    """Devolve o nome da loja. Uma pasta nova ganha o que está em LOJA, ou um sorteado.

    Encerra o programa se a pasta já tem um nome, e LOJA pede outro.
    """
    nome_novo = nome_escolhido() or f"loja-{os.urandom(3).hex()}"
    with closing(pasta.abrir(ARQUIVO_DO_NOME, NOMES)) as banco:
        comando = "INSERT OR IGNORE INTO nomes (rowid, nome) VALUES (1, ?), (2, ?)"
        banco.execute(comando, (nome_novo, nome_escolhido()))
        nome: str = banco.execute("SELECT nome FROM nomes WHERE rowid = 1").fetchone()[0]
    if nome_escolhido() not in ("", nome):
        sair_com_erro(f"{pasta.caminho} é da loja {nome}. Para LOJA={nome_novo}, use outra pasta")
    return nome


def numa_sala(pasta: Pasta) -> bool:
    """Diz se a pasta é de uma sala, ou seja, se LOJA está definida ou deu o nome a ela."""
    with pasta.ler({"loja": NOMES}) as bancos:
        consulta = "SELECT 1 FROM nomes WHERE rowid = 2 AND nome <> ''"
        return bool(nome_escolhido() or bancos["loja"].execute(consulta).fetchall())


def abrir_servico(nome: str, tabelas: str, ouve: Mapping[str, Tratador], pasta: Pasta) -> Servico:
    """Devolve o serviço, com o banco dele. Encerra o programa se `ouve` discorda de EVENTOS."""
    try:
        conferir_servico(nome, ouve)
    except ValueError as erro:
        sair_com_erro(f"{Path(sys.argv[0]).name}, que inicia o serviço {nome!r}: {erro}")
    nome_da_loja(pasta)  # uma pasta nova ganha o nome antes de ganhar um banco
    return Servico(nome, ouve, pasta.abrir(f"{nome}.db", tabelas + RESPOSTAS))


def ouvir_entrada(passo: bool = False) -> threading.Event | None:
    """Com --passo, devolve um Event que cada Enter marca. Se a entrada acaba, o programa acaba.

    Só lê a entrada com --passo ou sob o lançador. Ali, ela é um pipe, que acaba quando ele morre.
    """
    enter = threading.Event()
    if passo or DO_LANCADOR:
        ler_linhas(ao_ler=lambda linha: enter.set(), ao_acabar=lambda: os._exit(0))
    return enter if passo else None
