# Auxiliar.
def mostrar_passo(id):
    print(id)
