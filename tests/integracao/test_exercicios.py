"""A conferência dos exercícios recusa respostas erradas. As certas estão em test_paginas.py."""

import pytest

from apoio import COREOGRAFIA, ENVIAR, ESTOQUE, LANCADOR, NINGUEM, PEDIDOS, longo
from comum.terminal import RAIZ

pytestmark = [
    longo,
    pytest.mark.skipif(not (RAIZ / ".gabarito").exists(), reason="esta cópia não tem o gabarito"),
]
FIDELIDADE = "microsservicos/servico_fidelidade.py"
ORQUESTRADOR = "microsservicos/servico_orquestrador.py"

ESTOQUE_OUVE_A_DESISTENCIA = """
TABELAS += "CREATE TABLE IF NOT EXISTS desistencias (pedido TEXT);"

def desistir(banco, pedido):
    banco.execute("INSERT INTO desistencias VALUES (:id)", pedido)
    return "desistencia.anotada", pedido

def reservar_se_nao_desistiu(banco, pedido):
    if banco.execute("SELECT 1 FROM desistencias WHERE pedido = :id", pedido).fetchone():
        return "estoque.recusado", {**pedido, "motivo": "o cliente desistiu"}
    return reservar(banco, pedido)

OUVE |= {"pedido.desistido": desistir, "pedido.criado": reservar_se_nao_desistiu}
"""


def resolver(loja, exercicio):
    loja.copiar_projeto()
    loja.rodar(f".gabarito/resolver.py {exercicio}")


def mudar_rotas(loja, rotas):
    """rotas: {evento: (publicador, ouvintes)}. Um evento novo vai para o fim da tabela."""
    linhas = "".join(f"EVENTOS[{tipo!r}] = Rota{rota}\n" for tipo, rota in rotas.items())
    loja.editar(COREOGRAFIA, "SERVICOS =", f"{linhas}SERVICOS =")


def motivo_do_nao(loja, exercicio):
    ultima = loja.rodar(f"tests/aula/conferir.py {exercicio}", status=1).splitlines()[-1]
    assert ultima.startswith("não: ")
    return ultima


def test_4_reprova_se_estoque_ouve_a_desistencia(loja):
    rotas = {"pedido.desistido": ("pedidos", ["estoque"]), "desistencia.anotada": ("estoque", [])}
    mudar_rotas(loja, rotas)
    loja.editar(ESTOQUE, "if __name__", f"{ESTOQUE_OUVE_A_DESISTENCIA}if __name__")
    assert "desistiu a tempo" in motivo_do_nao(loja, 4)


def test_4_reprova_se_uma_desistencia_cancela_os_pedidos_de_todos(loja):
    resolver(loja, 4)
    loja.editar("microsservicos/servico_envio.py", " WHERE pedido = :id", "")
    assert "p-2" in motivo_do_nao(loja, 4)


def test_5_reprova_se_pedidos_nao_espera_os_pontos(loja):
    resolver(loja, 5)
    mudar_rotas(loja, {"envio.despachado": ("envio", ["fidelidade", "pedidos"])})
    mudar_rotas(loja, {"pontos.creditados": ("fidelidade", [])})
    loja.editar(PEDIDOS, '"pontos.creditados"', '"envio.despachado"')
    assert "o pedido foi concluído, e pontos não tem" in motivo_do_nao(loja, 5)


def test_5_reprova_se_os_pontos_sao_sempre_cem(loja):
    resolver(loja, 5)
    loja.editar(FIDELIDADE, 'pedido["total"] // 100', "100")
    assert "'carla', 50" in motivo_do_nao(loja, 5)


def test_6_reprova_se_estoque_ouve_pedidos_diretamente(loja):
    resolver(loja, 6)
    mudar_rotas(loja, {"pedido.criado": ("pedidos", ["estoque"])})
    assert "de pedidos a estoque sem o orquestrador" in motivo_do_nao(loja, 6)


def test_6_uma_resposta_que_ninguem_ouve_nao_trava_a_conferencia(loja):
    resolver(loja, 6)
    mudar_rotas(loja, {"estoque.liberado": ("estoque", [])})
    loja.editar(ORQUESTRADOR, '"estoque.liberado": "pedido.cancelar",', "")
    assert "o pedido espera para sempre" in motivo_do_nao(loja, 6)


def test_desistir_cancela_um_pedido_a_caminho(saga):
    resolver(saga, 4)
    lancador = saga.iniciar(f"{LANCADOR} --sem-pedido")
    lancador.digitar("pagamentos")
    lancador.digitar("sucesso", ate="estoque.reservado")
    saga.rodar(f'tests/aula/desistir.py p-1 --dados "{saga.dados}"')
    lancador.esperar_linha("desistencia.anotada")
    lancador.digitar("pagamentos", ate="pedido.cancelado")
    assert saga.fins() == {"p-1": "o cliente desistiu"}


def test_desistir_antes_de_fazer_o_exercicio_e_recusado(loja):
    assert "exercício 4" in loja.recusa("tests/aula/desistir.py p-1")


@pytest.mark.parametrize("id, erro", [("p-9", "não tem o pedido"), ("p-1", "ninguém responde")])
def test_desistir_diz_numa_linha_por_que_nao_deu(loja, id, erro):
    resolver(loja, 4)
    loja.ambiente["RABBITMQ_URL"] = NINGUEM
    loja.rodar(ENVIAR)
    assert erro in loja.recusa(f'tests/aula/desistir.py {id} --dados "{loja.dados}"')
