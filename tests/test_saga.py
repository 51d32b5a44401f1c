"""O que a saga promete e ao que ela sobrevive: lixo, outros programas, um RabbitMQ sem memória.

Tudo visto de fora: processos que morrem, mensagens no RabbitMQ e o que os bancos dizem no fim.
"""

import json
import os
import random
import re
import signal
import socket
import subprocess
import time
from contextlib import ExitStack, suppress

import pika
import pytest

import rabbitmq
from conftest import PRAZO, SAGAS, editar, esperar, juntos, pedido, so_linux
from coreografia import EVENTOS, SERVICOS, Evento
from fila import Fila
from rabbitmq import porta_livre

ENVIAR, LANCADOR = "microsservicos/servico_pedidos.py --so-enviar", "orquestracao.py"
RABBITMQ, COREOGRAFIA = "microsservicos/rabbitmq.py", "microsservicos/coreografia.py"


def publicar(loja, *mensagens: tuple) -> None:
    """Faz o que qualquer programa pode fazer: (chave, id da mensagem, corpo)."""
    recibos = []
    with loja.canal() as canal:
        canal.confirm_delivery(recibos.append)
        for chave, id, corpo in mensagens:
            canal.basic_publish(loja.nome, chave, corpo, pika.BasicProperties(message_id=id))
        esperar(lambda: len(mensagens) in [cada.method.delivery_tag for cada in recibos], "recibo")


def existe(loja, fila: str) -> bool:
    with suppress(rabbitmq.AMQPError):
        return loja.mensagens(fila) >= 0
    return False


# --- os eventos ---


def test_os_eventos_sao_os_da_tabela(saga):
    saga.ligar(*SERVICOS)
    (copia,) = saga.ligar("envio")
    assert copia.disse("ouvindo a fila .*outras conexões ouvindo: 1")
    with saga.canal() as canal:
        ouvidos = []
        fila = canal.queue_declare("", exclusive=True).method.queue
        canal.queue_bind(fila, saga.nome, "#")
        canal.basic_consume(
            fila,
            lambda _, metodo, propriedades, corpo: ouvidos.append(
                (metodo.routing_key, propriedades, corpo)
            ),
            auto_ack=True,
        )
        saga.rodar(f"{ENVIAR} --cenario todos")
        esperar(lambda: len(ouvidos) == 20, "os vinte eventos")
        for n, tipos in enumerate(SAGAS.values(), 1):
            da_saga = [ouvido for ouvido in ouvidos if ouvido[1].correlation_id == f"p-{n}"]
            assert [chave for chave, _, _ in da_saga] == tipos
            for (_, p, corpo), tipo in zip(da_saga, tipos):
                assert (p.message_id, p.type, p.app_id, p.content_type, p.delivery_mode) == (
                    f"p-{n}:{tipo}",
                    tipo,
                    EVENTOS[tipo][0],
                    "application/json",
                    2,
                )
                conteudo = json.loads(corpo)
                assert conteudo.keys() == {"id", "cliente", "itens", "cep", "total", "motivo"}
                assert (conteudo["motivo"] is None) == (tipo in SAGAS["sucesso"])


BOM = {**pedido("x"), "total": 5000, "motivo": None}
LIXO = [  # (id da mensagem, corpo, o que a tela diz dela)
    (None, "{}", "estoque não ouve isto"),
    ("x:pedido.concluido", json.dumps(BOM), "estoque não ouve isto"),
    ("x:pedido.criado", "[" * 100_000, "RecursionError"),
    ("y:pedido.criado", json.dumps(BOM), "o pedido é outro: x"),
    ("x:pedido.criado", json.dumps(BOM | {"total": 0.5}), "total: "),
    ("x:pedido.criado", json.dumps(BOM | {"motivo": "\ud800"}), "motivo: "),
    ("x:pedido.criado", json.dumps(pedido("x")), "KeyError"),
]


def test_outro_programa_no_lugar_de_pedidos_e_o_que_nao_se_entende_vai_para_as_mortas(saga):
    (estoque,) = saga.ligar("estoque")
    publicar(
        saga,
        *[("pedido.criado", id, corpo) for id, corpo, _ in LIXO],
        ("pedido.criado", "x:pedido.criado", json.dumps(BOM)),
    )
    estoque.esperar_dizer("^x .* estoque.reservado")
    assert all(estoque.disse(diz) for _, _, diz in LIXO)
    esperar(lambda: saga.mensagens("estoque.mortas") == len(LIXO), "as mensagens mortas")


@pytest.mark.longo
def test_numa_loja_aberta_nenhuma_fila_perde_a_validade(saga):
    """Nem a das mensagens mortas, que ninguém ouve, nem a de um serviço que está parado."""
    editar(saga, "microsservicos/fila.py", "VALIDADE = 24 * 3600", "VALIDADE = 4")
    saga.ligar("pedidos", "estoque")
    saga.rodar(ENVIAR)
    publicar(saga, ("pedido.criado", "lixo", "{}"))
    with saga.canal() as canal:  # uma fila igual, que ninguém usa
        canal.queue_declare(
            f"{saga.nome}.sem-uso",
            durable=True,
            arguments={"x-queue-type": "quorum", "x-expires": 4000},
        )
    esperar(lambda: not existe(saga, "sem-uso"), "o fim da fila sem uso")
    esperar(lambda: saga.mensagens("pagamentos") and saga.mensagens("estoque.mortas"), "as duas")


FIDELIDADE, DELA = (
    "microsservicos/servico_fidelidade.py",
    """from consumidor import servir
servir("fidelidade", "", {
    "envio.despachado": lambda banco, pedido: ("pontos.creditados", pedido)}, "Fidelidade")""",
)


def test_um_quinto_servico_e_dois_grupos_com_tabelas_diferentes_na_mesma_loja(saga):
    """Pedidos também ouve o evento: se alguém desligasse Fidelidade, ninguém perceberia."""
    editar(
        saga,
        COREOGRAFIA,
        '"envio.despachado": ("envio", ["pedidos"])',
        '"envio.despachado": '
        '("envio", ["pedidos", "fidelidade"]), "pontos.creditados": ("fidelidade", [])',
    )
    (saga.raiz / FIDELIDADE).write_text(DELA, "utf-8")
    _, fidelidade = saga.ligar("pedidos", "fidelidade")
    editar(saga, COREOGRAFIA, '["pedidos", "fidelidade"]', '["pedidos"]')
    saga.ligar("estoque", "pagamentos", "envio")  # o outro grupo, para quem ela não ouve nada
    saga.rodar(ENVIAR)
    fidelidade.esperar_dizer("^p-1 .*pontos.creditados ●")
    fidelidade.matar()
    saga.rodar(ENVIAR)
    esperar(lambda: saga.mensagens("fidelidade"), "o evento que ela já não vai entender")

    assert "sobra envio.despachado no OUVE" in saga.rodar(FIDELIDADE, status=2)
    editar(
        saga,
        COREOGRAFIA,
        '"pedido.concluido": ("pedidos", [])',
        '"pedido.concluido": ("pedidos", ["fidelidade"])',
    )
    assert "falta pedido.concluido no OUVE" in saga.rodar(FIDELIDADE, status=2)
    editar(saga, FIDELIDADE, "envio.despachado", "pedido.concluido")
    (fidelidade,) = saga.ligar("fidelidade")  # ela mesma desliga o que não ouve mais
    fidelidade.esperar_dizer("não entendi p-2:envio.despachado")
    fidelidade.matar()
    publicar(saga, ("envio.despachado", "x:envio.despachado", "{}"))
    assert saga.mensagens("fidelidade") == 0
    editar(saga, COREOGRAFIA, '("pedidos", ["fidelidade"])', '("pedidos", ["fidelidad"])')
    assert "entrega pedido.concluido a fidelidad, que não publica" in saga.rodar(LANCADOR, status=2)


# --- uma fila, vista de dentro de um serviço ---


def evento(id: str, tipo: str) -> Evento:
    return Evento(f"{id}:{tipo}", json.dumps({**pedido(id), "total": 5000, "motivo": None}))


@pytest.fixture
def filas(saga):
    """filas(serviço): a Fila dele, de fila.py, numa conexão nova."""
    loja = f"teste-{os.urandom(3).hex()}"
    with ExitStack() as ate_o_fim:
        yield lambda servico: Fila(ate_o_fim.enter_context(rabbitmq.conectar()[0]), loja, servico)
    rabbitmq.apagar_filas(loja)


@pytest.mark.longo
def test_quem_morre_com_eventos_na_mao_recebe_de_novo_os_que_nao_tratou(filas):
    estoque, pedidos = filas("estoque"), filas("pedidos")
    pedidos.publicar([evento("a", "pedido.criado")])
    esperar(estoque.esperar, "o primeiro")
    tratado = estoque.receber()
    pedidos.publicar([evento(id, "pedido.criado") for id in "bc"])
    esperar(lambda: estoque.chegados.qsize() == 2, "os outros dois, que já se entregaram")
    estoque.ack(tratado)
    for _ in range(22):  # sem x-delivery-limit, o RabbitMQ 4 desiste depois de 20
        estoque.canal.close()
        estoque = filas("estoque")
        esperar(lambda: estoque.chegados.qsize() >= 2, "os que não tratou")
    assert [um.pedido["id"] for um in estoque.receber()] == ["b", "c"]


def test_o_que_o_broker_recusa_ou_devolve_nao_foi_publicado(saga, filas):
    estoque = filas("estoque")
    muitos = [evento(f"x{n}", "estoque.reservado") for n in range(99)]
    with saga.canal() as canal:
        nome = f"{estoque.loja}.pagamentos"
        canal.queue_delete(nome)
        canal.queue_declare(
            nome,
            durable=True,
            arguments={"x-queue-type": "quorum", "x-max-length": 9, "x-overflow": "reject-publish"},
        )
        canal.queue_bind(nome, estoque.loja, "estoque.reservado")
        with pytest.raises(rabbitmq.AMQPError, match="cheia"):
            for _ in range(99):  # o limite demora um instante a valer
                estoque.publicar(muitos)
        canal.queue_delete(nome)
        outro = filas("estoque")
        canal.queue_delete(nome)
        outro.recibos.put(pika.spec.Basic.Ack(0, multiple=True))  # não vale por nenhum destes
        with pytest.raises(rabbitmq.AMQPError, match="apagada"):
            outro.publicar(muitos[:1])


def test_um_servico_que_o_rabbitmq_esqueceu_percebe(filas):
    estoque = filas("estoque")
    assert not estoque.esperar()
    estoque.canal.basic_cancel("estoque")
    with pytest.raises(rabbitmq.AMQPError, match="esqueceu"):
        estoque.esperar()


# --- o RabbitMQ recusa, perde e morre ---


def test_um_rabbitmq_que_nao_deixa_entrar_ou_que_nao_esta_instalado(saga):
    editar(saga, RABBITMQ, "SERVIDORES = (", "SERVIDORES = () and (")
    saga.ambiente["RABBITMQ_URL"] = re.sub("//.*@", "//guest:errada@", rabbitmq.URL)
    saga.abrir(RABBITMQ, ate="^rabbitmq: esperando: .*ACCESS_REFUSED")
    saga.abrir(f"{LANCADOR} --sem-pedido", ate="^envio: esperando .*ACCESS_REFUSED").matar()
    for url, diz in (f"amqp://localhost:{porta_livre()}/", "README"), ("localhost:1", "não é um"):
        saga.ambiente["RABBITMQ_URL"] = url
        assert diz in saga.rodar(RABBITMQ, status=2)


def test_todas_as_filas_apagadas_com_pedidos_nelas(saga):
    saga.ligar("pedidos", "estoque", "pagamentos")
    saga.rodar(f"{ENVIAR} --pedidos 40 --produto caneca --quantidade 1")
    esperar(lambda: saga.mensagens("envio") == 40, "os quarenta na fila de Envio")
    rabbitmq.apagar_filas(saga.nome)
    saga.ligar("envio")
    saga.esperar_fim(40)
    assert '"caneca": 10' in saga.rodar(f"{LANCADOR} --estado")


@so_linux
@pytest.mark.longo
def test_o_rabbitmq_morre_com_o_que_guardava_e_outro_programa_liga_um(loja):
    loja.ambiente["RABBITMQ_URL"] = f"amqp://guest:guest@localhost:{porta_livre()}/"
    editar(loja, RABBITMQ, "PACIENCIA = 30", "PACIENCIA = 0.5")
    rabbitmq = loja.abrir(RABBITMQ, ate="pronto")
    outro = loja.abrir(RABBITMQ, ate="usando o que responde")
    pedidos, *_ = loja.ligar("pedidos", "estoque", "pagamentos")
    loja.rodar(ENVIAR)
    esperar(lambda: loja.mensagens("envio"), "o pedido na fila de Envio")
    rabbitmq.matar()
    outro.esperar_dizer("pronto")
    assert outro.disse("esperando: .* ninguém responde"), "ele podia estar só reiniciando"
    assert rabbitmq.linhas[-1] == "rabbitmq: pronto", "o Erlang não diz nada ao acabar"
    pagina = int(re.search(r"http://localhost:(\d+)", "\n".join(outro.linhas))[1])
    with pytest.raises(OSError):  # a página só abre por 127.0.0.1
        socket.create_connection(("127.0.0.2", pagina))
    loja.ligar("envio")
    pedidos.esperar_dizer("● pedido.concluido")


@so_linux
@pytest.mark.longo
def test_o_rabbitmq_dorme_vinte_segundos_e_ninguem_morre(loja, monkeypatch):
    """Como quando alguém fecha e abre o notebook em que ele está."""
    loja.ambiente["RABBITMQ_URL"] = url = f"amqp://guest:guest@localhost:{porta_livre()}/"
    monkeypatch.setattr(rabbitmq, "URL", url)
    programas = [loja.abrir(RABBITMQ, ate="pronto"), *loja.ligar(*SERVICOS)]
    conexao = rabbitmq.conectar()
    monkeypatch.setattr(rabbitmq, "conectar", lambda: conexao)
    (no,) = loja.vivos("beam.smp")
    os.kill(no, signal.SIGSTOP)
    loja.rodar(ENVIAR)
    turma = loja.outra("turma")
    turma.ambiente["LOJA"] = "turma"
    limpar = turma.abrir(f"{LANCADOR} --limpar")
    with pytest.raises(rabbitmq.AMQPError, match="parou de responder"):
        rabbitmq.apagar_filas(loja.nome)  # um --limpar que já tinha entrado: desiste em 20 s
    os.kill(no, signal.SIGCONT)
    loja.esperar_fim(1)
    assert all(programa.poll() is None for programa in programas)
    assert limpar.wait(PRAZO) == 0 and limpar.disse("linhas iniciais")


@so_linux
@pytest.mark.longo
def test_tudo_morre_com_doze_mil_pedidos_a_caminho(loja, monkeypatch):
    loja.ambiente["RABBITMQ_URL"] = url = f"amqp://guest:guest@localhost:{porta_livre()}/"
    monkeypatch.setattr(rabbitmq, "URL", url)
    loja.rodar(f"{LANCADOR} --limpar")
    loja.sql("microsservicos/estoque", "UPDATE produtos SET inicial = 1e9, quantidade = 1e9")
    loja.sql("microsservicos/pagamentos", "UPDATE clientes SET inicial = 1e12, saldo = 1e12")
    lancador, acaso = loja.abrir(f"{LANCADOR} --cenario todos --pedidos 3000"), random.Random(1)
    lancador.esperar_dizer("ouvindo a fila", 4)
    for vitima in acaso.sample([*SERVICOS * 6, "rabbitmq", "rabbitmq", *["filas"] * 4], 30):
        if vitima == "filas":
            with suppress(rabbitmq.AMQPError):  # ele está morto e já perdeu tudo
                rabbitmq.apagar_filas(loja.nome)
        else:
            lancador.digitar(vitima)
            lancador.digitar(vitima)
        time.sleep(acaso.random())
    loja.esperar_fim(12000)
    lancador.send_signal(signal.SIGINT)
    assert lancador.wait(PRAZO) == 0 and lancador.disse("^ +9000 concluido")


@so_linux
@pytest.mark.longo
def test_uma_sala_usa_o_rabbitmq_de_uma_maquina_e_o_guest_nao_entra_pela_rede(loja):
    """Cada um com a sua loja. O endereço é o desta máquina na rede."""
    rede = subprocess.run(["hostname", "-I"], capture_output=True, encoding="utf-8").stdout.split()
    if not rede:
        pytest.skip("esta máquina não tem rede")
    guest, *alunos = [loja.outra(f"maquina{n}") for n in range(4)]
    guest.ambiente["RABBITMQ_URL"] = f"amqp://guest:guest@{rede[0]}:{porta_livre()}/"
    lancador = guest.abrir(f"{LANCADOR} --sem-pedido", ate="^rabbitmq: esperando: .*ACCESS_REFUSED")
    lancador.esperar_dizer("^estoque: esperando o RabbitMQ: .*ACCESS_REFUSED")
    loja.ambiente["RABBITMQ_URL"] = f"amqp://turma:senha@{rede[0]}:{porta_livre()}/"
    loja.abrir(RABBITMQ, ate="pronto")
    for aluno in alunos:
        aluno.ambiente = loja.ambiente
    ditos = juntos(lambda aluno: aluno.rodar(f"{LANCADOR} --ate-concluir"), alunos)
    assert all(re.search("^p-1 .* concluido$", dito, re.M) for dito in ditos)
