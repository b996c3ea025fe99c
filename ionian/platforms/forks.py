"""Decides whether this process may fork.

A fork copies all locks, but only one thread. If another thread holds a lock, such as that of an
import or of Z3, the child waits for it forever. So a process forks only beside threads that are
known to hold none. Z3's timers need no declaration, because Z3 ends them before each fork.
"""

from __future__ import annotations

import os
import sys
import threading
import warnings
import weakref
from functools import cache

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
    if _unlisted_threads() or not all(each in _harmless for each in others):
        return False
    return not others or _fork_survives_a_thread()


def _unlisted_threads() -> set[int]:
    """The ids of other threads that `threading` does not list, such as those of `_thread`."""
    # `_current_frames` would omit a thread that runs only a built-in, such as `stdin.readline`.
    running = set(sys._current_exceptions())
    listed = {each.ident for each in threading.enumerate()}
    return running - listed - {threading.get_ident()}


@cache
def _fork_survives_a_thread() -> bool:
    """Try it once. Under qemu 7.2, the fork of a process with threads aborts when it starts one."""
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)  # about the harmless threads
            child = os.fork()
        if child:
            return os.waitpid(child, 0)[1] == 0
    except OSError:
        return True  # if the system refuses a worker too, that error has the advice
    try:
        for stream in (1, 2):
            os.dup2(os.open(os.devnull, os.O_WRONLY), stream)
        threading.Thread().start()
    finally:
        os._exit(0)
