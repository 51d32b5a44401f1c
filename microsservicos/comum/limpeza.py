"""O que --limpar faz com uma pasta de dados: apaga tudo ou nada, e só o que é da loja."""

import shutil
from pathlib import Path

from comum.banco import ler_todos
from comum.terminal import dizer, sair_com_erro
from comum.travas import apagar_travas_danificadas, ocupar

# O que o Finder, o Explorador de Arquivos e o KDE deixam numa pasta que alguém abriu.
DO_SISTEMA = [".DS_Store", "._*", ".localized", "[Dd]esktop.ini", "Thumbs.db", ".directory"]


def preparar_limpeza(pasta: Path, tabelas: dict[str, str]) -> None:
    """Ocupa a pasta. Encerra o programa se ela está em uso ou tem arquivos de outra pessoa.

    tabelas: {nome do banco: o SQL dele}.
    """
    descartaveis = [*DO_SISTEMA, "coordenador.log"]
    for nome in tabelas:
        descartaveis += [f"{nome}.db{fim}" for fim in ("", "-wal", "-shm", "-journal")]
    for arquivo in sorted(pasta.glob("*")):  # com `--dados .`, esta é a pasta do próprio código
        if not any(arquivo.match(padrao) for padrao in descartaveis):
            sair_com_erro(
                f"nada foi apagado: {pasta} tem arquivos que não são da loja, como {arquivo.name}. "
                "Tire-os de lá ou escolha outra pasta com --dados"
            )
    apagar_travas_danificadas(pasta)
    ocupar(pasta)


def restaurar_dados(pasta: Path, tabelas: dict[str, str]) -> None:
    """Depois de `preparar_limpeza`, troca a pasta por uma nova, com os dados iniciais.

    A pasta é renomeada de uma vez, e só depois apagada. Se o sistema não deixa, encerra o programa.
    """
    apagada = pasta.with_suffix(".apagada")
    # No Windows, o que alguém ainda está lendo fica para a próxima vez.
    shutil.rmtree(apagada, ignore_errors=True)
    if pasta.exists():
        try:
            pasta.rename(apagada)
        except OSError as erro:
            sair_com_erro(f"nada foi apagado: {erro}")
        shutil.rmtree(apagada, ignore_errors=True)
    ler_todos(pasta, tabelas).close()  # cria os bancos
    dizer(f"{pasta}: dados iniciais restaurados")
