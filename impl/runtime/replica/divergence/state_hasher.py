"""Hashes this node's state at the log entries that ask for it.

All nodes reach such an entry together, so whatever holds the object there pauses the whole cluster.
That may take one heartbeat interval. A node that needs longer continues at once, and waits for its
turn as for a snapshot. Its hash then counts only if no command has been applied in between.

The hashing itself runs beside the commands, in a thread that often sleeps. Otherwise the event loop
would have to wait for the GIL after each system call, and on all nodes at the same time.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from typing import NamedTuple, Protocol

from msgspec.structs import replace

from ionian.impl.runtime.errors import described
from ionian.impl.runtime.machine import state_layout
from ionian.impl.runtime.machine.applier import Applier, Steps
from ionian.impl.runtime.machine.attribute_hash import AttributeHash
from ionian.impl.runtime.machine.entries import Reason
from ionian.impl.runtime.machine.long_work import Copy, LongWork, state_of
from ionian.impl.runtime.machine.sessions import Sessions
from ionian.impl.runtime.machine.state_hash import StateHash
from ionian.impl.runtime.network.frames import Hashed
from ionian.impl.runtime.system.current import system
from ionian.impl.runtime.tasks import Tasks, in_thread

BUSY = "it is still hashing earlier states"
CHANGING = "its state takes long to copy, and kept changing; stop the writes, or allow a pause"
_MAX_RUNNING = 2
_SLICE = 0.002
"""The processor seconds after which the thread sleeps for as long."""
_GIVEN_UP = 10
"""An attempt that was given up counts as so many times its duration, since it paused all nodes."""


class Layout(NamedTuple):
    """What the start has found out about the new object. See `state_layout.py`."""

    release: state_layout.Release
    snapshot_seconds: float


class SharedTurn(Protocol):
    """The node's turn to keep its object busy."""

    def take(self, user: object) -> bool:
        """Whether the user may begin."""

    def give_back(self, user: object) -> None:
        """The user has finished."""


class _GivenUp(Exception):
    pass


@dataclass(frozen=True)
class _Waiting:
    index: int
    changes: object
    seconds: float
    with_attributes: bool


class Hasher:
    """`deliver` gets one answer for each call of `at_entry`. `max_pause` is in seconds."""

    def __init__(
        self,
        applier: Applier,
        tasks: Tasks,
        turn: SharedTurn,
        layout: Layout,
        max_pause: float,
        deliver: Callable[[Hashed], None],
    ) -> None:
        self._applier = applier
        self._sessions = applier.sessions
        self._tasks = tasks
        self._turn = turn
        self._layout = layout
        self._max_pause = max_pause
        self._send = deliver
        self._running = self._owed = 0
        self._waiting: list[_Waiting] = []
        self._has_turn = False
        self._sessions.snapshot_seconds = layout.snapshot_seconds

    @property
    def is_busy(self) -> bool:
        """Whether an answer is still to come."""
        return self._owed > 0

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
        with_attributes = bool(reason & Reason.WITH_ATTRIBUTES)
        if may_pause or self._sessions.snapshot_seconds <= self._max_pause:
            work = _Work(self._sessions, self._tasks, self._layout.release, with_attributes)
            yield LongWork(partial(work.collect, None if may_pause else self._max_pause))
            if not work.is_given_up:
                self._hash(work, [index])
                return
            seconds = _GIVEN_UP * self._max_pause
        self._waiting.append(_Waiting(index, self.changes(), seconds, with_attributes))

    def tick(self) -> bool:
        """Ask for the turn, if an answer needs it. Returns whether the applier has new work."""
        if not self._waiting or self._has_turn or not self._turn.take(self):
            return False
        self._has_turn = True
        self._applier.then(self._in_turn)
        return True

    def _in_turn(self) -> Steps:
        sessions = self._sessions
        waiting, self._waiting = self._waiting, []
        with_attributes = any(each.with_attributes for each in waiting)
        work = _Work(sessions, self._tasks, self._layout.release, with_attributes)
        if indexes := [each.index for each in waiting if each.changes == self.changes()]:
            yield LongWork(partial(work.collect, None))
            self._hash(work, indexes)
        elif sessions.snapshot_seconds > self._max_pause:  # perhaps it was slow only once
            yield LongWork(work.measure)
        for each in waiting:
            if each.index not in indexes:
                seconds = max(each.seconds, sessions.snapshot_seconds)
                self._deliver(Hashed(each.index, problem=CHANGING, seconds=seconds))
        # The node answers again only when it has applied what has gathered meanwhile.
        self._applier.then(self._end_turn)

    def _deliver(self, answer: Hashed) -> None:
        self._owed -= 1
        self._send(answer)

    def _end_turn(self) -> None:
        self._has_turn = False
        self._turn.give_back(self)

    def _hash(self, work: _Work, indexes: list[int]) -> None:
        classes = state_layout.of_classes(self._sessions.reading.defaults)

        async def finish() -> None:
            await in_thread(work.finish)
            self._running -= 1
            is_slow = self._sessions.snapshot_seconds > self._max_pause
            seconds = work.seconds + (self._sessions.snapshot_seconds if is_slow else 0)
            for index in indexes:
                self._deliver(replace(work.answer, index=index, seconds=seconds, classes=classes))

        self._running += 1
        self._tasks.spawn(finish())


@dataclass
class _Work:
    """One hash. The methods run in threads, and raise nothing: a comparison stops no node."""

    sessions: Sessions
    tasks: Tasks
    release: state_layout.Release
    with_attributes: bool
    answer: Hashed = field(default_factory=lambda: Hashed(0))
    seconds: float = 0
    """The processor time so far."""
    is_given_up: bool = False
    _rest: list[Callable[[], None]] = field(default_factory=list)
    _is_late: Callable[[], bool] = bool
    _sleep_at: float | None = None

    def collect(self, limit: float | None) -> None:
        """The step that needs the object. It gives up after `limit` seconds."""
        self._attempt(partial(self._collect, limit))

    def measure(self) -> None:
        """Only find out how long the object's `snapshot` takes."""
        self._attempt(self.sessions.timed_snapshot)

    def finish(self) -> None:
        """The step that does not need the object."""
        self._is_late = bool
        self._sleep_at = system().thread_time() + _SLICE
        while self._rest and not self.answer.problem:
            self._attempt(self._rest.pop(0))  # this thread frees the copy

    def _collect(self, limit: float | None) -> None:
        defaults = self.sessions.reading.defaults
        arguments = defaults.for_copies, defaults.first_values(), self._pace, self.release.words
        hasher = StateHash(*arguments)
        snapshot = self.sessions.timed_snapshot()
        is_serialized = self.release.serializes or type(state_of(snapshot)) in (bytes, str)
        self._is_late = _timer(limit)
        is_copy = type(snapshot) is Copy
        rest = partial(hasher.at_once, state_of(snapshot)) if is_copy else hasher.collect(snapshot)
        self._rest.append(partial(self._finish, hasher, rest, is_serialized))
        if self.with_attributes:
            self._is_late = _timer(limit)
            inner = AttributeHash(*arguments)
            with self._noting_obstacles():
                rest = inner.collect_from(self.sessions.machine)
                self._rest.append(partial(self._finish_attributes, inner, rest, is_serialized))

    def _finish(self, hasher: StateHash, rest: Callable[[], bytes], is_serialized: bool) -> None:
        self._note(state=rest(), used=frozenset(hasher.used), release=self.release.checksum)
        if is_serialized:  # it shows neither its values nor its fields
            self._note(fields=self.release.of_code)
        else:
            self._note(fields=self.release.of_fields(hasher.rows), byte_sum=hasher.byte_sum)

    def _finish_attributes(
        self, hasher: StateHash, rest: Callable[[], bytes], is_serialized: bool
    ) -> None:
        with self._noting_obstacles():
            self._note(attributes=rest(), used=self.answer.used | hasher.used)
            if is_serialized:
                self._note(fields=self.release.of_fields(hasher.rows))

    @contextmanager
    def _noting_obstacles(self) -> Iterator[None]:
        try:
            yield
        except _GivenUp:
            raise
        except Exception as error:
            self._note(obstacle=f"{str(error) or described(error):.100}")

    def _note(self, **found: object) -> None:
        self.answer = replace(self.answer, **found)

    def _attempt(self, step: Callable[[], object]) -> None:
        began = system().thread_time()
        try:
            step()
        except _GivenUp:
            self.is_given_up = True
        except BaseException as error:
            self._note(problem=f"its snapshot failed: {described(error):.200}")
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
