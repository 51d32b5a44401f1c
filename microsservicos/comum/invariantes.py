"""O estado final e o veredito.

Tudo vem dos quatro bancos, e de nenhum outro lugar. Aqui, `bancos` é o que `ler_todos` devolve.
"""

import json
import sqlite3
import time
from collections import Counter

from comum.terminal import POUCOS, curto, dizer, reais

ESTADO = """SELECT json_object(
    'clientes', (SELECT json_group_object(cliente, saldo) FROM clientes),
    'envios', (SELECT json_group_object(pedido, situacao) FROM envios),
    'pedidos', (SELECT json_group_object(pedido, json_object(
        'estado', estado, 'motivo', motivo, 'total', total)) FROM pedidos),
    'produtos', (SELECT json_group_object(produto, quantidade) FROM produtos))"""

# Garantia: (o que aconteceu, se ela não vale; a consulta que mostra em que linhas e em que banco).
# Um pedido que ainda não terminou pode valer só para uma parte dos donos.
GARANTIAS = {
    "estoque": (
        "inicial não bate com quantidade + o que os pedidos têm",
        """
        SELECT 'estoque.db' AS em, produto, p.quantidade, inicial - p.quantidade AS faltam,
               ifnull(sum(r.quantidade), 0) AS reservados
          FROM produtos p LEFT JOIN reservas r USING (produto) GROUP BY produto
        HAVING p.quantidade < 0 OR faltam <> reservados""",
    ),
    "dinheiro": (
        "inicial não bate com saldo + o que os pedidos pagaram",
        """
        SELECT 'pagamentos.db' AS em, cliente, inicial, saldo, ifnull(sum(c.total), 0) AS pago
          FROM clientes LEFT JOIN cobrancas c USING (cliente) GROUP BY cliente
        HAVING saldo < 0 OR inicial <> saldo + pago""",
    ),
    "atomicidade": (
        "um pedido terminou só para uma parte dos donos",
        """
        WITH partes AS (
            SELECT DISTINCT pedido, 'estoque.db' AS parte FROM reservas
            UNION ALL SELECT pedido, 'pagamentos.db' FROM cobrancas
            UNION ALL SELECT pedido, 'envio.db' FROM envios)
        SELECT 'pedidos.db' AS em, pedido, ifnull(estado, 'nenhum') AS estado,
               group_concat(parte, ' e ') AS vale_em
          FROM partes LEFT JOIN pedidos USING (pedido) GROUP BY pedido
        HAVING estado IS NULL OR estado = 'cancelado' OR (estado = 'concluido' AND count(*) < 3)
        UNION ALL SELECT 'pedidos.db', pedido, estado, 'nenhum outro' FROM pedidos
         WHERE estado = 'concluido' AND pedido NOT IN (SELECT pedido FROM partes)""",
    ),
    "término": (
        "um pedido ainda não terminou",
        """
        SELECT 'pedidos.db' AS em, pedido, estado FROM pedidos WHERE estado = 'pendente'""",
    ),
}


def estado(bancos: sqlite3.Connection) -> str:
    """O JSON de --estado: as mesmas chaves, na mesma ordem, nas duas arquiteturas."""
    lido = bancos.execute(ESTADO).fetchone()[0]
    return json.dumps(json.loads(lido), sort_keys=True, indent=2, ensure_ascii=False)


def mostrar_finais(bancos: sqlite3.Connection, ids: list[str]) -> None:
    """Diz como cada pedido terminou ou, se são muitos, quantos terminaram de cada jeito."""
    finais = bancos.execute(
        """
        SELECT value, total, ifnull(estado, 'não foi registrado'), motivo
          FROM json_each(?) LEFT JOIN pedidos ON pedido = value ORDER BY key""",
        (json.dumps(ids),),
    ).fetchall()
    if len(finais) <= POUCOS:
        for id, total, como, motivo in finais:
            motivo = f": {motivo}" if motivo else ""
            valor = "" if total is None else reais(total)
            dizer(f"{curto(id, 10):10} {valor:>12}  {como}{motivo}", "forte")
    else:
        for (como, motivo), quantos in Counter(final[2:] for final in finais).most_common():
            dizer(f"{quantos:7} {como}{': ' + motivo if motivo else ''}", "forte")


def veredito(bancos: sqlite3.Connection, ids: list[str], podem_esperar: bool = False) -> bool:
    """Diz como terminaram os pedidos `ids` e se as garantias valem. Devolve True se todas valem.

    podem_esperar: se um pedido pendente não quebra nenhuma, porque a loja ainda vai continuar.
    """
    mostrar_finais(bancos, ids)
    quebradas, certas = violacoes(bancos), ", ".join(GARANTIAS)
    if "término" in quebradas and podem_esperar:
        del quebradas["término"]
        certas = "até aqui, estoque, dinheiro e atomicidade"
    for nome, linhas in quebradas.items():
        dizer(f"Veredito: {nome} FALHA: {GARANTIAS[nome][0]}", "vermelho")
        for linha in linhas[:3]:
            banco = linha.pop("em")
            colunas = [f"{coluna.replace('_', ' ')} {valor}" for coluna, valor in linha.items()]
            dizer(f"  {banco}: {', '.join(colunas)}")
        if len(linhas) > 3:
            dizer(f"  e mais {len(linhas) - 3}")
    if not quebradas:
        dizer(f"Veredito: {certas}: tudo certo", "verde")
    return not quebradas


def violacoes(bancos: sqlite3.Connection) -> dict[str, list[dict]]:
    """{garantia quebrada: as linhas que mostram isso}, cada linha como {coluna: valor}.

    Com outros pedidos a caminho, os quatro bancos são lidos em momentos diferentes e podem parecer
    em desacordo. Um desacordo de verdade continua lá na leitura seguinte.
    """
    for _ in range(5):
        achadas = {}
        for nome, (_, consulta) in GARANTIAS.items():
            linhas = bancos.execute(consulta)
            colunas = [coluna[0] for coluna in linhas.description]
            quebram = [dict(zip(colunas, linha)) for linha in linhas]
            if quebram:
                achadas[nome] = quebram
        if not achadas.keys() - {"término"}:
            break
        time.sleep(0.1)
    return achadas
