"""O RabbitMQ. Só este pacote usa a biblioteca pika. Leia nesta ordem, até onde quiser:

topologia.py        o exchange, as filas e as mensagens mortas
fila.py             publicar, receber e dar o ack
recibos.py          como quem publica sabe que o RabbitMQ guardou o evento
conexao.py          onde está o RabbitMQ, e por que não deu para entrar
registro.py         impede que um serviço entre na loja com um segundo banco
broker.py           acha o RabbitMQ da loja ou, se nenhum responde, liga um
broker_privado.py   o script e as variáveis do RabbitMQ que nós ligamos
"""

from comum.pasta import python_digitado
from comum.terminal import configurar_terminal, sair_com_erro

try:
    from pika import Connection  # noqa: F401
except ImportError:
    configurar_terminal()
    sair_com_erro(
        "falta o pika 1.5. No Linux e no macOS, digite `. .venv/bin/activate`. Se não resolver, "
        "digite `sh microsservicos/instalar.sh` e ative de novo. No Windows, digite "
        f"{python_digitado()} -m pip install -r requirements.txt"
    )
