"""Pedidos: recebe um pedido, abre a saga dele e guarda como ela terminou.

Ouve:     envio.despachado                          concluir
          estoque.recusado, estoque.liberado        cancelar
Publica:  pedido.criado; pedido.concluido ou pedido.cancelado

Envia um pedido e continua ouvindo. Leia lado a lado com monolito/pedidos.py.
"""

import json

from comum.banco import Banco, transacao
from comum.pedido import Pedido, PedidoNovo, dar_ids
from saga.coreografia import Evento, novo_evento
from saga.servico import Servico
from saga.validacao import conferir_criado

TABELAS = """
CREATE TABLE IF NOT EXISTS pedidos (
    pedido TEXT PRIMARY KEY, cliente TEXT NOT NULL,
    total INTEGER NOT NULL CHECK (typeof(total) = 'integer'),  -- centavos
    estado TEXT NOT NULL, motivo TEXT,
    itens TEXT NOT NULL);  -- o que foi pedido, em JSON
CREATE INDEX IF NOT EXISTS pendentes ON pedidos (estado) WHERE estado = 'pendente';
"""
PRECOS = {"livro": 5000, "caneca": 2500, "teclado": 20000, "notebook": 450000}  # centavos


def criar(banco: Banco, id: str, novo: PedidoNovo) -> Evento:
    """Calcula o total em centavos (um produto desconhecido custa 0) e grava o pedido, pendente."""
    total = 0
    for item in novo["itens"]:
        total += PRECOS.get(item["produto"], 0) * item["quantidade"]
    pedido: Pedido = {**novo, "id": id, "total": total, "motivo": None}
    banco.execute(
        "INSERT INTO pedidos VALUES (:id, :cliente, :total, 'pendente', NULL, :itens)",
        {**pedido, "itens": json.dumps(pedido["itens"])},
    )
    return novo_evento("pedido.criado", pedido)


def concluir(banco: Banco, pedido: Pedido) -> Evento:
    """Marca o pedido como concluído. A saga termina aqui."""
    banco.execute("UPDATE pedidos SET estado = 'concluido' WHERE pedido = :id", pedido)
    return novo_evento("pedido.concluido", pedido)


def cancelar(banco: Banco, pedido: Pedido) -> Evento:
    """Compensa `criar`, que foi o primeiro passo: marca o pedido como cancelado, com o motivo.

    É a última compensação da saga, porque os outros serviços já fizeram as deles.
    """
    banco.execute(
        "UPDATE pedidos SET estado = 'cancelado', motivo = :motivo WHERE pedido = :id", pedido
    )
    return novo_evento("pedido.cancelado", pedido)


# EVENTOS, em saga/coreografia.py, diz a quem um evento chega. OUVE diz o que o serviço faz com ele.
OUVE = {
    "envio.despachado": concluir,
    "estoque.recusado": cancelar,
    "estoque.liberado": cancelar,
}


def gravar_pedidos(servico: Servico, novos: list[PedidoNovo], sufixo: str = "") -> list[str]:
    """Grava cada pedido junto com o seu pedido.criado. Todo pedido entra na loja por aqui.

    Quem leva o evento do banco para a fila é `Servico.abrir_sagas`, em saga/servico.py.

    Devolve os ids que gravou. Um id que já existe não muda nada. sufixo: o fim dos ids que a loja
    escolhe. Você pode ignorá-lo, porque ele só é usado numa loja de vários computadores.
    """
    with transacao(servico.banco):
        por_id = dar_ids(servico.banco, novos, sufixo)
        for id, pedido_novo in por_id.items():
            criado = criar(servico.banco, id, pedido_novo)
            conferir_criado(id, criado)
            servico.anotar(id, criado)
    return list(por_id)


if __name__ == "__main__":
    from principal import main_de_pedidos

    main_de_pedidos(TABELAS, OUVE, gravar_pedidos, __doc__)
