"""Abre uma página no Chromium, sem janela. Como programa, refaz a imagem que abre o README."""

import subprocess
import tempfile
from pathlib import Path

AQUI = Path(__file__).resolve().parent
DA_IMAGEM = "#cenario=sucesso&falha=pagamentos:antes-de-responder&passo=11"


def chromium(endereco: str, *opcoes: str) -> str:
    """Roda o Chromium do PATH e devolve o que ele escreve. opcoes: como --dump-dom."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as perfil:
        comando = ["chromium", "--headless", "--disable-gpu", "--disable-background-networking"]
        comando += ["--no-sandbox", f"--user-data-dir={perfil}"]  # o root não tem sandbox
        return subprocess.check_output(
            [*comando, *opcoes, endereco], encoding="utf-8", stderr=subprocess.DEVNULL, timeout=120
        )


if __name__ == "__main__":
    pagina = (AQUI / "lado-a-lado.html").as_uri() + DA_IMAGEM
    chromium(pagina, "--window-size=1366,768", f"--screenshot={AQUI / 'lado-a-lado.png'}")
