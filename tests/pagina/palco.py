"""O que é um palco, e o que o do 2PC e o da saga têm em comum: os setores e os bancos deles."""

from abc import ABC, abstractmethod
from collections.abc import Iterator
from typing import NamedTuple

from comum.raias import Tipo
from historia import Historia, Mudanca, rodar
from lados import Lado
from pecas import FRENTE, FUNDO, Peca, Ponto, Rotulo, caixa, cilindro, fio, selo

SETORES = ["pedidos", "estoque", "pagamentos", "envio"]


class Planta(NamedTuple):
    """As medidas de um palco. O nome é a classe dele em estilo.css."""

    nome: str
    largura: int
    altura: int
    entre_colunas: int
    coluna: int  # a largura de um setor
    y_dos_setores: int

    def setor(self, nome: str) -> Peca:
        """Devolve o lugar do programa deste setor, como uma peça sem desenho."""
        x = self.largura / 2 + (SETORES.index(nome) - 1.5) * self.entre_colunas
        return Peca("", self.coluna, 36).em(Ponto(x, self.y_dos_setores))

    def banco(self, nome: str) -> Peca:
        """Devolve o banco deste setor, que vai dele até o pé do palco."""
        topo = self.setor(nome).base.mais(y=24)
        altura = self.altura - 6 - topo.y
        banco = cilindro("banco", self.coluna, altura, "banco")
        return banco.em(topo.mais(y=altura / 2), f"{nome}.banco", FUNDO)


LARGO = Planta("largo", 900, 452, 220, 200, 242)  # quando um lado está sozinho
ESTREITO = Planta("estreito", 588, 452, 144, 132, 242)  # lado a lado, no celular e no papel
MINIATURA = Planta("miniatura", 588, 222, 144, 132, 128)  # antes da aposta


class Palco(ABC):
    """Desenha a história de um lado. Levanta ValueError se não sabe desenhá-la."""

    PEDIDOS: int  # quantos pedidos ele desenha
    TIPOS: set[Tipo]  # e que passos

    def __init__(self, lado: Lado):
        self.lado = lado
        self.historia = rodar(lado.loja)
        pedidos = self.historia.pedidos.values()
        produtos = {item["produto"] for pedido in pedidos for item in pedido["itens"]}
        if len(pedidos) != self.PEDIDOS or len(produtos) != 1:
            raise ValueError(f"este palco desenha {self.PEDIDOS} pedido(s), de um só produto")
        for passo in self.historia.passos():
            if passo.tipo not in self.TIPOS:
                raise ValueError(f"este palco não desenha o passo {passo.texto!r}")

    @abstractmethod
    def desenhar(self, historia: Historia, planta: Planta) -> Iterator[Peca]:
        """Devolve as peças que mostram o último passo deste começo da história."""

    def cena(self, passo: int, planta: Planta) -> list[Peca]:
        """Devolve tudo o que está no palco depois deste passo."""
        titulo = Peca(Rotulo(self.lado.titulo, "titulo comeca").svg()).em(Ponto(14, 17))
        return [titulo, *self.desenhar(self.historia.ate(passo), planta)]

    def miniatura(self) -> list[Peca]:
        """Devolve o palco antes do primeiro passo, com um aviso do que vai acontecer."""
        return [*self.cena(0, MINIATURA), *self.avisos()]

    def avisos(self) -> Iterator[Peca]:
        """Devolve as peças que só a miniatura tem."""
        yield from ()


class PalcoDeSetores(Palco):
    """Um palco em que cada setor é um programa, com o banco dele embaixo."""

    PEDIDOS = 1

    def lugar(self, quem: str, planta: Planta) -> Peca:
        """Devolve o lugar de um programa, como uma peça sem desenho."""
        return planta.setor(quem)

    def avisos(self) -> Iterator[Peca]:
        """Marca quem vai cair e quem vai recusar."""
        for passo in self.historia.passos("queda", "recusa"):
            cai = passo.tipo == "queda"
            aviso = (
                selo("vermelho", "vai cair", "raio")
                if cai
                else selo("roxo", "vai recusar", "errado")
            )
            yield aviso.em(self.lugar(passo.de, MINIATURA).base.mais(y=6), camada=FRENTE)

    def programa(self, historia: Historia, quem: str, planta: Planta) -> Iterator[Peca]:
        """Devolve a caixa de um programa e o selo que diz como ele está."""
        lugar, icone = self.lugar(quem, planta), quem if planta == LARGO else ""
        if historia.fora_do_ar(quem):
            forma, tom, classes = "caido", "vermelho", "forte grande"
        else:
            forma, tom, classes = "cheio", "tinta", "forte grande branco"
        rotulo = Rotulo(quem.capitalize(), classes, icone)
        yield caixa(forma, tom, lugar.largura, lugar.altura, rotulo).em(lugar.centro)
        if estado := _selo_de(historia, quem):
            yield estado.em(lugar.base.mais(y=6), f"{quem}.selo", FRENTE)


def _selo_de(historia: Historia, quem: str) -> Peca | None:
    if historia.fora_do_ar(quem):
        return selo("vermelho", "fora do ar", "raio")
    if historia.agora.raias[quem].promessas:
        return selo("ouro", "em dúvida")
    if historia.ultimo(de=quem) == "releitura":
        return selo("agua", "já tratei")
    if historia.passos("recusa", de=quem):
        return selo("roxo", "recusou", "errado")
    if historia.passos("reinicio", de=quem):
        return selo("cinza", "voltou")
    return None


# --- o que fica dentro de um banco ---


def fio_ate_o_banco(setor: str, planta: Planta) -> Peca:
    """Devolve a linha que liga um setor ao banco dele."""
    return fio(f"M{planta.setor(setor).base}L{planta.banco(setor).topo.mais(y=10)}")


def cartao(forma: str, tom: str, valor: str, nota: str, planta: Planta) -> Peca:
    """Devolve algo que um banco guarda: um valor e, embaixo, uma palavra sobre ele."""
    classes = "forte valor grande" if planta == LARGO else "forte valor"
    return caixa(
        forma, tom, planta.coluna - 14, 41, Rotulo(valor, classes), Rotulo(nota, "segunda")
    )


def cartao_gravado(mudanca: Mudanca, planta: Planta) -> Peca:
    """Devolve o cartão de uma mudança que teve COMMIT."""
    if mudanca.devolve:
        return cartao("claro", "roxo", mudanca.texto, "novo COMMIT", planta)
    return cartao("vazado", "tinta", mudanca.texto, "COMMIT", planta)


def no_banco(peca: Peca, posicao: int, setor: str, nome: str, planta: Planta) -> Peca:
    """Põe um cartão no banco de um setor. posicao: 0 ou 1, de cima para baixo."""
    if posicao > 1:
        raise ValueError(f"no banco de {setor.capitalize()} só cabem dois cartões")
    topo = planta.banco(setor).topo.mais(y=27 + 51 * posicao)
    return peca.em(topo.mais(y=peca.altura / 2), f"{setor}.{nome}")


def rodape(texto: str, setor: str, planta: Planta) -> Peca:
    """Devolve uma linha cinza no pé de um banco, como "há 98 livros"."""
    peca = caixa("", "cinza", planta.coluna - 14, 20, Rotulo(texto))
    return peca.em(planta.banco(setor).base.mais(y=-23), f"{setor}.rodape")


def rodape_de_estoque(historia: Historia, planta: Planta) -> Peca:
    """Devolve a linha que diz quantas unidades há na prateleira."""
    return rodape(f"há {historia.em_unidades(historia.na_prateleira())}", "estoque", planta)
