"""As fixtures dos testes que rodam programas. O RabbitMQ só é ligado se um deles pede."""

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from programas import RABBITMQ, RABBITMQ_RESPONDEU, Maquina


def pytest_runtest_setup(item: pytest.Item) -> None:
    """Pula os testes que este sistema não tem como rodar."""
    if item.get_closest_marker("so_linux") and sys.platform != "linux":
        pytest.skip("só no Linux")


@pytest.fixture
def maquina(tmp_path: Path) -> Iterator[Maquina]:
    """Uma máquina com uma pasta de dados vazia."""
    with Maquina(tmp_path) as maquina:
        yield maquina
    for programa in maquina.programas:
        print(programa.tela)  # o pytest só mostra isto se o teste falhou


@pytest.fixture(scope="session")
def rabbitmq_ligado(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Um RabbitMQ para todos os testes: o que responde em RABBITMQ_URL, ou um ligado agora."""
    with Maquina(tmp_path_factory.mktemp("rabbitmq")) as servidor:
        servidor.iniciar(RABBITMQ, ate=RABBITMQ_RESPONDEU)
        yield


@pytest.fixture(scope="module", autouse=True)
def pastas_antigas(tmp_path_factory: pytest.TempPathFactory) -> set[Path]:
    """As pastas temporárias que já existiam antes do primeiro teste de um arquivo."""
    return set(tmp_path_factory.getbasetemp().iterdir())


@pytest.fixture(scope="module")
def rabbitmq(
    rabbitmq_ligado: None, pastas_antigas: set[Path], tmp_path_factory: pytest.TempPathFactory
) -> Iterator[None]:
    """É o que um teste pede para usar o RabbitMQ. Apaga as filas no fim de cada arquivo de testes.

    Não dá para esperar o fim de todos. Com o limite comum de 1024 arquivos abertos, o RabbitMQ 3.10
    deixa de aceitar conexões quando chega a umas 300 filas.
    """
    from limpeza import limpar_o_rabbitmq  # os testes do monolito rodam sem o pika

    yield
    for pasta in set(tmp_path_factory.getbasetemp().iterdir()) - pastas_antigas:
        if not pasta.is_symlink():  # o pytest cria também atalhos para as mesmas pastas
            limpar_o_rabbitmq(pasta)


@pytest.fixture
def canal(rabbitmq: None) -> Iterator[object]:
    """Um canal com o RabbitMQ, como o de qualquer outro programa."""
    from mensageria.conexao import conectar, ler_enderecos  # os testes do monolito rodam sem o pika

    conexao, _ = conectar(ler_enderecos())
    with conexao:
        yield conexao.channel()


@pytest.fixture
def isolada(maquina: Maquina) -> Maquina:
    """Uma máquina com um endereço livre, em que o teste pode ligar e matar um RabbitMQ só dele."""
    from mensageria.broker_privado import porta_livre  # os testes de unidade rodam sem o pika

    maquina.ambiente["RABBITMQ_URL"] = f"amqp://turma:segredo%23@localhost:{porta_livre()}/"
    return maquina
