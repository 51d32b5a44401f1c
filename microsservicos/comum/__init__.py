"""O que as duas arquiteturas usam: o pedido, o SQLite, o terminal e o veredito."""

import sys

# Todo programa importa este pacote antes de avaliar um tipo que um Python antigo não entenderia.
if sys.version_info < (3, 10):  # noqa: UP036
    print(f"use o Python 3.10 ou mais novo: este é o {sys.version.split()[0]}", file=sys.stderr)
    sys.exit(2)
