"""Aplica ao projeto a resposta de um exercício. Por exemplo: `python .gabarito/resolver.py 4`."""

import re
import sys
from pathlib import Path

AQUI = Path(__file__).resolve().parent

resposta = (AQUI / f"{sys.argv[1]}.patch").read_text("utf-8")
escritos = {}
for pedaco in re.split("^--- .*\n", resposta, flags=re.M)[1:]:
    nome, *trechos = re.split("^@@.*\n", pedaco, flags=re.M)
    arquivo = AQUI.parent / nome.removeprefix("+++ b/").strip()
    texto = arquivo.read_text("utf-8") if arquivo.exists() else ""
    for trecho in trechos:
        linhas = trecho.splitlines(True)
        antes, depois = (
            "".join(linha[1:] for linha in linhas if linha[0] in sinais) for sinais in (" -", " +")
        )
        if antes not in texto:
            sys.exit(f"{arquivo} já foi alterado. Recomece numa cópia nova do projeto")
        texto = texto.replace(antes, depois, 1)
    escritos[arquivo] = texto
for arquivo, texto in escritos.items():
    arquivo.write_text(texto, "utf-8", newline="\n")
    print(f"mudei {arquivo}")
