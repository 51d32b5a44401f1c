"""A SAGA coreografada, sem a biblioteca pika. Leia nesta ordem:

coreografia.py   a tabela dos eventos: quem publica e quem ouve cada um
servico.py       o que todo serviço faz: receber, gravar, publicar, ack
falhas.py        o caminho entre um serviço e a fila dele: quem cai, e quando
validacao.py, ambiente.py, diagrama.py   conferem, abrem a pasta e desenham; você pode pular
sala.py          só serve a uma loja em vários computadores; você também pode pular
"""
