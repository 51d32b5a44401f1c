"""A simulação reprova os enganos de uma turma e aprova o que os livros fazem de outro jeito.

Um arquivo de aluno é um dos dois abaixo, seguido de uma função que toma o lugar da que estava lá.
"""

import pytest

from simulacao.correcao import VARIAVEIS_MORREM, corrigir
from simulacao.loja_2pc import Loja2PC
from simulacao.loja_saga import LojaSaga

BASE_DO_2PC = """from contextlib import suppress
from duas_fases.participante import Recusa, SemResposta
def avisar(aviso, *argumentos):
    with suppress(SemResposta): aviso(*argumentos)
def votar(pedido, todos):
    for p in todos: p.preparar(pedido)
def decidir(id, todos, log): log.decidir(id)
def decidiu(id, duvidas, log): return log.decidiu(id)
def abortar(id, todos):
    for p in todos: avisar(p.abortar, id, "não deu")
def confirmar(id, todos):
    for p in todos: avisar(p.confirmar, id)
def conduzir(pedido, todos, log):
    try: votar(pedido, todos)
    except (Recusa, SemResposta): return abortar(pedido["id"], todos)
    decidir(pedido["id"], todos, log)
    confirmar(pedido["id"], todos)
def recuperar(todos, log):
    duvidas = sorted({id for p in todos for id in p.promessas()})
    for id in duvidas:
        if decidiu(id, duvidas, log): confirmar(id, todos)
        else: abortar(id, todos)
"""
BASE_DA_SAGA = """from comum.banco import transacao
from saga.coreografia import Evento
def anotada(servico, evento): return servico.anotada(evento.id)
def anotar(servico, evento, resposta): servico.anotar(evento.id, resposta)
def responder(servico, evento):
    if resposta := anotada(servico, evento): return resposta
    anotar(servico, evento, resposta := servico.agir(evento))
    return resposta
def gravar(servico, eventos, forcada=True):
    with transacao(servico.banco, forcada): return [responder(servico, e) for e in eventos]
def tratar(servico, fila, eventos):
    fila.publicar(gravar(servico, eventos))
    fila.ack(eventos)
def processar_lote(servico, fila): tratar(servico, fila, fila.receber())
"""

LINHAS_DO_2PC, LINHAS_DA_SAGA = BASE_DO_2PC.count("\n"), BASE_DA_SAGA.count("\n")

# Cada trecho começa com "# o engano: o que a mensagem para o aluno deve ter".
ENGANOS_DO_2PC = f"""
# a decisão numa variável: {VARIAVEIS_MORREM}
memoria = set()
def decidir(id, todos, log): memoria.add(id)
def decidiu(id, duvidas, log): return id in memoria

# o log depois do primeiro confirmar: atomicidade FALHA
def decidir(id, todos, log): todos[1].confirmar(id); log.decidir(id)

# um try em volta das duas fases: não responde
def confirmar(id, todos):
    try: [p.confirmar(id) for p in todos]
    except SemResposta: abortar(id, todos)

# o silêncio como SIM: atomicidade FALHA
def votar(pedido, todos):
    for p in todos: avisar(p.preparar, pedido)

# só o último voto conta: foi concluído, e Estoque não tem nada
def votar(pedido, todos):
    for p in todos[:-1]:
        with suppress(Recusa): p.preparar(pedido)
    todos[-1].preparar(pedido)

# uma decisão para todas as dúvidas: p-2 foi concluído
def decidiu(id, duvidas, log): return any(map(log.decidiu, duvidas))

# olhar só a última linha do log: atomicidade FALHA
def decidiu(id, duvidas, log): return [id + " CONFIRMAR"] == log.linhas()[-1:]

# confundir p-1 com p-10: p-1 foi concluído
def decidiu(id, duvidas, log): return id in str(log.linhas())

# o pedido no lugar do id: recebe o id
def votar(pedido, todos): todos[0].confirmar(pedido)

# cancelar tudo: deveria ter ficado concluido
def confirmar(id, todos): abortar(id, todos)

# esquecer a decisão depois dos avisos: falta energia
def conduzir(pedido, todos, log, original=conduzir):
    original(pedido, todos, log)
    if not any(p.promessas() for p in todos): log.forcar(pedido["id"])
def decidiu(id, duvidas, log): return log.decidiu(id) and id not in log.linhas()

# mensagens sem fim: erro na linha {LINHAS_DO_2PC + 3}
def confirmar(id, todos):
    while True: todos[0].confirmar(id)

# um except sem nome: minha.py, linha {LINHAS_DO_2PC + 4}
def votar(pedido, todos):
    try: [p.preparar(pedido) for p in todos]
    except: raise Recusa
"""
ENGANOS_DA_SAGA = f"""
# o ack primeiro: pendente para sempre
def tratar(servico, fila, eventos): fila.ack(eventos); fila.publicar(gravar(servico, eventos))

# o ack num finally: recusa a publicação
def tratar(servico, fila, eventos):
    try: fila.publicar(gravar(servico, eventos))
    finally: fila.ack(eventos)

# sem ack: não deu o ack
def tratar(servico, fila, eventos): fila.publicar(gravar(servico, eventos))

# publicar dentro da transação: antes do COMMIT
def tratar(servico, fila, eventos):
    with transacao(servico.banco): fila.publicar([responder(servico, e) for e in eventos])
    fila.ack(eventos)

# anotar fora da transação: ia ser feito duas vezes
def gravar(servico, eventos):
    for evento in eventos:
        if not anotada(servico, evento):
            with transacao(servico.banco): resposta = servico.agir(evento)
            linha = evento.id, resposta.id, resposta.corpo
            servico.banco.cursor().execute("INSERT INTO respostas VALUES (?, ?, ?)", linha)
    return [anotada(servico, evento) for evento in eventos]

# anotar numa variável: {VARIAVEIS_MORREM}
memoria = dict()
def anotada(servico, evento): return memoria.get(evento.id)
def anotar(servico, evento, resposta): memoria[evento.id] = resposta

# anotar pelo id do pedido: não termina
def anotada(servico, evento): return servico.anotada(evento.pedido["id"])
def anotar(servico, evento, resposta): servico.anotar(evento.pedido["id"], resposta)

# silêncio na repetição: pendente para sempre
def tratar(servico, fila, eventos):
    fila.publicar(gravar(servico, [e for e in eventos if not anotada(servico, e)]))
    fila.ack(eventos)

# só o primeiro do lote: p-2 continua pendente
def processar_lote(servico, fila): tratar(servico, fila, fila.receber()[:1])

# só o último do lote: p-1 continua pendente
def processar_lote(servico, fila): tratar(servico, fila, fila.receber()[-1:])

# não esperar pelo disco: falta energia
def gravar(servico, eventos, original=gravar): return original(servico, eventos, forcada=False)

# um erro de sintaxe: minha.py, linha {LINHAS_DA_SAGA + 2}
def responder(servico evento): pass

# uma exceção: erro na linha {LINHAS_DA_SAGA + 2}
def anotada(servico, evento): return servico.anotadas[evento.id]
"""
VARIANTES_DO_2PC = """
# avisar todos de novo, na ordem da lista

# insistir com quem não responde
def avisar(aviso, *argumentos):
    while True:
        with suppress(SemResposta): return aviso(*argumentos)

# uma pausa, o logging e um finally que um morto não executa
import logging, time
logging.root.addHandler(logging.StreamHandler())
def decidir(id, todos, log):
    try: time.sleep(9); logging.error(id); log.decidir(id)
    finally: todos[1].confirmar(id)
"""
VARIANTES_DA_SAGA = """
# um evento de cada vez
def processar_lote(servico, fila):
    for evento in fila.receber(): tratar(servico, fila, [evento])

# uma inbox própria
def anotada(servico, evento):
    servico.banco.execute("CREATE TABLE IF NOT EXISTS inbox (causa, id, corpo)")
    linhas = servico.banco.execute("SELECT id, corpo FROM inbox WHERE causa = ?", [evento.id])
    return next((Evento(*linha) for linha in linhas.fetchall()), None)
def anotar(servico, evento, r):
    servico.banco.execute("INSERT INTO inbox VALUES (?, ?, ?)", [evento.id, r.id, r.corpo])

# uma outbox própria, que publica e apaga na mesma transação
def tratar(servico, fila, eventos):
    banco = servico.banco
    banco.executescript("CREATE TABLE IF NOT EXISTS outbox (id, corpo);")
    with transacao(banco):
        respostas = [responder(servico, evento) for evento in eventos]
        banco.executemany("INSERT INTO outbox VALUES (?, ?)", [(r.id, r.corpo) for r in respostas])
    with transacao(banco):
        fila.publicar([Evento(*linha) for linha in banco.execute("SELECT * FROM outbox")])
        banco.execute("DELETE FROM outbox")
    fila.ack(eventos)
"""


def arquivos(do_2pc, da_saga):
    """Devolve um parâmetro do pytest para cada trecho: o arquivo, a loja e o que esperar."""
    for base, loja, trechos in (BASE_DO_2PC, Loja2PC, do_2pc), (BASE_DA_SAGA, LojaSaga, da_saga):
        for trecho in trechos.strip().split("\n\n"):
            nome, _, esperado = trecho.splitlines()[0].removeprefix("# ").partition(": ")
            yield pytest.param(base + trecho, loja, esperado, id=nome)


def corrigir_texto(texto, loja, pasta):
    (pasta / "minha.py").write_text(texto, "utf-8")
    return corrigir(pasta / "minha.py", loja)


@pytest.mark.parametrize("texto, loja, esperado", list(arquivos(ENGANOS_DO_2PC, ENGANOS_DA_SAGA)))
def test_um_engano_e_reprovado(texto, loja, esperado, tmp_path):
    assert esperado in corrigir_texto(texto, loja, tmp_path)


@pytest.mark.longo
@pytest.mark.parametrize("texto, loja, _", list(arquivos(VARIANTES_DO_2PC, VARIANTES_DA_SAGA)))
def test_uma_variante_dos_livros_e_aprovada(texto, loja, _, tmp_path):
    assert corrigir_texto(texto, loja, tmp_path) == ""
