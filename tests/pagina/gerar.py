"""Refaz lado-a-lado.html: põe em modelo.html as histórias que a simulação conta das duas lojas.

Nada é narrado à mão. Cada passo, cada banco e cada linha de código vêm de uma execução.
"""

import ast
import json
import sys
import textwrap
from collections.abc import Iterator
from functools import cache
from itertools import zip_longest
from pathlib import Path
from typing import Any, NamedTuple

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
sys.path.insert(1, str(Path(__file__).resolve().parents[2] / "monolito"))
sys.path.insert(1, str(Path(__file__).resolve().parents[2] / "microsservicos"))

from simulacao.historia import LojaSimulada
from simulacao.registro import SINAL_DE_REINICIO, SINAL_DE_VEREDITO, EstadoDaRaia, Linha, Registro

from comum.opcoes import MOMENTOS, Queda
from comum.pasta import RAIZ
from comum.raias import SINAL_DE_QUEDA, TRACO_DE_VOLTA
from duas_fases.diagrama import COORDENADOR
from simulacao import loja_2pc, loja_saga
from simulacao.busca import Plano
from simulacao.casos import CENARIO
from simulacao.loja_2pc import Loja2PC
from simulacao.loja_saga import LojaSaga
from simulacao.relato import dizer_venda

PAGINA = Path(__file__).with_name("lado-a-lado.html")
MODELO = Path(__file__).with_name("modelo.html")
TIPOS = {
    SINAL_DE_QUEDA: "queda",
    SINAL_DE_REINICIO: "reinicio",
    SINAL_DE_VEREDITO: "veredito",
    TRACO_DE_VOLTA: "volta",
}  # sinal: classe
VIZINHAS = 2  # quantas linhas de código aparecem antes e depois da que deu o passo

Json = dict[str, Any]


class Escolha(NamedTuple):
    """Uma falha que o leitor pode escolher: a de --falha, a de --cair-em, ou nenhuma."""

    id: str  # como aparece no endereço da página
    texto: str
    queda: Queda | None = None
    cair_em: int | None = None


def gerar() -> str:
    """Devolve o texto da página."""
    pecas = Pecas()
    historias = [
        contar(cenario, escolha, pecas) for cenario in CENARIO for escolha in escolhas(cenario)
    ]
    dados: dict[str, list[Any]] = {
        "cenarios": [[nome, f"{dizer_venda(caso[0])} ({nome})"] for nome, caso in CENARIO.items()],
        "raias": [Loja2PC.raias, LojaSaga.raias],
        "historias": historias,
        "pecas": [json.loads(peca) for peca in pecas.numeros],
    }
    listas = [
        f'"{nome}":[\n' + ",\n".join(map(compactar, lista)) + "]" for nome, lista in dados.items()
    ]
    texto = "{" + ",\n".join(listas) + "}"  # um item em cada linha, para o `git diff`
    return MODELO.read_text("utf-8").replace("{{dados}}", texto.replace("<", "\\u003c"))


def escolhas(cenario: str) -> Iterator[Escolha]:
    """Devolve as falhas de um cenário: nenhuma, cada um em cada momento, e o coordenador."""
    yield Escolha("nenhuma", "ninguém cai")
    podem_cair = dict.fromkeys(LojaSaga.raias[1:] + Loja2PC.raias[2:])  # a porta da loja não cai
    for quem in podem_cair:
        for quando in MOMENTOS:
            texto = f"{quem.capitalize()} cai {quando.replace('-', ' ')}"
            yield Escolha(f"{quem}:{quando}", texto, queda=Queda(quem, quando))
    sem_falhas = Loja2PC(loja_2pc.CODIGO_REAL, CENARIO[cenario]).rodar(Plano())
    for passo, *_ in sem_falhas.narrar():
        if passo.numero:
            texto = f"o coordenador morre depois do passo {passo.numero} ({passo.texto})"
            yield Escolha(f"{COORDENADOR}:{passo.numero}", texto, cair_em=passo.numero)


def contar(cenario: str, escolha: Escolha, pecas: "Pecas") -> Json:
    """Devolve a mesma história nas duas lojas, com os comandos que a repetem de verdade."""
    caso, queda = CENARIO[cenario], escolha.queda
    lados, vereditos = [], []
    for loja, programa in [
        (Loja2PC(loja_2pc.CODIGO_REAL, caso, queda, escolha.cair_em), "monolito/app.py"),
        (LojaSaga(loja_saga.CODIGO_REAL, caso, queda), "orquestracao.py"),
    ]:
        no_comeco = pecas.guardar(em_cartoes(loja.estados(), caido=""))
        registros = loja.rodar(Plano()).narrar()
        lado = {"comeco": no_comeco, "passos": list(passos(registros, pecas))}
        lado |= comandos(loja, f"python {programa}", cenario, escolha, registros)
        lados.append(pecas.guardar(lado))
        vereditos.append(
            [n for n, r in enumerate(registros, 1) if r.passo.sinal == SINAL_DE_VEREDITO]
        )
    return {
        "cenario": cenario,
        "falha": escolha.id,
        "texto": escolha.texto,
        "lados": lados,
        "quadros": sincronizar(vereditos),
    }


def passos(registros: list[Registro], pecas: "Pecas") -> Iterator[int]:
    """Devolve o número da peça de cada passo."""
    caido = ""
    for passo, linha, estados in registros:
        caido = {SINAL_DE_QUEDA: passo.de, SINAL_DE_REINICIO: ""}.get(passo.sinal, caido)
        yield pecas.guardar(
            {
                "numero": passo.numero,
                "de": passo.de,
                "para": passo.para,
                "texto": passo.texto,
                "nota": passo.nota,
                "tipo": TIPOS.get(passo.sinal, "comum"),
                "estado": pecas.guardar(em_cartoes(estados, caido)),
                "codigo": pecas.guardar(trecho(linha) if linha else None),
            }
        )


def em_cartoes(estados: dict[str, EstadoDaRaia], caido: str) -> list[Json]:
    """Devolve o estado de cada raia, e se ela está fora do ar. O que está vazio fica de fora."""
    cartoes = [estado._asdict() | {"caiu": raia == caido} for raia, estado in estados.items()]
    return [{campo: valor for campo, valor in cartao.items() if valor} for cartao in cartoes]


def comandos(
    loja: LojaSimulada, programa: str, cenario: str, escolha: Escolha, registros: list[Registro]
) -> Json:
    """Devolve o comando que faz o mesmo de verdade, e o que digitar depois, se alguém caiu."""
    quem = escolha.id.partition(":")[0]
    comando = f"{programa} --cenario {cenario}"
    if not escolha.queda and not escolha.cair_em:
        return {"comando": comando, "depois": ""}
    if quem not in loja.raias:
        return {"comando": comando, "depois": f"Esta loja não tem {quem}, então ninguém cai."}
    comando += f" --cair-em {escolha.cair_em}" if escolha.cair_em else f" --falha {escolha.id}"
    if not any(registro.passo.sinal == SINAL_DE_QUEDA for registro in registros):
        depois = f"O pedido não chega a {quem.capitalize()}, então ninguém cai."
    elif isinstance(loja, Loja2PC):
        depois = f"Para voltar: {programa} --recuperar"
    else:
        depois = f"Para voltar, digite {quem}"
    return {"comando": comando, "depois": depois}


def sincronizar(vereditos: list[list[int]]) -> list[list[int]]:
    """Devolve quantos passos cada lado mostra a cada tecla. Quem chega antes espera no veredito.

    vereditos: para cada lado, os números dos passos que são vereditos. O último passo é um deles.
    """
    quadros = [[0 for _ in vereditos]]
    for proximos in zip_longest(*vereditos):
        metas = [meta or atual for meta, atual in zip(proximos, quadros[-1])]
        while True:
            quadro = [n + 1 if n + 1 < meta else n for n, meta in zip(quadros[-1], metas)]
            if quadro == quadros[-1]:
                break
            quadros.append(quadro)
        quadros.append(metas)
    return quadros


@cache
def trecho(linha: Linha) -> Json:
    """Devolve a linha de código, com as vizinhas, o arquivo e o nome da função."""
    arquivo = Path(linha.arquivo).resolve()
    fonte = arquivo.read_text("utf-8")
    funcoes = [no for no in ast.walk(ast.parse(fonte)) if isinstance(no, ast.FunctionDef)]
    funcao = max((no for no in funcoes if no.lineno <= linha.numero), key=lambda no: no.lineno)
    primeira = linha.numero - VIZINHAS
    linhas = fonte.splitlines()[primeira - 1 : linha.numero + VIZINHAS]
    return {
        "onde": f"{arquivo.relative_to(RAIZ).as_posix()}, em {funcao.name}",
        "atual": linha.numero,
        "linhas": list(enumerate(textwrap.dedent("\n".join(linhas)).split("\n"), primeira)),
    }


class Pecas:
    """Lados, passos, estados e trechos se repetem muito. Cada um entra na página uma vez só."""

    def __init__(self) -> None:
        self.numeros: dict[str, int] = {}  # {a peça, em JSON: a posição dela na lista}

    def guardar(self, peca: object) -> int:
        """Devolve o número da peça."""
        return self.numeros.setdefault(compactar(peca), len(self.numeros))


def compactar(valor: object) -> str:
    """Devolve o JSON, sem espaços."""
    return json.dumps(valor, ensure_ascii=False, separators=(",", ":"))


if __name__ == "__main__":
    PAGINA.write_bytes(gerar().encode())
    print(f"{PAGINA.name}: {PAGINA.stat().st_size // 1000} kB")
