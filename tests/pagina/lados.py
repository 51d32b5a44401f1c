"""Um lado da página: uma história da simulação, com os passos, os cartões e os vereditos dela.

Nada aqui é narrado à mão. Este arquivo só dá nomes ao que o narrador registrou.
"""

import ast
import textwrap
from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from comum.opcoes import QuemCai
from comum.pasta import RAIZ
from comum.terminal import reais
from comum.veredito import unidades
from duas_fases.diagrama import COORDENADOR
from saga.coreografia import Evento
from simulacao import loja_2pc, loja_saga
from simulacao.casos import DE_UM_PEDIDO, DISPUTA
from simulacao.juiz import Desfecho
from simulacao.loja import LojaSimulada
from simulacao.narrador import Linha, Registro, Retrato, narrar, retratar
from simulacao.relato import dizer_as_contas

CENARIOS = {**DE_UM_PEDIDO, "disputa": DISPUTA}
ROTINA = ("recebe", "recebe-de-novo", "ack")
TITULOS: dict[Desfecho, str] = {
    "bem": "Terminou, e as contas fecham",
    "no-meio": "Parou no meio",
    "atrapalhou": "As contas fecham, mas um pedido prejudicou o outro",
    "errado": "Deu errado",
}
ESTADOS = {  # o de um pedido: como o cartão de Pedidos diz isso, e como o veredito diz
    "sem registro": ("nada", "O pedido de {} não ficou gravado"),
    "pendente": ("pendente", "{} espera, com o pedido pendente"),
    "concluido": ("concluído", "O pedido de {} foi concluído"),
    "cancelado": ("cancelado", "O pedido de {} foi cancelado"),
}

Json = dict[str, Any]


class Lado(NamedTuple):
    """Uma loja simulada, pronta para rodar. comandos: os que fazem o mesmo de verdade, se há."""

    titulo: str
    loja: LojaSimulada
    comandos: Sequence[str] = ()


def no_2pc(
    cenario: str, quem_cai: QuemCai | None = None, cair_em: int | None = None, titulo: str = "2PC"
) -> Lado:
    """Devolve o lado do monolito de verdade. quem_cai e cair_em: como --falha e --cair-em."""
    programa = "python monolito/app.py"
    comandos = [f"{programa} --limpar", f"{programa} --cenario {cenario}"]
    if quem_cai or cair_em:
        comandos[-1] += f" --falha {':'.join(quem_cai)}" if quem_cai else f" --cair-em {cair_em}"
        comandos.append(f"{programa} --recuperar")
    loja = loja_2pc.Loja2PC(loja_2pc.CODIGO_REAL, CENARIOS[cenario], quem_cai, cair_em)
    return Lado(titulo, loja, comandos)


def na_saga(cenario: str, quem_cai: QuemCai | None = None, pedidos_cai_apos: str = "") -> Lado:
    """Devolve o lado dos microsserviços de verdade. pedidos_cai_apos: o id de um evento."""
    programa = "python orquestracao.py"
    comandos = [f"{programa} --limpar", f"{programa} --cenario {cenario}"]
    if quem_cai:
        comandos[-1] += f" --falha {':'.join(quem_cai)}"
        comandos.append(f"(depois da queda, digite {quem_cai.quem})")
    loja = loja_saga.LojaSaga(loja_saga.CODIGO_REAL, CENARIOS[cenario], quem_cai, pedidos_cai_apos)
    return Lado("Saga", loja, [] if pedidos_cai_apos else comandos)


def visiveis(lado: Lado, com_rotina: bool = False) -> list[Registro]:
    """Roda a história. Sem com_rotina, `recebe` e `ack` só ganham uma linha em quem caiu."""
    registros = narrar(lado.loja)
    cairam = {registro.passo.de for registro in registros if registro.passo.tipo == "queda"}
    ficam: list[Registro] = []
    for registro in registros:
        if com_rotina or registro.passo.tipo not in ROTINA or registro.passo.de in cairam:
            ficam.append(registro)
        else:  # o efeito do passo que sai aparece no anterior
            ficam[-1] = ficam[-1]._replace(retrato=registro.retrato, desfecho=registro.desfecho)
    return ficam


class Desenhista:
    """Põe em palavras, um depois do outro, os registros de uma história desta loja."""

    def __init__(self, loja: LojaSimulada, registros: list[Registro]):
        self.loja = loja
        self.clientes = {id: novo["cliente"].capitalize() for id, novo in loja.pedidos.items()}
        self.tem_log = any(registro.passo.tipo == "pergunta" for registro in registros)
        self.fora_do_ar = ""
        self.compensaram: list[str] = []
        self.extratos: dict[tuple[str, str], list[str]] = {}  # {(raia, id): ["−2 livros"]}
        loja.recomecar(loja.plano, loja.observador)
        self.retrato = retratar(loja)

    def passo(self, registro: Registro) -> Json:
        """Avança para este registro e devolve o desenho do passo dele."""
        passo = registro.passo
        self.fora_do_ar = {"queda": passo.de, "reinicio": ""}.get(passo.tipo, self.fora_do_ar)
        self._lancar(passo.pedido, registro.retrato)
        if passo.tipo == "rollback":  # ao contrário de uma compensação, não deixa rastro
            self.extratos.clear()
        if passo.tipo == "compensacao":
            self.compensaram.append(passo.de.capitalize())
        self.retrato = registro.retrato
        texto = passo.texto
        trabalhou = passo.tipo in ("trabalho", "compensacao") and not passo.para
        if trabalhou and len(self.clientes) == 1:  # dois pedidos num lote dividiriam o COMMIT
            texto += " + COMMIT"
        if passo.nota and passo.tipo != "sim":  # o que um SIM trava está no cartão
            texto += f"{':' if passo.para else ''} {passo.nota}"
        varios = len(self.clientes) > 1 and passo.pedido
        return {
            "de": self.loja.raias.index(passo.de),
            "para": self.loja.raias.index(passo.para) if passo.para else None,
            "tipo": passo.tipo,
            "texto": self._com_nomes(texto),
            "cliente": list(self.clientes).index(passo.pedido) if varios else None,
        }

    def cartoes(self) -> Iterator[Json]:
        """Devolve como está cada raia. O que está vazio fica de fora."""
        for nome, raia in self.retrato.raias.items():
            cartao = {
                "guarda": [self._guarda(nome, id) for id in self.clientes],
                "detalhe": self._detalhe(nome),
                "trava": self._travado(nome),
                "fila": _tipos(raia.fila),
                "fora": nome == self.fora_do_ar,
            }
            yield {campo: valor for campo, valor in cartao.items() if valor}

    def veredito(self, desfecho: Desfecho) -> Json:
        """Diz, nas palavras da loja, quem pagou, quem espera e o que está travado."""
        sem_venda = desfecho == "bem" and not self.retrato.pacotes
        titulo = "Terminou sem venda, e as contas fecham" if sem_venda else TITULOS[desfecho]
        frases = [*self._o_que_houve(), *self._o_que_falta()]
        return {"tipo": desfecho, "titulo": titulo, "frases": frases}

    def _o_que_houve(self) -> Iterator[str]:
        for id, fim in self.retrato.raias["pedidos"].guarda.items():
            estado, dois_pontos, motivo = fim.partition(":")
            frase = ESTADOS[estado][1].format(self.clientes[id])
            yield f"{frase}{dois_pontos}{self._com_nomes(motivo)}."
        contas = dizer_as_contas(self.retrato)
        if self.compensaram:
            onde = " e em ".join(dict.fromkeys(self.compensaram))
            contas = f"Houve compensação em {onde}. Somando tudo, {contas[0].lower()}{contas[1:]}"
        yield contas

    def _o_que_falta(self) -> Iterator[str]:
        raias = self.retrato.raias
        em_duvida = [nome for nome, raia in raias.items() if raia.travas]
        if em_duvida:
            travas = [f"{self._travado(nome)} (em {nome.capitalize()})" for nome in em_duvida]
            yield f"Travas: {', '.join(travas)}."
        if any(self._guarda(COORDENADOR, id) for nome in em_duvida for id in raias[nome].travas):
            yield "A decisão está no log, e quem prometeu ainda vai cumprir."
        for nome, raia in raias.items():
            if raia.fila:
                fora = ", que está fora do ar" if nome == self.fora_do_ar else ""
                yield f"Na fila de {nome.capitalize()}{fora}: {_tipos(raia.fila)}."

    def _lancar(self, id: str, depois: Retrato) -> None:
        """Põe no extrato do pedido o que mudou na prateleira e no saldo."""
        if id not in self.loja.pedidos:
            return
        cliente, produto = self.loja.pedidos[id]["cliente"], self._produto(id)
        if saiu := depois.sairam.get(produto, 0) - self.retrato.sairam.get(produto, 0):
            quanto = unidades({"produto": produto, "quantidade": abs(saiu)})
            self.extratos.setdefault(("estoque", id), []).append(_com_sinal(saiu, quanto))
        if pago := depois.pagaram.get(cliente, 0) - self.retrato.pagaram.get(cliente, 0):
            quanto = reais(abs(pago))
            self.extratos.setdefault(("pagamentos", id), []).append(_com_sinal(pago, quanto))

    def _guarda(self, raia: str, id: str) -> list[str]:
        guarda = self.retrato.raias[raia].guarda[id]
        if raia == "pedidos":
            return [ESTADOS[guarda.partition(":")[0]][0]]
        if raia == COORDENADOR and guarda == "nada":
            return []
        if id in self.retrato.raias[raia].travas:
            return ["prometeu"]
        return list(self.extratos.get((raia, id), [guarda]))

    def _detalhe(self, raia: str) -> str:
        if raia == COORDENADOR and self.tem_log:
            return (
                "está no log"
                if any(self._guarda(raia, id) for id in self.clientes)
                else "log vazio"
            )
        if raia == "estoque":
            produto = self._produto("p-1")
            consulta = "SELECT inicial FROM produtos WHERE produto = ?"
            (inicial,) = self.loja.bancos[raia].execute(consulta, (produto,)).fetchone()
            return f"restam {inicial - self.retrato.sairam.get(produto, 0)}"
        return ""

    def _travado(self, raia: str) -> str:
        """Diz o que a raia trava, como "o saldo de Ana"."""
        travas = self.retrato.raias[raia].travas
        if raia == "estoque":
            return ", ".join(f"{produto}s" for (produto,) in travas.values())
        if len(travas) > 1 and raia != "pagamentos":
            return "os pedidos"
        o_que = "o saldo" if raia == "pagamentos" else "o pedido"
        return ", ".join(f"{o_que} de {self.clientes[id]}" for id in travas)

    def _produto(self, id: str) -> str:
        return self.loja.pedidos[id]["itens"][0]["produto"]

    def _com_nomes(self, texto: str) -> str:
        """A página chama um pedido pelo nome de quem o fez."""
        for id, cliente in self.clientes.items():
            texto = texto.replace(id, cliente)
        return texto


def _tipos(ids_de_eventos: list[str]) -> str:
    return ", ".join(Evento(id, corpo="").tipo for id in ids_de_eventos)


def _com_sinal(saiu: int, quanto: str) -> str:
    return f"{'−' if saiu > 0 else '+'}{quanto}"


@cache
def trecho(linha: Linha) -> Json:
    """Devolve a linha de código, com as vizinhas, o arquivo e o nome da função."""
    arquivo = Path(linha.arquivo).resolve()
    fonte = arquivo.read_text("utf-8")
    funcoes = [no for no in ast.walk(ast.parse(fonte)) if isinstance(no, ast.FunctionDef)]
    funcao = max((no for no in funcoes if no.lineno <= linha.numero), key=lambda no: no.lineno)
    primeira = max(linha.numero - 2, funcao.lineno)
    linhas = fonte.splitlines()[primeira - 1 : min(primeira + 4, funcao.end_lineno or 0)]
    return {
        "onde": f"{arquivo.relative_to(RAIZ).as_posix()}, em {funcao.name}",
        "atual": linha.numero,
        "linhas": list(enumerate(textwrap.dedent("\n".join(linhas)).split("\n"), primeira)),
    }
