"""O `main` de Estoque, de Pagamentos e de Envio. O de Pedidos, que também envia, é só dele."""

from collections.abc import Mapping
from typing import NoReturn

from comum.opcoes import MOMENTOS, LinhaDeComando
from comum.terminal import configurar_terminal
from mensageria.conexao import ler_enderecos
from mensageria.consumidor import servir
from saga.ambiente import DO_LANCADOR, abrir_servico, nome_da_loja, ouvir_entrada, pasta_da_saga
from saga.falhas import Interferencia
from saga.servico import Tratador


def main(nome: str, tabelas: str, ouve: Mapping[str, Tratador], descricao: str) -> NoReturn:
    """Lê a linha de comando, abre o banco e ouve a fila. descricao: o texto do --help."""
    configurar_terminal()
    parser = LinhaDeComando(descricao)
    parser.aceitar_passo()
    ajuda = "morre de verdade no primeiro evento a que ainda não respondeu"
    parser.add_argument("--falha", choices=MOMENTOS, help=ajuda)
    opcoes = parser.parse_args()
    enderecos = ler_enderecos()
    enter = ouvir_entrada(opcoes.passo)
    pasta = pasta_da_saga(opcoes.dados)
    servico = abrir_servico(nome, tabelas, ouve, pasta)
    comando = pasta.comando(f"microsservicos/servico_{nome}.py")
    como_voltar = "" if DO_LANCADOR else f"Para voltar: {comando}"  # o lançador diz o que digitar
    servir(servico, nome_da_loja(pasta), enderecos, Interferencia(enter, opcoes.falha, como_voltar))
