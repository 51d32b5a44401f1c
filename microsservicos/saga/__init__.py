"""A SAGA coreografada, sem a biblioteca pika. Leia nesta ordem:

coreografia.py      a tabela dos eventos: quem publica e quem ouve cada um
servico.py          o que todo serviço faz: receber, gravar, publicar, ack
caixa_de_saida.py   como uma saga começa: Pedidos grava o pedido e depois publica o evento
falhas.py           só com --falha ou --passo: quem cai, e quando
validacao.py, ambiente.py, diagrama.py   conferem, abrem a pasta e desenham; você pode pular
sala.py             só serve a uma loja em vários computadores; você também pode pular
"""
