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
def rabbitmq(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Um RabbitMQ para todos os testes: o que responde em RABBITMQ_URL, ou um ligado agora."""
    from limpeza import limpar_o_rabbitmq  # os testes do monolito rodam sem o pika

    with Maquina(tmp_path_factory.mktemp("rabbitmq")) as servidor:
        programa = servidor.iniciar(RABBITMQ, ate=RABBITMQ_RESPONDEU)
        yield
        limpar_o_rabbitmq(programa, tmp_path_factory.getbasetemp())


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
