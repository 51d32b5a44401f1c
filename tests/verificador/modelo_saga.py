"""O que é um estado da saga e o que pode acontecer depois dele.

Pode acontecer, quantas vezes for: alguém grava um pedido; um serviço dá os quatro passos, com um ou
dois eventos da fila dele, em qualquer ordem; esse serviço morre antes de gravar, de publicar ou de
dar o ack, e a energia pode cair junto; o RabbitMQ perde tudo. Numa fila, duas mensagens iguais
contam como uma. A busca está em comum/ensaio.py.
"""

import json
import re
from collections.abc import Callable
from functools import cache
from importlib import import_module
from itertools import permutations
from typing import NamedTuple

from comum.banco import transacao
from verificador.busca import Ensaio, Historia, Passo, abrir
from coreografia import EVENTOS, Evento
from diagrama_saga import RAIAS, setas
from servico import LOTE, Servico, tabelas
from servico_pedidos import abrir_sagas, registrar


class Estado(NamedTuple):
    bancos: tuple[str, ...]  # o que há no banco de cada serviço
    abertas: int  # o último pedido cuja saga Pedidos abriu nesta conexão
    mensagens: frozenset  # (quem ouve, id, corpo) de cada uma que está no RabbitMQ


class Mudanca(NamedTuple):
    """O que muda num estado quando um serviço trabalha."""

    bancos: tuple[str, ...]  # o que há agora em cada um; "" se não mudou
    abertas: int | None  # None se não mudou
    esquecidas: frozenset
    publicadas: frozenset

    def aplicar(self, estado: Estado) -> Estado:
        bancos = [depois or antes for antes, depois in zip(estado.bancos, self.bancos)]
        return Estado(
            tuple(bancos),
            estado.abertas if self.abertas is None else self.abertas,
            estado.mensagens - self.esquecidas | self.publicadas,
        )


class ServicoNoEnsaio(Servico):
    """Um serviço que mostra o que faz por dentro."""

    ensaio: "EnsaioDaSaga"

    def agir(self, evento: Evento) -> Evento:
        funcao = self.ouve[evento.tipo].__name__
        if not self.ensaio.quem_manda:
            self.ensaio.tratar(evento.id, funcao)
            return super().agir(evento)
        with transacao(self.banco):
            resposta = super().agir(evento)
        self.ensaio.linhas.append(("", RAIAS.linha("p-1", "pedidos", self.nome, funcao)))
        return resposta

    def anotada(self, pergunta: str) -> Evento | None:
        anotada = super().anotada(pergunta)
        if anotada:
            self.ensaio.tratar(pergunta, "já está anotado")
        return anotada


class Fila:
    """Faz o papel da Fila de fila.py enquanto um serviço dá os quatro passos."""

    def __init__(self, ensaio: "EnsaioDaSaga", lote: tuple):
        self.ensaio, self.lote = ensaio, lote
        self.esquecidas, self.publicadas = frozenset(), frozenset()

    def receber(self) -> list[Evento]:
        for _, id, _ in self.lote:
            self.ensaio.tratar(id, f"recebe {id.partition(':')[2]}")
        return [Evento(id, corpo) for _, id, corpo in self.lote]

    def publicar(self, eventos: list[Evento]) -> None:
        for evento in eventos:
            self.ensaio.talvez_morra()
            self.publicadas |= {(quem, evento.id, evento.corpo) for quem in EVENTOS[evento.tipo][1]}
            self.ensaio.linhas.append(("", setas(evento, "*" if evento.repete else "")))

    def ack(self, eventos: list[Evento]) -> None:
        self.ensaio.talvez_morra()
        ids = [evento.id for evento in eventos]
        self.esquecidas |= {mensagem for mensagem in self.lote if mensagem[1] in ids}
        self.ensaio.tratar(ids[0], "ack")


class EnsaioDaSaga(Ensaio):
    """pedidos: os que serão gravados, um depois do outro. com_falhas: se alguém pode morrer.

    quem_manda: uma função que, sem evento nenhum, faz tudo assim que o pedido é gravado. simples: a
    loja dos degraus 2 a 4. Nas tabelas, uma segunda linha toma o lugar da primeira, em vez de ser
    recusada. E Pedidos não repete nada quando é reiniciado.
    """

    ate_recomecar, cabecalho = "até Pedidos ser reiniciado", RAIAS.cabecalho

    def __init__(
        self,
        pedidos: list[dict],
        processar_lote: Callable = Servico.processar_lote,
        responder: Callable = Servico.responder,
        quem_manda: Callable | None = None,
        com_falhas: bool = True,
        simples: bool = False,
    ):
        super().__init__(
            [quem_manda or processar_lote, responder], "".join(tabelas().values()), pedidos[-1]
        )
        self.pedidos, self.quem_manda = pedidos, quem_manda
        self.com_falhas, self.simples = com_falhas, simples
        ensaiado = type(
            "ServicoEnsaiado",
            (ServicoNoEnsaio,),
            {"ensaio": self, "processar_lote": processar_lote, "responder": responder},
        )
        self.servicos = []
        for nome, sql in tabelas().items():
            if simples:
                sql = re.sub(r"PRIMARY KEY( \([^)]*\))?", r"\g<0> ON CONFLICT REPLACE", sql)
            ouve = import_module(f"servico_{nome}").OUVE
            self.servicos.append(ensaiado(nome, ouve, abrir(sql, self.talvez_morra)))
        self.inicio = Estado(self.gravados(), 0, frozenset())
        # Guarda o que um serviço faz numa situação, porque ela aparece em muitos estados.
        self.trabalhar = cache(self.trabalhar)

    def gravados(self) -> tuple[str, ...]:
        return tuple(servico.banco.gravado for servico in self.servicos)

    def recomecar(self, estado: Estado) -> Estado:
        return estado if self.simples else estado._replace(abertas=0)

    def parados(self, estado: Estado) -> str:
        pedidos = json.loads(estado.bancos[0])["pedidos"]
        return "o pedido espera" if any("pendente" in pedido for pedido in pedidos) else ""

    def quebrada(self, estado: Estado, parado: bool) -> str:
        return super().quebrada(estado, parado) or ("ack" if parado and estado.mensagens else "")

    def contar(self, historia: Historia) -> str:
        if historia.quebrada == "ack":
            return (
                f"Sem ack, a fila não esquece nada: depois de {2 * LOTE} eventos, não entrega "
                "mais nenhum."
            )
        return super().contar(historia)

    # --- o que pode acontecer depois ---

    def seguintes(self, estado: Estado) -> list[Passo]:
        passos = []
        novos = self.pedidos[len(json.loads(estado.bancos[0])["pedidos"]) :]
        if novos:
            self.servicos[0].banco.escrever(estado.bancos[0])
            self.preparar("pedidos")
            passos += self.rodar(lambda: self.entrar(novos[0]))
        for servico, gravado in zip(self.servicos, estado.bancos):
            fila = frozenset(uma for uma in estado.mensagens if uma[0] == servico.nome)
            passos += self.trabalhar(servico, gravado, estado.abertas, fila)
        passos = [passo._replace(estado=passo.estado.aplicar(estado)) for passo in passos]
        if estado.mensagens:
            perde = "o RabbitMQ perde tudo"
            passos.append(Passo(Estado(estado.bancos, 0, frozenset()), [("", perde)], perde))
        podem = [passo for passo in passos if self.com_falhas or not passo.falha]
        return sorted(podem, key=e_falha)

    def entrar(self, pedido: dict) -> None:
        """Alguém grava um pedido."""
        registrar(self.servicos[0], [pedido])
        if self.quem_manda:
            criado = Servico.anotada(self.servicos[0], pedido["id"])
            self.quem_manda(criado, *self.servicos)

    def trabalhar(
        self, servico: Servico, gravado: str, abertas: int, fila: frozenset
    ) -> list[Passo]:
        """Uma volta de `viver`, de programa.py, com cada lote que a fila pode entregar."""

        def viver() -> None:
            if servico.nome == "pedidos":
                self.abertas = abrir_sagas(servico, self.fila, abertas)
            if self.fila.lote:
                servico.processar_lote(self.fila)

        passos = []
        for lote in [lote for n in range(3) for lote in permutations(sorted(fila), n)]:
            if not self.quem_manda:
                servico.banco.escrever(gravado)
                self.preparar(servico.nome, lote)
                passos += self.rodar(viver)
        unicos: dict[tuple, Passo] = {}
        for passo in sorted(passos, key=e_falha):
            unicos.setdefault((passo.estado, repr(passo.erro)), passo)
        return [*unicos.values()]

    def preparar(self, quem: str, lote: tuple = ()) -> None:
        """É a vez deste serviço, com estas mensagens."""
        self.quem, self.abertas = quem, None
        self.fila, self.antes = Fila(self, lote), self.gravados()
        self.id = lote[0][1].partition(":")[0] if lote else self.pedidos[0]["id"]

    def gravado(self, morreu: bool) -> Mudanca:
        bancos = [depois * (antes != depois) for antes, depois in zip(self.antes, self.gravados())]
        abertas = 0 if morreu and self.quem == "pedidos" else self.abertas
        return Mudanca(tuple(bancos), abertas, self.fila.esquecidas, self.fila.publicadas)

    def talvez_morra(self) -> None:
        """A energia também pode cair: o que não foi forçado ao disco some."""
        super().talvez_morra()
        no_disco = tuple(servico.banco.no_disco for servico in self.servicos)
        if no_disco != self.gravados():
            morte = self.mortes[-1]
            escuro = "", "a energia cai, e some o que não foi forçado ao disco"
            self.mortes.append(
                morte._replace(
                    estado=morte.estado._replace(bancos=no_disco), linhas=[*morte.linhas, escuro]
                )
            )

    # --- o desenho ---

    def tratar(self, evento: str, texto: str) -> None:
        """Desenha o que o serviço fez com um evento. evento: o id dele."""
        self.id = evento.partition(":")[0]
        self.mostrar_dentro(texto)

    def mostrar_dentro(self, texto: str) -> None:
        self.linhas.append((self.quem, RAIAS.linha(self.id, self.quem, self.quem, texto)))


def e_falha(passo: Passo) -> bool:
    """Para deixar as falhas por último: assim, a história só tem as que importam."""
    return passo.falha != ""
