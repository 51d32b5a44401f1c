"""A tela de um serviço no seu próprio terminal. Este arquivo só escreve.

As linhas numeradas são os passos de `processar_lote`, em saga/servico.py:

    p-1   1 recebe  ◄── estoque.reservado, de Estoque
    p-1   2 grava    ●  cobrar()
    p-1   3 publica ──► pagamento.aprovado, que Envio ouve
    p-1   4 ack         para a fila apagar o que chegou no passo 1
"""

from collections import Counter
from collections.abc import Mapping
from functools import partial

from bastidores.tela import Tela
from comum.terminal import POUCOS, abreviar, dizer
from saga.coreografia import EVENTOS, Evento
from saga.servico import Tratador

ACK = "4 ack         para a fila apagar o que chegou no passo 1"
QUEDAS = {  # para cada momento de --falha, o passo que não veio
    "antes-de-gravar": "  cai      ×  antes de gravar",
    "antes-de-responder": "  cai      ×  antes de publicar",
    "depois-de-responder": "  cai      ×  antes do ack",
}


class Diario(Tela):
    """Mostra os quatro passos de cada evento. ouve: como em `Servico`."""

    def __init__(self, ouve: Mapping[str, Tratador]):
        self.ouve = ouve
        self.recebidos: list[Evento] = []  # o lote cujo passo 2 ainda falta mostrar

    def mostrar_chegada(self, eventos: list[Evento]) -> None:
        """Passo 1, depois de uma linha vazia."""
        self.recebidos = eventos
        dizer("")
        _escrever(eventos, [_linha_da_chegada(evento) for evento in eventos])

    def mostrar_trabalho(self, respostas: list[Evento]) -> None:
        """Passo 2, uma vez só para cada lote."""
        linhas = []
        for evento, resposta in zip(self.recebidos, respostas):
            linhas.append(_linha_do_trabalho(self.ouve[evento.tipo], resposta))
        _escrever(self.recebidos, linhas)
        self.recebidos = []

    def mostrar_saida(self, eventos: list[Evento]) -> None:
        """Passo 3. O pedido.criado não vem de um lote, então sai separado e sem o número."""
        passo = "3 publica"
        if any(evento.tipo == "pedido.criado" for evento in eventos):
            passo = "  publica"
            dizer("")
        _escrever(eventos, [_linha_da_saida(passo, evento) for evento in eventos])

    def mostrar_ack(self, eventos: list[Evento]) -> None:
        """Passo 4."""
        _escrever(eventos, [ACK] * len(eventos))

    def mostrar_queda(self, evento: Evento, quando: str) -> None:
        """Diz antes de qual passo o serviço caiu."""
        _escrever([evento], [QUEDAS[quando]], "vermelho")


def _escrever(eventos: list[Evento], linhas: list[str], cor: str = "") -> None:
    """Escreve a linha de cada evento, com o id do pedido. Se são muitos, conta as linhas iguais."""
    if len(eventos) <= POUCOS:
        com_rotulo = [(evento.id_do_pedido, linha) for evento, linha in zip(eventos, linhas)]
    else:
        com_rotulo = [(f"{vezes} ×", linha) for linha, vezes in Counter(linhas).items()]
    for rotulo, linha in com_rotulo:
        dizer(abreviar(f"{rotulo:5} {linha}"), cor)


def _linha_da_chegada(evento: Evento) -> str:
    seta = "◄══" if evento.pedido["motivo"] else "◄──"
    publicador = EVENTOS[evento.tipo].publicador.capitalize()
    origem = "reentregue: faltou o ack" if evento.reentregue else f"de {publicador}"
    return f"1 recebe  {seta} {evento.tipo}, {origem}"


def _linha_do_trabalho(tratador: Tratador, resposta: Evento) -> str:
    """Só lê o pedido da resposta, porque a função pode ter alterado o que recebeu."""
    funcao = tratador.func if isinstance(tratador, partial) else tratador
    nome = getattr(funcao, "__name__", type(funcao).__name__)  # um objeto com __call__ não tem nome
    if resposta.causa_repetida:
        return f"2 pula        {nome}(), porque já tratou este evento"
    linha = f"2 grava    ●  {nome}()"
    if resposta.tipo.endswith(".recusado"):
        return _com_o_motivo(f"{linha} recusa", resposta)
    return linha


def _linha_da_saida(passo: str, evento: Evento) -> str:
    seta = "══►" if evento.pedido["motivo"] else "──►"
    linha = f"{passo} {seta} {evento.tipo}"
    ouvintes = EVENTOS[evento.tipo].ouvintes
    if evento.causa_repetida:
        return f"{linha}, que já estava gravado"
    if ouvintes:
        return f"{linha}, que {_quem_ouve(ouvintes)}"
    return _com_o_motivo(linha, evento)


def _quem_ouve(ouvintes: list[str]) -> str:
    *outros, ultimo = [nome.capitalize() for nome in ouvintes]
    return f"{', '.join(outros)} e {ultimo} ouvem" if outros else f"{ultimo} ouve"


def _com_o_motivo(linha: str, evento: Evento) -> str:
    motivo = evento.pedido["motivo"]
    return f"{linha}: {motivo}" if motivo else linha
