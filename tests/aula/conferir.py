"""Confere um exercício: 2, 4, 5 ou 6. A última linha é sim ou não.

python tests/aula/conferir.py NÚMERO [RESPOSTA]
"""

import json
import shutil
import sqlite3
import subprocess
import sys
from importlib import import_module
from pathlib import Path
from unittest.mock import patch

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "microsservicos"))

from comum.banco import abrir
from degraus import ANA, contar
from comum.terminal import DADOS, RAIZ, dizer, recusar
from coreografia import EVENTOS, SERVICOS, Evento
from desistir import desistencia
from verificador.modelo_saga import EnsaioDaSaga, Fila
from servico import Servico, tabelas

MORTE, PROVA = DADOS / "morte", DADOS / "prova"  # as pastas do exercício 2 e dos dois últimos


def rodar(programa: str, *opcoes: str, dados: Path = PROVA) -> str:
    """Roda um programa e devolve o que ele diz."""
    return subprocess.run(
        [sys.executable, RAIZ / programa, *opcoes, "--dados", dados],
        stdout=subprocess.PIPE,
        encoding="utf-8",
    ).stdout


def matar() -> None:
    """Deixa em dados/morte o que sobra de uma morte em cada arquitetura."""
    shutil.rmtree(MORTE, ignore_errors=True)
    rodar("monolito/app.py", "--cair-em", "11", dados=MORTE)
    rodar("microsservicos/servico_pedidos.py", "--so-enviar", "--pedidos", "2", dados=MORTE)
    pedidos, estoque, pagamentos, *_ = [
        Servico(
            nome,
            import_module(f"servico_{nome}").OUVE,
            abrir(MORTE / "microsservicos" / f"{nome}.db", sql),
        )
        for nome, sql in tabelas().items()
    ]
    reservados = [estoque.responder(pedidos.anotada(id)) for id in ("p-1", "p-2")]
    pagamentos.responder(reservados[0])  # e morre antes de publicar


def com_desistencia(fila: Fila, eventos: list[Evento], publicar=Fila.publicar) -> None:
    """Faz o papel de Fila.publicar e, com cada pedido novo, publica a desistência dele."""
    publicar(fila, eventos + [desistencia(um) for um in eventos if um.tipo == "pedido.criado"])


def mesma_loja() -> bool:
    """Diz se as duas lojas, a partir do zero, terminam iguais com os quatro cenários."""
    for programa, *opcoes in (("monolito/app.py",), ("orquestracao.py", "--ate-concluir")):
        rodar(programa, "--limpar")
        rodar(programa, "--cenario", "todos", *opcoes)
    return rodar("monolito/app.py", "--estado") == rodar("orquestracao.py", "--estado")


# --- os exercícios; o texto de cada função diz o que ela confere ---


def quem_morreu(*resposta: str) -> bool:
    """o número da linha e o serviço"""
    return [palavra.lower() for palavra in resposta] == ["11", "pagamentos"]


def cancelar_a_caminho() -> bool:
    """o pedido termina dos dois jeitos, e nenhuma morte estraga nada"""
    if "pedido.desistido" not in EVENTOS:
        return False
    ensaio, fins = EnsaioDaSaga([ANA]), set()
    with patch.object(Fila, "publicar", com_desistencia):
        for historia in ensaio.procurar():
            if historia.quebrada:
                contar(ensaio, historia)
                return False
            if historia.parada:
                ((*_, estado, motivo),) = json.loads(historia.estado.bancos[0])["pedidos"]
                fins.add(motivo or estado)
    return fins == {"concluido", "o cliente desistiu"}


def quinto_servico() -> bool:
    """a saga termina como a 2PC, e só o pedido concluido deu pontos"""
    return (
        "fidelidade" in SERVICOS
        and mesma_loja()
        and [("p-1", "ana", 100)]
        == sqlite3.connect(PROVA / "microsservicos" / "fidelidade.db")
        .execute("SELECT * FROM pontos")
        .fetchall()
    )


def com_quem_mande() -> bool:
    """a saga termina como a 2PC, e os outros só falam com o orquestrador"""
    return mesma_loja() and all(
        ouvem == ["orquestrador"]
        for quem, ouvem in EVENTOS.values()
        if quem in ("estoque", "pagamentos", "envio")
    )


def main() -> int:
    """Devolve o status de saída."""
    exercicios = {
        "2": quem_morreu,
        "4": cancelar_a_caminho,
        "5": quinto_servico,
        "6": com_quem_mande,
    }
    numero, *resposta = sys.argv[1:] or [""]
    confere = exercicios.get(numero) or recusar(__doc__)
    if sys.argv[1:] == ["2"]:
        matar()
        dizer("pronto: investigue dados/morte")
        return 0
    certo = confere(*resposta)
    dizer("sim" if certo else f"não. O que conferi: {confere.__doc__}")
    return 0 if certo else 1


if __name__ == "__main__":
    sys.exit(main())
