"""A SAGA coreografada, sem a biblioteca pika. Leia nesta ordem:

coreografia.py      a tabela dos eventos: quem publica e quem ouve cada um
servico.py          o que todo serviço faz: receber, gravar, publicar, ack
caixa_de_saida.py   como uma saga começa: Pedidos grava o pedido e depois publica o evento
validacao.py        confere os eventos e as respostas; você pode pular
"""
