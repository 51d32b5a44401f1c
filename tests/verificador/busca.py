"""Como achar a história que estraga uma função.

A função roda de verdade, com os bancos na memória. A partir de cada estado da loja, a busca dá
todos os passos possíveis, inteiros e com uma morte antes de cada gravação. Ela é em largura e
lembra os estados que já viu. Por isso, a primeira história que estraga algo é a mais curta. É o que
o TLC faz com uma especificação em TLA+. Aqui, a especificação é o próprio código.
"""

import json
import re
import sqlite3
from collections.abc import Callable, Iterator
from functools import cache
from inspect import currentframe, unwrap
from traceback import walk_stack, walk_tb
from typing import Any, NamedTuple

from comum.terminal import reais
from comum.invariantes import GARANTIAS

EXPLICACOES = {  # um trecho do erro do Python: o que ele quer dizer aqui
    r"failed: (\w+)": "a tabela {} recusa a linha repetida",
    r"variable '(\w+)'": "{} ainda não existe",
    "NoneType": "ali há um None",
    "^'p-1'$": "quem não prometeu não tem o que cumprir",
}


class Passo(NamedTuple):
    """Algo que pode acontecer com a loja num dos seus estados.

    linhas: o desenho, em pares (de quem, linha). Uma seta é de "". O que acontece dentro de um
    programa é dele e só aparece se ele morre.
    """

    estado: Any  # o próximo
    linhas: list[tuple[str, str]]
    falha: str = ""  # numa falha, quem morreu ou perdeu tudo; pode não acontecer
    erro: Exception | None = None  # o que fez o Python parar; neste estado, acontece sempre


class Historia(NamedTuple):
    """Um caminho até um estado. quebrada: o que não vale ali, ou "" se tudo vale."""

    passos: list[Passo]
    estado: Any
    quebrada: str = ""
    parada: bool = False  # se nada mais vai acontecer

    def desenho(self) -> list[str]:
        """As setas e o que aconteceu dentro de quem morreu. Se ninguém morreu, do último a agir."""
        mostrados = {passo.falha for passo in self.passos} - {""}
        if self.quebrada and not mostrados:
            mostrados = {quem for quem, _ in self.passos[-1].linhas}
        return [
            linha
            for passo in self.passos
            for quem, linha in passo.linhas
            if quem in {"", *mostrados}
        ]


class Ensaio:
    """Uma loja na memória. Cada arquitetura diz o que é um estado dela e o que pode vir depois.

    funcoes: as que estão em teste; o desenho cita as linhas delas. tabelas: as de todos os donos.
    pedido: o que a história conta.
    """

    # O que cada arquitetura diz:
    inicio: Any  # o primeiro estado
    seguintes: Callable[[Any], list[Passo]]  # o que pode vir depois de um; as falhas, no fim
    gravado: Callable[[bool], Any]  # o estado agora, se quem trabalha morreu ou não
    recomecar: Callable[[Any], Any]  # o estado depois de reiniciar todos os programas
    parados: Callable[[Any], str]  # o que está preso ali, como "o pedido espera", ou ""
    ate_recomecar: str  # até quando fica preso, se reiniciar todos resolve
    quem: str  # quem trabalha agora
    cabecalho: Callable[[], str]  # os nomes das raias
    mostrar_dentro: Callable[[str], None]  # desenha algo que aconteceu dentro de quem trabalha

    def __init__(self, funcoes: list[Callable], tabelas: str, pedido: dict):
        self.codigos, self.pedido = [unwrap(funcao).__code__ for funcao in funcoes], pedido
        self.juntos = abrir(tabelas)  # para as consultas do veredito
        self.garantia_quebrada = cache(self.garantia_quebrada)

    def quanto_ensina(self, historia: Historia) -> tuple:
        """O degrau 6 mostra a história em que isto é maior. No empate, a mais curta."""
        return (historia.quebrada != "",)

    # --- um passo ---

    def rodar(self, trabalhar: Callable[[], None]) -> list[Passo]:
        """O trabalho inteiro, e também com uma morte antes de cada coisa que passa a valer."""
        self.linhas: list[tuple[str, str]] = []
        self.mortes: list[Passo] = []
        erro = None
        try:
            trabalhar()
        except Exception as parou:
            erro = parou
            self.mostrar_dentro("o Python para")
        inteiro = Passo(self.gravado(False), self.linhas, erro=erro)
        self.talvez_morra()
        return [inteiro, *self.mortes]

    def talvez_morra(self) -> None:
        """Um instante em que quem trabalha pode morrer: anota como a loja ficaria."""
        linhas = self.linhas_da_funcao(walk_stack(currentframe()))
        continua, self.linhas = self.linhas, [*self.linhas]
        self.mostrar_dentro(f"morre na linha {linhas[0]} e volta" if linhas else "morre e volta")
        self.mortes.append(Passo(self.gravado(True), self.linhas, self.quem))
        self.linhas = continua

    def linhas_da_funcao(self, quadros: Iterator) -> list[int]:
        """Os números das linhas em execução. quadros: os de walk_stack ou de walk_tb."""
        return [numero for quadro, numero in quadros if quadro.f_code in self.codigos]

    # --- a busca ---

    def procurar(self) -> Iterator[Historia]:
        """Uma história até cada estado, da mais curta à mais longa. Um estrago acaba com ela."""
        estados, caminhos = [self.inicio], {self.inicio: []}
        for estado in estados:  # a lista cresce enquanto é percorrida
            passos, caminho = self.seguintes(estado), caminhos[estado]
            erros = [passo for passo in passos if passo.erro]
            parado = not any(self.anda(estado, passo) for passo in passos)
            quebrada = self.quebrada(estado, parado)
            if erros:
                yield Historia([*caminho, erros[0]], erros[0].estado, "python")
            else:
                yield Historia(caminho, estado, quebrada, parado)
            for passo in [] if quebrada else passos:
                if not passo.erro and passo.estado not in caminhos:
                    caminhos[passo.estado] = [*caminho, passo]
                    estados.append(passo.estado)

    def anda(self, estado: Any, passo: Passo) -> bool:
        """Diz se o passo acontece sozinho e muda algo."""
        return not passo.falha and not passo.erro and passo.estado != estado

    def quebrada(self, estado: Any, parado: bool) -> str:
        """O que não vale neste estado. parado: se nada mais vai acontecer."""
        preso = parado and self.parados(estado)
        return self.garantia_quebrada(estado.bancos, parado) or ("término" if preso else "")

    def garantia_quebrada(self, bancos: tuple[str, ...], parado: bool) -> str:
        self.juntar(bancos)
        for nome, (_, consulta) in GARANTIAS.items():
            if (parado or nome != "término") and self.juntos.execute(consulta).fetchone():
                return nome
        return ""

    def juntar(self, bancos: tuple[str, ...]) -> None:
        """Copia para `juntos` o que há em todos os bancos."""
        for gravado in bancos:
            self.juntos.escrever(gravado)

    def ate_parar(self, historia: Historia) -> Historia:
        """A mesma história, até tudo parar, sem mais nenhuma falha."""
        passos, estado = [*historia.passos], historia.estado
        while len(passos) < 15:  # sem ack, a fila não para nunca
            andam = [passo for passo in self.seguintes(estado) if self.anda(estado, passo)]
            if not andam:
                break
            passos.append(andam[0])
            estado = andam[0].estado
        return Historia(passos, estado, self.quebrada(estado, parado=True), parada=True)

    # --- a história contada ---

    def contar(self, historia: Historia) -> str:
        """O que aconteceu com o pedido, numa frase com os números dos bancos."""
        self.juntar(historia.estado.bancos)
        item, quem = self.pedido["itens"][0], self.pedido["cliente"].capitalize()
        fora, sobram, pago, partiu, concluido = self.juntos.execute(
            """
            SELECT p.inicial - quantidade, quantidade, c.inicial - saldo,
                   (SELECT count(*) FROM envios),
                   (SELECT count(*) FROM pedidos WHERE estado = 'concluido')
              FROM produtos p, clientes c WHERE produto = ? AND cliente = ?""",
            (item["produto"], self.pedido["cliente"]),
        ).fetchone()
        sairam = {0: "não saiu nada", 1: "saiu 1"}.get(fora, f"saíram {fora}")
        if fora > item["quantidade"]:
            return (
                f"{quem} pediu {item['quantidade']} {item['produto']}s, e {sairam} da "
                f"prateleira: sobram {sobram}, de {fora + sobram}."
            )
        preso = self.parados(historia.estado)
        fatos = [f"Da prateleira {sairam}", f"{quem} pagou {reais(pago)}"]
        if partiu or not preso:
            fatos.append("o pacote partiu" if partiu else "nada foi despachado")
        if concluido and not (partiu or pago or fora):
            fatos.append("Pedidos diz concluido")
        if preso:
            depois = self.ate_parar(Historia([], self.recomecar(historia.estado)))
            ate_quando = " para sempre" * (historia.quebrada != "python")
            fatos.append(preso + (ate_quando if depois.quebrada else f" {self.ate_recomecar}"))
        return f"{', '.join(fatos[:-1])}, e {fatos[-1]}."

    def explicar(self, erro: Exception) -> str:
        """Onde o Python parou e o que isso quer dizer."""
        linhas = self.linhas_da_funcao(walk_tb(erro.__traceback__))
        onde = f"na linha {linhas[-1]}" if linhas else "fora destas funções"
        por_que = f"{type(erro).__name__}: {erro}"
        for padrao, texto in EXPLICACOES.items():
            achado = re.search(padrao, str(erro))
            if achado:
                por_que = texto.format(*achado.groups())
        return f"O Python para {onde}: {por_que}."


# --- um banco na memória ---


class Banco(sqlite3.Connection):
    """Um banco que chama `antes` quando algo vai valer nele e guarda o que ficou.

    gravado: tudo o que há nele, num texto fácil de comparar. no_disco: o que disso resiste a uma
    queda de energia.
    """

    antes: Callable[[], None]

    def execute(self, sql, valores=()):
        linhas = super().execute(sql, valores)
        self.notar()
        return linhas

    def commit(self):
        super().commit()
        self.notar()

    def __exit__(self, erro, *resto):
        super().__exit__(erro, *resto)
        if erro:  # nada valeu
            self.contadas = self.total_changes
        self.notar()

    def notar(self) -> None:
        if not self.in_transaction and self.total_changes > self.contadas:
            self.antes()
            self.contadas, self.gravado = self.total_changes, self.ler()
            if self.cursor().execute("PRAGMA synchronous").fetchone() == (2,):  # FULL
                self.no_disco = self.gravado

    def ler(self) -> str:
        sql = self.cursor().execute
        tabelas = sql("SELECT name FROM sqlite_master WHERE type = 'table'").fetchall()
        return json.dumps({tabela: sorted(sql(f"SELECT * FROM {tabela}")) for (tabela,) in tabelas})

    def escrever(self, gravado: str, no_disco: str = "") -> None:
        sql = self.cursor().execute
        for tabela, linhas in json.loads(gravado).items() if gravado != self.gravado else []:
            sql(f"DELETE FROM {tabela}")
            for linha in linhas:
                sql(f"INSERT INTO {tabela} VALUES ({', '.join('?' * len(linha))})", linha)
        self.gravado, self.no_disco = gravado, no_disco or gravado
        self.contadas = self.total_changes


def abrir(tabelas: str, antes: Callable[[], None] = lambda: None) -> Banco:
    """Um banco na memória, com estas tabelas e as linhas iniciais."""
    banco = sqlite3.connect(":memory:", isolation_level=None, factory=Banco)
    banco.executescript(tabelas)
    banco.antes, banco.gravado = antes, banco.ler()
    banco.escrever(banco.gravado)
    return banco
