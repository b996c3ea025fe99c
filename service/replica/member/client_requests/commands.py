"""The commands of this replica's callers, from `submit` to their results.

A command is first queued here. If it fails at that stage, it was not applied. It is then proposed
in a batch, after which only its result tells what happened. A suspect result is held until the
divergence check (`Comparison`) confirms it.
"""

import asyncio
from collections import deque
from collections.abc import Callable
from typing import Any

from msgspec import Struct

from ionian.service.replica.errors import NotApplied, OutcomeUnknown, Overloaded, ReplicaError
from ionian.service.replica.machine.entries import UNVERSIONED, Batch
from ionian.service.replica.machine.results import Failure
from ionian.service.replica.member.divergence.comparison import Comparison
from ionian.service.replica.member.rolling_upgrades.compatibility import Readers, Undecided
from ionian.service.replica.member.rolling_upgrades.versions import Versions
from ionian.service.replica.system.current import system

MAX_PENDING_BYTES = 256 << 20
_BATCH_COMMANDS = 1024
_BATCH_BYTES = 256 << 10
_PROPOSED_COMMANDS = 4096
_PROPOSED_BYTES = 8 << 20
"""No further batch is proposed while this many bytes are in flight."""


class NotForwarded(NotApplied):
    """Only the leader accepts commands, and this node follows another one."""


class _Call(Struct, gc=False):
    command: bytes
    result: asyncio.Future[Any]
    deadline: float
    version: int


class _Proposed(Struct):
    calls: list[_Call]
    size: int
    version: int


class _Held(Struct):
    results: list[object]
    doubted_index: int


class Commands:
    """Batches commands. It looks for timeouts at least every `patience` seconds."""

    def __init__(
        self,
        comparison: Comparison,
        versions: Versions,
        readers: Readers,
        node: int,
        life: int,
        max_pending: int,
        patience: float,
    ) -> None:
        self.waiting: deque[_Call] = deque()
        self.repeat_from: int | None = None
        """The number of the first batch that must be proposed again."""
        self.next_number = 0
        self.next_to_apply = 0
        """The number after that of the last applied batch."""
        self.held: dict[int, _Held] = {}
        """The results of applied batches, until the comparison releases them."""
        self._comparison = comparison
        self._versions = versions
        self._readers = readers
        self._node = node
        self._incarnation = life
        self._max_pending = max_pending
        self._patience = patience
        self._loop = asyncio.get_running_loop()
        self._proposed: dict[int, _Proposed] = {}
        self._now = system().monotonic
        self._waiting_bytes = self._proposed_bytes = self._proposed_commands = 0
        self._sweep_at = 0.0
        self._is_undecided = False
        """Whether it is too early to tell if all members can read the next command."""

    def __len__(self) -> int:
        return len(self.waiting) + self._proposed_commands

    def add(self, command: bytes, timeout: float, version: int) -> asyncio.Future[Any]:
        """Accept an encoded command. Returns its future result."""
        pending = len(self.waiting) + self._proposed_commands
        if pending >= self._max_pending or self._waiting_bytes > MAX_PENDING_BYTES:
            raise Overloaded(
                f"{pending} commands are pending at node {self._node}; submit fewer at once"
            )
        call = _Call(command, self._loop.create_future(), self._now() + timeout, version)
        self.waiting.append(call)
        self._waiting_bytes += len(command)
        if timeout < self._patience:
            self._sweep_at = min(self._sweep_at, call.deadline)
        return call.result

    def propose(self, propose: Callable[[bytes], object]) -> None:
        """Propose what is due. If `propose` raises, its batch stays due."""
        must_fit = self._readers.look()
        if self.repeat_from is not None:
            for number, batch in self._proposed.items():
                if number >= self.repeat_from:
                    propose(self._entry(number, batch))
            self.repeat_from = None
        self._is_undecided = self._readers.awaits_defaults()
        while self.waiting and self._has_room() and not self._is_undecided:
            batch = self._take()
            if must_fit:
                batch = self._fitted(batch)
            if not batch.calls:
                if self.waiting and self._must_wait(self.waiting[0]):
                    return
                continue
            try:
                propose(self._entry(self.next_number, batch))
            except Exception:
                self._put_back(batch.calls)
                raise
            self._proposed[self.next_number] = batch
            self._proposed_commands += len(batch.calls)
            self._proposed_bytes += batch.size
            self.next_number += 1

    def refuse_waiting(self, reason: str) -> None:
        """End the calls that are not proposed yet, because this node must not forward them."""
        while self.waiting:
            result = self.waiting.popleft().result
            if not result.done():
                result.set_exception(NotForwarded(f"the command was not applied; {reason}"))
        self._waiting_bytes = 0

    def first_unapplied(self) -> int | None:
        """The number of the first proposed batch that this node has not applied."""
        return next((number for number in self._proposed if number >= self.next_to_apply), None)

    def _has_room(self) -> bool:
        few = self._proposed_commands < _PROPOSED_COMMANDS
        return few and self._proposed_bytes < _PROPOSED_BYTES

    def _must_wait(self, call: _Call) -> bool:
        """Whether a call's version is undecided. Later calls stay behind it, to keep the order."""
        return call.version > self._versions.admitted() and not call.result.done()

    def _take(self) -> _Proposed:
        calls: list[_Call] = []
        size = 0
        version = UNVERSIONED
        for _ in range(min(len(self.waiting), _BATCH_COMMANDS)):
            call = self.waiting.popleft()
            if call.result.done():
                self._waiting_bytes -= len(call.command)
                continue
            if call.version > version:
                if self._must_wait(call):
                    self.waiting.appendleft(call)
                    break
                version = call.version
            calls.append(call)
            size += len(call.command)
            if size >= _BATCH_BYTES:
                break
        self._waiting_bytes -= size
        return _Proposed(calls, size, version)

    def _put_back(self, calls: list[_Call]) -> None:
        self.waiting.extendleft(reversed(calls))
        self._waiting_bytes += sum(len(call.command) for call in calls)

    def _fitted(self, batch: _Proposed) -> _Proposed:
        calls = []
        for position, call in enumerate(batch.calls):
            try:
                self._readers.check_defaults()
                if batch.version != UNVERSIONED:
                    call.command = self._readers.fitted(call.command)
            except NotApplied as error:
                call.result.set_exception(error)
            except Undecided:
                self._is_undecided = True
                self._put_back(batch.calls[position:])
                break
            else:
                calls.append(call)
        return _Proposed(calls, sum(len(call.command) for call in calls), batch.version)

    def _entry(self, number: int, batch: _Proposed) -> bytes:
        oldest = next(iter(self._proposed), number)
        commands = [call.command for call in batch.calls]
        numbered = Batch(self._node, self._incarnation, number, oldest, commands)
        return self._readers.entry(numbered, batch.version)

    def answer(self, number: int, results: list[object]) -> None:
        """A batch was applied."""
        self.next_to_apply = number + 1
        if number not in self._proposed:
            return
        self._comparison.notice_result()
        doubted_index = self._comparison.doubted_index()
        if self._comparison.confirms(doubted_index) and not self.held:
            self._deliver(number, results)
        else:
            self.held[number] = _Held(results, doubted_index)

    def release(self) -> None:
        """Deliver the held results that are confirmed by now, in their order."""
        for number, held in list(self.held.items()):
            if not self._comparison.confirms(held.doubted_index):
                return
            del self.held[number]
            self._deliver(number, held.results)

    def _deliver(self, number: int, results: list[object]) -> None:
        for call, result in zip(self._forget(number), results, strict=True):
            if call.result.done():
                continue
            if type(result) is Failure:
                call.result.set_exception(result.error)
            else:
                call.result.set_result(result)

    def _forget(self, number: int) -> list[_Call]:
        batch = self._proposed.pop(number)
        self.held.pop(number, None)
        self._proposed_commands -= len(batch.calls)
        self._proposed_bytes -= batch.size
        return batch.calls

    def tick(self, obstacle: Callable[[], str]) -> None:
        """Check for timeouts. A timer for each call would cost more than the call."""
        now = self._now()
        if now >= self._sweep_at:
            self._sweep_at = now + self._patience
            if len(self):
                self.expire(now, NotApplied(f"timed out: {obstacle()}"))

    def expire(self, now: float, reason: NotApplied) -> None:
        """End the calls whose deadline has come, and forget those that were cancelled."""
        unsent = f"the command was not applied; {reason}"
        sent = f"the command may or may not be applied; {reason}"

        def end(call: _Call, kind: type[ReplicaError], text: str) -> None:
            if call.deadline > now:
                self._sweep_at = min(self._sweep_at, call.deadline)
            elif not call.result.done():
                error = kind(text)
                error.__cause__ = reason.__cause__
                call.result.set_exception(error)

        for call in self.waiting:
            end(call, type(reason), unsent)
        self.waiting = deque(call for call in self.waiting if not call.result.done())
        self._waiting_bytes = sum(len(call.command) for call in self.waiting)
        is_oldest = True  # a batch after one that still waits must stay: sessions allow no gap
        for number, batch in list(self._proposed.items()):
            for call in batch.calls:
                end(call, OutcomeUnknown, sent)
            is_oldest = is_oldest and all(call.result.done() for call in batch.calls)
            if is_oldest:
                self._forget(number)
