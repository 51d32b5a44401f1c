"""Pedidos: recebe um pedido, abre a saga dele e guarda como ela terminou.

Ouve:     envio.despachado                          concluir
          estoque.recusado, estoque.liberado        cancelar
Publica:  pedido.criado; pedido.concluido ou pedido.cancelado

Envia um pedido e continua ouvindo. Leia lado a lado com monolito/pedidos.py.
"""

from comum.banco import transacao
from comum.pedido import Opcoes, com_id, dizer_repetidos, existe, pedidos_escolhidos
from coreografia import Evento, novo_evento

TABELAS = """
CREATE TABLE IF NOT EXISTS pedidos (
    pedido TEXT PRIMARY KEY, cliente TEXT NOT NULL,
    total INTEGER NOT NULL CHECK (typeof(total) = 'integer'),  -- centavos
    estado TEXT NOT NULL, motivo TEXT);
"""
PRECOS = {"livro": 5000, "caneca": 2500, "teclado": 20000, "notebook": 450000}  # centavos


def criar(banco, pedido):
    """Calcula o total em centavos (um produto desconhecido custa 0) e grava o pedido, pendente."""
    total = 0
    for item in pedido["itens"]:
        total += PRECOS.get(item["produto"], 0) * item["quantidade"]
    pedido = {**pedido, "total": total, "motivo": None}
    banco.execute("INSERT INTO pedidos VALUES (:id, :cliente, :total, 'pendente', NULL)", pedido)
    return "pedido.criado", pedido


def concluir(banco, pedido):
    banco.execute("UPDATE pedidos SET estado = 'concluido' WHERE pedido = :id", pedido)
    return "pedido.concluido", pedido


def cancelar(banco, pedido):
    banco.execute(
        "UPDATE pedidos SET estado = 'cancelado', motivo = :motivo WHERE pedido = :id", pedido
    )
    return "pedido.cancelado", pedido


# EVENTOS, de coreografia.py, diz a quem cada evento chega. OUVE diz o que este serviço faz com ele.
# Quem chama estas funções é `agir`, de servico.py, uma vez para cada evento. (Um pedido
# novo não é um evento: quem chama `criar` é `registrar`.)
OUVE = {
    "envio.despachado": concluir,
    "estoque.recusado": cancelar,
    "estoque.liberado": cancelar,
}


def registrar(servico, chegados):
    """Todo pedido entra por aqui: é gravado com o seu pedido.criado, que `abrir_sagas` publica."""
    repetidos = []
    with transacao(servico.banco):
        for chegado in chegados:
            pedido = com_id(servico.banco, chegado)
            if existe(servico.banco, pedido["id"]):
                repetidos.append(pedido["id"])
            else:
                criado = novo_evento(*criar(servico.banco, pedido))
                servico.anotar(pedido["id"], criado)  # a resposta a um pedido novo
    dizer_repetidos(repetidos)


def abrir_sagas(servico, fila, abertas):
    """A cada conexão nova, publica outra vez o pedido.criado de todo pedido pendente.

    É assim que a saga se recupera: o RabbitMQ pode ter perdido algum, e quem já fez a sua parte dá
    a mesma resposta. Depois, publica só os pedidos novos, que outro programa gravou. Quem chama
    esta função é programa.py, antes de cada lote. abertas: o número do último pedido que ela
    publicou, ou 0 numa conexão nova. Devolve esse número atualizado.
    """
    esperam = servico.banco.execute(
        """
        SELECT pedidos.rowid, evento, corpo  -- rowid: o número da linha
          FROM pedidos JOIN respostas ON pergunta = pedido
         WHERE pedidos.rowid > ? AND estado = 'pendente' ORDER BY pedidos.rowid""",
        (abertas,),
    ).fetchall()
    fila.publicar([Evento(id, corpo) for _, id, corpo in esperam])
    return esperam[-1][0] if esperam else abertas


def main():
    from consumidor import abrir_servico, viver

    opcoes = Opcoes(__doc__, com_pedidos=True, com_passo=True)
    opcoes.add_argument("--sem-pedido", action="store_true", help="só ouve")
    opcoes.add_argument("--so-enviar", action="store_true", help="só grava o pedido e termina")
    escolha = opcoes.parse_args()
    chegados = [] if escolha.sem_pedido else pedidos_escolhidos(escolha)
    servico = abrir_servico("pedidos", TABELAS, OUVE, escolha)
    registrar(servico, chegados)
    if not escolha.so_enviar:
        viver(servico, escolha, abrir_sagas)


if __name__ == "__main__":
    main()
