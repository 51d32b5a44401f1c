"""O que todo participante do 2PC faz: promete (prepare) e depois cumpre (commit) ou desfaz (abort).

A promessa é gravada antes do SIM, com o pedido inteiro. Até saber o que o coordenador decidiu, quem
prometeu não pode desistir nem deixar outro pedido mexer no que travou.
"""

import json
from typing import Protocol

from comum.banco import Banco, transacao
from comum.pedido import Pedido

PROMESSAS = """
CREATE TABLE IF NOT EXISTS promessas (  -- corpo: o pedido inteiro, em JSON
    pedido TEXT PRIMARY KEY, corpo TEXT NOT NULL);
"""


class Recusa(Exception):
    """O voto NÃO. É um erro definido: o participante não prometeu. `str(recusa)` é o motivo."""


class SemResposta(Exception):
    """O participante caiu, ou a mensagem se perdeu. É um erro indefinido: ele pode ter agido."""


class Negocio(Protocol):
    """O que um arquivo de negócio, como estoque.py, precisa ter."""

    TABELAS: str  # o SQL que cria as tabelas e os dados iniciais

    def o_que_trava(self, pedido: Pedido) -> list[str]:
        """Devolve os nomes do que fica travado enquanto o pedido está em dúvida."""

    def prometer(self, banco: Banco, pedido: Pedido) -> None:
        """Levanta Recusa se não vai ser possível cumprir."""

    def cumprir(self, banco: Banco, pedido: Pedido) -> None:
        """Faz o que foi prometido. Não pode mais recusar."""

    def desfazer(self, banco: Banco, pedido: Pedido, motivo: str) -> None:
        """Desfaz o que `prometer` gravou."""


class Participante:
    """Um negócio com o banco dele, pronto para votar e obedecer ao coordenador."""

    def __init__(self, nome: str, negocio: Negocio, banco: Banco):
        self.nome = nome
        self.negocio = negocio
        self.banco = banco

    def preparar(self, pedido: Pedido) -> None:
        """Fase 1. Grava a promessa no disco, o que é votar SIM, ou levanta Recusa, que é o NÃO."""
        with transacao(self.banco):
            self.recusar_travado(pedido)
            self.negocio.prometer(self.banco, pedido)
            corpo = json.dumps(pedido)
            self.banco.execute("INSERT INTO promessas VALUES (?, ?)", (pedido["id"], corpo))

    # A fase 2 é idempotente, porque cumprir e apagar a promessa são uma transação só. Ela não
    # espera pelo disco, então pode sumir numa queda de energia. Nesse caso, a promessa reaparece,
    # o log ainda diz CONFIRMAR, e o participante cumpre de novo.

    def confirmar(self, id: str) -> None:
        """Fase 2. Cumpre a promessa deste pedido. Se não há promessa, não faz nada."""
        with transacao(self.banco, forcada=False):
            pedido = self.retirar_promessa(id)
            if pedido:
                self.negocio.cumprir(self.banco, pedido)

    def abortar(self, id: str, motivo: str) -> None:
        """Fase 2. Desfaz a promessa deste pedido. Se não há promessa, não faz nada."""
        with transacao(self.banco, forcada=False):
            pedido = self.retirar_promessa(id)
            if pedido:
                self.negocio.desfazer(self.banco, pedido, motivo)

    def promessas(self) -> dict[str, Pedido]:
        """Devolve {id: pedido}, com o que foi prometido e ainda não foi cumprido nem desfeito."""
        linhas = self.banco.execute("SELECT pedido, corpo FROM promessas")
        return {id: json.loads(corpo) for id, corpo in linhas}

    def retirar_promessa(self, id: str) -> Pedido | None:
        """Apaga a promessa e devolve o pedido dela, ou None se não havia promessa."""
        linha = self.banco.execute("SELECT corpo FROM promessas WHERE pedido = ?", (id,)).fetchone()
        self.banco.execute("DELETE FROM promessas WHERE pedido = ?", (id,))
        return json.loads(linha[0]) if linha else None

    def travas(self) -> dict[str, list[str]]:
        """Devolve {id de um pedido em dúvida: o que ele trava}, como {"p-1": ["livro"]}."""
        # Não usa `promessas`, que é uma mensagem do coordenador e pode ficar sem resposta.
        linhas = self.banco.execute("SELECT pedido, corpo FROM promessas")
        return {id: self.negocio.o_que_trava(json.loads(corpo)) for id, corpo in linhas}

    def recusar_travado(self, pedido: Pedido) -> None:
        """Levanta Recusa se um pedido em dúvida trava algo de que este pedido precisa.

        Como os pedidos vêm um de cada vez, isso só acontece depois de uma falha. Recusar em vez de
        esperar evita o deadlock.
        """
        for id, travados in self.travas().items():
            for recurso in self.negocio.o_que_trava(pedido):
                if recurso in travados:
                    raise Recusa(f"{recurso} travado por {id}, em dúvida")
