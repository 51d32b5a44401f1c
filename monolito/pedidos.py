"""Pedidos: calcula o total de um pedido e guarda como ele terminou.

Trava:     o próprio pedido
Prometer:  grava o pedido como pendente; nunca diz NÃO
Cumprir:   muda para concluido
Desfazer:  muda para cancelado, com o motivo

Quem chama estas funções é participante.py (`com_total`, app.py). Leia lado a lado com
microsservicos/servico_pedidos.py.
"""

TABELAS = """
CREATE TABLE IF NOT EXISTS pedidos (
    pedido TEXT PRIMARY KEY, cliente TEXT NOT NULL,
    total INTEGER NOT NULL CHECK (typeof(total) = 'integer'),  -- centavos
    estado TEXT NOT NULL, motivo TEXT);
"""
PRECOS = {"livro": 5000, "caneca": 2500, "teclado": 20000, "notebook": 450000}  # centavos


def com_total(pedido):
    """Devolve o pedido com o total, em centavos. Um produto desconhecido custa 0."""
    total = 0
    for item in pedido["itens"]:
        total += PRECOS.get(item["produto"], 0) * item["quantidade"]
    return {**pedido, "total": total}


def o_que_trava(pedido):
    return [pedido["id"]]


def prometer(banco, pedido):
    banco.execute("INSERT INTO pedidos VALUES (:id, :cliente, :total, 'pendente', NULL)", pedido)


def cumprir(banco, pedido):
    banco.execute("UPDATE pedidos SET estado = 'concluido' WHERE pedido = :id", pedido)


def desfazer(banco, pedido, motivo):
    banco.execute(
        "UPDATE pedidos SET estado = 'cancelado', motivo = ? WHERE pedido = ?",
        (motivo, pedido["id"]),
    )
