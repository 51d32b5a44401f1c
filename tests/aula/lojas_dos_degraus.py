"""As lojas simuladas dos primeiros degraus, que ainda não têm o protocolo inteiro.

O código à prova de um degrau é uma função só. Cada loja daqui sabe com que argumentos chamá-la.
"""

import re
from contextlib import suppress
from types import SimpleNamespace

from app import ESQUEMAS as ESQUEMAS_DO_2PC
from app import participantes_de
from comum.banco import transacao
from comum.pasta import Esquemas
from comum.pedido import Pedido
from comum.raias import Passo
from duas_fases.coordenador import recuperar
from duas_fases.diagrama import COORDENADOR
from duas_fases.falhas import ParticipanteNaRede, Rede
from duas_fases.participante import Recusa
from saga.coreografia import Evento
from saga.servico import Servico
from simulacao.banco import BancoSimulado
from simulacao.casos import Caso
from simulacao.historia import Codigo, Morte
from simulacao.loja_2pc import LogSimulado, Loja2PC
from simulacao.loja_saga import ESQUEMAS as ESQUEMAS_DA_SAGA
from simulacao.loja_saga import OUVE, LojaSaga

# --- o 2PC ---


class ParticipanteDoDegrau(ParticipanteNaRede):
    """Um participante com duas coisas que o de verdade não tem: `fazer` e `paciencia`."""

    paciencia = 0  # quantos segundos ele espera pela decisão; 0 é para sempre

    def fazer(self, pedido: Pedido) -> None:
        """Confere e já age, sem prometer nada. Levanta Recusa se não pode."""
        self.rede.dar_passo(pedido["id"], COORDENADOR, "fazer", para=self.nome)
        try:
            self.negocio.prometer(self.banco, pedido)
        except Recusa as recusa:
            self.rede.dar_passo(pedido["id"], self.nome, "NÃO", COORDENADOR, nota=str(recusa))
            raise
        self.negocio.cumprir(self.banco, pedido)


class ComQuatroBancos(Loja2PC):
    """Chama funcao(pedido, participantes, log). Quem volta usa o `recuperar` de verdade."""

    def executar(self, rede: Rede) -> None:
        """Conduz o pedido ou, se ele já foi conduzido, recupera. Ninguém trata uma recusa."""
        log = LogSimulado(self, rede)
        if self.a_conduzir:
            todos = participantes_de(self.bancos)
            self.participantes = [ParticipanteDoDegrau(quem, rede) for quem in todos]
            with suppress(Recusa):
                self.codigo.carregar()(self.a_conduzir.pop(), self.participantes, log)
            return
        impacientes = [quem.nome for quem in self.participantes if quem.paciencia]
        for quem in participantes_de(self.bancos):
            if quem.nome in impacientes:
                for id in quem.promessas():
                    quem.abortar(id, "cansou de esperar")
                    self.registrar_passo(Passo(id, quem.nome, "cansou de esperar e abortou"))
        recuperar(self.participantes_na(rede), log)


class ComUmBanco(Loja2PC):
    """Chama funcao(pedido, participantes, banco), com todas as tabelas no mesmo banco."""

    def __init__(self, codigo: Codigo, caso: Caso):
        super().__init__(codigo, caso)
        self.banco = self.criar_banco("".join(ESQUEMAS_DO_2PC.values()))
        self.bancos = dict.fromkeys(self.bancos, self.banco)

    def executar(self, rede: Rede) -> None:
        """Conduz o pedido. Quem volta não tem o que recuperar."""
        participantes = [ParticipanteDoDegrau(quem, rede) for quem in participantes_de(self.bancos)]
        if self.a_conduzir:
            self.codigo.carregar()(self.a_conduzir.pop(), participantes, self.banco)


# --- a saga ---


class SemFilas(LojaSaga):
    """Chama funcao(criado, pedidos, estoque, pagamentos, envio), que roda dentro de Pedidos."""

    def trabalhar(self) -> None:
        """Chama a função uma vez. Se Pedidos morre, ninguém sabe onde ela estava."""
        self.abrir_a_loja()
        nomes = ["pedidos", "estoque", "pagamentos", "envio"]
        servicos = [ServicoChamado(self, nome) for nome in nomes]
        criado = servicos[0].anotada("p-1")
        with suppress(Morte):
            self.codigo.carregar()(criado, *servicos)
        self.enterrar()

    def bancos_do_programa(self) -> list[BancoSimulado]:
        """Sem filas, uma chamada interrompida também desfaz a transação de quem foi chamado."""
        return list(self.bancos.values())


class ServicoChamado(Servico):
    """Um serviço que Pedidos chama diretamente, e que grava cada chamada numa transação."""

    def __init__(self, loja: LojaSaga, nome: str):
        super().__init__(nome, OUVE[nome], loja.bancos[nome])
        self.loja = loja

    def agir(self, evento: Evento) -> Evento:
        """Age, grava e desenha a chamada."""
        with transacao(self.banco):
            resposta = super().agir(evento)
        para = "" if self.nome == "pedidos" else self.nome
        funcao = self.ouve[evento.tipo].__name__
        self.loja.registrar_passo(Passo(evento.id_do_pedido, "pedidos", funcao, para))
        return resposta


def com_filas(codigo: Codigo, caso: Caso, esquemas: Esquemas = ESQUEMAS_DA_SAGA) -> LojaSaga:
    """Devolve a loja em que cada serviço chama funcao(servico, fila)."""
    funcoes = SimpleNamespace(processar_lote=codigo.carregar(), responder=Servico.responder)
    return LojaSaga(codigo._replace(carregar=lambda: funcoes), caso, esquemas=esquemas)


def com_tabelas_ingenuas(codigo: Codigo, caso: Caso) -> LojaSaga:
    """Como `com_filas`, mas um segundo registro do mesmo pedido toma o lugar do primeiro."""
    esquemas = {
        nome: re.sub(r"PRIMARY KEY( \(.*?\))?", r"\g<0> ON CONFLICT REPLACE", sql)
        for nome, sql in ESQUEMAS_DA_SAGA.items()
    }
    return com_filas(codigo, caso, esquemas)
