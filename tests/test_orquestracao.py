"""O lançador: o que ele digita por você, o que você digita nele e como ele termina."""

import gc
import os
import re
import shutil
import signal
import sys
import time

import pytest

from comum import banco
from conftest import (
    PRAZO,
    SAGAS,
    WINDOWS,
    Programa,
    copiar_projeto,
    editar,
    esperar,
    fingir,
    juntos,
    so_linux,
)
from coreografia import EVENTOS, SERVICOS
from rabbitmq import URL, AMQPError, porta_livre

LANCADOR, ESTOQUE = "orquestracao.py", "microsservicos/servico_estoque.py"
ENVIAR = "microsservicos/servico_pedidos.py --so-enviar"
NINGUEM = "amqp://127.0.0.2:1/"  # ninguém responde ali


# --- o que ele digita e o que você digita nele ---


def test_cada_comando_que_ele_imprime_digitado_como_esta_funciona(saga):
    saga.ambiente["RABBITMQ_URL"] = f"{NINGUEM},{URL}"  # um cluster com uma máquina fora do ar
    dito = saga.rodar(f"{LANCADOR} --ate-concluir")
    assert dito.startswith("Não participo da saga") and "usando o que responde" in dito
    enviar, *cinco = re.findall("^  (python .*)", dito, re.M)
    assert re.findall(r"(\w+)\.py", " ".join(cinco)) == [
        "rabbitmq",
        *(f"servico_{nome}" for nome in SERVICOS),
    ]
    _, pedidos, *_ = programas = [saga.abrir(comando) for comando in cinco]
    for programa in programas:
        programa.stdin.close()  # isso só encerra um programa com --passo ou sob o lançador
    saga.rodar(enviar)
    pedidos.esperar_dizer("● pedido.concluido")


ERROS = {  # o que entra no fim de uma função de Estoque: o que aparece
    # Nem todo TimeoutError é do RabbitMQ.
    "print('imprimi'); __import__('logging').warning('avisei'); raise TimeoutError": "^TimeoutErr",
    "return None": "a resposta a pagamento.recusado foi None",
    "return 'estoque.recusado', pedido": "abaixo",
}  # na tabela, está acima do que ela ouviu


def test_um_nome_mata_e_inicia_e_quem_errou_espera_que_o_corrijam(saga):
    copiar_projeto(saga)
    lancador = saga.abrir(f"{LANCADOR} --sem-pedido", ate="estoque: ouvindo a fila")
    lancador.digitar("estoque", ate="^estoque morreu$")
    lancador.digitar("pagamento-recusado", ate="pedido.criado")
    lancador.digitar("veredito", ate="^Veredito: até aqui, .* atomicidade: tudo certo")
    assert lancador.disse("^p-1 .* pendente$")

    certo = 'return "estoque.liberado", pedido'
    for vezes, (errado, diz) in enumerate(ERROS.items(), 1):
        editar(saga, ESTOQUE, certo, errado)
        lancador.digitar("estoque", "^estoque parou. Corrija o problema e digite estoque", vezes)
        assert lancador.disse(diz) and lancador.disse("in processar_lote") == vezes
        editar(saga, ESTOQUE, errado, certo)
    assert "\nimprimi\nWARNING:root:avisei\n" in "\n".join(lancador.linhas), "na hora e em ordem"
    assert saga.sql("microsservicos/estoque", "SELECT * FROM reservas"), "nada daquilo valeu"
    dito = saga.rodar("microsservicos/rastro.py")
    assert "p-1 parou entre Pagamentos e Estoque, em pagamento.recusado" in dito
    rastro = {linha for linha in dito.splitlines() if linha.startswith(("p-1     ", "  python "))}
    assert rastro < {*lancador.linhas}, "são os mesmos desenhos e os mesmos comandos"
    assert "Se todos estão rodando, reinicie Pedidos" in dito
    with saga.canal() as canal:
        canal.queue_purge(f"{saga.nome}.estoque")  # alguém esvaziou a fila, na página do RabbitMQ
    lancador.digitar("estoque", "estoque: ouvindo a fila", 2 + len(ERROS))
    lancador.digitar("pedidos", ate="^pedidos morreu$")
    assert not lancador.disse("● pedido.cancelado")
    lancador.digitar("pedidos", ate="● pedido.cancelado: saldo insuficiente")

    editar(saga, "microsservicos/servico_pedidos.py", "def criar(", "def criar_outro(")
    lancador.digitar("sucesso", ate="^O pedido não entrou")
    lancador.digitar("socorro", "^Digite um nome para matar", 2)


def test_um_passo_por_enter_e_cada_servico_morto_entre_gravar_e_publicar(saga):
    lancador = saga.abrir(f"{LANCADOR} --passo --sem-pedido", terminal=not WINDOWS)
    lancador.esperar_dizer("ouvindo a fila", 4)
    for id, morrem in ("p-1", [*SERVICOS]), ("p-2", []):
        lancador.digitar("envio-recusado")
        ouvido = None
        for evento in SAGAS["envio-recusado"]:  # todos agem, e quase todos compensam
            quem, sinal = EVENTOS[evento][0], ""
            gravado = f"^{quem}: {id}:{evento} está gravado" + ", e nada publicado" * bool(ouvido)
            lancador.esperar_dizer(f"{gravado}$")
            if quem in morrem:
                morrem.remove(quem)
                lancador.digitar(quem)
                if ouvido:
                    sinal, gravado = r"\*", f"{ouvido} veio de novo: a resposta é a mesma$"
                lancador.digitar(quem, gravado, 1 if ouvido else 2)
            assert not lancador.disse(f"^{id} .*{evento}")
            lancador.digitar(ate=f"^{id} .*{evento}{sinal}")
            ouvido = f"{id}:{evento}"
    lancador.digitar("veredito", ate="^Veredito: .* tudo certo")
    *_, nomes = (n for n, linha in enumerate(lancador.linhas) if linha.startswith("pedido "))
    assert len(lancador.linhas[nomes:]) <= 24 and "" not in lancador.linhas


@so_linux
def test_quem_e_morto_de_fora_volta_e_com_ate_concluir_um_erro_e_o_fim(saga):
    lancador = saga.abrir(f"{LANCADOR} --pedidos 9", ate="^9 × .* pedido.criado")
    os.kill(*saga.vivos("servico_envio"), signal.SIGKILL)
    lancador.esperar_dizer("^envio morreu e já volta")
    lancador.esperar_dizer("pedido.concluido")
    lancador.digitar("sucesso", ate="^p-10 .*● pedido.concluido")
    lancador.send_signal(signal.SIGINT)
    assert lancador.wait(PRAZO) == 0 and lancador.disse("^ +10 concluido")
    editar(saga, ESTOQUE, 'return "estoque.reservado", pedido', "return")
    assert "Pedidos esperando: 1" in saga.rodar(f"{LANCADOR} --ate-concluir", status=1)


# --- como ele termina ---

FINS = [  # (se é num terminal, o que acaba com ele)
    (True, lambda lancador: lancador.digitar("\x03\x03")),  # dois Ctrl-C
    (False, lambda lancador: lancador.kill()),
    (True, lambda lancador: lancador.kill()),  # a janela fechada
    (False, lambda lancador: lancador.terminate()),
    (False, lambda lancador: lancador.send_signal(signal.SIGHUP)),
]


@so_linux
@pytest.mark.parametrize(
    "ritmo, quantos",
    [(0.2, 2), *(pytest.param(n / 10, 5, marks=pytest.mark.longo) for n in range(2, 30, 7))],
)
def test_acabe_como_acabar_nao_deixa_processo_no_nem_pasta(loja, ritmo, quantos):
    lancadores = []
    for n, (terminal, _) in enumerate(FINS[:quantos]):
        outra = loja.outra(str(n))
        outra.maquina = ["env", "--default-signal"]  # um `nohup pytest` ignora o SIGHUP
        outra.ambiente["RABBITMQ_URL"] = f"amqp://guest:guest@localhost:{porta_livre()}/"
        lancadores.append(outra.abrir(f"{LANCADOR} --sem-pedido", terminal=terminal))
    for lancador, (_, acabar) in zip(lancadores, FINS):
        lancador.esperar_dizer("ligando um em")
        time.sleep(ritmo)  # cada um vive mais um pouco do que o anterior
        acabar(lancador)
    esperar(lambda: not loja.vivos() and not [*loja.dados.parent.glob("tmp.*")], "o fim de tudo")


@so_linux
@pytest.mark.longo
def test_quem_para_os_testes_no_vs_code_tambem_nao_deixa_nada(loja):
    """O botão dele manda um SIGTERM."""
    testes = Programa(
        [sys.executable, "-m", "pytest", "tests/test_saga.py"],
        loja.dados.with_name("tela"),
        cwd=loja.raiz,
        env=loja.ambiente,
    )
    esperar(lambda: loja.vivos("rabbitmq.py"), "o primeiro programa que eles iniciam")
    testes.terminate()
    esperar(lambda: not loja.vivos(), "o fim de tudo o que os testes iniciaram")


@so_linux
@pytest.mark.longo
def test_um_rabbitmq_que_morre_enquanto_liga_nao_deixa_um_epmd(loja):
    for _ in range(8):  # o momento é curto: por isso, olha sem parar
        loja.ambiente["RABBITMQ_URL"] = f"amqp://guest:guest@localhost:{porta_livre()}/"
        rabbitmq = loja.abrir("microsservicos/rabbitmq.py")
        esperar(lambda: any(loja.vivos("epmd-starter") for _ in range(99)), "quem ligaria o epmd")
        rabbitmq.matar()
        esperar(lambda: not loja.vivos(), "o fim de tudo o que ele ligou")


# --- --limpar e o nome da loja ---


def test_limpar_so_apaga_o_que_e_desta_loja_e_com_ela_parada(saga):
    loja = f"turma d'{os.urandom(3).hex()}"
    saga.ambiente["LOJA"] = f"{loja} "  # no Windows, `set LOJA=turma && ...` põe este espaço
    pedidos = saga.abrir("microsservicos/servico_pedidos.py", ate="pedido.criado")
    esperar(lambda: saga.mensagens("estoque"), "o pedido na fila")
    assert "outro programa está usando" in saga.rodar(f"{LANCADOR} --limpar", status=2)
    pedidos.matar()
    vizinha = saga.outra("vizinha")
    vizinha.ambiente["LOJA"] = ""
    vizinha.ligar("pedidos")
    saga.ambiente["RABBITMQ_URL"] = NINGUEM
    assert "nada foi apagado" in saga.rodar(f"{LANCADOR} --limpar", status=2)
    assert saga.sql("microsservicos/pedidos", "SELECT pedido FROM pedidos") == [("p-1",)]
    saga.ambiente["RABBITMQ_URL"] = URL
    saga.rodar(f"{LANCADOR} --limpar")
    assert saga.sql("microsservicos/pedidos", "SELECT * FROM pedidos") == []
    assert saga.nome == loja and vizinha.nome.startswith("loja-")
    with pytest.raises(AMQPError, match="404"):
        saga.mensagens("estoque")
    assert vizinha.mensagens("estoque") == 0, "a fila é de outra loja"
    fingir(saga, "import os; mudar = os.rename; os.rename = lambda *a: (mudar(*a), os._exit(137))")
    saga.rodar(f"{LANCADOR} --limpar", status=137)
    assert not (saga.dados / "microsservicos").exists(), "apaga a pasta inteira ou nada"


def test_uma_copia_ou_um_backup_nao_recebe_os_eventos_de_outro_dia(saga):
    """Uma máquina clonada, um pen drive, um snapshot restaurado: os mesmos arquivos."""
    saga.ligar("pedidos")
    saga.fechar()
    backup, copia = saga.outra("backup"), saga.outra("copia")
    shutil.copytree(saga.dados, backup.dados)
    saga.ligar("pedidos", "estoque")
    saga.rodar(f"{ENVIAR} --produto caneca --quantidade 5")
    esperar(lambda: saga.mensagens("pagamentos"), "um evento que fica no RabbitMQ")
    saga.fechar()
    shutil.copytree(saga.dados, copia.dados)
    backup.rodar(f"{ENVIAR} --cliente carla")  # outro p-1
    ditos = juntos(
        lambda loja: loja.rodar(f"{LANCADOR} --sem-pedido --ate-concluir"), [saga, copia, backup]
    )
    assert all(re.search(r"concluido\nVeredito: .* tudo certo", dito) for dito in ditos)
    assert (90000,) in backup.sql("microsservicos/pagamentos", "SELECT saldo FROM clientes")


def test_oito_que_abrem_a_loja_no_mesmo_instante_lhe_dao_um_so_nome(loja):
    def abrir(_) -> str:
        banco.entrar(loja.dados)
        return banco.nome_da_loja(loja.dados)

    nomes = set()
    for _ in range(20):
        (nome,) = {*juntos(abrir, range(8))}
        nomes.add(nome)
        banco._TRAVAS.clear()
        gc.collect()  # fecha as travas, como se todos morressem
    assert len(nomes) == 20, "cada vez que a loja abre, o nome é outro"
