"""A história de um lado, e as perguntas que os palcos e o placar fazem a ela."""

from itertools import pairwise
from typing import Any, NamedTuple

from comum.pedido import PedidoNovo
from comum.raias import Passo, Tipo
from comum.terminal import reais
from comum.veredito import unidades
from simulacao.busca import Plano
from simulacao.loja import LojaSimulada, Observador
from simulacao.narrador import Registro, Retrato, narrar, retratar

ESTADOS = {"pendente": "pedido criado", "concluido": "concluído", "cancelado": "cancelado"}


class Mudanca(NamedTuple):
    """O que um passo mudou num banco, como "−2 livros". devolve: se desfaz uma mudança anterior."""

    texto: str
    devolve: bool = False


class Historia(NamedTuple):
    """O que aconteceu numa loja até certo passo. O primeiro passo é o 1, e o 0 é o início."""

    pedidos: dict[str, PedidoNovo]  # por id
    inicio: Retrato
    registros: list[Registro]

    def ate(self, passo: int) -> "Historia":
        """Devolve a mesma história, mas só até este passo."""
        return self._replace(registros=self.registros[:passo])

    @property
    def retratos(self) -> list[Retrato]:
        """Como a loja estava no início e depois de cada passo."""
        return [self.inicio, *(registro.retrato for registro in self.registros)]

    @property
    def agora(self) -> Retrato:
        """Como a loja está depois do último passo."""
        return self.registros[-1].retrato if self.registros else self.inicio

    @property
    def produto(self) -> str:
        """O produto do primeiro pedido. Os palcos só desenham histórias com um produto."""
        primeiro, *_ = self.pedidos.values()
        return primeiro["itens"][0]["produto"]

    def passos(self, *tipos: Tipo, de: str = "") -> list[Passo]:
        """Devolve todos os passos, ou só os destes tipos, ou só os de alguém."""
        todos = [registro.passo for registro in self.registros]
        return [p for p in todos if (not tipos or p.tipo in tipos) and de in ("", p.de)]

    def ultimo(self, *tipos: Tipo, de: str = "") -> Tipo | None:
        """Devolve o tipo do mais recente desses passos, ou None se não houve nenhum."""
        passos = self.passos(*tipos, de=de)
        return passos[-1].tipo if passos else None

    def fora_do_ar(self, quem: str) -> bool:
        """Diz se este programa caiu e ainda não voltou."""
        return self.ultimo("queda", "reinicio", de=quem) == "queda"

    def linhas(self, setor: str, tabela: str) -> list[dict[str, Any]]:
        """Devolve as linhas que uma tabela tem agora, com ou sem COMMIT."""
        return self.agora.raias[setor].tabelas[tabela]

    def gravados(self, setor: str) -> list[Retrato]:
        """Devolve só os retratos em que o banco deste setor não tem nada à espera de um COMMIT."""
        return [retrato for retrato in self.retratos if not retrato.raias[setor].provisorio]

    def na_prateleira(self) -> int:
        """Devolve quantas unidades do produto Estoque tem, sem contar o que é provisório."""
        produtos = self.gravados("estoque")[-1].raias["estoque"].tabelas["produtos"]
        return int(next(p["quantidade"] for p in produtos if p["produto"] == self.produto))

    def em_unidades(self, quantidade: int) -> str:
        """Diz uma quantidade do produto, como "2 livros"."""
        return unidades({"produto": self.produto, "quantidade": quantidade})

    def motivo(self, recusa: Passo) -> str:
        """Devolve o motivo de uma recusa. Na saga, ele acaba na tabela de Pedidos."""
        motivos = {linha["pedido"]: linha["motivo"] for linha in self.linhas("pedidos", "pedidos")}
        return str(recusa.nota or motivos[recusa.pedido])

    def mudancas(self, setor: str) -> list[Mudanca]:
        """Devolve o que já mudou no banco deste setor, da mudança mais antiga à mais nova."""
        mudancas = []
        for antes, depois in pairwise(self.retratos):
            sairam = sum(depois.sairam.values()) - sum(antes.sairam.values())
            pagou = sum(depois.pagaram.values()) - sum(antes.pagaram.values())
            if setor == "pedidos" and estados(depois) != estados(antes):
                mudancas += [Mudanca(ESTADOS[estado]) for estado in estados(depois)]
            elif setor == "estoque" and sairam:
                mudancas.append(_com_sinal(sairam, self.em_unidades(abs(sairam))))
            elif setor == "pagamentos" and pagou:
                mudancas.append(_com_sinal(pagou, reais(abs(pagou))))
            elif setor == "envio" and depois.pacotes > antes.pacotes:
                mudancas.append(Mudanca("despachado"))
        return mudancas


def rodar(loja: LojaSimulada) -> Historia:
    """Roda a loja e devolve a história inteira."""
    loja.recomecar(Plano(), Observador())
    inicio = retratar(loja)
    return Historia(loja.pedidos, inicio, narrar(loja))


def estados(retrato: Retrato) -> list[str]:
    """Devolve o estado de cada pedido que a tabela de Pedidos tem, como "pendente"."""
    return [linha["estado"] for linha in retrato.raias["pedidos"].tabelas["pedidos"]]


def evento_na_fila(retrato: Retrato, setor: str) -> str:
    """Devolve o tipo do último evento da fila deste setor, como "pedido.criado", ou ""."""
    fila = retrato.raias[setor].fila
    return fila[-1].partition(":")[2] if fila else ""


def _com_sinal(saiu: int, quanto: str) -> Mudanca:
    return Mudanca(f"−{quanto}") if saiu > 0 else Mudanca(f"+{quanto}", devolve=True)
