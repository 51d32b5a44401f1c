"""Pedidos: calcula o total de um pedido e guarda como ele terminou.

Trava:     o próprio pedido
Prometer:  grava o pedido como pendente; nunca diz NÃO
Cumprir:   muda para concluido
Desfazer:  muda para cancelado, com o motivo

O protocolo está em duas_fases/. Leia lado a lado com microsservicos/servico_pedidos.py.
"""

import json

from comum.banco import Banco  # este arquivo não roda sozinho: rode monolito/app.py
from comum.pedido import Pedido, PedidoNovo

TABELAS = """
CREATE TABLE IF NOT EXISTS pedidos (
    pedido TEXT PRIMARY KEY, cliente TEXT NOT NULL,
    total INTEGER NOT NULL CHECK (typeof(total) = 'integer'),  -- centavos
    estado TEXT NOT NULL, motivo TEXT,
    itens TEXT NOT NULL);  -- o que foi pedido, em JSON
"""
PRECOS = {"livro": 5000, "caneca": 2500, "teclado": 20000, "notebook": 450000}  # centavos


def criar(id: str, novo: PedidoNovo) -> Pedido:
    """Devolve o pedido com o total em centavos (um produto desconhecido custa 0).

    Quem grava o pedido é `prometer`. Na saga, `criar` calcula e já grava.
    """
    total = 0
    for item in novo["itens"]:
        total += PRECOS.get(item["produto"], 0) * item["quantidade"]
    return {**novo, "id": id, "total": total, "motivo": None}


def o_que_trava(pedido: Pedido) -> list[str]:
    """Devolve o id do pedido, ou seja, nada de que outro pedido precise."""
    return [pedido["id"]]


def prometer(banco: Banco, pedido: Pedido) -> None:
    """Grava o pedido como pendente.

    Nunca recusa. Se recusasse, o pedido nem seria gravado, e não haveria o que cancelar.
    """
    banco.execute(
        "INSERT INTO pedidos VALUES (:id, :cliente, :total, 'pendente', NULL, :itens)",
        {**pedido, "itens": json.dumps(pedido["itens"])},
    )


def cumprir(banco: Banco, pedido: Pedido) -> None:
    """Marca o pedido como concluído."""
    banco.execute("UPDATE pedidos SET estado = 'concluido' WHERE pedido = :id", pedido)


def desfazer(banco: Banco, pedido: Pedido, motivo: str) -> None:
    """Marca o pedido como cancelado e guarda o motivo."""
    banco.execute(
        "UPDATE pedidos SET estado = 'cancelado', motivo = ? WHERE pedido = ?",
        (motivo, pedido["id"]),
    )
