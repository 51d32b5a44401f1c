"""Acha o RabbitMQ da loja (o broker) ou, se nenhum responde, liga um nó (servidor) só nosso.

É o que rabbitmq.py e o lançador usam. Este arquivo não faz parte da lição, e você pode pular.
"""

import sys
import time
from copy import copy
from subprocess import Popen

from pika import URLParameters

from comum.terminal import dizer, sair_com_erro
from mensageria.broker_privado import NaoLigou, desta_maquina, ligar_no, livre, servidor_instalado
from mensageria.conexao import (
    NINGUEM_RESPONDE,
    Espera,
    NinguemAtendeu,
    SemConexao,
    conectar,
    ler_enderecos,
)

PRONTO = "rabbitmq: pronto"
DE_OUTRO = "rabbitmq: usando o que responde em {onde}"
MORREU = "rabbitmq: o RabbitMQ que liguei morreu"
NAO_RESPONDEU = "rabbitmq: o RabbitMQ que liguei parou antes de responder"
NAO_E_MEU = """Não fui eu que liguei esse RabbitMQ, então não posso matá-lo.
Como matar um RabbitMQ: "O RabbitMQ perde tudo", em microsservicos/README.md."""


class Broker:
    """O RabbitMQ que está no endereço de RABBITMQ_URL, ou que ainda vai ser ligado ali."""

    def __init__(self) -> None:
        self.enderecos = ler_enderecos()
        self.endereco = self.enderecos[0]  # onde ligamos o nosso nó
        self.nosso_no: Popen[bytes] | None = None  # o processo dele, enquanto ele roda
        self.pronto = False  # se o nosso nó já respondeu

    def achar_ou_ligar(self) -> None:
        """Espera até um RabbitMQ responder. Se ninguém responde nesta máquina, liga um.

        Encerra o programa se tinha de ligar um e não conseguiu.
        """
        maquina, porta = self.endereco.host, self.endereco.port
        espera = Espera("rabbitmq", dizer_como_ligar=False)
        while True:
            try:
                conexao, onde = conectar(self.enderecos)
                break
            except SemConexao as erro:
                primeira_vez = not espera.motivos_ditos
                if primeira_vez and isinstance(erro, NinguemAtendeu) and not desta_maquina(maquina):
                    dizer(f"rabbitmq: não posso ligar um, pois {maquina} não é IPv4 desta máquina")
                if not self.nosso_no and livre(maquina, porta):
                    self._ligar_ou_encerrar()
                elif self.nosso_no and self.nosso_no.poll() is not None:
                    sys.exit(NAO_RESPONDEU)
                elif not (self.nosso_no and NINGUEM_RESPONDE in str(erro)):  # o nosso demora
                    espera.avisar(str(erro))
            time.sleep(0.2)
        conexao.close()
        self.pronto = True
        dizer(PRONTO if self.nosso_no else DE_OUTRO.format(onde=onde))

    def pode_ligar(self) -> bool:
        """Diz se teríamos como ligar um nó, caso a porta ficasse livre."""
        return bool(servidor_instalado()) and desta_maquina(self.endereco.host)

    def desligar(self) -> None:
        """Se há um nó nosso, fecha a entrada do script dele, que o mata, e espera ele sumir."""
        if self.nosso_no:
            self.nosso_no.communicate()
            self.nosso_no = None

    def _ligar_ou_encerrar(self) -> None:
        try:
            self.nosso_no = ligar_no(self.endereco)
        except NaoLigou as erro:
            sair_com_erro(str(erro))

    # --- para o lançador, que não pode parar nem ficar esperando ---

    def vigiar(self) -> bool:
        """Avisa quando o nosso nó fica pronto e, se ele morreu, liga outro, vazio.

        Devolve False, uma vez só, quando uma tentativa de ligar deu errado.
        """
        if self.nosso_no and self.nosso_no.poll() is not None:
            return self._substituir_o_no()
        if self.nosso_no and not self.pronto and _quem_responde([self.endereco]):
            self.pronto = True
            dizer(PRONTO)
        return True

    def matar_ou_ligar(self) -> None:
        """Mata o nosso nó ou, se ninguém responde nesta máquina, tenta ligar um."""
        maquina, porta = self.endereco.host, self.endereco.port
        if self.nosso_no:
            dizer("rabbitmq morreu", "vermelho")  # antes de os serviços reclamarem
            self.desligar()
        elif livre(maquina, porta) and not _quem_responde(self.enderecos):
            self._tentar_ligar()
        else:
            dizer(NAO_E_MEU, "forte")

    def _substituir_o_no(self) -> bool:
        """Diz que o nosso nó morreu e arranja outro RabbitMQ. Se não dá, devolve False."""
        self.desligar()
        dizer(MORREU if self.pronto else NAO_RESPONDEU, "vermelho")
        if onde := _quem_responde([self.endereco]):  # outro programa ligou um na mesma hora
            dizer(DE_OUTRO.format(onde=onde))
            return True
        # Se o nó nem chegou a responder, não insistimos, porque o seguinte teria o mesmo problema.
        return self.pronto and self._tentar_ligar()

    def _tentar_ligar(self) -> bool:
        """Inicia um nó, sem esperar por ele. Se não dá, diz por que e devolve False."""
        try:
            self.nosso_no = ligar_no(self.endereco)
        except NaoLigou as erro:
            dizer(str(erro), "vermelho")
            return False
        self.pronto = False
        return True


def _quem_responde(enderecos: list[URLParameters]) -> str:
    """Faz uma tentativa rápida. Devolve a "máquina:porta" de quem respondeu, ou ""."""
    com_pressa = [copy(endereco) for endereco in enderecos]
    for endereco in com_pressa:
        endereco.stack_timeout = 2  # segundos
    try:
        conexao, onde = conectar(com_pressa)
    except SemConexao:
        return ""
    conexao.close()
    return onde
