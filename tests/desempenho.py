"""Qual é mais rápida? Mede os pedidos por segundo das duas lojas, cada uma com a sua referência.

A referência é o trabalho que a arquitetura não tem como evitar. Na 2PC, são cinco gravações
forçadas por pedido. Na saga, são os mesmos eventos nas mesmas filas, sem nenhum banco de dados.
O tempo de iniciar os programas fica de fora.
"""

import os
import sys
import threading
import time
from contextlib import ExitStack, closing
from pathlib import Path
from subprocess import PIPE, Popen
from tempfile import TemporaryDirectory
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "microsservicos"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "monolito"))

from apoio import RABBITMQ, Loja, esperar
from comum.invariantes import violacoes
from mensageria.administracao import apagar_filas
from rastro import PENDENTES, tabelas
from verificador.casos import SUCESSO, numerar

import app
from comum.banco import Banco, abrir, ler_todos
from comum.opcoes import LinhaDeComando, positivo
from comum.terminal import RAIZ, configurar_terminal, dizer, ouvir_entrada
from mensageria.conexao import conectar
from mensageria.fila import Fila
from saga.coreografia import SERVICOS, Evento, novo_evento
from saga.servico import Servico
from servico_pedidos import OUVE, registrar

RESPOSTAS = {  # o que cada serviço publica quando tudo dá certo
    "estoque": "estoque.reservado",
    "pagamentos": "pagamento.aprovado",
    "envio": "envio.despachado",
    "pedidos": "pedido.concluido",
}


def main() -> None:
    """Faz as quatro medidas e mostra a tabela."""
    configurar_terminal()
    parser = LinhaDeComando(__doc__)
    parser.add_argument("--pedidos", metavar="N", type=positivo, default=4000, help="padrão: 4000")
    pedidos = parser.ler().pedidos
    with TemporaryDirectory(ignore_cleanup_errors=True) as pasta, ExitStack() as no_fim:
        loja = Loja(Path(pasta, "dados"))
        loja.ambiente |= {"DO_LANCADOR": "sim", "LOJA": "", "PYTHONPATH": "tests"}
        no_fim.callback(loja.matar_todos)
        segundos = {"2PC": (medir_2pc(loja.dados, pedidos), medir_disco(loja.dados, pedidos))}
        loja.iniciar(RABBITMQ, ate="pronto|usando")
        segundos["saga"] = medir_saga(loja, pedidos), medir_filas(loja, pedidos)
    dizer(f"{f'{pedidos} pedidos':16}{'pedidos/s':>10}{'referência':>12}{'razão':>8}", "forte")
    for nome, (da_loja, da_referencia) in segundos.items():
        razao = f"{da_referencia / da_loja:.2f}".replace(".", ",")
        dizer(f"{nome:16}{pedidos / da_loja:10.0f}{pedidos / da_referencia:12.0f}{razao:>8}")
    dizer("Referências: cinco gravações forçadas (2PC); as mesmas filas, sem banco (saga).")


def medir_2pc(dados: Path, pedidos: int) -> float:
    """Devolve os segundos que monolito/app.py leva do fim da recuperação ao último pedido."""
    comando = [sys.executable, "monolito/app.py", f"--dados={dados}", f"--pedidos={pedidos}"]
    with closing(abastecer(dados / "monolito", app.TABELAS)) as bancos:
        with Popen(comando, cwd=RAIZ, stdout=PIPE) as monolito:
            assert monolito.stdout
            instantes = [time.perf_counter() for _ in monolito.stdout]
        conferir(bancos, pedidos)
    return instantes[-3] - instantes[0]  # as duas últimas linhas são o resumo e o veredito


def medir_disco(dados: Path, pedidos: int) -> float:
    """Devolve os segundos de cinco gravações forçadas por pedido, cada uma num arquivo."""
    with ExitStack() as abertos:
        arquivos = [abertos.enter_context(open(dados / f"{n}.log", "wb", 0)) for n in range(5)]
        inicio = time.perf_counter()
        for arquivo in arquivos * pedidos:
            arquivo.write(b"p-1 CONFIRMAR\n")
            os.fsync(arquivo.fileno())
        return time.perf_counter() - inicio


def medir_saga(loja: Loja, pedidos: int) -> float:
    """Devolve os segundos para gravar os pedidos e para os quatro serviços concluírem todos."""
    pasta = loja.dados / "microsservicos"
    pedidos_novos = [SUCESSO._replace(id=f"p-{n}").como_chega() for n in range(pedidos)]
    with closing(abastecer(pasta, tabelas())) as bancos:
        servicos = loja.iniciar_servicos(*SERVICOS)
        with closing(abrir(pasta / "pedidos.db", tabelas()["pedidos"])) as banco:
            inicio = time.perf_counter()
            registrar(Servico("pedidos", OUVE, banco), pedidos_novos)
        pendente = f"{PENDENTES} DESC LIMIT 1"
        esperar(lambda: not bancos.execute(pendente).fetchall(), "o fim", prazo=60 + pedidos / 10)
        segundos = time.perf_counter() - inicio
        conferir(bancos, pedidos)
    for servico in servicos:
        servico.matar()
    return segundos


def medir_filas(loja: Loja, pedidos: int) -> float:
    """Devolve os segundos de quatro processos que só repassam os eventos. Este faz o de Pedidos."""
    exchange = f"referencia-{os.urandom(3).hex()}"
    eventos = [
        novo_evento("pedido.criado", caso.com_total()) for caso in numerar([SUCESSO] * pedidos)
    ]
    conexao, _ = conectar()
    with conexao:
        fila = FilaQueRepassa(conexao, exchange, "pedidos")
        for nome in "estoque", "pagamentos", "envio":
            codigo = f"import desempenho; desempenho.servir({exchange!r}, {nome!r})"
            loja.executar([sys.executable, "-c", codigo]).esperar_linha("pronto")
        inicio = time.perf_counter()
        fila.publicar(eventos)
        concluidos = 0
        while concluidos < pedidos:
            concluidos += fila.repassar()
        segundos = time.perf_counter() - inicio
    apagar_filas(exchange)
    return segundos


class FilaQueRepassa(Fila):
    """A fila da loja, sem ler nem conferir o corpo de nenhum evento."""

    def _ao_chegar(self, canal: Any, entrega: Any, propriedades: Any, corpo: bytes) -> None:
        id = f"{propriedades.correlation_id}:{RESPOSTAS[self.servico]}"
        self.entregues.put(Evento(id, corpo.decode(), delivery_tag=entrega.delivery_tag))
        self.chegou_algum.set()

    def repassar(self) -> int:
        """Repassa um lote, se houver, e devolve quantos eventos ele tinha."""
        if not self.esperar():
            return 0
        eventos = self.receber()
        self.publicar(eventos)
        self.ack(eventos)
        return len(eventos)


def servir(loja: str, nome: str) -> None:
    """Repassa os eventos de um serviço, até a entrada padrão acabar."""
    ouvir_entrada(threading.Event())
    fila = FilaQueRepassa(conectar()[0], loja, nome)
    dizer("pronto")
    while True:
        fila.repassar()


def abastecer(pasta: Path, esquemas: dict[str, str]) -> Banco:
    """Cria os bancos, com estoque e saldo de sobra, e devolve a conexão que lê todos."""
    bancos = ler_todos(pasta, esquemas)
    bancos.execute("UPDATE produtos SET inicial = 1e9, quantidade = 1e9")
    bancos.execute("UPDATE clientes SET inicial = 1e14, saldo = 1e14")
    return bancos


def conferir(bancos: Banco, pedidos: int) -> None:
    """Encerra o programa, sem mostrar nenhuma medida, se a loja errou."""
    concluidos = bancos.execute("SELECT count(*) FROM pedidos WHERE estado = 'concluido'")
    if concluidos.fetchone() != (pedidos,) or violacoes(bancos):
        sys.exit("o veredito falhou ou nem todos os pedidos foram concluídos, então não há medida")


if __name__ == "__main__":
    main()
