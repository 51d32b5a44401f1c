"""O palco de dois clientes que querem o mesmo produto: a prateleira e o que aconteceu com ela."""

from collections.abc import Iterator
from math import ceil

from comum.raias import Passo
from historia import Historia
from lados import Lado
from palco import LARGO, MINIATURA, Palco, Planta
from pecas import FRENTE, FUNDO, Peca, Ponto, Rotulo, caixa, icone, no_tom, retangulo, selo

CLIENTES = ["ana", "carla"]  # cada uma tem um tom em estilo.css e uma ponta da prateleira
PRODUTOS = ["caneca", "notebook"]  # cada um tem um ícone em modelo.html
MAX_FATOS = 6


class Prateleira(Palco):
    """Desenha dois pedidos ao mesmo tempo, no 2PC ou na saga, quando ninguém cai."""

    PEDIDOS = 2
    TIPOS = {"pergunta", "sim", "espera", "log", "aviso", "feito", "recusa", "problema"}
    TIPOS |= {"evento", "evento-de-volta", "recebe", "trabalho", "compensacao", "ack"}

    def __init__(self, lado: Lado):
        super().__init__(lado)
        pedidos = self.historia.pedidos
        self.ids = {pedido["cliente"]: id for id, pedido in pedidos.items()}
        self.pedem = {p["cliente"]: p["itens"][0]["quantidade"] for p in pedidos.values()}
        if sorted(self.ids) != CLIENTES or self.historia.produto not in PRODUTOS:
            raise ValueError(f"a prateleira só desenha {CLIENTES}, com um de {PRODUTOS}")

    def desenhar(self, historia: Historia, planta: Planta) -> Iterator[Peca]:
        """Devolve as peças, de cima para baixo."""
        altura = 112 if planta == MINIATURA else 148
        movel = caixa("banco", "terra", planta.largura - 24, altura)
        movel = movel.em(
            Ponto(planta.largura / 2, altura / 2 + (100 if planta == MINIATURA else 114)),
            "prateleira",
            FUNDO,
        )
        yield movel
        for cliente in CLIENTES:
            yield from self._cliente(historia, cliente, planta)
        yield from _letreiro(historia, movel)
        yield from self._produtos(historia, movel)
        yield from self._fatos(historia, movel)

    def _levou(self, historia: Historia, cliente: str) -> int:
        """Devolve quantas unidades saíram da prateleira para este cliente."""
        reservas = historia.linhas("estoque", "reservas")
        return sum(r["quantidade"] for r in reservas if r["pedido"] == self.ids[cliente])

    def _prometidas(self, historia: Historia, cliente: str) -> int:
        tem_promessa = self.ids[cliente] in historia.agora.raias["estoque"].promessas
        return self.pedem[cliente] if tem_promessa else 0

    def _cliente(self, historia: Historia, cliente: str, planta: Planta) -> Iterator[Peca]:
        pede = f"{cliente.capitalize()} pede {historia.em_unidades(self.pedem[cliente])}"
        rotulo = Rotulo(pede, "forte grande" if planta == LARGO else "forte")
        peca = caixa("claro", cliente, planta.largura / 2 - 22, 46, rotulo, raio=12)
        pessoa = icone("pessoa", Ponto(-rotulo.largura / 2 - 22, 0), 28, cliente)
        peca = peca._replace(svg=peca.svg + pessoa)
        x = planta.largura / 2 + (peca.largura / 2 + 10) * (1 if CLIENTES.index(cliente) else -1)
        peca = peca.em(Ponto(x, 60))
        yield peca
        if estado := self._selo_de(historia, cliente):
            yield estado.em(peca.base.mais(y=5), f"{cliente}.selo", FRENTE)

    def _selo_de(self, historia: Historia, cliente: str) -> Peca | None:
        tipos = {passo.tipo for passo in historia.passos() if passo.pedido == self.ids[cliente]}
        levou = self._levou(historia, cliente)
        if "problema" in tipos:
            return selo("vermelho", "o SIM não foi cumprido")
        if "recusa" in tipos:
            return selo("roxo", "pedido recusado", "errado")
        if levou and "sim" in tipos:
            return selo("verde", f"levou {levou}", "certo")
        if levou:
            return selo(cliente, f"reservou {levou}")
        if self._prometidas(historia, cliente):
            return selo(cliente, "tem uma promessa")
        if "espera" in tipos:
            return selo("ouro", "esperando a trava", "relogio")
        return None

    def _produtos(self, historia: Historia, movel: Peca) -> Iterator[Peca]:
        """As unidades de Ana são contadas da esquerda, e as de Carla, da direita."""
        total = historia.ate(0).na_prateleira()
        andares = 2 if total > 10 else 1
        altura = (movel.altura - 44) / andares
        colunas = ceil(total / andares)
        largura = min((movel.largura - 20) / colunas, 2 * altura)
        canto = movel.topo.mais(-largura * (colunas - 1) / 2, 36 + altura / 2)
        for andar in range(andares):
            tabua = Peca(
                f'<path class="tabua" d="M{10 - movel.largura / 2:g} 0h{movel.largura - 20}"/>'
            )
            y = canto.y + andar * altura + min(largura, altura) * 0.4
            yield tabua.em(Ponto(movel.centro.x, y), camada=FUNDO)
        a_mais = []
        for posicao in range(total):
            coluna, andar = divmod(posicao, andares)
            centro = canto.mais(coluna * largura, andar * altura)
            tom = self._tom(historia, {"ana": posicao, "carla": total - 1 - posicao})
            svg = icone(historia.produto, Ponto(0, 0), min(largura, altura), "produto")
            yield Peca(no_tom(tom, svg)).em(centro)
            if "vermelho" in tom:
                a_mais.append(centro.x)
        if a_mais:
            centro = Ponto((a_mais[0] + a_mais[-1]) / 2, canto.y + altura * (andares - 1) / 2)
            fundo = caixa("faixa", "vermelho", a_mais[-1] - a_mais[0] + largura, altura * andares)
            yield fundo.em(centro, "a-mais", FUNDO)
            aviso = "faltam {}" if historia.agora.sairam else "prometeu {} a mais"
            yield selo("vermelho", aviso.format(len(a_mais))).em(centro, camada=FRENTE)

    def _tom(self, historia: Historia, posicoes: dict[str, int]) -> str:
        """Devolve o tom de uma unidade. posicoes: {cliente: o lugar dela, a contar da sua ponta}."""
        saiu = any(posicoes[c] < self._levou(historia, c) for c in CLIENTES)
        prometida_a = [c for c in CLIENTES if posicoes[c] < self._prometidas(historia, c)]
        if saiu:
            return "vermelho saiu" if prometida_a else "cinza saiu"
        if len(prometida_a) > 1:
            return "vermelho"
        return prometida_a[0] if prometida_a else "cinza"

    def _fatos(self, historia: Historia, movel: Peca) -> Iterator[Peca]:
        """Devolve uma linha para cada passo que importa, do lado do cliente de que ela fala."""
        posicao = 0
        for numero, passo in enumerate(historia.passos(), 1):
            cliente = historia.pedidos[passo.pedido]["cliente"]
            fato = self._fato(historia.ate(numero), passo, cliente)
            if not fato:
                continue
            if posicao == MAX_FATOS:
                raise ValueError(f"embaixo da prateleira só cabem {MAX_FATOS} linhas")
            linha = caixa("faixa", cliente, fato.largura + 24, 23, fato, raio=12)
            x = (
                (min(movel.largura, 680) - linha.largura)
                / 2
                * (1 if CLIENTES.index(cliente) else -1)
            )
            centro = movel.base.mais(x, 22 + 30 * posicao)
            yield linha.em(centro, f"{cliente}.{passo.tipo}", entrada="sobe")
            posicao += 1

    def _fato(self, historia: Historia, passo: Passo, cliente: str) -> Rotulo | None:
        nome, produtos = cliente.capitalize(), historia.em_unidades(self.pedem[cliente])
        match passo.de, passo.tipo:
            case "estoque", "sim":
                fato = f"Estoque vota SIM: promete {produtos} a {nome}", "certo", "verde"
            case "estoque", "espera":
                fato = f"O pedido de {nome} espera a trava sair", "relogio", "ambar"
            case "estoque", "feito" if self._levou(historia, cliente):
                fato = f"O coordenador confirma: saem {produtos} para {nome}", "certo", "verde"
            case "estoque", "feito":
                fato = f"O coordenador aborta o pedido de {nome}, e a trava sai", "voltar", "roxo"
            case "estoque", "problema":
                fato = f"Estoque não tem como cumprir o SIM a {nome}", "errado", "vermelho"
            case "estoque", "trabalho":
                fato = f"Estoque reserva {produtos} para {nome}, com COMMIT", "certo", "tinta"
            case "estoque", "compensacao":
                fato = f"Estoque compensa: voltam os {produtos} de {nome}", "voltar", "roxo"
            case setor, "recusa":
                motivo = self.historia.motivo(passo)
                fato = f"{setor.capitalize()} recusa {nome}: {motivo}", "errado", "roxo"
            case _:
                return None
        texto, sinal, tom = fato
        return Rotulo(texto, "tinta", sinal, tom)


def _letreiro(historia: Historia, movel: Peca) -> Iterator[Peca]:
    """Devolve o alto da prateleira, que diz quanto há, e a grade de quando ela está travada."""
    quantidade = historia.na_prateleira()
    texto = f"há {historia.em_unidades(quantidade)}" if quantidade else "prateleira vazia"
    rotulo = Rotulo(f"Estoque: {texto}", "forte grande branco", "estoque")
    letreiro = caixa("cheio", "tinta", movel.largura, 32, rotulo).em(movel.topo.mais(y=16))
    yield letreiro
    for id in historia.agora.raias["estoque"].travas:
        grade = no_tom("ouro", retangulo("grade", movel.largura, movel.altura, movel.raio))
        yield Peca(grade).em(movel.centro, camada=FRENTE)
        de_ana = historia.pedidos[id]["cliente"] == "ana"
        centro = letreiro.esquerda.mais(68) if de_ana else letreiro.direita.mais(-68)
        yield selo("ouro", "travada", "cadeado").em(centro.mais(y=1), "trava", FRENTE)
