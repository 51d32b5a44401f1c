"""As falhas que o leitor pode escolher no fim da página, e os dois lados de cada uma."""

from collections.abc import Iterator
from typing import NamedTuple

from comum.opcoes import MOMENTOS, QuemCai
from comum.raias import Passo, passo_de_queda
from lados import Lado, na_saga, no_2pc
from simulacao.loja import LojaSimulada
from simulacao.narrador import narrar


class Escolha(NamedTuple):
    """Uma falha. A mesma falha tem o mesmo id em todos os cenários."""

    id: str  # como aparece no endereço da página
    texto: str
    lados: tuple[Lado, Lado]


def escolhas(cenario: str) -> Iterator[Escolha]:
    """Devolve: ninguém cai; cada um cai em cada momento; morre quem começou o pedido."""
    yield Escolha("nenhuma", "Ninguém cai", (no_2pc(cenario), na_saga(cenario)))
    sem_falhas = narrar(no_2pc(cenario).loja)
    consultados = dict.fromkeys(r.passo.para for r in sem_falhas if r.passo.tipo == "pergunta")
    for quem in consultados:
        for quando in MOMENTOS if quem != "pedidos" else []:
            quem_cai = QuemCai(quem, quando)
            saga = na_saga(cenario, quem_cai)
            if not any(registro.passo.tipo == "queda" for registro in narrar(saga.loja)):
                titulo = f"Saga, em que nada chega a {quem.capitalize()}"
                saga = na_saga(cenario)._replace(titulo=titulo)
            lados = no_2pc(cenario, quem_cai), saga
            yield Escolha(f"{quem}:{quando}", passo_de_queda("", quem, quando).texto, lados)
    yield from _mortes_do_coordenador(cenario)


def _mortes_do_coordenador(cenario: str) -> Iterator[Escolha]:
    """Só um passo que muda algo no disco deixa uma situação nova para a recuperação.

    Na saga, morre Pedidos, depois do evento que corresponde ao voto mais recente.
    """
    eventos = [r.passo for r in narrar(na_saga(cenario).loja) if r.passo.tipo.startswith("evento")]
    loja = no_2pc(cenario).loja
    for passo, _, retrato, *_ in narrar(loja):
        if passo.tipo in ("sim", "recusa"):
            do_votante = [e for e in eventos if (e.pedido, e.de) == (passo.pedido, passo.de)]
            if do_votante:  # na disputa, a saga de Ana não passa de Estoque
                evento = do_votante[0]
        ha_promessas = any(raia.travas for raia in retrato.raias.values())
        if passo.tipo in ("sim", "log", "feito") and ha_promessas:
            saga = na_saga(cenario, pedidos_cai_apos=f"{evento.pedido}:{evento.texto}")
            saga = saga._replace(titulo=f"Saga: Pedidos cai após {evento.texto}")
            lados = no_2pc(cenario, cair_em=passo.numero), saga
            yield Escolha(*_nomear_a_morte(passo, loja), lados)


def _nomear_a_morte(passo: Passo, loja: LojaSimulada) -> tuple[str, str]:
    """Devolve o id e o texto da morte que vem depois deste passo de uma história que acabou."""
    quem = passo.de.capitalize()
    verbo = "confirmar" if loja.no_log(passo.pedido) else "abortar"
    quando = {"sim": f"do SIM de {quem}", "log": "de decidir", "feito": f"de {quem} {verbo}"}
    id = f"coordenador:{passo.tipo}-{passo.de}"
    texto = f"O coordenador cai depois {quando[passo.tipo]}"
    if len(loja.pedidos) == 1:
        return id, texto
    cliente = loja.pedidos[passo.pedido]["cliente"]
    sufixo = "" if passo.pedido == "p-1" else f"-{cliente}"
    return id + sufixo, f"{texto}, no pedido de {cliente.capitalize()}"
