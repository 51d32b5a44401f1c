"""O monolito: uma aplicação, quatro donos de dados e um coordenador que decide por todos.

É um programa só, mas cada dono tem o seu banco, e nenhum COMMIT vale para os quatro. Por isso cada
pedido passa pela confirmação em duas fases (2PC), que é `conduzir`, em coordenador.py.
"""

import sys
from pathlib import Path

# Daquela pasta, o monolito só usa o pacote comum/.
sys.path.append(str(Path(__file__).resolve().parents[1] / "microsservicos"))

import envio
import estoque
import pagamentos
import participante
import pedidos
from comum.banco import abrir, ler_todos, ocupar, recomecar
from comum.pedido import Opcoes, com_id, dizer_repetidos, existe, pedidos_escolhidos
from comum.terminal import POUCOS, dizer, num_terminal
from comum.invariantes import estado, mostrar_finais, veredito
from coordenador import Log, conduzir, em_duvida, recuperar
from diagrama_2pc import LogNoPalco, Palco, ParticipanteNoPalco
from participante import Participante

# Cada dono é um arquivo desta pasta: estoque.TABELAS é a variável TABELAS de estoque.py. O
# coordenador pergunta nesta ordem, e Pedidos é o primeiro.
DONOS = [pedidos, estoque, pagamentos, envio]
TABELAS = {dono.__name__: dono.TABELAS + participante.TABELAS for dono in DONOS}


def main() -> int:
    """Devolve o status de saída."""
    escolha = criar_opcoes().parse_args()
    pasta = escolha.dados / "monolito"
    if escolha.estado:
        dizer(estado(ler_todos(pasta, TABELAS)))
        return 0
    if escolha.em_duvida:
        mostrar_em_duvida(pasta, Palco([*TABELAS], escolha))
        return 0
    if escolha.limpar:
        ocupar(pasta)
        recomecar(pasta, TABELAS)
        return 0

    chegados = [] if escolha.recuperar else pedidos_escolhidos(escolha)
    ocupar(pasta)  # só um programa por vez conduz pedidos numa pasta
    palco = Palco([*TABELAS], escolha)  # com --passo, a entrada é dele daqui em diante
    participantes = abrir_participantes(pasta, palco)
    log = LogNoPalco(pasta, palco)
    if not escolha.sem_recuperar:
        recuperar_e_dizer(pasta, participantes, log)
        palco.numero = 0
    if escolha.recuperar:
        return 0
    palco.desenha = escolha.passo or len(chegados) <= POUCOS
    ids = conduzir_todos(chegados, participantes, log)
    return 0 if veredito(ler_todos(pasta, TABELAS), ids) else 1


def abrir_participantes(pasta: Path, palco: Palco) -> list[Participante]:
    """Um participante para cada dono, com o banco dele. Aqui, eles também desenham o que fazem."""
    for dono in DONOS:
        banco = abrir(pasta / f"{dono.__name__}.db", TABELAS[dono.__name__])
        palco.participantes.append(ParticipanteNoPalco(dono, banco, palco))
    return palco.participantes


def conduzir_todos(chegados: list[dict], participantes: list[Participante], log: Log) -> list[str]:
    """Os pedidos entram por aqui. Conduz um depois do outro e devolve os ids deles."""
    ids, repetidos = [], []
    banco_de_pedidos = participantes[0].banco
    for numero, chegado in enumerate(chegados, 1):
        pedido = pedidos.com_total(com_id(banco_de_pedidos, chegado))
        ids.append(pedido["id"])
        if existe(banco_de_pedidos, pedido["id"]):
            repetidos.append(pedido["id"])
        else:
            conduzir(pedido, participantes, log)
        ultimo = numero == len(chegados)
        if len(chegados) > POUCOS and (ultimo or num_terminal()):  # uma linha só, reescrita
            print(f"{numero} de {len(chegados)} pedidos", end="\n" if ultimo else "\r", flush=True)
    dizer_repetidos(repetidos)
    return [*dict.fromkeys(ids)]


def recuperar_e_dizer(pasta: Path, participantes: list[Participante], log: Log) -> None:
    """Resolve o que um programa morto deixou. Diz o que achou e como cada pedido terminou."""
    achados = em_duvida(participantes)
    if achados:
        dizer(f"Recuperação: pedidos em dúvida: {len(achados)}. Quem responde é o log")
        recuperar(participantes, log)
        mostrar_finais(ler_todos(pasta, TABELAS), list(achados))
    else:
        dizer("Recuperação: nada em dúvida")


def mostrar_em_duvida(pasta: Path, palco: Palco) -> None:
    """Mostra quem prometeu o quê, o que isso trava e o que o log diz. Não resolve nada."""
    achados = em_duvida(abrir_participantes(pasta, palco))
    if not achados:
        dizer("Nada em dúvida")
    for id, prometeram in achados.items():
        dizer(f"{id} está em dúvida", "forte")
        for quem in prometeram:
            pedido = quem.promessas().get(id)
            if pedido:  # outro programa pode ter acabado de resolver
                trava = ", ".join(quem.negocio.o_que_trava(pedido))
                dizer(f"  █ {quem.nome.capitalize():10} prometeu e trava {trava}")
        linhas_do_log = (pasta / "coordenador.log").read_text("utf-8").splitlines()
        confirmado = f"{id} CONFIRMAR" in linhas_do_log
        dizer(f"  O log {'diz: CONFIRMAR' if confirmado else 'não diz nada sobre ele'}")


def criar_opcoes() -> Opcoes:
    opcoes = Opcoes(__doc__, com_pedidos=True, com_passo=True)
    opcoes.add_argument("--estado", action="store_true", help="o estado dos quatro bancos, em JSON")
    opcoes.add_argument("--limpar", action="store_true", help="só volta às linhas iniciais")
    quebrar = opcoes.add_argument_group("quebrar e olhar")
    quebrar.add_argument(
        "--cair-em",
        metavar="N",
        type=int,
        help="morre de verdade depois da linha N, da recuperação ou do pedido",
    )
    quebrar.add_argument(
        "--fora-do-ar", metavar="DONO", choices=TABELAS, help=f"quem não vota: {', '.join(TABELAS)}"
    )
    quebrar.add_argument(
        "--em-duvida",
        action="store_true",
        help="só mostra quem prometeu o quê, o que isso trava e o que o log diz",
    )
    quebrar.add_argument("--recuperar", action="store_true", help="só recupera")
    quebrar.add_argument("--sem-recuperar", action="store_true", help="não recupera nada antes")
    return opcoes


if __name__ == "__main__":
    sys.exit(main())
