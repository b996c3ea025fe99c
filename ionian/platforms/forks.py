"""Decides whether this process may fork.

A fork copies all locks, but only one thread. If another thread holds a lock, such as that of an
import or of Z3, the child waits for it forever. So a process forks only beside threads that are
known to hold none. Z3's timers need no declaration, because Z3 ends them before each fork.
"""

from __future__ import annotations

import os
import threading
import weakref

_harmless = weakref.WeakSet[threading.Thread]()


def allow_forks_beside(thread: threading.Thread) -> threading.Thread:
    """Declare that, during a fork, a thread holds no lock that a worker needs. Returns it."""
    _harmless.add(thread)
    return thread


def may_fork() -> bool:
    """Whether a fork is possible and safe now. The variable `IONIAN_NO_FORK` forbids it."""
    if not hasattr(os, "fork") or os.environ.get("IONIAN_NO_FORK"):
        return False
    this = threading.current_thread()
    return all(thread is this or thread in _harmless for thread in threading.enumerate())
