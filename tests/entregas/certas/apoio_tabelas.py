# Auxiliar.
PRONTO = []

def garantir(servico):
    if not PRONTO:
        servico.banco.execute("CREATE TABLE IF NOT EXISTS caixa (chave PRIMARY KEY, id, corpo, hora DEFAULT CURRENT_TIMESTAMP)")
        PRONTO.append(1)
