"""O palco da saga: o RabbitMQ em cima, com uma fila para cada setor, e os setores embaixo.

Um evento sobe por uma seta até a fila de quem o ouve. Depois do ack, ele sai da fila, e o nome dele
fica na seta que desce até o setor.
"""

from collections.abc import Iterator
from itertools import pairwise

from historia import Historia, evento_na_fila
from lados import Lado
from palco import (
    LARGO,
    MINIATURA,
    SETORES,
    PalcoDeSetores,
    Planta,
    cartao,
    cartao_gravado,
    fio_ate_o_banco,
    no_banco,
    rodape_de_estoque,
)
from pecas import FRENTE, FUNDO, Peca, Ponto, Rotulo, caixa, no_tom, selo, seta

ENTREGAS = "recebe", "recebe-de-novo"


class PalcoDaSaga(PalcoDeSetores):
    """Desenha um pedido nos microsserviços."""

    TIPOS = {"evento", "evento-de-volta", "recebe", "recebe-de-novo", "ack", "queda", "reinicio"}
    TIPOS |= {"trabalho", "recusa", "compensacao", "releitura"}

    def __init__(self, lado: Lado):
        super().__init__(lado)
        if any(len(r.raias[setor].fila) > 1 for r in self.historia.retratos for setor in SETORES):
            raise ValueError("este palco só desenha um evento em cada fila")
        # Todos anotam, mas uma anotação só aparece no banco de quem cai. Em Pedidos, não caberia.
        self.anotam = {passo.de for passo in self.historia.passos("queda")} - {"pedidos"}
        self.de_volta = {
            evento_na_fila(registro.retrato, registro.passo.para)
            for registro in self.historia.registros
            if registro.passo.tipo == "evento-de-volta" and registro.passo.para
        }

    def desenhar(self, historia: Historia, planta: Planta) -> Iterator[Peca]:
        """Devolve as peças, de cima para baixo."""
        yield from _rabbitmq(planta)
        yield from _publicacoes(historia, planta)
        for setor in SETORES:
            yield _fila(setor, planta)
            yield from self._na_fila(historia, setor, planta)
            yield _entrega(historia, setor, planta)
            yield from self._os_que_sairam(historia, setor, planta)
            yield from self.programa(historia, setor, planta)
            yield fio_ate_o_banco(setor, planta)
            yield planta.banco(setor)
            if planta != MINIATURA:
                yield from self._no_banco(historia, setor, planta)

    def _tom(self, evento: str) -> str:
        return "roxo" if evento in self.de_volta else "agua"

    def _na_fila(self, historia: Historia, setor: str, planta: Planta) -> Iterator[Peca]:
        """Devolve o evento que a fila guarda ou, se ele saiu, o ack."""
        centro, largura = _fila(setor, planta).centro.mais(y=10), planta.coluna - 14
        if evento := evento_na_fila(historia.agora, setor):
            vezes = _entregas(historia, setor).count(evento)
            if historia.ultimo("ack", *ENTREGAS, de=setor) in (None, "ack"):
                estado, entrada = "à espera", "sobe"
            else:
                estado, entrada = "falta o ack" if vezes == 1 else f"{vezes}ª entrega", ""
            linhas = [Rotulo(parte, "forte branco") for parte in _em_linhas(evento, planta)]
            linhas.append(Rotulo(estado, "branco", "envelope"))
            peca = caixa(
                "cheio", self._tom(evento), largura, 50 if planta == LARGO else 57, *linhas
            )
            yield peca.em(centro, f"{setor}.evento", entrada=entrada)
        elif historia.passos("ack", de=setor):
            linhas = [Rotulo("ack", "forte", "certo"), Rotulo("o evento saiu")]
            yield caixa("", "cinza", largura, 44, *linhas).em(centro, f"{setor}.ack")

    def _os_que_sairam(self, historia: Historia, setor: str, planta: Planta) -> Iterator[Peca]:
        """Devolve o nome de cada evento que teve ack. Se ele veio duas vezes, isso também fica."""
        acks = [n for n, p in enumerate(historia.passos()) if (p.de, p.tipo) == (setor, "ack")]
        entregas = _entregas(historia.ate(max(acks, default=0)), setor)
        if len(entregas) > 2:
            raise ValueError(f"na seta de {setor.capitalize()} só cabem duas entregas")
        classes = "" if planta == LARGO else "miudo"
        for posicao, evento in enumerate(entregas):
            repetido = evento in entregas[:posicao]
            partes = ["2ª entrega"] if repetido else _em_linhas(evento, planta)
            linhas = [Rotulo(parte, classes) for parte in partes]
            largura, altura = max(linha.largura for linha in linhas) + 10, 12 + 10 * len(linhas)
            peca = caixa("vazado", self._tom(evento), largura, altura, *linhas, entrelinha=14)
            centro = _fila(setor, planta).base.mais(y=22 + 35 * posicao)
            yield peca.em(centro, f"{setor}.{'repetido' if repetido else 'recebido'}", FRENTE)

    def _no_banco(self, historia: Historia, setor: str, planta: Planta) -> Iterator[Peca]:
        mudancas = historia.mudancas(setor)
        for posicao, mudanca in enumerate(mudancas):
            nome = "compensacao" if mudanca.devolve else "cartao"
            nome = "fim" if (setor, posicao) == ("pedidos", 1) else nome
            yield no_banco(cartao_gravado(mudanca, planta), posicao, setor, nome, planta)
        anotacao = _anotacao(historia, setor, planta) if setor in self.anotam else None
        if anotacao:
            yield no_banco(anotacao, len(mudancas), setor, "anotacao", planta)
        if setor == "estoque" and not (anotacao and planta == LARGO):
            yield rodape_de_estoque(historia, planta)


def _rabbitmq(planta: Planta) -> Iterator[Peca]:
    topo, base = 32, _fila("pedidos", planta).base.y + 5
    faixa = caixa("faixa", "agua", planta.largura - 4, base - topo, raio=12)
    faixa = faixa.em(Ponto(planta.largura / 2, (topo + base) / 2), camada=FUNDO)
    yield faixa
    yield selo("agua", "RabbitMQ").em(faixa.topo.mais(y=-4), "rabbitmq", FRENTE)


def _fila(setor: str, planta: Planta) -> Peca:
    topo, altura = (48, 38) if planta == MINIATURA else (54, 86)
    fila = caixa("bandeja", "agua", planta.coluna, altura)
    nome = Rotulo(f"fila de {setor.capitalize()}" if planta == LARGO else "fila")
    y = 0 if planta == MINIATURA else 12 - altura / 2
    fila = fila._replace(svg=fila.svg + no_tom("agua", nome.svg(y=y)))
    return fila.em(Ponto(planta.setor(setor).centro.x, topo + altura / 2), f"{setor}.fila", FUNDO)


def _publicacoes(historia: Historia, planta: Planta) -> Iterator[Peca]:
    """Devolve uma seta para cada evento publicado. Quando a saga volta, as da ida desbotam."""
    passos = [passo for passo in historia.passos("evento", "evento-de-volta") if passo.para]
    ida = "palido" if historia.passos("evento-de-volta") else "agua"
    tons = {(p.de, p.para): "roxo" if p.tipo == "evento-de-volta" else ida for p in passos}
    for (de, para), tom in tons.items():
        setor, fila = planta.setor(de), _fila(para, planta)
        sentido = 1 if SETORES.index(para) > SETORES.index(de) else -1
        afastamento = sentido * (planta.coluna / 2 - 10)
        if (de, para) in pairwise(SETORES) or (para, de) in pairwise(SETORES):
            saida, ponta = setor.topo.mais(afastamento), fila.base.mais(-afastamento)
            caminho = f"M{saida}C{saida.mais(y=-40)} {ponta.mais(y=50)} {ponta.mais(y=9)}"
            yield seta(tom, caminho, ponta, sentido=-1)
        else:  # dá a volta pela direita e por cima das filas
            saida, ponta = setor.topo.mais(-afastamento), fila.topo.mais(y=4)
            canto = Ponto(planta.largura - 6, fila.topo.y - 9)
            caminho = (
                f"M{saida}C{saida.mais(y=-40)} {canto.x} {saida.y - 30} {canto.x} {fila.base.y}"
            )
            caminho += f"V{canto.y + 10}q0-10-10-10H{ponta.x + 5}q-5 0-5 5"
            yield seta(tom, caminho, ponta, sentido=1)


def _entrega(historia: Historia, setor: str, planta: Planta) -> Peca:
    """Devolve a seta da fila até o setor, que fica acesa enquanto ele trata um evento."""
    tratando = historia.ultimo("ack", "queda", *ENTREGAS, de=setor) in ENTREGAS
    ponta = planta.setor(setor).topo
    caminho = f"M{_fila(setor, planta).base}L{ponta.mais(y=-9)}"
    return seta("agua" if tratando else "palido", caminho, ponta, sentido=1)


def _entregas(historia: Historia, setor: str) -> list[str]:
    """Devolve o tipo de cada evento que o setor recebeu, com as repetições."""
    return [
        evento_na_fila(registro.retrato, setor)
        for registro in historia.registros
        if registro.passo.de == setor and registro.passo.tipo in ENTREGAS
    ]


def _em_linhas(evento: str, planta: Planta) -> list[str]:
    """No palco estreito, o nome de um evento se quebra depois do ponto."""
    return [evento] if planta == LARGO else evento.replace(".", ". ").split()


def _anotacao(historia: Historia, setor: str, planta: Planta) -> Peca | None:
    """Devolve a resposta que o setor anotou ou, se ele gravou e caiu sem anotar, a falta dela."""
    respostas = historia.linhas(setor, "respostas")
    if not respostas:
        faltou = historia.fora_do_ar(setor) and historia.mudancas(setor)
        return cartao("tracejado", "vermelho", "nenhuma", "anotação", planta) if faltou else None
    if planta != LARGO:
        return cartao("claro", "agua", "anotação", "da resposta", planta)
    causa, resposta = (respostas[-1][coluna].partition(":")[2] for coluna in ("causa", "evento"))
    linhas = [Rotulo("já tratei o evento"), Rotulo(causa, "forte")]
    linhas += [Rotulo("e a resposta é"), Rotulo(resposta, "forte")]
    return caixa("claro", "agua", planta.coluna - 14, 70, *linhas, entrelinha=16)
