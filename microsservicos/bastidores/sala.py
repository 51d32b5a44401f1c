"""O que só existe numa sala, em que cada serviço roda num computador.

A variável LOJA dá o mesmo nome de loja às pastas de todos os computadores. Cada pasta lembra que
ganhou o nome assim, então continua sendo da sala para quem chega a ela só com --dados.
"""

import os
import re
import sys
from pathlib import Path

from comum.pasta import RAIZ, Esquemas, Pasta
from comum.terminal import sair_com_erro, variavel

COMO_RECOMECAR = "Para recomeçar do zero numa sala, ponha um nome novo em LOJA e não use --dados"


def numa_sala(pasta: Pasta, esperar: bool = True) -> bool:
    """Diz se LOJA está definida ou deu o nome a esta pasta, que não precisa existir.

    Quem grava `de_sala` é `nome_da_loja`, em pasta_da_loja.py.
    esperar: como em `Pasta.ler_valor`.
    """
    return bool(nome_escolhido() or pasta.ler_valor("loja.db", "SELECT de_sala FROM loja", esperar))


def nome_escolhido() -> str:
    """Devolve o nome que está na variável LOJA, ou "". Encerra o programa se ele não serve."""
    nome = variavel("LOJA")
    if not re.fullmatch(r"[\w-]*", nome):
        sair_com_erro("LOJA: use só letras, dígitos, - e _")
    return nome


def dados_da_sala() -> Path | None:
    """Devolve dados/lojas/NOME, que é o padrão de --dados com LOJA, ou None sem essa variável."""
    return RAIZ / "dados" / "lojas" / nome_escolhido() if nome_escolhido() else None


def sufixo_dos_ids(pasta: Pasta) -> str:
    """Sorteia o fim dos ids que a loja escolhe, como "-3f9c". Fora de uma sala, devolve "".

    O banco de Pedidos pode ser novo, e os dos outros serviços, da aula passada. Sem o sufixo, o p-1
    de hoje receberia as respostas que eles anotaram para o p-1 daquele dia.
    """
    return f"-{os.urandom(2).hex()}" if numa_sala(pasta) else ""


def so_os_bancos_daqui(pasta: Pasta, esquemas: Esquemas) -> Esquemas:
    """Devolve os esquemas dos bancos que estão nesta pasta e diz, na saída de erros, quais são."""
    nomes = [nome for nome in esquemas if (pasta.caminho / f"{nome}.db").exists()]
    aviso = f"Bancos desta pasta: {', '.join(nomes) or 'nenhum'}"
    print(f"{aviso}. Cada um só está em dia onde o serviço roda", file=sys.stderr)
    return {nome: esquemas[nome] for nome in nomes}


def recusar_outra_loja(pasta: Pasta, nome: str) -> None:
    """Encerra o programa se LOJA pede um nome, e a pasta tem outro. nome: o da pasta, ou ""."""
    escolhido = nome_escolhido()
    if nome and escolhido and nome != escolhido:
        sair_com_erro(f"{pasta.caminho} é da loja {nome}. Para LOJA={escolhido}, use outra pasta")


def recusar_o_lancador(pasta: Pasta) -> None:
    """Numa sala, encerra o lançador, que tomaria os serviços dos colegas."""
    if numa_sala(pasta):
        sair_com_erro(
            "você está numa sala, e cada um inicia só o seu serviço, sem o lançador. "
            "Para ter uma loja só sua, use um terminal sem a variável LOJA "
            "e não ponha a pasta da sala em --dados"
        )


def recusar_a_limpeza(pasta: Pasta) -> None:
    """Numa sala, encerra o programa, porque os eventos antigos chegariam aos bancos novos."""
    if numa_sala(pasta):
        sair_com_erro(f"nada foi apagado. {COMO_RECOMECAR}")
