"""A SAGA coreografada, sem a biblioteca pika. Leia nesta ordem:

coreografia.py      a tabela dos eventos: quem publica e quem ouve cada um
servico.py          o que todo serviço faz: receber, gravar, publicar, ack
caixa_de_saida.py   como uma saga começa: Pedidos grava o pedido e depois publica o evento
falhas.py           só com --falha ou --passo: quem cai, e quando

Você pode pular os outros:

validacao.py        confere os eventos e as respostas
pasta_da_loja.py    a pasta de dados, o nome da loja e os bancos
com_o_lancador.py   como orquestracao.py conversa com os programas que ele inicia
sala.py             só serve a uma loja em vários computadores
tela.py             os momentos em que um serviço pode escrever na tela
diario.py           a tela de um serviço no seu próprio terminal, com os quatro passos
diagrama.py         a tela do lançador, com uma raia para cada serviço
"""
