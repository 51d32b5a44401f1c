"""Os serviços, cada um no seu terminal, com um RabbitMQ de verdade."""

import json
import re
from itertools import cycle, islice

import pytest
from pika import BasicProperties

from comum.terminal import MORTO
from programas import (
    ENVIO,
    ESTOQUE,
    GRAVAR,
    LANCADOR,
    PEDIDOS,
    esperar,
    exigir_nesta_ordem,
    sucessos,
)
from saga.coreografia import EVENTOS, SERVICOS

pytestmark = pytest.mark.usefixtures("rabbitmq")

LIVROS = [{"produto": "livro", "quantidade": 2}]
PEDIDO = {"id": "p-1", "cliente": "ana", "itens": LIVROS, "cep": "01310-100"}
CORPO = json.dumps(PEDIDO | {"total": 10000, "motivo": None})


def nome_da_loja(servico):
    servico.esperar_linha("ouvindo a fila")
    return re.search(r"ouvindo a fila ([\w-]+)\.", servico.tela)[1]


def esperar_mensagens(canal, fila, quantas):
    esperar(
        lambda: canal.queue_declare(fila, passive=True).method.message_count == quantas,
        f"{quantas} mensagens em {fila}",
    )


def test_um_evento_espera_na_fila_com_os_quatro_servicos_desligados(maquina, canal):
    pedidos = maquina.iniciar(PEDIDOS)  # manda o pedido inicial
    esperar_mensagens(canal, f"{nome_da_loja(pedidos)}.estoque", 1)
    pedidos.matar()
    maquina.iniciar_servico("estoque").esperar_linha("estoque.reservado")


def test_um_evento_sem_propriedades_serve(maquina, canal):
    estoque = maquina.iniciar_servico("estoque")
    canal.basic_publish(nome_da_loja(estoque), "pedido.criado", CORPO)
    estoque.esperar_linha("estoque.reservado|não entendi")
    assert maquina.sql("microsservicos/estoque", "SELECT * FROM reservas") == [("p-1", "livro", 2)]


def test_um_evento_repetido_tem_duas_respostas_e_um_efeito(maquina, canal):
    estoque = maquina.iniciar_servico("estoque")
    nome = nome_da_loja(estoque)
    for _ in range(2):
        canal.basic_publish(nome, "pedido.criado", CORPO)
    estoque.esperar_linha("3 publica", vezes=2)
    esperar_mensagens(canal, f"{nome}.pagamentos", 2)
    assert maquina.sql("microsservicos/estoque", "SELECT * FROM reservas") == [("p-1", "livro", 2)]


def test_uma_morta_que_alguem_devolve_a_fila_e_reconhecida_pelo_type(maquina, canal):
    estoque = maquina.iniciar_servico("estoque")
    fila = f"{nome_da_loja(estoque)}.estoque"  # a chave de roteamento passa a ser o nome da fila
    canal.basic_publish("", fila, CORPO, BasicProperties(type="pedido.criado"))
    estoque.esperar_linha("estoque.reservado|não entendi")
    assert not estoque.linhas_com("não entendi")


def test_no_seu_terminal_um_servico_so_cai_num_evento_a_que_nao_respondeu(maquina):
    maquina.iniciar(PEDIDOS)
    maquina.rodar(f"{ESTOQUE} --falha antes-de-responder", MORTO)
    estoque = maquina.iniciar(f"{ESTOQUE} --falha antes-de-gravar", ate="4 ack")
    maquina.rodar(GRAVAR)
    assert re.search("^p-2 +cai", maquina.terminar(estoque, MORTO), re.M)


def test_no_seu_terminal_o_trabalho_gravado_aparece_antes_da_queda(maquina, canal):
    envio = maquina.iniciar_servico("envio", "--falha antes-de-responder")
    canal.basic_publish(nome_da_loja(envio), "pagamento.aprovado", CORPO)
    tela = maquina.terminar(envio, MORTO)
    exigir_nesta_ordem(tela, "1 recebe", "2 grava    ●  despachar()", "×  antes de publicar")


def test_um_evento_que_ficou_sem_ack_volta_como_reentregue(maquina, canal):
    envio = maquina.iniciar_servico("envio", "--falha antes-de-gravar")
    canal.basic_publish(nome_da_loja(envio), "pagamento.aprovado", CORPO)
    maquina.terminar(envio, MORTO)
    (chegada,) = maquina.iniciar(ENVIO, ate="1 recebe").linhas_com("1 recebe")
    assert chegada.endswith("pagamento.aprovado, reentregue: faltou o ack")


def test_quem_morre_entre_gravar_e_publicar_ainda_nao_deu_o_ack(maquina, canal):
    envio = maquina.iniciar_servico("envio", "--passo")
    nome = nome_da_loja(envio)
    canal.basic_publish(nome, "pagamento.aprovado", CORPO)
    envio.esperar_linha("está gravado")

    # Um ack dado cedo demais poderia morrer com o serviço, e o teste passaria por sorte. A rejeição
    # desta mensagem vai pelo mesmo canal, então só chega ao RabbitMQ depois de um ack desses.
    canal.basic_publish(nome, "pagamento.aprovado", "isto não é um pedido")
    esperar_mensagens(canal, f"{nome}.envio.mortas", 1)

    envio.matar()
    esperar_mensagens(canal, f"{nome}.envio", 1)


def test_com_passo_pedidos_publica_quando_voce_tecla_enter(maquina, canal):
    pedidos = maquina.iniciar(f"{PEDIDOS} --passo", ate="pedido.criado está gravado")
    fila = f"{nome_da_loja(pedidos)}.estoque"
    esperar_mensagens(canal, fila, 0)
    pedidos.digitar()
    esperar_mensagens(canal, fila, 1)


def test_um_evento_publicado_duas_vezes_nao_e_reentregue(maquina, canal):
    envio = maquina.iniciar_servico("envio")
    for vez in 1, 2:
        canal.basic_publish(nome_da_loja(envio), "pagamento.aprovado", CORPO)
        envio.esperar_linha("4 ack", vezes=vez)
    assert len(envio.linhas_com("1 recebe .*, de Pagamentos$")) == 2


def test_o_que_o_servico_nao_entende_vai_para_as_mortas_e_ele_segue(maquina, canal):
    estoque = maquina.iniciar_servico("estoque")
    nome = nome_da_loja(estoque)
    corpos = [b"\xff", "[" * 9999, "[]", json.dumps(PEDIDO), CORPO.replace("null", '"\\ud800"')]
    for corpo in corpos:
        canal.basic_publish(nome, "pedido.criado", corpo)
    canal.basic_publish(nome, "pedido.criado", CORPO)
    estoque.esperar_linha("estoque.reservado")
    esperar_mensagens(canal, f"{nome}.estoque.mortas", len(corpos))
    assert len(estoque.linhas_com("não entendi")) == len(corpos)


def test_um_caractere_de_controle_de_uma_mensagem_nao_chega_a_tela(maquina, canal):
    estoque = maquina.iniciar_servico("estoque")
    apaga_a_tela = BasicProperties(type="\033[2J")
    canal.basic_publish(nome_da_loja(estoque), "pedido.criado", CORPO, apaga_a_tela)
    estoque.esperar_linha("estoque não ouve")
    assert "\033" not in estoque.tela


def evento_que_sai_de(nome):
    """Devolve a expressão regular de uma linha que o serviço só escreve depois de um COMMIT."""
    tipos = [tipo for tipo, rota in EVENTOS.items() if rota.publicador == nome and rota.ouvintes]
    return f"publica ──► ({'|'.join(tipos)})"


@pytest.mark.parametrize("mortes", [4, pytest.param(40, marks=pytest.mark.longo)])
def test_kill_com_a_fila_cheia_nao_perde_nem_repete_nada(maquina, mortes):
    maquina.abastecer(LANCADOR)
    servicos = dict(zip(SERVICOS, maquina.iniciar_servicos(*SERVICOS)))
    for nome in islice(cycle(SERVICOS), mortes):
        saidas = len(servicos[nome].linhas_com(evento_que_sai_de(nome)))
        maquina.rodar(f"{GRAVAR} --pedidos 300")
        servicos[nome].esperar_linha(evento_que_sai_de(nome), vezes=saidas + 1)
        servicos[nome].matar()
        servicos[nome] = maquina.iniciar_servico(nome)
    maquina.esperar_fim()
    assert maquina.vendas() == sucessos(300 * mortes)


def test_duas_copias_de_cada_servico_dividem_os_mesmos_bancos(maquina):
    maquina.abastecer(LANCADOR)
    maquina.iniciar_servicos(*SERVICOS, *SERVICOS)
    maquina.rodar(f"{GRAVAR} --pedidos 300")  # os dois Pedidos publicam cada um
    maquina.esperar_fim()
    assert maquina.vendas() == sucessos(300)


def test_se_a_fila_de_pedidos_some_o_pedido_termina_assim_mesmo(maquina, canal):
    pedidos, *_ = maquina.iniciar_servicos("pedidos", "estoque", "pagamentos")
    nome = nome_da_loja(pedidos)
    maquina.rodar(GRAVAR)
    esperar_mensagens(canal, f"{nome}.envio", 1)
    canal.queue_purge(f"{nome}.envio")  # se a apagássemos, Pedidos notaria sem conferir a dele
    canal.queue_delete(f"{nome}.pedidos")
    maquina.iniciar_servico("envio")
    maquina.esperar_fim()
    assert maquina.vendas() == sucessos(1)


def test_se_a_fila_de_um_servico_parado_some_o_pedido_termina_assim_mesmo(maquina, canal):
    pedidos, _, pagamentos = maquina.iniciar_servicos("pedidos", "estoque", "pagamentos")
    maquina.rodar(GRAVAR)
    pagamentos.esperar_linha("4 ack")  # Ana pagou, e o evento está na fila de Envio
    canal.queue_delete(f"{nome_da_loja(pedidos)}.envio")  # é o que acontece quando ela expira
    pedidos.esperar_linha("ouvindo a fila", vezes=2)
    maquina.iniciar_servico("envio")
    maquina.esperar_fim()
    assert maquina.vendas() == sucessos(1)


# Fecha a conexão logo antes de cada linha nossa que chama o pika, uma vez para cada linha.
CONEXAO_QUE_CAI = """
import inspect, sys, time
from pika.adapters.thread_safe_connection import Channel, Connection

time.sleep = lambda segundos: None  # reconecta sem a pausa
fechar = Connection.close
linhas = set()

def derrubar_antes(metodo):
    def chamar(objeto, *argumentos, **opcoes):
        global conexao
        if isinstance(objeto, Connection):
            conexao = objeto
        quem_chamou = sys._getframe(1)
        linha = quem_chamou.f_code.co_filename, quem_chamou.f_lineno
        if "mensageria" in linha[0] and linha not in linhas:
            linhas.add(linha)
            print("cai antes de", metodo.__name__, flush=True)
            fechar(conexao)
        return metodo(objeto, *argumentos, **opcoes)
    return chamar

for classe in Connection, Channel:
    for nome, metodo in inspect.getmembers(classe, inspect.isfunction):
        if not nome.startswith("_"):
            setattr(classe, nome, derrubar_antes(metodo))
"""


def test_caia_a_conexao_quando_cair_o_servico_so_reconecta(maquina, canal):
    maquina.rodar_antes(CONEXAO_QUE_CAI)
    estoque = maquina.iniciar_servico("estoque")
    estoque.esperar_linha("ouvindo a fila", vezes=2)  # caiu ao entrar e com a fila vazia
    canal.basic_publish(nome_da_loja(estoque), "pedido.criado", CORPO)
    estoque.esperar_linha("cai antes de (basic_publish|basic_ack)", vezes=2)
    estoque.esperar_linha("ouvindo a fila", vezes=4)
    assert maquina.sql("microsservicos/estoque", "SELECT * FROM reservas") == [("p-1", "livro", 2)]


@pytest.mark.parametrize(
    "engano, erro",
    [
        ("pika.BlockingConnection(pika.ConnectionParameters(port=1))", "AMQPConnectionError"),
        ("raise TimeoutError", "TimeoutError"),
    ],
)
def test_um_erro_de_rede_numa_funcao_encerra_o_servico(maquina, canal, engano, erro):
    fim = 'return novo_evento("envio.despachado", pedido)'
    maquina.editar(ENVIO, fim, f"import pika; {engano}")
    envio = maquina.iniciar_servico("envio")
    canal.basic_publish(nome_da_loja(envio), "pagamento.aprovado", CORPO)
    envio.esperar_linha("Traceback|esperando o RabbitMQ")
    assert not envio.linhas_com("esperando o RabbitMQ")
    assert erro in maquina.terminar(envio, status=1).splitlines()[-1]
    assert maquina.sql("microsservicos/envio", "SELECT * FROM envios") == []


@pytest.mark.longo
def test_limpar_recusa_enquanto_um_servico_roda(maquina):
    maquina.iniciar_servicos("estoque")
    assert "nada foi apagado" in maquina.recusa(f"{LANCADOR} --limpar")


def test_depois_de_limpar_a_loja_tem_outro_nome(maquina):
    estoque = maquina.iniciar_servico("estoque")
    antigo = nome_da_loja(estoque)
    estoque.matar()
    maquina.rodar(f"{LANCADOR} --limpar")
    assert nome_da_loja(maquina.iniciar_servico("estoque")) != antigo


@pytest.mark.longo
def test_um_evento_antigo_nao_chega_aos_bancos_de_quem_apagou_os_seus(maquina, canal):
    pedidos = maquina.iniciar(f"{PEDIDOS} --produto notebook")  # Ana pede R$ 9.000,00
    esperar_mensagens(canal, f"{nome_da_loja(pedidos)}.estoque", 1)
    pedidos.matar()
    maquina.apagar("microsservicos/*.db*")
    maquina.rodar(f"{LANCADOR} --cliente bruno --produto caneca --quantidade 1 --ate-concluir")
    cobrancas = maquina.sql("microsservicos/pagamentos", "SELECT * FROM cobrancas")
    assert cobrancas == [("p-1", "bruno", 2500)]
