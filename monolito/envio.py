"""Envio: despacha o que foi vendido.

Trava:     o pedido
Prometer:  só confere se a transportadora entrega no CEP
Cumprir:   despacha
Desfazer:  nada

O protocolo está em duas_fases/. Leia lado a lado com microsservicos/servico_envio.py.
"""

from comum.banco import Banco  # este arquivo não roda sozinho: rode monolito/app.py
from comum.pedido import Pedido
from duas_fases.participante import Recusa

TABELAS = """
CREATE TABLE IF NOT EXISTS envios (
    pedido TEXT PRIMARY KEY, cep TEXT NOT NULL, situacao TEXT NOT NULL);
"""
SEM_ENTREGA = "69"  # a transportadora simulada não entrega em CEPs que começam assim


def o_que_trava(pedido: Pedido) -> list[str]:
    """Devolve o id do pedido, ou seja, nada de que outro pedido precise."""
    return [pedido["id"]]


def prometer(banco: Banco, pedido: Pedido) -> None:
    """Levanta Recusa se a transportadora não entrega no CEP. Só confere."""
    if pedido["cep"].startswith(SEM_ENTREGA):
        raise Recusa("CEP fora da área de entrega")


def cumprir(banco: Banco, pedido: Pedido) -> None:
    """Despacha o pacote."""
    banco.execute("INSERT INTO envios VALUES (:id, :cep, 'despachado')", pedido)


def desfazer(banco: Banco, pedido: Pedido, motivo: str) -> None:
    """Não faz nada, porque nada foi despachado."""
