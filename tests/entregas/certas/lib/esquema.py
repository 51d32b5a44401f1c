# Auxiliar.
pronto = False


def criar(b):
    global pronto
    if not pronto:
        b.execute("CREATE TABLE IF NOT EXISTS inbox (k TEXT PRIMARY KEY, id TEXT, corpo TEXT)")
    pronto = True
