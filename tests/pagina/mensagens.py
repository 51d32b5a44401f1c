"""A metade de cima do palco: por onde as mensagens andam, e onde ficam depois de chegar.

Nada é apagado daqui, para que o fim de uma história mostre o caminho até ele. O lugar de uma peça é
"linha / coluna / até a linha / até a coluna", na grade `.palco` de estilo.css.
"""

from collections import defaultdict
from collections.abc import Iterator

from comum.raias import Passo
from duas_fases.diagrama import COORDENADOR
from pecas import Clientes, Peca, numero, peca

Viagem = tuple[str, str, str, str]  # o texto, e os nomes da origem, do caminho e do destino
FAIXAS = {"fase1": "fase 1: votar", "fase2": "fase 2: avisar", "recuperacao": "recuperação"}
SEM_MENSAGEM = {"silencio": "silêncio", "queda": "× caiu"}
RESPONDEM = ("sim", "recusa", "espera", "feito")


class Fios:
    """No 2PC, um fio desce do coordenador a cada setor e atravessa uma faixa para cada fase."""

    def __init__(self, setores: list[str], clientes: Clientes, com_fases: bool):
        self.setores = setores
        self.clientes = clientes
        self.faixas = ["fase1", "fase2"] if com_fases else ["chamadas"]
        self.paradas: dict[tuple[str, str], list[Passo]] = defaultdict(list)  # por faixa e setor
        self.onde_esta: dict[str, tuple[str, str]] = {}  # {id: onde parou a última mensagem dele}

    def receber(self, passo: Passo) -> Viagem | None:
        """Guarda o passo na faixa e no fio dele. Devolve a viagem, se é uma mensagem."""
        if passo.tipo == "reinicio":
            self.faixas.append("recuperacao")
        elif passo.de == COORDENADOR and passo.para:
            faixa = self.faixas[-1] if passo.tipo == "aviso" else self.faixas[0]
            self.onde_esta[passo.pedido] = faixa, passo.para
        if passo.para or passo.tipo in ("espera", "silencio"):
            self.paradas[self.onde_esta[passo.pedido]].append(passo)
        elif passo.tipo == "queda" and passo.de != COORDENADOR:
            self.paradas["fase1", passo.de].append(passo._replace(pedido=""))
        if not passo.para:
            return None
        return passo.texto, f"{passo.de}.programa", "fios", f"{passo.para}.programa"

    def pecas(self) -> Iterator[Peca]:
        """Devolve os fios e as faixas, com as mensagens paradas nelas."""
        yield peca("fios", lugar="2 / 1 / 8 / 5")
        for linha, faixa in enumerate(self.faixas, 3):
            colunas = [self._coluna(faixa, setor) for setor in self.setores]
            nome = peca("nome", FAIXAS[faixa]) if faixa in FAIXAS else ""
            yield peca(f"faixa {faixa}", nome, *colunas, lugar=f"{linha} / 1 / auto / 5")

    def _coluna(self, faixa: str, setor: str) -> Peca:
        passos = self.paradas[faixa, setor]
        respondidos = {passo.pedido for passo in passos if passo.tipo in RESPONDEM}
        mensagens = []
        for passo in passos:
            palavra = SEM_MENSAGEM.get(passo.tipo, passo.texto.split()[0])
            classes = f"mensagem {passo.tipo}"
            if passo.tipo == "aviso":
                classes += f" {palavra}"
            if passo.para == setor and passo.pedido in respondidos:
                classes += " respondida"
            qual = numero(passo.numero, na_recuperacao=faixa == "recuperacao")
            selo = self.clientes.selo(passo.pedido)
            mensagens.append(peca(classes, qual, selo, palavra, de=setor))
        return peca("paradas", *mensagens)


class Arcos:
    """Na saga, um arco sai de quem publica e cai na fila de quem ouve. Os eventos são numerados."""

    def __init__(self, setores: list[str], clientes: Clientes):
        self.setores = setores
        self.clientes = clientes
        self.eventos: dict[tuple[str, str], list[Peca]] = defaultdict(list)  # por origem e destino

    def receber(self, passo: Passo) -> Viagem | None:
        """Guarda o evento no arco dele e devolve a viagem. Ignora os outros passos."""
        if not passo.para:
            return None
        anteriores = sum(map(len, self.eventos.values()))
        self.eventos[passo.de, passo.para].append(
            peca(
                f"mensagem {passo.tipo}",
                numero(anteriores + 1),
                self.clientes.selo(passo.pedido),
                *nome_do_evento(passo.texto),
                de=passo.de,
            )
        )
        arco = f"{passo.de}.para-{passo.para}"
        return passo.texto, f"{passo.de}.programa", arco, f"{passo.para}.fila"

    def pecas(self) -> Iterator[Peca]:
        """Devolve os arcos, com os eventos em cima. Quando a saga volta, a ida fica apagada."""
        sentidos = {rota: self._sentido(*rota) for rota in self.eventos}
        for (de, para), sentido in sentidos.items():
            linha = {"longo": 3, "volta": 4, "ida": 5}[sentido]
            esquerda, direita = sorted(self.setores.index(setor) + 1 for setor in (de, para))
            apagado = "apagado" if sentido == "ida" and "volta" in sentidos.values() else ""
            arco = f"arco {sentido} para-{para} {apagado}"
            yield peca(arco, de=de, lugar=f"{linha + 1} / {esquerda} / 8 / {direita + 1}")
            lugar = f"{linha} / {esquerda} / auto / {direita + 1}"
            yield peca(f"eventos {sentido} {apagado}", *self.eventos[de, para], lugar=lugar)

    def _sentido(self, de: str, para: str) -> str:
        distancia = self.setores.index(para) - self.setores.index(de)
        return {1: "ida", -1: "volta"}.get(distancia, "longo")


def nome_do_evento(tipo: str) -> tuple[Peca, str]:
    """Separa "pagamento." de "aprovado", porque num lado estreito só cabe a segunda parte."""
    origem, ponto, fato = tipo.partition(".")
    return peca("origem", origem + ponto), fato
