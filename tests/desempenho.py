"""Quantos pedidos por segundo? Passa os mesmos pedidos pelas duas lojas de verdade.

Tudo acontece numa pasta temporária, e o tempo de iniciar os programas fica de fora.
"""

import sys
import time
from argparse import ArgumentParser
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory

sys.path.insert(1, str(Path(__file__).resolve().parents[1] / "microsservicos"))

from comum.opcoes import positivo
from comum.pedido import CENARIOS, novo_pedido
from comum.terminal import configurar_terminal, dizer
from mensageria.conexao import ler_enderecos
from programas import LANCADOR, MONOLITO, PRAZO, Maquina, Programa, esperar, sucessos
from saga.ambiente import abrir_servico
from saga.coreografia import SERVICOS
from servico_pedidos import OUVE, TABELAS, gravar_pedidos


def main() -> None:
    """Faz as duas medidas e só as mostra se os dois vereditos deram certo."""
    configurar_terminal()
    parser = ArgumentParser(description=__doc__)
    parser.add_argument("--pedidos", metavar="N", type=positivo, default=4000, help="padrão: 4000")
    pedidos = parser.parse_args().pedidos
    ler_enderecos()
    with TemporaryDirectory(ignore_cleanup_errors=True) as pasta:
        maquina = Maquina(Path(pasta))
        try:
            segundos = {"2PC": medir_2pc(maquina, pedidos), "saga": medir_saga(maquina, pedidos)}
        finally:
            maquina.desligar()
    for nome, tempo in segundos.items():
        dizer(f"{nome:4} {pedidos / tempo:6.0f} pedidos por segundo")


def medir_2pc(maquina: Maquina, pedidos: int) -> float:
    """Devolve os segundos que o monolito leva do fim da recuperação ao último pedido."""
    maquina.abastecer(MONOLITO)
    monolito = maquina.iniciar(f"{MONOLITO} --pedidos {pedidos}", ate="^Recuperação")
    inicio = time.perf_counter()
    esperar(lambda: monolito.linhas_com("concluido|Veredito|Error"), "o fim", PRAZO + pedidos)
    segundos = time.perf_counter() - inicio
    conferir(monolito, maquina.vendas("monolito"), pedidos)
    return segundos


def medir_saga(maquina: Maquina, pedidos: int) -> float:
    """Devolve os segundos para gravar os pedidos e para os serviços concluírem todos."""
    maquina.abastecer(LANCADOR)
    lancador = maquina.iniciar(f"{LANCADOR} --sem-pedido")
    lancador.esperar_linha("ouvindo a fila", vezes=len(SERVICOS))
    porta = abrir_servico("pedidos", TABELAS, OUVE, maquina.dados)
    inicio = time.perf_counter()
    with closing(porta.banco):
        gravar_pedidos(porta, [novo_pedido(*CENARIOS["sucesso"])] * pedidos)
    maquina.esperar_fim(PRAZO + pedidos)
    segundos = time.perf_counter() - inicio
    lancador.digitar("veredito")
    conferir(lancador, maquina.vendas(), pedidos)
    return segundos


def conferir(programa: Programa, vendas: tuple[int, int, int], pedidos: int) -> None:
    """Espera o veredito. Se a loja errou, encerra este programa sem mostrar nenhuma medida."""
    programa.esperar_linha("^Veredito")
    if not programa.linhas_com("término: tudo certo") or vendas != sucessos(pedidos):
        sys.exit("o veredito falhou ou nem todos os pedidos foram concluídos, então não há medida")


if __name__ == "__main__":
    main()
