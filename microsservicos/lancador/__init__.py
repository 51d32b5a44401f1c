"""As peças de orquestracao.py. Nenhuma participa da saga. Se quiser, leia nesta ordem:

programa.py     um comando e o processo dele: mostrar, iniciar, matar
supervisor.py   mantém os programas rodando e obedece ao que você digita
apoio.py        o que o lançador faz com os bancos: conferir, limpar e dar o veredito
"""
