"""O que uma turma escreve em minha_2pc.py: primeiro uma solução certa, depois as trocas.

test_enganos.py põe uma ou duas funções de baixo no lugar das de cima e corrige o arquivo.
"""

import asyncio
import logging
import sqlite3
import time
from contextlib import suppress

from duas_fases.participante import Recusa, SemResposta


def conduzir(pedido, participantes, log):
    try:
        votar(pedido, participantes)
    except (Recusa, SemResposta):
        abortar(pedido["id"], participantes)
        return
    decidir(pedido["id"], participantes, log)
    confirmar(pedido["id"], participantes)


def recuperar(participantes, log):
    duvidas = [id for participante in participantes for id in participante.promessas()]
    for id in sorted(set(duvidas)):
        if decidiu(id, duvidas, log):
            confirmar(id, participantes)
        else:
            abortar(id, participantes)


def votar(pedido, participantes):
    for participante in participantes:
        participante.preparar(pedido)


def decidir(id, participantes, log):
    log.decidir(id)


def decidiu(id, duvidas, log):
    return log.decidiu(id)


def confirmar(id, participantes):
    for participante in participantes:
        with suppress(SemResposta):
            participante.confirmar(id)


def abortar(id, participantes):
    for participante in participantes:
        with suppress(SemResposta):
            participante.abortar(id, "não deu")


# --- os enganos ---

decididos = set()


def decidir_na_memoria(id, participantes, log):
    decididos.add(id)


def consultar_a_memoria(id, duvidas, log):
    return id in decididos


def tirar_os_itens_do_pedido(pedido, participantes):
    pedido["itens"].clear()
    for participante in participantes:
        participante.preparar(pedido)


def confirmar_um_antes_do_log(id, participantes, log):
    participantes[1].confirmar(id)
    log.decidir(id)


def tentar_tres_vezes_e_abortar(id, participantes):
    for _ in range(3):
        with suppress(SemResposta):
            for participante in participantes:
                participante.confirmar(id)
            return
    abortar(id, participantes)


def abortar_se_ninguem_confirmou(id, duvidas, log):
    return log.decidiu(id) and duvidas.count(id) < 4


def contar_o_silencio_como_sim(pedido, participantes):
    for participante in participantes:
        for _ in range(3):
            with suppress(SemResposta):
                participante.preparar(pedido)
                break


def so_ouvir_o_ultimo_voto(pedido, participantes):
    for participante in participantes[:-1]:
        with suppress(Recusa):
            participante.preparar(pedido)
    participantes[-1].preparar(pedido)


def uma_decisao_para_todas_as_duvidas(id, duvidas, log):
    return any(log.decidiu(outro) for outro in duvidas)


def olhar_so_a_ultima_linha(id, duvidas, log):
    return log.linhas()[-1:] == [f"{id} CONFIRMAR"]


def confundir_p1_com_p10(id, duvidas, log):
    return id in str(log.linhas())


def passar_o_pedido_no_lugar_do_id(pedido, participantes):
    participantes[0].confirmar(pedido)


def esquecer_sem_ouvir_todos(id, participantes, log):
    log.decidir(id)
    confirmar(id, participantes)
    log.forcar(f"{id} FIM")


def ignorar_o_que_terminou(id, duvidas, log):
    return log.decidiu(id) and f"{id} FIM" not in log.linhas()


def confirmar_sem_parar(id, participantes):
    while True:
        print("oi")
        participantes[0].confirmar(id)


def pedir_row_so_ao_decidir(id, participantes, log):
    participantes[0].banco.row_factory = sqlite3.Row
    log.decidir(id)


def contar_com_row_ao_confirmar(id, participantes):
    linha = participantes[0].banco.execute("SELECT count(*) AS quantos FROM pedidos").fetchone()
    print(linha["quantos"])
    insistir_com_quem_nao_responde(id, participantes)


# --- o que os livros fazem de outro jeito ---


def esquecer_depois_de_ouvir_todos(id, participantes, log):
    log.decidir(id)
    for participante in participantes:
        participante.confirmar(id)
    log.forcar(f"{id} FIM")


def insistir_com_quem_nao_responde(id, participantes):
    faltam = list(participantes)
    while faltam:
        with suppress(SemResposta):
            faltam[0].confirmar(id)
            faltam.pop(0)


def perguntar_duas_vezes(pedido, participantes):
    for participante in participantes:
        try:
            participante.preparar(pedido)
        except SemResposta:
            participante.preparar(pedido)


def confirmar_em_tarefas(id, participantes):
    async def avisar(participante):
        participante.confirmar(id)

    async def avisar_todos():
        if any(await asyncio.gather(*map(avisar, participantes), return_exceptions=True)):
            raise RuntimeError("o resto fica para a recuperação")

    asyncio.run(avisar_todos())


def decidir_com_pausa_e_finally(id, participantes, log):
    logging.root.addHandler(logging.StreamHandler())
    try:
        time.sleep(9)
        logging.error(id)
        log.decidir(id)
    finally:  # um morto não passa por aqui
        participantes[1].confirmar(id)
