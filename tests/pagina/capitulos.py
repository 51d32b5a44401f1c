"""A prosa dos capítulos da página. Os passos, os bancos e os vereditos vêm da simulação.

Depois de editar, rode `python tests/pagina/gerar.py`. Uma linha em branco separa dois parágrafos, e
**isto** fica em negrito. [Isto](estoque.trava) acende uma peça do palco (veja pecas.py). Uma
legenda leva um lado até o próximo passo de `quem` que começa com `o_que`. Se esse passo ou essa
peça não existem, a geração termina com um erro.
"""

from typing import NamedTuple

from comum.opcoes import QuemCai
from degraus_2pc import prometer_e_cumprir, quatro_commits, um_commit
from degraus_saga import trabalho_e_ack
from lados import CENARIOS, Lado, SemTravas, na_saga, no_2pc
from lojas_dos_degraus import ComPromessas, ComQuatroCommits, ComUmBanco, SemDefesas
from simulacao.casos import TRINTA_CANECAS_CADA
from simulacao.loja_2pc import CODIGO_REAL, Loja2PC

ESQUERDA, DIREITA, AMBOS = [0], [1], [0, 1]
PAGAMENTOS_CAI = QuemCai("pagamentos", "antes-de-responder")
VEREDITO = "", ""  # no lugar de `quem` e `o_que`, leva o lado até o próximo veredito
EM_QUAL_LOJA = ["Nas duas lojas", "Só no 2PC", "Só na saga", "Em nenhuma"]


class Legenda(NamedTuple):
    """O que a página diz quando estes lados chegam a este passo."""

    lados: list[int]
    quem: str
    o_que: str
    texto: str


class Capitulo(NamedTuple):
    """Uma introdução, uma aposta, duas histórias com legendas e a resposta."""

    id: str  # como aparece no endereço da página
    aba: str
    titulo: str
    introducao: str
    pergunta: str
    opcoes: list[str]
    certa: str
    lados: tuple[Lado, Lado]
    legendas: list[Legenda]
    resposta: str
    saiba_mais: str  # fica dobrado, ao lado da resposta
    com_anotacoes: bool = False  # se o palco da saga mostra as anotações
    cena_da_resposta: int = -1  # a posição da legenda cuja cena a resposta mostra


TITULO = "Uma compra, quatro bancos de dados"
ABERTURA = """
Numa loja virtual, uma compra passa por quatro setores, e cada setor tem o seu banco de dados."""
SETORES = {
    "Pedidos": "anota a compra",
    "Estoque": "separa o produto",
    "Pagamentos": "cobra o cliente",
    "Envio": "despacha o pacote",
}
CONVITE = """
**E se um deles recusar? E se um deles cair no meio da compra?**

Há duas respostas clássicas, o **Two-Phase Commit (2PC)** e a **saga**, e nenhuma sai de graça.
Em cada capítulo, você aposta no que vai acontecer e depois confere. Leva uns vinte minutos."""

PROBLEMA = Capitulo(
    id="problema",
    aba="O problema",
    titulo="Um COMMIT ou quatro",
    introducao="""
        Um banco de dados junta várias alterações numa **transação**. No fim dela, o **COMMIT**
        grava todas, ou o **ROLLBACK** descarta todas. Esse tudo ou nada é a **atomicidade**.

        Carla pede uma caneca de R$ 25,00, mas Envio não entrega no CEP dela. Vamos tentar a
        compra em duas lojas. Na primeira, os quatro setores dividem um banco. Na segunda, cada
        um tem o seu e faz o COMMIT assim que termina a sua parte.""",
    pergunta="Com quatro bancos, quanto Carla paga?",
    opcoes=["Nada", "R$ 25,00, mas recebe de volta", "R$ 25,00, e não recebe nada"],
    certa="R$ 25,00, e não recebe nada",
    lados=(
        Lado("Um banco só", ComUmBanco(um_commit, CENARIOS["envio-recusado"])),
        Lado("Quatro bancos", ComQuatroCommits(quatro_commits, CENARIOS["envio-recusado"])),
    ),
    legendas=[
        Legenda(ESQUERDA, "pagamentos", "feito", """
            O **coordenador** é o programa que chama os setores, e os números dão a ordem das
            mensagens. Como ainda não houve COMMIT,
            [o que está no banco é provisório](provisorio)."""),
        Legenda(ESQUERDA, "coordenador", "ROLLBACK", """
            Envio recusa, e um ROLLBACK [descarta a transação inteira](descartado). Carla não paga
            nada."""),
        Legenda(DIREITA, "estoque", "COMMIT", """
            Agora são quatro bancos. Um COMMIT só alcança um banco, então
            [cada setor faz o seu](gravado)."""),
        Legenda(DIREITA, "envio", "NÃO", """
            Envio recusa de novo. Só que [os outros três já fizeram COMMIT](gravado), e nenhum
            ROLLBACK desfaz um COMMIT."""),
    ],
    resposta="""
        Cada banco é atômico sozinho, mas a compra inteira não é. Esse é o problema que o 2PC e
        a saga atacam.""",
    saiba_mais="""
        Uma transação que passa por vários bancos é uma **transação distribuída**. Fazer todos
        chegarem ao mesmo fim é o problema da **confirmação atômica** (atomic commitment).

        Fazer os quatro COMMITs só no final não resolve, porque o programa pode morrer entre um
        e outro.""",
)

SUCESSO = Capitulo(
    id="sucesso",
    aba="Dá certo",
    titulo="Quando tudo dá certo",
    introducao="""
        Daqui em diante, são duas lojas, as duas com quatro bancos. A primeira usa o **2PC**, a
        confirmação em duas fases. Na fase 1, todos os setores prometem fazer a sua parte. Só na
        fase 2 alguém cumpre.

        A segunda usa uma **saga**, em que cada setor faz logo a sua parte, com COMMIT. A nossa é
        **coreografada**, ou seja, não tem coordenador. Cada setor avisa o próximo, na ordem
        Pedidos, Estoque, Pagamentos e Envio.

        Ana pede 2 livros, que custam R$ 100,00, e nada dá errado.""",
    pergunta="Em qual loja Envio fica sabendo do pedido antes de Ana pagar?",
    opcoes=EM_QUAL_LOJA,
    certa="Só no 2PC",
    lados=(no_2pc("sucesso"), na_saga("sucesso")),
    legendas=[
        Legenda(ESQUERDA, "estoque", "SIM", """
            Na fase 1, o coordenador manda **preparar**, e cada setor vota SIM ou NÃO. Quem diz
            SIM grava no disco [uma **promessa**](promessa), sem tirar nada da prateleira, e
            fica **em dúvida** até saber a decisão."""),
        Legenda(ESQUERDA, "envio", "SIM", """
            Quem promete põe [uma **trava**](trava) nas linhas da tabela que vai mudar, como a dos
            100 livros. Outro pedido que precise delas tem de esperar. Ana ainda não pagou."""),
        Legenda(ESQUERDA, "coordenador", "CONFIRMAR", """
            Com quatro SIM, o coordenador decide e grava a decisão num arquivo, [o **log**](log).
            Daqui em diante, a compra não tem volta."""),
        Legenda(ESQUERDA, "pedidos", "feito", """
            Na fase 2, o coordenador manda **confirmar**, do último ao primeiro. Cada setor cumpre
            a promessa, [faz o seu COMMIT](gravado) e solta a trava."""),
        Legenda(DIREITA, "pedidos", "pedido.criado", """
            Na saga, Pedidos grava o pedido e publica um **evento**, que é a notícia do que fez.
            O evento espera na [**fila** de Estoque](estoque.fila), que outro programa guarda."""),
        Legenda(DIREITA, "envio", "recebe", """
            Estoque reserva os livros, e Pagamentos cobra. Quando o evento chega a Envio,
            [a cobrança já teve o seu COMMIT](pagamentos.gravado), e nada está travado."""),
        Legenda(DIREITA, *VEREDITO, """
            Envio despacha o pacote e [avisa Pedidos](envio.evento), que conclui a compra."""),
    ],
    resposta="""
        No 2PC, [Envio vota](envio.sim) antes de qualquer cobrança. Na saga, cada setor grava e
        só depois avisa o próximo. (Os números dão a ordem, e não o custo.)""",
    saiba_mais="""
        No 2PC, os setores são os **participantes**. Na saga, são **serviços**, e as filas ficam num
        **broker**, como o RabbitMQ. Também há sagas **orquestradas**, em que um serviço comanda.

        Os nossos participantes só conferem, travam e prometem (Pedidos também grava o pedido
        como pendente). Um banco de verdade já altera os dados antes de votar e só segura o
        COMMIT. E um coordenador de verdade pergunta a todos ao mesmo tempo.""",
)

RECUSA = Capitulo(
    id="recusa",
    aba="Recusa",
    titulo="Envio recusa",
    introducao="""
        No 2PC, basta um NÃO para o coordenador mandar **abortar**, e então ninguém cumpre o que
        prometeu.

        Na saga, é tarde para um ROLLBACK. Quem já gravou faz uma **compensação**, que é uma
        transação nova, com o efeito contrário.

        Voltamos à caneca de Carla. Envio, o último setor, continua sem entregar no CEP dela.""",
    pergunta="No fim, quantos lançamentos há no extrato de Carla?",
    opcoes=[
        "Nenhum, nas duas lojas",
        "Nenhum no 2PC, e um na saga",
        "Nenhum no 2PC, e dois na saga",
    ],
    certa="Nenhum no 2PC, e dois na saga",
    lados=(no_2pc("envio-recusado"), na_saga("envio-recusado")),
    legendas=[
        Legenda(ESQUERDA, "envio", "NÃO", "Três setores prometem, e [Envio vota NÃO](recusa)."),
        Legenda(ESQUERDA, "pedidos", "feito", """
            O coordenador manda abortar. Cada um [descarta a promessa](descartado) e solta a trava.
            Nada saiu do lugar. O log fica vazio porque só guarda os CONFIRMAR."""),
        Legenda(DIREITA, "envio", "ack", """
            Na saga, quando Envio recusa, a caneca já está reservada, e
            [Carla já pagou](pagamentos.gravado), como no primeiro capítulo."""),
        Legenda(DIREITA, *VEREDITO, """
            A recusa volta pelo mesmo caminho. Pagamentos e Estoque [compensam](compensacao), cada
            um com um COMMIT novo, e Pedidos cancela."""),
    ],
    resposta="""
        O saldo termina igual. Mas, com os passos nesta ordem,
        [a saga cobrou e devolveu](pagamentos.gravado), e alguém teve de programar isso.""",
    saiba_mais="""
        Uma compensação não pode recusar. Se falha, é tentada de novo até dar certo.

        Um pacote despachado não volta, então Envio é o **pivô** da saga. Os passos antes dele têm
        compensação, e os que vêm depois não podem recusar. Conferir o CEP antes de cobrar pouparia
        Carla do estorno.

        O log fica vazio porque um pedido sem decisão gravada conta como abortado. É a **presunção
        de aborto**. Na versão original, ela dispensa até o “feito” de quem aborta. O “cancelado”
        de Pedidos não é uma parte da compra. É só o registro de que ela não aconteceu.""",
)

QUEDA = Capitulo(
    id="queda",
    aba="Queda",
    titulo="Pagamentos cai antes de responder",
    introducao="""
        Um programa pode **cair** a qualquer momento. Ele perde o que tinha na memória, mas o
        banco dele continua lá.

        O coordenador só espera um voto até um prazo (**timeout**), e depois conta o silêncio como
        NÃO. Já uma fila guarda o evento até o setor avisar que terminou. Esse aviso é o **ack**.

        Ana pede 2 livros. Pagamentos grava, cai antes de responder e só volta bem mais tarde.""",
    pergunta="Em qual loja Ana acaba recebendo os livros?",
    opcoes=EM_QUAL_LOJA,
    certa="Só na saga",
    lados=(no_2pc("sucesso", PAGAMENTOS_CAI), na_saga("sucesso", PAGAMENTOS_CAI)),
    com_anotacoes=True,
    legendas=[
        Legenda(ESQUERDA, "coordenador", "Pagamentos não responde", """
            Pagamentos grava a promessa e cai. O prazo acaba, e o coordenador conta
            [o silêncio](silencio) como NÃO."""),
        Legenda(ESQUERDA, "pedidos", "feito", """
            O pedido é cancelado, mas [a promessa e a trava de Pagamentos](pagamentos.banco)
            continuam no banco, porque ele ainda não sabe a decisão."""),
        Legenda(ESQUERDA, "pagamentos", "feito", """
            Pagamentos volta, e começa a **recuperação** (R1 a R3). O coordenador pergunta quem
            ainda tem promessas. Como [o log](log) não tem CONFIRMAR, manda abortar."""),
        Legenda(DIREITA, "pagamentos", "Pagamentos cai", """
            Na saga, Pagamentos cobra e, no mesmo COMMIT, [anota a resposta](pagamentos.anotacao)
            que vai dar. Então cai, sem dar o ack, e o evento continua na fila."""),
        Legenda(DIREITA, "pagamentos", "ack", """
            Na volta, [Pagamentos recebe o mesmo evento de novo](pagamentos.programa). Como
            acha a anotação, não cobra. Só publica a resposta anotada (o asterisco marca isso)
            e dá o ack."""),
        Legenda(DIREITA, *VEREDITO, """
            A saga segue, e [Ana pagou uma vez só](pagamentos.gravado). Receber o mesmo evento
            duas vezes, com o efeito de uma, é a **idempotência**."""),
    ],
    resposta="""
        O nosso coordenador cancela no fim do prazo e não tenta de novo. A saga faz a venda, mas
        Ana espera sem prazo, e já cobrada.""",
    saiba_mais="""
        O silêncio só conta como NÃO na fase 1. Na fase 2, a decisão já foi tomada, e o
        coordenador repete o aviso até ouvir “feito”.

        O 2PC não obriga a perder a venda, porque o pedido poderia ser tentado outra vez. E a saga
        depende do broker. Se ele cai, todos os pedidos esperam.

        As anotações são a **caixa de entrada** (inbox) e a **caixa de saída** (outbox) numa tabela
        só. Um serviço que as usa é um **consumidor idempotente**.""",
)

SEM_ANOTAR = Capitulo(
    id="sem-anotar",
    aba="Sem anotar",
    titulo="E se ninguém anotasse nada?",
    introducao="""
        Vamos tirar uma peça de cada loja, para ver se ela faz falta. Ana pede os mesmos livros.

        O 2PC deixa o log vazio. O coordenador cai depois de mandar só Envio confirmar e,
        na volta, aborta tudo o que não está no log.

        A saga fica sem as anotações e sem outra defesa contra uma repetição. Pagamentos cobra e
        cai antes do ack, como no capítulo anterior.""",
    pergunta="Quanto Ana paga pelos livros de R$ 100,00?",
    opcoes=[
        "R$ 100,00 nas duas lojas",
        "Nada no 2PC, e R$ 200,00 na saga",
        "R$ 200,00 no 2PC, e nada na saga",
    ],
    certa="Nada no 2PC, e R$ 200,00 na saga",
    lados=(
        Lado("2PC sem log", ComPromessas(prometer_e_cumprir, CENARIOS["sucesso"], cair_em=10)),
        Lado(
            "Saga sem as anotações",
            SemDefesas(trabalho_e_ack, CENARIOS["sucesso"], quem_cai=PAGAMENTOS_CAI),
        ),
    ),
    legendas=[
        Legenda(ESQUERDA, "coordenador", "Coordenador morre", """
            Os quatro prometem, e o coordenador decide confirmar, mas só na memória.
            [Envio despacha](envio.gravado), e o coordenador cai antes de avisar os outros."""),
        Legenda(ESQUERDA, "pedidos", "feito", """
            Na volta, ele não se lembra de ter decidido e [aborta as outras três](descartado). O
            pacote já saiu, de graça."""),
        Legenda(DIREITA, "pagamentos", "Pagamentos cai", """
            Na saga, Pagamentos cobra e cai, sem anotar nada. Como não houve ack,
            [o evento continua na fila](pagamentos.fila)."""),
        Legenda(DIREITA, *VEREDITO, """
            Na volta, o evento vem de novo, e [Pagamentos cobra outra vez](pagamentos.gravado). A
            fila entrega **pelo menos uma vez**, e não exatamente uma."""),
    ],
    resposta="""
        As duas lojas só resistem a uma queda porque gravam o que vão precisar lembrar. O 2PC grava
        a decisão, e a saga, a resposta.""",
    saiba_mais="""
        Gravar a decisão antes de avisar é a regra do **log antecipado** (write-ahead). A gravação
        é **forçada**, ou seja, o coordenador espera ela chegar ao disco.

        Dar o ack antes do trabalho só trocaria o erro. A entrega seria **no máximo uma vez**, e
        uma queda perderia o evento.""",
)

BLOQUEIO = Capitulo(
    id="bloqueio",
    aba="Bloqueio",
    titulo="Cai o programa que iniciou o pedido",
    introducao="""
        As duas lojas estão inteiras de novo. Agora cai o programa que começa o pedido e dá a
        resposta ao cliente. No 2PC, é o coordenador. Na saga, é Pedidos.

        Ana pede 2 livros, e a queda vem no mesmo ponto dos dois lados, logo depois que Estoque
        responde. Até quem caiu voltar, nenhuma das lojas começa outro pedido.""",
    pergunta="Em qual loja o pacote de Ana sai antes de o programa voltar?",
    opcoes=EM_QUAL_LOJA,
    certa="Só na saga",
    lados=(
        no_2pc("sucesso", cair_em=4),
        na_saga("sucesso", pedidos_cai_apos="p-1:estoque.reservado"),
    ),
    com_anotacoes=True,
    legendas=[
        Legenda(ESQUERDA, "coordenador", "Coordenador morre", """
            Estoque prometeu, só fala com o coordenador e não pode decidir sozinho. Essa espera
            é o **bloqueio** do 2PC. Até lá, [os 100 livros ficam travados](estoque.trava), até
            para outros programas."""),
        Legenda(DIREITA, "pedidos", "Pedidos morre", """
            Na saga, Pedidos cai no mesmo ponto. Os 2 livros de Ana estão reservados, e
            [os outros 98](estoque.rodape) não estão travados."""),
        Legenda(DIREITA, *VEREDITO, """
            Pagamentos e Envio não precisam de Pedidos para trabalhar. O pacote sai, e a notícia
            espera [na fila de Pedidos](pedidos.fila)."""),
    ],
    resposta="""
        O pacote saiu, embora Ana siga sem resposta. O 2PC [segura os livros](estoque.trava). A
        saga teria parado se caísse o próximo a agir.""",
    saiba_mais="""
        Perguntar aos outros participantes (a **terminação cooperativa**) ajudaria aqui. Pagamentos
        ainda não votou, então todos poderiam abortar. Os nossos só falam com o coordenador. O
        próximo capítulo mostra o caso em que nem perguntar adianta.

        O palco desenha programas separados, como a literatura. No nosso monolito, os cinco são um
        processo só, que cai inteiro, e as promessas e as travas ficam nos bancos.""",
)

DECISAO = Capitulo(
    id="decisao",
    aba="Decisão",
    titulo="Por que Estoque não desiste de esperar?",
    introducao="""
        Segurar 100 livros custa caro. Parece que Estoque podia decidir sozinho, depois de um tempo.

        Agora os dois lados são o 2PC. Os quatro setores dizem SIM ao pedido de Ana, e o
        coordenador cai sem avisar ninguém. De um lado, ele cai logo antes de gravar a decisão. Do
        outro, logo depois. Na volta, ele confirma o que está no log e aborta o resto.""",
    pergunta="Se todos disseram SIM, o que Estoque pode fazer sozinho, sem risco de errar?",
    opcoes=["Abortar", "Confirmar", "Nenhum dos dois"],
    certa="Nenhum dos dois",
    lados=(
        no_2pc("sucesso", cair_em=8, titulo="2PC: cai antes de decidir"),
        no_2pc("sucesso", cair_em=9, titulo="2PC: cai depois de decidir"),
    ),
    legendas=[
        Legenda(AMBOS, "envio", "SIM", "Até [o último SIM](envio.sim), os dois lados são iguais."),
        Legenda(AMBOS, "coordenador", "Coordenador morre", """
            O coordenador cai. A única diferença está [no log](log), que os setores não veem."""),
        Legenda(AMBOS, *VEREDITO, """
            Na volta, [a recuperação](recuperacao) segue o log. Sem a decisão, aborta. Com ela,
            confirma, e a venda é salva."""),
    ],
    cena_da_resposta=1,
    resposta="""
        Na queda, [Estoque vê o mesmo nos dois casos](estoque.banco), e os outros também. Se
        confirmasse, erraria no primeiro. Se abortasse, no segundo.""",
    saiba_mais="""
        Perguntar aos outros participantes só ajuda se algum sabe a decisão ou ainda não votou SIM.
        Aqui, todos estão em dúvida.

        Quem desiste assim mesmo toma uma **decisão heurística** e arrisca a atomicidade. Na
        prática, o remédio é replicar o log do coordenador por **consenso** (Paxos, Raft).""",
)

TRAVAS = Capitulo(
    id="travas",
    aba="Travas",
    titulo="Para que serve uma trava?",
    introducao="""
        Agora chegam dois pedidos ao mesmo tempo, e ninguém cai. Há 50 canecas. Ana pede 30, Carla
        pede 30, e as duas podem pagar.

        Os dois lados são o 2PC, mas no segundo ninguém trava nada. Nesta loja, Estoque só
        confere a prateleira para votar, e as canecas saem na fase 2.""",
    pergunta="Sem as travas, o que Estoque responde?",
    opcoes=["SIM às duas", "SIM a uma, e NÃO à outra", "NÃO às duas"],
    certa="SIM às duas",
    lados=(
        Lado("2PC com travas", Loja2PC(CODIGO_REAL, TRINTA_CANECAS_CADA)),
        Lado("2PC sem travas", SemTravas(CODIGO_REAL, TRINTA_CANECAS_CADA)),
    ),
    legendas=[
        Legenda(ESQUERDA, "estoque", "espera", """
            Ana (A) chega primeiro a Estoque e trava as canecas.
            [O pedido de Carla (C) espera](espera)."""),
        Legenda(ESQUERDA, *VEREDITO, """
            A trava só sai quando Ana leva as 30. Aí Estoque confere a prateleira, acha 20 e
            [diz NÃO a Carla](recusa)."""),
        Legenda(DIREITA, "pagamentos", "SIM", """
            Sem a trava, ninguém espera. Estoque vê 50 canecas nas duas vezes e
            [promete 30 a cada uma](estoque.promessa)."""),
        Legenda(DIREITA, *VEREDITO, """
            O coordenador confirma os dois pedidos. Envio despacha, e Carla paga, mas só restam 20
            canecas, e [Estoque não tem como cumprir o SIM](quebrou)."""),
    ],
    resposta="""
        Sem a trava, [o SIM não garante nada](quebrou). Com ela, o preço é a espera.""",
    saiba_mais="""
        O 2PC dá a atomicidade. O isolamento vem de pegar as travas antes de usar os dados e só
        soltá-las no fim, que é o **travamento em duas fases** estrito (strict two-phase locking,
        2PL). Apesar do nome, é outro protocolo.

        Sem as travas, o nosso monolito terminaria com um erro no último passo de Estoque, porque o
        banco recusa uma quantidade negativa. Aqui, deixamos os outros seguirem.

        Travas não são o único jeito de isolar. Com **snapshots**, quem lê não espera, e o segundo
        a escrever é abortado, mas o resultado nem sempre é serializável.""",
)

DISPUTA = Capitulo(
    id="disputa",
    aba="Disputa",
    titulo="Os dois últimos notebooks",
    introducao="""
        Dois pedidos ao mesmo tempo deveriam terminar como se um tivesse vindo depois do outro.
        Essa garantia é o **isolamento**. O 2PC volta a ter as travas. Na nossa saga, cada
        passo é isolado, mas nada fica travado entre um passo e outro, e a reserva sai da
        prateleira na hora.

        Restam 2 notebooks. Carla pede os dois, mas não tem saldo. Logo atrás, antes de Pagamentos
        recusar Carla, chega Ana, que também pede os dois e pode pagar.""",
    pergunta="Em qual loja Ana leva os notebooks?",
    opcoes=EM_QUAL_LOJA,
    certa="Só no 2PC",
    lados=(no_2pc("disputa"), na_saga("disputa")),
    legendas=[
        Legenda(ESQUERDA, "pagamentos", "NÃO", """
            Carla (C) trava os notebooks, e [Ana (A) espera](espera). Pagamentos recusa Carla."""),
        Legenda(ESQUERDA, "estoque", "SIM", """
            [A promessa de Carla é abortada](estoque.descartado), sem ter tirado nada da prateleira.
            A trava sai antes do prazo de Ana, e Estoque promete os notebooks a ela."""),
        Legenda(ESQUERDA, *VEREDITO, "Os outros também dizem SIM, e [Ana leva](envio.gravado)."),
        Legenda(DIREITA, "estoque", "ack", """
            Na saga, Estoque [reserva para Carla](estoque.gravado) sem saber se ela pode pagar. Ana
            vem logo atrás, encontra a prateleira vazia e é recusada."""),
        Legenda(DIREITA, *VEREDITO, """
            Só depois Pagamentos recusa Carla, e [os notebooks voltam](compensacao). Ana viu o
            trabalho de uma saga que ainda ia voltar atrás, uma **leitura suja**
            entre sagas."""),
    ],
    resposta="""
        Com um pedido depois do outro, em qualquer ordem, Ana levaria os notebooks. A saga
        inteira não é isolada, e [ninguém levou](estoque.rodape).""",
    saiba_mais="""
        A reserva que Ana viu já tinha COMMIT, então o banco de Estoque não fez nenhuma leitura
        suja. O termo, que é de Richardson, fala da saga inteira, que ainda não tinha terminado.

        Uma saída é a **trava semântica**, que marca a reserva como provisória, para Ana esperar
        ou tentar de novo.

        Aqui, o nosso 2PC venderia a Ana até sem as travas, porque só tira os notebooks da
        prateleira na fase 2.""",
)

CAPITULOS = [PROBLEMA, SUCESSO, RECUSA, QUEDA, SEM_ANOTAR, BLOQUEIO, DECISAO, TRAVAS, DISPUTA]

TITULO_DO_RESUMO = "Qual escolher?"
COMPARACAO = [
    ("", "2PC com travas", "Saga coreografada"),
    ("Alguém recusa", "quem prometeu aborta", "quem já gravou compensa"),
    ("Um setor cai", "sem o voto dele, o pedido é abortado", "quem precisa dele espera"),
    ("Cai quem iniciou", "as travas ficam até ele voltar", "os outros seguem, sem concluir"),
    ("Dois querem o mesmo", "um espera, até um prazo", "um vê o que o outro pode desfazer"),
]
CONSELHO = """
Se tudo cabe num banco só, use um COMMIT e mais nada.

Escolha o **2PC**, com travas, se um caso como o dos notebooks não pode acontecer. Você precisa
controlar todos os bancos e ter uma rede rápida, porque cada mensagem lenta prolonga as travas.

Escolha a **saga** se os passos demoram ou são de equipes diferentes. Você vai programar as
compensações e o isolamento que faltar."""

EXPLORE = """
Escolha um pedido e uma falha e avance. As duas lojas andam juntas. Para começar, faça
Pagamentos cair depois de responder. (Se Pedidos cai, ele publica de novo o que está pendente.)"""
NO_MEIO = """
Quem caiu continua fora do ar. Parar no meio ainda não é dar errado, e o placar diz o que acontece
na volta."""
NO_FIM = "Fim. Compare os dois placares ou escolha outra falha."
