"""A metade de baixo do palco: os cilindros, com um cartão para cada coisa que mudou no banco."""

from collections import defaultdict
from collections.abc import Iterator

from comum.veredito import unidades
from duas_fases.diagrama import COORDENADOR
from mensagens import nome_do_evento
from pecas import Clientes, Peca, peca
from saga.coreografia import Evento
from simulacao.loja import LojaSimulada
from simulacao.narrador import Raia, Retrato

PROMESSAS = {
    "pedidos": "concluir",
    "estoque": "separar {}",
    "pagamentos": "cobrar",
    "envio": "despachar",
}


class Bancos:
    """Compara cada retrato da loja com o anterior. com_anotacoes: se as da saga aparecem."""

    def __init__(
        self, loja: LojaSimulada, inicio: Retrato, clientes: Clientes, com_anotacoes: bool
    ):
        self.loja = loja
        self.retrato = inicio
        self.gravado = dict(inicio.raias)  # cada raia, da última vez em que nada era provisório
        self.clientes = clientes
        self.com_anotacoes = com_anotacoes
        self.setores = [raia for raia in loja.raias if raia != COORDENADOR]
        self.cartoes: dict[str, list[Peca]] = defaultdict(list)  # os de cada setor
        self.produto = loja.pedidos["p-1"]["itens"][0]["produto"]  # é o mesmo em todos os pedidos
        consulta = "SELECT inicial FROM produtos WHERE produto = ?"
        (self.inicial,) = loja.bancos["estoque"].execute(consulta, (self.produto,)).fetchone()

    def receber(self, retrato: Retrato, houve_rollback: bool) -> None:
        """Põe nos cilindros o que foi gravado, ou descartado, até este retrato."""
        for setor in self.setores:
            antes, depois = self.gravado[setor], retrato.raias[setor]
            if houve_rollback:
                self.cartoes[setor] += self._provisorios(setor, "descartado", "ROLLBACK")
            if not depois.provisorio:
                for id in self.clientes.nomes:
                    self.cartoes[setor] += self._gravados(setor, id, antes, depois)
                self.gravado[setor] = depois
        self.retrato = retrato

    def _gravados(self, setor: str, id: str, antes: Raia, depois: Raia) -> Iterator[Peca]:
        """A anotação de uma resposta fica dentro do cartão, porque o COMMIT é o mesmo."""
        texto = mudanca(antes.guarda[id], depois.guarda[id], setor)
        novas = [Evento(nova, corpo="") for nova in depois.anotadas if nova not in antes.anotadas]
        anotacoes = [
            peca("anotacao", "anotou ", *nome_do_evento(nova.tipo), de=setor)
            for nova in novas
            if self.com_anotacoes and nova.id_do_pedido == id
        ]
        if id in depois.promessas:  # uma promessa só fica no cilindro enquanto existe
            return
        if id in antes.promessas and depois.guarda[id].startswith(("nada", "cancelado")):
            yield self._cartao(setor, id, "descartado", "promessa", "abortada")
        elif texto.startswith("+"):
            yield self._cartao(
                setor, id, "gravado compensacao", f"↺ {texto}", "✓ COMMIT", *anotacoes
            )
        elif texto or anotacoes:
            classes = "gravado pendente" if texto == "pendente" else "gravado"
            yield self._cartao(setor, id, classes, texto, "✓ COMMIT", *anotacoes)

    def _provisorios(self, setor: str, classe: str, nota: str) -> Iterator[Peca]:
        for id, agora in self.retrato.raias[setor].guarda.items():
            if texto := mudanca(self.gravado[setor].guarda[id], agora, setor):
                yield self._cartao(setor, id, classe, texto, nota)

    def _cartao(self, setor: str, id: str, classe: str, texto: str, nota: str, *mais: Peca) -> Peca:
        valor = peca("valor", self.clientes.selo(id), texto)
        return peca(f"cartao {classe}", valor, peca("nota", nota), *mais, de=setor)

    def pecas(self) -> Iterator[Peca]:
        """Devolve um cilindro para cada setor ou, se todos dividem um banco, um cilindro só."""
        if len(set(self.loja.bancos.values())) == 1:
            tampa = peca("tampa", "um banco só")
            yield peca("banco", tampa, *map(self._conteudo, self.setores), lugar="9 / 1 / auto / 5")
            return
        for coluna, setor in enumerate(self.setores, 1):
            tampa = peca("tampa", "banco")
            yield peca("banco", tampa, self._conteudo(setor), de=setor, lugar=f"9 / {coluna}")

    def _conteudo(self, setor: str) -> Peca:
        raia = self.retrato.raias[setor]
        restam = self.inicial - self.retrato.sairam.get(self.produto, 0)
        prateleira = unidades({"produto": self.produto, "quantidade": restam})
        fundo = []
        if setor == "estoque" and not raia.travas and not raia.provisorio:
            fundo.append(peca("rodape", f"há {prateleira}", de=setor))
        if setor == "pedidos" and COORDENADOR in self.retrato.raias:  # na saga, são cartões
            for fim in ("pendente", "cancelado"):
                if ids := [id for id, como in raia.guarda.items() if como.startswith(fim)]:
                    fundo.append(peca("rodape", *map(self.clientes.selo, ids), fim, de=setor))
        travado = {"estoque": prateleira, "pagamentos": "saldo"}.get(setor, "pedido")
        fundo += [peca("trava", self.clientes.selo(id), travado, de=setor) for id in raia.travas]
        cartoes = [*self.cartoes[setor], *self._provisorios(setor, "provisorio", "provisório")]
        for id in raia.promessas:
            quantos = self.loja.pedidos[id]["itens"][0]["quantidade"]
            o_que = PROMESSAS[setor].format(quantos)
            cartoes.append(self._cartao(setor, id, "promessa", "promessa", f"de {o_que}"))
        return peca("conteudo", *cartoes, peca("fundo", *fundo))


def mudanca(antes: str, depois: str, setor: str) -> str:
    """Diz o que mudou entre dois textos de `Raia.guarda`, como "−2 livros", ou "" se nada mudou."""
    if antes == depois:
        return ""
    if setor == "pedidos":
        return estado(depois)
    if setor == "envio":
        return "um pacote"
    devolveu = depois == "nada" or "estornou" in depois
    quanto = (antes if devolveu else depois).partition(" de ")[0].partition(" (")[0]
    return f"{'+' if devolveu else '−'}{quanto}"


def estado(situacao: str) -> str:
    """Devolve o estado de um pedido sem o motivo, e com o acento."""
    return situacao.partition(":")[0].replace("concluido", "concluído")
