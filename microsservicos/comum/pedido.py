"""O que é um pedido, quando ele está bem formado e como ganha um id."""

import re
from typing import TypedDict

from comum.banco import Banco
from comum.terminal import LARGURA, abreviar, dizer


class Item(TypedDict):
    """Um produto de um pedido, como {"produto": "livro", "quantidade": 2}."""

    produto: str
    quantidade: int


class Compra(TypedDict):
    """O que todo pedido tem: quem compra, o que compra e onde recebe."""

    cliente: str
    itens: list[Item]
    cep: str


class PedidoNovo(Compra, total=False):  # com total=False, a chave abaixo pode faltar
    """Um pedido como o cliente manda, com ou sem id."""

    id: str


class Pedido(Compra):
    """Um pedido que já entrou na loja. É um dicionário comum: pedido["id"], pedido["cep"]..."""

    id: str
    total: int  # centavos
    motivo: str | None  # None até um serviço recusar


CENARIOS = {  # o cliente, o produto, a quantidade e o CEP
    "sucesso": ("ana", "livro", 2, "01310-100"),
    "sem-estoque": ("ana", "notebook", 3, "01310-100"),
    "pagamento-recusado": ("bruno", "teclado", 1, "20040-002"),
    "envio-recusado": ("carla", "caneca", 1, "69900-062"),
}
ID = re.compile("[A-Za-z0-9._-]{1,64}")
CEP = re.compile("[0-9]{5}-?[0-9]{3}")


def novo_pedido(cliente: str, produto: str, quantidade: int, cep: str) -> PedidoNovo:
    """Devolve um pedido de um item só, ainda sem id."""
    item = Item(produto=produto, quantidade=quantidade)
    return {"cliente": cliente, "itens": [item], "cep": cep}


def conferir_pedido(pedido: object) -> None:
    """Levanta ValueError, com o nome do campo errado, se isto não é um PedidoNovo bem formado."""
    if not isinstance(pedido, dict):
        raise ValueError("use um objeto JSON, entre { e }")
    for campo in ("cliente", "itens", "cep"):
        if campo not in pedido:
            raise ValueError(f"falta o campo {campo}")
    for campo in pedido:
        if campo not in ("id", "cliente", "itens", "cep"):
            raise ValueError(f"não conheço o campo {campo!r}")
    if "id" in pedido and not _tem_formato(ID, pedido["id"]):
        raise ValueError("id: use de 1 a 64 caracteres entre A-Z a-z 0-9 . _ -")
    if not _nome_valido(pedido["cliente"]):
        raise ValueError("cliente: use de 1 a 64 caracteres")
    if not _tem_formato(CEP, pedido["cep"]):
        raise ValueError("cep: use oito dígitos, com ou sem hífen")
    _conferir_itens(pedido["itens"])


def _conferir_itens(itens: object) -> None:
    if not isinstance(itens, list) or not 1 <= len(itens) <= 50:
        raise ValueError("itens: use de 1 a 50")
    for item in itens:
        if not isinstance(item, dict) or item.keys() != {"produto", "quantidade"}:
            raise ValueError("itens: cada um só tem produto e quantidade")
        if not _nome_valido(item["produto"]):
            raise ValueError("produto: use de 1 a 64 caracteres")
        if type(item["quantidade"]) is not int or not 1 <= item["quantidade"] <= 1000:
            raise ValueError("quantidade: use um número inteiro de 1 a 1000")
    if len({item["produto"] for item in itens}) < len(itens):
        raise ValueError("itens: não repita um produto")


def _nome_valido(valor: object) -> bool:
    return isinstance(valor, str) and 1 <= len(valor) <= 64 and valor.isprintable()


def _tem_formato(padrao: re.Pattern[str], valor: object) -> bool:
    return isinstance(valor, str) and padrao.fullmatch(valor) is not None


def existe(banco: Banco, id: str) -> bool:
    """Diz se o banco de Pedidos já tem um pedido com este id."""
    return banco.execute("SELECT 1 FROM pedidos WHERE pedido = ?", (id,)).fetchone() is not None


def escolher_id(banco: Banco, pedido: PedidoNovo) -> str:
    """Devolve o id do pedido ou, se ele veio sem id, o próximo p-N livre no banco de Pedidos."""
    if "id" in pedido:
        return pedido["id"]
    numero = banco.execute("SELECT ifnull(max(rowid), 0) + 1 FROM pedidos").fetchone()[0]
    while existe(banco, f"p-{numero}"):
        numero += 1
    return f"p-{numero}"


def dizer_repetidos(ids: list[str]) -> None:
    """Avisa que estes pedidos não mudaram nada, porque os ids deles já existiam."""
    if ids:
        dizer(abreviar(f"Pedidos que já existiam, e ficam como estavam: {', '.join(ids)}", LARGURA))
