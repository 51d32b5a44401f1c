"""O RabbitMQ da loja: usa o que já responde no endereço dela ou, se nenhum responder, liga um.

 O nó que ele liga é o `rabbitmq-server` instalado, com o usuário
atual. O nó nasce vazio e morre junto com este programa, mesmo com `kill -9`. Pedidos publica de
novo o que se perder. (Manual do RabbitMQ: "Configuration", "Networking".)
"""

import os
import shutil
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager

from comum.pedido import Opcoes
from comum.terminal import DO_LANCADOR, WINDOWS, dizer, ouvir_entrada, recusar, variavel
from coreografia import SERVICOS

try:
    from pika import Connection, URLParameters
    from pika.adapters.thread_safe_connection import Channel
    from pika.adapters.utils.connection_workflow import AMQPConnectorException
    from pika.exceptions import AMQPError, StreamLostError
except BaseException as erro:  # o pika.py de um aluno, nesta pasta, pode levantar qualquer coisa
    recusar(
        f"falta o pika 1.5 ({erro!r}). No Linux e no macOS, digite antes: "
        ". .venv/bin/activate\n"
        "Se ele ainda não está instalado: python -m pip install -r requirements.txt"
    )

URL = variavel("RABBITMQ_URL") or "amqp://guest:guest@localhost:5672/"

# --- entrar num RabbitMQ ---


class NinguemResponde(AMQPError):
    """Nenhum RabbitMQ responde em nenhum dos endereços."""


SEM_RABBITMQ = NinguemResponde, StreamLostError  # não há nenhum, ou acabou de cair


@contextmanager
def prazo() -> Iterator[None]:
    """Se o RabbitMQ não responde ao pika em 10 s, levanta AMQPError, como se a conexão caísse."""
    try:
        yield
    except TimeoutError as erro:
        raise AMQPError(f"o RabbitMQ parou de responder: {erro}") from erro


def enderecos() -> list[URLParameters]:
    """Os endereços de RABBITMQ_URL, separados por vírgulas."""
    try:
        achados = [URLParameters(url.strip()) for url in URL.split(",")]
    except (ValueError, LookupError) as erro:
        recusar(
            f"RABBITMQ_URL={URL} não é um endereço ({erro}). "
            "Use um como este: amqp://guest:guest@localhost:5672/"
        )
    for endereco in achados:
        endereco.heartbeat = 30  # segundos
        endereco.blocked_connection_timeout = 30  # sem memória ou disco, ele segura quem publica
    return achados


def conectar() -> tuple[Connection, str]:
    """Entra no primeiro endereço que deixar e diz qual foi.

    Se nenhum deixa, levanta AMQPError com o que cada um disse. Se nenhum responde, NinguemResponde.
    """
    ouvido = []
    for endereco in enderecos():
        onde = f"{endereco.host}:{endereco.port}"
        try:
            return Connection(endereco), onde
        except (AMQPError, AMQPConnectorException, OSError) as erro:
            ninguem = "ConnectionRefused" in repr(erro)
            ouvido.append(f"{onde}: {'ninguém responde' if ninguem else repr(erro)}")
    calados = all(dito.endswith("ninguém responde") for dito in ouvido)
    raise (NinguemResponde if calados else AMQPError)("; ".join(ouvido))


@prazo()
def apagar_filas(loja: str) -> None:
    """Apaga só as filas desta loja. Sem elas, o exchange também some."""
    conexao, _ = conectar()
    with conexao:
        canal = conexao.channel()
        for servico in SERVICOS:
            canal.queue_delete(f"{loja}.{servico}")
            canal.queue_delete(f"{loja}.{servico}.mortas")


@prazo()
def usar_filas(canal: Channel, loja: str) -> None:
    """Tira uma mensagem de cada fila da loja e devolve: assim, nenhuma fila perde a validade.

    Nem a de um serviço parado, nem as das mensagens mortas. Declarar de novo não basta.
    """
    for servico in SERVICOS:
        for nome in f"{loja}.{servico}", f"{loja}.{servico}.mortas":
            entrega, *_ = canal.basic_get(nome)
            if entrega:
                canal.basic_reject(entrega.delivery_tag, requeue=True)


# --- ligar um ---

PACIENCIA = 30  # quantos segundos um RabbitMQ que não é nosso tem para voltar
# O que o Debian põe em /usr/sbin só aceita o root e liga o nó do sistema. Este serve para todos.
SERVIDORES = (
    "/usr/lib/rabbitmq/bin/rabbitmq-server",
    "rabbitmq-server",
    "/opt/homebrew/sbin/rabbitmq-server",
    "/usr/local/sbin/rabbitmq-server",
)

# A entrada padrão é um pipe que só este programa segura: quando ele morre, o `read` termina. O nó
# morre com `kill -9` porque levaria uns 6 segundos para sair sozinho.
NO = """
pasta=$(mktemp -d) && cd "$pasta" || exit
export HOME="$pasta" RABBITMQ_MNESIA_BASE="$pasta/filas" RABBITMQ_LOG_BASE="$pasta"
export RABBITMQ_CONFIG_FILE="$pasta/rabbitmq.conf" RABBITMQ_ENABLED_PLUGINS_FILE="$pasta/plugins"
echo "$2" >rabbitmq.conf
echo "[rabbitmq_management]." >plugins
exec 3<&0
epmd >/dev/null & epmd=$!
"$1" >/dev/null & no=$!
exec >/dev/null 2>&1
{ read fim; kill -9 $no; } <&3 & vigia=$!
wait $no
kill $vigia $epmd
cd / && rm -rf "$pasta"
"""


def main() -> None:
    Opcoes(__doc__).parse_args()
    if DO_LANCADOR:
        ouvir_entrada(threading.Event())
    endereco = enderecos()[0]
    no, respondeu, pode_voltar_ate, dito = None, False, 0.0, ""
    while True:
        if no and no.poll() is not None:
            if not respondeu and livre(endereco):  # senão, outro programa ligou um antes
                sys.exit("rabbitmq: o nó que liguei parou antes de responder")
            no = None
        try:
            usar(nosso=no is not None)
            respondeu, dito = True, ""
            pode_voltar_ate = 0.0 if no else time.monotonic() + PACIENCIA
        except AMQPError as erro:
            if not no and time.monotonic() >= pode_voltar_ate and livre(endereco):
                no, respondeu = ligar(endereco), False
            elif str(erro) != dito and not (no and isinstance(erro, NinguemResponde)):
                dizer(f"rabbitmq: esperando: {erro}")
                dito = str(erro)
        time.sleep(0.2)


def usar(nosso: bool) -> None:
    """Diz que há um RabbitMQ e volta quando ele some. Se não consegue entrar, levanta AMQPError."""
    conexao, onde = conectar()
    with conexao:
        dizer("rabbitmq: pronto" if nosso else f"rabbitmq: usando o que responde em {onde}")
        while conexao.is_open:
            time.sleep(0.2)


def livre(endereco) -> bool:
    """Diz se o endereço é desta máquina e está livre."""
    try:
        socket.create_server((endereco.host, endereco.port)).close()
    except OSError:
        return False
    return True


def porta_livre() -> int:
    """Uma porta que ninguém usa agora."""
    with socket.create_server(("127.0.0.1", 0)) as prova:
        return prova.getsockname()[1]


def ligar(endereco) -> subprocess.Popen:
    """Liga um nó neste endereço, com o usuário e a senha que estão nele."""
    servidor = next(filter(None, map(shutil.which, SERVIDORES)), None)
    if WINDOWS or not servidor:
        recusar(
            f"rabbitmq: ninguém responde em {endereco.host}:{endereco.port}, e não tenho como "
            'ligar um. Veja no README "Se o RabbitMQ não responder"'
        )
    pagina, usuario = porta_livre(), endereco.credentials
    dizer(
        f"rabbitmq: ligando um em {endereco.host}:{endereco.port}. A página dele:\n"
        f"  http://localhost:{pagina} (usuário {usuario.username}, senha {usuario.password})"
    )
    configuracao = f"""
        default_user = {usuario.username}
        default_pass = {usuario.password}
        default_vhost = {endereco.virtual_host}
        listeners.tcp.local = {socket.gethostbyname(endereco.host)}:{endereco.port}
        management.tcp.ip = 127.0.0.1
        management.tcp.port = {pagina}"""
    ambiente = {
        nome: valor
        for nome, valor in os.environ.items()
        if not nome.startswith(("RABBITMQ_", "ERL_"))
    }
    return subprocess.Popen(
        ["sh", "-c", NO, "sh", servidor, configuracao],
        stdin=subprocess.PIPE,
        start_new_session=True,  # sem o Ctrl-C do terminal
        env={
            **ambiente,
            "RABBITMQ_NODENAME": "loja@localhost",
            "RABBITMQ_LOGS": "-",
            "RABBITMQ_CONF_ENV_FILE": "/dev/null",
            "RABBITMQ_DIST_PORT": str(porta_livre()),
            "ERL_EPMD_PORT": str(porta_livre()),
            "ERL_EPMD_ADDRESS": "127.0.0.1",
            # Um epmd ligado pelo Erlang sobraria, se o nó morresse nesse instante.
            # O os_mon escreveria duas linhas em inglês no fim.
            "ERL_FLAGS": "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1} "
            "-os_mon start_cpu_sup false -os_mon start_memsup false",
            "RUNNING_UNDER_SYSTEMD": "true",
        },
    )  # o script vira o nó, e o `kill` chega a ele


if __name__ == "__main__":
    main()
