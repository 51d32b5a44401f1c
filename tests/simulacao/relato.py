"""Conta uma história: as raias, o que houve com os produtos, o dinheiro e o pacote, e o erro."""

import textwrap
from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import groupby

from comum.partes import unidades
from comum.pedido import PedidoNovo
from comum.raias import Passo, Raias, Tipo
from comum.terminal import LARGURA, legivel, reais
from simulacao.busca import Falha
from simulacao.juiz import Historia
from simulacao.loja import LojaSimulada
from simulacao.narrador import Registro, Retrato, narrar, retratar

MAX_LINHAS = 60  # só uma história que anda em círculos chega a tanto


def contar(historia: Historia, causas: Iterable[str] = ()) -> str:
    """Devolve a história inteira, em linhas de até 79 colunas. causas: as frases que a fecham."""
    registros = narrar(historia.loja, historia.plano)
    raias = Raias(historia.loja.raias)
    linhas = [raias.cabecalho()]
    for passo, retrato in _sem_repetir(_que_explicam(registros, historia)):
        travadas = [nome for nome, raia in retrato.raias.items() if raia.travas]
        linhas += raias.linhas(passo._replace(texto=legivel(passo.texto)), travadas)
    if len(linhas) > MAX_LINHAS:
        linhas[MAX_LINHAS // 2 : -5] = ["(aqui ficam de fora muitos passos)"]
    frases = [*dizer_o_fim(historia.loja), historia.erro, historia.loja.voltou_atras, *causas]
    return "\n".join(linhas + [textwrap.fill(frase, LARGURA) for frase in frases if frase])


def dizer_o_fim(loja: LojaSimulada) -> list[str]:
    """Depois de uma história, devolve uma frase para cada pedido e uma para as contas."""
    retrato = retratar(loja)
    frases = []
    for id, fim in retrato.fins.items():
        frases.append(f"{dizer_pedido(loja.pedidos[id])}, e {id} fica {fim}.")
    return [*frases, dizer_as_contas(retrato)]


def dizer_pedido(pedido: PedidoNovo) -> str:
    """Devolve quem pede o quê, como "Ana pede 2 livros"."""
    return f"{pedido['cliente'].capitalize()} pede {', '.join(map(unidades, pedido['itens']))}"


def dizer_as_contas(retrato: Retrato) -> str:
    """Diz o que saiu da prateleira, quem pagou quanto e quantos pacotes partiram."""
    produtos = [
        unidades({"produto": produto, "quantidade": quantidade})
        for produto, quantidade in retrato.sairam.items()
    ]
    pagamentos = [
        f"{cliente.capitalize()} pagou {reais(centavos)}"
        for cliente, centavos in retrato.pagaram.items()
    ]
    prateleira = f"O estoque baixou {' e '.join(produtos)}" if produtos else "O estoque não mudou"
    poucos = {0: "nenhum pacote partiu", 1: "um pacote partiu"}
    partiu = poucos.get(retrato.pacotes, f"{retrato.pacotes} pacotes partiram")
    return f"{prateleira}, {', '.join(pagamentos) or 'ninguém pagou'}, e {partiu}."


def _sem_repetir(registros: Iterable[Registro]) -> list[tuple[Passo, Retrato]]:
    """Junta os passos iguais e seguidos, como em "cobrar 2×"."""
    essenciais = []
    for passo, iguais in groupby(registros, key=lambda registro: registro.passo._replace(numero=0)):
        *outros, ultimo = iguais
        if outros:
            passo = passo._replace(texto=f"{passo.texto} {len(outros) + 1}×")
        essenciais.append((passo, ultimo.retrato))
    return essenciais


def _que_explicam(registros: list[Registro], historia: Historia) -> Iterator[Registro]:
    """O trabalho e o ack de um serviço só aparecem se podem explicar o que deu errado."""
    loja = historia.loja
    falharam = {r.passo.de for r in registros if r.passo.tipo in ("queda", "problema", "erro")}
    incomuns = ("recebe-de-novo", "releitura", "recusa")
    sairam_da_rotina = {r.passo.de for r in registros if r.passo.tipo in incomuns}
    trabalhos = Counter(r.passo for r in registros if r.passo.tipo == "trabalho")
    sairam_da_rotina |= {passo.de for passo, vezes in trabalhos.items() if vezes > 1}
    if historia.erro and not historia.plano.falhas:  # o erro pode ser de qualquer um
        falharam = set(loja.raias)
    elif Falha.MORTE not in historia.plano.falhas.values():  # ou de quem recebeu uma repetição
        falharam |= sairam_da_rotina
    sem_ack = {raia for raia in loja.raias if loja.na_fila(raia) and not loja.excecao}
    falharam |= sem_ack
    so_aparece_em: dict[Tipo, set[str]] = {
        "pergunta": set(),
        "feito": set(),
        "recebe": sem_ack,
        "recebe-de-novo": falharam,
        "ack": falharam,
        "trabalho": falharam | sairam_da_rotina,
    }
    chamadas = {}  # {id do pedido: a última chamada do coordenador}
    for registro in registros:
        passo = registro.passo
        if passo.tipo in ("pergunta", "aviso"):
            chamadas[passo.pedido] = passo
        elif passo.tipo == "silencio" and chamadas[passo.pedido].tipo == "pergunta":
            passo = passo._replace(texto=f"{passo.texto} ao preparar")  # que não é desenhado
        if passo.de in so_aparece_em.get(passo.tipo, loja.raias):
            yield registro._replace(passo=passo)
