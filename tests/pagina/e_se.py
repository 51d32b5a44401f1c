"""Os casos de "E se…?": o pedido de Ana com cada falha, e os pedidos em que ninguém cai."""

from collections.abc import Iterator
from typing import NamedTuple

from comum.opcoes import MOMENTOS, QuemCai
from comum.raias import passo_de_queda
from historia import Historia, rodar
from lados import Lado, na_saga, no_2pc
from palco import SETORES
from paradas import Filmagem, Parada, Trecho

SEM_QUEDA = {
    "sucesso": "Tudo dá certo",
    "sem-estoque": "Estoque recusa: falta produto",
    "pagamento-recusado": "Pagamentos recusa: falta saldo",
    "envio-recusado": "Envio recusa: não entrega no CEP",
}
ATE_O_FIM = "Ninguém cai, e cada loja vai até o fim."
NA_QUEDA = "É o instante da queda. {}Avance para ver como a compra termina."
SEM_QUEM_CAIU = "Cada loja vai até onde consegue. Se falta algo, fica para quando quem caiu voltar."
NA_VOLTA = "Quem caiu volta. No 2PC, a recuperação procura quem ficou em dúvida. Na saga, {}."


class Caso(NamedTuple):
    """Uma linha da lista."""

    id: str  # como aparece no endereço da página
    texto: str
    lados: tuple[Lado, Lado]
    na_queda: str = ""  # as duas legendas que mudam de um caso para outro
    na_volta: str = ""


def casos() -> dict[str, list[Caso]]:
    """Devolve {o nome de um grupo da lista: os casos dele}."""
    return {
        "No pedido de Ana, cai um setor": list(_cai_um_setor()),
        "No pedido de Ana, cai quem o iniciou": list(_cai_quem_iniciou()),
        "Ninguém cai": [Caso(c, texto, (no_2pc(c), na_saga(c))) for c, texto in SEM_QUEDA.items()],
    }


def _cai_um_setor() -> Iterator[Caso]:
    na_volta = NA_VOLTA.format("o evento sem ack é entregue de novo")
    for quem in SETORES[1:]:
        for quando in MOMENTOS:
            quem_cai = QuemCai(quem, quando)
            lados = no_2pc("sucesso", quem_cai), na_saga("sucesso", quem_cai)
            texto = passo_de_queda("", quem, quando).texto
            yield Caso(f"{quem}-{quando}", texto, lados, NA_QUEDA.format(""), na_volta)


def _cai_quem_iniciou() -> Iterator[Caso]:
    """O coordenador cai após cada gravação, e Pedidos, após o evento de quem votou por último."""
    eventos = rodar(na_saga("sucesso")).passos("evento")
    na_volta = NA_VOLTA.format("Pedidos repete o primeiro evento")
    *gravacoes, _ = rodar(no_2pc("sucesso")).passos("sim", "log", "feito")
    for passo in gravacoes:
        quem = passo.de.capitalize()
        if passo.tipo == "sim":
            evento = next(evento.texto for evento in eventos if evento.de == passo.de)
        quando = {"sim": f"do SIM de {quem}", "log": "de decidir", "feito": f"de {quem} confirmar"}
        saga = na_saga("sucesso", pedidos_cai_apos=f"p-1:{evento}")
        lados = no_2pc("sucesso", cair_em=passo.numero), saga
        texto = f"O coordenador cai depois {quando[passo.tipo]}"
        na_queda = NA_QUEDA.format(f"Na saga, cai Pedidos, depois de `{evento}`. ")
        yield Caso(f"coordenador-{passo.numero}", texto, lados, na_queda, na_volta)


def paradas_de(caso: Caso) -> Iterator[Parada]:
    """Os dois lados andam juntos: até a queda, até onde conseguem sem quem caiu e até o fim."""
    filmagens = [Filmagem(lado) for lado in caso.lados]
    legendas = [caso.na_queda, SEM_QUEM_CAIU, caso.na_volta] if caso.na_queda else [ATE_O_FIM]
    anteriores = (0, 0)
    for legenda, passos in zip(legendas, zip(*(_marcos(f.historia) for f in filmagens))):
        if passos != anteriores:
            quadros = map(Filmagem.quadros, filmagens, anteriores, passos)
            yield Parada(legenda, list(map(Trecho, filmagens, quadros)))
        anteriores = passos


def _marcos(historia: Historia) -> list[int]:
    """Devolve o passo da queda, o último antes da volta e o do fim. Sem queda, só o do fim."""
    tipos = [passo.tipo for passo in historia.passos()]
    if "queda" not in tipos:
        return [len(tipos)]
    return [tipos.index("queda") + 1, tipos.index("reinicio"), len(tipos)]
