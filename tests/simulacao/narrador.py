"""Observa uma história e guarda cada passo: quem fez o quê, em que linha, e como a loja ficou.

A busca não precisa de nada disto. Só a história que vai ser contada é repetida com um narrador.
"""

import inspect
import traceback
from collections.abc import Iterator
from typing import Any, NamedTuple

from comum import banco
from comum.pasta import RAIZ
from comum.raias import Passo
from comum.veredito import partes_de, situacao
from duas_fases import falhas, revezamento
from duas_fases.diagrama import COORDENADOR
from simulacao.busca import Plano
from simulacao.juiz import Desfecho, desfecho
from simulacao.loja import FAZER_O_COMMIT, LojaSimulada, Observador

DAS_LOJAS = (str(RAIZ / "monolito"), str(RAIZ / "microsservicos"))
SO_REPASSAM = (banco.__file__, falhas.__file__, revezamento.__file__)  # nenhum passo é deles


class Linha(NamedTuple):
    """Uma linha de código."""

    arquivo: str
    numero: int


class Raia(NamedTuple):
    """Como está uma raia."""

    guarda: dict[str, str]  # {id: o que o banco dela tem desse pedido, como "2 livros"}
    travas: dict[str, list[str]]  # {id: o que ele trava}
    promessas: list[str]  # os ids dos pedidos
    fila: list[str]  # os ids dos eventos sem ack
    tabelas: dict[str, list[dict[str, Any]]]  # {nome: as linhas, cada uma {coluna: valor}}
    provisorio: bool  # se o banco dela está no meio de uma transação


class Retrato(NamedTuple):
    """Como está a loja."""

    raias: dict[str, Raia]
    sairam: dict[str, int]  # {produto: quantas unidades saíram da prateleira}
    pagaram: dict[str, int]  # {cliente: quantos centavos saíram do saldo}
    pacotes: int
    decididos: list[str]  # os ids dos pedidos que o log decide


class Registro(NamedTuple):
    """Um passo, a linha que o deu e a loja depois dele."""

    passo: Passo
    linha: Linha | None
    retrato: Retrato
    desfecho: Desfecho | None = None  # se a loja parou depois deste passo
    ia: str = ""  # numa morte do plano, o que o programa ia fazer


def narrar(loja: LojaSimulada, plano: Plano | None = None) -> list[Registro]:
    """Roda a história deste plano, ou a sem falhas, e devolve os registros dela."""
    narrador = Narrador(loja)
    loja.rodar(Plano(plano.falhas if plano else None), narrador)
    narrador.parar("errado" if loja.excecao or loja.engano else desfecho(loja, podem_esperar=False))
    return list(_marcar_avisos_sem_efeito(narrador.registros))


class Narrador(Observador):
    """Transforma o que acontece na loja em `registros`."""

    def __init__(self, loja: LojaSimulada):
        self.loja = loja
        self.registros: list[Registro] = []
        self.de_quem_pediu = {nivel for nivel, _ in traceback.walk_stack(inspect.currentframe())}
        self.esquecer_o_que_falta_gravar()

    def esquecer_o_que_falta_gravar(self) -> None:
        """Depois de uma gravação ou de uma morte, nada mais está à espera de um COMMIT."""
        self.por_gravar: list[tuple[Passo, Linha | None]] = []  # o trabalho de um serviço
        self.tabelas: dict[str, object] = {}  # {uma em que ele escreveu: o que ela tinha antes}
        self.pilha_da_escrita: list[Linha] = []  # as linhas que levaram à última escrita

    def ao_dar_um_passo(self, passo: Passo) -> None:
        """A linha de um SIM ou de um `feito` é a da última escrita do participante."""
        if passo.tipo == "recebe" and any(outro.passo == passo for outro in self.registros):
            passo = passo._replace(tipo="recebe-de-novo", texto=f"{passo.texto} de novo")
        da_escrita = self.pilha_da_escrita if passo.tipo in ("sim", "feito") else []
        self._registrar(passo, next(iter(da_escrita + self._pilha()), None))
        if passo.tipo in ("queda", "pergunta", "aviso"):
            self.esquecer_o_que_falta_gravar()

    def ao_agir(self, passo: Passo) -> None:
        """A linha é a primeira da função de negócio."""
        funcao = getattr(self.loja.ultima_funcao, "__code__", None)
        linha = Linha(funcao.co_filename, funcao.co_firstlineno) if funcao else None
        self.por_gravar.append((passo, linha))

    def ao_escrever(self, tabela: str) -> None:
        """Guarda onde e de que linha."""
        if do_servico := self.loja.bancos.get(self.loja.quem):
            if self.tabelas and not do_servico.escreveu:  # a transação anterior foi desfeita
                self.esquecer_o_que_falta_gravar()
            self.tabelas.setdefault(tabela, do_servico.linhas_de(tabela))
        self.pilha_da_escrita = self._pilha()

    def ao_gravar(self, em_transacao: bool) -> None:
        """O trabalho de um serviço só vira um passo agora. No 2PC, o passo é a resposta."""
        if self.loja.quem == COORDENADOR:
            return
        for passo, linha in self.por_gravar:
            self._registrar(passo, linha)
        linhas_de = self.loja.bancos[self.loja.quem].linhas_de
        mudaram = [tabela for tabela, antes in self.tabelas.items() if linhas_de(tabela) != antes]
        if mudaram and not self.por_gravar:
            texto = f"grava em {', '.join(mudaram)}"
            texto += "" if em_transacao else ", sem transação"
            self._registrar(Passo("", self.loja.quem, "trabalho", texto), None)
        self.esquecer_o_que_falta_gravar()

    def ao_morrer(self, ia: str) -> None:
        """Diz antes ou depois de que linha do código à prova a morte veio."""
        ultimo = self.registros[-1].passo if self.registros else None
        if ultimo and ultimo.tipo in ("pergunta", "aviso") and ia == FAZER_O_COMMIT:
            self.registros.pop()  # a mensagem não teve efeito, e dá no mesmo morrer antes dela
            ia = f"{ultimo.texto} em {ultimo.para.capitalize()}"
        pilha = self.pilha_da_escrita if ia == FAZER_O_COMMIT else self._pilha()
        linha = next((linha for linha in pilha if linha.arquivo == self.loja.codigo.arquivo), None)
        if not linha:
            quando = f"antes de {ia}"
        elif ia == FAZER_O_COMMIT:
            quando = f"depois da linha {linha.numero}, antes do COMMIT"
        else:
            quando = f"antes da linha {linha.numero}, que ia {ia}"
        self._registrar(Passo("", self.loja.quem, "queda", f"morre {quando}"), linha, ia)
        self.esquecer_o_que_falta_gravar()

    def ao_parar(self) -> None:
        """O último passo ganha um desfecho provisório."""
        self.parar(desfecho(self.loja, podem_esperar=True))

    def parar(self, como: Desfecho) -> None:
        """Põe o desfecho no último passo, se houve algum."""
        if self.registros:
            self.registros[-1] = self.registros[-1]._replace(desfecho=como)

    def _registrar(self, passo: Passo, linha: Linha | None, ia: str = "") -> None:
        self.registros.append(Registro(passo, linha, retratar(self.loja), ia=ia))

    def _pilha(self) -> list[Linha]:
        """Devolve as linhas das lojas e do código à prova, da chamada mais nova à mais velha."""
        linhas = []
        for nivel, numero in traceback.walk_stack(inspect.currentframe()):
            arquivo = nivel.f_code.co_filename
            da_loja = arquivo.startswith(DAS_LOJAS) and arquivo not in SO_REPASSAM
            if (da_loja or arquivo == self.loja.codigo.arquivo) and nivel not in self.de_quem_pediu:
                linhas.append(Linha(arquivo, numero))
        return linhas


def retratar(loja: LojaSimulada) -> Retrato:
    """Devolve como a loja está agora."""
    bancos, duvidas = loja.bancos, loja.duvidas()
    raias = {}
    for nome in loja.raias:
        promessas = [id for id, prometeram in duvidas.items() if nome in prometeram]
        provisorio = nome in bancos and bancos[nome].in_transaction
        tabelas = dict(_tabelas(bancos[nome])) if nome in bancos else {}
        raias[nome] = Raia(
            {}, loja.travas(nome), promessas, loja.na_fila(nome), tabelas, provisorio
        )
    for id in loja.pedidos:
        guardado = partes_de(bancos, id) | {"pedidos": situacao(bancos, id)}
        guardado[COORDENADOR] = "CONFIRMAR" if loja.no_log(id) else "nada"
        for nome, raia in raias.items():
            raia.guarda[id] = guardado.get(nome, "nada")
    sairam = "SELECT produto, inicial - quantidade AS n FROM produtos WHERE n <> 0"
    pagaram = "SELECT cliente, inicial - saldo AS n FROM clientes WHERE n <> 0"
    pacotes = "SELECT count(*) FROM envios WHERE situacao = 'despachado'"
    return Retrato(
        raias,
        dict(bancos["estoque"].execute(sairam)),
        dict(bancos["pagamentos"].execute(pagaram)),
        bancos["envio"].execute(pacotes).fetchone()[0],
        list(filter(loja.no_log, loja.pedidos)),
    )


def _tabelas(banco: banco.Banco) -> Iterator[tuple[str, list[dict[str, Any]]]]:
    for (nome,) in banco.execute("SELECT name FROM sqlite_master WHERE type = 'table'").fetchall():
        linhas = banco.execute(f'SELECT * FROM "{nome}"')
        colunas = [coluna for coluna, *_ in linhas.description]
        yield nome, [dict(zip(colunas, linha)) for linha in linhas]


def _marcar_avisos_sem_efeito(registros: list[Registro]) -> Iterator[Registro]:
    """Um confirmar ou um abortar só teve efeito se a promessa estava lá e, logo depois, sumiu."""
    for posicao, registro in enumerate(registros):
        passo = registro.passo
        if passo.tipo == "aviso":
            seguintes = registros[posicao + 1 :]
            depois = next((r for r in seguintes if r.passo.pedido in ("", passo.pedido)), registro)
            havia = passo.pedido in registro.retrato.raias[passo.para].promessas
            if not havia or passo.pedido in depois.retrato.raias[passo.para].promessas:
                registro = registro._replace(passo=passo._replace(texto=f"{passo.texto} (em vão)"))
        yield registro
