"""O que todo participante faz: promete e depois cumpre ou desfaz.

A promessa é gravada antes do SIM, com o pedido inteiro. Até saber o que o coordenador decidiu, quem
prometeu não pode desistir nem deixar outro pedido mexer no que travou.
"""

import json
import sqlite3
from types import ModuleType

from comum.banco import transacao

TABELAS = """
CREATE TABLE IF NOT EXISTS promessas (  -- corpo: o pedido inteiro, em JSON
    pedido TEXT PRIMARY KEY, corpo TEXT NOT NULL);
"""


class Recusa(Exception):
    """O NÃO de um participante. O texto é o motivo."""


class Participante:
    """Um dono de dados.

    negocio: o módulo dele, como estoque.py, com `o_que_trava`, `prometer`, `cumprir` e `desfazer`.
    """

    def __init__(self, negocio: ModuleType, banco: sqlite3.Connection):
        self.negocio, self.banco, self.nome = negocio, banco, negocio.__name__

    def preparar(self, pedido: dict) -> None:
        """Fase 1. Terminar sem exceção é um SIM: a promessa está no disco. Recusa é um NÃO."""
        with transacao(self.banco):
            self.recusar_travado(pedido)
            self.negocio.prometer(self.banco, pedido)
            self.banco.execute(
                "INSERT INTO promessas VALUES (?, ?)", (pedido["id"], json.dumps(pedido))
            )

    # Na fase 2, cumprir e esquecer a promessa são uma transação só: ninguém cumpre duas vezes.
    # E ninguém espera pelo disco. Se a energia cair, o que foi feito pode sumir. Nesse caso, a
    # promessa reaparece, o log ainda diz CONFIRMAR, e o participante cumpre de novo.

    def confirmar(self, id: str) -> None:
        """Fase 2. Cumpre o que prometeu."""
        with transacao(self.banco, forcada=False):
            self.negocio.cumprir(self.banco, self.esquecer_promessa(id))

    def abortar(self, id: str, motivo: str) -> None:
        """Fase 2. Desfaz o que `prometer` já tinha feito. Quase sempre, nada."""
        with transacao(self.banco, forcada=False):
            self.negocio.desfazer(self.banco, self.esquecer_promessa(id), motivo)

    def esquecer_promessa(self, id: str) -> dict:
        """Apaga a promessa e devolve o pedido."""
        pedido = self.promessas()[id]
        self.banco.execute("DELETE FROM promessas WHERE pedido = ?", (id,))
        return pedido

    def promessas(self) -> dict[str, dict]:
        """{id: pedido}, só com o que ainda não foi cumprido nem desfeito."""
        linhas = self.banco.execute("SELECT pedido, corpo FROM promessas")
        return {id: json.loads(corpo) for id, corpo in linhas}

    def recusar_travado(self, pedido: dict) -> None:
        """Levanta Recusa se um pedido em dúvida trava algo de que este precisa.

        Os pedidos vêm um de cada vez. Por isso, só com --sem-recuperar pode haver algum em dúvida.
        """
        for id, prometido in self.promessas().items():
            for algo in self.negocio.o_que_trava(pedido):
                if algo in self.negocio.o_que_trava(prometido):
                    raise Recusa(f"{algo} travado por {id}, em dúvida")
