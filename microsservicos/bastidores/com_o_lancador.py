"""Como o lançador, orquestracao.py, conversa com os programas que ele inicia.

O lançador repassa os Enters pela entrada padrão de cada programa. A opção --passo também usa essa
entrada, mesmo quando o serviço roda no seu próprio terminal.
"""

import os
import threading

from bastidores.teclado import ler_linhas
from comum.terminal import variavel

DO_LANCADOR = bool(variavel("DO_LANCADOR"))  # se foi orquestracao.py que iniciou este programa
ENTER = threading.Event()  # depois de `ouvir_entrada`, é marcado a cada Enter
# microsservicos/rabbitmq.py escreve uma destas frases quando o RabbitMQ responde, e o lançador
# espera por elas.
LIGOU_UM_RABBITMQ = "rabbitmq: pronto"
ACHOU_UM_RABBITMQ = "rabbitmq: usando o que responde"


def ouvir_entrada(passo: bool = False) -> None:
    """Daqui em diante, cada Enter marca ENTER. Se a entrada acaba, o programa acaba.

    Só lê a entrada com --passo ou sob o lançador. Ali, ela é um pipe, que acaba quando ele morre.
    """
    if passo or DO_LANCADOR:
        ler_linhas(ao_ler=lambda linha: ENTER.set(), ao_acabar=lambda: os._exit(0))
