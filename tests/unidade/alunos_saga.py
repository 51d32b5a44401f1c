"""O que uma turma escreve em minha_saga.py: primeiro uma solução certa, depois as trocas.

test_enganos.py põe uma ou duas funções de baixo no lugar das de cima e corrige o arquivo.
"""

import sqlite3
from contextlib import closing, suppress

from comum.banco import transacao
from saga.coreografia import Evento


def processar_lote(servico, fila):
    eventos = fila.receber()
    fila.publicar(gravar(servico, eventos))
    fila.ack(eventos)


def gravar(servico, eventos):
    with transacao(servico.banco):
        return [agir_uma_vez(servico, evento) for evento in eventos]


def agir_uma_vez(servico, evento):
    resposta = servico.anotada(evento.id)
    if not resposta:
        resposta = servico.agir(evento)
        servico.anotar(evento.id, resposta)
    return resposta


# --- os enganos ---


def ack_primeiro(servico, fila):
    eventos = fila.receber()
    fila.ack(eventos)
    fila.publicar(gravar(servico, eventos))


def ack_num_finally(servico, fila):
    eventos = fila.receber()
    try:
        fila.publicar(gravar(servico, eventos))
    finally:
        fila.ack(eventos)


def ack_so_do_ultimo(servico, fila):
    eventos = fila.receber()
    fila.publicar(gravar(servico, eventos))
    fila.ack(eventos[-1:])


def ack_de_uma_copia_so(servico, fila):
    eventos = list({evento.id: evento for evento in fila.receber()}.values())
    fila.publicar(gravar(servico, eventos))
    fila.ack(eventos)


def ack_duas_vezes(servico, fila):
    fila.ack(fila.receber() * 2)


def engolir_os_erros(servico, eventos):
    with suppress(Exception), transacao(servico.banco):
        return [agir_uma_vez(servico, evento) for evento in eventos]
    return []


def so_o_primeiro_do_lote(servico, fila):
    eventos = fila.receber()
    fila.publicar(gravar(servico, eventos[:1]))
    fila.ack(eventos)


def publicar_dentro_da_transacao(servico, fila):
    eventos = fila.receber()
    with transacao(servico.banco):
        fila.publicar([agir_uma_vez(servico, evento) for evento in eventos])
    fila.ack(eventos)


def calar_na_repeticao(servico, fila):
    eventos = fila.receber()
    novos = [evento for evento in eventos if not servico.anotada(evento.id)]
    servico.banco.execute("INSERT OR IGNORE INTO respostas VALUES (NULL, NULL, NULL)")  # não grava
    fila.publicar(gravar(servico, novos))
    fila.ack(eventos)


def anotar_com_o_id_do_pedido(servico, evento):
    if not servico.anotada(evento.pedido["id"]):
        servico.anotar(evento.pedido["id"], servico.agir(evento))
    return servico.anotada(evento.pedido["id"])


def devolver_as_perguntas(servico, eventos):
    return eventos


def gravar_sem_transacao(servico, eventos):
    return [agir_uma_vez(servico, evento) for evento in eventos]


def anotar_em_outra_transacao(servico, eventos):
    for evento in eventos:
        if not servico.anotada(evento.id):
            with transacao(servico.banco):
                resposta = servico.agir(evento)
            with transacao(servico.banco):
                servico.anotar(evento.id, resposta)
    return [servico.anotada(evento.id) for evento in eventos]


anotadas = {}


def anotar_na_memoria(servico, evento):
    if evento.id not in anotadas:
        anotadas[evento.id] = servico.agir(evento)
    return anotadas[evento.id]


def errar_um_nome(servico, evento):
    return servico.anotadas[evento.id]


def esbarrar_num_check(servico, evento):
    servico.banco.execute("UPDATE produtos SET quantidade = -1")


def usar_row_sem_transacao(servico, eventos):
    servico.banco.row_factory = sqlite3.Row
    return gravar_sem_transacao(servico, eventos)


def pedir_row_so_no_evento_novo(servico, evento):
    if not servico.anotada(evento.id):
        servico.banco.row_factory = sqlite3.Row
        servico.anotar(evento.id, servico.agir(evento))
    linha = servico.banco.execute("SELECT * FROM respostas WHERE causa = ?", [evento.id]).fetchone()
    return Evento(linha["evento"], linha["corpo"])


def usar_outra_row_factory(servico, fila):
    servico.banco.row_factory = lambda cursor, linha: list(linha)
    um_evento_de_cada_vez(servico, fila)


def fechar_o_banco(servico, fila):
    with closing(servico.banco):
        um_evento_de_cada_vez(servico, fila)


def fechar_o_banco_numa_falha(servico, fila):
    try:
        um_evento_de_cada_vez(servico, fila)
    except Exception:
        servico.banco.close()
        raise


# --- o que os livros fazem de outro jeito ---


def um_evento_de_cada_vez(servico, fila):
    for evento in fila.receber():
        servico.banco.execute("savepoint evento")
        resposta = agir_uma_vez(servico, evento)
        servico.banco.execute("release savepoint evento;")
        fila.publicar([resposta])
        fila.ack([evento])


def usar_uma_inbox_propria(servico, evento):
    banco = servico.banco
    banco.execute("CREATE TABLE IF NOT EXISTS inbox (causa, id, corpo)")
    linha = banco.execute("SELECT id, corpo FROM inbox WHERE causa = ?", [evento.id]).fetchone()
    if linha:
        return Evento(*linha)
    resposta = servico.agir(evento)
    banco.execute("INSERT INTO inbox VALUES (?, ?, ?)", [evento.id, resposta.id, resposta.corpo])
    return resposta


def ler_as_colunas_pelo_nome(servico, evento):
    servico.banco.row_factory = sqlite3.Row
    if not servico.anotada(evento.id):
        servico.anotar(evento.id, servico.agir(evento))
    linha = servico.banco.execute("SELECT * FROM respostas WHERE causa = ?", [evento.id]).fetchone()
    return Evento(linha["evento"], linha["corpo"])


def ler_pelo_nome_e_voltar_as_tuplas(servico, evento):
    resposta = ler_as_colunas_pelo_nome(servico, evento)
    servico.banco.row_factory = None
    assert servico.banco.execute("SELECT 1").fetchone() == (1,)
    return resposta


def usar_uma_outbox_propria(servico, fila):
    banco = servico.banco
    banco.executescript("CREATE TABLE IF NOT EXISTS outbox (id, corpo);")
    eventos = fila.receber()
    banco.execute("BEGIN TRANSACTION")
    for evento in eventos:
        resposta = agir_uma_vez(servico, evento)
        banco.execute("INSERT INTO outbox VALUES (?, ?)", (resposta.id, resposta.corpo))
    banco.execute("COMMIT TRANSACTION")
    with transacao(banco):
        fila.publicar([Evento(*linha) for linha in banco.execute("SELECT * FROM outbox")])
        banco.execute("DELETE FROM outbox")
    fila.ack(eventos)
