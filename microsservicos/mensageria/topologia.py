"""O que a loja declara no RabbitMQ: um exchange, que recebe os eventos, e as filas, onde esperam.

Declarar o que já existe não muda nada. Cada serviço declara as filas de todos, para que um evento
possa esperar por um serviço que ainda não foi iniciado.
"""

from pika.adapters.thread_safe_connection import Channel

from saga.coreografia import EVENTOS, SERVICOS

OPCOES_DAS_FILAS = {
    "x-queue-type": "quorum",  # guarda no disco e, num cluster, em várias máquinas
    "x-expires": 7 * 24 * 3600 * 1000,  # milissegundos: some depois de uma semana sem uso
    "x-delivery-limit": 100_000,  # o padrão é desistir de um evento após 20 entregas
}


def declarar(canal: Channel, nome_da_loja: str) -> None:
    """Declara o exchange NOME e, para cada serviço, as filas NOME.SERVICO e NOME.SERVICO.mortas."""
    canal.exchange_declare(
        nome_da_loja,
        "topic",  # copia cada evento para as filas que pediram esse tipo
        durable=True,  # continua lá se o RabbitMQ reiniciar
        auto_delete=True,  # some junto com a última fila
    )
    for servico in SERVICOS:
        fila = f"{nome_da_loja}.{servico}"
        destino_das_mortas = {  # para onde vai a mensagem que o serviço rejeita
            "x-dead-letter-exchange": "",  # este exchange entrega pelo nome da fila
            "x-dead-letter-routing-key": f"{fila}.mortas",
        }
        canal.queue_declare(f"{fila}.mortas", durable=True, arguments=OPCOES_DAS_FILAS)
        canal.queue_declare(fila, durable=True, arguments=OPCOES_DAS_FILAS | destino_das_mortas)
    for tipo, rota in EVENTOS.items():
        for ouvinte in rota.ouvintes:
            canal.queue_bind(f"{nome_da_loja}.{ouvinte}", nome_da_loja, routing_key=tipo)
