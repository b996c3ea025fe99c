"""Hashes this node's state at the log entries that ask for it.

All nodes reach such an entry together, so whatever holds the object there pauses the whole cluster.
That may take one heartbeat interval. A node that needs longer continues at once, and waits for its
turn as for a snapshot. Its hash then counts only if no command has been applied in between.

Even in its turn, a slow `snapshot` may hold the GIL, and with it the leader's heartbeats. So a
method that was slow is called on request, and otherwise only now and then, in its turn: one slow
call may have been a garbage collection. If such a retry nearly causes an election, it is the last.

The pause before a retry is 200 times the slow call, even across a restart. A retry of over five
times the limit is the last one until the next start. The node still calls `snapshot` for a
compaction, on the new object before it connects, and for `audit.py`.

The hashing itself runs beside the commands, in a thread that often sleeps. Otherwise the event loop
would have to wait for the GIL after each system call, and on all nodes at the same time.
"""

import math
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Protocol

from msgspec.structs import replace

from ionian.service.replica.errors import described
from ionian.service.replica.machine.applier import Applier, Steps
from ionian.service.replica.machine.compared_state import METHOD, OBJECT, ComparedState
from ionian.service.replica.machine.entries import Reason
from ionian.service.replica.machine.long_work import Copy, LongWork, state_of
from ionian.service.replica.machine.state_hash import StateHash
from ionian.service.replica.member.divergence.state_comparison import (
    BUSY,
    CHANGING,
    FAILED,
    LATE,
    SLOW,
)
from ionian.service.replica.network.frames import Hashed
from ionian.service.replica.system.current import system
from ionian.service.replica.tasks import Tasks, in_thread

_MAX_RUNNING = 2
_SLICE = 0.002
"""The processor seconds after which the thread sleeps for as long."""
_GIVEN_UP = 10
"""An attempt that was given up counts as so many times its duration, since it paused all nodes."""
_RETRY_FACTOR = 200
"""A slow method rests for so many times its duration: half the interval between comparisons."""
_TOO_SLOW_TO_RETRY = 5
"""In multiples of the longest pause. That is usually half an election timeout."""


class SharedTurn(Protocol):
    """The node's turn to keep its object busy."""

    def take(self, user: object) -> bool:
        """Whether the user may begin."""

    def give_back(self, user: object) -> None:
        """The user has finished."""


class _GivenUp(Exception):
    pass


@dataclass(frozen=True, eq=False)
class _Waiting:
    index: int
    changes: object
    seconds: float
    is_requested: bool


class Hasher:
    """`deliver` gets one answer for each call of `at_entry`. `max_pause` is in seconds."""

    def __init__(
        self,
        applier: Applier,
        tasks: Tasks,
        turn: SharedTurn,
        compared: ComparedState,
        max_pause: float,
        deliver: Callable[[Hashed], None],
    ) -> None:
        self._applier = applier
        self._sessions = applier.sessions
        self._tasks = tasks
        self._turn = turn
        self._compared = compared
        self._max_pause = max_pause
        self._send = deliver
        self._running = self._owed = 0
        self._waiting: list[_Waiting] = []
        self._has_turn = False
        self._retry_at: float | None = None
        """When a slow method may be called unasked again."""

    @property
    def is_busy(self) -> bool:
        """Whether an answer is still to come."""
        return self._owed > 0

    def slow_methods(self) -> dict[str, float]:
        """The seconds of the compared method, by its name, if it is known to be slow."""
        compared = self._compared
        return {compared.method: compared.seconds} if compared.seconds > self._max_pause else {}

    def changes(self) -> object:
        """A value that stays equal until a command is applied or a snapshot is restored."""
        return self._sessions.applied_commands, self._sessions.digests

    def at_entry(self, index: int, reason: int) -> Steps:
        """The applier has just applied an entry that asks for a hash."""
        self._owed += 1
        if self._running >= _MAX_RUNNING:
            self._deliver(Hashed(index, problem=BUSY))
            return
        seconds = 0.0
        may_pause = reason & Reason.MAY_PAUSE
        is_requested = bool(reason & Reason.REQUESTED)
        if may_pause or not self.slow_methods():
            work = _Work(self._compared, self._tasks)
            yield LongWork(partial(work.collect, None if may_pause else self._max_pause))
            if not work.is_given_up:
                self._hash(work, [index])
                return
            seconds = _GIVEN_UP * self._max_pause
        waiting = _Waiting(index, self.changes(), seconds, is_requested)
        if obstacle := self._obstacle(waiting):
            self._refuse(waiting, obstacle)
        else:
            self._waiting.append(waiting)

    def tick(self) -> bool:
        """Ask for the turn, if an answer needs it. Returns whether the applier has new work."""
        if not self.slow_methods():
            self._retry_at = None
        elif self._retry_at is None:
            self._retry_at = system().monotonic() + _RETRY_FACTOR * self._compared.seconds
        if not self._waiting or self._has_turn or not self._turn.take(self):
            return False
        self._has_turn = True
        self._applier.then(self._in_turn)
        return True

    def _obstacle(self, waiting: _Waiting) -> str:
        """Why an answer cannot have a hash; empty if it can."""
        if self.slow_methods() and not (waiting.is_requested or self._is_retry_due()):
            return SLOW
        return "" if waiting.changes == self.changes() else CHANGING

    def _is_retry_due(self) -> bool:
        return self._retry_at is not None and self._retry_at <= system().monotonic()

    def _refuse(self, waiting: _Waiting, obstacle: str) -> None:
        seconds = max(waiting.seconds, self._compared.seconds)
        self._deliver(Hashed(waiting.index, problem=obstacle, seconds=seconds))

    def _in_turn(self) -> Steps:
        waiting, self._waiting = self._waiting, []
        obstacles = {each: self._obstacle(each) for each in waiting}
        indexes = [each.index for each in waiting if not obstacles[each]]
        is_retry = self._is_retry_due()
        work = _Work(self._compared, self._tasks)
        if indexes:
            yield LongWork(partial(work.collect, None))
            self._hash(work, indexes)
        elif is_retry:  # commands have passed the entry, so only the duration matters
            yield LongWork(work.measure)
        if is_retry:
            is_hopeless = self._compared.seconds > _TOO_SLOW_TO_RETRY * self._max_pause
            self._retry_at = math.inf if is_hopeless else None
        for each, obstacle in obstacles.items():
            if obstacle:
                self._refuse(each, obstacle)
        # The node answers again only when it has applied what has gathered meanwhile.
        self._applier.then(self._end_turn)

    def _deliver(self, answer: Hashed) -> None:
        self._owed -= 1
        self._send(answer)

    def _end_turn(self) -> None:
        self._has_turn = False
        self._turn.give_back(self)

    def _hash(self, work: _Work, indexes: list[int]) -> None:
        classes = self._compared.declarations()

        async def finish() -> None:
            await in_thread(work.finish)
            self._running -= 1
            seconds = work.seconds + sum(self.slow_methods().values())
            for index in indexes:
                self._deliver(replace(work.answer, index=index, seconds=seconds, classes=classes))

        self._running += 1
        self._tasks.spawn(finish())


@dataclass
class _Work:
    """One hash. The methods run in threads, and raise nothing: a comparison stops no node."""

    compared: ComparedState
    tasks: Tasks
    answer: Hashed = field(default_factory=lambda: Hashed(0, problem=LATE))
    seconds: float = 0
    """The processor time so far."""
    is_given_up: bool = False
    _rest: Callable[[], None] | None = None
    _is_late: Callable[[], bool] = bool
    _sleep_at: float | None = None

    def collect(self, limit: float | None) -> None:
        """The step that needs the object. It gives up after `limit` seconds."""
        self._attempt(partial(self._collect, limit))

    def measure(self) -> None:
        """Only call the method, which records how long it takes."""
        self._attempt(self.compared.take)

    def finish(self) -> None:
        """The step that does not need the object."""
        self._is_late = bool
        self._sleep_at = system().thread_time() + _SLICE
        rest, self._rest = self._rest, None  # so this thread frees the copy
        if rest is not None:
            self._attempt(rest)

    def _collect(self, limit: float | None) -> None:
        defaults = self.compared.sessions.reading.defaults
        hasher = StateHash(defaults.for_copies, defaults.first_values(), self._pace)
        taken = self.compared.take()
        state = state_of(taken)
        self._is_late = _timer(limit)
        rest = partial(hasher.at_once, state) if type(taken) is Copy else hasher.collect(state)
        self._rest = partial(self._finish, hasher, rest, is_text=type(state) is str)

    def _finish(self, hasher: StateHash, rest: Callable[[], bytes], is_text: bool) -> None:
        hashed = rest()
        answer = Hashed(0, hashed, used=frozenset({OBJECT, *hasher.used}), tuples=hasher.tuples)
        if self.compared.method == METHOD:  # the user has left out whatever may differ harmlessly
            answer.contents = int.from_bytes(hashed[:7]) ^ hasher.tuples
        else:
            summary = hasher.summary
            summary.add_serialized(self.compared.shape.encode())
            summary.leave_out(self.compared.constants)
            if is_text:  # however short it is, it stands for the whole state
                summary.add_serialized(hashed)
            answer.outline, answer.contents = summary.outline, summary.contents
        self.answer = answer

    def _attempt(self, step: Callable[[], object]) -> None:
        began = system().thread_time()
        try:
            step()
        except _GivenUp:
            self.is_given_up = True
        except BaseException as error:
            method = " in comparable_state()" if self.compared.method == METHOD else ""
            self.answer = Hashed(0, problem=f"{FAILED}{method}: {described(error):.200}")
        self.seconds += system().thread_time() - began

    def _pace(self) -> None:
        now = system().thread_time()
        if self.tasks.is_closed or self._is_late():
            raise _GivenUp
        if self._sleep_at is not None and now > self._sleep_at:
            time.sleep(_SLICE)
            self._sleep_at = now + _SLICE


def _timer(seconds: float | None) -> Callable[[], bool]:
    """Tells whether the time is up. A thread that has hardly run yet is not to blame for that."""
    if seconds is None:
        return bool
    clock, used = system().monotonic, system().thread_time
    deadline, least = clock() + seconds, used() + seconds / 5
    return lambda: clock() > deadline and used() > least
