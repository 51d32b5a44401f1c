"""O placar de um lado: o veredito, quem pagou e o que saiu. Ele só conta o que teve COMMIT."""

from collections.abc import Iterator
from typing import NamedTuple

from comum.terminal import reais
from historia import Historia, estados
from pecas import Peca, Ponto, Rotulo, caixa, icone
from simulacao.narrador import Retrato


class Formato(NamedTuple):
    """As medidas de um placar. O nome é a classe dele em estilo.css."""

    nome: str
    largura: int
    altura: int


COLUNA = Formato("placar", 212, 218)  # ao lado do palco largo
TIRA = Formato("tira", 588, 44)  # embaixo do estreito


class Veredito(NamedTuple):
    """Como a compra está."""

    texto: str
    tom: str
    icone: str = ""


A_SEGUIR = Veredito("A seguir", "nevoa")
EM_ANDAMENTO = Veredito("Em andamento", "nevoa")
VENDA_FEITA = Veredito("Venda feita", "verde", "certo")
SEM_VENDA = Veredito("Sem venda", "cinza")
PROBLEMAS = {
    "no-meio": Veredito("Parou no meio", "ouro", "pausa"),
    "atrapalhou": Veredito("Faltou isolamento", "vermelho"),
    "errado": Veredito("Deu errado", "vermelho", "errado"),
}


class Conta(NamedTuple):
    """Uma linha do placar, como "Ana pagou", "R$ 100,00"."""

    nome: str
    valor: str
    icone: str


class Placar(NamedTuple):
    """O placar depois de um passo."""

    titulo: str
    veredito: Veredito
    contas: list[Conta]

    def por_extenso(self) -> str:
        """Devolve o que um leitor de tela diz."""
        contas = "".join(f"; {conta.nome} {conta.valor}" for conta in self.contas)
        return f"{self.titulo}: {self.veredito.texto}{contas}."

    def desenhar(self, formato: Formato) -> Iterator[Peca]:
        """Devolve as peças, uma embaixo da outra ou, na tira, uma ao lado da outra."""
        texto, tom, sinal = self.veredito
        veredito = caixa("selo", tom, 182, 30, Rotulo(texto, "forte contraste", sinal))
        if formato == COLUNA:
            yield Peca(Rotulo(self.titulo, "forte comeca").svg()).em(Ponto(15, 22))
            yield veredito.em(Ponto(106, 56), "veredito")
            lugares = [Ponto(44, y) for y in (102, 145, 188)]
        else:
            yield veredito.em(Ponto(103, 21), "veredito")
            lugares = [Ponto(x, 21) for x in (212, 390, 510)]
        for conta, lugar in zip(self.contas, lugares):
            svg = Rotulo(conta.nome, "cinza comeca").svg(y=-9)
            svg += Rotulo(conta.valor, "forte comeca").svg(y=9)
            if formato == COLUNA:
                svg += icone(conta.icone, Ponto(-18, 0), 20, "cinza")
            yield Peca(svg).em(lugar)


def placar_de(titulo: str, inteira: Historia, passo: int) -> Placar:
    """Devolve o placar de uma história depois deste passo."""
    if passo == 0:
        return Placar(titulo, A_SEGUIR, [])
    return Placar(titulo, _veredito(inteira, passo), list(_contas(inteira.ate(passo))))


def _veredito(inteira: Historia, passo: int) -> Veredito:
    """Uma venda feita continua feita, mesmo que um evento repetido ainda ande pelas filas."""
    registro, fim = inteira.registros[passo - 1], inteira.registros[-1]
    if registro.desfecho in PROBLEMAS:
        return PROBLEMAS[registro.desfecho]
    ja_acabou = fim.desfecho == "bem" and _terminou_igual(registro.retrato, fim.retrato)
    if registro.desfecho == "bem" or ja_acabou:
        return VENDA_FEITA if registro.retrato.pacotes else SEM_VENDA
    return EM_ANDAMENTO


def _terminou_igual(agora: Retrato, fim: Retrato) -> bool:
    em_aberto = any(raia.promessas or raia.provisorio for raia in agora.raias.values())
    return not em_aberto and estados(agora) == estados(fim)


def _contas(historia: Historia) -> Iterator[Conta]:
    """Com dois clientes, a segunda cobrança toma o lugar do estoque, que a prateleira já mostra."""
    clientes = sorted({pedido["cliente"] for pedido in historia.pedidos.values()})
    for cliente in clientes:
        pagos = [retrato.pagaram.get(cliente, 0) for retrato in historia.gravados("pagamentos")]
        if pagos[-1]:
            valor = reais(pagos[-1])
        else:
            valor = f"{reais(max(pagos))}, devolvidos" if any(pagos) else "nada"
        yield Conta(f"{cliente.capitalize()} pagou", valor, "pagamentos")
    if len(clientes) == 1:
        sairam = sum(historia.gravados("estoque")[-1].sairam.values())
        yield Conta(
            "estoque", f"−{historia.em_unidades(sairam)}" if sairam else "intacto", "estoque"
        )
    yield Conta("pacotes", str(historia.gravados("envio")[-1].pacotes), "envio")
