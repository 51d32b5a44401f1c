"""O que fica de um passo de uma história: quem fez o quê, em que linha, e como a loja ficou.

A busca não precisa de nada disto. Só a história que vai ser contada é repetida com registros.
"""

import inspect
import traceback
from pathlib import Path
from typing import NamedTuple

from comum.pedido import PedidoNovo
from comum.raias import Passo
from comum.terminal import reais
from comum.veredito import Bancos, partes_de, situacao

# Os sinais de mais três tipos de passo, que o terminal de verdade não desenha.
SINAL_DE_REINICIO, SINAL_INTERNO, SINAL_DE_VEREDITO = "▲", "·", "="

# Estes arquivos só repassam uma chamada, então nenhum passo é atribuído a uma linha deles.
INTERMEDIARIOS = ("banco.py", "contextlib.py", "falhas.py")


class Linha(NamedTuple):
    """Uma linha de código."""

    arquivo: str
    numero: int


class EstadoDaRaia(NamedTuple):
    """Como está uma raia."""

    guarda: str = ""  # o que o banco dela tem do primeiro pedido, como "2 livros"
    detalhe: str = ""  # como "restam 98"
    travas: tuple[str, ...] = ()  # no 2PC, o que ela trava
    fila: tuple[str, ...] = ()  # na saga, os eventos que a fila dela guarda, entregues ou não


class Registro(NamedTuple):
    """Um passo, a linha que o deu e o estado de cada raia depois dele."""

    passo: Passo
    linha: Linha | None
    estados: dict[str, EstadoDaRaia]


def estados_dos_bancos(bancos: Bancos, id: str, pedido: PedidoNovo) -> dict[str, EstadoDaRaia]:
    """Devolve {nome do banco: o que ele guarda deste pedido}."""
    consulta = "SELECT quantidade FROM produtos WHERE produto = :produto"
    produto = bancos["estoque"].execute(consulta, pedido["itens"][0]).fetchone()
    consulta = "SELECT saldo FROM clientes WHERE cliente = :cliente"
    cliente = bancos["pagamentos"].execute(consulta, pedido).fetchone()
    detalhes = {
        "estoque": f"restam {produto[0]}" if produto else "",
        "pagamentos": f"saldo {reais(cliente[0])}" if cliente else "",
    }
    partes = partes_de(bancos, id)
    estados = {nome: EstadoDaRaia(partes.get(nome, ""), detalhes.get(nome, "")) for nome in bancos}
    estado, _, motivo = situacao(bancos, id).partition(": ")
    return estados | {"pedidos": EstadoDaRaia(estado, motivo)}


def pilha() -> list[Linha]:
    """Devolve as linhas da pilha de chamadas, da mais recente até o `rodar` da história."""
    linhas = []
    for nivel, numero in traceback.walk_stack(inspect.currentframe()):
        if nivel.f_code.co_name == "rodar":  # daqui para cima, é quem pediu a história
            break
        linhas.append(Linha(nivel.f_code.co_filename, numero))
    return linhas


def quem_chamou() -> Linha | None:
    """Devolve a linha do código da loja que chamou a simulação, ou None se não foi ele."""
    for linha in pilha():
        arquivo = Path(linha.arquivo)
        if arquivo.parent != Path(__file__).parent and arquivo.name not in INTERMEDIARIOS:
            return linha
    return None
