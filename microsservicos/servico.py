"""O que todo serviço faz com um evento: quatro passos, sempre nesta ordem.

Um serviço pode morrer em qualquer ponto sem perder nada: o evento sem ack volta à fila. E, se um
evento se repete, o serviço repete a resposta, e não o trabalho. É um consumidor idempotente. A
tabela das respostas é a caixa de entrada e a caixa de saída numa só (Richardson, "Microservices
Patterns", 2018, cap. 3).
"""

import sqlite3
from collections.abc import Callable
from importlib import import_module

from comum.banco import transacao
from coreografia import SERVICOS, Evento, conferir_resposta, novo_evento

TABELAS = """
CREATE TABLE IF NOT EXISTS respostas (  -- pergunta: o evento que chegou, ou o id de um pedido novo
    pergunta TEXT PRIMARY KEY, evento TEXT NOT NULL, corpo TEXT NOT NULL);
"""
LOTE = 200  # quantos eventos, no máximo, um serviço trata de uma vez


class Servico:
    """Um serviço da coreografia.

    nome: um dos de SERVICOS. ouve: {evento: função}, como em servico_estoque.py. A função recebe o
    banco e o pedido e devolve a resposta: um evento e o pedido.
    """

    def __init__(self, nome: str, ouve: dict[str, Callable], banco: sqlite3.Connection):
        self.nome, self.ouve, self.banco = nome, ouve, banco

    def processar_lote(self, fila) -> None:
        """O caminho de um lote de eventos, quase sempre de um só. Quem chama é programa.py."""

        # 1. Receber: a fila guarda cada evento até o ack.
        eventos = fila.receber()

        # 2. Responder: o trabalho e as respostas do lote inteiro são
        # gravados juntos. Se o programa morre antes, nada é gravado.
        with transacao(self.banco):
            respostas = [self.responder(evento) for evento in eventos]

        # 3. Publicar as respostas, que não mudam mais. A de um evento
        # repetido também: talvez este serviço tenha morrido aqui, antes
        # de publicar.
        fila.publicar(respostas)

        # 4. Ack: só agora a fila pode esquecer os eventos.
        fila.ack(eventos)

    def responder(self, evento: Evento) -> Evento:
        """Só age na primeira vez que o evento chega. Depois, devolve a resposta que anotou."""
        anotada = self.anotada(evento.id)
        if anotada:
            return anotada
        resposta = self.agir(evento)
        self.anotar(evento.id, resposta)
        return resposta

    def agir(self, evento: Evento) -> Evento:
        """Chama a função de OUVE que trata este evento. O que ela devolve é a resposta."""
        funcao = self.ouve[evento.tipo]
        resposta = funcao(self.banco, evento.pedido)
        conferir_resposta(self.nome, evento.tipo, resposta)
        return novo_evento(*resposta)

    def anotada(self, pergunta: str) -> Evento | None:
        """A resposta que já está na tabela, ou None."""
        linha = self.banco.execute(
            "SELECT evento, corpo FROM respostas WHERE pergunta = ?", (pergunta,)
        ).fetchone()
        return Evento(*linha, repete=pergunta) if linha else None

    def anotar(self, pergunta: str, resposta: Evento) -> None:
        """Grava uma resposta. pergunta: o id do evento que chegou, ou o de um pedido novo."""
        self.banco.execute(
            "INSERT INTO respostas VALUES (?, ?, ?)", (pergunta, resposta.id, resposta.corpo)
        )


def tabelas() -> dict[str, str]:
    """{serviço: o SQL das tabelas dele}, como `ler_todos`, de comum/banco.py, espera."""
    return {nome: import_module(f"servico_{nome}").TABELAS + TABELAS for nome in SERVICOS}
