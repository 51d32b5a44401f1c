"""As lojas simuladas dos primeiros degraus, que ainda não têm o protocolo inteiro.

O código à prova de um degrau é uma função só. Cada loja daqui sabe com que argumentos chamá-la.
"""

import re
from collections.abc import Callable
from contextlib import suppress
from types import SimpleNamespace
from typing import Any

from app import ESQUEMAS as ESQUEMAS_DO_2PC
from app import participantes_de
from comum.banco import transacao
from comum.pedido import Pedido
from comum.raias import Passo
from duas_fases.coordenador import recuperar
from duas_fases.diagrama import COORDENADOR
from duas_fases.participante import Participante, Recusa
from duas_fases.rede import ParticipanteNaRede, Rede
from saga.caixa_de_saida import ServicoDePedidos
from saga.coreografia import Evento
from saga.servico import Servico
from simulacao.banco import BancoSimulado
from simulacao.casos import Caso
from simulacao.loja import Codigo, ProgramaMorto
from simulacao.loja_2pc import LogSimulado, Loja2PC
from simulacao.loja_saga import ESQUEMAS as ESQUEMAS_DA_SAGA
from simulacao.loja_saga import MODULOS, LojaSaga, passo_de_trabalho

Funcao = Callable[..., None]


def _codigo_de(funcao: Funcao) -> Codigo:
    """Na saga, a função faz o papel de `processar_lote`, e `agir_uma_vez` é o da loja."""
    funcoes = SimpleNamespace(processar_lote=funcao, agir_uma_vez=Servico.agir_uma_vez)
    return Codigo(lambda: funcoes, funcao.__code__.co_filename)


# --- o 2PC ---


class ParticipanteDoDegrau(ParticipanteNaRede):
    """Um participante com duas coisas que o de verdade não tem."""

    desiste_se_demorar = False  # se ele aborta sozinho quando o coordenador morre

    def fazer(self, pedido: Pedido) -> None:
        """Confere e já age, sem prometer nada. Levanta Recusa se não pode."""
        id = pedido["id"]
        self.rede.dar_passo(id, COORDENADOR, "trabalho", "fazer", para=self.nome)
        try:
            self.negocio.prometer(self.banco, pedido)
        except Recusa as recusa:
            self.rede.dar_passo(id, self.nome, "recusa", "NÃO", COORDENADOR, nota=str(recusa))
            raise
        self.negocio.cumprir(self.banco, pedido)
        self.rede.dar_passo(id, self.nome, "feito", "feito", para=COORDENADOR)


class ComPromessas(Loja2PC):
    """Chama funcao(pedido, participantes, log). Quem volta usa o `recuperar` de verdade."""

    def __init__(self, funcao: Funcao, caso: Caso, cair_em: int | None = None):
        super().__init__(_codigo_de(funcao), caso, cair_em=cair_em)
        self.funcao = funcao

    def executar(self, rede: Rede, cair_em: int | None) -> None:
        """Conduz o pedido ou, se ele já foi conduzido, recupera."""
        log = LogSimulado(self, rede)
        rede.numerar_do_comeco(cair_em)
        if pedido := next(self.a_conduzir, None):
            todos = participantes_de(self.bancos)
            self.participantes = [ParticipanteDoDegrau(quem, rede) for quem in todos]
            self.conduzir(pedido, log)
        else:
            recuperar(self.participantes_na(rede), log)

    def conduzir(self, pedido: Pedido, log: LogSimulado) -> None:
        """Chama a função do degrau."""
        self.funcao(pedido, self.participantes, log)

    def trazer_de_volta(self, quem: str) -> None:
        """Antes de o coordenador voltar, quem não quis esperar aborta."""
        impacientes = [quem.nome for quem in self.participantes if quem.desiste_se_demorar]
        for participante in participantes_de(self.bancos):
            if participante.nome in impacientes:
                for id in participante.promessas():
                    self.desistir(participante, id)
        super().trazer_de_volta(quem)

    def desistir(self, participante: Participante, id: str) -> None:
        """Aborta a promessa, sem ouvir o coordenador."""
        with self.sem_falhas():
            participante.abortar(id, "cansou de esperar")
        self.dar_passo(Passo(id, participante.nome, "problema", "cansa de esperar e aborta"))


class ComQuatroCommits(ComPromessas):
    """Mostra o COMMIT de cada participante. Uma recusa só desfaz a transação de quem recusou."""

    def conduzir(self, pedido: Pedido, log: LogSimulado) -> None:
        """Chama a função do degrau, que não trata uma recusa."""
        with suppress(Recusa):
            self.funcao(pedido, self.participantes, log)

    def criar_banco(self, sql: str) -> BancoSimulado:
        """Devolve um banco em que cada COMMIT é um passo da raia dele."""
        banco = super().criar_banco(sql)

        def mostrar_o_commit(em_transacao: bool) -> None:
            (raia,) = [nome for nome, outro in self.bancos.items() if outro is banco]
            self.dar_passo(Passo("p-1", raia, "commit", "COMMIT"))

        banco.depois_de_gravar = mostrar_o_commit
        return banco


class ComUmBanco(ComPromessas):
    """Chama funcao(pedido, participantes, banco), com todas as tabelas no mesmo banco."""

    def __init__(self, funcao: Funcao, caso: Caso):
        # O ROLLBACK de uma recusa leva embora até o registro do pedido.
        fins = [fim.replace("cancelado", "sem registro") for fim in caso.fins]
        super().__init__(funcao, caso._replace(fins=fins))
        self.banco = self.criar_banco("".join(ESQUEMAS_DO_2PC.values()))
        self.bancos = dict.fromkeys(self.bancos, self.banco)

    def conduzir(self, pedido: Pedido, log: LogSimulado) -> None:
        """Chama a função do degrau. Uma recusa sai do `with transacao`, que dá o ROLLBACK."""
        try:
            self.funcao(pedido, self.participantes, self.banco)
        except Recusa:
            self._mostrar_o_rollback()

    def depois_de_gravar(self, em_transacao: bool) -> None:
        """O COMMIT é um passo."""
        self.dar_passo(Passo("p-1", COORDENADOR, "commit", "COMMIT"))

    def trazer_de_volta(self, quem: str) -> None:
        """O banco desfaz sozinho a transação de quem morreu."""
        self._mostrar_o_rollback()
        super().trazer_de_volta(quem)

    def _mostrar_o_rollback(self) -> None:
        self.dar_passo(Passo("p-1", COORDENADOR, "rollback", "ROLLBACK"))


# --- a saga ---


class SemFilas(LojaSaga):
    """Chama funcao(criado, pedidos, estoque, pagamentos, envio), que roda dentro de Pedidos."""

    def __init__(self, funcao: Funcao, caso: Caso):
        super().__init__(_codigo_de(funcao), caso)
        self.funcao = funcao

    def trabalhar(self) -> None:
        """Chama a função uma vez. Se Pedidos morre, ninguém sabe onde ela estava."""
        self.abrir_a_loja()
        nomes = ["pedidos", "estoque", "pagamentos", "envio"]
        servicos = [ServicoChamado(self, nome) for nome in nomes]
        try:
            self.funcao(servicos[0].anotada("p-1"), *servicos)
        except ProgramaMorto:
            self.enterrar()
            self.trazer_de_volta("pedidos")


class ServicoChamado(Servico):
    """Um serviço que Pedidos chama diretamente, e que grava cada chamada numa transação."""

    def __init__(self, loja: LojaSaga, nome: str):
        super().__init__(nome, MODULOS[nome].OUVE, loja.bancos[nome])
        self.loja = loja

    def agir(self, evento: Evento) -> Evento:
        """Pedidos pode morrer antes de cada chamada, mas não no meio dela."""
        self.loja.talvez_morrer(f"mandar {self.ouve[evento.tipo].__name__}")
        with self.loja.sem_falhas(), transacao(self.banco):
            resposta = super().agir(evento)
            passo = passo_de_trabalho(self, evento, resposta)
            if passo.tipo == "recusa":
                passo = passo._replace(para="pedidos")
            elif self.nome != "pedidos":
                passo = passo._replace(de="pedidos", para=self.nome)
            self.loja.observador.ao_agir(passo)
        return resposta


def com_filas(funcao: Funcao, caso: Caso) -> LojaSaga:
    """Devolve a loja de verdade, em que cada serviço chama funcao(servico, fila)."""
    return LojaSaga(_codigo_de(funcao), caso)


class SemDefesas(LojaSaga):
    """Como `com_filas`, mas as tabelas aceitam o mesmo pedido de novo, e Pedidos não recupera.

    falhas: quem_cai ou pedidos_cai_apos, como em LojaSaga.
    """

    def __init__(self, funcao: Funcao, caso: Caso, **falhas: Any):
        chave_do_pedido = r"(?<=pedido TEXT) PRIMARY KEY|,\s*PRIMARY KEY \(pedido, \w+\)"
        esquemas = {
            nome: re.sub(chave_do_pedido, "", sql) for nome, sql in ESQUEMAS_DA_SAGA.items()
        }
        super().__init__(_codigo_de(funcao), caso, esquemas=esquemas, **falhas)

    def recuperar(self, servico: Servico) -> None:
        """Pedidos só publica um pedido.criado se ainda não publicou nada."""
        if isinstance(servico, ServicoDePedidos):
            servico.ultimo_aberto = len(self.pedidos) if self.publicados else 0
