"""O que as duas lojas simuladas têm em comum: morrer, registrar os passos e julgar o fim."""

import sqlite3
import traceback
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple, NoReturn

from comum.pasta import Esquemas
from comum.raias import SINAL_DE_QUEDA, Passo
from comum.veredito import Duvidas, julgar, situacao
from simulacao.banco import BancoSimulado
from simulacao.busca import Falha, Plano, explorar
from simulacao.casos import Caso
from simulacao.registro import (
    SINAL_DE_REINICIO,
    SINAL_DE_VEREDITO,
    EstadoDaRaia,
    Linha,
    Registro,
    estados_dos_bancos,
    pilha,
    quem_chamou,
)

MAX_EFEITOS = 1000  # uma história que passa disto anda em círculos


class Morte(BaseException):
    """O `kill -9`. Não é uma Exception, para que nenhum `except Exception` a segure."""


class Defeito(BaseException):
    """O código fez algo que já basta para reprová-lo. O texto diz o quê."""


class Codigo(NamedTuple):
    """O protocolo que está à prova, e o arquivo dele, cujas linhas a história cita."""

    arquivo: str
    carregar: Callable[[], Any]  # devolve as funções dele, a cada vez que um programa começa


class Historia(NamedTuple):
    """O resultado de uma loja com um plano. erro: o que deu errado, ou "" se nada deu."""

    loja: "LojaSimulada"
    plano: Plano
    erro: str

    def narrar(self) -> list[Registro]:
        """Repete a história, agora com registros. Os bancos da loja ficam como no fim dela."""
        self.loja.rodar(Plano(self.plano.falhas), narrando=True)
        return self.loja.registros


class LojaSimulada(ABC):
    """Uma loja com um caso, pronta para contar quantas histórias a busca pedir."""

    raias: list[str]
    quem: str  # a raia do programa que está rodando

    # `rodar` começa cada história com estes do zero:
    plano: Plano
    morto: bool  # se o programa que está rodando já morreu
    efeitos: int  # quantas coisas os programas já fizeram
    narrando: bool  # se os passos viram registros
    registros: list[Registro]
    escritas: list[Linha | None]  # quem escreveu nos bancos desde o último registro

    def __init__(self, codigo: Codigo, caso: Caso, esquemas: Esquemas):
        self.codigo = codigo
        self.caso = {venda.pedido.get("id", f"p-{n}"): venda for n, venda in enumerate(caso, 1)}
        self.bancos = {nome: self.criar_banco(sql) for nome, sql in esquemas.items()}

    def criar_banco(self, sql: str) -> BancoSimulado:
        """Devolve um banco em que toda gravação é um ponto de morte."""
        return BancoSimulado(sql, self._ao_escrever, self.talvez_morrer, self.depois_de_gravar)

    def rodar(self, plano: Plano, narrando: bool = False) -> Historia:
        """Conta uma história do começo ao fim."""
        self.plano = plano
        self.narrando = narrando
        self.registros = []
        self.escritas = []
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

    def estados(self) -> dict[str, EstadoDaRaia]:
        """Devolve {raia: como ela está}. Cada loja acrescenta as suas travas ou as suas filas."""
        (id, venda), *_ = self.caso.items()
        return estados_dos_bancos(self.bancos, id, venda.pedido)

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

    def talvez_morrer(self, dentro_da_linha: str = "") -> None:
        """É um ponto de morte, antes da linha que chamou ou de uma parte dela, como "do COMMIT"."""
        self.contar_efeito()
        falha = self.plano.agora(Falha.MORTE, *self._energia())
        if falha:
            linha = self.linha_do_codigo(pilha())
            antes = f"antes {dentro_da_linha}".strip()
            quando = f"{antes} da linha {linha.numero}" if linha else "no meio do trabalho"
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
        self.morrer(Passo("", self.quem, f"{causa} {quando}", sinal=SINAL_DE_QUEDA), linha)

    def morrer(self, passo: Passo, linha: Linha | None = None) -> NoReturn:
        """Mata o programa que está rodando e registra o passo que conta isso."""
        self.registrar_passo(passo, linha)
        self.morto = True
        raise Morte

    def enterrar(self) -> None:
        """Depois que um programa acaba, desfaz o que ele deixou pela metade."""
        self.morto = False
        for banco in self.bancos_do_programa():
            banco.desconectar()

    # --- registrar ---

    def registrar_passo(self, passo: Passo, linha: Linha | None = None) -> None:
        """Registra um passo. linha: a que o deu, se não é a de quem chamou."""
        self.contar_efeito()
        if self.narrando:
            if not passo.pedido and self.registros:  # é sobre o mesmo pedido do passo anterior
                passo = passo._replace(pedido=self.registros[-1].passo.pedido)
            linha = linha or quem_chamou()
            self.registros.append(Registro(passo, linha, self.estados()))
            self.escritas = []

    def registrar_falha(self, texto: str) -> None:
        """Registra algo que deu errado com o programa que está rodando, sem matá-lo."""
        self.registrar_passo(Passo("", self.quem, texto, sinal=SINAL_DE_QUEDA))

    def registrar_reinicio(self, quem: str) -> None:
        """Registra o veredito de enquanto alguém estava fora do ar, e a volta dele."""
        self.registrar_veredito(podem_esperar=True)
        self.registrar_passo(Passo("", quem, f"{quem.capitalize()} volta", sinal=SINAL_DE_REINICIO))

    def registrar_veredito(self, podem_esperar: bool) -> None:
        """Registra o que o veredito diz neste instante e, na nota, como estão os pedidos."""
        if self.narrando:
            veredito = julgar(self.bancos, self.duvidas(), podem_esperar)
            fins = "; ".join(f"{id} {situacao(self.bancos, id)}" for id in self.caso)
            self.registrar_passo(Passo("", "", veredito.texto, sinal=SINAL_DE_VEREDITO, nota=fins))

    def _ao_escrever(self) -> None:
        if self.narrando:
            self.escritas.append(quem_chamou())

    def linha_do_codigo(self, linhas: Iterable[Linha]) -> Linha | None:
        """Devolve a primeira destas linhas que é do código à prova."""
        return next((linha for linha in linhas if linha.arquivo == self.codigo.arquivo), None)

    # --- julgar ---

    def conferir(self) -> str:
        """Devolve o que deu errado, ou "". Sem falhas, cada pedido também tem de ter o seu fim."""
        self.registrar_veredito(podem_esperar=False)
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
        self.registrar_falha(f"erro na linha {linha.numero}" if linha else "erro")
        if isinstance(excecao, Defeito):
            return str(excecao)
        if isinstance(excecao, sqlite3.IntegrityError):
            return f"O mesmo trabalho ia ser feito duas vezes, e o banco recusou ({excecao})."
        return f"O programa parou com {type(excecao).__name__}: {excecao}"


def historias(lojas: Iterable[LojaSimulada], **limites: Any) -> Iterator[Historia]:
    """Devolve todas as histórias destas lojas. limites: os de `explorar`."""
    return explorar([loja.rodar for loja in lojas], **limites)


def contraexemplo(lojas: Iterable[LojaSimulada], **limites: Any) -> Historia | None:
    """Devolve a história que dá errado com menos falhas, ou None se todas dão certo."""
    return next((historia for historia in historias(lojas, **limites) if historia.erro), None)
