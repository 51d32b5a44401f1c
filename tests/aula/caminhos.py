"""Importe isto primeiro, para que um programa desta pasta ache as duas lojas e a simulação."""

import sys
from pathlib import Path

RAIZ = Path(__file__).resolve().parents[2]
sys.path[1:1] = [str(RAIZ / pasta) for pasta in (".", "microsservicos", "monolito", "tests")]
