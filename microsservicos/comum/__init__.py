"""O que as duas lojas usam. Nenhum protocolo está aqui, então leia só o que precisar:

pedido.py     o que é um pedido
banco.py      `transacao`: grava tudo ou não grava nada
veredito.py   o que a loja garante, conferido nos bancos
partes.py     o que cada banco guarda de um pedido; é ali que um serviço novo entra no veredito
estado.py     mostra os pedidos e os bancos, sem julgar
pasta.py, opcoes.py, raias.py, terminal.py   os arquivos, a linha de comando e a tela
"""

import sys

# Todo programa importa este pacote antes de avaliar um tipo que um Python antigo não entenderia.
if sys.version_info < (3, 10):  # noqa: UP036
    print(f"use o Python 3.10 ou mais novo: este é o {sys.version.split()[0]}", file=sys.stderr)
    sys.exit(2)
