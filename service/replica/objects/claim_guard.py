"""Cancels the `async with` block of a holder whose claim has expired.

One cancellation is not enough, because a block may catch it. So the task is cancelled repeatedly
until it has left the block. The tasks that it waits for do its work, so they are cancelled until
they have ended, too.

The first cancellation comes after 85 % of the claim's time. From 90 %, every `await` in the block
is cancelled, including tasks in `gather`, `wait_for` or a `TaskGroup`, but not in `asyncio.wait`.
"""

import asyncio
from typing import Self

from ionian.service.replica.errors import ClaimLost
from ionian.service.replica.objects.awaited_tasks import with_awaited
from ionian.service.replica.system.current import system

_WORK_SHARE = 0.85
"""After this fraction of the period, the block is cancelled once, so that it can clean up."""
OWN_SHARE = 0.9
"""From here on, each `await` is cancelled. So the rates of two clocks may differ by a tenth."""
_BURST = 16
"""Cancellations in consecutive turns of the event loop.

A timer alone would always fire after the block's longest step, and might be dropped each time.
"""
_PAUSE = 0.005
"""Seconds between two bursts. A block that needs time to end must not keep the processor busy."""


class Guard:
    """Use it in `with`, around the block. It raises `error` if the claim was lost meanwhile."""

    def __init__(self, seconds: float, sent_at: float, error: ClaimLost) -> None:
        task = asyncio.current_task()
        assert task is not None, "a coroutine enters the block"
        self.is_lost = False
        self._task = task
        self._loop = task.get_loop()
        self._seconds = seconds
        self._sent_at = sent_at
        self._error = error
        self._earlier_cancellations = task.cancelling()
        self._cancellations = self._rounds = 0
        self._has_left = False
        self._awaited: list[asyncio.Task[object]] = []

    def __enter__(self) -> Self:
        self._timer: asyncio.Handle = self._loop.call_later(self._left(_WORK_SHARE), self._warn)
        return self

    def __exit__(self, _: object, error: BaseException | None, __: object) -> None:
        self._timer.cancel()
        if not self.is_lost:
            return
        self._has_left = True
        self.lose()  # `gather` and `wait_for` may leave their tasks behind
        for _ in range(self._cancellations):
            self._task.uncancel()
        if error is None or isinstance(error, Exception):
            raise self._error from error
        is_cancelled_by_others = self._task.cancelling() > self._earlier_cancellations
        if isinstance(error, asyncio.CancelledError) and not is_cancelled_by_others:
            raise self._error from None

    @property
    def is_overdue(self) -> bool:
        """Whether the claim has expired. No timer fires while the block stalls the event loop."""
        return self._left(OWN_SHARE) < 0

    def extend(self, sent_at: float) -> None:
        """A renewal that was sent at this time has succeeded."""
        if not self.is_lost:
            self._sent_at = sent_at
            self._timer.cancel()
            self._timer = self._loop.call_later(self._left(_WORK_SHARE), self._warn)

    def lose(self) -> None:
        """Another process may have the claim already."""
        self._timer.cancel()
        self._cancel()
        for task in self._awaited:
            task.cancel()
        if self._has_left and not self._awaited:
            return
        self._rounds += 1
        if self._rounds % _BURST:
            self._timer = self._loop.call_soon(self.lose)
        else:
            self._timer = self._loop.call_later(_PAUSE, self.lose)

    def _warn(self) -> None:
        self._cancel()
        self._timer = self._loop.call_later(self._left(OWN_SHARE), self.lose)

    def _cancel(self) -> None:
        self.is_lost = True
        self._has_left |= self._task.done()  # it may leave the block open, as within a generator
        waiters = self._awaited if self._has_left else [self._task, *self._awaited]
        self._awaited = [task for task in with_awaited(waiters) if task is not self._task]
        if not self._has_left:
            self._cancellations += 1
            self._task.cancel()

    def _left(self, share: float) -> float:
        return self._sent_at + share * self._seconds - system().uptime()
