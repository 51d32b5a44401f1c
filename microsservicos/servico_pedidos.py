"""Pedidos: recebe um pedido, abre a saga dele e guarda como ela terminou.

Ouve:     envio.despachado                          concluir
          estoque.recusado, estoque.liberado        cancelar
Publica:  pedido.criado; pedido.concluido ou pedido.cancelado

Envia um pedido e continua ouvindo. Leia lado a lado com monolito/pedidos.py.
"""

import json
from argparse import Namespace

from comum.banco import Banco, transacao
from comum.opcoes import DE_PEDIDO, LinhaDeComando, ler_pedidos
from comum.pedido import Compra, Pedido, PedidoNovo, dar_ids
from comum.terminal import configurar_terminal
from saga.ambiente import abrir_servico, ouvir_entrada
from saga.coreografia import Evento, novo_evento
from saga.servico import FilaDeEventos, Servico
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


def criar(banco: Banco, id: str, compra: Compra) -> Evento:
    """Calcula o total em centavos (um produto desconhecido custa 0) e grava o pedido, pendente."""
    total = 0
    for item in compra["itens"]:
        total += PRECOS.get(item["produto"], 0) * item["quantidade"]
    pedido: Pedido = {"id": id, **compra, "total": total, "motivo": None}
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
    """Marca o pedido como cancelado e guarda o motivo. Os outros serviços já compensaram."""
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


def gravar_pedidos(servico: Servico, pedidos_novos: list[PedidoNovo]) -> None:
    """Grava cada pedido junto com o seu pedido.criado, que `abrir_sagas` publica depois.

    Todo pedido entra na loja por aqui. Um id que já existe não muda nada.
    """
    with transacao(servico.banco):
        for id, pedido_novo in dar_ids(servico.banco, pedidos_novos):
            criado = criar(servico.banco, id, pedido_novo)
            conferir_criado(id, criado)
            servico.anotar(id, criado)


def abrir_sagas(servico: Servico, fila: FilaDeEventos, ultimo_aberto: int) -> int:
    """Publica o pedido.criado dos pedidos pendentes que foram gravados depois de `ultimo_aberto`.

    Recebe e devolve o rowid (o número na tabela) do último pedido que publicou. Cada conexão com o
    RabbitMQ começa do 0 e publica outra vez todos os pendentes. É assim que a saga recupera o que o
    RabbitMQ perdeu, porque quem já fez a sua parte repete a resposta.
    """
    consulta = """
        SELECT pedidos.rowid, evento, corpo FROM pedidos JOIN respostas ON causa = pedido
         WHERE pedidos.rowid > ? AND estado = 'pendente' ORDER BY pedidos.rowid"""
    eventos = []
    for rowid, id, corpo in servico.banco.execute(consulta, (ultimo_aberto,)):
        eventos.append(Evento(id, corpo))
        ultimo_aberto = rowid
    fila.publicar(eventos)
    return ultimo_aberto


def ler_opcoes() -> Namespace:
    """Devolve as opções da linha de comando. Encerra o programa se uma está errada."""
    parser = LinhaDeComando(__doc__)
    parser.aceitar_pedidos()
    parser.aceitar_passo()
    parser.aceitar_modos({"--sem-pedido": "só ouve", "--so-enviar": "só grava o pedido e termina"})
    parser.set_defaults(momento_da_falha=None)  # Pedidos é a porta da loja e não tem --falha
    return parser.ler(incompativeis={"--sem-pedido": DE_PEDIDO, "--so-enviar": ["--passo"]})


def main() -> None:
    """Grava os pedidos da linha de comando e, sem --so-enviar, fica ouvindo a fila."""
    configurar_terminal()
    opcoes = ler_opcoes()
    pedidos_novos = [] if opcoes.sem_pedido else ler_pedidos(opcoes)
    enter = ouvir_entrada(opcoes.passo)
    if opcoes.so_enviar:
        gravar_pedidos(abrir_servico("pedidos", TABELAS, OUVE, opcoes.dados), pedidos_novos)
        return

    from mensageria.conexao import ler_enderecos  # só aqui o serviço precisa do pika
    from mensageria.consumidor import servir

    enderecos = ler_enderecos()
    servico = abrir_servico("pedidos", TABELAS, OUVE, opcoes.dados)
    gravar_pedidos(servico, pedidos_novos)
    servir(servico, enderecos, opcoes, enter, abrir_sagas)


if __name__ == "__main__":
    main()
