"""O laço de um serviço: conecta ao RabbitMQ e consome a fila. Se a conexão cai, reconecta."""

import time
from typing import NoReturn

from bastidores.falhas import FilaComFalhas, Interferencia
from bastidores.tela import Tela
from comum.terminal import dizer, variavel
from mensageria.conexao import Espera, SemConexao, conectar, ler_enderecos
from mensageria.fila import Fila
from mensageria.registro import identificar
from saga.servico import Servico


def servir(
    servico: Servico, nome_da_loja: str, tela: Tela, interferencia: Interferencia
) -> NoReturn:
    """A cada conexão, recupera e dá uma volta depois da outra, até o programa morrer."""
    enderecos = ler_enderecos()
    id_do_banco = identificar(servico.banco)
    espera = Espera(servico.nome)
    omitir_ouvindo = bool(variavel("OMITIR_OUVINDO"))  # para não cortar o desenho de outro serviço
    while True:
        try:
            conexao, onde = conectar(enderecos)
            with conexao:
                espera.vigiar(conexao)
                fila: Fila | FilaComFalhas
                fila = Fila(conexao, nome_da_loja, servico.nome, id_do_banco, tela)
                if not omitir_ouvindo:
                    dizer(f"{servico.nome}: ouvindo a fila {fila.nome}, em {onde}")
                espera.terminar()
                if interferencia.passo or interferencia.momento_da_falha:
                    fila = FilaComFalhas(fila, tela, servico, interferencia)
                servico.recuperar()
                while True:
                    servico.dar_uma_volta(fila)  # o de Pedidos está em saga/caixa_de_saida.py
        except SemConexao as erro:  # o que estava sem ack volta para a fila
            espera.avisar(str(erro))
            omitir_ouvindo = False  # quem disse que está esperando diz também quando a espera acaba
        time.sleep(0.5)
