"""Checks the `ETCD_` variables that no flag of `ionian serve` reads."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping

from ionian.serve.ports.listening import StartError

_OF_ETCDS_FLAGS = re.compile(
    r"""ETCD_(
        (AUTH|BACKEND|CLIENT_CERT|COMPACTION|DISCOVERY|DISTRIBUTED_TRACING|EXPERIMENTAL)_\w+
        | (GRPC_KEEPALIVE|LOG_ROTATION|PEER_CERT|PEER_CLIENT|SOCKET_REUSE|WARNING)_\w+
        | (PEER_)?(AUTO_TLS|CA_FILE) | (CLIENT|PEER)_CRL_FILE | TLS_(MIN|MAX)_VERSION
        | BCRYPT_COST | CIPHER_SUITES | CLIENT_KEY_FILE | CORS | HOST_WHITELIST
        | PEER_SKIP_CLIENT_SAN_VERIFICATION | SELF_SIGNED_CERT_VALIDITY
        | CONFIG_FILE | DEBUG | DISCOVERY | FEATURE_GATES | LOGGER | METRICS | V2_DEPRECATION
        | ENABLE_(DISTRIBUTED_TRACING|GRPC_GATEWAY|LOG_ROTATION|PPROF|V2)
        | LOG_(FORMAT|LEVEL|OUTPUTS?|PACKAGE_LEVELS)
        | MAX_(CONCURRENT_STREAMS|LEARNERS|SNAPSHOTS|WALS)
        | PROXY(_FAILURE_WAIT|_REFRESH_INTERVAL|_(DIAL|READ|WRITE)_TIMEOUT)?
        | RAFT_(READ|WRITE)_TIMEOUT | SNAPSHOT_(CATCHUP_ENTRIES|COUNT)
        | CORRUPT_CHECK_TIME | FORCE_NEW_CLUSTER | HEARTBEAT_INTERVAL | PRE_VOTE
        | INITIAL_ELECTION_TICK_ADVANCE | STRICT_RECONFIG_CHECK | UNSAFE_NO_FSYNC | WAL_DIR
        | WATCH_PROGRESS_NOTIFY_INTERVAL
    )""",
    re.VERBOSE | re.ASCII,
)
_OF_A_SERVICE = re.compile(r"_(SERVICE_HOST|PORT)(_|$)")
"""Kubernetes sets such variables for each service, even for one named `etcd-discovery`."""


def check(environment: Mapping[str, str], supported: Collection[str]) -> list[str]:
    """The warnings about variables that match no etcd flag. As in etcd, an empty one is unset.

    Raises:
        StartError: A variable sets a flag of etcd that `ionian serve` lacks.
    """
    given = [name for name, value in environment.items() if name.startswith("ETCD_") and value]
    unread = sorted(set(given).difference(supported))
    refused = [
        name
        for name in unread
        if _OF_ETCDS_FLAGS.fullmatch(name) and not _OF_A_SERVICE.search(name)
    ]
    if refused:
        flags = [f"--{name.removeprefix('ETCD_').lower().replace('_', '-')}" for name in refused]
        problem = f"ionian serve does not support etcd's {', '.join(flags)}"
        raise StartError(f"{problem}; to run without that, unset {', '.join(refused)}")
    return [f"the variable {name!a} is unknown, and has no effect" for name in unread]
