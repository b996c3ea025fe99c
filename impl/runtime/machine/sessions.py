"""Applies each command once, however often it stands in the log (dissertation, section 6.3).

A replica numbers its batches of commands, and proposes each until it sees it applied. Only the
next batch of a replica's latest life is applied. So there is one session for each node, and none
has to expire. A session keeps the results that its node may still wait for: that node may skip
the entries, and get a snapshot instead.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from copy import deepcopy
from dataclasses import dataclass
from typing import Any, Protocol

from msgspec import Struct, msgpack

from impl.runtime.errors import CommandFailed, ReplicaError, ResultLost
from impl.runtime.machine import parts, values
from impl.runtime.machine.long_work import LongWork

MAX_KEPT_RESULT = 4096
"""Bytes. A larger result does not travel in snapshots."""
_NUMBERS = frozenset({type(None), bool, int, float})


class StateMachine(Protocol):
    """An object that can be replicated. No two of its methods ever run at the same time."""

    def apply(self, command: Any, /) -> Any:
        """Execute a command, and return its result. Use no clock, chance, file or network."""

    def snapshot(self) -> Any:
        """The whole state; it need not be a copy. This runs in another thread."""

    def restore(self, state: Any, /) -> object:
        """Replace the whole state by a snapshot. This runs in another thread."""


class Batch(Struct, array_like=True):
    """An entry of the log."""

    node: int
    life: int
    number: int
    oldest: int
    """The number of the first batch for which the node still waits."""
    commands: list[bytes]


decode_batch = msgpack.Decoder(Batch).decode


@dataclass(slots=True)
class Failure:
    """In place of a result: the error for the caller."""

    error: ReplicaError


@dataclass(slots=True)
class _Session:
    life: int
    next: int
    kept: dict[int, list[object]]
    """Results by batch. A number or None is itself, bytes are encoded, and a text is an exception.

    Empty bytes stand for a result that was not kept.
    """


class Sessions:
    """The user's object, and the sessions. `answer` gets the results of this life's batches."""

    def __init__(
        self,
        machine: StateMachine,
        node: int,
        life: int,
        answer: Callable[[int, list[object]], None],
    ) -> None:
        self.machine = machine
        self._node = node
        self._life = life
        self._answer = answer
        self._sessions: dict[int, _Session] = {}

    def apply(self, batch: Batch) -> Iterator[LongWork[object] | None]:
        """Apply a batch, if it is the next of its node.

        This yields None after each command, and long work that the caller may run in a thread.
        """
        session = self._admit(batch)
        if session is None:
            return
        is_own = (batch.node, batch.life) == (self._node, self._life)
        results: list[object] = []
        kept = session.kept[batch.number] = []
        for command in batch.commands:
            try:
                result = self.machine.apply(values.decode(command))
                if type(result) is LongWork:
                    yield result
                    result = result.result()
            except MemoryError:
                raise  # other nodes may have more memory, so this one must not go on
            except Exception as error:
                text = f"apply raised {_described(error)}"
                kept.append(text)
                result = Failure(CommandFailed(text))
                result.error.__cause__ = error
            else:
                kept.append(result if type(result) in _NUMBERS else _kept(result))
                if is_own and type(result) not in values.SCALARS:
                    result = copied(result)
            results.append(result)
            yield None
        if is_own:
            self._answer(batch.number, results)

    def _admit(self, batch: Batch) -> _Session | None:
        session = self._sessions.get(batch.node)
        if session is None or session.life < batch.life:
            session = self._sessions[batch.node] = _Session(batch.life, 0, {})
        if batch.life < session.life or batch.number != max(session.next, batch.oldest):
            return None
        session.next = batch.number + 1
        while session.kept and (first := next(iter(session.kept))) < batch.oldest:
            del session.kept[first]
        return session

    def snapshot(self) -> Iterator[bytes]:
        """The parts of a snapshot."""
        sessions = {node: [s.life, s.next, s.kept] for node, s in self._sessions.items()}
        return parts.split([sessions, self.machine.snapshot()])

    def backup(self) -> Iterator[bytes]:
        """The parts of a snapshot for a new cluster, which has no sessions."""
        return parts.split([{}, self.machine.snapshot()])

    def restore(self, snapshot: Iterable[bytes]) -> None:
        """Take the state and the sessions from the parts of a snapshot."""
        sessions, state = parts.join(snapshot)
        self._sessions = {node: _Session(*fields) for node, fields in sessions.items()}
        self.machine.restore(state)

    def answer_restored(self) -> None:
        """Answer the batches that were applied within the restored snapshot."""
        session = self._sessions.get(self._node)
        if session is not None and session.life == self._life:
            for number, kept in session.kept.items():
                self._answer(number, [_result(item) for item in kept])


def copied(result: object) -> object:
    """A copy that later commands cannot change; the result itself if it cannot be copied."""
    with suppress(TypeError, ValueError):
        return values.decode(values.encode(result))
    if type(result) is not object:  # a sentinel is known by its identity
        with suppress(Exception):
            return deepcopy(result)
    return result


def _described(error: Exception) -> str:
    try:
        return f"{error!a:.1000}"
    except Exception:  # it would stop every node, again at each start
        return type(error).__name__


def _kept(result: object) -> bytes:
    try:
        return values.encode(result) if parts.is_small([result], MAX_KEPT_RESULT) else b""
    except (TypeError, ValueError):
        return b""


def _result(kept: object) -> object:
    if isinstance(kept, str):
        return Failure(CommandFailed(kept))
    if kept == b"":
        why = "this node caught up by a snapshot, which holds only small and plain results"
        return Failure(ResultLost(f"the command was applied, but {why}"))
    return values.decode(kept) if isinstance(kept, bytes) else kept
