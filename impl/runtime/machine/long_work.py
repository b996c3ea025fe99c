"""Work on the user's object that would hold up the event loop, and with it the heartbeats."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future
from typing import Generic, TypeVar

T = TypeVar("T")


class LongWork(Generic[T]):
    """Return this from `apply` or from a query, and `work()` runs in another thread.

    Its result or exception is that of the call. Nothing else uses the object meanwhile.
    """

    def __init__(self, work: Callable[[], T]) -> None:
        self._work = work
        self._outcome = Future[T]()

    def run(self) -> None:
        """Do the work, unless it is done."""
        if not self._outcome.done():
            try:
                self._outcome.set_result(self._work())
            except Exception as error:
                self._outcome.set_exception(error)

    def result(self) -> T:
        """What the work returns or raises. Without a replica, as in a test, it runs here."""
        self.run()
        return self._outcome.result()
