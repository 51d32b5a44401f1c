"""Junta as cenas de uma história num SVG só, em que cada peça sabe quando entra e quando sai.

O <use> de uma peça tem --de e --ate, e estilo.css só a mostra se --de <= --t < --ate. Para ver
o passo 9, basta pôr --t: 9 em volta do filme, e é só isso que script.js faz.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

from pecas import Peca, atributos


class Aparicao(NamedTuple):
    """Como algumas peças aparecem. As das camadas de trás são desenhadas primeiro."""

    camada: int
    de: int  # o passo em que entram
    ate: int  # o passo em que saem, ou 0 se ficam até o fim
    entrada: str


class Acervo:
    """Guarda cada desenho uma vez só. A página inteira usa os mesmos, com <use>."""

    def __init__(self) -> None:
        self.ids: dict[str, str] = {}  # {um desenho: o id dele}

    def usar(self, svg: str, x: float = 0, y: float = 0, extra: str = "") -> str:
        """Devolve o <use> que põe este desenho neste lugar."""
        id = self.ids.setdefault(svg, f"d{len(self.ids):x}")
        return f"<use href=#{id}{atributos(x=x, y=y)}{extra} />"

    def colocar(self, pecas: Iterable[Peca]) -> str:
        """Devolve o SVG destas peças, cada uma no seu lugar."""
        return "".join(self.usar(peca.svg, *peca.centro) for peca in pecas)

    def filmar(self, cenas: Sequence[Sequence[Peca]]) -> str:
        """Devolve o <use> de um filme. cenas: as peças de cada passo, a começar pelo 0."""
        grupos: dict[Aparicao, list[Peca]] = {}
        em_cena = [set(cena) for cena in cenas]
        for peca in dict.fromkeys(peca for cena in cenas for peca in cena):
            for aparicao in _aparicoes(peca, em_cena):
                grupos.setdefault(aparicao, []).append(peca)
        return self.usar("".join(self._grupo(como, grupos[como]) for como in sorted(grupos)))

    def definicoes(self) -> str:
        """Devolve o que vai dentro do <defs> da página."""
        return "\n".join(f'<g id="{id}">{svg}</g>' for svg, id in self.ids.items())

    def _grupo(self, aparicao: Aparicao, pecas: list[Peca]) -> str:
        """Muitas histórias têm os mesmos grupos, como o do cenário, que fica do começo ao fim."""
        limites = {"de": aparicao.de, "ate": aparicao.ate}
        estilo = ";".join(f"--{nome}:{passo}" for nome, passo in limites.items() if passo)
        extra = f"{atributos(aparicao.entrada)} style={estilo}" if estilo else ""
        if len(pecas) == 1:
            return self.usar(pecas[0].svg, *pecas[0].centro, extra)
        return self.usar(self.colocar(pecas), extra=extra)


def _aparicoes(peca: Peca, cenas: list[set[Peca]]) -> Iterator[Aparicao]:
    for em_cena, seguidos in groupby(range(len(cenas)), key=lambda passo: peca in cenas[passo]):
        passos = list(seguidos)
        ate = passos[-1] + 1
        if em_cena:
            yield Aparicao(peca.camada, passos[0], ate if ate < len(cenas) else 0, peca.entrada)
