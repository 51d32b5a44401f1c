"""Um diagrama de sequência em texto, com uma raia por participante e uma mensagem por linha."""

from collections.abc import Collection

from comum.terminal import LARGURA, abreviar

MARGEM = 11  # a coluna da primeira raia; antes dela vem o id do pedido


class Raias:
    """Monta as linhas do desenho, de até 79 colunas.

    nomes: os das raias, da esquerda para a direita. marca: o sinal de uma raia marcada.
    """

    def __init__(self, nomes: list[str], marca: str):
        self.marca = marca
        extensao = LARGURA - 1 - MARGEM
        self.colunas = {
            nome: MARGEM + posicao * extensao // (len(nomes) - 1)
            for posicao, nome in enumerate(nomes)
        }

    def cabecalho(self) -> str:
        """Devolve a linha com os nomes das raias."""
        linha = "pedido".ljust(LARGURA)
        for nome, coluna in self.colunas.items():
            inicio = min(coluna - len(nome) // 2, LARGURA - len(nome))
            linha = _sobrepor(linha, max(inicio, len("pedido ")), nome.capitalize())
        return linha.rstrip()

    def linha(
        self,
        rotulo: str,
        de: str,
        para: str,
        texto: str,
        marcadas: Collection[str] = (),
        traco: str = "─",
        nota: str = "",
    ) -> str:
        """Devolve uma seta `de` uma raia `para` outra ou, se a raia é a mesma, um ponto.

        rotulo: até 10 caracteres, antes das raias. nota: o que vem depois da seta, se couber.
        """
        linha = rotulo.ljust(LARGURA)
        for nome, coluna in self.colunas.items():
            linha = _sobrepor(linha, coluna, self.marca if nome in marcadas else "│")
        origem, destino = self.colunas[de], self.colunas[para]
        if origem == destino:
            return _com_ponto(linha, origem, abreviar(texto, 60)).rstrip()
        linha = _com_seta(linha, origem, destino, texto, traco)
        depois_da_seta = max(origem, destino) + 1
        if nota and depois_da_seta + len(nota) + 1 < LARGURA:
            linha = _sobrepor(linha, depois_da_seta, f" {nota} ")
        return linha.rstrip()


def _com_ponto(linha: str, coluna: int, texto: str) -> str:
    """O texto fica à direita do ponto ou, se não couber, do lado que tem mais espaço."""
    a_direita, a_esquerda = LARGURA - coluna - 3, coluna - MARGEM - 2
    if len(texto) <= a_direita or a_direita > a_esquerda:
        return _sobrepor(linha, coluna, f"● {abreviar(texto, a_direita)} ")
    texto = f" {abreviar(texto, a_esquerda)} "
    return _sobrepor(linha, coluna - len(texto), f"{texto}●")


def _com_seta(linha: str, origem: int, destino: int, texto: str, traco: str) -> str:
    comprimento = abs(origem - destino) - 2  # uma coluna é da ponta da seta
    texto = f" {texto} " if len(texto) + 2 < comprimento else abreviar(texto, comprimento)
    haste = texto.center(comprimento, traco)
    if linha[origem] == "│":
        linha = _sobrepor(linha, origem, "├" if origem < destino else "┤")
    if origem < destino:
        return _sobrepor(linha, origem + 1, f"{haste}►")
    return _sobrepor(linha, destino + 1, f"◄{haste}")


def _sobrepor(linha: str, coluna: int, texto: str) -> str:
    return linha[:coluna] + texto + linha[coluna + len(texto) :]
