"""Free addresses on loopback."""

import socket
import sys
from contextlib import ExitStack

LOOPBACK = "127.0.0.1"


def reserve_address(until: ExitStack) -> str:
    """An address at which a node can listen. On Linux, it stays free while the node is down."""
    holder = until.enter_context(socket.socket())
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind((LOOPBACK, 0))
    port = holder.getsockname()[1]
    if sys.platform != "linux":  # other systems let no second socket bind it
        holder.close()
    return f"{LOOPBACK}:{port}"
