"""Pagamentos: guarda o saldo de cada cliente.

Ouve:     estoque.reservado                         cobrar
          envio.recusado                            estornar (compensação)
Publica:  pagamento.aprovado ou pagamento.recusado; pagamento.estornado

Leia lado a lado com monolito/pagamentos.py.
"""

TABELAS = """
CREATE TABLE IF NOT EXISTS clientes (
    cliente TEXT PRIMARY KEY, inicial INTEGER NOT NULL,
    saldo INTEGER NOT NULL CHECK (saldo >= 0));
CREATE TABLE IF NOT EXISTS cobrancas (
    pedido TEXT PRIMARY KEY, cliente TEXT NOT NULL, total INTEGER NOT NULL);
INSERT OR IGNORE INTO clientes VALUES
    ('ana', 1000000, 1000000), ('bruno', 10000, 10000), ('carla', 100000, 100000);
"""


def cobrar(banco, pedido):
    """Tira o total do saldo."""
    cliente = banco.execute(
        "SELECT saldo FROM clientes WHERE cliente = :cliente", pedido
    ).fetchone()
    if not cliente:
        return "pagamento.recusado", {**pedido, "motivo": "cliente desconhecido"}
    if cliente[0] < pedido["total"]:
        return "pagamento.recusado", {**pedido, "motivo": "saldo insuficiente"}
    banco.execute("UPDATE clientes SET saldo = saldo - :total WHERE cliente = :cliente", pedido)
    banco.execute("INSERT INTO cobrancas VALUES (:id, :cliente, :total)", pedido)
    return "pagamento.aprovado", pedido


def estornar(banco, pedido):
    """Soma o que foi cobrado ao saldo de agora."""
    banco.execute("UPDATE clientes SET saldo = saldo + :total WHERE cliente = :cliente", pedido)
    banco.execute("DELETE FROM cobrancas WHERE pedido = :id", pedido)
    return "pagamento.estornado", pedido


# EVENTOS, de coreografia.py, diz a quem cada evento chega. OUVE diz o que este serviço faz com ele.
# Quem chama estas funções é `agir`, de servico.py, uma vez para cada evento.
OUVE = {
    "estoque.reservado": cobrar,
    "envio.recusado": estornar,
}


if __name__ == "__main__":
    from consumidor import servir

    servir("pagamentos", TABELAS, OUVE, __doc__)
