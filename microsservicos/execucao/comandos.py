"""Os comandos que o lançador digita por você. Quem os executa é `iniciar`, em orquestracao.py.

Um comando é o arquivo e as opções, como ["microsservicos/servico_envio.py", "--passo"].
"""

import sys
from argparse import Namespace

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


def primeiros_comandos(opcoes: Namespace) -> dict[str, list[str]]:
    """Devolve {nome: o comando do primeiro início desse serviço}, na ordem de SERVICOS.

    Com --falha QUEM:QUANDO, o comando de quem vai cair leva essa opção. Sem o QUANDO, como em
    --falha envio, o serviço fica de fora, porque está fora do ar desde o começo.
    """
    comandos = {nome: comando_do_servico(nome, opcoes) for nome in SERVICOS}
    if opcoes.falha and opcoes.falha.quando:
        comandos[opcoes.falha.quem] += ["--falha", opcoes.falha.quando]
    elif opcoes.falha:
        del comandos[opcoes.falha.quem]
    return comandos


def mostrar_os_comandos(comandos: dict[str, list[str]], loja: str, pasta: Pasta) -> None:
    """Mostra o que `primeiros_comandos` devolveu, e quem ficou de fora. loja: o nome dela."""
    nome_curto = min(SERVICOS, key=len)  # para a linha caber
    dizer(f"Inicio os serviços, em ordem. Cada um tem a sua fila, como {loja}.{nome_curto}:")
    for nome in SERVICOS:
        if nome in comandos:
            dizer(f"  {pasta.comando(*comandos[nome])}")
        else:
            dizer(f"{nome} está fora do ar. Para ele voltar, digite {nome}", "vermelho")


def com_o_python(comando: list[str], pasta: Pasta) -> list[str]:
    """Completa o comando com este Python e a pasta de dados. Com -u, um print sai na hora."""
    return [sys.executable, "-u", *comando, "--dados", str(pasta.caminho.parent)]
