"""Checks the `ETCD_` variables that no flag of `ionian serve` reads.

Unit files and container images set many of them, so they only get a warning. But a member must not
run with less security or durability than its operator has asked for.
"""

import re
from collections.abc import Collection, Mapping

from ionian.service.etcd.ports.listening import StartError

_OFF = "0|f|false"
_PROTECTING = {
    # Who may connect, and how.
    r"(CLIENT|PEER)_CRL_FILE|(PEER_)?CA_FILE|CIPHER_SUITES|PEER_CLIENT_(CERT|KEY)_FILE": "",
    r"(CLIENT|PEER)_CERT_ALLOWED_(CN|HOSTNAME)|CLIENT_(CERT|KEY)_FILE": "",
    r"(PEER_)?AUTO_TLS": _OFF,
    r"TLS_MIN_VERSION": r"TLS1\.2",
    r"TLS_MAX_VERSION": r"TLS1\.3",
    r"HOST_WHITELIST": r"\*",
    r"AUTH_TOKEN": "simple",
    # Where the data is, and which cluster it belongs to. A file may hold any of these settings.
    r"WAL_DIR|CONFIG_FILE|DISCOVERY(_SRV|_TOKEN)?": "",
    r"PROXY": "off",
}
"""Patterns of etcd's variables for security and durability, and of the values that ask for nothing.

Without discovery or proxying, a member would found its own cluster, and accept writes there.
"""


def check(environment: Mapping[str, str], supported: Collection[str]) -> list[str]:
    """One warning about all variables without effect, if any. As in etcd, an empty one is unset.

    Raises:
        StartError: A variable asks for security or durability that `ionian serve` lacks.
    """
    given = [name for name, value in environment.items() if name.startswith("ETCD_") and value]
    unread = sorted(set(given).difference(supported))
    refused = [name for name in unread if _protects(name, environment[name])]
    if refused:
        flags = [f"--{name.removeprefix('ETCD_').lower().replace('_', '-')}" for name in refused]
        problem = f"ionian serve does not support etcd's {', '.join(flags)}"
        raise StartError(f"{problem}; to run without that, unset {', '.join(refused)}")
    names = ", ".join(ascii(name)[1:-1] for name in unread)
    return [f"ionian serve ignores these variables: {names}"] if unread else []


def _protects(name: str, value: str) -> bool:
    return any(
        re.fullmatch(f"ETCD_({names})", name) and not re.fullmatch(harmless, value, re.IGNORECASE)
        for names, harmless in _PROTECTING.items()
    )
