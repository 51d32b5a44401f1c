"""O palco do 2PC: o coordenador e o log em cima, as duas fases no meio e os setores embaixo.

Também desenha as lojas do primeiro capítulo, que têm um coordenador, mas não têm fases nem log.
"""

from collections.abc import Iterator
from typing import NamedTuple

from comum.raias import Tipo
from duas_fases.diagrama import COORDENADOR
from historia import Historia, estados
from lados import Lado
from palco import (
    LARGO,
    MINIATURA,
    SETORES,
    PalcoDeSetores,
    Planta,
    cartao,
    cartao_gravado,
    fio_ate_o_banco,
    no_banco,
    rodape,
    rodape_de_estoque,
)
from pecas import FUNDO, Peca, Ponto, Rotulo, caixa, cilindro, fio, no_tom, pilula, retangulo

Y_DAS_FASES = {1: 134, 2: 192}
PROMESSAS = {
    "pedidos": "concluir",
    "estoque": "separar",
    "pagamentos": "cobrar",
    "envio": "despachar",
}
RESPOSTAS: dict[Tipo, Rotulo] = {
    "sim": Rotulo("SIM", "forte branco"),
    "recusa": Rotulo("NÃO", "forte branco"),
    "feito": Rotulo("", "branco", "certo"),
    "silencio": Rotulo("", "branco", "relogio"),
}


class Mensagem(NamedTuple):
    """O que o coordenador mandou a um setor, e o que ouviu de volta."""

    para: str
    fase: int
    nome: str  # preparar, confirmar, abortar ou fazer
    resposta: Tipo | None = None
    antiga: bool = False  # se é de antes da recuperação


class Palco2PC(PalcoDeSetores):
    """Desenha um pedido no monolito."""

    TIPOS = {"pergunta", "aviso", "trabalho", "log", "commit", "rollback", "queda", "reinicio"}
    TIPOS |= RESPOSTAS.keys()

    def __init__(self, lado: Lado):
        super().__init__(lado)
        self.um_banco_so = lado.loja.bancos["pedidos"] is lado.loja.bancos["envio"]
        self.tem_fases = bool(self.historia.passos("pergunta"))
        confirmou = any(passo.texto == "confirmar" for passo in self.historia.passos("aviso"))
        self.sem_log = confirmou and not self.historia.agora.decididos

    def lugar(self, quem: str, planta: Planta) -> Peca:
        """O coordenador fica no alto, no meio."""
        if quem != COORDENADOR:
            return planta.setor(quem)
        return Peca("", max(planta.coluna, 150), 36).em(Ponto(planta.largura / 2, 52))

    def desenhar(self, historia: Historia, planta: Planta) -> Iterator[Peca]:
        """Devolve as peças, de cima para baixo."""
        if self.tem_fases and planta != MINIATURA:
            yield from _faixas(historia, planta)
        yield self._rede(planta)
        if self.tem_fases:
            yield from self._log(historia, planta)
        yield from self.programa(historia, COORDENADOR, planta)
        yield from self._fala(historia, planta)
        yield from self._mensagens(historia, planta)
        for setor in SETORES:
            yield from self.programa(historia, setor, planta)
            yield fio_ate_o_banco(setor, planta)
            if planta != MINIATURA:
                yield from _no_banco(historia, setor, planta)
        yield from self._bancos(planta)

    def _rede(self, planta: Planta) -> Peca:
        """Os fios saem do coordenador e descem até cada setor."""
        coordenador = self.lugar(COORDENADOR, planta).base
        y = coordenador.y + 21
        primeiro, *do_meio, ultimo = [planta.setor(setor).topo for setor in SETORES]
        arco = f"M{primeiro}V{y + 10}q0-10 10-10H{ultimo.x - 10}q10 0 10 10L{ultimo}"
        return fio(arco + "".join(f"M{ponta}V{y}" for ponta in (coordenador, *do_meio)))

    def _log(self, historia: Historia, planta: Planta) -> Iterator[Peca]:
        coordenador = self.lugar(COORDENADOR, planta)
        if self.sem_log:
            log, conteudo = cilindro("tracejado", 124, 58, ""), Rotulo("sem log")
        elif historia.agora.decididos:
            log, conteudo = cilindro("banco", 124, 58, "log"), Rotulo("CONFIRMAR", "forte verde")
        else:
            log, conteudo = cilindro("banco", 124, 58, "log"), Rotulo("vazio", "cinza")
        log = log._replace(svg=no_tom("vermelho", log.svg, conteudo.svg(y=9)))
        log = log.em(Ponto(planta.setor("envio").centro.x, coordenador.centro.y - 4), "log")
        yield log
        if not self.sem_log:
            yield fio(f"M{coordenador.direita}H{log.esquerda.x}")

    def _fala(self, historia: Historia, planta: Planta) -> Iterator[Peca]:
        """O balão do coordenador fica até ele ter outra coisa a dizer, ou cair."""
        fala = self._o_que_diz(historia)
        if fala and not historia.fora_do_ar(COORDENADOR):
            tom, *linhas = fala
            balao = caixa("claro", tom, 172, 44, *(Rotulo(l, "forte") for l in linhas), raio=12)
            bico = no_tom(tom, '<path class="claro" d="M85-7l11 7l-11 7"/>')
            centro = self.lugar(COORDENADOR, planta).esquerda.mais(-104, 2)
            yield balao._replace(svg=balao.svg + bico).em(centro, "fala")

    def _o_que_diz(self, historia: Historia) -> tuple[str, ...]:
        """Devolve o tom e as duas linhas do balão, ou nada."""
        decidiu = bool(historia.agora.decididos)
        match historia.ultimo("rollback", "silencio", "reinicio", "log"):
            case "rollback":
                return "roxo", "ROLLBACK", "da compra inteira!"
            case "silencio" if decidiu:
                return "ambar", "Sem resposta.", "A decisão fica."
            case "silencio":
                return "ambar", "O voto não veio.", "Conta como NÃO."
            case "reinicio":
                return "ambar", "Quem está", "em dúvida?"
            case "log" if self.sem_log:
                return "roxo", "Não me lembro:", "abortar."
            case "log" if not decidiu:
                return "roxo", "Não está no log:", "abortar."
            case "log" if historia.passos("reinicio"):
                return "verde", "Está no log:", "confirmar."
        return ()

    def _mensagens(self, historia: Historia, planta: Planta) -> Iterator[Peca]:
        """Quando alguém volta, as respostas à recuperação tomam o lugar dos votos."""
        recuperando = historia.ultimo() == "reinicio"
        for mensagem in _mensagens_de(historia):
            x = planta.setor(mensagem.para).centro.x
            y = Y_DAS_FASES[mensagem.fase] if self.tem_fases else 156
            nome = f"{mensagem.para}.{'voto' if mensagem.fase == 1 else 'aviso'}"
            entrada = "" if mensagem.resposta or mensagem.antiga else "desce"
            if mensagem.fase == 2 or not recuperando:
                yield _pilula_de(mensagem, planta).em(Ponto(x, y), nome, entrada=entrada)
        for setor in SETORES if recuperando else []:
            em_duvida = historia.agora.raias[setor].promessas
            tom, texto = ("ouro", "Eu estou!") if em_duvida else ("cinza", "Eu não.")
            centro = Ponto(planta.setor(setor).centro.x, Y_DAS_FASES[1])
            yield pilula("claro", tom, Rotulo(texto, "forte"), 26).em(centro, f"{setor}.duvida")

    def _bancos(self, planta: Planta) -> list[Peca]:
        bancos = [planta.banco(setor) for setor in SETORES]
        if not self.um_banco_so:
            return bancos
        largura = bancos[-1].direita.x - bancos[0].esquerda.x
        banco = cilindro("banco", largura, bancos[0].altura, "um banco só")
        return [banco.em(Ponto(planta.largura / 2, bancos[0].centro.y), camada=FUNDO)]


def _faixas(historia: Historia, planta: Planta) -> Iterator[Peca]:
    primeira = "recuperação" if historia.ultimo() == "reinicio" else "fase 1: votar"
    for y, texto in zip(Y_DAS_FASES.values(), [primeira, "fase 2: avisar"]):
        faixa = caixa("faixa", "cinza", planta.largura - 8, 48, raio=12)
        faixa = faixa.em(Ponto(planta.largura / 2, y - 3), camada=FUNDO)
        yield faixa
        yield pilula("faixa", "nevoa", Rotulo(texto), 20).em(faixa.topo.mais(y=-2))


def _mensagens_de(historia: Historia) -> list[Mensagem]:
    """Devolve a última mensagem que cada setor recebeu em cada fase."""
    mensagens: list[Mensagem] = []
    for passo in historia.passos():
        if passo.de == COORDENADOR and passo.para:
            nome, *_ = passo.texto.split()  # sem o "(em vão)"
            mensagens.append(Mensagem(passo.para, 2 if passo.tipo == "aviso" else 1, nome))
        elif passo.tipo in RESPOSTAS:
            mensagens[-1] = mensagens[-1]._replace(resposta=passo.tipo)
        elif passo.tipo == "reinicio":
            mensagens = [mensagem._replace(antiga=True) for mensagem in mensagens]
    return list({(mensagem.para, mensagem.fase): mensagem for mensagem in mensagens}.values())


def _pilula_de(mensagem: Mensagem, planta: Planta) -> Peca:
    """A mensagem fica à esquerda, e a resposta, quando vem, na ponta direita."""
    largura, tom = 140 if planta == LARGO else 128, _tom_de(mensagem)
    forma = "tracejado" if mensagem.resposta == "silencio" else "vazado"
    svg, ponta = retangulo(forma, largura, 26, 13), 0
    if mensagem.resposta:
        resposta = RESPOSTAS[mensagem.resposta]
        ponta = max(resposta.largura + 12, 38)
        x = (largura - ponta) / 2
        svg += retangulo("cheio", ponta, 26, 13, x) + resposta.svg(x)
    svg += Rotulo(mensagem.nome, "tinta").svg(x=1 - ponta / 2, y=-1)
    return Peca(no_tom(tom, svg), largura, 26, raio=13)


def _tom_de(mensagem: Mensagem) -> str:
    if mensagem.antiga:
        return "antiga"
    if mensagem.resposta == "silencio":
        return "vermelho"
    if mensagem.resposta == "recusa" or mensagem.nome == "abortar":
        return "roxo"
    if mensagem.resposta == "sim" or mensagem.nome == "confirmar":
        return "verde"
    return "cinza"


def _no_banco(historia: Historia, setor: str, planta: Planta) -> Iterator[Peca]:
    """Devolve o cartão do pedido e, no pé do banco, a trava ou uma linha cinza."""
    if peca := _cartao_de(historia, setor, planta):
        yield no_banco(peca, 0, setor, "cartao", planta)
    if historia.agora.raias[setor].travas:
        todos = historia.em_unidades(historia.na_prateleira())
        travado = {"estoque": todos, "pagamentos": "saldo"}.get(setor, "pedido")
        trava = caixa("claro", "ouro", planta.coluna - 14, 28, Rotulo(travado, "forte", "cadeado"))
        yield trava.em(planta.banco(setor).base.mais(y=-32), f"{setor}.trava")
    elif setor == "estoque":
        yield rodape_de_estoque(historia, planta)
    elif setor == "pedidos" and estados(historia.agora) == ["cancelado"]:
        yield rodape("cancelado", setor, planta)


def _cartao_de(historia: Historia, setor: str, planta: Planta) -> Peca | None:
    raia = historia.agora.raias[setor]
    if raia.promessas:
        return cartao("claro", "ambar", "promessa", f"de {PROMESSAS[setor]}", planta)
    avisos = [m.nome for m in _mensagens_de(historia) if (m.para, m.fase) == (setor, 2)]
    if avisos == ["abortar"]:
        return cartao("tracejado", "cinza riscado", "promessa", "abortada", planta)
    desfeito = historia.ultimo() == "rollback"
    mudancas = (historia.ate(-1) if desfeito else historia).mudancas(setor)
    if not mudancas:
        return None
    if desfeito:
        return cartao("tracejado", "cinza riscado", mudancas[-1].texto, "ROLLBACK", planta)
    if raia.provisorio:
        return cartao("tracejado", "cinza", mudancas[-1].texto, "provisório", planta)
    return cartao_gravado(mudancas[-1], planta)
