"""Como um pedido chega à loja.

Um pedido: {"id": "p-1", "cliente": "ana", "itens": [{"produto": "livro", "quantidade": 2}],
"cep": "01310-100"}
"""

import argparse
import json
import re
import sqlite3
from pathlib import Path

from comum.terminal import DADOS, LARGURA, curto, dizer, recusar

CENARIOS = {  # o cliente, o produto, a quantidade e o CEP
    "sucesso": ("ana", "livro", 2, "01310-100"),
    "sem-estoque": ("ana", "notebook", 3, "01310-100"),
    "pagamento-recusado": ("bruno", "teclado", 1, "20040-002"),
    "envio-recusado": ("carla", "caneca", 1, "69900-062"),
}


# --- um pedido ---


def conferir(pedido: dict) -> None:
    """Se o pedido não está bem formado, levanta ValueError, que diz o campo errado.

    O id pode faltar: quem grava o pedido cria um.
    """

    def exigir(certo: object, conselho: str) -> None:
        if not certo:
            raise ValueError(conselho)

    exigir(isinstance(pedido, dict), "use um objeto JSON, entre { e }")
    for campo in ("cliente", "itens", "cep"):
        exigir(campo in pedido, f"falta o campo {campo}")
    for campo in pedido:
        exigir(campo in ("id", "cliente", "itens", "cep"), f"não conheço o campo {campo!r}")
    exigir(
        _casa("[A-Za-z0-9._-]{1,64}", pedido.get("id", "p-1")),
        "id: use de 1 a 64 caracteres entre A-Z a-z 0-9 . _ -",
    )
    exigir(_texto(pedido["cliente"]), "cliente: use de 1 a 64 caracteres")
    exigir(_casa("[0-9]{5}-?[0-9]{3}", pedido["cep"]), "cep: use oito dígitos, com ou sem hífen")
    itens = pedido["itens"]
    exigir(isinstance(itens, list) and 1 <= len(itens) <= 50, "itens: use de 1 a 50")
    for item in itens:
        exigir(
            isinstance(item, dict) and item.keys() == {"produto", "quantidade"},
            "itens: cada um só tem produto e quantidade",
        )
        exigir(_texto(item["produto"]), "produto: use de 1 a 64 caracteres")
        exigir(
            type(item["quantidade"]) is int and 1 <= item["quantidade"] <= 1000,
            "quantidade: use um número inteiro de 1 a 1000",
        )
    produtos = {item["produto"] for item in itens}
    exigir(len(produtos) == len(itens), "itens: não repita um produto")


def _texto(valor: object) -> bool:
    return isinstance(valor, str) and 1 <= len(valor) <= 64 and valor.isprintable()


def _casa(padrao: str, valor: object) -> bool:
    return isinstance(valor, str) and re.fullmatch(padrao, valor) is not None


def existe(banco: sqlite3.Connection, id: str) -> bool:
    """Diz se este pedido já está no banco de Pedidos."""
    return banco.execute("SELECT 1 FROM pedidos WHERE pedido = ?", (id,)).fetchone() is not None


def com_id(banco: sqlite3.Connection, pedido: dict) -> dict:
    """O pedido com um id. Se veio sem, é p-N: um a mais do que os que há, ou o próximo livre."""
    if "id" in pedido:
        return pedido
    numero = banco.execute("SELECT ifnull(max(rowid), 0) + 1 FROM pedidos").fetchone()[0]
    while existe(banco, f"p-{numero}"):
        numero += 1
    return {"id": f"p-{numero}", **pedido}


def dizer_repetidos(ids: list[str]) -> None:
    """Avisa que os pedidos com um id que já existe não mudaram nada."""
    if ids:
        dizer(curto(f"Pedidos que já existiam, e ficam como estavam: {', '.join(ids)}", LARGURA))


# --- a linha de comando ---


class Opcoes(argparse.ArgumentParser):
    """As opções de um programa. com_pedidos: se recebe pedidos. com_passo: se espera um Enter."""

    def __init__(self, descricao: str, com_pedidos: bool = False, com_passo: bool = False):
        super().__init__(description=descricao.partition("\n\n")[0])
        self.add_argument(
            "--dados",
            metavar="DIR",
            type=lambda pasta: Path(pasta).absolute(),
            default=DADOS,
            help="a pasta dos bancos de dados (o padrão é dados)",
        )
        if com_passo:
            self.add_argument("--passo", action="store_true", help="espera um Enter a cada passo")
        if com_pedidos:
            grupo = self.add_argument_group("pedidos")
            grupo.add_argument(
                "--cenario",
                metavar="NOME",
                choices=[*CENARIOS, "todos"],
                help=", ".join(CENARIOS) + " ou todos; o padrão é sucesso",
            )
            grupo.add_argument("--cliente", help="um pedido seu: o que faltar vem do cenário")
            grupo.add_argument("--produto")
            grupo.add_argument("--quantidade", type=int)
            grupo.add_argument("--cep")
            grupo.add_argument("--pedidos", metavar="N", type=int, help="N vezes o mesmo pedido")
            grupo.add_argument(
                "--arquivo", metavar="F", help="um pedido JSON em cada linha; - é a entrada padrão"
            )
            grupo.add_argument("--id", help="o id do pedido; se forem vários, ID-1, ID-2...")


def pedidos_escolhidos(escolha: argparse.Namespace) -> list[dict]:
    """Os pedidos da linha de comando, já conferidos. Se um não serve, nenhum entra."""
    if escolha.arquivo is not None:
        return ler_arquivo(escolha.arquivo)
    pedidos = []
    for nome in CENARIOS if escolha.cenario == "todos" else [escolha.cenario or "sucesso"]:
        cliente, produto, quantidade, cep = CENARIOS[nome]
        item = {
            "produto": produto if escolha.produto is None else escolha.produto,
            "quantidade": quantidade if escolha.quantidade is None else escolha.quantidade,
        }
        pedidos.append(
            {
                "cliente": cliente if escolha.cliente is None else escolha.cliente,
                "itens": [item],
                "cep": cep if escolha.cep is None else escolha.cep,
            }
        )
    if escolha.pedidos is not None:
        pedidos *= escolha.pedidos
    if escolha.id is not None:
        ids = [f"{escolha.id}-{numero}" for numero in range(1, len(pedidos) + 1)]
        if len(pedidos) == 1:
            ids = [escolha.id]
        pedidos = [{"id": id, **pedido} for id, pedido in zip(ids, pedidos)]
    for pedido in pedidos:
        try:
            conferir(pedido)
        except ValueError as erro:
            recusar(str(erro))
    return pedidos


def ler_arquivo(nome: str) -> list[dict]:
    """Um pedido JSON em cada linha. Se uma linha tem erro, nenhum entra."""
    pedidos, numero = [], 1
    try:
        with open(0 if nome == "-" else nome, "rb") as arquivo:
            lido = arquivo.read()
        # O Bloco de Notas e o PowerShell gravam em UTF-8 ou em UTF-16 e dizem qual no começo.
        texto = lido.decode(json.detect_encoding(lido), "backslashreplace")
        for numero, linha in enumerate(texto.split("\n"), 1):
            if linha.strip():
                pedidos.append(json.loads(linha))
                conferir(pedidos[-1])
    except OSError as erro:
        recusar(f"--arquivo: {erro}")
    except json.JSONDecodeError as erro:
        recusar(f"{nome}, linha {numero}: não é um pedido JSON inteiro, numa linha só ({erro})")
    except (ValueError, RecursionError) as erro:
        recusar(f"{nome}, linha {numero}: {erro}")
    return pedidos
