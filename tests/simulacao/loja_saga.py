"""Os microsserviços simulados. Os serviços são os de verdade, e só as filas são daqui."""

from collections.abc import Iterable
from importlib import import_module

from comum.opcoes import Queda
from comum.pasta import Esquemas
from comum.raias import Passo, passo_de_queda
from saga import servico as modulo_do_servico
from saga.coreografia import EVENTOS, SERVICOS, Evento
from saga.diagrama import passos_de
from saga.servico import RESPOSTAS, Servico
from servico_pedidos import abrir_sagas, gravar_pedidos
from simulacao.banco import BancoSimulado
from simulacao.busca import Falha, Plano
from simulacao.casos import Caso
from simulacao.historia import Codigo, Defeito, LojaSimulada, Morte
from simulacao.registro import SINAL_INTERNO, EstadoDaRaia

CODIGO_REAL = Codigo(modulo_do_servico.__file__, lambda: Servico)
OUVE = {nome: import_module(f"servico_{nome}").OUVE for nome in SERVICOS}
ESQUEMAS = {nome: import_module(f"servico_{nome}").TABELAS + RESPOSTAS for nome in SERVICOS}


class PublicacaoRecusada(Exception):
    """O RabbitMQ não aceitou os eventos. O laço do serviço reconecta, e eles vêm de novo."""


class LojaSaga(LojaSimulada):
    """codigo: tem `processar_lote` e `responder`. queda: como --falha."""

    raias = SERVICOS

    # `abrir_a_loja` começa cada história com estes do zero:
    servicos: dict[str, "ServicoSimulado"]
    prioridade: list[str]  # de quem tem trabalho, a vez é do primeiro desta lista
    sagas_abertas: bool  # se Pedidos já publicou os pendentes, nesta conexão
    queda_por_vir: Queda | None  # a de --falha, que só acontece uma vez
    fora_do_ar: str  # quem caiu por --falha e ainda não voltou

    def __init__(
        self, codigo: Codigo, caso: Caso, queda: Queda | None = None, esquemas: Esquemas = ESQUEMAS
    ):
        super().__init__(codigo, caso, esquemas)
        self.queda = queda
        self.filas = {nome: FilaSimulada(self, nome) for nome in SERVICOS}

    def trabalhar(self) -> None:
        """Dá a vez a um serviço depois do outro. Quem caiu por --falha volta quando todos param."""
        self.abrir_a_loja()
        self._dar_a_vez_a_todos()
        if self.fora_do_ar:
            self.registrar_reinicio(self.fora_do_ar)
            self.fora_do_ar = ""
            self._dar_a_vez_a_todos()

    def abrir_a_loja(self) -> None:
        """Inicia os serviços e grava os pedidos. Aqui, nada falha ainda."""
        self.quem = "pedidos"
        self.filas = {nome: FilaSimulada(self, nome) for nome in SERVICOS}
        self.servicos = {nome: ServicoSimulado(self, nome) for nome in SERVICOS}
        self.prioridade = list(SERVICOS)
        self.queda_por_vir = self.queda
        self.fora_do_ar = ""
        self.sagas_abertas = False
        plano, self.plano = self.plano, Plano()  # um plano vazio, só enquanto os pedidos entram
        gravar_pedidos(self.servicos["pedidos"], [venda.pedido for venda in self.caso.values()])
        self.plano = plano
        for id in self.caso:
            self.registrar_trabalho(Passo(id, "pedidos", "criar", sinal=SINAL_INTERNO))

    def _dar_a_vez_a_todos(self) -> None:
        while candidatos := [nome for nome in self.prioridade if self._tem_trabalho(nome)]:
            self.quem = candidatos[0]
            self.contar_efeito()
            atraso = [Falha.ATRASO] if len(candidatos) > 1 else []
            falha = self.plano.agora(Falha.PERDA, *atraso)
            if falha is Falha.ATRASO:
                self.prioridade.remove(self.quem)
                self.prioridade.append(self.quem)
            elif falha is Falha.PERDA:
                self.filas = {nome: FilaSimulada(self, nome) for nome in SERVICOS}
                self.sagas_abertas = False
                self.registrar_falha("o RabbitMQ perde tudo")
            else:
                self._dar_a_vez(self.servicos[self.quem], self.filas[self.quem])

    def _tem_trabalho(self, nome: str) -> bool:
        if nome == "pedidos" and not self.sagas_abertas:
            return True
        return nome != self.fora_do_ar and bool(self.filas[nome].esperando)

    def _dar_a_vez(self, servico: "ServicoSimulado", fila: "FilaSimulada") -> None:
        """É uma volta do laço de mensageria/consumidor.py."""
        try:
            if servico.nome == "pedidos" and not self.sagas_abertas:
                abrir_sagas(servico, fila, 0)
                self.sagas_abertas = True
            else:
                servico.funcoes.processar_lote(servico, fila)
            self.talvez_faltar_energia()
        except PublicacaoRecusada:
            self._reconectar(fila)
        except Morte:
            self.enterrar()
            self.servicos[servico.nome] = ServicoSimulado(self, servico.nome)
            self._reconectar(fila)

    def _reconectar(self, fila: "FilaSimulada") -> None:
        self.filas[self.quem] = FilaSimulada(self, self.quem, fila.sem_ack + fila.esperando)
        if self.quem == "pedidos":
            self.sagas_abertas = False

    def entregar(self, evento: Evento) -> None:
        """Faz o papel do exchange: copia o evento para a fila de cada ouvinte."""
        for ouvinte in EVENTOS[evento.tipo].ouvintes:
            self.filas[ouvinte].esperando.append(evento)
        if self.narrando:
            for passo in passos_de(evento):
                self.registrar_passo(passo)

    def depois_de_gravar(self) -> None:
        """O que o serviço fez só vira um passo quando é gravado."""
        servico = self.servicos[self.quem]
        for passo in servico.sem_gravar.values():
            self.registrar_trabalho(passo)
        servico.sem_gravar.clear()

    def registrar_trabalho(self, passo: Passo) -> None:
        """Registra o passo com a linha da primeira escrita, que é a da função de negócio."""
        self.registrar_passo(passo, self.escritas[0] if self.escritas else None)

    def conferir(self) -> str:
        """Além do veredito, confere que nenhum evento ficou na fila."""
        erro = super().conferir()
        for nome, fila in self.filas.items():
            if fila.sem_ack and not erro:
                return f"{nome.capitalize()} não deu o ack, e a fila nunca esquece o evento."
        return erro

    def bancos_do_programa(self) -> Iterable[BancoSimulado]:
        """Cada serviço é um programa, com um banco só."""
        return [self.bancos[self.quem]]

    def estados(self) -> dict[str, EstadoDaRaia]:
        """Acrescenta as filas."""
        estados = super().estados()
        for nome, fila in self.filas.items():
            tipos = tuple(evento.tipo for evento in fila.sem_ack + fila.esperando)
            estados[nome] = estados[nome]._replace(fila=tipos)
        return estados


class ServicoSimulado(Servico):
    """Um serviço que acabou de ser iniciado, com as funções do código à prova."""

    def __init__(self, loja: LojaSaga, nome: str):
        super().__init__(nome, OUVE[nome], loja.bancos[nome])
        self.loja = loja
        self.funcoes = loja.codigo.carregar()
        self.sem_gravar: dict[str, Passo] = {}  # {id de uma resposta: o trabalho que a produziu}

    def responder(self, evento: Evento) -> Evento:
        """Chama o `responder` do código à prova."""
        resposta: Evento = self.funcoes.responder(self, evento)
        return resposta

    def agir(self, evento: Evento) -> Evento:
        """Age de verdade e lembra que falta gravar."""
        resposta = super().agir(evento)
        funcao = getattr(self.ouve[evento.tipo], "__name__", "agir")
        self.sem_gravar[resposta.id] = passo_interno(evento, self.nome, funcao)
        if not self.banco.in_transaction:
            self.loja.depois_de_gravar()
        return resposta

    def anotada(self, causa: str) -> Evento | None:
        """Consulta de verdade e, se acha, faz disso um passo."""
        resposta = super().anotada(causa)
        if resposta:
            self.loja.registrar_passo(passo_interno(resposta, self.nome, "já anotado"))
        return resposta


class FilaSimulada:
    """A fila de um serviço, durante uma conexão. esperando: o que ela ainda não entregou."""

    def __init__(self, loja: LojaSaga, nome: str, esperando: Iterable[Evento] = ()):
        self.loja = loja
        self.nome = nome
        self.esperando = list(esperando)
        self.sem_ack: list[Evento] = []
        self.entregas = 0

    def receber(self) -> list[Evento]:
        """Entrega tudo o que espera, num lote só."""
        self.loja.contar_efeito()
        eventos = []
        while self.esperando:
            self.entregas += 1
            publicado = self.esperando.pop(0)
            eventos.append(Evento(publicado.id, publicado.corpo, delivery_tag=self.entregas))
            self.sem_ack.append(eventos[-1])
            self._registrar(publicado, f"recebe {publicado.tipo}")
        self._talvez_cair("antes-de-gravar")
        return eventos

    def publicar(self, eventos: list[Evento]) -> None:
        """É um ponto de morte, e o RabbitMQ também pode recusar."""
        self._talvez_cair("antes-de-responder")
        self.loja.talvez_morrer()
        if eventos and self.loja.plano.agora(Falha.PUBLICACAO_RECUSADA):
            self.loja.registrar_falha("o RabbitMQ recusa a publicação")
            raise PublicacaoRecusada
        for evento in eventos:
            if evento.id in self.loja.servicos[self.nome].sem_gravar:
                raise Defeito(
                    f"{self.nome.capitalize()} publicou {evento.tipo} antes do COMMIT. Se ele morre"
                    " agora, os outros contam com um trabalho que nunca foi gravado."
                )
            self.loja.entregar(evento)

    def ack(self, eventos: list[Evento]) -> None:
        """É um ponto de morte. Como no RabbitMQ, o ack do último vale para os anteriores."""
        self._talvez_cair("depois-de-responder")
        self.loja.talvez_morrer()
        ultimo = eventos[-1]
        if ultimo.delivery_tag not in [evento.delivery_tag for evento in self.sem_ack]:
            raise Defeito(f"A fila não esperava o ack de {ultimo.id}, e o RabbitMQ fecha o canal.")
        self.sem_ack = [outro for outro in self.sem_ack if outro.delivery_tag > ultimo.delivery_tag]
        self._registrar(ultimo, "ack")

    def _registrar(self, evento: Evento, texto: str) -> None:
        self.loja.registrar_passo(passo_interno(evento, self.nome, texto))

    def _talvez_cair(self, quando: str) -> None:
        if self.loja.queda_por_vir == (self.nome, quando):
            self.loja.queda_por_vir = None
            self.loja.fora_do_ar = self.nome
            self.loja.morrer(passo_de_queda("", self.nome, quando))


def passo_interno(evento: Evento, servico: str, texto: str) -> Passo:
    """Devolve o passo de algo que o serviço faz com o evento, sem falar com ninguém."""
    return Passo(evento.id_do_pedido, servico, texto, sinal=SINAL_INTERNO)
