"""Applies each command once, however often it stands in the log (dissertation, section 6.3).

A replica numbers its batches of commands, and proposes each until it sees it applied. Only the
next batch of a replica's latest life is applied. So there is one session for each node, and none
has to expire. A session keeps the results that its node may still wait for: that node may skip
the entries, and get a snapshot instead.

An entry or a snapshot of version 1 of `apply` has the form that earlier releases read. One of a
later version has a form that they cannot read, so they stop before it, too.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from copy import deepcopy
from dataclasses import dataclass
from typing import Any, Protocol

from msgspec import Struct, msgpack

from impl.runtime.errors import MEND_IT, CommandFailed, Diverged, Outdated, ReplicaError, ResultLost
from impl.runtime.machine import outcomes, parts, values
from impl.runtime.machine.digests import Digests, Mark
from impl.runtime.machine.long_work import LongWork

MAX_KEPT_RESULT = 4096
"""Bytes. A larger result does not travel in snapshots."""
_WHOLE_NUMBERS = frozenset({type(None), bool, int})
_VERSIONED = b"\xc1"
"""No MessagePack begins with this byte. The version follows it in 8 bytes, and then the batch."""
_MARK = 0
"""No node has this id. A snapshot has its digest there, where earlier releases overlook it."""


class StateMachine(Protocol):
    """An object that can be replicated. No two of its methods ever run at the same time.

    It may have an attribute `apply_version`: the highest version of commands that it can run.
    """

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


_decode_batch = msgpack.Decoder(Batch).decode


def encode_batch(batch: Batch, version: int) -> bytes:
    """The entry for a batch whose commands need this version of `apply`."""
    data = msgpack.encode(batch)
    return data if version == 1 else _VERSIONED + version.to_bytes(8) + data


def decode_batch(entry: bytes) -> Batch:
    """The batch in an entry."""
    return _decode_batch(entry[9:] if entry[:1] == _VERSIONED else entry)


def version_of(machine: object) -> int:
    """The version that an object declares; else 1. Raises ValueError."""
    version = getattr(machine, "apply_version", 1)
    if callable(version):  # a method for a command that is named "version"
        return 1
    if type(version) is not int or not 0 < version < 2**63:
        name = f"{type(machine).__name__}.apply_version"
        raise ValueError(f"{name} must be a positive integer; got {version!r}")
    return version


@dataclass(frozen=True, slots=True)
class Raised:
    """An exception of `apply`, in the entry at an index."""

    index: int
    text: str


@dataclass(slots=True)
class Failure:
    """In place of a result: the error for the caller."""

    error: ReplicaError


@dataclass(slots=True)
class _Session:
    life: int
    next: int
    kept: dict[int, list[object]]
    """Results by batch. Bytes are encoded, a text is an exception, and all else is itself.

    Empty bytes stand for a result that was not kept.
    """


class Sessions:
    """The user's object, and the sessions. `answer` gets the results of this life's batches.

    `verdict` is a digest of the majority, from which this node has differed before.
    """

    def __init__(
        self,
        machine: StateMachine,
        node: int,
        life: int,
        answer: Callable[[int, list[object]], None],
        verdict: Mark | None = None,
    ) -> None:
        self.machine = machine
        self.digests = Digests(0, 0, [0])
        """Its last index is that of the last applied entry."""
        self.failures: deque[Raised] = deque(maxlen=1024)
        """The latest exceptions."""
        self.applied_commands = 0
        self.version_in_use = 1
        """The highest version of all applied commands."""
        self._version = version_of(machine)
        self._verdict = verdict
        self._node = node
        self._life = life
        self._answer = answer
        self._sessions: dict[int, _Session] = {}

    def apply_entry(self, entry: bytes) -> Iterator[LongWork[object] | None]:
        """Apply the next entry of the log. Raises Outdated before it, or Diverged after it."""
        if not entry:
            self._record(0)
            return iter(())
        if entry[:1] == _VERSIONED:
            self._use(int.from_bytes(entry[1:9]), f"index {self.digests.last.index + 1}")
        return self.apply(decode_batch(entry))

    def apply(self, batch: Batch) -> Iterator[LongWork[object] | None]:
        """Apply a batch, if it is the next of its node.

        This yields None after each command, and long work that the caller may run in a thread.
        """
        session = self._admit(batch)
        if session is None:
            self._record(0)
            return
        index = self.digests.last.index + 1
        is_own = (batch.node, batch.life) == (self._node, self._life)
        results: list[object] = []
        forms: list[object] = []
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
                forms.append(outcomes.of_error(error))
                self.failures.append(Raised(index, text))
                result = Failure(CommandFailed(text))
                result.error.__cause__ = error
            else:
                if type(result) in _WHOLE_NUMBERS:  # the usual case, for which each call counts
                    kept.append(result)
                    forms.append(result)
                else:
                    data = _kept(result)
                    kept.append(data)
                    forms.append(outcomes.of_result(result))
                    if is_own and type(result) not in values.SCALARS:
                        result = values.decode(data) if data else copied(result)
            results.append(result)
            yield None
        self.applied_commands += len(results)
        self._record(outcomes.checksum(index, forms))
        if is_own:
            self._answer(batch.number, results)

    def _record(self, checksum: int) -> None:
        self.digests.add(checksum)
        own = self.digests.last
        verdict = self._verdict
        if verdict is None or (verdict.origin, verdict.index) != (own.origin, own.index):
            return
        if verdict.digest != own.digest:
            again = f"differs from the majority at index {own.index} again"
            raise Diverged(f"node {self._node} {again}; {MEND_IT}")

    def _use(self, version: int, place: str) -> None:
        if version > self._version:
            needs = f"{place} needs version {version} of apply"
            has = f"{type(self.machine).__name__}.apply_version is {self._version}"
            raise Outdated(f"{needs}, but {has}; start node {self._node} with the newer code")
        self.version_in_use = max(self.version_in_use, version)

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
        mark = self.digests.last
        return self._parts(sessions | {_MARK: [mark.origin, mark.index, mark.digest]})

    def backup(self) -> Iterator[bytes]:
        """The parts of a snapshot for a new cluster, which has no sessions and no digest."""
        return self._parts({})

    def _parts(self, sessions: object) -> Iterator[bytes]:
        version = [] if self.version_in_use == 1 else [self.version_in_use]
        return parts.split([sessions, self.machine.snapshot(), *version])

    def restore(self, snapshot: Iterable[bytes], index: int = 0) -> None:
        """Take the state and the sessions from the parts of the snapshot at an index."""
        sessions, state, *version = parts.join(snapshot)
        self._use(max(version, default=1), f"the snapshot at index {index}")
        mark = Mark(*sessions.pop(_MARK, (index, index, 0)))
        if mark.index != index:  # an earlier release has carried it over from an older snapshot
            mark = Mark(index, index, 0)
        self._sessions = {node: _Session(*fields) for node, fields in sessions.items()}
        self.machine.restore(state)
        self.digests = Digests(mark.origin, index, [mark.digest])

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
        return values.encode(result) if parts.is_small_value(result, MAX_KEPT_RESULT) else b""
    except (TypeError, ValueError):
        return b""


def _result(kept: object) -> object:
    if isinstance(kept, str):
        return Failure(CommandFailed(kept))
    if kept == b"":
        why = "this node caught up by a snapshot, which holds only small and plain results"
        return Failure(ResultLost(f"the command was applied, but {why}"))
    return values.decode(kept) if isinstance(kept, bytes) else kept
