"""Como um serviço começa: lê as opções, abre o banco e fica publicando e ouvindo eventos.

Estoque, Pagamentos e Envio chamam `main`. Pedidos dá os mesmos três passos no fim do arquivo dele,
porque antes do último ele grava os pedidos novos. O pacote mensageria/ só é importado dentro das
funções, para --so-gravar rodar sem o pika.
"""

from argparse import Namespace
from collections.abc import Mapping
from pathlib import Path
from typing import NoReturn

from bastidores.com_o_lancador import DO_LANCADOR, ouvir_entrada
from bastidores.diagrama import Diagrama
from bastidores.diario import Diario
from bastidores.falhas import Interferencia
from bastidores.pasta_da_loja import (
    abrir_o_banco,
    conferir_o_banco_de_pedidos,
    nome_gravado,
    pasta_da_saga,
)
from bastidores.sala import sufixo_dos_ids
from comum.banco import Banco
from comum.opcoes import MOMENTOS, LinhaDeComando, ler_pedidos
from comum.pedido import PedidoNovo
from comum.terminal import POUCOS, configurar_terminal, dizer
from saga.servico import Servico, Tratador


def main(nome: str, tabelas: str, ouve: Mapping[str, Tratador], descricao: str) -> NoReturn:
    """Roda um serviço até o programa morrer. descricao: o texto do --help."""
    opcoes = ler_opcoes(descricao)
    banco = abrir_o_banco(nome, tabelas, ouve, pasta_da_saga(opcoes.dados))
    publicar_e_ouvir(Servico(nome, ouve, banco), opcoes)


def abrir_o_banco_de_pedidos(
    tabelas: str, ouve: Mapping[str, Tratador], dados: Path | None
) -> tuple[Banco, str]:
    """Devolve o banco e o sufixo dos ids, que é "" fora de uma sala (veja bastidores/sala.py).

    dados: o valor de --dados, se houver.
    """
    pasta = pasta_da_saga(dados)
    conferir_o_banco_de_pedidos(pasta)
    return abrir_o_banco("pedidos", tabelas, ouve, pasta), sufixo_dos_ids(pasta)


def publicar_e_ouvir(servico: Servico, opcoes: Namespace) -> NoReturn:
    """Entrega o serviço a `servir`, que repete `servico.dar_uma_volta` até o programa morrer."""
    from mensageria.consumidor import servir

    pasta = pasta_da_saga(opcoes.dados)
    comando = pasta.comando(f"microsservicos/servico_{servico.nome}.py")
    como_voltar = "" if DO_LANCADOR else f"Para voltar: {comando}"  # o lançador diz o que digitar
    interferencia = Interferencia(opcoes.passo, opcoes.falha, como_voltar)
    tela = Diagrama(servico.nome) if DO_LANCADOR else Diario(servico.ouve)
    servir(servico, nome_gravado(pasta), tela, interferencia)


# --- a tela e as opções ---


def dizer_o_que_gravou(ids: list[str], so_gravar: bool) -> None:
    """Diz os ids ou, se são muitos, quantos são.

    Sob o lançador, não diz nada, a não ser com --arquivo, em que DO_LANCADOR fica desligado.
    """
    if ids and not DO_LANCADOR:
        gravados = ", ".join(ids) if len(ids) <= POUCOS else f"{len(ids)} pedidos"
        lembrete = ". Quem publica é o Pedidos desta pasta de dados" if so_gravar else ""
        dizer(f"pedidos: gravei {gravados}{lembrete}")


def ler_opcoes(descricao: str) -> Namespace:
    """Prepara a tela e o teclado e devolve as opções.

    Encerra o programa se uma opção ou RABBITMQ_URL está errada, ou se falta o pika.
    """
    configurar_terminal()
    parser = LinhaDeComando(descricao)
    parser.aceitar_passo()
    ajuda = "morre de verdade no primeiro evento a que ainda não respondeu"
    parser.add_argument("--falha", choices=MOMENTOS, help=ajuda)
    opcoes = parser.parse_args()
    conferir_o_pika_e_o_endereco()
    ouvir_entrada(opcoes.passo)
    return opcoes


def ler_opcoes_de_pedidos(descricao: str) -> tuple[Namespace, list[PedidoNovo]]:
    """Como `ler_opcoes`, mas devolve também os pedidos que as opções descrevem."""
    configurar_terminal()
    parser = LinhaDeComando(descricao)
    parser.aceitar_pedidos()
    parser.aceitar_passo()
    parser.aceitar_modos(
        {
            "--sem-pedido": "não cria um pedido, mas publica os pendentes e fica ouvindo",
            "--so-gravar": "só grava o pedido e termina",
        }
    )
    parser.set_defaults(falha=None)  # Pedidos não tem --falha
    opcoes = parser.ler({"--sem-pedido": parser.opcoes_de_pedido, "--so-gravar": ["--passo"]})
    if opcoes.arquivo == "-" and opcoes.passo:
        parser.error("--arquivo - não combina com --passo, porque os dois leem a entrada padrão")
    novos = [] if opcoes.sem_pedido else ler_pedidos(opcoes)
    if not opcoes.so_gravar:
        conferir_o_pika_e_o_endereco()
    ouvir_entrada(opcoes.passo)
    return opcoes, novos


def conferir_o_pika_e_o_endereco() -> None:
    """Se falta o pika ou RABBITMQ_URL está malformada, encerra o programa antes de gravar algo."""
    from mensageria.conexao import ler_enderecos

    ler_enderecos()
