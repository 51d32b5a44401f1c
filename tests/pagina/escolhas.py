"""As falhas que o leitor pode escolher no fim da página, e os dois lados de cada uma."""

from collections.abc import Iterator
from typing import NamedTuple

from comum.opcoes import MOMENTOS, QuemCai
from comum.raias import passo_de_queda
from duas_fases.diagrama import COORDENADOR
from lados import CENARIOS, Lado, na_saga, no_2pc
from saga.coreografia import EVENTOS, Evento
from simulacao.loja_saga import LojaSaga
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
    """Só os passos que mudam algo no disco deixam uma situação nova para a recuperação.

    Na saga, morre Pedidos, depois do evento que corresponde ao último voto.
    """
    saga = na_saga(cenario).loja
    assert isinstance(saga, LojaSaga)
    narrar(saga)
    evento = ""
    for passo, _, retrato, *_ in narrar(no_2pc(cenario).loja):
        if passo.tipo in ("sim", "recusa"):
            do_votante = [tipo for tipo, rota in EVENTOS.items() if rota.publicador == passo.de]
            ids = [f"{passo.pedido}:{tipo}" for tipo in do_votante]
            evento = next((id for id in ids if id in saga.publicados), evento)
        quem = passo.de.capitalize()
        cumpre = (
            "confirmar" if retrato.raias[COORDENADOR].guarda[passo.pedido] != "nada" else "abortar"
        )
        depois_de = {
            "sim": f"do SIM de {quem}",
            "log": "de decidir",
            "feito": f"de {quem} {cumpre}",
        }
        if passo.tipo in depois_de and any(raia.travas for raia in retrato.raias.values()):
            id = f"coordenador:{passo.tipo}-{passo.de}"
            texto = f"O coordenador (na saga, Pedidos) morre depois {depois_de[passo.tipo]}"
            if len(CENARIOS[cenario].pedidos) > 1:
                cliente = saga.pedidos[passo.pedido]["cliente"]
                id += "" if cliente == "ana" else f"-{cliente}"
                texto += f", no pedido de {cliente.capitalize()}"
            titulo = f"Saga: Pedidos morre após {Evento(evento, corpo='').tipo}"
            com_a_morte = na_saga(cenario, pedidos_cai_apos=evento)._replace(titulo=titulo)
            lados = no_2pc(cenario, cair_em=passo.numero), com_a_morte
            yield Escolha(id, texto, lados)
