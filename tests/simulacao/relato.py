"""Conta uma história: as raias, o que houve com os produtos, o dinheiro e o pacote, e o erro."""

import textwrap

from comum.raias import SINAL_COMUM, SINAL_DE_QUEDA, Passo, Raias
from comum.terminal import LARGURA, reais
from comum.veredito import Bancos, situacao, unidades
from simulacao.casos import Venda
from simulacao.historia import Historia
from simulacao.registro import SINAL_DE_VEREDITO, SINAL_INTERNO, Registro

MAX_PASSOS = 40  # de uma história que não termina, bastam o começo e o último passo


def contar(historia: Historia) -> str:
    """Devolve a história inteira, em linhas de até 79 colunas."""
    loja = historia.loja
    raias = Raias(loja.raias)
    linhas = [raias.cabecalho()]
    for passo, _, estados in _essenciais(historia.narrar()):
        travadas = [nome for nome, estado in estados.items() if estado.travas]
        sinal = SINAL_COMUM if passo.sinal == SINAL_INTERNO else passo.sinal
        linhas.append(raias.linha(passo._replace(numero=0, sinal=sinal), travadas))
    frases = []
    for id, venda in loja.caso.items():
        fim = situacao(loja.bancos, id).replace("pendente", "pendente para sempre")
        frases.append(f"{dizer_venda(venda)}, e {id} fica {fim}.")
    frases += [_balanco(loja.bancos), historia.erro]
    return "\n".join(linhas + [textwrap.fill(frase, LARGURA) for frase in frases if frase])


def dizer_venda(venda: Venda) -> str:
    """Devolve quem pede o quê, como "Ana pede 2 livros"."""
    itens = ", ".join(map(unidades, venda.pedido["itens"]))
    return f"{venda.pedido['cliente'].capitalize()} pede {itens}"


def _essenciais(registros: list[Registro]) -> list[Registro]:
    """Tira o que se subentende. Dos passos internos de um serviço, só ficam os de quem falhou."""
    falharam = {
        registro.passo.de for registro in registros if registro.passo.sinal == SINAL_DE_QUEDA
    }

    def aparece(passo: Passo) -> bool:
        if passo.sinal == SINAL_INTERNO:
            return passo.de in falharam
        return passo.sinal != SINAL_DE_VEREDITO and passo.texto not in ("preparar", "feito")

    ficam = [registro for registro in registros if aparece(registro.passo)]
    del ficam[MAX_PASSOS:-1]
    return ficam


def _balanco(bancos: Bancos) -> str:
    """Diz o que saiu da prateleira, quem pagou quanto e quantos pacotes partiram."""
    sairam = "SELECT produto, inicial - quantidade AS n FROM produtos WHERE n <> 0"
    pagaram = "SELECT cliente, inicial - saldo AS n FROM clientes WHERE n <> 0"
    produtos = [
        unidades({"produto": produto, "quantidade": quantidade})
        for produto, quantidade in bancos["estoque"].execute(sairam)
    ]
    pagamentos = [
        f"{cliente.capitalize()} pagou {reais(centavos)}"
        for cliente, centavos in bancos["pagamentos"].execute(pagaram)
    ]
    (pacotes,) = bancos["envio"].execute("SELECT count(*) FROM envios").fetchone()
    prateleira = f"O estoque baixou {' e '.join(produtos)}" if produtos else "O estoque não mudou"
    partiu = {0: "nenhum pacote partiu", 1: "um pacote partiu"}.get(pacotes, "os pacotes partiram")
    return f"{prateleira}, {', '.join(pagamentos) or 'ninguém pagou'}, e {partiu}."
