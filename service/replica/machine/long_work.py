"""Work on the user's object that would block the event loop, and with it the heartbeats."""

from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass


@dataclass(frozen=True)
class Copy:
    """Return this from `snapshot` with a state that no later command changes.

    The object then keeps serving commands and reads while the state is encoded and written.
    """

    state: object


def state_of(snapshot: object) -> object:
    """The state in what `snapshot` has returned."""
    return snapshot.state if type(snapshot) is Copy else snapshot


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


PAUSE = LongWork[object](lambda: None)
"""In place of work for a thread: nothing can be applied until the node's next event."""
