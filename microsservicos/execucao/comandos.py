"""Os comandos que o lançador digita por você. Quem os executa é `iniciar`, em orquestracao.py.

Um comando é o arquivo e as opções, como ["microsservicos/servico_envio.py", "--passo"].
"""

import sys
from argparse import Namespace

from comum.opcoes import QuemCai
from comum.pasta import Pasta
from comum.terminal import dizer
from saga.coreografia import SERVICOS


def comando_do_servico(nome: str, opcoes: Namespace) -> list[str]:
    """Devolve o arquivo de um dos SERVICOS e as opções que ele recebe em todo início."""
    comando = [f"microsservicos/servico_{nome}.py"]
    if nome == "pedidos":
        comando.append("--sem-pedido")  # não cria outro pedido, mas publica os que estão gravados
    if opcoes.passo:
        comando.append("--passo")
    return comando


def mostrar_os_comandos(loja: str, pasta: Pasta, opcoes: Namespace) -> dict[str, list[str]]:
    """Mostra e devolve o comando do primeiro início de cada serviço, na ordem de SERVICOS.

    Fica de fora quem --falha deixa fora do ar desde o começo. loja: o nome dela.
    """
    nome_curto = min(SERVICOS, key=len)  # para a linha caber
    dizer(f"Inicio os serviços, em ordem. Cada um tem a sua fila, como {loja}.{nome_curto}:")
    comandos = {}
    for nome in SERVICOS:
        if opcoes.falha == QuemCai(nome, quando=""):  # como em --falha envio
            dizer(f"{nome} está fora do ar. Para ele voltar, digite {nome}", "vermelho")
            continue
        comandos[nome] = comando_do_servico(nome, opcoes)
        if opcoes.falha and opcoes.falha.quem == nome:
            comandos[nome] += ["--falha", opcoes.falha.quando]
        dizer(f"  {pasta.comando(*comandos[nome])}")
    return comandos


def com_o_python(comando: list[str], pasta: Pasta) -> list[str]:
    """Completa o comando com este Python e a pasta de dados. Com -u, um print sai na hora."""
    return [sys.executable, "-u", *comando, "--dados", str(pasta.caminho.parent)]
