"""Os momentos em que um serviço pode escrever na tela."""

from saga.coreografia import Evento


class Tela:
    """Não mostra nada.

    microsservicos/principal.py escolhe uma subclasse, a de diario.py ou a de diagrama.py.
    """

    def mostrar_chegada(self, eventos: list[Evento]) -> None:
        """É chamado quando o serviço recebe um lote, antes de qualquer função rodar."""

    def mostrar_trabalho(self, respostas: list[Evento]) -> None:
        """É chamado depois do COMMIT, com uma resposta para cada evento do lote, na mesma ordem.

        Pode ser chamado de novo para o mesmo lote, e também sem um lote, quando uma saga começa.
        """

    def mostrar_saida(self, eventos: list[Evento]) -> None:
        """É chamado logo antes de o serviço publicar estes eventos."""

    def mostrar_ack(self, eventos: list[Evento]) -> None:
        """É chamado quando o pika aceitou os acks, que podem ainda não ter chegado ao RabbitMQ."""

    def mostrar_queda(self, evento: Evento, quando: str) -> None:
        """É chamado logo antes de --falha matar o serviço. quando: como "antes-de-gravar"."""
