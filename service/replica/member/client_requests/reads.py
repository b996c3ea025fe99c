"""The reads of this replica's callers. All that wait at one moment share one round of Raft.

The answer to a linearizable read is held until the comparison has confirmed the state that it saw.

A call of `wait_for` watches the object at once, since a change may come and go before its round
is confirmed. But the object may be behind then. So what it saw counts only if it was still true
at the round's index, or later.
"""

import asyncio
import math
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum, auto
from functools import partial
from itertools import takewhile
from typing import Any

from ionian.service.replica.errors import NotApplied, Overloaded, described
from ionian.service.replica.machine.applier import Applier, Steps
from ionian.service.replica.machine.copies import copied, copied_answer, waited_for
from ionian.service.replica.machine.long_work import LongWork, result_of, state_of
from ionian.service.replica.member.divergence.comparison import Comparison
from ionian.service.replica.roster import Roster
from ionian.service.replica.system.current import system

_LOOK_PAUSE = 0.1


class Kind(Enum):
    """When a query runs, and when its answer is given out."""

    LINEARIZABLE = auto()
    WAITING = auto()
    """Linearizable, and then again after each change, until the answer is true."""
    STALE = auto()
    """As soon as the node has applied all that it had stored at its start."""


@dataclass(slots=True)
class _EarlyAnswer:
    """The last true answer before a round was confirmed."""

    value: object
    index: int
    ended_at: int | None = None
    """The index of the entry at which the answer stopped being true."""


@dataclass(slots=True, eq=False)
class _Read:
    query: Callable[[Any], object]
    result: asyncio.Future[Any]
    deadline: float
    kind: Kind
    index: int = 0
    """The index of the state that the query saw."""
    value: object = None
    error: Exception | None = None
    round_index: int | None = None
    is_confirmed: bool = False
    sighting: _EarlyAnswer | None = None


class Reads:
    """Confirms reads through Raft, and retries after `patience` seconds."""

    def __init__(
        self,
        applier: Applier,
        comparison: Comparison,
        roster: Roster,
        max_pending: int,
        patience: float,
    ) -> None:
        self.early: list[_Read] | None = []
        """The stale reads that wait for `catch_up`; None afterwards."""
        self.watching: dict[_Read, None] = {}
        self.waiting: list[_Read] = []
        self.held: deque[_Read] = deque()
        self._applier = applier
        self._comparison = comparison
        self._incarnation = roster.life
        self._has_lease = roster.lease is not None
        self._loop = asyncio.get_running_loop()
        self._now = system().monotonic
        self._max_pending = max_pending
        self._patience = patience
        self._pending: dict[_Read, None] = {}
        self._rounds: dict[int, list[_Read]] = {}
        self._next = 0
        self._asked_at = 0.0
        self.must_repeat = False
        # Within `ionian.objects`, a waiter's turn also comes when a claim expires.
        is_timed = hasattr(applier.sessions.machine, "_answers_depend_on_time")
        self._look_at = 0.0 if is_timed else math.inf

    def __len__(self) -> int:
        return len(self._pending)

    def add(
        self, query: Callable[[Any], object], timeout: float, kind: Kind
    ) -> asyncio.Future[Any]:
        """Accept a read. Returns its future result."""
        if len(self._pending) >= self._max_pending:
            raise Overloaded(f"{len(self)} reads are pending at this node; start fewer at once")
        result = self._loop.create_future()
        read = _Read(query, result, self._now() + timeout, kind)
        self._pending[read] = None
        if kind is Kind.LINEARIZABLE or kind is Kind.WAITING:
            self.waiting.append(read)
            if kind is Kind.WAITING:
                self._applier.then(partial(self._watch_early, read))
        elif kind is Kind.STALE and self.early is not None:
            self.early.append(read)
        else:
            self._applier.then(partial(self._run, read))
        return read.result

    def catch_up(self) -> None:
        """Call this once the applier has all entries that an earlier incarnation may have shown."""
        for read in self.early or ():
            self._applier.then(partial(self._run, read))
        self.early = None

    def ask(self, ask: Callable[[bytes], object]) -> None:
        """Begin a round if one is due. A read never joins a round that began before it."""
        if self.waiting or (self.must_repeat and self._rounds):
            ask(b"%d.%d" % (self._incarnation, self._next))
            if not self._has_lease:  # to ask for the digests in the same round trip
                self._comparison.confirms(self._applier.applied_index)
            self._rounds[self._next] = self.waiting
            self.waiting = []
            self._next += 1
            self._asked_at = self._now()
        self.must_repeat = False

    def confirm(self, context: bytes) -> None:
        """The applier has all that a round must see. That is enough for earlier rounds, too."""
        for number in self._rounds_up_to(context):
            self._applier.then(partial(self._run_all, self._rounds.pop(number)))

    def locate(self, context: bytes, index: int) -> None:
        """The leader has named the index of a round. It may not be applied yet."""
        for number in self._rounds_up_to(context):
            for read in self._rounds[number]:
                if read.round_index is None:
                    read.round_index = index

    def _rounds_up_to(self, context: bytes) -> list[int]:
        incarnation, _, last = context.partition(b".")
        if incarnation != b"%d" % self._incarnation or not last.isdigit():
            return []
        return list(takewhile(int(last).__ge__, self._rounds))

    def _watch_early(self, read: _Read) -> None:
        if not read.result.done():
            self._watch(read)
            self._look_early(read, self._applier.applied_index, is_restored=False)

    def _watch(self, read: _Read) -> None:
        self.watching[read] = None
        self._applier.watch = self._notice_change

    def _look_early(self, read: _Read, index: int, is_restored: bool) -> None:
        """An error does not count yet: it may come from a state before the call."""
        self._ask_object(read)
        sighting = read.sighting
        if type(read.value) is LongWork:
            self._applier.interpose(iter([read.value]))
        if read.value is not None:
            read.sighting = _EarlyAnswer(read.value, index)
        elif sighting is not None and sighting.ended_at is None:
            sighting.ended_at = sighting.index if is_restored else index

    def _has_seen(self, read: _Read) -> bool:
        """Whether an early answer counts. If so, it becomes the call's answer."""
        sighting, read.sighting = read.sighting, None
        if sighting is None or read.round_index is None:
            return False
        if (sighting.ended_at or 0) <= read.round_index:
            return False
        read.value, read.error, read.index = sighting.value, None, sighting.index
        return True

    def _run_all(self, reads: list[_Read]) -> Steps:
        for read in reads:
            yield from self._run(read)
            yield None

    def _run(self, read: _Read) -> Steps:
        read.is_confirmed = True
        self.watching.pop(read, None)
        if read.result.done():
            self._pending.pop(read, None)
            return
        read.index = self._applier.applied_index
        if self._has_lease:  # waiting for the peers would cost the round trip that it saves
            read.index = self._comparison.doubted_index()
        is_answered = (read.sighting is not None and self._has_seen(read)) or self._ask_object(read)
        if not is_answered:
            self._watch(read)
        elif type(read.value) is LongWork or read.error is not None:
            yield from self._finish(read)
        else:
            self._hand_out(read)

    def _finish(self, read: _Read) -> Steps:
        """Do a query's long work. An exception is copied too, since it may hold the state."""
        if type(read.value) is LongWork:
            yield read.value
            _record(read, read.value.result)
        if (error := read.error) is not None:
            try:
                read.error = yield from waited_for(copied(error))
            except TypeError as refusal:
                read.error = TypeError(f"the query raised {described(error)}, but {refusal}")
        self._hand_out(read)

    def _ask_object(self, read: _Read) -> bool:
        """Run the query. False if the call must wait for a change."""
        machine = self._applier.sessions.machine
        if read.kind is Kind.WAITING:
            _record(read, partial(_true_answer, read.query, machine))
            return read.value is not None or read.error is not None
        _record(read, partial(_answer, read.query, machine))
        return True

    def _notice_change(self, index: int, is_restored: bool) -> None:
        for read in list(self.watching):
            if not read.is_confirmed:
                self._look_early(read, index, is_restored)
            elif read.result.done() or self._ask_object(read):
                del self.watching[read]
                read.index = index
                self._applier.interpose(self._finish(read))
        if not self.watching:
            self._applier.watch = None

    def _look_again(self) -> None:
        self._notice_change(self._applier.applied_index, is_restored=False)
        self._look_at = self._now() + _LOOK_PAUSE

    def _hand_out(self, read: _Read) -> None:
        is_checked = read.kind is Kind.LINEARIZABLE or read.kind is Kind.WAITING
        if not is_checked or self._comparison.confirms(read.index):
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
        self._pending.pop(read, None)
        if read.result.done():  # it may have timed out meanwhile
            return
        if read.error is None:
            read.result.set_result(read.value)
        else:
            read.result.set_exception(read.error)

    def tick(self, obstacle: Callable[[], str]) -> None:
        """Check for lost rounds and timeouts."""
        now = self._now()
        if now >= self._look_at and self.watching:
            self._look_at = math.inf
            self._applier.then(self._look_again)
        if self._rounds and now > self._asked_at + self._patience:
            self.must_repeat = True
        if any(read.deadline <= now or read.result.done() for read in self._pending):
            self.expire(now, NotApplied(f"timed out: {obstacle()}"))

    def expire(self, now: float, reason: NotApplied) -> None:
        """End the reads whose deadline has come, and forget those that were cancelled."""
        for read in self._pending:
            if read.deadline <= now and not read.result.done():
                error = type(reason)(f"{reason}{self._remark(read)}")
                error.__cause__ = reason.__cause__
                read.result.set_exception(error)
        pending = self._pending = {read: None for read in self._pending if not read.result.done()}
        self.waiting = [read for read in self.waiting if read in pending]
        self.held = deque(read for read in self.held if read in pending)
        self.watching = {read: None for read in self.watching if read in pending}
        if self.early:
            self.early = [read for read in self.early if read in pending]
        for number, reads in list(self._rounds.items()):
            reads[:] = [read for read in reads if read in pending]
            if not reads:
                del self._rounds[number]

    def _remark(self, read: _Read) -> str:
        if read in self.watching and read.is_confirmed:
            return "; the query has not become true"
        if read.kind is Kind.STALE and self.early is not None and not self._applier.hides_changes:
            fix = "wait for a leader, or stop the node and call ionian.salvage"
            return f"; the node has not applied its log since its start, so {fix}"
        return ""


def _record(read: _Read, answer: Callable[[], object]) -> None:
    read.value = read.error = None
    try:
        read.value = answer()
    except StopIteration:  # a future cannot hold it
        read.error = RuntimeError("the query raised StopIteration")
    except Exception as error:
        read.error = error


def _true_answer(query: Callable[[Any], object], machine: object) -> object:
    answer = query(machine)
    if type(answer) is LongWork:
        raise TypeError("wait_for runs its query after each command, so it cannot be LongWork")
    return copied_answer(answer) if state_of(answer) else None


def _answer(query: Callable[[Any], object], machine: object) -> object:
    answer = query(machine)
    if type(answer) is LongWork:
        return LongWork(lambda: result_of(copied_answer(answer.result())))
    return copied_answer(answer)
