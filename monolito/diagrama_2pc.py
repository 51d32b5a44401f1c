"""O que a turma vê da 2PC, e onde o programa para ou morre.

Os participantes e o log são os de verdade. Aqui, eles também mostram o que acabaram de fazer.
"""

import os
from argparse import Namespace
from queue import SimpleQueue

from comum.terminal import Raias, curto, dizer, ler_linhas, recusar
from coordenador import Log
from participante import Participante, Recusa


class Palco(Raias):
    """O desenho, em linhas numeradas. `█` marca quem prometeu e ainda não cumpriu nem desfez.

    donos: os nomes das raias, depois da do coordenador. escolha: as opções de app.py.
    """

    def __init__(self, donos: list[str], escolha: Namespace):
        super().__init__(["coordenador", *donos], marca="█")
        self.escolha, self.numero = escolha, 0
        self.desenha = True  # False se há pedidos demais
        self.participantes: list[Participante] = []
        self.enters: SimpleQueue[str | None] = SimpleQueue()
        if escolha.passo:
            ler_linhas(self.enters.put)

    def mostrar(self, id: str, de: str, para: str, texto: str, nota: str = "") -> None:
        """Desenha a próxima linha. Depois espera um Enter ou morre, se alguém pediu isso."""
        self.numero += 1
        if self.desenha:
            if self.numero == 1:
                dizer(self.cabecalho(), "forte")
            dizer(
                self.linha(
                    f"{curto(id, 7):4}{self.numero:3}",
                    de,
                    para,
                    texto,
                    self.quem_prometeu(),
                    nota=nota,
                )
            )
        if self.numero == self.escolha.cair_em:
            dizer(f"--cair-em {self.numero}: o programa morre aqui", "vermelho")
            os._exit(137)  # como um `kill -9`: nada mais é gravado nem fechado
        if self.escolha.passo and self.enters.get() is None:
            recusar("--passo: a entrada acabou, e ninguém pode teclar Enter")

    def quem_prometeu(self) -> list[str]:
        return [quem.nome for quem in self.participantes if quem.promessas()]


class ParticipanteNoPalco(Participante):
    """Um participante à vista da turma."""

    def __init__(self, negocio, banco, palco: Palco):
        super().__init__(negocio, banco)
        self.palco = palco

    def preparar(self, pedido: dict) -> None:
        """Mostra a pergunta antes e a resposta depois."""
        id = pedido["id"]
        self.palco.mostrar(id, "coordenador", self.nome, "preparar")
        if self.palco.escolha.fora_do_ar == self.nome:
            recusa = Recusa(f"{self.nome.capitalize()} não responde")
            self.palco.mostrar(id, "coordenador", "coordenador", f"{recusa}: é um NÃO")
            raise recusa
        try:
            super().preparar(pedido)
        except Recusa as recusa:
            self.palco.mostrar(id, self.nome, "coordenador", f"NÃO: {recusa}")
            raise
        trava = ", ".join(self.negocio.o_que_trava(pedido))
        self.palco.mostrar(id, self.nome, "coordenador", "SIM", nota=f"trava {trava}")

    def confirmar(self, id: str) -> None:
        super().confirmar(id)
        self.palco.mostrar(id, "coordenador", self.nome, "confirmar")

    def abortar(self, id: str, motivo: str) -> None:
        super().abortar(id, motivo)
        self.palco.mostrar(id, "coordenador", self.nome, "abortar")


class LogNoPalco(Log):
    """O log à vista da turma."""

    def __init__(self, pasta, palco: Palco):
        super().__init__(pasta)
        self.palco = palco

    def decidir(self, id: str) -> None:
        super().decidir(id)
        self.palco.mostrar(id, "coordenador", "coordenador", "CONFIRMAR, forçado ao log")

    def decidiu(self, id: str) -> bool:
        decidido = super().decidiu(id)
        self.palco.mostrar(
            id,
            "coordenador",
            "coordenador",
            "o log tem CONFIRMAR" if decidido else "não há decisão gravada: ABORTAR",
        )
        return decidido
