# Installs the programs without which tests would skip. `.ci/run` and `.ci/nightly` source this file, and need root for it.

# from_apt PACKAGE...: Debian and Ubuntu would start a server as a service, unless a policy forbids it.
from_apt() (
    policy=/usr/sbin/policy-rc.d
    if [ ! -e "$policy" ]; then
        trap 'rm -f "$policy"' EXIT
        printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod +x "$policy"
    fi
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1 apt-get install -y -qq "$@" >/dev/null
)

install_browser() {
    command -v chromium chromium-browser google-chrome >/dev/null || from_apt chromium
}

install_sandbox() {
    # `lab grade-all` needs bubblewrap. Its tests must fail here, not skip, without it.
    command -v bwrap >/dev/null || from_apt bubblewrap
    export IONIAN_NEEDS_SANDBOX=1
}

# install_servers FOLDER: Node's packages go into that folder.
install_servers() {
    # The tests of `ionian serve` start their own servers on free loopback ports, and use no system service.
    { command -v etcd && command -v etcdctl && command -v curl; } >/dev/null || from_apt etcd-server etcd-client curl
    export PATH="$PATH:/usr/sbin"
    { command -v haproxy && command -v nginx; } >/dev/null || from_apt --no-install-recommends haproxy nginx

    # Node's etcd client runs against `ionian serve`. Its tests must fail here, not skip, without it.
    { command -v node && command -v npm; } >/dev/null || from_apt nodejs npm
    npm install --prefix "$1/node" --cache "$1/cache/npm" \
        --no-package-lock --ignore-scripts --no-audit --no-fund etcd3@1.1.2
    export NODE_PATH="$1/node/node_modules" IONIAN_NEEDS_NODE=1
}

install_namespaces() {
    command -v ip >/dev/null || from_apt iproute2
}
