"""As peças de que um palco é feito. As medidas são unidades do viewBox, em que a letra tem 16.

Uma peça nasce com o centro em (0, 0), e `em` a leva para o lugar dela, que costuma ser uma âncora
de outra peça: selo(...).em(programa.base). As formas e os tons são classes de estilo.css.
"""

import html
from functools import cache
from typing import NamedTuple

FUNDO, MEIO, FRENTE = range(3)  # as camadas
ICONE = 18  # o lado de um ícone
LETRAS = {"miudo": 14, "grande": 18, "titulo": 20}  # o tamanho da letra de cada classe


class Ponto(NamedTuple):
    """Um lugar do palco. O y cresce para baixo."""

    x: float
    y: float

    def mais(self, x: float = 0, y: float = 0) -> "Ponto":
        """Devolve o ponto que fica a esta distância."""
        return Ponto(self.x + x, self.y + y)

    def __str__(self) -> str:
        return f"{self.x:g} {self.y:g}"


class Peca(NamedTuple):
    """Um desenho e o lugar dele. Duas peças iguais em passos seguidos são a mesma, que ficou."""

    svg: str
    largura: float = 0
    altura: float = 0
    raio: float = 8  # dos cantos
    centro: Ponto = Ponto(0, 0)
    nome: str = ""  # como uma legenda a acende: "estoque.trava", ou só "trava"
    camada: int = MEIO
    entrada: str = ""  # "sobe" ou "desce", se ela entra em cena andando

    def em(self, centro: Ponto, nome: str = "", camada: int = MEIO, entrada: str = "") -> "Peca":
        """Devolve a peça com o centro neste ponto."""
        return self._replace(centro=centro, nome=nome, camada=camada, entrada=entrada)

    @property
    def topo(self) -> Ponto:
        """O meio da borda de cima."""
        return self.centro.mais(y=-self.altura / 2)

    @property
    def base(self) -> Ponto:
        """O meio da borda de baixo."""
        return self.centro.mais(y=self.altura / 2)

    @property
    def esquerda(self) -> Ponto:
        """O meio da borda esquerda."""
        return self.centro.mais(x=-self.largura / 2)

    @property
    def direita(self) -> Ponto:
        """O meio da borda direita."""
        return self.centro.mais(x=self.largura / 2)


class Rotulo(NamedTuple):
    """Uma linha de texto, que pode começar com um dos ícones de modelo.html."""

    texto: str
    classes: str = ""
    icone: str = ""
    tom_do_icone: str = ""  # se não é o do texto

    @property
    def largura(self) -> int:
        """Uma estimativa para a fonte Arial, porque o SVG não mede nem quebra um texto."""
        classes = self.classes.split()
        letra = next((LETRAS[classe] for classe in classes if classe in LETRAS), 16)
        peso = 1.07 if "forte" in classes else 1
        texto = round(sum(map(_centesimos, self.texto)) * letra * peso / 100)
        return texto + (ICONE + 5 * bool(self.texto) if self.icone else 0)

    def svg(self, x: float = 0, y: float = 0) -> str:
        """Devolve o rótulo com o centro neste ponto ou, com a classe `comeca`, com o começo."""
        comeca = "comeca" in self.classes
        svg = ""
        if self.icone:
            centro = Ponto(x + ICONE / 2 - (0 if comeca else self.largura / 2), y)
            svg = icone(self.icone, centro, classes=self.tom_do_icone or self.classes)
            x += (ICONE + 5) / (1 if comeca else 2)
        if self.texto:
            atributos = atributos_de(x=x, y=y + 5.5, classes=self.classes)
            svg += f"<text{atributos}>{html.escape(self.texto)}</text>"
        return svg


def _centesimos(letra: str) -> int:
    """Devolve a largura da letra, em centésimos da altura dela."""
    if letra in "iíjlftrI .,:!":
        return 28
    if letra in "mM":
        return 83
    return 70 if letra.isupper() else 55


def atributos_de(classes: str = "", **medidas: float) -> str:
    """Devolve atributos de SVG, como ' class="fio" x=3'. O que é zero ou vazio fica de fora.

    São milhares, e sem as aspas, que o HTML dispensa, a página fica bem menor.
    """
    texto = "".join(f" {nome}={round(valor, 1):g}" for nome, valor in medidas.items() if valor)
    return f' class="{classes}"{texto}' if classes else texto


def icone(nome: str, centro: Ponto, lado: float = ICONE, classes: str = "") -> str:
    """Devolve o SVG de um dos ícones de modelo.html."""
    x, y = centro.mais(-lado / 2, -lado / 2)
    atributos = atributos_de(f"icone {classes}".strip(), x=x, y=y, width=lado, height=lado)
    return f'<use href="#i-{nome}"{atributos} />'


def retangulo(forma: str, largura: float, altura: float, raio: float, x: float = 0) -> str:
    """Devolve o SVG de um retângulo com o centro em (x, 0)."""
    x, y = x - largura / 2, -altura / 2
    return f"<rect{atributos_de(forma, x=x, y=y, width=largura, height=altura, rx=raio)} />"


def no_tom(tom: str, *svg: str) -> str:
    """Junta desenhos num grupo, de que eles herdam a cor."""
    return f'<g class="{tom}">{"".join(svg)}</g>'


@cache
def caixa(
    forma: str,
    tom: str,
    largura: float,
    altura: float,
    *rotulos: Rotulo,
    raio: float = 8,
    entrelinha: float = 18,
) -> Peca:
    """Devolve um retângulo com estas linhas no meio. Levanta ValueError se uma delas não cabe."""
    svg = [retangulo(forma, largura, altura, raio)] if forma else []
    for linha, rotulo in enumerate(rotulos):
        if rotulo.largura > largura - 4:
            raise ValueError(f"{rotulo.texto!r} não cabe numa peça de largura {largura:g}")
        svg.append(rotulo.svg(y=(linha - (len(rotulos) - 1) / 2) * entrelinha))
    return Peca(no_tom(tom, *svg), largura, altura, raio)


def pilula(forma: str, tom: str, rotulo: Rotulo, altura: float = 22) -> Peca:
    """Devolve uma caixa de pontas redondas, do tamanho do rótulo."""
    return caixa(forma, tom, rotulo.largura + 18, altura, rotulo, raio=altura / 2)


def selo(tom: str, texto: str, icone: str = "") -> Peca:
    """Devolve a pílula de cor cheia que diz como alguém está."""
    return pilula("selo", tom, Rotulo(texto, "forte contraste", icone), altura=24)


@cache
def cilindro(forma: str, largura: float, altura: float, tampa: str) -> Peca:
    """Devolve um banco de dados, ou o log, com um nome na tampa."""
    meia, y = largura / 2, altura / 2 - 10
    caminho = f"M{Ponto(-meia, -y)}V{y:g}A{meia:g} 10 0 0 0 {Ponto(meia, y)}V{-y:g}"
    corpo = f'<path class="{forma}" d="{caminho}"/>'
    elipse = f"<ellipse{atributos_de(f'{forma} tampa', cy=-y, rx=meia, ry=10)} />"
    return Peca(corpo + elipse + Rotulo(tampa, "terra").svg(y=-y - 1), largura, altura)


def fio(caminho: str) -> Peca:
    """Devolve uma linha cinza, atrás de tudo. caminho: o atributo `d` do SVG."""
    return Peca(f'<path class="fio" d="{caminho}"/>', camada=FUNDO)


def seta(tom: str, caminho: str, ponta: Ponto, sentido: int) -> Peca:
    """Devolve um caminho com uma ponta de 10 unidades. sentido: 1 para baixo, −1 para cima."""
    triangulo = f'<path class="cheio" d="M{ponta}l-6 {-10 * sentido}h12z"/>'
    return Peca(no_tom(tom, f'<path class="seta" d="{caminho}"/>', triangulo))


def anel(peca: Peca) -> Peca:
    """Devolve o contorno azul de uma peça que a legenda acende."""
    svg = retangulo("anel", peca.largura + 4, peca.altura + 4, peca.raio + 2)
    return Peca(svg).em(peca.centro)
