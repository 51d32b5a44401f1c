"""Os degraus, os exercícios e o benchmark, como um aluno os roda."""

import re
import signal
import socket
import sys
from functools import cache
from types import SimpleNamespace

import pytest

import degraus_2pc
import degraus_saga
from programas import (
    COREOGRAFIA,
    ENVIO,
    LANCADOR,
    MONOLITO,
    PAGAMENTOS,
    PRAZO,
    Maquina,
    cabe_na_tela,
    esperar,
    exigir_nesta_ordem,
)
from simulacao.relato import contar

O_QUE_FALTA = {  # em cada exercício, como ele vem
    "desistencia": "Acrescente pedido.desistido",
    "fidelidade": "falta um evento publicado por fidelidade",
    "orquestrador": "sem passar pelo orquestrador",
    "minha_2pc": "escreva a função conduzir",
    "minha_saga": "escreva a função processar_lote",
}


def python(maquina, *argumentos, status=0, entrada=""):
    return maquina.terminar(maquina.executar(sys.executable, *argumentos), status, entrada)


# --- os degraus ---


@pytest.fixture(scope="module")
def telas_de(tmp_path_factory):
    """telas_de("2pc 3") roda o degrau, uma vez só e sem o pika, e devolve as duas telas dele."""

    @cache
    def rodar(degrau):
        protocolo, numero = degrau.split()
        tela = python(maquina, f"tests/aula/degraus_{protocolo}.py", numero)
        pergunta, resposta = re.split("^(?=pedido )", tela, flags=re.M)  # os nomes das raias
        return SimpleNamespace(pergunta=pergunta, resposta=resposta)

    with Maquina(tmp_path_factory.mktemp("degraus")) as maquina:
        maquina.rodar_antes("import sys; sys.modules['pika'] = None")
        yield rodar


ACHADOS = {
    "2pc 1": "sempre fecham",
    "2pc 2": "Carla pagou R$ 25,00, e nenhum pacote",
    "2pc 3": "ninguém pagou, e um pacote",
    "2pc 4": "lê CONFIRMAR",
    "2pc 5": "Ana pagou R$ 50,00, e nenhum pacote",
    "saga 1": "compensa: estornar",
    "saga 2": "p-1 fica pendente.",
    "saga 3": "baixou 4 canecas, Ana pagou R$ 100,00, e 2 pacotes",
    "saga 4": "p-1 fica pendente.",
    "saga 5": "p-2 fica cancelado: estoque insuficiente",
}


@pytest.mark.parametrize("degrau", ACHADOS)
def test_um_degrau_acha_a_historia_da_licao_dele(telas_de, degrau):
    resposta = telas_de(degrau).resposta
    assert ACHADOS[degrau] in resposta and "A função mudou" not in resposta


@pytest.mark.parametrize(
    "degrau, historia",
    [
        ("2pc 3", "sem mortes"),
        ("2pc 4", "em que Coordenador morre"),
        ("saga 2", "em que Pedidos morre"),
        ("saga 3", "em que Estoque morre"),
        ("saga 4", "em que Estoque morre"),
        ("saga 5", "em que Estoque morre"),
    ],
)
def test_um_degrau_conserta_a_historia_que_quebrou_o_anterior(telas_de, degrau, historia):
    assert f"{historia}, agora termina bem" in telas_de(degrau).pergunta


def test_um_degrau_diz_como_a_historia_consertada_termina(telas_de):
    pergunta = telas_de("2pc 3").pergunta
    exigir_nesta_ordem(pergunta, "agora termina bem", "Carla pede", "ninguém pagou")


@pytest.mark.parametrize(
    "degrau, diferenca",
    [
        ("2pc 1", "há um banco só"),
        ("2pc 2", "confere e já age"),
        ("2pc 5", "Envio aborta sozinho"),
        ("saga 1", "não há filas"),
        ("saga 2", "o mesmo pedido duas vezes"),
        ("saga 3", "o mesmo pedido duas vezes"),
        ("saga 4", "o mesmo pedido duas vezes"),
    ],
)
def test_um_degrau_diz_em_que_a_loja_dele_difere_da_de_verdade(telas_de, degrau, diferenca):
    exigir_nesta_ordem(telas_de(degrau).pergunta, "Só nesta loja:", diferenca)


@pytest.mark.parametrize("degrau", ACHADOS)
def test_um_degrau_diz_que_o_enter_traz_a_resposta(telas_de, degrau):
    exigir_nesta_ordem(telas_de(degrau).pergunta, "Preveja:", "Enter para ver a resposta")


@pytest.mark.parametrize("degrau", ACHADOS)
def test_um_degrau_cabe_na_tela_entre_dois_enters(telas_de, degrau):
    assert cabe_na_tela(telas_de(degrau).pergunta)
    assert cabe_na_tela(f"{telas_de(degrau).resposta}(Enter)")


@pytest.mark.parametrize(
    "engano, erro",
    [
        pytest.param("fila.pub", "no attribute 'pub'", id="nome-errado"),
        pytest.param("    fila.publicar", "que não foi gravado.", id="publica-antes-do-commit"),
    ],
)
def test_um_engano_de_quem_mexe_num_degrau_e_dito_sem_a_licao(maquina, engano, erro):
    resto = "(respostas)\n    fila.ack(eventos)  # a fila esquece os eventos\n\n\ndef uma_vez_so"
    maquina.editar("tests/aula/degraus_saga.py", f"fila.publicar{resto}", engano + resto)
    tela = python(maquina, "tests/aula/degraus_saga.py", "3")
    assert " ".join(tela.split()).endswith(erro)  # a lição viria depois


@pytest.fixture(scope="module", params=[degraus_2pc.SEXTO, degraus_saga.SEXTO], ids=["2pc", "saga"])
def sexto(request):
    """O sexto degrau: as notas e {cada linha que ele oferece: a história sem ela, ou ""}."""
    degrau, relatos = request.param, {}
    for numero in degrau.removiveis():
        historia = degrau.procurar(numero)
        linha = degrau.fonte.splitlines()[numero - 1].strip()
        relatos[numero, linha] = contar(historia) if historia else ""
    assert relatos
    return SimpleNamespace(notas=degrau.notas, relatos=relatos)


def test_no_sexto_degrau_toda_linha_faz_falta_ou_tem_uma_explicacao(sexto):
    for (_, linha), relato in sexto.relatos.items():
        assert linha in sexto.notas or (relato and "Error" not in relato), linha


def test_o_sexto_degrau_nao_oferece_a_linha_cuja_falta_so_daria_um_none(sexto):
    assert [linha for linha, relato in sexto.relatos.items() if "None" in relato] == []


def test_as_historias_do_sexto_degrau_cabem_na_tela(sexto):
    assert [linha for linha, relato in sexto.relatos.items() if not cabe_na_tela(relato)] == []


@pytest.fixture(scope="module")
def no_sexto(tmp_path_factory):
    """As telas do sexto degrau do 2PC, antes e depois de você tirar a linha de `log.decidir`."""
    with Maquina(tmp_path_factory.mktemp("sexto")) as maquina:
        programa = maquina.executar(sys.executable, "tests/aula/degraus_2pc.py", "6")
        programa.esperar_linha("Que linha")
        antes = programa.tela
        numero = programa.linhas_com("log.decidir")[0].split()[0]
        depois = maquina.terminar(programa, entrada=f"{numero}\n")
        return SimpleNamespace(antes=antes, depois=depois)


def test_as_funcoes_do_sexto_degrau_cabem_na_tela(no_sexto):
    assert cabe_na_tela(no_sexto.antes)


def test_o_sexto_degrau_diz_que_o_enter_traz_a_resposta(no_sexto):
    exigir_nesta_ordem(no_sexto.depois, "Preveja:", "Enter para ver a resposta", "FALHA")


def test_o_sexto_degrau_tira_a_linha_que_se_digita(no_sexto):
    assert "atomicidade FALHA" in no_sexto.depois


# --- os exercícios ---


@pytest.mark.parametrize("arquivo", ["minha_2pc", "test_desistencia"])
def test_um_exercicio_rodado_como_programa_diz_o_comando(maquina, arquivo):
    tela = python(maquina, f"tests/exercicios/{arquivo}.py", status=2)
    assert f"-m pytest tests/exercicios/test_{arquivo.removeprefix('test_')}.py" in tela


def conferir(maquina, exercicio, status):
    return python(maquina, "-m", "pytest", f"tests/exercicios/test_{exercicio}.py", status=status)


@pytest.mark.longo
def test_um_exercicio_e_corrigido_numa_copia_sem_os_arquivos_ocultos(maquina):
    maquina.copiar_projeto()
    (maquina.projeto / ".pytest.ini").unlink()
    assert "escreva a função conduzir" in conferir(maquina, "minha_2pc", status=1)


def aplicar_gabarito(maquina, exercicio):
    """A cópia do projeto fica dentro de outro repositório, como o da disciplina de um aluno."""
    maquina.copiar_projeto()
    maquina.terminar(maquina.executar("git", "init", str(maquina.pasta)))
    maquina.terminar(maquina.executar("git", "apply", f".gabarito/{exercicio}.patch"))


@pytest.mark.longo
@pytest.mark.parametrize("exercicio", O_QUE_FALTA)
def test_um_exercicio_falha_como_vem_e_diz_o_que_falta(maquina, exercicio):
    maquina.copiar_projeto()
    assert O_QUE_FALTA[exercicio] in conferir(maquina, exercicio, status=1)


@pytest.mark.longo
@pytest.mark.parametrize("exercicio", O_QUE_FALTA)
def test_um_exercicio_passa_com_o_gabarito(maquina, exercicio):
    aplicar_gabarito(maquina, exercicio)
    conferir(maquina, exercicio, status=0)


@pytest.mark.longo
@pytest.mark.parametrize(
    "exercicio, arquivo, sinal",
    [("minha_saga", PAGAMENTOS, "+"), ("minha_2pc", "monolito/pagamentos.py", "-")],
    ids=["estornar", "cumprir"],
)
def test_uma_edicao_esquecida_na_loja_nao_e_culpa_de_um_arquivo_certo(
    maquina, exercicio, arquivo, sinal
):
    aplicar_gabarito(maquina, exercicio)
    update = f'banco.execute("UPDATE clientes SET saldo = saldo {sinal}'
    maquina.editar(arquivo, update, f"# {update}")
    tela = conferir(maquina, exercicio, status=1)
    aviso = f"A loja dá errado mesmo sem {exercicio}.py. Desfaça as edições que fez nela."
    exigir_nesta_ordem(tela, aviso, "dinheiro FALHA")
    assert "dá errado nesta história" not in tela


@pytest.mark.longo
@pytest.mark.parametrize("exercicio", ["fidelidade", "orquestrador"])
def test_um_quinto_servico_entra_na_loja(maquina, rabbitmq, exercicio):
    aplicar_gabarito(maquina, exercicio)
    assert "tudo certo" in maquina.rodar(f"{MONOLITO} --cenario todos")
    tela = maquina.rodar(f"{LANCADOR} --cenario todos --ate-concluir")
    exigir_nesta_ordem(tela, exercicio.capitalize(), "tudo certo")
    assert maquina.rodar(f"{LANCADOR} --estado") == maquina.rodar(f"{MONOLITO} --estado")


@pytest.mark.longo
@pytest.mark.parametrize("pasta", [".", "tests/exercicios"], ids=["na-raiz", "ao-lado-do-teste"])
def test_um_servico_certo_na_pasta_errada_e_mandado_para_microsservicos(maquina, pasta):
    aplicar_gabarito(maquina, "orquestrador")
    servico = maquina.projeto / "microsservicos/servico_orquestrador.py"
    errada = maquina.projeto / pasta
    servico.rename(errada / servico.name)
    tela = conferir(maquina, "orquestrador", status=1)
    exigir_nesta_ordem(tela, f"{servico.name}: ", f"de {errada} e", "só em microsservicos")


PEDIR_ROW = "import sqlite3; banco.row_factory = sqlite3.Row"


@pytest.mark.longo
def test_um_servico_certo_que_usa_sqlite3_row_passa(maquina):
    aplicar_gabarito(maquina, "fidelidade")
    gravar = 'banco.execute("INSERT INTO pontos VALUES (:id, :cliente, :total / 100)", pedido)'
    pelo_nome = f"""{PEDIR_ROW}
    linha = banco.execute("SELECT :total / 100 AS pontos", pedido).fetchone()
    valores = pedido["id"], pedido["cliente"], linha["pontos"]
    banco.execute("INSERT INTO pontos VALUES (?, ?, ?)", valores)"""
    maquina.editar("microsservicos/servico_fidelidade.py", gravar, pelo_nome)
    conferir(maquina, "fidelidade", status=0)


ANOTAR = 'banco.execute("INSERT INTO desistencias VALUES (:id)", pedido)'
CONSULTAR = 'banco.execute("SELECT 1 FROM desistencias WHERE pedido = :id", pedido).fetchone():'


def errar_a_desistencia(maquina, trocas):
    """Faz estas trocas, {antes: depois}, no Envio do gabarito e devolve a tela do pytest."""
    aplicar_gabarito(maquina, "desistencia")
    for antes, depois in trocas.items():
        maquina.editar(ENVIO, antes, depois)
    return conferir(maquina, "desistencia", status=1)


@pytest.mark.longo
@pytest.mark.parametrize(
    "trocas, trechos",
    [
        pytest.param(
            {
                "SEM_ENTREGA =": "ids = set()\nSEM_ENTREGA =",
                ANOTAR: 'ids.add(pedido["id"])',
                CONSULTAR: 'pedido["id"] in ids:',
            },
            ["Envio volta", "deveria ter ficado cancelado: o cliente desistiu"],
            id="anota-numa-variavel",
        ),
        pytest.param(
            {
                "SEM_ENTREGA =": "ids = set()\nSEM_ENTREGA =",
                ANOTAR: 'ids.add(pedido["id"])',
                f"if {CONSULTAR}": f'{PEDIR_ROW}\n    if pedido["id"] in ids:',
            },
            ["Envio volta", "deveria ter ficado cancelado: o cliente desistiu"],
            id="anota-numa-variavel-e-usa-sqlite3-row",
        ),
        pytest.param(
            {ANOTAR: """banco.execute("REPLACE INTO envios VALUES (:id, '', 'fora')", pedido)"""},
            ["tem uma linha 'fora' em envios"],
            id="anota-em-envios",
        ),
        pytest.param(
            {"CREATE TABLE IF NOT EXISTS desi": "CREATE TABLE desi"},
            ["TABELAS", "already exists"],
            id="cria-a-tabela-de-novo",
        ),
        pytest.param(
            {"PRIMARY KEY);": "PRIMARY KEY)"},
            ["servico_envio.py, em TABELAS", "termine o último comando com ponto e vírgula"],
            id="esquece-o-ultimo-ponto-e-virgula",
        ),
        pytest.param(
            {"TEXT NOT NULL);": "TEXT NOT NULL); DROP TABLE IF EXISTS desistencias;"},
            ["Envio volta", "deveria ter ficado cancelado"],
            id="apaga-a-tabela-ao-iniciar",
        ),
    ],
)
def test_um_engano_num_servico_e_contado_como_foi(maquina, trocas, trechos):
    exigir_nesta_ordem(errar_a_desistencia(maquina, trocas), *trechos)


@pytest.mark.longo
def test_as_tabelas_podem_terminar_num_comentario(maquina):
    aplicar_gabarito(maquina, "desistencia")
    maquina.editar(ENVIO, "PRIMARY KEY);", "PRIMARY KEY);  -- quem desistiu")
    conferir(maquina, "desistencia", status=0)


def numero_da_linha(maquina, arquivo, trecho):
    """Devolve o número da linha do arquivo que tem este trecho."""
    codigo = (maquina.projeto / arquivo).read_text("utf-8")
    return codigo[: codigo.index(trecho)].count("\n") + 1


@pytest.mark.longo
def test_uma_excecao_num_servico_e_dita_com_a_linha_dela(maquina):
    tela = errar_a_desistencia(maquina, {ANOTAR: 'pedido["numero"]'})
    linha = numero_da_linha(maquina, ENVIO, 'pedido["numero"]')
    exigir_nesta_ordem(tela, f"servico_envio.py, linha {linha}, em desistir: KeyError")


@pytest.mark.longo
@pytest.mark.parametrize(
    "fechar",
    ["banco.close()", "try: banco.close()\n    except: pass"],
    ids=["direto", "engolindo-os-erros"],
)
def test_um_servico_que_fecha_o_banco_ve_a_sua_linha_e_a_regra(maquina, fechar):
    tela = errar_a_desistencia(maquina, {ANOTAR: f"{ANOTAR}\n    {fechar}"})
    linha = numero_da_linha(maquina, ENVIO, "banco.close()")
    exigir_nesta_ordem(tela, f"servico_envio.py, linha {linha}, em desistir: não feche o banco")


@pytest.mark.longo
def test_uma_resposta_errada_e_dita_com_a_funcao_que_a_deu(maquina):
    tela = errar_a_desistencia(maquina, {"desistencia.anotada": "desistencia.ok"})
    linha = numero_da_linha(maquina, ENVIO, "def desistir")
    exigir_nesta_ordem(tela, f"linha {linha}, na função desistir", "não está na tabela")


@pytest.mark.longo
@pytest.mark.parametrize(
    "exercicio, arquivo, pasta, pacote",
    [
        ("minha_2pc", "tests/exercicios/minha_2pc.py", "monolito", "duas_fases"),
        ("fidelidade", "microsservicos/servico_fidelidade.py", "microsservicos", "saga"),
    ],
    ids=["monolito", "microsservicos"],
)
def test_um_import_com_a_pasta_na_frente_falha_na_linha_dele(
    maquina, exercicio, arquivo, pasta, pacote
):
    aplicar_gabarito(maquina, exercicio)
    errado = f"from {pasta}.{pacote}"
    maquina.editar(arquivo, f"from {pacote}", errado)
    corretor = maquina.executar(
        sys.executable, "-m", "pytest", f"tests/exercicios/test_{exercicio}.py"
    )
    assert corretor.wait(PRAZO) != 0
    linha = numero_da_linha(maquina, arquivo, errado)
    assert corretor.linhas_com(rf"{exercicio}\.py(:|, linha ){linha}\b")
    exigir_nesta_ordem(corretor.tela, f"'{pasta}' is not a package")


@pytest.mark.longo
def test_os_prints_de_um_servico_so_aparecem_logo_acima_da_historia(maquina):
    tela = errar_a_desistencia(maquina, {ANOTAR: 'print("oi")'})
    assert "> oi\npedido  Pedidos" in tela
    assert "Captured stdout" not in tela  # onde o pytest poria os de todas as histórias


@pytest.mark.longo
@pytest.mark.parametrize(
    "exercicio, arquivo, antes, depois, esperado",
    [
        ("fidelidade", "servico_fidelidade", 'main("fidelidade"', 'main("envio"', "py, no fim"),
        ("fidelidade", "comum/partes", '"pontos",', '"ponto",', "PARTES: Operat"),
        ("fidelidade", "comum/partes", "linha['pontos']", "linha['ponto']", "PARTES: IndexError"),
        ("fidelidade", "servico_fidelidade", " / 100", "", "FALHA: p-1 deveria ter 100 pontos"),
        ("orquestrador", "servico_orquestrador", "o, pedido)", "o, pedido, motivo=None)", "ficado"),
    ],
)
def test_um_engano_num_servico_novo_e_dito_sem_traceback(
    maquina, exercicio, arquivo, antes, depois, esperado
):
    aplicar_gabarito(maquina, exercicio)
    maquina.editar(f"microsservicos/{arquivo}.py", antes, depois)
    tela = conferir(maquina, exercicio, status=1)
    assert esperado in tela
    assert "\nE  " not in tela  # é assim que o pytest marca as linhas de um traceback


def eventos_citados(texto):
    """Devolve os nomes como pedido.criado, sem os de arquivos."""
    return {nome for nome in re.findall(r"\w+\.\w+", texto) if not nome.endswith(".py")}


CANCELAR = '"pedido.cancelar": Rota("orquestrador", ["pedidos"]),'
DESISTIDO = '"pedido.desistido": Rota("pedidos", ["envio"]),'


@pytest.mark.longo
@pytest.mark.parametrize(
    "exercicio, trocas, trechos",
    [
        pytest.param(
            "orquestrador",
            {CANCELAR: "", '"pagamento.cobrar":': f'{CANCELAR} "pagamento.cobrar":'},
            ["ouviu estoque.liberado e devolveu pedido.cancelar", "abaixo", "corrija a ordem"],
            id="comando-acima-de-quem-o-provoca",
        ),
        pytest.param(
            "desistencia",
            {DESISTIDO: "", '"pedido.criado":': f'{DESISTIDO} "pedido.criado":'},
            ["criar devolveu pedido.criado", "primeiro", "é pedido.desistido", "ordem da tabela"],
            id="outro-evento-em-primeiro",
        ),
        pytest.param(
            "fidelidade",
            {'Rota("envio", ["fidelidade"])': 'Rota("fidelidade", ["fidelidade"])'},
            ["envio.despachado é 'fidelidade'", "este serviço é 'envio'", "corrija o publicador"],
            id="outro-publicador",
        ),
        pytest.param(
            "desistencia",
            {'Rota("pedidos", ["envio"])': 'Rota("pedidos", "envio")'},
            ["saga/coreografia.py: ValueError", "ouvintes de pedido.desistido numa lista"],
            id="ouvinte-sem-a-lista",
        ),
    ],
)
def test_um_engano_em_eventos_e_dito_sem_receitar_outro_evento(maquina, exercicio, trocas, trechos):
    aplicar_gabarito(maquina, exercicio)
    for antes, depois in trocas.items():
        maquina.editar(COREOGRAFIA, antes, depois)
    tela = conferir(maquina, exercicio, status=1)
    exigir_nesta_ordem(tela, *trechos)
    erro = re.search("ValueError:(.*?)^[_=]", tela, re.S | re.M)[1]  # até a divisória do pytest
    assert eventos_citados(erro) == eventos_citados(" ".join(trechos))


@pytest.mark.longo
@pytest.mark.parametrize(
    "conta, status, dito", [(":total / 100", 0, "2 passed"), (":total", 1, "100 e 25 pontos")]
)
def test_sem_deveria_ter_quem_confere_os_pontos_e_o_exercicio(maquina, conta, status, dito):
    aplicar_gabarito(maquina, "fidelidade")
    deveria_ter = 'deveria_ter=lambda pedido: f"'
    maquina.editar("microsservicos/comum/partes.py", deveria_ter, f"# {deveria_ter}")
    maquina.editar("microsservicos/servico_fidelidade.py", ":total / 100", conta)
    assert dito in conferir(maquina, "fidelidade", status)


# --- o benchmark ---


@pytest.fixture(scope="module")
def medidas(rabbitmq, tmp_path_factory):
    """A tela do benchmark, numa loja em que Pedidos leva 0,5 s para publicar um pedido.criado."""
    with Maquina(tmp_path_factory.mktemp("benchmark")) as maquina:
        demora = "if eventos:\n            import time; time.sleep(0.5)"
        maquina.editar("microsservicos/saga/caixa_de_saida.py", "if eventos:", demora)
        return python(maquina, "tests/desempenho.py", "--pedidos", "200")


def segundos(tela, caso):
    """Devolve a medida da linha que começa com este caso, como "saga o mesmo produto"."""
    numero = tela.partition(caso)[2].split()[0]
    return float(numero.replace(",", "."))


@pytest.mark.longo
def test_no_benchmark_o_2pc_paga_cada_mensagem_sob_a_trava(medidas):
    mesmo_produto = segundos(medidas, "2PC  o mesmo produto")
    assert mesmo_produto >= 4  # 40 pedidos × 10 mensagens × 10 ms
    assert mesmo_produto > segundos(medidas, "Estoque por último") >= 0.8  # × 2 mensagens


@pytest.mark.longo
def test_no_benchmark_o_relogio_da_saga_conta_a_demora_de_pedidos(medidas):
    assert segundos(medidas, "saga o mesmo produto") >= 0.55


@pytest.mark.longo
def test_com_pedidos_o_benchmark_mede_a_vazao_das_duas_lojas(medidas):
    assert re.findall(r"(\w+) +\d+ pedidos por segundo", medidas) == ["2PC", "saga"]


@pytest.mark.longo
def test_o_benchmark_cabe_na_tela(medidas):
    assert cabe_na_tela(medidas)


@pytest.mark.longo
def test_o_benchmark_nao_mede_uma_loja_errada(maquina, rabbitmq):
    maquina.editar("monolito/pagamentos.py", "saldo - :total", "saldo - 1")
    tela = python(maquina, "tests/desempenho.py", status=1)
    assert "o veredito falhou" in tela and "2PC" not in tela


@pytest.mark.longo
def test_sem_o_rabbitmq_o_benchmark_diz_por_que(maquina):
    with socket.create_server(("127.0.0.1", 0)) as mudo:
        maquina.ambiente["RABBITMQ_URL"] = f"amqp://127.0.0.1:{mudo.getsockname()[1]}/"
        assert python(maquina, "tests/desempenho.py", status=2).startswith("rabbitmq: ")


@pytest.mark.longo
@pytest.mark.so_linux
def test_o_benchmark_grava_no_disco_do_projeto(maquina, rabbitmq):
    maquina.copiar_projeto()
    benchmark = maquina.executar(sys.executable, "tests/desempenho.py")
    benchmark.esperar_linha("o mesmo produto")
    bancos = list(maquina.projeto.glob("dados-*/*/monolito/pedidos.db"))
    benchmark.send_signal(signal.SIGINT)
    benchmark.wait(PRAZO)
    assert bancos


@pytest.mark.longo
@pytest.mark.so_linux
@pytest.mark.parametrize("sinal", ["SIGINT", "SIGHUP"], ids=["ctrl-c", "terminal-fechado"])
def test_se_o_benchmark_e_interrompido_nada_fica_rodando(isolada, sinal):
    isolada.copiar_projeto()
    benchmark = isolada.executar(sys.executable, "tests/desempenho.py")
    esperar(lambda: isolada.processos("servico_envio"), "a saga")
    benchmark.send_signal(signal.Signals[sinal])
    while sinal == "SIGHUP" and benchmark.poll() is None:  # ele vem do shell e do sistema
        benchmark.send_signal(signal.SIGHUP)
    esperar(lambda: not isolada.processos(), "o fim de todos os programas")
