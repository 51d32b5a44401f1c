"""O que é um estado da 2PC e o que pode acontecer depois dele.

O coordenador conduz um pedido e pode morrer antes de cada gravação. Quando volta, ele recupera e
pode morrer de novo. Se a energia também cair, o que não foi forçado ao disco pode sumir. A busca
está em comum/ensaio.py.
"""

from argparse import Namespace
from collections.abc import Callable
from inspect import signature
from itertools import product
from typing import NamedTuple

import coordenador
from app import DONOS, TABELAS
from verificador.busca import Ensaio, Historia, Passo, abrir
from diagrama_2pc import LogNoPalco, Palco, ParticipanteNoPalco
from participante import Recusa
from pedidos import com_total


class Estado(NamedTuple):
    fase: str  # "chega" o pedido, o coordenador "volta", ou tudo "acabou"
    bancos: tuple[str, ...]  # o que há em cada um
    discos: tuple[str, ...]  # o que disso resiste a uma queda de energia
    log: tuple[str, ...]
    cansados: tuple[str, ...]  # quem não espera pelo coordenador


class ParticipanteNoEnsaio(ParticipanteNoPalco):
    """Um participante, com o que só os degraus usam."""

    paciencia = 0  # por quantos segundos espera pela decisão; 0 é para sempre

    def fazer(self, pedido: dict) -> None:
        """Confere e já age."""
        try:
            self.negocio.prometer(self.banco, pedido)
        except Recusa as recusa:
            self.palco.mostrar(pedido["id"], self.nome, "coordenador", f"NÃO: {recusa}")
            raise
        self.negocio.cumprir(self.banco, pedido)
        self.palco.mostrar(pedido["id"], "coordenador", self.nome, "fazer")

    def desistir(self, id: str) -> None:
        """Como `abortar`, mas sem ninguém mandar."""
        self.negocio.desfazer(self.banco, self.esquecer_promessa(id), "cansou de esperar")
        self.palco.mostrar(id, self.nome, self.nome, "desiste")


class LogNaMemoria(LogNoPalco):
    """O log, sem arquivo."""

    def __init__(self, ensaio: "EnsaioDa2PC"):
        self.palco, self.escritas = ensaio, []

    def forcar(self, linha: str) -> None:
        self.palco.talvez_morra()
        self.escritas.append(linha)

    def linhas(self) -> list[str]:
        return self.escritas


class EnsaioDa2PC(Ensaio, Palco):
    """um_banco: se os quatro donos dividem o mesmo banco."""

    quem, ate_recomecar = "coordenador", "até a próxima execução"

    def __init__(
        self,
        pedido: dict,
        conduzir: Callable = coordenador.conduzir,
        recuperar: Callable = coordenador.recuperar,
        um_banco: bool = False,
    ):
        Ensaio.__init__(self, [conduzir, recuperar], "".join(TABELAS.values()), com_total(pedido))
        Palco.__init__(self, [*TABELAS], Namespace(passo=False, fora_do_ar=None))
        self.conduzir, self.recuperar = conduzir, recuperar
        self.log, self.bancos, self.marcadas = LogNaMemoria(self), [], []
        for donos in [DONOS] if um_banco else [[dono] for dono in DONOS]:
            banco = abrir("".join(TABELAS[dono.__name__] for dono in donos), self.talvez_morra)
            self.bancos.append(banco)
            self.participantes += [ParticipanteNoEnsaio(dono, banco, self) for dono in donos]
        self.inicio = self.gravado(False)._replace(fase="chega")

    # --- um estado ---

    def gravado(self, morreu: bool) -> Estado:
        return Estado(
            "volta" if morreu else "acabou",
            tuple(banco.gravado for banco in self.bancos),
            tuple(banco.no_disco for banco in self.bancos),
            tuple(self.log.escritas),
            tuple(quem.nome for quem in self.participantes if quem.paciencia),
        )

    def escrever(self, estado: Estado) -> None:
        for banco, gravado, no_disco in zip(self.bancos, estado.bancos, estado.discos):
            banco.escrever(gravado, no_disco)
        self.log.escritas, self.marcadas = [*estado.log], self.quem_prometeu()
        for quem in self.participantes:
            quem.paciencia = 0

    def recomecar(self, estado: Estado) -> Estado:
        return estado._replace(fase="volta")

    def parados(self, estado: Estado) -> str:
        self.escrever(estado)
        *outros, ultimo = [nome.capitalize() for nome in self.marcadas] or [""]
        if outros:
            return f"{', '.join(outros)} e {ultimo} ficam travados"
        return f"{ultimo} fica travado" if ultimo else ""

    def quanto_ensina(self, historia: Historia) -> tuple:
        """Prefere a história com mais estrago, sem queda de energia nem erro do Python."""
        bancos = "".join(historia.estado.bancos)
        falhas = [passo.falha for passo in historia.passos]
        return (
            historia.quebrada != "",
            "a energia" not in falhas,
            historia.quebrada != "python",
            "despachado" in bancos,
            bancos.count('"promessas": [['),
        )

    # --- o que pode acontecer depois ---

    def seguintes(self, estado: Estado) -> list[Passo]:
        self.escrever(estado)
        if estado.fase == "chega":
            return self.rodar(self.atender)
        if estado.fase == "acabou":
            return []
        passos = self.rodar(lambda: self.voltar(estado.cansados))
        for bancos in {*product(*zip(estado.bancos, estado.discos))} - {estado.bancos}:
            self.escrever(estado._replace(bancos=bancos, discos=bancos))
            inteiro, *_ = self.rodar(lambda: self.voltar(estado.cansados))
            escuro = "", "a energia cai, e some o que não foi forçado ao disco"
            passos.append(inteiro._replace(linhas=[escuro, *inteiro.linhas], falha="a energia"))
        return passos

    def atender(self) -> None:
        """Conduz o pedido, com os parâmetros que a função pede."""
        valores = {
            "pedido": self.pedido,
            "participantes": self.participantes,
            "log": self.log,
            "banco": self.bancos[0],
        }
        try:
            self.conduzir(*[valores[nome] for nome in signature(self.conduzir).parameters])
        except Recusa:
            self.mostrar_dentro("para: ninguém trata a recusa")

    def voltar(self, cansados: tuple[str, ...]) -> None:
        """Quem cansou de esperar desiste. Só então o coordenador volta e recupera."""
        for participante in self.participantes:
            if participante.nome in cansados and participante.promessas():
                participante.desistir(self.pedido["id"])
        self.recuperar(self.participantes, self.log)

    # --- o desenho, guardado em vez de mostrado ---

    def mostrar(self, id: str, de: str, para: str, texto: str, nota: str = "") -> None:
        if texto != "preparar":  # a resposta basta
            self.marcadas = self.quem_prometeu()
            self.linhas.append(("", self.linha(id, de, para, texto, self.marcadas, nota=nota)))

    def mostrar_dentro(self, texto: str) -> None:
        self.linhas.append(
            ("", self.linha(self.pedido["id"], self.quem, self.quem, texto, self.marcadas))
        )
