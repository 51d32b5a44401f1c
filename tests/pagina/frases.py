"""A frase de cada passo, que toma o lugar da legenda quando o leitor anda um passo de cada vez."""

from comum.raias import Tipo
from duas_fases.diagrama import COORDENADOR
from historia import Historia, evento_na_fila

FRASES: dict[Tipo, str] = {
    "pergunta": "{de} manda {para} preparar.",
    "sim": "{de} grava a promessa e vota SIM.",
    "espera": "{de} espera a trava do outro pedido sair.",
    "aviso": "{de} manda {para} {verbo}.",
    "feito": "{de} responde que está feito.",
    "silencio": "O prazo acaba, e a resposta não vem.",
    "commit": "{de} faz o COMMIT.",
    "rollback": "{de} faz o ROLLBACK.",
    "recebe": "{de} recebe {evento}.",
    "recebe-de-novo": "{de} recebe {evento} de novo.",
    "trabalho": "{de} faz a sua parte, que é {verbo}, com COMMIT.",
    "compensacao": "{de} compensa o que tinha feito, com um COMMIT novo.",
    "releitura": "{de} acha a anotação e não refaz o trabalho.",
    "ack": "{de} dá o ack, e o evento sai da fila.",
    "problema": "{de} {texto}.",
    "queda": "{de} cai.",
    "reinicio": "{de} volta.",
}


def dizer_o_passo(inteira: Historia, numero: int) -> str:
    """Devolve a frase de um passo da história. O passo 0 é o início."""
    if numero == 0:
        return "Ainda não aconteceu nada."
    historia = inteira.ate(numero)
    passo = historia.registros[-1].passo
    frase = _modelo(historia).format(
        de="O coordenador" if passo.de == COORDENADOR else passo.de.capitalize(),
        para=passo.para.capitalize(),
        texto=passo.texto,
        verbo=passo.texto.split()[0],
        evento=evento_na_fila(historia.agora, passo.para or passo.de),
        motivo=inteira.motivo(passo) if passo.tipo == "recusa" else "",
    )
    if len(historia.pedidos) == 1:
        return frase
    return f"É a vez do pedido de {historia.pedidos[passo.pedido]['cliente'].capitalize()}. {frase}"


def _modelo(historia: Historia) -> str:
    """Alguns tipos de passo têm mais de uma frase."""
    passo = historia.registros[-1].passo
    match passo.tipo:
        case "log" if not historia.agora.decididos:
            return "{de} não acha nenhuma decisão gravada."
        case "log" if historia.passos("reinicio"):
            return "{de} acha CONFIRMAR no log."
        case "log":
            return "{de} grava CONFIRMAR no log."
        case "trabalho" if passo.para:
            return "{de} manda {para} fazer a sua parte."
        case "recusa":
            return "{de} recusa o pedido: {motivo}."
        case "evento" | "evento-de-volta" if passo.para:
            return "{de} publica {evento}, que vai para a fila de {para}."
        case "evento" | "evento-de-volta":
            return "{de} publica o fim do pedido, que nenhum setor ouve."
    return FRASES[passo.tipo]
