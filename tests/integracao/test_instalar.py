"""instalar.sh deixa tudo pronto ou diz o que fazer. Estes testes baixam o pika e o pytest."""

import shutil
import subprocess
import sys

import pytest

from apoio import PRAZO, longo, so_linux

pytestmark = [longo, so_linux]
INSTALAR = "microsservicos/instalar.sh"


def criar_comando(loja, nome, script):
    arquivo = loja.dados.with_name("bin") / nome
    arquivo.write_text(f"#!/bin/sh\n{script}\n", "utf-8")
    arquivo.chmod(0o755)


@pytest.fixture
def maquina(loja):
    """Um sistema só com o Python, em que o script não alcança o apt-get nem o RabbitMQ daqui."""
    loja.editar(INSTALAR, "/usr/lib/rabbitmq/", "/nao/existe/")
    loja.dados.with_name("bin").mkdir()
    loja.ambiente["PATH"] = str(loja.dados.with_name("bin"))
    loja.ambiente["PIP_PROGRESS_BAR"] = "off"
    criar_comando(loja, "python3", f'exec "{sys.executable}" "$@"')
    for nome in "dirname", "env":
        criar_comando(loja, nome, f'exec {shutil.which(nome)} "$@"')
    return loja


def instalar(maquina, status):
    """Roda o script, confere se .venv ficou pronta e devolve a última linha."""
    script = maquina.executar(["/bin/sh", INSTALAR])
    assert script.wait(PRAZO) == status
    subprocess.check_call([maquina.raiz / ".venv/bin/python", "-c", "import pika, pytest"])
    return script.tela.splitlines()[-1]


def test_um_pip_mandado_para_outro_lugar_instala_em_venv(maquina):
    criar_comando(maquina, "rabbitmq-server", "")
    maquina.ambiente |= {"PIP_USER": "yes", "PIP_TARGET": str(maquina.dados)}
    instalar(maquina, status=0)


def test_uma_venv_cujo_python_sumiu_e_refeita(maquina):
    criar_comando(maquina, "rabbitmq-server", "")
    (maquina.raiz / ".venv/bin").mkdir(parents=True)
    for nome in "python", "python3":
        (maquina.raiz / ".venv/bin" / nome).symlink_to("/nao/existe/python3.9")
    instalar(maquina, status=0)


def test_um_apt_que_falha_sem_instalar_encerra_o_script(maquina):
    criar_comando(maquina, "apt-get", "exit 100")
    assert "espere e rode de novo" in instalar(maquina, status=1)


def test_um_apt_que_falha_depois_de_instalar_nao_atrapalha(maquina):
    criar_comando(maquina, "apt-get", "exit 100")
    criar_comando(maquina, "rabbitmq-server", "")
    instalar(maquina, status=0)


def test_sem_apt_nem_brew_o_script_diz_o_que_instalar(maquina):
    assert "falta o RabbitMQ" in instalar(maquina, status=1)
