"""Pagamentos: guarda o saldo de cada cliente.

Trava:     o cliente
Prometer:  só confere se o saldo dá; ainda não cobra nada
Cumprir:   cobra
Desfazer:  nada

Quem chama estas funções é participante.py. Leia lado a lado com
microsservicos/servico_pagamentos.py.
"""

from participante import Recusa

TABELAS = """
CREATE TABLE IF NOT EXISTS clientes (
    cliente TEXT PRIMARY KEY, inicial INTEGER NOT NULL,
    saldo INTEGER NOT NULL CHECK (saldo >= 0));
CREATE TABLE IF NOT EXISTS cobrancas (
    pedido TEXT PRIMARY KEY, cliente TEXT NOT NULL, total INTEGER NOT NULL);
INSERT OR IGNORE INTO clientes VALUES
    ('ana', 1000000, 1000000), ('bruno', 10000, 10000), ('carla', 100000, 100000);
"""


def o_que_trava(pedido):
    return [pedido["cliente"]]


def prometer(banco, pedido):
    cliente = banco.execute(
        "SELECT saldo FROM clientes WHERE cliente = :cliente", pedido
    ).fetchone()
    if not cliente:
        raise Recusa("cliente desconhecido")
    if cliente[0] < pedido["total"]:
        raise Recusa("saldo insuficiente")


def cumprir(banco, pedido):
    banco.execute("UPDATE clientes SET saldo = saldo - :total WHERE cliente = :cliente", pedido)
    banco.execute("INSERT INTO cobrancas VALUES (:id, :cliente, :total)", pedido)


def desfazer(banco, pedido, motivo):
    """Nada saiu do saldo: não há o que desfazer."""
