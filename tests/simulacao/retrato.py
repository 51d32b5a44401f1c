"""O que cada raia guarda num instante de uma história de um pedido só. É o que a página mostra."""

from typing import NamedTuple

from comum.terminal import reais
from comum.veredito import partes_de, situacao
from duas_fases.diagrama import COORDENADOR
from simulacao.historia import LojaSimulada
from simulacao.loja_2pc import Loja2PC


class Guardado(NamedTuple):
    """O que um banco guarda do pedido, como "2 livros", e um detalhe, como "restam 98"."""

    texto: str
    detalhe: str


def retratar(loja: LojaSimulada) -> dict[str, Guardado]:
    """Devolve {raia: o que ela guarda}. Quem não tem uma parte no veredito fica de fora."""
    ((id, venda),) = loja.caso.items()
    pedido = venda.pedido
    consulta = "SELECT quantidade FROM produtos WHERE produto = :produto"
    (quantidade,) = loja.bancos["estoque"].execute(consulta, pedido["itens"][0]).fetchone()
    consulta = "SELECT saldo FROM clientes WHERE cliente = :cliente"
    (saldo,) = loja.bancos["pagamentos"].execute(consulta, pedido).fetchone()
    detalhes = {"estoque": f"restam {quantidade}", "pagamentos": f"resta {reais(saldo)}"}

    retrato = {
        nome: Guardado(parte, detalhes.get(nome, ""))
        for nome, parte in partes_de(loja.bancos, id).items()
    }
    estado, _, motivo = situacao(loja.bancos, id).partition(": ")
    retrato["pedidos"] = Guardado(estado, motivo)
    if isinstance(loja, Loja2PC):
        retrato[COORDENADOR] = Guardado(", ".join(loja.log) or "nada", "no log")
    return retrato
