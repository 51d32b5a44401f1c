"""Quanto custa uma trava? Passa os mesmos pedidos pelas duas lojas de verdade e mede o tempo.

Tudo acontece numa pasta temporária, e o tempo de iniciar os programas fica de fora.
"""

import os
import sys
import time
from argparse import ArgumentParser
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory
from urllib.parse import urlsplit

sys.path.insert(1, str(Path(__file__).resolve().parents[1] / "microsservicos"))

from comum.opcoes import inteiro
from comum.pedido import CENARIOS, PedidoNovo, novo_pedido
from comum.terminal import configurar_terminal, dizer, sair_com_erro, variavel
from mensageria.conexao import URL_PADRAO, ler_enderecos
from programas import LANCADOR, MONOLITO, PRAZO, RABBITMQ, Maquina, Programa, em_linhas, esperar
from rede_lenta import ligar_rede_lenta
from saga.ambiente import abrir_servico, pasta_da_saga
from saga.coreografia import SERVICOS
from servico_pedidos import OUVE, TABELAS, gravar_pedidos

CLIENTES = 40
LATENCIA = 10  # milissegundos
SOB_A_TRAVA = 10  # as mensagens do SIM de Estoque até o confirmar que chega a ele
CEP = "01310-100"
MESMO_PRODUTO = [novo_pedido(f"cliente-{n}", "produto-0", 1, CEP) for n in range(CLIENTES)]
CADA_UM_O_SEU = [novo_pedido(f"cliente-{n}", f"produto-{n}", 1, CEP) for n in range(CLIENTES)]


def main() -> None:
    """Faz as seis medidas e só as mostra se todos os vereditos deram certo."""
    configurar_terminal()
    parser = ArgumentParser(description=__doc__)
    ajuda = "quantos pedidos na medida sem atraso; o padrão é 4000"
    parser.add_argument("--pedidos", metavar="N", type=inteiro(1), default=4000, help=ajuda)
    muitos = [novo_pedido(*CENARIOS["sucesso"][0])] * parser.parse_args().pedidos
    url = variavel("RABBITMQ_URL") or URL_PADRAO
    url_lenta = atrasar(url)
    os.environ["LOJA"] = ""  # cada medida é uma loja nova
    lento = f"--simultaneos {CLIENTES} --latencia {LATENCIA}"
    with TemporaryDirectory(ignore_cleanup_errors=True) as pasta, Maquina(Path(pasta)) as maquina:
        do_2pc = [
            medir_2pc(maquina, MESMO_PRODUTO, lento),
            medir_2pc(maquina, CADA_UM_O_SEU, lento),
            medir_2pc(maquina, muitos, ""),
        ]
        maquina.iniciar(RABBITMQ, ate="pronto|usando o que responde")
        da_saga = [
            medir_saga(maquina, MESMO_PRODUTO, url_lenta),
            medir_saga(maquina, CADA_UM_O_SEU, url_lenta),
            medir_saga(maquina, muitos, url),
        ]
    mostrar(do_2pc, da_saga, len(muitos))


def atrasar(url: str) -> str:
    """Devolve um endereço que leva ao mesmo RabbitMQ, com LATENCIA na ida e na volta."""
    endereco, *outros = ler_enderecos()
    if outros or endereco.ssl_options:
        sair_com_erro("RABBITMQ_URL: para medir, use um endereço só, que comece com amqp://")
    porta = ligar_rede_lenta(endereco.host, endereco.port, LATENCIA / 1000)
    partes = urlsplit(url)
    usuario, arroba, _ = partes.netloc.rpartition("@")
    return partes._replace(netloc=f"{usuario}{arroba}127.0.0.1:{porta}").geturl()


def medir_2pc(maquina: Maquina, pedidos: list[PedidoNovo], opcoes: str) -> float:
    """Devolve os segundos que o monolito leva do fim da recuperação ao último pedido."""
    abastecer(maquina, MONOLITO, "monolito")
    arquivo = maquina.pasta / "pedidos.txt"
    arquivo.write_text(em_linhas(*pedidos), "utf-8")
    monolito = maquina.iniciar(f'{MONOLITO} --arquivo "{arquivo.as_posix()}" {opcoes}')
    inicio = instante(lambda: "Recuperação" in monolito.tela)
    fim = instante(lambda: monolito.linhas_com("pedidos$|Veredito|Error"), PRAZO + len(pedidos))
    conferir(maquina, monolito, "monolito", len(pedidos))
    monolito.wait(PRAZO)
    return fim - inicio


def medir_saga(maquina: Maquina, pedidos: list[PedidoNovo], url: str) -> float:
    """Devolve os segundos que os serviços levam para concluir todos os pedidos."""
    abastecer(maquina, LANCADOR, "microsservicos")
    maquina.ambiente["RABBITMQ_URL"] = url
    lancador = maquina.iniciar(f"{LANCADOR} --sem-pedido")
    lancador.esperar_linha("ouvindo a fila", vezes=len(SERVICOS))
    porta = abrir_servico("pedidos", TABELAS, OUVE, pasta_da_saga(maquina.dados))
    with closing(porta.banco):
        inicio = time.perf_counter()
        gravar_pedidos(porta, pedidos)
        if pedidos in (MESMO_PRODUTO, CADA_UM_O_SEU):  # Pedidos demora até 0,2 s para notá-los
            inicio = instante(lambda: "pedido.criado" in lancador.tela)
        pendentes = "SELECT 1 FROM pedidos WHERE estado = 'pendente' LIMIT 1"
        fim = instante(lambda: not porta.banco.execute(pendentes).fetchall(), PRAZO + len(pedidos))
    lancador.digitar("veredito")
    conferir(maquina, lancador, "microsservicos", len(pedidos))
    lancador.matar()
    return fim - inicio


def abastecer(maquina: Maquina, programa: str, loja: str) -> None:
    """Começa uma pasta de dados nova, com mais CLIENTES clientes e um produto para cada um."""
    maquina.dados = maquina.pasta / f"dados-{len(maquina.programas)}"
    maquina.abastecer(programa)
    produtos = ", ".join(f"('produto-{n}', {CLIENTES}, {CLIENTES})" for n in range(CLIENTES))
    clientes = ", ".join(f"('cliente-{n}', 10000, 10000)" for n in range(CLIENTES))
    maquina.sql(f"{loja}/estoque", f"INSERT INTO produtos VALUES {produtos}")
    maquina.sql(f"{loja}/pagamentos", f"INSERT INTO clientes VALUES {clientes}")


def instante(condicao: Callable[[], object], prazo: float = PRAZO) -> float:
    """Espera a condição e devolve a hora, em segundos, com um erro de uns 5 milissegundos."""
    esperar(condicao, "o fim da medida", prazo, pausa=0.005)
    return time.perf_counter()


def conferir(maquina: Maquina, programa: Programa, loja: str, pedidos: int) -> None:
    """Espera o veredito. Se a loja errou, encerra este programa sem mostrar nenhuma medida."""
    programa.esperar_linha("^Veredito")
    fins = list(maquina.fins(loja).values())
    if not programa.linhas_com("término: tudo certo") or fins != ["concluido"] * pedidos:
        sys.exit("o veredito falhou ou nem todos os pedidos foram concluídos, então não há medida")


def mostrar(do_2pc: list[float], da_saga: list[float], pedidos: int) -> None:
    """Escreve a tabela. Cada lista tem os segundos das três medidas de uma loja."""
    dizer(f"{CLIENTES} clientes chegam juntos, e cada mensagem leva {LATENCIA} ms. Até o último:")
    dizer(f"{'':20}{'2PC':>8}{'saga':>8}   pedidos × mensagens sob a trava × tempo")
    casos = {"o mesmo produto": CLIENTES, "cada um o seu": 1}  # quantos passam pela mesma trava
    for (caso, na_trava), no_2pc, na_saga in zip(casos.items(), do_2pc, da_saga):
        total = na_trava * SOB_A_TRAVA * LATENCIA / 1000
        conta = f"{na_trava:2} × {SOB_A_TRAVA} × {LATENCIA} ms = {total:.2f} s, no 2PC"
        dizer(f"  {caso:18}{no_2pc:6.2f} s{na_saga:6.2f} s   {conta}".replace(".", ","))
    dizer(f"{pedidos} pedidos, sem atraso (o 2PC faz um de cada vez, e a saga, em lotes):")
    for nome, (*_, segundos) in {"2PC": do_2pc, "saga": da_saga}.items():
        dizer(f"  {nome:4} {pedidos / segundos:6.0f} pedidos por segundo")


if __name__ == "__main__":
    main()
