"""O monolito simulado. Os participantes são os de verdade, e só o log e a rede são daqui."""

from collections.abc import Iterable
from itertools import chain
from pathlib import Path

import pedidos
from app import ESQUEMAS, PARTICIPANTES, duvidas_de, participantes_de
from comum.opcoes import Queda
from comum.pedido import Pedido
from comum.raias import SINAL_DE_QUEDA, Passo
from comum.veredito import Duvidas, situacao
from duas_fases import coordenador
from duas_fases.diagrama import COORDENADOR
from duas_fases.falhas import LogComPassos, ParticipanteNaRede, Rede
from duas_fases.participante import SemResposta
from simulacao.banco import BancoSimulado
from simulacao.busca import Falha
from simulacao.casos import Caso
from simulacao.historia import Codigo, Defeito, LojaSimulada, Morte
from simulacao.registro import EstadoDaRaia

CODIGO_REAL = Codigo(coordenador.__file__, lambda: coordenador)


class Loja2PC(LojaSimulada):
    """codigo: tem `conduzir` e `recuperar`. queda e cair_em: como --falha e --cair-em."""

    raias = [COORDENADOR, *PARTICIPANTES]
    quem = COORDENADOR
    a_conduzir: list[Pedido]  # os pedidos que ainda não chegaram ao coordenador
    vistos_concluidos: list[str]  # os ids dos que o cliente viu concluídos

    def __init__(
        self, codigo: Codigo, caso: Caso, queda: Queda | None = None, cair_em: int | None = None
    ):
        super().__init__(codigo, caso, ESQUEMAS)
        self.queda = queda
        self.cair_em = cair_em
        self.log: list[str] = []

    def trabalhar(self) -> None:
        """Roda o programa, e roda de novo enquanto a execução anterior teve alguma falha."""
        self.a_conduzir = [pedidos.criar(id, venda.pedido) for id, venda in self.caso.items()]
        self.log.clear()
        self.vistos_concluidos = []
        rede = RedeSimulada(self, self.queda, self.cair_em)
        while self._executar_com_falha(rede):
            self.registrar_reinicio(rede.fora_do_ar or COORDENADOR)
            rede = RedeSimulada(self, queda=None, cair_em=None)

    def _executar_com_falha(self, rede: "RedeSimulada") -> bool:
        """Roda o programa uma vez e diz se houve uma falha, que pede outra recuperação."""
        falhou = True
        try:
            self.executar(rede)
            self.talvez_faltar_energia()
            falhou = rede.houve_silencio or bool(rede.fora_do_ar)
        except SemResposta:
            self.registrar_falha("termina com SemResposta")
        except Morte:
            pass
        self.enterrar()
        return falhou

    def executar(self, rede: Rede) -> None:
        """Faz o que app.py faz. Tudo aqui é novo, porque as variáveis morrem com o programa."""
        funcoes = self.codigo.carregar()
        participantes = self.participantes_na(rede)
        log = LogSimulado(self, rede)
        funcoes.recuperar(list(participantes), log)
        rede.comecar_pedidos(sem_desenho=False)
        while self.a_conduzir:
            pedido = self.a_conduzir.pop(0)
            funcoes.conduzir(pedido, list(participantes), log)
            if situacao(self.bancos, pedido["id"]) == "concluido":
                self.vistos_concluidos.append(pedido["id"])

    def participantes_na(self, rede: Rede) -> list[ParticipanteNaRede]:
        """Devolve os participantes que o coordenador recebe."""
        return [ParticipanteNaRede(quem, rede) for quem in participantes_de(self.bancos)]

    def conferir(self) -> str:
        """Além do veredito, confere a durabilidade: o que o cliente viu concluído continua lá."""
        for id in self.vistos_concluidos:
            if situacao(self.bancos, id) != "concluido":
                return f"O cliente viu {id} concluido, e depois isso se perdeu."
        return super().conferir()

    def bancos_do_programa(self) -> Iterable[BancoSimulado]:
        """Há um programa só, com todos os bancos."""
        return self.bancos.values()

    def duvidas(self) -> Duvidas:
        """Devolve {id: quem tem uma promessa dele}."""
        return duvidas_de(self.bancos)

    def estados(self) -> dict[str, EstadoDaRaia]:
        """Acrescenta o log e as travas."""
        estados = {
            COORDENADOR: EstadoDaRaia(", ".join(self.log) or "nada", "no log"),
            **super().estados(),
        }
        for quem in participantes_de(self.bancos):
            travas = tuple(chain.from_iterable(quem.travas().values()))
            estados[quem.nome] = estados[quem.nome]._replace(travas=travas)
        return estados


class RedeSimulada(Rede):
    """Uma rede em que qualquer mensagem pode ficar sem resposta. A seguinte volta a funcionar."""

    def __init__(self, loja: Loja2PC, queda: Queda | None, cair_em: int | None):
        super().__init__(queda, cair_em)
        self.loja = loja
        self.houve_silencio = False

    def acompanhar(self, passo: Passo) -> None:
        """Registra o passo. Se o participante escreveu algo, a linha é a da última escrita dele."""
        if not isinstance(passo.pedido, str):
            raise Defeito('Essa chamada recebe o id, como pedido["id"], e não o pedido inteiro.')
        escritas = self.loja.escritas
        self.loja.registrar_passo(passo, escritas[-1] if escritas else None)
        if passo.numero == self.cair_em:
            self.loja.morrer(
                Passo(passo.pedido, COORDENADOR, "Coordenador morre", sinal=SINAL_DE_QUEDA)
            )

    def responde(self, quem: str) -> bool:
        """É um ponto de falha, antes e depois de o participante agir."""
        self.loja.contar_efeito()
        if self.loja.plano.agora(Falha.SILENCIO):
            self.houve_silencio = True
            return False
        return super().responde(quem)


class LogSimulado(LogComPassos):
    """Um log que fica numa lista da loja, a salvo de qualquer falha."""

    def __init__(self, loja: Loja2PC, rede: Rede):
        super().__init__(Path(), rede)
        self.loja = loja

    def forcar(self, linha: str) -> None:
        """É um ponto de morte, como toda gravação."""
        self.loja.talvez_morrer()
        self.loja.log += f"{linha}".splitlines()

    def linhas(self) -> list[str]:
        """Devolve tudo o que já foi gravado."""
        self.loja.contar_efeito()
        return [linha.strip() for linha in self.loja.log if linha.strip()]
