"""Sockets for clients."""

import math
import socket

from ionian.service.etcd.services.urls import Url


class StartError(Exception):
    """The member cannot start. The text says why, and what to change."""


def bound(url: Url, patience: float, *, dual: bool = False) -> socket.socket:
    """A socket that listens at a URL. It drops a client that is dead for `patience` seconds.

    If it is `dual`, 0.0.0.0 and [::] each mean all addresses of both families, as in etcd.
    """
    dual = dual and url.host in ("0.0.0.0", "::") and socket.has_dualstack_ipv6()
    host = "::" if dual else url.host
    try:
        family = socket.AF_INET6 if ":" in host else socket.AF_INET
        listening = socket.create_server(
            (host, url.port), family=family, backlog=1024, dualstack_ipv6=dual
        )
    except OSError as error:
        reason = str(error.strerror).partition(" (while")[0]
        raise StartError(f"cannot listen at {url}: {reason}; choose another URL") from None
    # A watcher whose machine has vanished would stay forever. Connections inherit these options.
    listening.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    pause = math.ceil(patience / 4)
    options = {
        "TCP_KEEPIDLE": pause,
        "TCP_KEEPINTVL": pause,
        "TCP_KEEPCNT": 3,
        "TCP_USER_TIMEOUT": int(1000 * patience),
        # With megabytes in the system's buffer, a slow reader would look like a stuck one.
        "TCP_NOTSENT_LOWAT": 256 << 10,
    }
    for name, value in options.items():
        if hasattr(socket, name):  # only Linux has all
            listening.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)
    return listening
