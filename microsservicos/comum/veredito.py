"""O veredito: se as invariantes da loja são verdadeiras, e o que cada banco guarda de um pedido.

Ele começa pelo que deveria estar nos bancos, e não só pelo que acha neles. A parte de um pedido é o
que um banco guarda dele, como 2 livros ou um pacote. Isto é o que o veredito confere, e onde:

    estoque      inicial = quantidade + o que os pedidos levaram           ESTOQUE_ERRADO
                 todo produto que um pedido levou está em `produtos`       PRODUTO_SEM_LINHA
                 nenhuma quantidade fica abaixo de zero                    ESTOQUE_NEGATIVO
                 cada pedido levou o que pediu                             _partes_erradas
    dinheiro     inicial = saldo + o que os pedidos pagaram                SALDO_ERRADO
                 todo cliente que pagou algo está em `clientes`            CLIENTE_SEM_LINHA
                 nenhum saldo fica abaixo de zero                          SALDO_NEGATIVO
                 nenhum total fica abaixo de zero                          TOTAL_NEGATIVO
                 cada pedido cobrou o seu total, do seu cliente            _partes_erradas
    atomicidade  um concluído tem todas as partes; um cancelado, nenhuma   _pedidos_pela_metade
                 toda parte é de um pedido que está em `pedidos`           _partes_sem_pedido
                 a parte de Envio é um pacote despachado                   _partes_erradas
    término      todo pedido que a loja recebeu está em `pedidos`          _pedidos_sem_registro
                 todo estado é pendente, concluido ou cancelado            _estados_desconhecidos
                 nenhum pedido ficou pendente ou em dúvida                 julgar

E isto é o que ele não confere:

    as regras da loja, ou seja, se um preço, uma recusa ou um endereço está certo
    a coluna `inicial`, que ele aceita como está
    um banco que não está em PARTES, ou uma parte cujo banco a loja não tem
    a atomicidade de um pedido num banco que ainda está em dúvida sobre ele
    o término de um pedido que ainda pode esperar, como depois de um --falha

Nos três últimos casos, ele não diz "tudo certo", e a tela mostra o que ficou de fora.

A loja pode estar rodando. Por isso, lemos sempre o estado de um pedido antes das partes dele: se
ele já tinha terminado, elas não mudam mais.
"""

import json
import sqlite3
import textwrap
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import groupby
from operator import itemgetter
from typing import Any, NamedTuple

from comum.banco import Banco
from comum.terminal import LARGURA, POUCOS, abreviar, dizer, reais

Bancos = Mapping[str, Banco]  # {nome, como "estoque": o banco dele}
Duvidas = Mapping[str, list[str]]  # no 2PC, {id de um pedido: quem ainda tem uma promessa dele}
Pedidos = list[sqlite3.Row]  # as linhas da tabela `pedidos`
Guardado = dict[str, str]  # {id de um pedido: a parte dele num banco, como "2 livros"}
Erro = tuple[str, str]  # a invariante que falhou, e onde
ErroComId = tuple[str, str, str]  # a invariante, o id do pedido e o resto da frase


class Parte(NamedTuple):
    """Onde um banco guarda a sua parte de um pedido, e como dizer cada linha dessa tabela."""

    tabela: str  # tem a coluna `pedido`
    por_extenso: Callable[[Any], str | float]  # recebe a linha, que se lê como um dicionário
    parte_certa: Callable[[Any], str | float] | None = None  # recebe a linha de `pedidos`
    invariante: str = "atomicidade"  # a que falha se a parte não é a certa


def unidades(item: Any) -> str:
    """Diz um produto e uma quantidade, como "2 livros"."""
    return f"{item['quantidade']} {item['produto']}{'' if item['quantidade'] == 1 else 's'}"


def itens(pedido: Any) -> str:
    """Diz o que foi pedido, como "1 caneca, 2 livros"."""
    return _juntar(map(unidades, json.loads(pedido["itens"])))


def cobranca(pedido: Any) -> str:
    """Diz um total e um cliente, como "R$ 100,00 de ana"."""
    return f"{reais(pedido['total'])} de {pedido['cliente']}"


def pacote(envio: Any) -> str:
    """Diz "um pacote". A tabela de Envio só deveria ter linhas do que foi despachado."""
    if envio["situacao"] == "despachado":
        return "um pacote"
    return f"uma linha {envio['situacao']!r} em envios"


PARTES = {  # um serviço novo entra no veredito com uma linha aqui
    "estoque": Parte("reservas", unidades, parte_certa=itens, invariante="estoque"),
    "pagamentos": Parte("cobrancas", cobranca, parte_certa=cobranca, invariante="dinheiro"),
    "envio": Parte("envios", pacote, parte_certa=lambda pedido: "um pacote"),
}
TABELAS_DOS_PROTOCOLOS = {"promessas", "travas", "respostas"}  # não são a parte de ninguém

# Se a loja está correta, nenhuma destas consultas acha uma linha.
# IS NOT é como <>, mas não deixa passar um NULL.
ESTOQUE_ERRADO = """
    SELECT p.produto, p.inicial - p.quantidade, ifnull(sum(r.quantidade), 0)
      FROM produtos p LEFT JOIN reservas r ON p.produto = r.produto
     GROUP BY p.produto HAVING p.inicial - p.quantidade IS NOT ifnull(sum(r.quantidade), 0)"""
PRODUTO_SEM_LINHA = """
    SELECT r.pedido, r.produto FROM reservas r
     WHERE NOT EXISTS (SELECT 1 FROM produtos p WHERE p.produto = r.produto)"""
ESTOQUE_NEGATIVO = "SELECT produto, quantidade FROM produtos WHERE quantidade < 0"
SALDO_ERRADO = """
    SELECT c.cliente, c.inicial - c.saldo, ifnull(sum(cob.total), 0)
      FROM clientes c LEFT JOIN cobrancas cob ON c.cliente = cob.cliente
     GROUP BY c.cliente HAVING c.inicial - c.saldo IS NOT ifnull(sum(cob.total), 0)"""
CLIENTE_SEM_LINHA = """
    SELECT cob.pedido, cob.cliente FROM cobrancas cob
     WHERE cob.total > 0 AND NOT EXISTS (SELECT 1 FROM clientes c WHERE c.cliente = cob.cliente)"""
SALDO_NEGATIVO = "SELECT cliente, saldo FROM clientes WHERE saldo < 0"
TOTAL_NEGATIVO = "SELECT pedido, total FROM pedidos WHERE total < 0"


class Veredito(NamedTuple):
    """O que `julgar` achou. Com as três listas vazias, está tudo certo."""

    erros: list[Erro]
    esperando: list[str]  # os ids dos pedidos pendentes ou em dúvida
    avisos: list[str]  # uma frase para cada banco que não foi conferido

    def linhas(self) -> list[str]:
        """Devolve o veredito por extenso, com até três erros e sem os avisos."""
        if self.erros:
            linhas = [f"Veredito: {nome} FALHA: {erro}" for nome, erro in self.erros[:3]]
            if outros := [nome for nome, _ in self.erros[3:]]:
                linhas.append(f"e mais {len(outros)}, de {', '.join(dict.fromkeys(outros))}")
            return linhas
        if len(self.esperando) > 1:
            quantos = len(self.esperando)
            return [f"Veredito: até aqui, nenhum erro, mas {quantos} pedidos ainda esperam"]
        if self.esperando:
            return ["Veredito: até aqui, nenhum erro, mas um pedido ainda espera"]
        if self.avisos:
            return ["Veredito: nenhum erro no que conferi. Veja PARTES, em comum/veredito.py"]
        return ["Veredito: estoque, dinheiro, atomicidade, término: tudo certo"]

    def mostrar(self) -> None:
        """Escreve na tela o veredito e, abaixo dele, os avisos."""
        cor = "vermelho" if self.erros else "forte" if self.esperando or self.avisos else "verde"
        dizer("\n".join(map(abreviar, self.linhas() + self.avisos)), cor)


def julgar(
    bancos: Bancos, duvidas: Duvidas, podem_esperar: bool, recebidos: Iterable[str] = ()
) -> Veredito:
    """Confere as invariantes. podem_esperar: se um pedido pendente ou em dúvida é aceitável.

    recebidos: os ids dos pedidos que a loja recebeu, e que por isso têm de estar em `pedidos`.
    """
    esperando = dict.fromkeys(duvidas, "em dúvida") | dict.fromkeys(pendentes(bancos), "pendente")
    pedidos = _linhas(bancos["pedidos"], "SELECT * FROM pedidos").fetchall()
    erros = [
        *_pedidos_sem_registro(pedidos, recebidos),
        *_estados_desconhecidos(pedidos),
        *_erros_no_estoque(bancos),
        *_erros_no_dinheiro(bancos),
    ]
    for nome in PARTES:
        if nome in bancos:
            erros += _erros_no_banco(bancos, nome, pedidos, duvidas)
    if not podem_esperar:
        erros += [("término", f"{id} continua {como}") for id, como in esperando.items()]
    return Veredito(erros, list(esperando), list(_avisos_sobre_partes(bancos)))


# --- estoque e dinheiro ---


def _erros_no_estoque(bancos: Bancos) -> Iterator[Erro]:
    for produto, saiu, reservado in bancos["estoque"].execute(ESTOQUE_ERRADO):
        yield "estoque", f"{produto}: saíram {saiu}, e os pedidos têm {reservado}"
    for id, produto in bancos["estoque"].execute(PRODUTO_SEM_LINHA):
        yield "estoque", f"{id} levou {produto}, que não está em produtos"
    for produto, quantidade in bancos["estoque"].execute(ESTOQUE_NEGATIVO):
        yield "estoque", f"{produto}: a quantidade é {quantidade}, abaixo de zero"


def _erros_no_dinheiro(bancos: Bancos) -> Iterator[Erro]:
    for cliente, saiu, cobrado in bancos["pagamentos"].execute(SALDO_ERRADO):
        quanto = "NULL" if saiu is None else reais(saiu)
        yield "dinheiro", f"{cliente}: saíram {quanto}, e os pedidos têm {reais(cobrado)}"
    for id, cliente in bancos["pagamentos"].execute(CLIENTE_SEM_LINHA):
        yield "dinheiro", f"{id} cobrou de {cliente}, que não está em clientes"
    for cliente, saldo in bancos["pagamentos"].execute(SALDO_NEGATIVO):
        yield "dinheiro", f"{cliente}: o saldo é -{reais(-saldo)}, abaixo de zero"
    for id, total in bancos["pedidos"].execute(TOTAL_NEGATIVO):
        yield "dinheiro", f"{id}: o total é -{reais(-total)}, abaixo de zero"


# --- as partes de cada pedido ---


def _erros_no_banco(
    bancos: Bancos, nome: str, pedidos: Pedidos, duvidas: Duvidas
) -> Iterator[Erro]:
    """Compara cada pedido com o que o banco `nome` guarda dele."""
    guardado = _guardado(bancos, nome)
    erros = list(_pedidos_pela_metade(nome, pedidos, guardado))
    erros += _partes_erradas(nome, pedidos, guardado)
    erros += _partes_sem_pedido(nome, bancos["pedidos"], guardado)
    for invariante, id, frase in erros:
        if invariante == "atomicidade" and nome in duvidas.get(id, []):
            continue  # quem tem a promessa ainda vai cumpri-la ou desfazê-la
        yield invariante, f"{id} {frase}"


def _pedidos_pela_metade(nome: str, pedidos: Pedidos, guardado: Guardado) -> Iterator[ErroComId]:
    for pedido in pedidos:
        id, estado = pedido["pedido"], pedido["estado"]
        if estado == "concluido" and id not in guardado:
            yield "atomicidade", id, f"foi concluído, e {nome.capitalize()} não tem nada"
        if estado == "cancelado" and id in guardado:
            yield "atomicidade", id, f"foi cancelado, e {nome.capitalize()} tem {guardado[id]}"


def _partes_erradas(nome: str, pedidos: Pedidos, guardado: Guardado) -> Iterator[ErroComId]:
    _, _, parte_certa, invariante = PARTES[nome]
    for pedido in pedidos:
        id = pedido["pedido"]
        if pedido["estado"] == "cancelado":
            continue  # ele não deveria ter parte nenhuma
        if parte_certa and id in guardado and guardado[id] != _texto(parte_certa(pedido)):
            yield invariante, id, f"deveria ter {parte_certa(pedido)}, e tem {guardado[id]}"


def _partes_sem_pedido(nome: str, de_pedidos: Banco, guardado: Guardado) -> Iterator[ErroComId]:
    """Lê os ids outra vez, porque um pedido pode ter chegado depois da primeira leitura."""
    ids = {id for (id,) in de_pedidos.execute("SELECT pedido FROM pedidos")}
    for id in guardado:
        if id not in ids:
            yield "atomicidade", id, f"está em {nome.capitalize()}, e não em Pedidos"


def _avisos_sobre_partes(bancos: Bancos) -> Iterator[str]:
    """Compara PARTES com os bancos. Pedidos e quem só tem tabelas do protocolo não têm parte."""
    consulta = "SELECT name FROM sqlite_master WHERE type = 'table'"
    for nome, banco in bancos.items():
        tabelas = {tabela for (tabela,) in banco.execute(consulta)} - TABELAS_DOS_PROTOCOLOS
        if tabelas and nome != "pedidos" and nome not in PARTES:
            yield f"Não conferi {nome.capitalize()}, porque falta {nome!r} em PARTES"
    for nome in PARTES:
        if nome not in bancos:
            yield f"Não conferi {nome!r}, de PARTES, porque esta loja não tem esse banco"


# --- término ---


def _pedidos_sem_registro(pedidos: Pedidos, recebidos: Iterable[str]) -> Iterator[Erro]:
    """Conta as vezes, porque o id de um pedido que sumiu pode ter sido dado a outro."""
    for id in Counter(recebidos) - Counter(pedido["pedido"] for pedido in pedidos):
        yield "término", f"{id} entrou na loja e ficou sem registro em Pedidos"


def _estados_desconhecidos(pedidos: Pedidos) -> Iterator[Erro]:
    """Sem conhecer o estado de um pedido, não há como dizer o que os bancos deveriam ter dele."""
    for pedido in pedidos:
        id, estado = pedido["pedido"], pedido["estado"]
        if estado not in ("pendente", "concluido", "cancelado"):
            yield "término", f"{id} ficou {estado!r}, e não concluido nem cancelado"


def pendentes(bancos: Bancos) -> list[str]:
    """Devolve os ids dos pedidos que ainda não terminaram."""
    consulta = "SELECT pedido FROM pedidos WHERE estado = 'pendente'"
    return [id for (id,) in bancos["pedidos"].execute(consulta)]


# --- ler e mostrar o que os bancos guardam ---


def partes_de(bancos: Bancos, id: str) -> dict[str, str]:
    """Devolve {nome do banco: o que ele guarda deste pedido}, como {"estoque": "2 livros"}."""
    nomes = [nome for nome in PARTES if nome in bancos]
    partes = {nome: _guardado(bancos, nome, so_de=id).get(id, "nada") for nome in nomes}
    consulta = "SELECT tipo, sum(total) FROM lancamentos WHERE pedido = ? GROUP BY tipo"
    somas = dict(bancos["pagamentos"].execute(consulta, (id,)))
    if "estorno" in somas:
        estornado = reais(somas.pop("estorno"))
        cobrado = reais(sum(somas.values()))
        cobrou = "cobrou" if cobrado == estornado else f"cobrou {cobrado}"
        partes["pagamentos"] = f"{cobrou} e estornou {estornado}"
    return partes


def _guardado(bancos: Bancos, nome: str, so_de: str = "") -> Guardado:
    """Devolve {id: o que o banco `nome` guarda}, de todos os pedidos ou só de um."""
    tabela, por_extenso, _, _ = PARTES[nome]
    consulta = f"SELECT * FROM {tabela} {'WHERE pedido = :id' if so_de else ''} ORDER BY pedido"
    linhas = _linhas(bancos[nome], consulta, id=so_de)
    return {
        id: _juntar(map(por_extenso, do_pedido))
        for id, do_pedido in groupby(linhas, key=itemgetter("pedido"))
    }


def _juntar(textos: Iterable[str | float]) -> str:
    vezes = sorted(Counter(map(_texto, textos)).items())
    return ", ".join(texto if n == 1 else f"{texto} ({n} vezes)" for texto, n in vezes)


def _texto(valor: str | float) -> str:
    """Escreve 100.0 como 100, para que dois números iguais deem o mesmo texto."""
    return f"{valor:.15g}" if isinstance(valor, float) else str(valor)


def _linhas(banco: Banco, consulta: str, **valores: str) -> sqlite3.Cursor:
    cursor = banco.cursor()
    cursor.row_factory = sqlite3.Row
    return cursor.execute(consulta, valores)


def situacao(bancos: Bancos, id: str) -> str:
    """Devolve o estado do pedido, com o motivo se houver, como "cancelado: saldo insuficiente"."""
    consulta = "SELECT estado || ifnull(': ' || motivo, '') FROM pedidos WHERE pedido = ?"
    linha = bancos["pedidos"].execute(consulta, (id,)).fetchone()
    return str(linha[0]) if linha else "sem registro"


def mostrar_pedidos(bancos: Bancos, ids: list[str]) -> None:
    """Mostra como está cada pedido e o que os bancos têm dele ou, se são muitos, só os conta."""
    if len(ids) > POUCOS:
        for texto, quantos in Counter(situacao(bancos, id) for id in ids).most_common():
            dizer(abreviar(f"{quantos:7} {texto}"), "forte")
        return
    for id in ids:
        dizer(abreviar(f"{abreviar(id, 20)} {situacao(bancos, id)}"), "forte")
        partes = partes_de(bancos, id).items()
        textos = [f"{nome.capitalize()}: {parte}" for nome, parte in partes]
        dizer(textwrap.indent(textwrap.fill("; ".join(textos), LARGURA - 4), "    "))


def estado_em_json(bancos: Bancos) -> str:
    """Devolve o texto de --estado, igual nas duas lojas. Um banco que falta fica sem a chave."""
    tudo: dict[str, object] = {}
    if banco := bancos.get("pedidos"):
        consulta = "SELECT pedido, estado, motivo, total FROM pedidos"
        tudo["pedidos"] = {
            id: {"estado": estado, "motivo": motivo, "total": total}
            for id, estado, motivo, total in banco.execute(consulta)
        }
    if banco := bancos.get("estoque"):
        tudo["produtos"] = dict(banco.execute("SELECT produto, quantidade FROM produtos"))
    if banco := bancos.get("pagamentos"):
        tudo["clientes"] = dict(banco.execute("SELECT cliente, saldo FROM clientes"))
    if banco := bancos.get("envio"):
        tudo["envios"] = dict(banco.execute("SELECT pedido, situacao FROM envios"))
    return json.dumps(tudo, sort_keys=True, indent=2, ensure_ascii=False)
