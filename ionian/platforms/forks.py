"""Decides whether this process may fork.

A fork copies all locks, but only one thread. If another thread holds a lock, such as that of an
import or of Z3, the child waits for it forever. So a process forks only beside threads that are
known to hold none. Z3's timers need no declaration, because Z3 ends them before each fork.
"""

import os
import sys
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
    others = [each for each in threading.enumerate() if each is not threading.current_thread()]
    return not _unlisted_threads() and all(each in _harmless for each in others)


def _unlisted_threads() -> set[int]:
    """The ids of other threads that `threading` does not list, such as those of `_thread`."""
    # `_current_frames` would omit a thread that runs only a built-in, such as `stdin.readline`.
    running = set(sys._current_exceptions())
    listed = {each.ident for each in threading.enumerate()}
    return running - listed - {threading.get_ident()}
