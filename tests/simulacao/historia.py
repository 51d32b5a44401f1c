"""O que as duas lojas simuladas têm em comum: morrer, anotar os passos e julgar o fim."""

import inspect
import sqlite3
import traceback
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any, NamedTuple, NoReturn

from comum.pasta import Esquemas
from comum.raias import QUEDA, Passo
from comum.veredito import Duvidas, julgar, situacao
from simulacao.banco import BancoSimulado
from simulacao.busca import Falha, Plano, explorar
from simulacao.casos import Caso

RETORNO, VEREDITO = "▲", "="  # os sinais de mais dois tipos de passo
MAX_EFEITOS = 1000  # uma história que passa disto anda em círculos
BASTIDORES = ("banco.py", "contextlib.py", "falhas.py")  # quem chama daqui só repassa a chamada


class Morte(BaseException):
    """O `kill -9`. Não é uma Exception, para que nenhum `except Exception` a segure."""


class Defeito(BaseException):
    """O código fez algo que já basta para reprová-lo. O texto diz o quê."""


class Codigo(NamedTuple):
    """O protocolo que está à prova, e o arquivo dele, cujas linhas a história cita."""

    arquivo: str
    carregar: Callable[[], Any]  # devolve as funções dele, a cada vez que um programa começa


class Linha(NamedTuple):
    """Uma linha de código."""

    arquivo: str
    numero: int


class Registro(NamedTuple):
    """Um passo de uma história, e como a loja ficou depois dele."""

    passo: Passo
    linha: Linha | None  # a que deu o passo
    presos: dict[str, list[str]]  # {raia: o que ela trava, no 2PC, ou tem na fila, na saga}
    retrato: Any  # o que a função `retratar`, de `Historia.narrar`, viu


class Historia(NamedTuple):
    """O resultado de uma loja com um plano. erro: o que deu errado, ou "" se nada deu."""

    loja: "LojaSimulada"
    plano: Plano
    erro: str

    def narrar(self, retratar: Callable[[], Any] = lambda: None) -> list[Registro]:
        """Repete a história, agora anotando os passos. Os bancos da loja ficam como no fim dela."""
        self.loja.rodar(Plano(self.plano.falhas), retratar)
        return self.loja.registros


class LojaSimulada(ABC):
    """Uma loja com um caso, pronta para contar quantas histórias a busca pedir."""

    raias: list[str]

    def __init__(self, codigo: Codigo, caso: Caso, esquemas: Esquemas):
        self.codigo = codigo
        self.caso = {f"p-{numero}": venda for numero, venda in enumerate(caso, 1)}
        self.bancos = {nome: self.criar_banco(sql) for nome, sql in esquemas.items()}
        self.quem = ""  # a raia do programa que está rodando

    def criar_banco(self, sql: str) -> BancoSimulado:
        """Devolve um banco em que toda gravação é um ponto de morte."""
        return BancoSimulado(sql, self._ao_escrever, self.talvez_morrer, self.depois_de_gravar)

    def rodar(self, plano: Plano, retratar: Callable[[], Any] | None = None) -> Historia:
        """Conta uma história do começo ao fim. Só anota os passos se recebe `retratar`."""
        self.plano = plano
        self.retratar = retratar
        self.registros: list[Registro] = []
        self.escritas: list[Linha | None] = []  # quem escreveu nos bancos desde o último passo
        self.efeitos = 0
        self.morto = False
        for banco in self.bancos.values():
            banco.recomecar()
        try:
            self.trabalhar()
            erro = self.conferir()
        except (Defeito, Exception, SystemExit) as excecao:
            erro = self._explicar(excecao)
        return Historia(self, plano, erro)

    # --- o que cada loja faz do seu jeito ---

    @abstractmethod
    def trabalhar(self) -> None:
        """Roda os programas, e reinicia quem morre, até ninguém ter mais o que fazer."""

    @abstractmethod
    def bancos_do_programa(self) -> Iterable[BancoSimulado]:
        """Devolve os bancos do programa que está rodando."""

    @abstractmethod
    def presos(self) -> dict[str, list[str]]:
        """Devolve {raia: o que ela trava ou tem na fila}."""

    def duvidas(self) -> Duvidas:
        """Devolve {id: quem tem uma promessa dele}. Só o 2PC tem promessas."""
        return {}

    def depois_de_gravar(self) -> None:  # noqa: B027
        """É chamado depois de cada gravação. Só a saga faz dela um passo."""

    # --- morrer ---

    def contar_efeito(self) -> None:
        """Vem antes de tudo o que um programa faz. Um morto não faz nada, nem num `finally`."""
        if self.morto:
            raise Morte
        self.efeitos += 1
        if self.efeitos > MAX_EFEITOS:
            raise Defeito("A história não termina, porque o código repete os mesmos passos.")

    def talvez_morrer(self, o_que: str) -> None:
        """É um ponto de morte. o_que: o que o programa ia fazer, como "publicar"."""
        self.contar_efeito()
        falha = self.plano.agora(Falha.MORTE, *self._energia())
        if falha:
            linha = self.linha_do_codigo(pilha())
            quando = f"antes da linha {linha.numero} {o_que}" if linha else f"antes de {o_que}"
            self._morrer_de(falha, quando, linha)

    def talvez_faltar_energia(self) -> None:
        """É um ponto depois do trabalho, em que só uma queda de energia ainda muda algo."""
        self.contar_efeito()
        if self.plano.agora(*self._energia()):
            self._morrer_de(Falha.ENERGIA, "depois do trabalho")

    def _energia(self) -> list[Falha]:
        tem_o_que_perder = any(banco.tem_o_que_perder for banco in self.bancos_do_programa())
        return [Falha.ENERGIA] if tem_o_que_perder else []

    def _morrer_de(self, falha: Falha, quando: str, linha: Linha | None = None) -> NoReturn:
        for banco in self.bancos_do_programa():
            banco.desconectar()
            if falha is Falha.ENERGIA:
                banco.cortar_energia()
        causa = "falta energia" if falha is Falha.ENERGIA else "morre"
        self.morrer(Passo("", self.quem, f"{causa} {quando}", sinal=QUEDA), linha)

    def morrer(self, passo: Passo, linha: Linha | None = None) -> NoReturn:
        """Mata o programa que está rodando e anota o passo que conta isso."""
        self.anotar(passo, linha)
        self.morto = True
        raise Morte

    def enterrar(self) -> None:
        """Depois que um programa acaba, desfaz o que ele deixou pela metade."""
        self.morto = False
        for banco in self.bancos_do_programa():
            banco.desconectar()

    # --- anotar ---

    def anotar(self, passo: Passo, linha: Linha | None = None) -> None:
        """Anota um passo. linha: a que o deu, se não é a de quem chamou."""
        self.contar_efeito()
        if self.retratar:
            if not passo.pedido and self.registros:  # é sobre o mesmo pedido do passo anterior
                passo = passo._replace(pedido=self.registros[-1].passo.pedido)
            linha = linha or quem_chamou()
            self.registros.append(Registro(passo, linha, self.presos(), self.retratar()))
            self.escritas = []

    def anotar_veredito(self, podem_esperar: bool) -> None:
        """Anota o que o veredito diz neste instante e, na nota, como estão os pedidos."""
        if self.retratar:
            veredito = julgar(self.bancos, self.duvidas(), podem_esperar)
            fins = "; ".join(f"{id} {situacao(self.bancos, id)}" for id in self.caso)
            self.anotar(Passo("", "", veredito.texto, sinal=VEREDITO, nota=fins))

    def _ao_escrever(self) -> None:
        if self.retratar:
            self.escritas.append(quem_chamou())

    def linha_do_codigo(self, linhas: Iterable[Linha]) -> Linha | None:
        """Devolve a primeira destas linhas que é do código à prova."""
        return next((linha for linha in linhas if linha.arquivo == self.codigo.arquivo), None)

    # --- julgar ---

    def conferir(self) -> str:
        """Devolve o que deu errado, ou "". Sem falhas, cada pedido também tem de ter o seu fim."""
        self.anotar_veredito(podem_esperar=False)
        veredito = julgar(self.bancos, self.duvidas(), podem_esperar=False)
        if not veredito.tudo_certo:
            return veredito.texto.splitlines()[0]
        for id, venda in self.caso.items():
            if not self.plano.falhas and not situacao(self.bancos, id).startswith(venda.fim):
                return f"Nada falhou, então {id} deveria ter ficado {venda.fim}."
        return ""

    def _explicar(self, excecao: BaseException) -> str:
        self.enterrar()
        self.efeitos = 0
        niveis = reversed(list(traceback.walk_tb(excecao.__traceback__)))
        linha = self.linha_do_codigo(Linha(nivel.f_code.co_filename, n) for nivel, n in niveis)
        onde = f"erro na linha {linha.numero}" if linha else "erro"
        self.anotar(Passo("", self.quem, onde, sinal=QUEDA))
        if isinstance(excecao, Defeito):
            return str(excecao)
        if isinstance(excecao, sqlite3.IntegrityError):
            return f"O mesmo trabalho ia ser feito duas vezes, e o banco recusou ({excecao})."
        return f"O programa parou com {type(excecao).__name__}: {excecao}"


def pilha() -> list[Linha]:
    """Devolve as linhas da pilha de chamadas, da mais recente até o começo da história."""
    linhas = []
    for nivel, numero in traceback.walk_stack(inspect.currentframe()):
        if nivel.f_code is LojaSimulada.rodar.__code__:
            break
        linhas.append(Linha(nivel.f_code.co_filename, numero))
    return linhas


def quem_chamou() -> Linha | None:
    """Devolve a linha do código da loja que chamou a simulação, ou None se não foi ele."""
    for linha in pilha():
        arquivo = Path(linha.arquivo)
        if arquivo.parent != Path(__file__).parent and arquivo.name not in BASTIDORES:
            return linha
    return None


def historias(lojas: Iterable[LojaSimulada], **limites: Any) -> Iterator[Historia]:
    """Devolve todas as histórias destas lojas. limites: os de `explorar`."""
    return explorar([loja.rodar for loja in lojas], **limites)


def contraexemplo(lojas: Iterable[LojaSimulada], **limites: Any) -> Historia | None:
    """Devolve a história que dá errado com menos falhas, ou None se todas dão certo."""
    return next((historia for historia in historias(lojas, **limites) if historia.erro), None)
