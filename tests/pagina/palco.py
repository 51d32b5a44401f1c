"""Encena uma história da simulação: a cada passo, o palco, o placar, as raias e uma frase.

Nada aqui é narrado à mão. As peças só mostram o que o narrador registrou.
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from bancos import Bancos
from comum.raias import Passo, Raias
from duas_fases.diagrama import COORDENADOR
from lados import Lado, trecho
from mensagens import Arcos, Fios, Viagem
from pecas import Clientes, Peca, numero, peca
from placar import placar
from simulacao.narrador import Registro, narrar, retratar

REPETICAO = {"recebe-de-novo": "recebeu de novo", "releitura": "recebeu de novo, já anotado"}


class Cena(NamedTuple):
    """Como um lado fica depois de um passo. script.js lê os campos nesta ordem."""

    palco: Peca
    placar: Peca
    raias: str  # o que o passo acrescenta ao desenho do terminal
    fala: str = ""  # o passo numa frase
    viagem: Viagem | None = None
    codigo: dict[str, object] | None = None


class Palco:
    """Roda a história de um lado. cenas[n] é a que vem depois de n `registros`.

    com_anotacoes: se as da saga aparecem. Como os acks, elas só importam quando alguém cai.
    """

    def __init__(self, lado: Lado, com_anotacoes: bool):
        self.lado = lado
        loja = lado.loja
        self.registros = narrar(loja)
        loja.recomecar(loja.plano, loja.observador)
        self.retrato = self.gravado = retratar(loja)  # `gravado` não tem o que é provisório
        self.alguem_cai = any(registro.passo.tipo == "queda" for registro in self.registros)
        self.clientes = Clientes({id: p["cliente"].capitalize() for id, p in loja.pedidos.items()})
        self.bancos = Bancos(loja, self.retrato, self.clientes, com_anotacoes)
        self.setores = self.bancos.setores
        self.tem_log = any(registro.passo.tipo == "pergunta" for registro in self.registros)
        self.mensagens = (
            Fios(self.setores, self.clientes, com_fases=self.tem_log)
            if COORDENADOR in loja.raias
            else Arcos(self.setores, self.clientes)
        )
        self.fora_do_ar = ""
        self.marcas: dict[str, dict[str, Peca]] = defaultdict(dict)  # {raia: {assunto: a marca}}
        self.deram_ack: set[str] = set()
        self.linhas_do_log: list[Peca] = []
        self.ultimo_numero = 0
        self.raias = Raias(loja.raias)
        de_quem = [f"{id} é o pedido de {nome}. " for id, nome in self.clientes.nomes.items()]
        topo = f"{''.join(de_quem)}\n" if self.clientes.varios else ""
        comeco = Cena(self._palco(), self._placar(None), topo + self.raias.cabecalho())
        self.cenas = [comeco, *map(self._encenar, self.registros)]

    def cabecalho(self) -> Peca:
        """Devolve o canto de cima do palco, com o título e o selo de cada cliente."""
        nomes = self.clientes.nomes.items() if self.clientes.varios else ()
        clientes = [peca("cliente", self.clientes.selo(id), nome) for id, nome in nomes]
        lugar = "1 / 1" if isinstance(self.mensagens, Fios) else "1 / 1 / auto / 5"
        return peca("cabecalho", peca("titulo", self.lado.titulo), *clientes, lugar=lugar)

    def _encenar(self, registro: Registro) -> Cena:
        passo, self.retrato = registro.passo, registro.retrato
        if not any(raia.provisorio for raia in self.retrato.raias.values()):
            self.gravado = self.retrato
        self._marcar(passo)
        self.bancos.receber(self.retrato, houve_rollback=passo.tipo == "rollback")
        viagem = self.mensagens.receber(passo)
        travadas = [nome for nome, raia in self.retrato.raias.items() if raia.travas]
        return Cena(
            self._palco(),
            self._placar(registro),
            "\n".join(self.raias.linhas(passo, travadas)),
            self._falar(passo),
            viagem,
            registro.linha and trecho(registro.linha),
        )

    def _placar(self, registro: Registro | None) -> Peca:
        desfecho, fim = registro and registro.desfecho, self.registros[-1].retrato
        return placar(self.gravado, desfecho, fim, self.fora_do_ar, self.clientes)

    def _falar(self, passo: Passo) -> str:
        quem = passo.de.capitalize()
        if passo.para:
            quem = f"De {quem} para {passo.para.capitalize()}"
        if self.clientes.varios and passo.pedido:
            quem += f", no pedido de {passo.pedido}"
        nota = f" ({passo.nota})" if passo.nota else ""
        texto = passo.texto + nota.replace("trava p-", "trava o pedido de p-")
        return self.clientes.por_extenso(f"{texto}." if quem in texto else f"{quem}: {texto}.")

    # --- os programas ---

    def _marcar(self, passo: Passo) -> None:
        """Guarda o que o passo deixa escrito na caixa de um programa ou no log."""
        marcas, selo = self.marcas[passo.de], self.clientes.selo(passo.pedido)
        texto = self.clientes.por_extenso(passo.texto)
        if passo.tipo == "queda":
            self.fora_do_ar = passo.de
        elif passo.tipo == "reinicio":
            self.fora_do_ar = ""
            quando = f" após o passo {self.ultimo_numero}," if passo.de == COORDENADOR else ""
            marcas["queda"] = peca("marca caiu", f"× caiu{quando} e voltou", de=passo.de)
        elif passo.tipo == "recusa":
            motivo = self.clientes.por_extenso(passo.nota or texto.partition(": ")[2])
            marcas[passo.pedido] = peca("marca motivo", selo, motivo, de=passo.de)
        elif passo.tipo == "problema":
            marcas[passo.pedido] = peca("marca quebrou", selo, texto, de=passo.de)
        elif passo.tipo in REPETICAO:
            marcas["repeticao"] = peca("marca de-novo", REPETICAO[passo.tipo], de=passo.de)
        elif passo.tipo == "log" and passo.nota:
            linha = peca("valor", numero(passo.numero), selo, passo.texto)
            self.linhas_do_log.append(peca("cartao gravado", linha))
        elif passo.tipo in ("log", "rollback"):
            qual = numero(passo.numero, na_recuperacao=True)
            marcas["decisao"] = peca("marca", qual, selo, texto)
        elif passo.tipo == "ack" and self.alguem_cai:
            self.deram_ack.add(passo.de)
        self.ultimo_numero = passo.numero or self.ultimo_numero

    def _programa(self, raia: str, lugar: str) -> Peca:
        marcas = list(self.marcas[raia].values())
        if raia == self.fora_do_ar:
            marcas = [peca("marca", "× fora do ar")]
        if set(self.retrato.raias[raia].promessas) - set(self.marcas[raia]):  # e não a quebrou
            marcas.append(peca("marca duvida", "em dúvida", de=raia))
        classes = f"programa {'fora' if raia == self.fora_do_ar else ''}"
        return peca(classes, peca("nome", raia.capitalize()), *marcas, de=raia, lugar=lugar)

    def _fila(self, setor: str, lugar: str) -> Peca:
        eventos = len(self.retrato.raias[setor].fila)
        envelopes = [peca("envelope", peca("so-para-ouvir", "com um evento"))] * eventos
        ack = peca("ack", "ack ✓", de=setor) if setor in self.deram_ack and not eventos else ""
        return peca("fila", "fila", *envelopes, ack, de=setor, lugar=lugar)

    def _programas(self) -> Iterator[Peca]:
        if isinstance(self.mensagens, Fios):
            yield self._programa(COORDENADOR, "1 / 2 / auto / 4")
        if self.tem_log:
            conteudo = peca("conteudo", *self.linhas_do_log or [peca("rodape", "vazio")])
            yield peca("banco log", peca("tampa", "log"), conteudo, lugar="1 / 4")
        for coluna, setor in enumerate(self.setores, 1):
            if isinstance(self.mensagens, Arcos):
                yield self._fila(setor, f"7 / {coluna}")
            yield self._programa(setor, f"8 / {coluna}")

    def _palco(self) -> Peca:
        """Um passo quase nunca muda os três grupos, e o que se repete não aumenta a página."""
        grupos = self.mensagens.pecas(), self._programas(), self.bancos.pecas()
        classes = f"palco {'varios' if self.clientes.varios else ''}"
        return peca(classes, *(peca("grupo", *pecas) for pecas in grupos))
