"""O texto e as histórias de lado-a-lado.html, para test_pagina.py e test_navegador.py."""

import json

from comum.pasta import RAIZ

PAGINA = (RAIZ / "microsservicos/curso/lado-a-lado.html").read_text("utf-8")
CAPITULOS = json.loads(PAGINA.partition('id="historias">')[2].partition("</script>")[0])
HISTORIAS = [
    (capitulo, lado, historia)
    for capitulo in CAPITULOS
    for lado, historia in capitulo.items()
    if lado.startswith(("commit", "2pc", "saga"))
]
