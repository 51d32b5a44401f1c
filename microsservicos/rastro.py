"""Onde está o meu pedido? Desenha a saga dele e diz entre quais serviços ela parou.

Ninguém escreve a história de uma saga: ela está nas respostas que os quatro serviços anotaram.
"""

from comum.banco import ler_todos
from comum.pedido import Opcoes, existe
from comum.terminal import comando, dizer
from comum.invariantes import mostrar_finais
from coreografia import EVENTOS, Evento
from diagrama_saga import RAIAS, setas
from servico import tabelas


def seguir(bancos, quem: str, pergunta: str) -> set[str]:
    """Desenha o que `quem` respondeu e segue para quem ouviu essa resposta, até o fim.

    Diz quem ainda não respondeu e devolve os serviços entre os quais a saga parou.
    """
    linha = bancos.execute(
        f"SELECT evento, corpo FROM {quem}_db.respostas WHERE pergunta = ?", (pergunta,)
    ).fetchone()
    resposta = Evento(*linha)
    dizer(setas(resposta))
    entre = set()
    for ouvinte in EVENTOS[resposta.tipo][1]:
        if bancos.execute(
            f"SELECT 1 FROM {ouvinte}_db.respostas WHERE pergunta = ?", (resposta.id,)
        ).fetchone():
            entre |= seguir(bancos, ouvinte, resposta.id)
        else:
            dizer(
                f"{resposta.pedido['id']} parou entre {quem.capitalize()} e "
                f"{ouvinte.capitalize()}, em {resposta.tipo}",
                "vermelho",
            )
            entre |= {quem, ouvinte}
    return entre


def main() -> None:
    opcoes = Opcoes(__doc__)
    opcoes.add_argument("pedidos", metavar="ID", nargs="*", help="sem ID, todos os que esperam")
    escolha = opcoes.parse_args()
    bancos = ler_todos(escolha.dados / "microsservicos", tabelas())
    ids = escolha.pedidos or [
        linha[0]
        for linha in bancos.execute(
            "SELECT pedido FROM pedidos WHERE estado = 'pendente' ORDER BY rowid"
        )
    ]
    if not ids:
        dizer("Nenhum pedido está esperando")
    parados = set()
    for id in ids:
        if existe(bancos, id):
            dizer(RAIAS.cabecalho(), "forte")
            parados |= seguir(bancos, "pedidos", id)
    mostrar_finais(bancos, ids)
    if parados:
        dizer(
            "Se todos estão rodando, reinicie Pedidos, que publica de novo os pendentes.\n"
            "Se algum não está, inicie com:"
        )
    for nome in sorted(parados):
        opcao = ["--sem-pedido"] if nome == "pedidos" else []
        dizer(f"  {comando(f'microsservicos/servico_{nome}.py', *opcao, dados=escolha.dados)}")


if __name__ == "__main__":
    main()
