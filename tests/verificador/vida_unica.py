"""A saga com vários pedidos e sem mortes: cada serviço é carregado uma vez e vive até o fim.

A busca só aguenta dois pedidos. Aqui não há escolhas, então cabem centenas. É assim que aparece uma
variável que passa de um pedido ao outro, ou um limite que só um lote grande alcança.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from servico import LOTE
from verificador.busca import MAX_TRANSICOES
from verificador.casos import Caso
from verificador.historia import Acao, Historia, Transicao, Violacao
from verificador.modelo_saga import Estado, ModeloSaga, perda_das_filas
from verificador.servico_simulado import Mensagem, ServicoSimulado, Tarefa


def sem_falhas(modelo: ModeloSaga, juntos: bool) -> Iterator[Historia[Estado]]:
    """Devolve uma história só, em que os pedidos chegam `juntos` ou um depois do fim do outro."""
    yield VidaUnica(modelo).viver(juntos)


def com_cada_perda(modelo: ModeloSaga, juntos: bool) -> Iterator[Historia[Estado]]:
    """Devolve a história sem falhas e, para cada lote, outra em que o RabbitMQ perde tudo ali."""
    tranquila = VidaUnica(modelo)
    yield tranquila.viver(juntos)
    for lote in range(1, tranquila.lotes + 1):
        yield VidaUnica(modelo, lote_perdido=lote).viver(juntos)


class VidaUnica:
    """Os serviços, com filas que entregam tudo o que têm, por ordem de chegada."""

    def __init__(self, modelo: ModeloSaga, lote_perdido: int | None = None):
        self.modelo = modelo
        self.lote_perdido = lote_perdido
        self.lotes = 0
        self.mensagens: list[Mensagem] = []
        self.historia = Historia(modelo.inicio())
        self.servicos = {
            processo.nome: ServicoSimulado(processo, modelo.codigo)
            for processo in self.historia.estado.processos
        }

    def viver(self, juntos: bool) -> Historia[Estado]:
        """Atende todos os pedidos do modelo e devolve a história, já julgada."""
        casos = self.modelo.casos
        for grupo in [casos] if juntos else [(caso,) for caso in casos]:
            self._atender(grupo)
            if self.historia.erro:
                return self.historia
            if self.mensagens:
                return replace(self.historia, violacao=Violacao.CICLO)
        violacao = self.modelo.violacao(self.historia.estado)
        if not violacao and not self._publicou_todos_os_fins():
            violacao = Violacao.FIM_NAO_PUBLICADO
        return replace(self.historia, parada=True, violacao=violacao)

    def _atender(self, casos: Sequence[Caso]) -> None:
        for caso in casos:
            self._fazer("pedidos", Tarefa(registrar=caso))
        self._fazer("pedidos", Tarefa())
        for _ in range(MAX_TRANSICOES):
            if not self.mensagens:
                return
            self.lotes += 1
            if self.lotes == self.lote_perdido:
                self._perder_filas()
            else:
                nome = self.mensagens[0].servico
                fila = [mensagem for mensagem in self.mensagens if mensagem.servico == nome]
                self._fazer(nome, Tarefa(lotes=(tuple(fila[:LOTE]),)))

    def _perder_filas(self) -> None:
        self.mensagens.clear()
        self._anotar(perda_das_filas(self._estado()))
        for nome in self.servicos:
            self._fazer(nome, Tarefa(reconectar=True))
        self._fazer("pedidos", Tarefa())

    def _fazer(self, nome: str, tarefa: Tarefa) -> None:
        (efeito,) = self.servicos[nome].fazer(tarefa, com_falhas=False)
        for mensagem in efeito.destino.saem:
            self.mensagens.remove(mensagem)
        self.mensagens += efeito.destino.entram
        self._anotar(Transicao(self._estado(), efeito.passos, erro=efeito.erro))

    def _anotar(self, transicao: Transicao[Estado]) -> None:
        if not self.historia.erro:  # a história acaba na primeira exceção
            self.historia = self.historia.mais(transicao)

    def _estado(self) -> Estado:
        processos = [servico.resultado().processo for servico in self.servicos.values()]
        return Estado(tuple(processos), tuple(self.mensagens))

    def _publicou_todos_os_fins(self) -> bool:
        publicados = {
            (passo.pedido, passo.objeto)
            for passo in self.historia.passos
            if passo.o_que in (Acao.PUBLICA, Acao.REPUBLICA)
        }
        return all((caso.id, f"pedido.{caso.fim}") in publicados for caso in self.modelo.casos)
