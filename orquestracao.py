"""Inicia Pedidos, Estoque, Pagamentos e Envio, nesta ordem, e os mantém rodando.

Este é o lançador. Ele não participa da saga, que é coreografada, e só digita por você os comandos
de cada terminal. Roda até um Ctrl-C ou um Ctrl-D, que encerram tudo e mostram o veredito.

O lançador espera o RabbitMQ responder, mas não espera nenhum serviço ficar pronto. Cada serviço
declara as filas de todos, então um evento pode esperar na fila por quem ainda não começou.
"""

import sys
from argparse import Namespace
from pathlib import Path

# Os módulos abaixo estão na pasta dos serviços.
sys.path.insert(0, str(Path(__file__).resolve().parent / "microsservicos"))

from bastidores.pasta_da_loja import pasta_da_saga
from comum.opcoes import LinhaDeComando, palavras_do_pedido
from comum.pasta import Pasta
from comum.terminal import configurar_terminal, dizer
from lancador import apoio
from lancador.programa import Programa, gravar_pedido
from lancador.supervisor import Supervisor
from saga.coreografia import SERVICOS  # ["pedidos", "estoque", "pagamentos", "envio"]


def main() -> int:
    """Faz o que a linha de comando pede e devolve o status de saída."""
    configurar_terminal()
    opcoes = ler_opcoes()
    pasta = pasta_da_saga(opcoes.dados, esperar=not opcoes.estado)
    if opcoes.estado:
        apoio.mostrar_estado(pasta)
    elif opcoes.limpar:
        apoio.limpar(pasta)
    else:
        apoio.conferir_antes_de_iniciar(opcoes, pasta)
        return lancar(opcoes, pasta)
    return 0


def lancar(opcoes: Namespace, pasta: Pasta) -> int:
    """Roda até um Ctrl-C ou, com --ate-concluir, o último pedido. Devolve o status de saída."""
    rabbitmq = Programa("rabbitmq", ["microsservicos/rabbitmq.py"], pasta, capturar_saida=True)
    servicos = [programa_do_servico(nome, opcoes, pasta) for nome in SERVICOS]
    # O supervisor é quem vigia esses programas. Ele precisa ser criado antes do passo 1, porque
    # anota que pedidos já existiam e que bancos outro programa já tinha aberto.
    supervisor = Supervisor(rabbitmq, servicos, opcoes, pasta)
    dizer("Sou o lançador: digito os comandos por você e não participo da saga.")

    # 1. Mandar Pedidos gravar a compra no banco dele. A saga só começa no passo 3.
    if not opcoes.sem_pedido:
        dizer("Faço a compra. Por enquanto, Pedidos só a grava no banco dele:")
        palavras = palavras_do_pedido(opcoes)  # como ["--cenario", "sem-estoque"]
        status = gravar_pedido(palavras, pasta, de_arquivo=opcoes.arquivo is not None)
        if status != 0:
            return status

    try:
        supervisor.ouvir_o_teclado()

        # 2. Iniciar o RabbitMQ e esperar por ele. Antes disso, os serviços só reclamariam.
        dizer("Procuro o RabbitMQ, que guarda as filas (Ctrl-C encerra):")
        supervisor.mostrar_e_iniciar(rabbitmq)
        supervisor.esperar_o_rabbitmq()

        # 3. Iniciar Pedidos, Estoque, Pagamentos e Envio, nesta ordem.
        a_iniciar = supervisor.escolher_e_mostrar_servicos()
        variaveis = supervisor.variaveis_de_ambiente()
        for servico in a_iniciar:
            servico.iniciar(variaveis)

        # 4. Manter os programas rodando e obedecer ao que você digita.
        while not supervisor.acabou():
            supervisor.vigiar_e_obedecer()
    except KeyboardInterrupt:
        supervisor.anotar_o_ctrl_c()

    # 5. Encerrar tudo e mostrar o veredito.
    return supervisor.encerrar()


def programa_do_servico(nome: str, opcoes: Namespace, pasta: Pasta) -> Programa:
    """Monta o comando de um dos SERVICOS e devolve o programa dele, ainda sem iniciá-lo."""
    comando = [f"microsservicos/servico_{nome}.py"]
    if nome == "pedidos":
        comando.append("--sem-pedido")  # não cria outro pedido, mas publica o do passo 1
    if opcoes.passo:
        comando.append("--passo")

    # Com --falha QUEM:QUANDO, o serviço cai sozinho. Sem o QUANDO, o passo 3 nem o inicia.
    opcao_de_falha = []
    if opcoes.falha and opcoes.falha.quem == nome and opcoes.falha.quando:
        opcao_de_falha = ["--falha", opcoes.falha.quando]
    return Programa(nome, comando, pasta, opcao_de_falha)


def ler_opcoes() -> Namespace:
    """Devolve as opções da linha de comando. Encerra o programa se uma está errada."""
    parser = LinhaDeComando(__doc__)
    parser.aceitar_pedidos()
    parser.aceitar_passo()
    parser.aceitar_falha(SERVICOS)
    parser.aceitar_modos(
        {
            "--estado": "só mostra o estado dos bancos, em JSON",
            "--limpar": "só restaura os dados iniciais",
            "--sem-pedido": "não manda nenhum pedido",
        }
    )
    ajuda = "termina, com o veredito, quando nenhum pedido está pendente"
    parser.add_argument("--ate-concluir", action="store_true", help=ajuda)
    de_rodar = [*parser.opcoes_de_pedido, "--passo", "--falha", "--ate-concluir"]
    return parser.ler(
        incompativeis={
            "--estado": de_rodar,
            "--limpar": de_rodar,
            "--sem-pedido": parser.opcoes_de_pedido,
            "--ate-concluir": ["--falha", "--passo"],  # --ate-concluir não lê o teclado
        }
    )


if __name__ == "__main__":
    sys.exit(main())
