"""Os recibos (publisher confirms): como quem publica sabe que o RabbitMQ guardou cada evento.

O RabbitMQ numera as mensagens de um canal a partir de 1 e responde Basic.Ack às que guardou. Apesar
do nome, isso não é o ack de quem consome (manual do RabbitMQ, "Publisher Confirms").
"""

from collections.abc import Callable
from queue import Empty, SimpleQueue

from pika.adapters.thread_safe_connection import Channel
from pika.spec import Basic

from mensageria.conexao import SemConexao


class Recibos:
    """Pede os recibos de um canal e espera por eles."""

    def __init__(self, canal: Channel):
        self.publicadas = 0
        self.chegaram: SimpleQueue[Basic.Ack | Basic.Nack | None] = SimpleQueue()
        canal.confirm_delivery(lambda quadro: self.chegaram.put(quadro.method))
        # Uma mensagem `mandatory` que não achou fila é devolvida, antes do recibo dela.
        canal.add_on_return_callback(lambda *_: self.chegaram.put(None))

    def esperar(self, quantas: int, conferir_conexao: Callable[[], None]) -> None:
        """Espera os recibos das últimas mensagens publicadas. Levanta SemConexao se uma não entrou.

        conferir_conexao: é chamada a cada segundo sem recibos e levanta um erro se a conexão caiu.
        """
        faltam = set(range(self.publicadas + 1, self.publicadas + quantas + 1))
        self.publicadas += quantas
        while faltam:
            try:
                recibo = self.chegaram.get(timeout=1)
            except Empty:
                conferir_conexao()
                continue
            if not isinstance(recibo, Basic.Ack):
                raise SemConexao("a fila de destino foi apagada ou não aceitou o evento")
            if recibo.multiple:  # é o recibo de todas as mensagens até esta
                faltam = {numero for numero in faltam if numero > recibo.delivery_tag}
            faltam.discard(recibo.delivery_tag)
