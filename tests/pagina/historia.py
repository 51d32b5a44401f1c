"""A história de um lado, e as perguntas que os palcos e o placar fazem a ela."""

from itertools import pairwise
from typing import Any, NamedTuple

from comum.partes import unidades
from comum.pedido import PedidoNovo
from comum.raias import Passo, Tipo
from comum.terminal import reais
from lados import Lado
from simulacao.busca import Plano
from simulacao.loja import Observador
from simulacao.narrador import Registro, Retrato, narrar, retratar

ESTADOS = {"pendente": "pedido criado", "concluido": "concluído", "cancelado": "cancelado"}


class Historia(NamedTuple):
    """O que aconteceu numa loja até certo passo. O primeiro passo é o 1, e o 0 é o início."""

    titulo: str
    pedidos: dict[str, PedidoNovo]  # por id
    inicio: Retrato
    registros: list[Registro]
    visita: str  # como em Lado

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
        return self.pedidos["p-1"]["itens"][0]["produto"]

    def cliente(self, id: str) -> str:
        """Devolve quem fez este pedido."""
        return self.pedidos[id]["cliente"]

    def pede(self, id: str) -> int:
        """Devolve quantas unidades este pedido quer."""
        return self.pedidos[id]["itens"][0]["quantidade"]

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

    def sem_log(self) -> bool:
        """Diz se o coordenador mandou confirmar sem ter gravado a decisão."""
        confirmou = any(passo.texto == "confirmar" for passo in self.passos("aviso"))
        return confirmou and not self.agora.decididos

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

    def o_que_a_visita_acha(self) -> str:
        """Diz o que ela acharia no banco de Estoque, ou "" se não veio. Ela não é simulada."""
        if not self.visita or not self.passos("queda"):
            return ""
        travas = self.agora.raias["estoque"].travas
        if any(self.produto in travados for travados in travas.values()):
            return "espera a trava"
        return "pode comprar" if self.na_prateleira() else "não acha nada"

    def em_unidades(self, quantidade: int) -> str:
        """Diz uma quantidade do produto, como "2 livros"."""
        return unidades({"produto": self.produto, "quantidade": quantidade})

    def motivo(self, recusa: Passo) -> str:
        """Devolve o motivo de uma recusa. Na saga, ele acaba na tabela de Pedidos."""
        motivos = {linha["pedido"]: linha["motivo"] for linha in self.linhas("pedidos", "pedidos")}
        return str(recusa.nota or motivos[recusa.pedido])

    def mudancas(self, setor: str) -> list[str]:
        """Devolve o que mudou no banco deste setor, em ordem, como ["−2 livros", "+2 livros"]."""
        mudancas = []
        for antes, depois in pairwise(self.retratos):
            sairam = sum(depois.sairam.values()) - sum(antes.sairam.values())
            pagou = sum(depois.pagaram.values()) - sum(antes.pagaram.values())
            if setor == "pedidos" and estados(depois) != estados(antes):
                mudancas += [ESTADOS[estado] for estado in estados(depois)]
            elif setor == "estoque" and sairam:
                mudancas.append(("−" if sairam > 0 else "+") + self.em_unidades(abs(sairam)))
            elif setor == "pagamentos" and pagou:
                mudancas.append(("−" if pagou > 0 else "+") + reais(abs(pagou)))
            elif setor == "envio" and depois.pacotes > antes.pacotes:
                mudancas.append("despachado")
        return mudancas


def rodar(lado: Lado) -> Historia:
    """Roda a loja de um lado e devolve a história inteira."""
    lado.loja.recomecar(Plano(), Observador())
    inicio = retratar(lado.loja)
    return Historia(lado.titulo, lado.loja.pedidos, inicio, narrar(lado.loja), lado.visita)


def estados(retrato: Retrato) -> list[str]:
    """Devolve o estado de cada pedido que a tabela de Pedidos tem, como "pendente"."""
    return [linha["estado"] for linha in retrato.raias["pedidos"].tabelas["pedidos"]]


def evento_na_fila(retrato: Retrato, setor: str) -> str:
    """Devolve o tipo do último evento da fila deste setor, como "pedido.criado", ou ""."""
    fila = retrato.raias[setor].fila
    return fila[-1].partition(":")[2] if fila else ""
