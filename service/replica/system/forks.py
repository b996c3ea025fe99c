"""Keeps a replica's descriptors out of forked children, such as the workers of a process pool.

A lock and a port last until the last copy of their descriptor is closed. So an idle child would
keep a killed node from starting again, and keep its connections open.
"""

import os
import socket
from contextlib import suppress
from weakref import WeakSet

descriptors: set[int] = set()
"""The descriptors of open files and folders. Remove each before it is closed."""
sockets: WeakSet[socket.socket] = WeakSet()


def _release_in_child() -> None:
    held = [*descriptors, *(each.fileno() for each in sockets)]
    descriptors.clear()
    sockets.clear()
    for descriptor in held:
        if descriptor >= 0:
            with suppress(OSError):
                _blank(descriptor)


def _blank(descriptor: int) -> None:
    """Keep the number taken: the child's copy of its owner may still close it."""
    os.close(descriptor)  # first, since there may be no other free number
    null = os.open(os.devnull, os.O_RDONLY)
    if null != descriptor:
        os.dup2(null, descriptor, inheritable=False)
        os.close(null)


if hasattr(os, "register_at_fork"):  # Windows cannot fork
    os.register_at_fork(after_in_child=_release_in_child)
