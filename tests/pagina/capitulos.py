"""A prosa dos capítulos da página. Os passos, os cartões e os vereditos vêm da simulação.

Depois de editar, rode `python tests/pagina/gerar.py`. Uma linha em branco separa dois parágrafos, e
**isto** fica em negrito. As legendas aparecem na ordem em que estão escritas. Cada uma leva um lado
até o próximo passo de `quem` que começa com `o_que`, e a geração para se esse passo não existe.
"""

from typing import NamedTuple

from comum.opcoes import QuemCai
from degraus_2pc import prometer_e_cumprir, quatro_commits, um_commit
from degraus_saga import trabalho_e_ack
from lados import CENARIOS, Lado, na_saga, no_2pc
from lojas_dos_degraus import ComPromessas, ComQuatroCommits, ComUmBanco, SemDefesas

ESQUERDA, DIREITA, AMBOS = [0], [1], [0, 1]
PAGAMENTOS_CAI = QuemCai("pagamentos", "antes-de-responder")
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
    com_rotina: bool = False  # se todo `recebe` e todo `ack` ganham uma linha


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
        um tem o seu.""",
    pergunta="Com quatro bancos, quanto Carla paga?",
    opcoes=["Nada", "R$ 25,00, mas recebe de volta", "R$ 25,00, e não recebe nada"],
    certa="R$ 25,00, e não recebe nada",
    lados=(
        Lado("Um banco só", ComUmBanco(um_commit, CENARIOS["envio-recusado"])),
        Lado("Quatro bancos", ComQuatroCommits(quatro_commits, CENARIOS["envio-recusado"])),
    ),
    legendas=[
        Legenda(ESQUERDA, "pedidos", "feito", """
            O tempo corre para baixo, e cada seta é uma mensagem. O **coordenador** é o
            programa que chama os setores. Os cartões mostram o que cada setor tem do pedido."""),
        Legenda(ESQUERDA, "pagamentos", "feito", """
            Pedidos já anotou “concluído”, Estoque tirou a caneca, e Pagamentos cobrou. Como
            ainda não houve COMMIT, tudo isso é provisório."""),
        Legenda(ESQUERDA, "coordenador", "ROLLBACK", """
            Envio recusa. Um ROLLBACK descarta a transação inteira, e os cartões voltam a ficar
            vazios."""),
        Legenda(DIREITA, "estoque", "COMMIT", """
            Agora são quatro bancos. Um COMMIT só alcança um banco, então cada setor faz o seu."""),
        Legenda(DIREITA, "envio", "NÃO", """
            Envio recusa de novo. Só que os outros três já fizeram COMMIT, e nenhum ROLLBACK
            desfaz um COMMIT."""),
    ],
    resposta="""
        Cada banco é atômico sozinho, mas a compra inteira não é. Esse é o problema que o 2PC e
        a saga atacam.""",
)

SUCESSO = Capitulo(
    id="sucesso",
    aba="Dá certo",
    titulo="Quando tudo dá certo",
    introducao="""
        Daqui em diante, são duas lojas, as duas com quatro bancos. A primeira usa o **2PC**, a
        confirmação em duas fases. O coordenador consulta os setores, que são os
        **participantes**, e depois avisa o que decidiu.

        A segunda usa uma **saga**. Cada setor é um programa separado, um **serviço**, e o
        pedido passa por Pedidos, Estoque, Pagamentos e Envio. Essa saga é **coreografada**, ou
        seja, não tem coordenador, e um serviço avisa o outro.

        Ana pede 2 livros, que custam R$ 100,00, e nada dá errado.""",
    pergunta="Em qual loja Envio fica sabendo do pedido antes de Ana pagar?",
    opcoes=EM_QUAL_LOJA,
    certa="Só no 2PC",
    lados=(no_2pc("sucesso"), na_saga("sucesso")),
    com_rotina=True,
    legendas=[
        Legenda(ESQUERDA, "estoque", "SIM", """
            Na fase 1, o coordenador manda **preparar**. Cada participante vota SIM ou NÃO. O
            SIM é uma **promessa** de fazer a sua parte, gravada no disco antes da resposta."""),
        Legenda(ESQUERDA, "envio", "SIM", """
            Quem promete põe uma **trava** (a barra larga) no que o pedido usa, e outro pedido
            que queira o mesmo tem de esperar. Ana ainda não pagou."""),
        Legenda(ESQUERDA, "coordenador", "CONFIRMAR", """
            Com quatro SIM, o coordenador decide e grava a decisão num arquivo, o **log**.
            Daqui em diante, a compra não tem volta."""),
        Legenda(ESQUERDA, "pedidos", "feito", """
            Na fase 2, o coordenador manda **confirmar**, do último ao primeiro. Cada um cumpre
            a promessa, faz o seu COMMIT e solta a trava."""),
        Legenda(DIREITA, "pedidos", "pedido.criado", """
            Na saga, Pedidos grava o pedido e publica um **evento**, que é a notícia do que
            fez. O evento espera na **fila** de Estoque (a barra de borda dupla), que outro
            programa guarda."""),
        Legenda(DIREITA, "estoque", "ack", """
            Estoque recebe o evento, reserva os livros com um COMMIT e publica o próximo. Só
            então dá o **ack**, o aviso de que a fila pode esquecer o evento."""),
        Legenda(DIREITA, "envio", "recebe", """
            Pagamentos faz o mesmo. Quando Envio recebe o evento, a cobrança já teve o seu
            COMMIT, e não há nenhuma trava entre um passo e outro."""),
        Legenda(DIREITA, "pedidos", "ack", """
            Envio despacha, e Pedidos conclui. Nos próximos capítulos, “recebe” e “ack” só
            aparecem no serviço que cai."""),
    ],
    resposta="""
        No 2PC, todos prometem e só depois a compra é gravada. Na saga, cada um grava e avisa o
        próximo. (Aqui, a fase 1 confere, trava e promete. Um banco de verdade também já altera
        os dados, mas segura o COMMIT.)""",
)

RECUSA = Capitulo(
    id="recusa",
    aba="Recusa",
    titulo="Envio recusa",
    introducao="""
        Voltamos à caneca de Carla, que deu errado no primeiro capítulo. Envio continua sem
        entregar no CEP dela, e é o último a ser consultado.

        Desta vez, o pedido passa pelo 2PC e pela saga. Fique de olho no cartão de Pagamentos,
        que é o extrato de Carla.""",
    pergunta="No fim, quantos lançamentos há no extrato de Carla?",
    opcoes=[
        "Nenhum, nas duas lojas",
        "Nenhum no 2PC, e um na saga",
        "Nenhum no 2PC, e dois na saga",
    ],
    certa="Nenhum no 2PC, e dois na saga",
    lados=(no_2pc("envio-recusado"), na_saga("envio-recusado")),
    legendas=[
        Legenda(ESQUERDA, "envio", "NÃO", """
            Três prometem, e Envio vota NÃO. Um NÃO basta para o coordenador **abortar** o
            pedido, que é o ROLLBACK do 2PC."""),
        Legenda(ESQUERDA, "pedidos", "feito", """
            Quem prometeu esquece a promessa e solta a trava. A caneca e o dinheiro nunca
            saíram do lugar."""),
        Legenda(DIREITA, "envio", "recusa", """
            Na saga, a recusa encontra a caneca reservada e Carla já cobrada, como no primeiro
            capítulo. É tarde para um ROLLBACK."""),
        Legenda(DIREITA, "pagamentos", "compensa", """
            Envio publica a recusa (a seta de linha dupla), e Pagamentos faz uma
            **compensação**. É uma transação nova, que devolve o dinheiro. A cobrança
            aconteceu, e Carla pode ter visto."""),
        Legenda(DIREITA, "pedidos", "pedido.cancelado", """
            Estoque também compensa, e Pedidos cancela. Um pacote despachado não voltaria,
            então Envio é o **pivô**. Antes dele, tudo tem compensação. Depois dele, ninguém
            pode recusar."""),
    ],
    resposta="""
        O saldo termina igual nas duas lojas. Mas a saga cobrou e devolveu, e alguém teve de
        programar cada compensação. Se ela falhar, é refeita até dar certo.""",
)

QUEDA = Capitulo(
    id="queda",
    aba="Queda",
    titulo="Pagamentos cai antes de responder",
    introducao="""
        Um programa pode **cair**, ou morrer, a qualquer momento. Ele perde o que tinha na
        memória e só volta com o que gravou no disco. Quem espera a resposta dele não sabe até
        onde ele chegou.

        Ana pede 2 livros. Pagamentos recebe a mensagem, grava e cai antes de responder. Mais
        tarde, ele volta.""",
    pergunta="Em qual loja Ana acaba recebendo os livros?",
    opcoes=EM_QUAL_LOJA,
    certa="Só na saga",
    lados=(no_2pc("sucesso", PAGAMENTOS_CAI), na_saga("sucesso", PAGAMENTOS_CAI)),
    legendas=[
        Legenda(ESQUERDA, "coordenador", "Pagamentos não responde", """
            Pagamentos grava a promessa e cai. O coordenador espera um prazo (**timeout**) e
            conta o silêncio como NÃO. Isso só é possível na fase 1. Na fase 2, ele teria de
            repetir o aviso mais tarde."""),
        Legenda(ESQUERDA, "pedidos", "feito", """
            O pedido é cancelado. A promessa e a trava de Pagamentos continuam no disco dele.
            Quem prometeu e não conhece a decisão está **em dúvida**."""),
        Legenda(ESQUERDA, "pagamentos", "feito", """
            Pagamentos volta e acha a promessa no disco. O log não tem CONFIRMAR, então o
            coordenador manda abortar."""),
        Legenda(DIREITA, "pagamentos", "Pagamentos cai", """
            Na saga, Pagamentos cobra, anota a resposta que vai dar e cai. Ana pagou, e nenhum
            outro serviço sabe. Como não houve ack, o evento continua na fila."""),
        Legenda(DIREITA, "pagamentos", "pagamento.aprovado", """
            Na volta, a fila entrega o evento de novo. A anotação foi gravada no mesmo COMMIT
            da cobrança, então Pagamentos só reenvia a resposta, marcada com *."""),
        Legenda(DIREITA, "pedidos", "pedido.concluido", """
            Ana pagou uma vez só. Tratar o mesmo evento duas vezes, com o efeito de uma, é a
            **idempotência**."""),
    ],
    resposta="""
        O 2PC responde no fim do prazo, mas perde a venda. A saga faz a venda, mas Ana espera
        sem prazo, e com o dinheiro já cobrado.""",
)

SEM_ANOTAR = Capitulo(
    id="sem-anotar",
    aba="Sem anotar",
    titulo="E se ninguém anotasse nada?",
    introducao="""
        O coordenador anota a decisão no log, e cada serviço anota as respostas que deu. Para
        ver se isso faz falta, vamos estragar as duas lojas de propósito.

        O 2PC fica sem o log, e o coordenador morre depois do primeiro aviso da fase 2, que vai
        para Envio. A saga fica sem as anotações e sem outra defesa contra uma repetição. Nela,
        Pagamentos cai como no capítulo anterior.""",
    pergunta="Quanto Ana paga pelos livros de R$ 100,00?",
    opcoes=[
        "R$ 100,00 nas duas lojas",
        "Nada no 2PC, e R$ 200,00 na saga",
        "R$ 200,00 no 2PC, e nada na saga",
    ],
    certa="Nada no 2PC, e R$ 200,00 na saga",
    lados=(
        Lado("2PC sem o log", ComPromessas(prometer_e_cumprir, CENARIOS["sucesso"], cair_em=10)),
        Lado(
            "Saga sem as anotações",
            SemDefesas(trabalho_e_ack, CENARIOS["sucesso"], quem_cai=PAGAMENTOS_CAI),
        ),
    ),
    legendas=[
        Legenda(ESQUERDA, "envio", "SIM", """
            Os quatro prometem. O coordenador decide confirmar, mas só guarda isso na memória."""),
        Legenda(ESQUERDA, "coordenador", "Coordenador morre", """
            Envio despacha o pacote, e o coordenador morre antes de avisar os outros."""),
        Legenda(ESQUERDA, "pedidos", "feito", """
            Na volta, ele não se lembra de ter decidido e aborta as três promessas que
            sobraram. O pacote já saiu, de graça."""),
        Legenda(DIREITA, "pagamentos", "Pagamentos cai", """
            Pagamentos cobra e cai, sem anotar que já tratou esse evento."""),
        Legenda(DIREITA, "pagamentos", "cobrar", """
            A fila entrega de novo, porque ela garante a entrega **pelo menos uma vez**, e não
            exatamente uma. Pagamentos cobra outra vez."""),
        Legenda(DIREITA, "pedidos", "pedido.concluido", """
            O pedido termina normalmente, e só o extrato de Ana mostra o erro."""),
    ],
    resposta="""
        As duas lojas só resistem a uma queda porque anotam no disco. O 2PC anota a decisão
        antes de avisar, e a saga anota a resposta junto com o trabalho.""",
)

BLOQUEIO = Capitulo(
    id="bloqueio",
    aba="Bloqueio",
    titulo="Cai o programa que iniciou o pedido",
    introducao="""
        As duas lojas estão inteiras de novo. Agora morre o programa que começa o pedido e dá a
        resposta ao cliente. No 2PC, é o coordenador. Na saga, é Pedidos.

        Ana pede 2 livros, e a morte vem no mesmo ponto dos dois lados, logo depois que Estoque
        responde. Enquanto ele não volta, nenhuma das lojas começa outro pedido.""",
    pergunta="Em qual loja o pacote de Ana sai antes de o programa voltar?",
    opcoes=EM_QUAL_LOJA,
    certa="Só na saga",
    lados=(
        no_2pc("sucesso", cair_em=4),
        na_saga("sucesso", pedidos_cai_apos="p-1:estoque.reservado"),
    ),
    legendas=[
        Legenda(ESQUERDA, "coordenador", "Coordenador morre", """
            Estoque prometeu e só fala com o coordenador. Até ele voltar, nem outro programa
            poderia vender um dos 100 livros travados. Esse é o **bloqueio** do 2PC."""),
        Legenda(DIREITA, "pedidos", "Pedidos morre", """
            Na saga, Pedidos morre no mesmo ponto. Os 2 livros de Ana estão reservados, e os
            outros 98 não estão travados."""),
        Legenda(DIREITA, "envio", "envio.despachado", """
            Pagamentos e Envio não precisam de Pedidos para trabalhar. O pacote sai, mas no
            banco de Pedidos a compra continua pendente."""),
        Legenda(ESQUERDA, "pedidos", "feito", """
            O coordenador volta, não acha nada no log e aborta. Só agora os livros são
            destravados."""),
        Legenda(DIREITA, "pedidos", "ack", """
            Pedidos volta e, por segurança, publica de novo o pedido pendente. Depois lê a sua
            fila e conclui."""),
        Legenda(DIREITA, "envio", "envio.despachado*", """
            O evento repetido não faz mal, porque cada serviço só repete a resposta que anotou."""),
        Legenda(DIREITA, "pedidos", "ack", """
            Pedidos também reconhece a repetição, e as filas ficam vazias."""),
    ],
    resposta="""
        Durante a queda, Ana ficou sem resposta nas duas lojas. O 2PC travou os livros. A saga
        seguiu, mas teria parado se caísse o próximo a agir.""",
)

DECISAO = Capitulo(
    id="decisao",
    aba="Decisão",
    titulo="Por que Estoque não desiste de esperar?",
    introducao="""
        No capítulo anterior, Estoque esperou, e no fim o pedido foi abortado. Parece que ele
        podia ter abortado sozinho, depois de um tempo.

        Agora os dois lados são o 2PC. Os quatro participantes dizem SIM ao pedido de Ana, e o
        coordenador morre sem avisar ninguém. Vamos ver essa morte em dois instantes, um logo
        depois do outro.""",
    pergunta="Se todos disseram SIM, o que Estoque pode fazer sozinho, sem risco de errar?",
    opcoes=["Abortar", "Confirmar", "Nenhum dos dois"],
    certa="Nenhum dos dois",
    lados=(
        no_2pc("sucesso", cair_em=8, titulo="2PC: morte depois do passo 8"),
        no_2pc("sucesso", cair_em=9, titulo="2PC: morte depois do passo 9"),
    ),
    legendas=[
        Legenda(AMBOS, "envio", "SIM", "Até o passo 8, que é o último SIM, tudo é igual."),
        Legenda(AMBOS, "coordenador", "Coordenador morre", """
            O passo 9 é gravar a decisão. Compare os cartões dos quatro participantes, que são
            iguais nos dois lados. Só o log é diferente, e eles não veem o log."""),
        Legenda(AMBOS, "envio", "feito", """
            Na volta, o coordenador lê o log. Sem a decisão, ele aborta. Com ela, confirma."""),
        Legenda(AMBOS, "pedidos", "feito", """
            Se Estoque tivesse abortado sozinho, erraria no segundo caso. Se tivesse confirmado
            sozinho, erraria no primeiro."""),
    ],
    resposta="""
        O log salvou a segunda venda. Quem prometeu vê a mesma coisa nos dois casos, e nem
        perguntar aos outros adianta. Só resta esperar.""",
)

DISPUTA = Capitulo(
    id="disputa",
    aba="Disputa",
    titulo="Os dois últimos notebooks",
    introducao="""
        Até aqui havia um cliente de cada vez. Dois pedidos ao mesmo tempo deveriam terminar
        como se um tivesse vindo depois do outro. Essa garantia é o **isolamento**.

        Restam 2 notebooks. Carla pede os dois, mas não tem saldo. Logo atrás dela vem Ana, que
        também pede os dois e pode pagar. Nenhum programa cai.""",
    pergunta="Em qual loja Ana leva os notebooks?",
    opcoes=EM_QUAL_LOJA,
    certa="Só no 2PC",
    lados=(no_2pc("disputa"), na_saga("disputa")),
    legendas=[
        Legenda(ESQUERDA, "estoque", "espera", """
            Os dois pedidos andam juntos. Carla chega primeiro a Estoque e trava os notebooks,
            e o pedido de Ana **espera**."""),
        Legenda(ESQUERDA, "estoque", "SIM", """
            Pagamentos recusa Carla, e o pedido dela é abortado. A trava passa para Ana."""),
        Legenda(ESQUERDA, "coordenador", "CONFIRMAR", """
            Ana consegue porque a promessa de Carla nunca tirou nada da prateleira. A trava
            evita vender em dobro. Sem ela, se as duas pudessem pagar, as duas ouviriam SIM, e
            faltariam notebooks."""),
        Legenda(ESQUERDA, "pedidos", "feito", """
            As duas fases dão a atomicidade. O isolamento vem de segurar as travas até o fim (o
            **two-phase locking** estrito). O preço é que os pedidos do mesmo produto passam um
            de cada vez."""),
        Legenda(DIREITA, "estoque", "recusa", """
            Na saga, Estoque reserva para Carla sem saber se ela pode pagar. Ana vem logo
            atrás, encontra a prateleira vazia e é recusada."""),
        Legenda(DIREITA, "pagamentos", "pagamento.recusado", """
            Só agora Pagamentos recusa Carla. Ana viu a reserva de uma saga que ainda ia voltar
            atrás. Entre sagas, isso se chama **leitura suja**, mesmo que a reserva já tenha
            tido o seu COMMIT."""),
        Legenda(DIREITA, "pedidos", "pedido.cancelado", """
            Os notebooks voltam à prateleira, tarde demais. Uma saída seria a **trava
            semântica**, que é marcar a reserva como provisória, para Ana esperar ou tentar de
            novo."""),
    ],
    resposta="""
        Um pedido depois do outro, em qualquer ordem, Ana levaria os notebooks. A saga não tem
        isolamento, e por isso ninguém levou.""",
)

CAPITULOS = [PROBLEMA, SUCESSO, RECUSA, QUEDA, SEM_ANOTAR, BLOQUEIO, DECISAO, DISPUTA]

TITULO_DO_RESUMO = "Qual escolher?"
COMPARACAO = [
    ("", "2PC", "Saga coreografada"),
    ("Alguém recusa", "quem prometeu aborta", "quem já gravou compensa"),
    ("Um setor cai", "sem voto, o pedido é abortado; com o SIM, a trava fica", "o pedido espera"),
    ("Cai quem iniciou", "as travas ficam até ele voltar", "os outros seguem, sem concluir"),
    ("Dois querem o mesmo", "um espera pelo outro", "um vê o que o outro ainda pode desfazer"),
]
CONSELHO = """
Se tudo cabe num banco só, use um COMMIT e mais nada.

Escolha o **2PC** se ninguém pode agir com base numa compra que ainda vai ser desfeita, e se os
bancos são poucos, seus e estão na mesma rede, porque cada mensagem lenta prolonga as travas.
Escolha a **saga** se os passos demoram ou são de equipes diferentes, e se você aceita
programar as compensações e o isolamento que faltar."""

EXPLORE = """
Escolha um pedido e uma falha e avance. As duas lojas andam juntas. Para começar, faça
Pagamentos cair depois de responder."""
