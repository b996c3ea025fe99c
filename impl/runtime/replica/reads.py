"""The reads of this replica's callers. All that wait at one moment share one round of Raft.

The answer to a linearizable read is held until the comparison has confirmed the state that it saw.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from time import monotonic
from typing import Any

from impl.runtime.errors import NotApplied, Overloaded
from impl.runtime.machine.applier import Applier, Steps
from impl.runtime.machine.long_work import LongWork
from impl.runtime.replica.comparison import Comparison


@dataclass(slots=True, eq=False)
class _Read:
    query: Callable[[Any], object]
    result: asyncio.Future[Any]
    deadline: float
    stale: bool
    index: int = 0
    """That of the state which the query saw."""
    value: object = None
    error: Exception | None = None


class Reads:
    """Asks for confirmation, and asks again after `patience` seconds (duty 6)."""

    def __init__(
        self, applier: Applier, comparison: Comparison, life: int, max_pending: int, patience: float
    ) -> None:
        self.waiting: list[_Read] = []
        self.held: deque[_Read] = deque()
        self._applier = applier
        self._comparison = comparison
        self._life = life
        self._max_pending = max_pending
        self._patience = patience
        self._pending: set[_Read] = set()
        self._rounds: dict[int, list[_Read]] = {}
        self._next = 0
        self._asked_at = 0.0
        self.must_repeat = False

    def __len__(self) -> int:
        return len(self._pending)

    def add(
        self, query: Callable[[Any], object], timeout: float, stale: bool
    ) -> asyncio.Future[Any]:
        """Accept a read. Returns its future result."""
        if len(self) >= self._max_pending:
            raise Overloaded(f"{len(self)} reads wait at this node; start fewer at once")
        result = asyncio.get_running_loop().create_future()
        read = _Read(query, result, monotonic() + timeout, stale)
        self._pending.add(read)
        if stale:
            self._applier.then(partial(self._run, read))
        else:
            self.waiting.append(read)
        return read.result

    def ask(self, ask: Callable[[bytes], object]) -> None:
        """Begin a round if one is due. A read never joins a round that began before it."""
        if self.waiting or (self.must_repeat and self._rounds):
            ask(b"%d.%d" % (self._life, self._next))
            self._comparison.confirms(self._applier.applied_index)  # to ask in the same round trip
            self._rounds[self._next] = self.waiting
            self.waiting = []
            self._next += 1
            self._asked_at = monotonic()
        self.must_repeat = False

    def confirm(self, context: bytes) -> None:
        """The applier has all that a round must see. That is enough for earlier rounds, too."""
        life, _, number = context.partition(b".")
        if life != b"%d" % self._life or not number.isdigit():
            return
        while self._rounds and (first := next(iter(self._rounds))) <= int(number):
            for read in self._rounds.pop(first):
                self._applier.then(partial(self._run, read))

    def _run(self, read: _Read) -> Steps:
        if read.result.done():
            self._pending.discard(read)
            return
        read.index = self._applier.applied_index
        read.error = None
        try:
            value = read.query(self._applier.sessions.machine)
            if type(value) is LongWork:
                yield value
                value = value.result()
            read.value = value
        except StopIteration:  # a future cannot hold it
            read.error = RuntimeError("the query raised StopIteration")
        except Exception as error:
            read.error = error
        if read.stale or self._comparison.confirms(read.index):
            self._deliver(read)
        else:
            self.held.append(read)

    def release(self) -> None:
        """Deliver the held answers that are confirmed by now."""
        while self.held and self._comparison.confirms(self.held[0].index):
            self._deliver(self.held.popleft())

    def repeat_held(self) -> None:
        """A snapshot has replaced the state. Nobody can confirm what the queries saw before."""
        while self.held:
            self._applier.then(partial(self._run, self.held.popleft()))

    def _deliver(self, read: _Read) -> None:
        self._pending.discard(read)
        if read.result.done():  # it may have timed out meanwhile
            return
        if read.error is None:
            read.result.set_result(read.value)
        else:
            read.result.set_exception(read.error)

    def tick(self, obstacle: Callable[[], str]) -> None:
        """Notice lost rounds and timeouts."""
        now = monotonic()
        if self._rounds and now > self._asked_at + self._patience:
            self.must_repeat = True
        if any(read.deadline <= now or read.result.done() for read in self._pending):
            self.expire(now, NotApplied(f"timed out: {obstacle()}"))

    def expire(self, now: float, reason: NotApplied) -> None:
        """End the reads whose deadline has come, and forget those that were cancelled."""
        for read in self._pending:
            if read.deadline <= now and not read.result.done():
                error = type(reason)(str(reason))
                error.__cause__ = reason.__cause__
                read.result.set_exception(error)
        self._pending = {read for read in self._pending if not read.result.done()}
        self.waiting = [read for read in self.waiting if read in self._pending]
        self.held = deque(read for read in self.held if read in self._pending)
        for number, reads in list(self._rounds.items()):
            if self._pending.isdisjoint(reads):
                del self._rounds[number]
