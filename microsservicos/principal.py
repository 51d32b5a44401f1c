"""Como um serviço começa. Pedidos usa `main_de_pedidos`, e os outros usam `main`.

As duas funções terminam em `servir`, que repete `Servico.dar_uma_volta` até o programa morrer. O
pacote mensageria/ só é importado dentro delas, para --so-enviar rodar sem o pika.
"""

from argparse import Namespace
from collections.abc import Callable, Mapping
from typing import NoReturn

from comum.opcoes import MOMENTOS, LinhaDeComando, ler_pedidos
from comum.pedido import PedidoNovo
from comum.terminal import POUCOS, configurar_terminal, dizer
from saga.ambiente import (
    DO_LANCADOR,
    abrir_servico,
    conferir_o_banco_de_pedidos,
    nome_da_loja,
    ouvir_entrada,
    pasta_da_saga,
)
from saga.falhas import Interferencia
from saga.sala import sufixo_dos_ids
from saga.servico import Servico, Tratador


def main(nome: str, tabelas: str, ouve: Mapping[str, Tratador], descricao: str) -> NoReturn:
    """Lê a linha de comando, abre o banco e ouve a fila. descricao: o texto do --help."""
    from mensageria.conexao import ler_enderecos
    from mensageria.consumidor import servir

    configurar_terminal()
    opcoes = ler_opcoes(descricao)
    enderecos = ler_enderecos()
    enter = ouvir_entrada(opcoes.passo)

    pasta = pasta_da_saga(opcoes.dados)
    loja = nome_da_loja(pasta)
    servico = abrir_servico(nome, tabelas, ouve, pasta)

    comando = pasta.comando(f"microsservicos/servico_{nome}.py")
    como_voltar = "" if DO_LANCADOR else f"Para voltar: {comando}"  # o lançador diz o que digitar
    servir(servico, loja, enderecos, Interferencia(enter, opcoes.falha, como_voltar))


def main_de_pedidos(
    tabelas: str,
    ouve: Mapping[str, Tratador],
    gravar_pedidos: Callable[[Servico, list[PedidoNovo], str], list[str]],
    descricao: str,
) -> None:
    """Como `main`, mas antes grava os pedidos da linha de comando. Com --so-enviar, só os grava."""
    configurar_terminal()
    opcoes = ler_opcoes_de_pedidos(descricao)
    novos = [] if opcoes.sem_pedido else ler_pedidos(opcoes)
    if not opcoes.so_enviar:  # sem o pika, ou com um endereço malformado, nada deve ser gravado
        from mensageria.conexao import ler_enderecos
        from mensageria.consumidor import servir

        enderecos = ler_enderecos()
    enter = ouvir_entrada(opcoes.passo)

    pasta = pasta_da_saga(opcoes.dados)
    conferir_o_banco_de_pedidos(pasta)
    loja = nome_da_loja(pasta)
    servico = abrir_servico("pedidos", tabelas, ouve, pasta)

    ids = gravar_pedidos(servico, novos, sufixo_dos_ids(pasta))
    dizer_o_que_gravou(ids, opcoes.so_enviar)
    if not opcoes.so_enviar:
        servir(servico, loja, enderecos, Interferencia(enter))


# --- a tela e as opções ---


def dizer_o_que_gravou(ids: list[str], so_enviar: bool) -> None:
    """Diz os ids ou, se são muitos, quantos são. Sob o lançador, não diz nada."""
    if ids and not DO_LANCADOR:
        gravados = ", ".join(ids) if len(ids) <= POUCOS else f"{len(ids)} pedidos"
        lembrete = ". Só um Pedidos com esta pasta de dados vai publicar" if so_enviar else ""
        dizer(f"pedidos: gravei {gravados}{lembrete}")


def ler_opcoes(descricao: str) -> Namespace:
    """Devolve as opções de um serviço que só ouve. Encerra o programa se uma está errada."""
    parser = LinhaDeComando(descricao)
    parser.aceitar_passo()
    ajuda = "morre de verdade no primeiro evento a que ainda não respondeu"
    parser.add_argument("--falha", choices=MOMENTOS, help=ajuda)
    return parser.parse_args()


def ler_opcoes_de_pedidos(descricao: str) -> Namespace:
    """Devolve as opções de Pedidos. Encerra o programa se uma está errada."""
    parser = LinhaDeComando(descricao)
    parser.aceitar_pedidos()
    parser.aceitar_passo()
    parser.aceitar_modos({"--sem-pedido": "só ouve", "--so-enviar": "só grava o pedido e termina"})
    return parser.ler({"--sem-pedido": parser.opcoes_de_pedido, "--so-enviar": ["--passo"]})
