"""O placar, embaixo do palco: o veredito, quem pagou, o que saiu e o que está travado."""

from collections.abc import Iterator

from bancos import estado
from comum.terminal import reais
from comum.veredito import unidades
from duas_fases.diagrama import COORDENADOR
from pecas import Clientes, Peca, peca
from simulacao.juiz import Desfecho
from simulacao.narrador import Retrato

TITULOS = {
    "andamento": "Em andamento",
    "vendido": "✓ Venda feita",
    "sem-venda": "○ Sem venda",
    "no-meio": "… Parou no meio",
    "atrapalhou": "! As contas fecham, mas um pedido prejudicou o outro",
    "errado": "✗ Deu errado",
}


def placar(
    agora: Retrato, desfecho: Desfecho | None, fim: Retrato, quem_caiu: str, clientes: Clientes
) -> Peca:
    """Devolve o placar de um instante. fim: como a história termina, depois que todos voltam."""
    tipo: str = desfecho or "andamento"
    if tipo == "bem":
        tipo = "vendido" if agora.pacotes else "sem-venda"
    titulo = TITULOS[tipo]
    if tipo == "vendido" and clientes.varios:
        titulo += f" a {' e a '.join(map(str.capitalize, agora.pagaram))}"
    contas = [
        peca("conta", peca("nota", f"{nome} "), peca("valor", valor))
        for nome, valor in _contas(agora, clientes)
    ]
    futuro = _o_que_vai_acontecer(agora, fim, quem_caiu, clientes) if tipo == "no-meio" else ""
    return peca(
        f"placar {tipo}",
        peca("veredito", titulo),
        *contas,
        futuro and peca("futuro", futuro),
    )


def _contas(agora: Retrato, clientes: Clientes) -> Iterator[tuple[str, str]]:
    travados = [
        {"estoque": f"{recurso}s", "pagamentos": "saldo"}.get(setor, "pedido")
        for setor, raia in agora.raias.items()
        for recursos in raia.travas.values()
        for recurso in recursos
    ]
    if travados:
        yield "travas", ", ".join(dict.fromkeys(travados))
    for cliente, centavos in (agora.pagaram or dict.fromkeys(clientes.nomes.values(), 0)).items():
        yield f"{cliente.capitalize()} pagou", reais(centavos)
    baixas = [
        f"−{unidades({'produto': nome, 'quantidade': n})}" for nome, n in agora.sairam.items()
    ]
    yield "estoque", ", ".join(baixas) or "intacto"
    yield "pacotes", str(agora.pacotes)


def _o_que_vai_acontecer(agora: Retrato, fim: Retrato, quem_caiu: str, clientes: Clientes) -> str:
    mudancas = []
    for id, nome in clientes.nomes.items():
        a_pagar = fim.pagaram.get(nome.lower(), 0) - agora.pagaram.get(nome.lower(), 0)
        paga = "paga de novo" if nome.lower() in agora.pagaram else "paga"
        if a_pagar:
            mudancas.append(f"{nome} {paga if a_pagar > 0 else 'recebe o estorno'}")
        antes, depois = (estado(retrato.raias["pedidos"].guarda[id]) for retrato in (agora, fim))
        if antes != depois:
            mudancas.append(f"o pedido{f' de {nome}' if clientes.varios else ''} é {depois}")
    if a_sair := sum(fim.sairam.values()) - sum(agora.sairam.values()):
        mudancas.append("o estoque baixa" if a_sair > 0 else "a reserva é devolvida")
    if fim.pacotes > agora.pacotes:
        mudancas.append("o pacote sai")
    if any(raia.travas for raia in agora.raias.values()):
        mudancas.append("as travas são soltas")
    *outras, ultima = mudancas
    lista = f"{', '.join(outras)}, e {ultima}" if outras else ultima
    em_duvida = {id for raia in agora.raias.values() for id in raia.promessas}
    decidido = any(agora.raias[COORDENADOR].guarda[id] == "CONFIRMAR" for id in em_duvida)
    quem = "o coordenador" if quem_caiu == COORDENADOR else quem_caiu.capitalize()
    return f"{'Está decidido, e falta cumprir. ' if decidido else ''}Quando {quem} voltar, {lista}."
