"""De que o palco é feito. Uma peça vira um elemento da página, e estilo.css dá a forma dele."""

from collections.abc import Iterator
from typing import NamedTuple


class Peca(NamedTuple):
    """Uma caixa, um cilindro, um cartão... com outras peças ou textos dentro."""

    classes: str
    filhos: tuple["Peca | str", ...]
    raia: str  # de quem ela é, ou ""
    lugar: str  # o grid-area do CSS, ou ""

    def nomes(self) -> Iterator[str]:
        """Devolve os nomes com que uma legenda acende esta peça ou as que estão dentro dela.

        Cada classe é um nome. A trava de Estoque atende por "trava" e por "estoque.trava".
        """
        for classe in self.classes.split():
            yield from (classe, f"{self.raia}.{classe}")
        for filho in self.filhos:
            if isinstance(filho, Peca):
                yield from filho.nomes()


def peca(classes: str, *filhos: Peca | str, de: str = "", lugar: str = "") -> Peca:
    """Devolve uma peça, sem os filhos vazios. de: a raia em que ela está."""
    return Peca(classes.strip(), tuple(filter(None, filhos)), de, lugar)


def numero(posicao: int, na_recuperacao: bool = False) -> Peca | str:
    """Devolve o número de um passo, ou "" se é 0. A recuperação conta de novo: R1, R2..."""
    return peca("numero", f"{'R' if na_recuperacao else ''}{posicao}") if posicao else ""


class Clientes:
    """Sabe de quem é cada pedido. nomes: {id do pedido: o nome do cliente}."""

    def __init__(self, nomes: dict[str, str]):
        self.nomes = nomes
        self.varios = len(nomes) > 1

    def selo(self, id: str) -> Peca | str:
        """Devolve a inicial do cliente, ou "" se a história tem um cliente só."""
        if not self.varios or id not in self.nomes:
            return ""
        primeiro = self.nomes[id] == min(self.nomes.values())  # Ana tem sempre o mesmo selo
        return peca("selo" if primeiro else "selo segundo", self.nomes[id][0])

    def por_extenso(self, texto: str) -> str:
        """A página chama um pedido pelo nome de quem o fez."""
        for id, nome in self.nomes.items():
            texto = texto.replace(id, nome)
        return texto
