"""O que todo serviço faz com um evento: quatro passos, sempre nesta ordem.

Um serviço pode morrer em qualquer ponto sem perder nada, porque o evento sem ack volta à fila. Se
um evento se repete, o serviço repete a resposta, e não o trabalho. É um consumidor idempotente. A
tabela das respostas é a caixa de entrada (inbox) e a caixa de saída (outbox) numa só (Richardson,
"Microservices Patterns", 2018, cap. 3).
"""

from collections.abc import Callable, Mapping
from typing import Protocol

from comum.banco import Banco, transacao  # este arquivo não roda sozinho: rode orquestracao.py
from comum.pedido import Pedido
from saga.coreografia import Evento
from saga.validacao import conferir_resposta

RESPOSTAS = """
CREATE TABLE IF NOT EXISTS respostas (  -- causa: o id do evento que chegou, ou o de um pedido novo
    causa TEXT PRIMARY KEY, evento TEXT NOT NULL, corpo TEXT NOT NULL);  -- a resposta
"""

Tratador = Callable[[Banco, Pedido], Evento]  # a função que trata um evento (handler)


class FilaDeEventos(Protocol):
    """O que um serviço precisa de uma fila. A do RabbitMQ está em mensageria/fila.py."""

    def esperar(self, segundos: float) -> bool:
        """Espera um evento, no máximo por este tempo, e diz se há algum para receber."""

    def receber(self) -> list[Evento]:
        """Devolve os eventos que já chegaram, que são um lote."""

    def publicar(self, eventos: list[Evento]) -> None:
        """Põe cada evento nas filas de quem o ouve."""

    def ack(self, eventos: list[Evento]) -> None:
        """Deixa a fila esquecer estes eventos."""


class Servico:
    """Um serviço da coreografia, com o banco dele.

    nome: um dos de SERVICOS. ouve: {tipo do evento: função}, como o OUVE de servico_estoque.py.
    """

    def __init__(self, nome: str, ouve: Mapping[str, Tratador], banco: Banco):
        self.nome = nome
        self.ouve = ouve
        self.banco = banco

    def dar_uma_volta(self, fila: FilaDeEventos) -> None:
        """É o que `servir`, em execucao/inicio.py, repete até o programa morrer.

        Pedidos sobrescreve este método, em caixa_de_saida.py, para também abrir as sagas.
        """
        if fila.esperar(segundos=0.2):
            self.processar_lote(fila)

    def processar_lote(self, fila: FilaDeEventos) -> None:
        """Trata os eventos que chegaram à fila. Há pelo menos um, e quase sempre só um.

        Com a fila cheia, o lote divide um COMMIT. Sem lotes, a saga andaria a um décimo do ritmo.
        """

        # 1. Receber. A fila guarda cada evento até o ack.
        eventos = fila.receber()

        # 2. Gravar. O trabalho e as respostas do lote inteiro são
        # gravados juntos. Se o programa morre antes, nada é gravado.
        with transacao(self.banco):
            respostas = [self.agir_uma_vez(evento) for evento in eventos]

        # 3. Publicar as respostas, até as de eventos repetidos, porque
        # este serviço pode ter morrido aqui, antes de publicar.
        fila.publicar(respostas)

        # 4. Ack. Só agora a fila pode esquecer os eventos.
        fila.ack(eventos)

    def agir_uma_vez(self, evento: Evento) -> Evento:
        """Só age na primeira vez que o evento chega. Depois, devolve a resposta que anotou."""
        anotada = self.anotada(evento.id)
        if anotada:
            return anotada
        resposta = self.agir(evento)
        self.anotar(evento.id, resposta)
        return resposta

    def recuperar(self) -> None:
        """Roda a cada conexão com o RabbitMQ. É o par do `recuperar` do 2PC.

        Não há nada a fazer, porque a fila entrega de novo o que ficou sem ack. Pedidos sobrescreve
        este método, em caixa_de_saida.py, para o caso de o RabbitMQ ter perdido tudo.
        """

    def agir(self, evento: Evento) -> Evento:
        """Chama a função que trata este evento e devolve a resposta dela.

        Levanta ValueError se o serviço não pode dar essa resposta.
        """
        tratar = self.ouve[evento.tipo]
        resposta = tratar(self.banco, evento.pedido)
        conferir_resposta(self.nome, evento, resposta)
        return resposta

    def anotada(self, chave: str) -> Evento | None:
        """Devolve a resposta que `anotar` gravou com esta chave, ou None."""
        consulta = "SELECT evento, corpo FROM respostas WHERE causa = ?"
        linha = self.banco.execute(consulta, (chave,)).fetchone()
        if linha is None:
            return None
        id, corpo = linha
        return Evento(id, corpo, causa_repetida=chave)

    def anotar(self, chave: str, resposta: Evento) -> None:
        """Grava uma resposta. chave: o id do evento que a causou, ou o de um pedido novo."""
        linha = (chave, resposta.id, resposta.corpo)
        self.banco.execute("INSERT INTO respostas VALUES (?, ?, ?)", linha)
