"""As opções de linha de comando que os programas têm em comum, e os pedidos que elas descrevem."""

import json
import math
import sys
from argparse import ArgumentParser, ArgumentTypeError, Namespace
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import NamedTuple

from comum.pasta import a_partir_da_raiz
from comum.pedido import CENARIOS, PedidoNovo, conferir_pedido_novo, novo_pedido
from comum.terminal import sair_com_erro

MOMENTOS = ["antes-de-gravar", "antes-de-responder", "depois-de-responder"]


class QuemCai(NamedTuple):
    """O valor de --falha QUEM[:QUANDO]."""

    quem: str
    quando: str  # um dos MOMENTOS, ou "" se ele já começa fora do ar


class LinhaDeComando(ArgumentParser):
    """Um ArgumentParser com --dados e sem abreviações. descricao: a docstring do programa."""

    def __init__(self, descricao: str):
        super().__init__(description=descricao.partition("\n\n")[0], allow_abbrev=False)
        self.add_argument("--dados", metavar="DIR", type=Path, help="a pasta dos bancos da loja")
        self.opcoes_de_pedido: list[str] = []  # as que descrevem um pedido, como "--cep"

    def aceitar_modos(self, modos: dict[str, str]) -> None:
        """Acrescenta opções das quais só cabe uma. modos: {opção: a ajuda dela}."""
        grupo = self.add_mutually_exclusive_group()
        for opcao, ajuda in modos.items():
            grupo.add_argument(opcao, action="store_true", help=ajuda)

    def aceitar_pedidos(self) -> None:
        """Acrescenta as opções que `ler_pedidos` entende e as anota em `opcoes_de_pedido`."""
        anteriores = self._padroes()
        grupo = self.add_argument_group("pedidos")
        opcao = grupo.add_argument
        opcao("--cenario", choices=list(CENARIOS), help="o padrão é sucesso")
        opcao("--cliente", help="para um pedido seu; o que faltar vem do cenário")
        opcao("--produto", help="um só; para um pedido com vários produtos, use --arquivo")
        opcao("--quantidade", type=int)
        opcao("--cep")
        opcao("--pedidos", metavar="N", type=inteiro(1), help="N vezes o mesmo pedido")
        opcao("--arquivo", metavar="F", help="um pedido JSON em cada linha; - é a entrada padrão")
        opcao("--id", help="o id do pedido; se forem vários, ID-1, ID-2...")
        self.opcoes_de_pedido = [nome for nome in self._padroes() if nome not in anteriores]

    def aceitar_passo(self) -> None:
        """Acrescenta --passo."""
        self.add_argument("--passo", action="store_true", help="espera um Enter a cada passo")

    def aceitar_falha(self, nomes: Iterable[str]) -> None:
        """Acrescenta --falha, que dá um QuemCai. Pedidos, que é a porta da loja, fica de fora."""
        podem_cair = [nome for nome in nomes if nome != "pedidos"]
        ajuda = f"QUEM é {' ou '.join(podem_cair)}, e QUANDO é {' ou '.join(MOMENTOS)}"

        def ler_quem_cai(texto: str) -> QuemCai:
            quem, dois_pontos, quando = texto.partition(":")
            if quem not in podem_cair or (dois_pontos and quando not in MOMENTOS):
                raise ArgumentTypeError(ajuda)
            return QuemCai(quem, quando)

        self.add_argument("--falha", metavar="QUEM[:QUANDO]", type=ler_quem_cai, help=ajuda)

    def ler(self, incompativeis: dict[str, list[str]]) -> Namespace:
        """Devolve as opções. incompativeis: {opção: as que não teriam efeito junto com ela}.

        O resultado tem também `a_repassar`, que é {opção de pedido que foi digitada: o valor dela}.
        """
        opcoes = self.parse_args()
        valores, padroes = _por_nome(opcoes), self._padroes()
        digitadas = [nome for nome in valores if valores[nome] != padroes[nome]]
        do_cenario = [nome for nome in self.opcoes_de_pedido if nome not in ("--arquivo", "--id")]
        for opcao, outras in {"--arquivo": do_cenario, **incompativeis}.items():
            for outra in outras:
                if opcao in digitadas and outra in digitadas:
                    self.error(f"{opcao} não combina com {outra}")
        de_pedido = [nome for nome in digitadas if nome in self.opcoes_de_pedido]
        opcoes.a_repassar = {nome: valores[nome] for nome in de_pedido}
        return opcoes

    def _padroes(self) -> dict[str, object]:
        """Devolve cada opção já acrescentada, com o valor que ela tem quando ninguém a digita."""
        return _por_nome(self.parse_args([]))


def _por_nome(opcoes: Namespace) -> dict[str, object]:
    """Devolve {o nome de uma opção, como "--sem-pedido": o valor dela}."""
    return {"--" + nome.replace("_", "-"): valor for nome, valor in vars(opcoes).items()}


def palavras_do_pedido(opcoes: Namespace) -> list[str]:
    """Devolve as opções de pedido como se digitam na pasta do projeto, como ["--pedidos", "3"]."""
    palavras = []
    for opcao, valor in opcoes.a_repassar.items():
        if opcao == "--arquivo" and valor != "-":
            valor = a_partir_da_raiz(valor)
        if valor is True:  # uma opção que não leva valor
            palavras += [opcao]
        elif str(valor).startswith("-"):  # sozinho, o valor pareceria outra opção
            palavras += [f"{opcao}={valor}"]
        else:
            palavras += [opcao, str(valor)]
    return palavras


def inteiro(minimo: int, maximo: float = math.inf) -> Callable[[str], int]:
    """Devolve o `type` de uma opção que só aceita um número inteiro entre estes dois."""
    fim = "em diante" if maximo == math.inf else f"a {maximo}"

    def converter(texto: str) -> int:
        if not texto.isdecimal() or not minimo <= int(texto) <= maximo:
            raise ArgumentTypeError(f"use um número inteiro, de {minimo} {fim}")
        return int(texto)

    return converter


def ler_pedidos(opcoes: Namespace) -> list[PedidoNovo]:
    """Devolve os pedidos que as opções descrevem. Se um está malformado, encerra o programa."""
    if opcoes.arquivo is not None:
        pedidos = _ler_arquivo(opcoes.arquivo)
    else:
        cenario = CENARIOS[opcoes.cenario or "sucesso"] * (opcoes.pedidos or 1)
        pedidos = [_conferido(_com_as_opcoes(campos, opcoes)) for campos in cenario]
    if opcoes.id is not None:
        for posicao, pedido in enumerate(pedidos):
            id = opcoes.id if len(pedidos) == 1 else f"{opcoes.id}-{posicao + 1}"
            pedidos[posicao] = _conferido({**pedido, "id": pedido.get("id", id)})
    return pedidos


def _conferido(pedido: PedidoNovo, onde: str = "pedido malformado") -> PedidoNovo:
    try:
        conferir_pedido_novo(pedido)
    except ValueError as erro:
        sair_com_erro(f"{onde}: {erro}")
    return pedido


def _com_as_opcoes(campos: tuple[str, str, int, str], opcoes: Namespace) -> PedidoNovo:
    cliente, produto, quantidade, cep = campos
    return novo_pedido(
        cliente if opcoes.cliente is None else opcoes.cliente,
        produto if opcoes.produto is None else opcoes.produto,
        quantidade if opcoes.quantidade is None else opcoes.quantidade,
        cep if opcoes.cep is None else opcoes.cep,
    )


def _ler_arquivo(nome: str) -> list[PedidoNovo]:
    try:
        conteudo = sys.stdin.buffer.read() if nome == "-" else Path(nome).read_bytes()
        # O Bloco de Notas e o PowerShell gravam em UTF-8 ou em UTF-16 e dizem qual no começo.
        texto = conteudo.decode(json.detect_encoding(conteudo))
    except OSError as erro:
        sair_com_erro(f"--arquivo: {erro}")
    except UnicodeDecodeError:
        sair_com_erro(f"--arquivo: não entendi os acentos de {nome}. Salve-o em UTF-8")
    if not texto.strip():
        sair_com_erro(f"--arquivo: {nome} não tem nenhum pedido. Escreva um em cada linha, em JSON")
    linhas = enumerate(texto.split("\n"), 1)
    return [_ler_linha(linha, f"{nome}, linha {n}") for n, linha in linhas if linha.strip()]


def _ler_linha(linha: str, onde: str) -> PedidoNovo:
    try:
        return _conferido(json.loads(linha), onde)
    except (ValueError, RecursionError):
        sair_com_erro(f"{onde}: escreva um pedido inteiro em cada linha, em JSON")
