"""Importar este módulo deixa um programa da aula achar as duas arquiteturas e o verificador."""

import sys
from pathlib import Path

RAIZ = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(RAIZ / pasta) for pasta in ("microsservicos", "monolito", "tests")]
