#!/bin/sh
# Instala o que os serviços e os testes usam: Python, RabbitMQ e, em .venv, as bibliotecas de
# requirements.txt. Ou deixa tudo pronto, ou diz o que falta fazer. Pode rodar quando quiser.

# Com `source`, este arquivo rodaria dentro do seu shell, e um `exit` fecharia o terminal. Nesse
# caso, $0 é o nome do shell. Só o zsh põe ali o nome do arquivo, e avisa em outra variável.
if [ "${0##*/}" != instalar.sh ] || [ "${ZSH_EVAL_CONTEXT:-toplevel}" != toplevel ]; then
    echo "instalar.sh: não use source. Na pasta do projeto, digite sh microsservicos/instalar.sh" >&2
    return 2 2>/dev/null || exit 2
fi

parar() {
    echo "instalar.sh: $*" >&2
    exit 1
}

tem() {
    [ -x "$(command -v "$1")" ]
}

serve() {
    "$1" -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null
}

achar_python() {  # o primeiro do PATH pode ser antigo, como o de um Anaconda esquecido
    for python in "$ambiente/python3" python3 \
        /usr/bin/python3 /opt/homebrew/bin/python3 /usr/local/bin/python3; do
        serve "$python" && return
    done
    return 1
}

tem_python() {  # se .venv não foi apagada, ela já tem o seu
    [ -d .venv ] || achar_python
}

venv_funciona() {  # uma atualização pode ter levado embora o Python para o qual .venv aponta
    [ -f .venv/pyvenv.cfg ] &&
        .venv/bin/python -c 'import sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null
}

comando_funciona() {  # ele guarda o caminho do Python, que numa cópia ainda é o da pasta original
    ".venv/bin/$1" --version && grep -qF "$python_da_venv" ".venv/bin/$1"
} >/dev/null 2>&1

activate_funciona() (  # ele guarda o caminho da pasta, que pode ter sido movida ou copiada
    unset VIRTUAL_ENV
    . .venv/bin/activate && [ "$VIRTUAL_ENV" -ef .venv ]
) 2>/dev/null

refazer_activate() {  # as bibliotecas ficam, então isto não precisa da rede
    .venv/bin/python -c 'import os, venv
construtor = venv.EnvBuilder()
construtor.setup_scripts(construtor.ensure_directories(os.path.abspath(".venv")))' 2>/dev/null
}

apagar_venv() {  # recebe o motivo. Se ela é um link para outra pasta, só o link é apagado
    [ -e .venv ] || [ -L .venv ] || return 0
    echo "instalar.sh: vou refazer .venv, sem as bibliotecas que ela tinha, porque $1"
    rm -rf .venv || parar "não consegui apagar .venv. Apague-a e rode de novo"
}

tem_rabbitmq() {  # nos lugares em que mensageria/broker_privado.py procura
    [ "$ambiente" ] || tem /usr/lib/rabbitmq/bin/rabbitmq-server || tem rabbitmq-server ||
        tem /opt/homebrew/sbin/rabbitmq-server || tem /usr/local/sbin/rabbitmq-server
}

CDPATH= cd "$(dirname "$0")/.." || exit
[ -f orquestracao.py ] || parar "só funciono dentro do projeto, na pasta microsservicos"
if [ -d .venv/conda-meta ]; then
    parar ".venv é um ambiente do conda, e não vou apagá-lo. Tire-o daí, crie outro como em" \
        '"Sem sudo", em microsservicos/INSTALACAO.md, e rode de novo'
fi

# Um ambiente do conda traz o Python e o RabbitMQ na mesma pasta. Se há um ativado, usamos esse. Nos
# outros dias, é .venv que lembra onde ele está, porque ela sabe de que Python foi feita.
origem=$(.venv/bin/python -c 'import sys; print(sys.base_prefix + "/bin")' 2>/dev/null)
ambiente=
for pasta in "$(dirname "$(command -v rabbitmq-server)")" "$origem"; do
    if tem "$pasta/rabbitmq-server" && serve "$pasta/python3"; then
        ambiente=$pasta
        break
    fi
done

# Uma .venv feita com outro Python, antes de existir o ambiente, não saberia achá-lo amanhã.
if [ "$ambiente" ] && ! [ "$ambiente" -ef "$origem" ]; then
    apagar_venv "ela não usa o Python que veio com o RabbitMQ, em $ambiente"
elif ! venv_funciona; then
    apagar_venv "ela não tem um Python 3.10 ou mais novo que funcione"
elif ! .venv/bin/python -m pip --version >/dev/null 2>&1; then
    apagar_venv "ela não tem um pip que funcione"
elif ! activate_funciona; then
    refazer_activate || apagar_venv "não consegui consertar o activate dela"
fi

# O que conta é o que ficou instalado, e não o status do apt-get. Com a porta 5672 ocupada, por
# exemplo, ele instala o RabbitMQ e falha só ao ligá-lo.
sem_sudo='siga "Sem sudo", em microsservicos/INSTALACAO.md'
conselho="Instale-o e rode de novo, ou $sem_sudo"
if tem_python && tem_rabbitmq; then  # o shell sqlite3 é opcional e não justifica um sudo
    echo "O Python e o RabbitMQ já estão instalados"
elif tem apt-get; then
    sudo=$(command -v sudo)  # um root sem sudo não precisa dele
    $sudo apt-get update
    $sudo env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=30 install -y \
        python3-venv rabbitmq-server sqlite3 ||
        conselho="Veja o erro acima. Se você não pode usar o sudo, $sem_sudo"
elif tem brew; then
    brew install python rabbitmq || conselho="Veja o erro do brew acima e rode de novo"
fi
tem_python || parar "falta o Python 3.10 ou mais novo, com o módulo venv. $conselho"

if ! [ -d .venv ]; then
    "$python" -m venv .venv || parar "não consegui criar .venv. Veja o erro acima"
fi

# O pip grava este caminho nos comandos que instala. Se .venv é um link, vai o caminho de verdade.
python_da_venv=$(cd ./.venv && pwd -P)/bin/python
"$python_da_venv" -m pip install --no-user -r requirements.txt ||
    parar "o pip não instalou requirements.txt. Veja o erro acima, confira a rede e rode de novo"

# Só uma instalação nova refaz esses dois comandos. Sem a rede, todo o resto já funciona.
if ! comando_funciona pip || ! comando_funciona pytest; then
    "$python_da_venv" -m pip install --no-user --force-reinstall --no-deps --retries 0 \
        pip -r requirements.txt ||
        echo "instalar.sh: não consegui refazer os comandos pip e pytest. Use python -m pip e" \
            "python -m pytest, ou confira a rede e rode de novo"
fi

tem_rabbitmq || parar ".venv está pronta, mas falta o RabbitMQ (rabbitmq-server). $conselho"
