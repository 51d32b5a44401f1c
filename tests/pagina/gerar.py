"""Refaz lado-a-lado.html: junta modelo.html, estilo.css, script.js, os capítulos e as histórias.

Uma história passa por estes arquivos, nesta ordem:

    capitulos.py, escolhas.py   a prosa de cada capítulo, e as falhas da escolha livre
    lados.py                    a loja simulada de cada lado
    palco.py                    uma cena para cada passo, feita das peças de pecas.py:
                                mensagens.py em cima, bancos.py embaixo e placar.py no pé
    script.js, estilo.css       mostram as cenas
"""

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
from capitulos import AMBOS, VEREDITO, Capitulo
from escolhas import escolhas
from lados import CENARIOS
from palco import Palco
from pecas import Peca, peca
from simulacao.relato import dizer_pedido

AQUI = Path(__file__).resolve().parent
PAGINA = AQUI / "lado-a-lado.html"
POR_TECLA = 8  # na escolha livre, quantos passos uma tecla toca, no máximo
ACENDE = re.compile(r"\[(.+?)\]\(([\w.-]+)\)")  # [um trecho](o nome de uma peça)
SETOR = """<div><div class="programa"><b>{}</b><span class="marca">{}</span></div>
<div class="banco"><div class="tampa">banco</div>&nbsp;</div></div>"""

Json = dict[str, Any]


class SemRepeticao:
    """Peças, cenas e textos se repetem muito. Cada valor entra na página uma vez só.

    Numa lista ou num dicionário, fica só a posição de cada filho, que vem antes dele.
    """

    def __init__(self) -> None:
        self.posicoes: dict[str, int] = {}  # {um valor, em JSON: a posição dele}
        self.pecas: dict[Peca, int] = {}  # só para não percorrer a mesma peça outra vez

    def guardar(self, valor: object) -> int:
        """Devolve a posição do valor."""
        if not isinstance(valor, Peca):
            return self._guardar(valor)
        if valor not in self.pecas:
            molde = valor.classes, valor.raia, valor.lugar  # muitas peças só mudam nos filhos
            self.pecas[valor] = self._guardar([molde, *valor.filhos])
        return self.pecas[valor]

    def _guardar(self, valor: object) -> int:
        if isinstance(valor, dict):
            valor = {chave: self.guardar(filho) for chave, filho in valor.items()}
        elif isinstance(valor, (list, tuple)):
            valor = [self.guardar(filho) for filho in valor]
        texto = json.dumps(valor, ensure_ascii=False, separators=(",", ":"))
        return self.posicoes.setdefault(texto, len(self.posicoes))


def gerar() -> str:
    """Devolve o texto da página. Levanta ValueError se uma legenda não combina com a história."""
    valores = SemRepeticao()
    valores.guardar(
        {
            "capitulos": [montar_capitulo(capitulo) for capitulo in capitulos.CAPITULOS],
            "cenarios": [montar_cenario(nome) for nome in CENARIOS],
        }
    )
    partes = {
        "estilo": (AQUI / "estilo.css").read_text("utf-8"),
        "script": (AQUI / "script.js").read_text("utf-8"),
        "dados": f"[{','.join(valores.posicoes)}]".replace("</", "<\\/"),
        **prosa_sem_historia(),
    }
    modelo = (AQUI / "modelo.html").read_text("utf-8")
    pagina = re.sub(r"\{\{(\w+)\}\}", lambda lacuna: partes[lacuna[1]], modelo)
    return pagina.replace("R$ ", "R$\u00a0")  # um espaço em que a linha não quebra


def prosa_sem_historia() -> dict[str, str]:
    """Devolve o HTML de cada lacuna do começo e do resumo."""
    setores = [SETOR.format(nome, em_linha(faz)) for nome, faz in capitulos.SETORES.items()]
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


def montar_capitulo(capitulo: Capitulo) -> Json:
    """Devolve um capítulo, com as duas histórias e uma parada em cada legenda."""
    palcos = [Palco(lado, capitulo.com_anotacoes) for lado in capitulo.lados]
    paradas = list(paradas_nas_legendas(capitulo, palcos))
    fim, da_resposta = paradas[-1]["passos"], paradas[capitulo.cena_da_resposta]["passos"]
    onde = f"capitulos.py, no fim de {capitulo.id}"
    if not all(palco.registros[passos - 1].desfecho for palco, passos in zip(palcos, fim)):
        raise ValueError(f"{onde}: falta a legenda que leva a um veredito")
    conferir_as_pecas(capitulo.resposta, palcos, da_resposta, AMBOS, onde)
    return {
        "id": capitulo.id,
        "aba": capitulo.aba,
        "titulo": capitulo.titulo,
        "introducao": em_paragrafos(capitulo.introducao),
        "pergunta": capitulo.pergunta,
        "opcoes": capitulo.opcoes,
        "certa": capitulo.opcoes.index(capitulo.certa),
        "resposta": em_linha(capitulo.resposta),
        "passosDaResposta": da_resposta,
        "saibaMais": em_paragrafos(capitulo.saiba_mais),
        "lados": [montar_lado(palco, passos) for palco, passos in zip(palcos, fim)],
        "paradas": paradas,
    }


def paradas_nas_legendas(capitulo: Capitulo, palcos: list[Palco]) -> Iterator[Json]:
    """Devolve, para cada legenda, o texto, os lados de que ela fala e os passos já dados."""
    passos = [0, 0]
    for lados, quem, o_que, texto in capitulo.legendas:
        onde = f"capitulos.py, em {capitulo.id}, na legenda de {quem}, {o_que!r}"
        for lado in lados:
            for registro in palcos[lado].registros[passos[lado] :]:
                passos[lado] += 1
                if registro.passo.de == quem and registro.passo.texto.startswith(o_que):
                    break
                if registro.desfecho and (quem, o_que) == VEREDITO:
                    break
                if registro.desfecho:
                    raise ValueError(f"{onde}: esse passo não vem antes do próximo veredito")
            else:
                raise ValueError(f"{onde}: a história já acabou")
        conferir_as_pecas(texto, palcos, passos, lados, onde)
        yield {"passos": list(passos), "lados": lados, "legenda": em_linha(texto)}


def conferir_as_pecas(
    texto: str, palcos: list[Palco], passos: list[int], lados: list[int], onde: str
) -> None:
    """Levanta ValueError se o texto acende uma peça que não está em nenhum destes lados."""
    cenas = [palcos[lado].cenas[passos[lado]] for lado in lados]
    nomes = {nome for cena in cenas for nome in peca("", cena.palco, cena.placar).nomes()}
    for _, nome in ACENDE.findall(" ".join(texto.split())):
        if nome not in nomes:
            raise ValueError(f"{onde}: a peça {nome} não está no palco")


def montar_cenario(nome: str) -> Json:
    """Devolve um pedido da escolha livre, com uma história para cada falha."""
    falhas = []
    for escolha in escolhas(nome):
        palcos = [Palco(lado, com_anotacoes=escolha.id != "nenhuma") for lado in escolha.lados]
        falhas.append(
            {
                "id": escolha.id,
                "texto": escolha.texto,
                "lados": [montar_lado(palco, len(palco.registros)) for palco in palcos],
                "paradas": list(paradas_nos_vereditos(palcos)),
            }
        )
    quem_pede = ", e ".join(map(dizer_pedido, CENARIOS[nome].pedidos))
    return {"id": nome, "texto": f"{quem_pede} ({nome})", "falhas": falhas}


def paradas_nos_vereditos(palcos: list[Palco]) -> Iterator[Json]:
    """Os dois lados andam juntos, e quem chega antes a um veredito espera pelo outro."""
    vereditos = [[n for n, r in enumerate(palco.registros, 1) if r.desfecho] for palco in palcos]
    parada = [0, 0]
    for proximos in zip_longest(*vereditos):
        metas = [meta or passos for meta, passos in zip(proximos, parada)]
        while parada != metas:
            parada = [min(passos + POR_TECLA, meta) for passos, meta in zip(parada, metas)]
            yield {"passos": parada, "legenda": legenda_livre(palcos, parada)}


def legenda_livre(palcos: list[Palco], passos: list[int]) -> str:
    """Devolve a legenda de uma parada da escolha livre. Sem uma, a página diz o último passo."""
    desfechos = [palco.registros[n - 1].desfecho for palco, n in zip(palcos, passos)]
    if passos == [len(palco.registros) for palco in palcos]:
        return em_linha(capitulos.NO_FIM)
    return em_linha(capitulos.NO_MEIO) if all(desfechos) and "no-meio" in desfechos else ""


def montar_lado(palco: Palco, passos: int) -> Json:
    """Devolve um lado, com as cenas até este passo."""
    return {
        "titulo": palco.lado.titulo,
        "cabecalho": palco.cabecalho(),
        "comandos": palco.lado.comandos,
        "cenas": palco.cenas[: passos + 1],
    }


def em_linha(texto: str) -> str:
    """Devolve o HTML de um parágrafo de capitulos.py, sem o <p>."""
    seguro = html.escape(" ".join(texto.split()))
    com_pecas = ACENDE.sub(r'<mark data-peca="\2">\1</mark>', seguro)
    return re.sub(r"\*\*(.+?)\*\*", r"<b>\1</b>", com_pecas)


def em_paragrafos(texto: str) -> str:
    """Devolve o HTML de um texto de capitulos.py."""
    return "\n".join(f"<p>{em_linha(paragrafo)}</p>" for paragrafo in re.split(r"\n\s*\n", texto))


if __name__ == "__main__":
    PAGINA.write_bytes(gerar().encode())
    print(f"{PAGINA.name}: {PAGINA.stat().st_size // 1000} kB")
