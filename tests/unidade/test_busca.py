"""A busca não pula nenhuma história, e as mais simples vêm antes."""

from simulacao.busca import Falha, explorar


def tres_pontos(plano):
    return "".join("×" if plano.agora(Falha.MORTE) else "·" for _ in range(3))


def test_toda_falha_e_todo_par_sao_tentados_em_largura():
    assert list(explorar([tres_pontos])) == ["···", "×··", "·×·", "··×", "××·", "×·×", "·××"]


def test_os_pontos_que_so_existem_depois_de_uma_falha_tambem_sao_tentados():
    def insiste(plano):
        return "×" + insiste(plano) if plano.agora(Falha.MORTE) else "·"

    assert list(explorar([insiste])) == ["·", "×·", "××·"]
