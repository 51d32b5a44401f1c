"""Um verificador de modelos (model checker) pequeno, que roda o código de verdade das duas lojas.

A ideia cabe em três frases. Em todo ponto em que algo pode falhar, a simulação pergunta a um plano:
"é agora?". Uma história sem falhas conta os pontos. Depois, a busca repete a história com uma falha
em cada ponto, e com cada par de falhas, e o veredito da própria loja diz se ela terminou bem.
(É a verificação sem estados de Godefroid, "Model Checking for Programming Languages using
VeriSoft", POPL 1997.) Leia nesta ordem:

    busca.py        as falhas, o plano e a busca
    casos.py        os pedidos de cada história
    historia.py     o que as duas lojas simuladas têm em comum: rodar, morrer e julgar
    banco.py        um SQLite na memória, que sabe o que uma queda de energia levaria
    loja_2pc.py     o monolito, com um log e uma rede simulados
    loja_saga.py    os microsserviços, com filas simuladas

Até aí é o verificador. O resto serve a quem o usa: registro.py guarda os passos de uma história,
relato.py os desenha nas raias, e correcao.py carrega o arquivo de um aluno.

Ficam de fora três falhas ou mais, duas cópias de um serviço e tudo o que depende do relógio.
"""
