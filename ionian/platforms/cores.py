"""Keeps a job to the cores that its check grants it, while other jobs have the rest.

A search gets the user's number of workers, wherever it runs, because its walks depend on that
number. The grant only says how many of them may compute at once. It may change at any time.
"""

import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext

_LOOK_EVERY = 0.05
"""Another process may raise the grant, and cannot wake a thread of this one."""


class _Grant:
    def __init__(self, count: Callable[[], int]) -> None:
        self.count = count
        self._busy = 0
        self._freed = threading.Condition()

    @contextmanager
    def one(self) -> Iterator[None]:
        with self._freed:
            while self._busy >= self.count():
                self._freed.wait(_LOOK_EVERY)
            self._busy += 1
        try:
            yield
        finally:
            with self._freed:
                self._busy -= 1
                self._freed.notify()


_grants: list[_Grant] = []


@contextmanager
def granted(count: Callable[[], int]) -> Iterator[None]:
    """All threads and workers that the body starts share this many cores, at least one."""
    _grants.append(grant := _Grant(count))
    try:
        yield
    finally:
        _grants.remove(grant)


def usable(wanted: int) -> int:
    """How many of some workers may compute now."""
    return min(wanted, _grants[-1].count()) if _grants else wanted


def one_core() -> AbstractContextManager[None]:
    """Wait for a core, and keep it in the body, which must not wait for another thread's work."""
    return _grants[-1].one() if _grants else nullcontext()
