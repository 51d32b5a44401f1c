"""Refaz lado-a-lado.html: junta modelo.html, estilo.css, script.js, os capítulos e as histórias."""

import html
import json
import re
import sys
from collections.abc import Iterator
from itertools import zip_longest
from pathlib import Path
from typing import Any

sys.path.insert(1, str(Path(__file__).resolve().parents[1] / "aula"))

import caminhos  # noqa: F401
import capitulos
from capitulos import Capitulo
from escolhas import escolhas
from lados import CENARIOS, Desenhista, Json, Lado, trecho, visiveis
from simulacao.loja_saga import LojaSaga
from simulacao.narrador import Registro
from simulacao.relato import dizer_pedido

AQUI = Path(__file__).resolve().parent
PAGINA = AQUI / "lado-a-lado.html"
A_VISTA = 8  # os passos que sempre cabem num diagrama; uma tecla nunca traz mais do que isso


class SemRepeticao:
    """Passos, cartões e trechos de código se repetem muito. Cada um entra na página uma vez só."""

    def __init__(self) -> None:
        self.numeros: dict[str, int] = {}  # {um valor, em JSON: a posição dele na lista}

    def guardar(self, valor: object) -> int:
        """Devolve o número que fica no lugar do valor."""
        return self.numeros.setdefault(compactar(valor), len(self.numeros))


def gerar() -> str:
    """Devolve o texto da página. Levanta ValueError se uma legenda não combina com a história."""
    valores = SemRepeticao()
    dados: dict[str, list[Any]] = {
        "capitulos": [montar_capitulo(capitulo, valores) for capitulo in capitulos.CAPITULOS],
        "cenarios": [montar_cenario(nome, valores) for nome in CENARIOS],
    }
    dados["valores"] = [json.loads(valor) for valor in valores.numeros]
    listas = [  # um item em cada linha, para o `git diff`
        f'"{nome}":[\n' + ",\n".join(map(compactar, lista)) + "]" for nome, lista in dados.items()
    ]
    partes = {
        "estilo": (AQUI / "estilo.css").read_text("utf-8"),
        "script": (AQUI / "script.js").read_text("utf-8"),
        "dados": ("{" + ",\n".join(listas) + "}").replace("<", "\\u003c"),
        **prosa_sem_historia(),
    }
    modelo = (AQUI / "modelo.html").read_text("utf-8")
    pagina = re.sub(r"\{\{(\w+)\}\}", lambda lacuna: partes[lacuna[1]], modelo)
    return pagina.replace("R$ ", "R$\u00a0")  # um espaço em que a linha não quebra


def prosa_sem_historia() -> dict[str, str]:
    """Devolve o HTML de cada lacuna do começo e do resumo."""
    setores = [f"<li><b>{nome}</b> {em_linha(faz)}</li>" for nome, faz in capitulos.SETORES.items()]
    cabecalho, *linhas = [list(map(em_linha, linha)) for linha in capitulos.COMPARACAO]
    tabela = ["<tr><td>{}</td><th>{}</th><th>{}</th></tr>".format(*cabecalho)]
    tabela += ["<tr><th>{}</th><td>{}</td><td>{}</td></tr>".format(*linha) for linha in linhas]
    return {
        "titulo": em_linha(capitulos.TITULO),
        "abertura": em_paragrafos(capitulos.ABERTURA),
        "setores": "\n".join(setores),
        "convite": em_paragrafos(capitulos.CONVITE),
        "titulo_do_resumo": em_linha(capitulos.TITULO_DO_RESUMO),
        "comparacao": "\n".join(tabela),
        "conselho": em_paragrafos(capitulos.CONSELHO),
        "explore": em_linha(capitulos.EXPLORE),
    }


def montar_capitulo(capitulo: Capitulo, valores: SemRepeticao) -> Json:
    """Devolve um capítulo, com as duas histórias e uma parada em cada legenda."""
    historias = [visiveis(lado, capitulo.com_rotina) for lado in capitulo.lados]
    return {
        "id": capitulo.id,
        "aba": capitulo.aba,
        "titulo": capitulo.titulo,
        "introducao": em_paragrafos(capitulo.introducao),
        "pergunta": capitulo.pergunta,
        "opcoes": capitulo.opcoes,
        "certa": capitulo.opcoes.index(capitulo.certa),
        "resposta": em_linha(capitulo.resposta),
        "lados": [montar_lado(*par, valores) for par in zip(capitulo.lados, historias)],
        "paradas": list(paradas_nas_legendas(capitulo, historias)),
        "legendas": [em_linha(legenda.texto) for legenda in capitulo.legendas],
    }


def paradas_nas_legendas(
    capitulo: Capitulo, historias: list[list[Registro]]
) -> Iterator[list[int]]:
    """Devolve, para cada legenda, quantos passos cada lado já mostra."""
    parada = [0, 0]
    for lados, quem, o_que, _ in capitulo.legendas:
        onde = f"capitulos.py, em {capitulo.id}, na legenda de {quem}, {o_que!r}"
        for lado in lados:
            for registro in historias[lado][parada[lado] :][:A_VISTA]:
                parada[lado] += 1
                if registro.passo.de == quem and registro.passo.texto.startswith(o_que):
                    break
                if registro.desfecho:
                    raise ValueError(f"{onde}: antes desse passo há um veredito sem legenda")
            else:
                raise ValueError(f"{onde}: esse passo não está entre os {A_VISTA} seguintes")
        yield list(parada)
    if parada != [len(historia) for historia in historias]:
        raise ValueError(f"capitulos.py, em {capitulo.id}: falta a legenda do último passo")


def montar_cenario(nome: str, valores: SemRepeticao) -> Json:
    """Devolve um pedido da escolha livre, com uma história para cada falha."""
    falhas = []
    for escolha in escolhas(nome):
        historias = [visiveis(lado) for lado in escolha.lados]
        falhas.append(
            {
                "id": escolha.id,
                "texto": escolha.texto,
                "lados": [montar_lado(*par, valores) for par in zip(escolha.lados, historias)],
                "paradas": list(paradas_nos_vereditos(historias)),
            }
        )
    quem_pede = ", e ".join(map(dizer_pedido, CENARIOS[nome].pedidos))
    return {"id": nome, "texto": f"{quem_pede} ({nome})", "falhas": falhas}


def paradas_nos_vereditos(historias: list[list[Registro]]) -> Iterator[list[int]]:
    """Os dois lados andam juntos, e quem chega antes a um veredito espera pelo outro."""
    vereditos = [[n for n, r in enumerate(historia, 1) if r.desfecho] for historia in historias]
    parada = [0, 0]
    for proximos in zip_longest(*vereditos):
        metas = [meta or passos for meta, passos in zip(proximos, parada)]
        while parada != metas:
            parada = [min(passos + A_VISTA, meta) for passos, meta in zip(parada, metas)]
            yield parada


def montar_lado(lado: Lado, registros: list[Registro], valores: SemRepeticao) -> Json:
    """Devolve um lado. Cada passo é [o desenho, o número, os cartões, o código, o veredito]."""
    desenhista = Desenhista(lado.loja, registros)

    def guardar_cartoes() -> int:
        return valores.guardar([valores.guardar(cartao) for cartao in desenhista.cartoes()])

    comeco = guardar_cartoes()
    # Uma recuperação numera os passos outra vez, e a página só mostra os números de antes dela.
    volta = next((n for n, r in enumerate(registros) if r.passo.tipo == "reinicio"), len(registros))
    passos = [
        [
            valores.guardar(desenhista.passo(registro)),
            registro.passo.numero if posicao < volta else 0,
            guardar_cartoes(),
            valores.guardar(registro.linha and trecho(registro.linha)),
            valores.guardar(registro.desfecho and desenhista.veredito(registro.desfecho)),
        ]
        for posicao, registro in enumerate(registros)
    ]
    return {
        "titulo": lado.titulo,
        "raias": valores.guardar([raia.capitalize() for raia in lado.loja.raias]),
        "comFilas": isinstance(lado.loja, LojaSaga),
        "clientes": list(desenhista.clientes.values()),
        "comandos": valores.guardar(lado.comandos),
        "comeco": comeco,
        "passos": passos,
    }


def em_linha(texto: str) -> str:
    """Devolve o HTML de um parágrafo de capitulos.py, sem o <p>."""
    seguro = html.escape(" ".join(texto.split()))
    return re.sub(r"\*\*(.+?)\*\*", r"<b>\1</b>", seguro)


def em_paragrafos(texto: str) -> str:
    """Devolve o HTML de um texto de capitulos.py."""
    return "\n".join(f"<p>{em_linha(paragrafo)}</p>" for paragrafo in re.split(r"\n\s*\n", texto))


def compactar(valor: object) -> str:
    """Devolve o JSON, sem espaços."""
    return json.dumps(valor, ensure_ascii=False, separators=(",", ":"))


if __name__ == "__main__":
    PAGINA.write_bytes(gerar().encode())
    print(f"{PAGINA.name}: {PAGINA.stat().st_size // 1000} kB")
