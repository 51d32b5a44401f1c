"""O que os serviços usam para rodar numa aula. Você entende a saga sem ler esta pasta.

As quedas:
    falhas.py           só com --falha ou --passo: quando um serviço cai ou espera um Enter

A tela e o teclado:
    tela.py             os momentos em que um serviço pode escrever na tela
    diario.py           a tela de um serviço no seu próprio terminal, com os quatro passos
    diagrama.py         a tela do lançador, com uma raia para cada serviço
    teclado.py          lê o que você digita enquanto o programa trabalha
    com_o_lancador.py   como orquestracao.py conversa com os programas que ele inicia

Os dados:
    pasta_da_loja.py    a pasta de dados, o nome da loja e os bancos
    sala.py             só serve a uma loja em vários computadores
"""
