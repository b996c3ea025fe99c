"""The reads of this replica's callers. All that wait at one moment share one round of Raft."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from time import monotonic
from typing import Any

from impl.runtime.errors import NotApplied, Overloaded
from impl.runtime.machine.applier import Applier, Steps
from impl.runtime.machine.long_work import LongWork


@dataclass(slots=True, eq=False)
class _Read:
    query: Callable[[Any], object]
    result: asyncio.Future[Any]
    deadline: float


class Reads:
    """Asks for confirmation, and asks again after `patience` seconds (duty 6)."""

    def __init__(self, applier: Applier, life: int, max_pending: int, patience: float) -> None:
        self.waiting: list[_Read] = []
        self._applier = applier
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
        read = _Read(query, asyncio.get_running_loop().create_future(), monotonic() + timeout)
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
        try:
            if read.result.done():
                return
            result = read.query(self._applier.sessions.machine)
            if type(result) is LongWork:
                yield result
                result = result.result()
        except Exception as error:
            if isinstance(error, StopIteration):  # a future cannot hold it
                error = RuntimeError("the query raised StopIteration")
            if not read.result.done():
                read.result.set_exception(error)
        else:
            if not read.result.done():  # it may have timed out during long work
                read.result.set_result(result)
        finally:
            self._pending.discard(read)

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
        for number, reads in list(self._rounds.items()):
            if self._pending.isdisjoint(reads):
                del self._rounds[number]
