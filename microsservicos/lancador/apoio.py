"""O que orquestracao.py faz com os bancos, e o que ele confere antes de iniciar os programas.

Nada aqui participa da saga, então você pode pular este arquivo.
"""

import os
from argparse import Namespace
from importlib import import_module

from bastidores import sala
from bastidores.pasta_da_loja import (
    ARQUIVO_DO_NOME,
    TABELA_DO_NOME,
    conferir_o_banco_de_pedidos,
    nome_da_loja,
    nome_gravado,
)
from comum.banco import Bancos
from comum.estado import estado_em_json, mostrar_pedidos, pendentes
from comum.opcoes import ler_pedidos
from comum.pasta import Pasta
from comum.terminal import dizer, sair_com_erro
from comum.veredito import julgar
from saga.coreografia import SERVICOS
from saga.servico import RESPOSTAS

ESQUEMAS = {nome: import_module(f"servico_{nome}").TABELAS + RESPOSTAS for nome in SERVICOS}


def mostrar_estado(pasta: Pasta) -> None:
    """Escreve o JSON de --estado. Numa sala, ele só tem os bancos que estão nesta pasta."""
    with pasta.ler({"loja": TABELA_DO_NOME}):  # recusa a pasta que falta e um loja.db ilegível
        sala.recusar_outra_loja(pasta, nome_gravado(pasta))
    esquemas = sala.so_os_bancos_daqui(pasta, ESQUEMAS) if sala.numa_sala(pasta) else ESQUEMAS
    with pasta.ler(esquemas) as bancos:
        dizer(estado_em_json(bancos))


def limpar(pasta: Pasta) -> None:
    """Restaura os dados iniciais e apaga o nome da loja. Numa sala, só encerra o programa."""
    sala.recusar_a_limpeza(pasta)
    pasta.limpar(ESQUEMAS, [ARQUIVO_DO_NOME])


def conferir_antes_de_iniciar(opcoes: Namespace, pasta: Pasta) -> None:
    """Encerra o lançador, com uma linha só, se algo impediria os programas de rodar."""
    sala.recusar_o_lancador(pasta)
    from mensageria.conexao import ler_enderecos  # só aqui o lançador precisa do pika

    ler_enderecos()
    if opcoes.arquivo is None or os.path.isfile(opcoes.arquivo):  # um pipe, só Pedidos lê
        ler_pedidos(opcoes)
    conferir_o_banco_de_pedidos(pasta)
    if opcoes.falha and opcoes.falha.quando and ha_pendentes(pasta):
        terminar = como_terminar(pasta)
        sair_com_erro(f"--falha atingiria um pedido antigo, ainda pendente. Antes: {terminar}")


def avisar_dos_bancos_em_uso(arquivos: list[str]) -> None:
    """Só avisa, sem encerrar, porque quem abriu um banco pode ser também o DB Browser."""
    if arquivos:
        conselho = "Feche esse programa. Um serviço em outro terminal pode atender no lugar do meu."
        dizer(f"Atenção: outro programa usa {', '.join(arquivos)}.\n{conselho}", "forte")


def ha_pendentes(pasta: Pasta) -> bool:
    """Diz se algum pedido ainda não terminou."""
    return bool(pasta.ler_valor("pedidos.db", "SELECT 1 FROM pedidos WHERE estado = 'pendente'"))


def como_terminar(pasta: Pasta) -> str:
    """Devolve o comando que leva os pedidos pendentes até o fim."""
    return pasta.comando("orquestracao.py", "--sem-pedido", "--ate-concluir")


def pedidos_recebidos(bancos: Bancos) -> list[str]:
    """Devolve, em ordem de chegada, os ids dos pedidos que têm um pedido.criado em `respostas`.

    A causa dessa resposta é o id do pedido. Nas outras, a causa é o id de um evento, que tem ":".
    """
    consulta = "SELECT causa FROM respostas WHERE causa NOT LIKE '%:%' ORDER BY rowid"
    return [id for (id,) in bancos["pedidos"].execute(consulta)]


class Relatorio:
    """Lembra como a loja estava quando o lançador começou, para mostrar só o que veio depois."""

    def __init__(self, pasta: Pasta):
        self.pasta = pasta
        self.loja = nome_da_loja(pasta)  # cria a pasta, se ela é nova
        with pasta.ler(ESQUEMAS, esperar=True) as bancos:
            self.pendentes_no_comeco = pendentes(bancos)
            self.recebidos_no_comeco = len(pedidos_recebidos(bancos))

    def mostrar_veredito(self) -> bool:
        """Mostra os pedidos desta execução e o veredito. Devolve True se ele não acha erros.

        Se a pasta sumiu, encerra o lançador, porque o veredito aprovaria bancos novos e vazios.
        """
        if nome_gravado(self.pasta) != self.loja:  # um serviço pode ter criado outra loja ali
            sair_com_erro(f"não há veredito: a loja de {self.pasta.caminho} foi movida ou apagada")
        with self.pasta.ler(ESQUEMAS, esperar=True) as bancos:
            recebidos = pedidos_recebidos(bancos)
            novos = recebidos[self.recebidos_no_comeco :]
            mostrar_pedidos(bancos, self.pendentes_no_comeco + novos)
            veredito = julgar(bancos, duvidas={}, podem_esperar=True, recebidos=recebidos)
        veredito.mostrar()
        return not veredito.erros
