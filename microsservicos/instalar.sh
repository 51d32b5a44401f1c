#!/bin/sh
# Instala o que os serviços e os testes usam: Python, RabbitMQ e, em .venv, as bibliotecas de
# requirements.txt. Ou deixa tudo pronto, ou diz o que falta fazer. Pode rodar quando quiser.

cd "$(dirname "$0")/.." || exit

parar() {
    echo "instalar.sh: $*" >&2
    exit 1
}

tem() {
    command -v "$1" >/dev/null
}

tem_python() {
    python3 -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null
}

tem_rabbitmq() {  # nos lugares em que mensageria/broker_privado.py procura
    tem /usr/lib/rabbitmq/bin/rabbitmq-server || tem rabbitmq-server ||
        tem /opt/homebrew/sbin/rabbitmq-server || tem /usr/local/sbin/rabbitmq-server
}

# O que conta é o que ficou instalado, e não o status do apt-get. Com a porta 5672 ocupada, por
# exemplo, ele instala o RabbitMQ e falha só ao ligá-lo.
conselho="Instale-o com o gerenciador de pacotes (dnf, pacman, Homebrew) e rode de novo"
if tem_python && tem_rabbitmq; then  # o shell sqlite3 é opcional e não justifica um sudo
    echo "O Python e o RabbitMQ já estão instalados"
elif tem apt-get; then
    conselho="Veja o erro do apt-get acima. Se o sistema está se atualizando, espere e rode de novo"
    sudo=$(command -v sudo)  # um root sem sudo não precisa dele
    $sudo apt-get update
    $sudo env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=30 install -y \
        python3-venv rabbitmq-server sqlite3
elif tem brew; then
    conselho="Veja o erro do brew acima e rode de novo"
    brew install python rabbitmq
fi
tem_python || parar "falta o Python 3.10 ou mais novo, com o módulo venv. $conselho"

# Uma atualização do sistema pode ter levado embora o Python para o qual .venv aponta.
if ! .venv/bin/python -c 'import pip, sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null; then
    python3 -m venv --clear .venv || parar "não consegui criar .venv. Apague-a e rode de novo"
fi

.venv/bin/python -m pip install --no-user -r requirements.txt ||
    parar "o pip não instalou requirements.txt. Veja o erro acima, confira a rede e rode de novo"

tem_rabbitmq || parar ".venv está pronta, mas falta o RabbitMQ (rabbitmq-server). $conselho"
