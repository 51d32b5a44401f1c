"""O que o lançador confere antes de iniciar os programas."""

import os
from argparse import Namespace

from comum.opcoes import ler_pedidos
from comum.pasta import Esquemas, Pasta
from comum.terminal import dizer, sair_com_erro
from execucao.opcoes import conferir_o_pika_e_o_endereco
from execucao.pasta_da_loja import conferir_o_banco_de_pedidos, numa_sala
from execucao.relatorio import como_terminar, ha_pendentes


def conferir_antes_de_lancar(pasta: Pasta, opcoes: Namespace) -> None:
    """Encerra o lançador, com uma linha só, se algo impediria os programas de rodar."""
    if numa_sala(pasta):  # ele tomaria os serviços dos colegas
        sair_com_erro(
            "você está numa sala, e cada um inicia só o seu serviço, sem o lançador. "
            "Para ter uma loja só sua, use um terminal sem a variável LOJA "
            "e não ponha a pasta da sala em --dados"
        )
    conferir_o_pika_e_o_endereco()
    if opcoes.arquivo is None or not _e_um_pipe(opcoes.arquivo):
        ler_pedidos(opcoes)  # só para recusar um pedido malformado
    conferir_o_banco_de_pedidos(pasta)
    if opcoes.falha and opcoes.falha.quando and ha_pendentes(pasta):
        terminar = como_terminar(pasta)
        sair_com_erro(f"--falha atingiria um pedido antigo, ainda pendente. Antes: {terminar}")


def _e_um_pipe(arquivo: str) -> bool:
    """Diz se o valor de --arquivo só pode ser lido uma vez. Nesse caso, quem o lê é Pedidos."""
    comum = os.path.isfile(arquivo) or os.path.isdir(arquivo)
    return arquivo == "-" or (os.path.exists(arquivo) and not comum)


def avisar_dos_bancos_em_uso(pasta: Pasta, esquemas: Esquemas) -> None:
    """Só avisa, sem encerrar, porque quem abriu um banco pode ser também o DB Browser."""
    if arquivos := pasta.bancos_em_uso(esquemas):
        conselho = "Feche esse programa. Um serviço em outro terminal pode atender no lugar do meu."
        dizer(f"Atenção: outro programa usa {', '.join(arquivos)}.\n{conselho}", "forte")
