"""Serializes all uses of the user's object: commands, reads, snapshots and restores.

The object may lag behind the host (requirement 3 of the caller's contract). So Raft continues while
a thread writes a large snapshot, or while a long log is applied.
"""

import asyncio
from collections import deque
from collections.abc import Callable, Iterator
from contextvars import copy_context
from functools import partial
from types import GeneratorType
from typing import Any

from ionian.service.replica.machine.entries import FOR_HASHES, WITH_BASE, WITH_DEFAULTS, hashes_in
from ionian.service.replica.machine.log_format import READING
from ionian.service.replica.machine.long_work import PAUSE, LongWork
from ionian.service.replica.machine.lookahead import Lookahead
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.system.current import system
from ionian.service.replica.tasks import Tasks, in_thread

_SLICE = 0.01
"""Seconds of work after which the applier yields to the event loop."""
_COMMAND_COST = 64
"""The overhead in `applied_bytes` of each command, and of each entry without commands."""

type Steps = Iterator[LongWork[Any] | None]
"""Work with pauses. At a `LongWork`, the pause lasts until a thread has run it."""


class Applier:
    """Does its work in order, within `run`. It calls `wake` when it wants `run` to be called."""

    def __init__(
        self,
        sessions: Sessions,
        tasks: Tasks,
        wake: Callable[[], None],
        on_apply: Callable[[Any], object] | None = None,
    ) -> None:
        self.sessions = sessions
        self.lookahead = Lookahead(sessions.reading.defaults)
        sessions.reading.defaults.can_wait = True
        self.applied_bytes = 0
        self.queued_bytes = 0
        self.watch: Callable[[int, bool], None] | None = None
        """If set, it is called after each change, with the arguments of `announce`."""
        self.hides_changes = False
        """Whether `on_apply` must not see the object."""
        self.after: dict[bytes, Callable[[], Steps]] = {}
        """Work that follows once, on the next entry with these bytes."""
        self.at_hash_entry: Callable[[int, int, int], Steps] | None = None
        """Work that follows each entry of `for_hashes`. It gets the index and those arguments."""
        self.at_base_entry: Callable[[int], None] | None = None
        """It is called with the index after the entry of `with_base`."""
        self._now = system().monotonic
        self._tasks = tasks
        self._wake = wake
        self._on_apply = on_apply
        self._queue: deque[bytes | Callable[[], object]] = deque()
        self._steps: Steps | None = None
        self._interposed: deque[Steps] = deque()
        self._lent = False
        """Whether a thread is using the object."""
        self._context = copy_context()
        """Isolates `apply` from the caller's context, such as its `decimal` precision."""
        self._context.run(READING.set, sessions.reading)

    @property
    def applied_index(self) -> int:
        """The index of the object's state."""
        return self.sessions.digests.last.index

    def add(self, entry: bytes) -> None:
        """Queue the next committed entry, even if it is empty."""
        self._queue.append(entry)
        self.queued_bytes += len(entry)
        if entry.startswith(WITH_DEFAULTS):
            self.lookahead.add(entry)

    def then(self, work: Callable[[], object]) -> None:
        """Queue short work for the event loop. It may return a generator of further `Steps`."""
        self._queue.append(work)

    def interpose(self, steps: Steps) -> None:
        """Within `watch` or queued work: do these steps before the object changes again."""
        self._interposed.append(steps)

    def announce(self, index: int, is_restored: bool = False) -> None:
        """Show the changed object to the user's `on_apply`, and to the calls that wait for it."""
        if self.watch is not None:
            self.watch(index, is_restored)
        if self._on_apply is not None and not self.hides_changes:
            try:
                self._on_apply(self.sessions.machine)
            except Exception as error:
                error.add_note(f"on_apply raised this at index {index}")
                raise

    def lend(self, work: Callable[[], None], *, vital: bool) -> asyncio.Task[None]:
        """Queue long work for a thread. If vital work fails, the object is never used again."""
        turn = asyncio.get_running_loop().create_future()
        task = self._spawn(turn, work, vital)
        self.then(partial(self._hand_over, turn, task, vital))
        self._wake()
        return task

    def _spawn(
        self, turn: asyncio.Future[None], work: Callable[[], None], vital: bool
    ) -> asyncio.Task[None]:
        async def take_turn() -> None:
            await turn
            await in_thread(partial(self._context.copy().run, work))

        return self._tasks.spawn(take_turn(), vital=vital)

    def _hand_over(self, turn: asyncio.Future[None], task: asyncio.Task[None], vital: bool) -> None:
        def take_back(_: object) -> None:
            self._lent = vital and (task.cancelled() or task.exception() is not None)
            self._wake()

        self._lent = True
        task.add_done_callback(take_back)
        if not turn.done():
            turn.set_result(None)

    def run(self) -> None:
        """Work for a short time."""
        if self._lent:
            return
        if self._steps is None:
            if not self._queue:
                return
            self._steps = self._work()
        self._context.run(self._run_slice, self._steps)

    def _run_slice(self, steps: Steps) -> None:
        end = self._now() + _SLICE
        for work in steps:
            if work is not None:
                if work is PAUSE:
                    return
                turn = asyncio.get_running_loop().create_future()
                self._hand_over(turn, self._spawn(turn, work.run, vital=True), vital=True)
                return
            if self._now() > end:
                self._wake()
                return
        self._steps = None

    def _work(self) -> Steps:
        while self._queue and not self._lent:
            item = self._queue.popleft()
            if isinstance(item, bytes):
                steps = self.sessions.apply_entry(item)
                before = self.sessions.applied_commands
                is_watched = self._on_apply is not None or self.watch is not None
                yield from self._announcing(steps) if is_watched else steps
                if self.after and item in self.after:
                    yield from self.after.pop(item)()
                if item.startswith(FOR_HASHES) and self.at_hash_entry is not None:
                    yield from self.at_hash_entry(self.applied_index, *hashes_in(item))
                if item.startswith(WITH_BASE) and self.at_base_entry is not None:
                    self.at_base_entry(self.applied_index)
                commands = self.sessions.applied_commands - before
                self.queued_bytes -= len(item)
                self.applied_bytes += len(item) + _COMMAND_COST * (commands or 1)
            else:
                rest = item()
                if isinstance(rest, GeneratorType):
                    yield from rest
                while self._interposed:
                    yield from self._interposed.popleft()
                yield None

    def _announcing(self, steps: Steps) -> Steps:
        for work in steps:
            if work is None:
                self.announce(self.applied_index + 1)
                while self._interposed:
                    yield from self._interposed.popleft()
            yield work
