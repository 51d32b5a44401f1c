"""As opções de linha de comando que os programas têm em comum, e os pedidos que elas descrevem."""

import json
from argparse import ArgumentParser, ArgumentTypeError, Namespace
from pathlib import Path
from typing import NoReturn

from comum.pedido import CENARIOS, PedidoNovo, conferir_pedido, novo_pedido
from comum.terminal import DADOS, sair_com_erro


class LinhaDeComando(ArgumentParser):
    """Lê as opções de um programa. Todos têm --dados.

    descricao: o primeiro parágrafo vai para o --help. com_pedidos: se o programa recebe pedidos.
    com_passo: se ele tem --passo.
    """

    def __init__(self, descricao: str, com_pedidos: bool = False, com_passo: bool = False):
        super().__init__(description=descricao.partition("\n\n")[0])
        self.add_argument(
            "--dados",
            metavar="DIR",
            type=lambda pasta: Path(pasta).absolute(),
            default=DADOS,
            help="a pasta dos bancos de dados (o padrão é dados)",
        )
        if com_passo:
            self.chave("--passo", "espera um Enter a cada passo")
        if com_pedidos:
            self._aceitar_pedidos()

    def chave(self, nome: str, ajuda: str) -> None:
        """Acrescenta uma opção sem valor, que só liga alguma coisa."""
        self.add_argument(nome, action="store_true", help=ajuda)

    def error(self, message: str) -> NoReturn:
        """Diz numa linha só que uma opção está errada e encerra o programa."""
        sair_com_erro(f"{self.prog}: {message} (veja --help)")

    def _aceitar_pedidos(self) -> None:
        grupo = self.add_argument_group("pedidos")
        grupo.add_argument(
            "--cenario",
            metavar="NOME",
            choices=[*CENARIOS, "todos"],
            help=", ".join(CENARIOS) + " ou todos; o padrão é sucesso",
        )
        grupo.add_argument("--cliente", help="para um pedido seu; o que faltar vem do cenário")
        grupo.add_argument("--produto")
        grupo.add_argument("--quantidade", type=int)
        grupo.add_argument("--cep")
        grupo.add_argument("--pedidos", metavar="N", type=positivo, help="N vezes o mesmo pedido")
        grupo.add_argument(
            "--arquivo", metavar="F", help="um pedido JSON em cada linha; - é a entrada padrão"
        )
        grupo.add_argument("--id", help="o id do pedido; se forem vários, ID-1, ID-2...")


def positivo(texto: str) -> int:
    """Converte o valor de uma opção. Levanta ArgumentTypeError se não é um inteiro positivo."""
    if not texto.isdecimal() or int(texto) < 1:
        raise ArgumentTypeError("use um número inteiro, de 1 em diante")
    return int(texto)


def opcoes_de_pedido(opcoes: Namespace) -> list[str]:
    """Devolve as opções de pedido que foram digitadas, para passá-las a outro programa."""
    palavras = []
    for nome in ("cenario", "cliente", "produto", "quantidade", "cep", "pedidos", "arquivo", "id"):
        valor = getattr(opcoes, nome)
        if valor is not None:
            palavras += [f"--{nome}", str(valor)]
    return palavras


def ler_pedidos(opcoes: Namespace) -> list[PedidoNovo]:
    """Devolve os pedidos que as opções descrevem. Se um está malformado, encerra o programa."""
    if opcoes.arquivo is not None:
        return _ler_arquivo(opcoes.arquivo)
    cenarios = list(CENARIOS) if opcoes.cenario == "todos" else [opcoes.cenario or "sucesso"]
    pedidos = [_pedido_do_cenario(nome, opcoes) for nome in cenarios] * (opcoes.pedidos or 1)
    for posicao, pedido in enumerate(pedidos):
        if opcoes.id is not None:
            id = opcoes.id if len(pedidos) == 1 else f"{opcoes.id}-{posicao + 1}"
            pedidos[posicao] = {**pedido, "id": id}  # uma cópia, porque o dicionário se repete
        try:
            conferir_pedido(pedidos[posicao])
        except ValueError as erro:
            sair_com_erro(str(erro))
    return pedidos


def _pedido_do_cenario(nome: str, opcoes: Namespace) -> PedidoNovo:
    cliente, produto, quantidade, cep = CENARIOS[nome]
    return novo_pedido(
        cliente if opcoes.cliente is None else opcoes.cliente,
        produto if opcoes.produto is None else opcoes.produto,
        quantidade if opcoes.quantidade is None else opcoes.quantidade,
        cep if opcoes.cep is None else opcoes.cep,
    )


def _ler_arquivo(nome: str) -> list[PedidoNovo]:
    try:
        with open(0 if nome == "-" else nome, "rb") as arquivo:
            conteudo = arquivo.read()
    except OSError as erro:
        sair_com_erro(f"--arquivo: {erro}")
    # O Bloco de Notas e o PowerShell gravam em UTF-8 ou em UTF-16 e dizem qual no começo.
    texto = conteudo.decode(json.detect_encoding(conteudo), "backslashreplace")
    if not texto.strip():
        sair_com_erro(f"--arquivo: {nome} não tem nenhum pedido. Escreva um em cada linha, em JSON")
    linhas = enumerate(texto.split("\n"), 1)
    return [_ler_linha(linha, nome, numero) for numero, linha in linhas if linha.strip()]


def _ler_linha(linha: str, arquivo: str, numero: int) -> PedidoNovo:
    onde = f"{arquivo}, linha {numero}"
    try:
        pedido: PedidoNovo = json.loads(linha)
        conferir_pedido(pedido)
    except json.JSONDecodeError as erro:
        sair_com_erro(f"{onde}: não é um pedido JSON inteiro, numa linha só ({erro})")
    except (ValueError, RecursionError) as erro:
        sair_com_erro(f"{onde}: {erro}")
    return pedido
