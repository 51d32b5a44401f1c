"""Um lado da página: uma loja simulada e os comandos que fazem o mesmo de verdade."""

import sqlite3
from collections.abc import Sequence
from types import SimpleNamespace
from typing import Any, NamedTuple

from app import participantes_de
from comum.opcoes import QuemCai
from comum.raias import Passo
from duas_fases.participante import Participante, SemResposta
from duas_fases.rede import ParticipanteNaRede, Rede
from simulacao import loja_2pc, loja_saga
from simulacao.casos import DE_UM_PEDIDO, DISPUTA
from simulacao.loja import LojaSimulada

CENARIOS = {**DE_UM_PEDIDO, "disputa": DISPUTA}


class Lado(NamedTuple):
    """Uma loja simulada, pronta para rodar."""

    titulo: str
    loja: LojaSimulada
    comandos: Sequence[str] = ()  # os que fazem o mesmo de verdade, se há
    digitar: str = ""  # o que digitar no lançador depois da queda
    visita: str = ""  # quem tenta comprar por outro sistema, enquanto alguém está fora do ar


def no_2pc(
    cenario: str, quem_cai: QuemCai | None = None, cair_em: int | None = None, titulo: str = "2PC"
) -> Lado:
    """Devolve o lado do monolito de verdade. quem_cai e cair_em: como --falha e --cair-em."""
    programa = "python monolito/app.py"
    comandos = [f"{programa} --limpar", f"{programa} --cenario {cenario}"]
    if quem_cai or cair_em:
        comandos[-1] += f" --falha {':'.join(quem_cai)}" if quem_cai else f" --cair-em {cair_em}"
        comandos.append(f"{programa} --recuperar")
    loja = loja_2pc.Loja2PC(loja_2pc.CODIGO_REAL, CENARIOS[cenario], quem_cai, cair_em)
    return Lado(titulo, loja, comandos)


def na_saga(cenario: str, quem_cai: QuemCai | None = None, pedidos_cai_apos: str = "") -> Lado:
    """Devolve o lado dos microsserviços de verdade. pedidos_cai_apos: o id de um evento."""
    loja = loja_saga.LojaSaga(loja_saga.CODIGO_REAL, CENARIOS[cenario], quem_cai, pedidos_cai_apos)
    if pedidos_cai_apos:  # --falha não derruba Pedidos
        return Lado("Saga", loja)
    programa = "python orquestracao.py"
    comandos = [f"{programa} --limpar", f"{programa} --cenario {cenario}"]
    if quem_cai:
        comandos[-1] += f" --falha {':'.join(quem_cai)}"
    return Lado("Saga", loja, comandos, quem_cai.quem if quem_cai else "")


class ParticipanteSemTravas(ParticipanteNaRede):
    """Um participante em que `o_que_trava` não devolve nada."""

    def __init__(self, quem: Participante, rede: Rede):
        super().__init__(quem, rede)
        negocio: Any = SimpleNamespace(**vars(quem.negocio) | {"o_que_trava": lambda pedido: []})
        self.negocio = negocio

    def confirmar(self, id: str) -> None:
        """O banco recusa um estoque negativo. O erro vira um passo, e não há `feito`."""
        try:
            super().confirmar(id)
        except sqlite3.IntegrityError as erro:
            self.rede.acompanhar(Passo(id, self.nome, "problema", "não tem como cumprir o SIM"))
            raise SemResposta from erro


class SemTravas(loja_2pc.Loja2PC):
    """O 2PC de verdade, com participantes que não travam nada."""

    def participantes_na(self, rede: Rede) -> list[ParticipanteNaRede]:
        """Devolve os participantes que o coordenador recebe."""
        return [ParticipanteSemTravas(quem, rede) for quem in participantes_de(self.bancos)]

    def dar_passo(self, passo: Passo) -> None:
        """Um SIM não diz o que trava."""
        super().dar_passo(passo._replace(nota="") if passo.tipo == "sim" else passo)
