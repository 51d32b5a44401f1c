"""Como um serviço usa o RabbitMQ: declara, publica, recebe e dá o ack, nesta ordem.

É o "Hello World" dos tutoriais do RabbitMQ, com as garantias que faltam lá. O que acontece com um
evento:

- se o serviço que o ouve morreu, o evento espera na fila. Se morreu antes do ack, a fila entrega o
  evento de novo;
- se alguém apagou a fila, quem publica fica sabendo e declara tudo outra vez. Pedidos publica de
  novo o que se perdeu (`abrir_sagas`, em servico_pedidos.py);
- se o corpo não faz sentido, o evento vai para a fila das mensagens mortas, e a tela diz por quê.

O pika cuida da conexão numa thread dele. Essa thread chama `_chegou` a cada mensagem que chega e
`recibos.put` a cada recibo de uma mensagem publicada.
"""

import threading
from collections.abc import Iterable
from queue import Empty, SimpleQueue

from comum.terminal import curto, dizer
from coreografia import EVENTOS, SERVICOS, Evento, conferir_evento
from pika import BasicProperties, Connection
from pika.exceptions import AMQPError
from pika.spec import Basic
from rabbitmq import prazo  # @prazo(): se o RabbitMQ não responde, é como se a conexão caísse
from servico import LOTE

VALIDADE = 24 * 3600  # segundos até o RabbitMQ apagar uma fila que ninguém usa


class Fila:
    """A fila de um serviço, e por onde ele publica. Vale para uma conexão.

    Se a conexão cai, todo método levanta AMQPError. A próxima começa com outra Fila.
    """

    @prazo()
    def __init__(self, conexao: Connection, loja: str, servico: str):
        # Tudo o que é desta loja tem o nome dela: o exchange NOME, as filas NOME.estoque...
        self.loja, self.servico, self.nome = loja, servico, f"{loja}.{servico}"
        self.canal = conexao.channel()
        self.declarar()
        self.outros = self.ouvintes()  # quantos programas já ouviam esta fila

        # Para publicar: o RabbitMQ manda um recibo de cada mensagem. Sem fila para ela, devolve.
        self.publicados = 0
        self.recibos: SimpleQueue[Basic.Ack | Basic.Nack | None] = SimpleQueue()
        self.canal.add_on_return_callback(lambda *_: self.recibos.put(None))
        self.canal.confirm_delivery(lambda quadro: self.recibos.put(quadro.method))

        # Para receber: o RabbitMQ entrega até dois lotes e depois espera um ack.
        self.chegados: SimpleQueue[Evento] = SimpleQueue()
        self.chegou_algum = threading.Event()
        self.canal.basic_qos(prefetch_count=2 * LOTE)
        self.canal.basic_consume(self.nome, self._chegou, consumer_tag=servico)

    # --- 1. declarar: o que já existe fica como está ---

    def declarar(self) -> None:
        """Declara o exchange, que recebe os eventos, e as filas, onde eles esperam quem os ouve.

        Cada serviço declara as filas de todos: quem ainda não chegou já tem onde receber eventos.
        """
        self.canal.exchange_declare(
            self.loja,
            "topic",  # copia cada evento para as filas que pediram esse tipo
            durable=True,  # continua lá se o RabbitMQ reiniciar
            auto_delete=True,
        )  # some junto com a última fila
        for servico in SERVICOS:
            self.declarar_fila(f"{self.loja}.{servico}")
        for tipo, (_, ouvem) in EVENTOS.items():
            for ouvinte in ouvem:
                self.canal.queue_bind(f"{self.loja}.{ouvinte}", self.loja, routing_key=tipo)
        for tipo, (_, ouvem) in EVENTOS.items():
            if self.servico not in ouvem:  # talvez ouvisse antes de alguém mudar a tabela
                self.canal.queue_unbind(self.nome, self.loja, routing_key=tipo)

    def declarar_fila(self, nome: str) -> None:
        """Declara uma fila e a das mensagens mortas, para onde vai o que o serviço não entende."""
        das_duas = {
            "x-queue-type": "quorum",  # guarda no disco e, num cluster, em várias máquinas
            "x-expires": VALIDADE * 1000,  # em milissegundos
            "x-delivery-limit": 100_000,
        }  # o padrão é desistir de um evento após 20 entregas
        self.canal.queue_declare(f"{nome}.mortas", durable=True, arguments=das_duas)
        self.canal.queue_declare(
            nome,
            durable=True,
            arguments={
                **das_duas,
                "x-overflow": "reject-publish",  # cheia, recusa o que chega e não joga nada fora
                "x-dead-letter-exchange": "",  # este exchange entrega pelo nome da fila
                "x-dead-letter-routing-key": f"{nome}.mortas",
            },
        )

    # --- 2. publicar ---

    def publicar(self, eventos: Iterable[Evento]) -> None:
        """Publica todos e só depois espera o RabbitMQ aceitar cada um.

        Levanta AMQPError se uma fila de destino está cheia ou foi apagada.
        """
        sem_recibo = set()
        for evento in eventos:
            quem, ouvem = EVENTOS[evento.tipo]
            propriedades = BasicProperties(
                message_id=evento.id,
                type=evento.tipo,
                correlation_id=evento.id.partition(":")[0],
                app_id=quem,
                content_type="application/json",
                delivery_mode=2,
            )  # persistente: vai para o disco
            self.canal.basic_publish(
                self.loja, evento.tipo, evento.corpo, propriedades, mandatory=bool(ouvem)
            )  # volta se não há fila para ela
            self.publicados += 1
            sem_recibo.add(self.publicados)  # o RabbitMQ numera igual, a partir de 1
        while sem_recibo:
            try:
                recibo = self.recibos.get(timeout=1)
            except Empty:
                self.ouvintes()  # só para testar a conexão: se ela caiu, isto levanta AMQPError
                continue
            if not isinstance(recibo, Basic.Ack):  # este ack vem do RabbitMQ; o do fim vai para ele
                raise AMQPError("a fila de destino está cheia ou foi apagada")
            if recibo.multiple:  # vale por todas até esta
                sem_recibo = {numero for numero in sem_recibo if numero > recibo.delivery_tag}
            sem_recibo.discard(recibo.delivery_tag)

    # --- 3. receber ---

    def _chegou(self, canal, entrega, propriedades, corpo) -> None:
        """Recebe uma mensagem. Se o serviço não a entende, ela vai para a fila das mortas."""
        evento = Evento(propriedades.message_id, corpo, delivery_tag=entrega.delivery_tag)
        try:
            conferir_evento(evento, self.servico)
        except Exception as erro:  # qualquer programa pode ter escrito qualquer coisa ali
            canal.basic_reject(entrega.delivery_tag, requeue=False)
            dizer(
                f"{self.servico}: não entendi {curto(str(evento.id), 40)}, que está em "
                f"{self.nome}.mortas:\n  {curto(repr(erro), 76)}\n"
                "  Se um pedido ficou esperando por isto, reinicie Pedidos."
            )
        else:
            self.chegados.put(evento)
            self.chegou_algum.set()

    def esperar(self) -> bool:
        """Espera um evento por até 0,2 s e diz se há algum para receber."""
        if self.chegados.empty():
            if not self.chegou_algum.wait(timeout=0.2) and not self.ouvintes():
                raise AMQPError("o RabbitMQ esqueceu quem ouvia a fila")
            self.chegou_algum.clear()
        return not self.chegados.empty()

    def receber(self) -> list[Evento]:
        """Os eventos que já chegaram, até um lote. Continuam na fila até o ack."""
        eventos: list[Evento] = []
        while len(eventos) < LOTE and not self.chegados.empty():
            eventos.append(self.chegados.get())
        return eventos

    @prazo()
    def ouvintes(self) -> int:
        """Quantos programas ouvem a fila agora."""
        return self.canal.queue_declare(self.nome, passive=True).method.consumer_count

    # --- 4. ack ---

    def ack(self, eventos: list[Evento]) -> None:
        """Diz à fila que pode esquecer estes eventos e todos os que entregou antes deles."""
        self.canal.basic_ack(eventos[-1].delivery_tag, multiple=True)
