"""E se o efeito não está no banco? Pagamentos cobra o cartão da Ana e morre antes do COMMIT.

Na loja, ninguém paga duas vezes porque a cobrança e a anotação da resposta vão no mesmo COMMIT. A
operadora do cartão é outra empresa, e o nosso COMMIT não chega lá. Basta o Python para rodar.
"""

from argparse import ArgumentParser
from contextlib import suppress

import caminhos  # noqa: F401
from comum.banco import Banco, transacao
from comum.pedido import Pedido
from comum.terminal import configurar_terminal, dizer, reais
from pedidos import criar
from saga.coreografia import Evento, novo_evento
from saga.servico import RESPOSTAS, Servico

DOIS_LIVROS = criar(
    "p-1", {"cliente": "ana", "itens": [{"produto": "livro", "quantidade": 2}], "cep": "01310-100"}
)


class ProgramaMorto(Exception):
    """Faz o papel do `kill -9`. Para o banco dá no mesmo, porque a transação some."""


class Operadora:
    """A empresa do cartão. O que ela grava não é desfeito quando Pagamentos morre."""

    def __init__(self) -> None:
        self.fatura: list[int] = []  # centavos
        self.chaves_vistas: set[str] = set()

    def cobrar(self, centavos: int, chave: str | None) -> None:
        """Lança o valor na fatura, a não ser que esta chave de idempotência já tenha vindo."""
        if chave in self.chaves_vistas:
            dizer(f"  A operadora já viu a chave {chave} e responde sem cobrar de novo.")
            return
        self.fatura.append(centavos)
        if chave:
            self.chaves_vistas.add(chave)
        dizer(f"  A operadora cobra {reais(centavos)}.")


def vender(com_chave: bool) -> None:
    """Entrega o mesmo evento duas vezes ao Servico de verdade, que morre na primeira."""
    operadora = Operadora()

    def cobrar(banco: Banco, pedido: Pedido) -> Evento:
        operadora.cobrar(pedido["total"], chave=pedido["id"] if com_chave else None)
        return novo_evento("pagamento.aprovado", pedido)

    banco = Banco()
    banco.executescript(RESPOSTAS)
    pagamentos = Servico("pagamentos", {"estoque.reservado": cobrar}, banco)
    evento = novo_evento("estoque.reservado", DOIS_LIVROS)

    dizer(f"  Pagamentos recebe {evento.id}.")
    with suppress(ProgramaMorto), transacao(banco):
        pagamentos.agir_uma_vez(evento)
        dizer("  Pagamentos morre antes do COMMIT.", "vermelho")
        raise ProgramaMorto

    anotada = "está" if pagamentos.anotada(evento.id) else "não está"
    dizer(f"  Ele volta, e o evento vem de novo. A resposta {anotada} anotada.")
    with transacao(banco):
        pagamentos.agir_uma_vez(evento)

    vezes = {1: "uma vez", 2: "duas vezes"}[len(operadora.fatura)]
    dizer(f"Ana pagou {vezes}: {reais(sum(operadora.fatura))}.\n", "forte")


if __name__ == "__main__":
    configurar_terminal()
    ArgumentParser(description=__doc__).parse_args()
    dizer("Ana compra 2 livros no cartão. Primeiro, sem chave de idempotência:", "forte")
    vender(com_chave=False)
    dizer("Agora, com o id do pedido como chave de idempotência:", "forte")
    vender(com_chave=True)
    dizer("O nosso COMMIT não alcança a operadora. Ela é quem tem de notar a repetição.")
