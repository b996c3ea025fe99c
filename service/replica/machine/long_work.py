"""Work on the user's object that would block the event loop, and with it the heartbeats."""

from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass


@dataclass(frozen=True)
class Copy[T = object]:
    """Return this from `snapshot`, `apply` or a query, with a value that nothing changes later.

    The caller then gets that value itself, and not a copy of it. After `snapshot`, the object keeps
    serving commands and reads while the state is encoded and written.
    """

    state: T


def state_of(returned: object) -> object:
    """What a method of the object has returned, without a `Copy` around it."""
    return returned.state if type(returned) is Copy else returned


class LongWork[T]:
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
            except BaseException as error:
                self._outcome.set_exception(error)

    def result(self) -> T:
        """What the work returns or raises. Without a replica, as in a test, it runs here."""
        self.run()
        return self._outcome.result()


def result_of(returned: object) -> object:
    """What a method of the object has returned, once its long work is done."""
    return returned.result() if type(returned) is LongWork else returned


type Answer[T] = LongWork[Copy[T]] | LongWork[T] | Copy[T] | T
"""What a query may return for its caller to get a T."""

PAUSE = LongWork[object](lambda: None)
"""In place of work for a thread: nothing can be applied until the node's next event."""
