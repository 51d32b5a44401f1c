"""O palco da saga: o RabbitMQ em cima, com uma fila para cada setor, e os setores embaixo.

Um evento sobe por uma seta até a fila de quem o ouve. Depois do ack, ele sai da fila, e o nome dele
fica na seta que desce até o setor.
"""

from collections.abc import Iterator

from comum.raias import Tipo
from historia import Historia, evento_na_fila
from palco import MINIATURA, SETORES, PalcoDeSetores
from pecas import FRENTE, FUNDO, Peca, Ponto, Rotulo, caixa, selo, seta

ENTREGAS: list[Tipo] = ["recebe", "recebe-de-novo"]


class PalcoDaSaga(PalcoDeSetores):
    """Desenha um pedido nos microsserviços."""

    TIPOS = {*ENTREGAS, "evento", "evento-de-volta", "ack", "queda", "reinicio"}
    TIPOS |= {"trabalho", "recusa", "compensacao", "releitura"}

    def desenhar(self) -> Iterator[Peca]:
        """Os bancos da miniatura ficam vazios."""
        altura = self._fila("pedidos").base(5).y - 32
        faixa = caixa("faixa", "agua", self.vista.largura - 4, altura)
        faixa = faixa.em(Ponto(self.meio, 32 + altura / 2), camada=FUNDO)
        yield from (faixa, selo("agua", "RabbitMQ").em(faixa.topo(-4), camada=FRENTE))
        yield from self._publicacoes()
        for setor in SETORES:
            yield from (self._fila(setor), self._entrega(setor))
            yield from self._na_fila(setor)
            yield from self._os_que_sairam(setor)
            yield from self.programa(setor)
            yield from (self.fio_ate_o_banco(setor), self.banco(setor))
            yield from self._conteudo(setor) if self.vista != MINIATURA else []

    def _fila(self, setor: str) -> Peca:
        lugar = self.lugar(setor)
        y, altura, y_do_nome = (67, 38, 0) if self.vista == MINIATURA else (97, 86, -31)
        nome = Rotulo(f"fila de {setor.capitalize()}" if self.largo else "fila")
        fila = caixa("bandeja", "agua", lugar.largura, altura).com("agua", nome.svg(y=y_do_nome))
        return fila.em(Ponto(lugar.centro.x, y), f"{setor}.fila", FUNDO)

    def _publicacoes(self) -> Iterator[Peca]:
        """Devolve uma seta para cada publicação. As da volta tomam o lugar das da ida."""
        de_volta = self.historia.passos("evento-de-volta")
        passos, tom = (de_volta, "roxo") if de_volta else (self.historia.passos("evento"), "agua")
        for de, para in dict.fromkeys((passo.de, passo.para) for passo in passos if passo.para):
            setor, fila = self.lugar(de), self._fila(para)
            distancia, beira = SETORES.index(para) - SETORES.index(de), setor.largura / 2 - 10
            if abs(distancia) == 1:
                saida = setor.topo().mais(distancia * beira)
                ponta = fila.base().mais(-distancia * beira)
                caminho = f"M{saida}C{saida.mais(y=-40)} {ponta.mais(y=50)} {ponta.mais(y=9)}"
                yield seta(tom, caminho, ponta, sentido=-1)
            else:  # dá a volta pela direita e por cima das filas
                saida, ponta = setor.topo().mais(beira), fila.topo(5).mais(8 - beira)
                pe = Ponto(self.vista.largura - 6, fila.base().y)
                caminho = f"M{saida}C{saida.mais(y=-40)} {pe.mais(y=50)} {pe}V{ponta.y - 3}"
                yield seta(tom, f"{caminho}q0-10-10-10H{ponta.x + 5}q-5 0-5 5", ponta, sentido=1)

    def _entrega(self, setor: str) -> Peca:
        """Devolve a seta da fila até o setor, que fica acesa enquanto ele trata um evento."""
        tratando = self.historia.ultimo("ack", "queda", *ENTREGAS, de=setor) in ENTREGAS
        caminho = f"M{self._fila(setor).base()}L{self.lugar(setor).topo(-9)}"
        return seta("agua" if tratando else "palido", caminho, self.lugar(setor).topo(), sentido=1)

    def _na_fila(self, setor: str) -> Iterator[Peca]:
        """Devolve o evento que a fila guarda ou, se ele saiu, o ack."""
        if len(self.historia.agora.raias[setor].fila) > 1:
            raise ValueError("este palco só desenha um evento em cada fila")
        centro = self._fila(setor).centro.mais(y=10)
        if evento := evento_na_fila(self.historia.agora, setor):
            vezes = _recebidos(self.historia, setor).count(evento)
            estado, entrada = "falta o ack" if vezes == 1 else f"{vezes}ª entrega", ""
            if self.historia.ultimo("ack", *ENTREGAS, de=setor) not in ENTREGAS:
                estado, entrada = "à espera", "sobe"
            linhas = [*self._nome(evento, "forte branco"), Rotulo(estado, "branco", "envelope")]
            peca = self.ficha("cheio", self._tom(evento), 50 if self.largo else 58, *linhas)
            yield peca.em(centro, f"{setor}.evento", entrada=entrada)
        elif self.historia.passos("ack", de=setor):
            linhas = [Rotulo("ack", "forte", "certo"), Rotulo("o evento saiu")]
            yield self.ficha("nenhuma", "cinza", 44, *linhas).em(centro, f"{setor}.ack")

    def _os_que_sairam(self, setor: str) -> Iterator[Peca]:
        """Devolve o nome de cada evento que teve ack. Se ele veio duas vezes, isso também fica."""
        acks = [n for n, p in enumerate(self.historia.passos()) if (p.de, p.tipo) == (setor, "ack")]
        eventos = _recebidos(self.historia.ate(max(acks, default=0)), setor)
        if len(eventos) > 2:
            raise ValueError(f"na seta de {setor.capitalize()} só cabem duas entregas")
        for posicao, evento in enumerate(eventos):
            repetido = evento in eventos[:posicao]
            texto = "veio de novo" if repetido else evento
            linhas = self._nome(texto, "" if self.largo else "miudo")
            largura, altura = max(linha.largura for linha in linhas) + 12, 11 + 11 * len(linhas)
            peca = caixa("faixa", self._tom(evento), largura, altura, *linhas)
            nome = f"{setor}.{'repetido' if repetido else 'recebido'}"
            yield peca.em(self._fila(setor).base(22 + 35 * posicao), nome, FRENTE)

    def _nome(self, evento: str, classes: str) -> list[Rotulo]:
        """No palco estreito, o nome de um evento se quebra depois do ponto."""
        linhas = evento if self.largo else evento.replace(".", ".\n")
        return [Rotulo(linha, classes) for linha in linhas.splitlines()]

    def _tom(self, evento: str) -> str:
        de_volta = {passo.texto for passo in self.historia.passos("evento-de-volta")}
        return "roxo" if evento in de_volta else "agua"

    def _conteudo(self, setor: str) -> Iterator[Peca]:
        mudancas, anotacao = self.historia.mudancas(setor), self._anotacao(setor)
        for posicao, mudanca in enumerate(mudancas):
            nome = "segundo" if posicao else "cartao"
            yield self.no_banco(self.gravado(mudanca), setor, nome, posicao)
        if anotacao:
            yield self.no_banco(anotacao, setor, "anotacao", len(mudancas))
        if setor == "estoque" and not (anotacao and self.largo):
            prateleira = self.historia.em_unidades(self.historia.na_prateleira())
            yield self.rodape(setor, f"há {prateleira}")

    def _anotacao(self, setor: str) -> Peca | None:
        """Todos anotam, mas o palco só mostra a anotação de quem cai. Em Pedidos, não caberia."""
        if setor == "pedidos" or not self.inteira.passos("queda", de=setor):
            return None
        respostas = self.historia.linhas(setor, "respostas")
        if not respostas:
            faltou = self.historia.fora_do_ar(setor) and self.historia.mudancas(setor)
            return self.cartao("tracejado", "vermelho", "nenhuma", "anotação") if faltou else None
        if not self.largo:
            return self.cartao("claro", "agua", "anotação", "da resposta")
        causa, resposta = (respostas[-1][campo].partition(":")[2] for campo in ("causa", "evento"))
        linhas = [Rotulo("já tratei o evento"), Rotulo(causa, "forte"), Rotulo("e a resposta é")]
        return self.ficha("claro", "agua", 70, *linhas, Rotulo(resposta, "forte"))


def _recebidos(historia: Historia, setor: str) -> list[str]:
    """Devolve o tipo de cada evento que o setor recebeu, com as repetições."""
    entregas = [r for r in historia.registros if r.passo.de == setor and r.passo.tipo in ENTREGAS]
    return [evento_na_fila(registro.retrato, setor) for registro in entregas]
