"""Applies each command once, even if the log has duplicates (dissertation, section 6.3).

A replica numbers its batches of commands, and proposes each until it sees it applied. Only the next
batch of a replica's latest incarnation is applied. So there is one session for each node, and none
has to expire. A session keeps the results that its node may still wait for: that node may skip the
entries, and get a snapshot instead.

A snapshot has the same form as in the oldest folders until an entry with a version was applied.
"""

from collections import deque
from collections.abc import Callable, Collection, Generator, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import chain
from typing import Any, Protocol

from ionian.service.replica.errors import (
    CommandFailed,
    Outdated,
    ReplicaError,
    ResultLost,
    Unreadable,
)
from ionian.service.replica.formats import SECOND, SECOND_ENTRY, SECOND_SNAPSHOT
from ionian.service.replica.machine import chunking, clients, counters, entries, outcomes, values
from ionian.service.replica.machine.clients import Clients, Ticket
from ionian.service.replica.machine.copies import copied, waited_for
from ionian.service.replica.machine.default_overrides import Overrides
from ionian.service.replica.machine.defaults import allowing_losses, check_losses, for_backup
from ionian.service.replica.machine.digests import Digests, Mark
from ionian.service.replica.machine.entries import UNVERSIONED, Batch, decode_batch
from ionian.service.replica.machine.log_format import LogFormat
from ionian.service.replica.machine.long_work import Copy, LongWork, state_of
from ionian.service.replica.machine.named_outcomes import Baseline
from ionian.service.replica.system.current import system

MAX_KEPT_RESULT = 4096
"""The size in bytes of the largest result that snapshots include."""
_WHOLE_NUMBERS = frozenset({type(None), bool, int})
_SKIPPED = "the command was not applied, since the option skip names its entry"
_MARK = 0
"""No node has this id. A snapshot has its digest there, unless it is from 0.2.0."""


class StateMachine(Protocol):
    """An object that can be replicated. No two of its methods ever run at the same time.

    It may have an attribute `apply_version`: the highest version of commands that it can run.
    `replicated_types` names the classes in its commands and snapshots that are not plain values.
    A method `query` answers the questions of clients. A method `comparable_state` returns what the
    nodes compare in place of their snapshots.
    """

    def apply(self, command: Any, /) -> Any:
        """Execute a command, and return its result. Use no clock, randomness, file or network."""

    def snapshot(self) -> Any:
        """The whole state, or a `Copy` of it. This runs in a thread, and must have no effects."""

    def restore(self, state: Any, /) -> object:
        """Replace the whole state by a snapshot. This runs in another thread."""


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
    """Results by batch: bytes are an encoded result, a string is an exception, the rest is plain.

    Empty bytes mean that the result was not kept. A list means that a client's session is unknown.
    """


@dataclass(slots=True)
class _Done:
    """What the commands of one batch did."""

    results: list[object]
    """The results that the callers get."""
    kept: list[object]
    """The results that the session caches."""
    forms: list[object]
    """The canonical forms that enter the digest."""

    def add(self, result: object, kept: object, form: object) -> None:
        self.results.append(result)
        self.kept.append(kept)
        self.forms.append(form)


class _Skipped(Exception):
    pass


@dataclass(frozen=True)
class Parts:
    """A snapshot, which is encoded while it is read."""

    parts: Iterator[bytes]
    is_copy: bool
    """Whether the state is a copy. If not, the object is locked until the last part is read."""

    def __iter__(self) -> Iterator[bytes]:
        return self.parts


class Sessions:
    """The user's object and the sessions. `answer` receives the results of this incarnation.

    `verdict` is a digest of the majority, from which this node has diverged before. `skip` names
    the entries whose commands are not applied.
    """

    def __init__(
        self,
        machine: StateMachine,
        node: int,
        life: int,
        answer: Callable[[int, list[object]], None],
        verdict: Mark | None = None,
        skip: Collection[str] = (),
    ) -> None:
        self.machine = machine
        self.reading = LogFormat(machine)
        self.codec = self.reading.codec
        self.digests = Digests(0, 0, [0])
        """The running digests, up to the last applied entry."""
        self.failures: deque[Raised] = deque(maxlen=1024)
        """The latest exceptions."""
        self.applied_commands = 0
        self.snapshot_seconds = 0.0
        """How long the object's last `snapshot` took."""
        self.version_in_use = UNVERSIONED
        """The highest version of all applied commands."""
        self.version = version_of(machine)
        self.verdict = verdict
        self.differs_again = False
        """Whether this incarnation's digest also differs from the verdict."""
        self._node = node
        self._incarnation = life
        self._answer = answer
        self._skip = skip
        self._entry = b""
        self._restored_with: Baseline = {}
        self._sessions: dict[int, _Session] = {}
        self._clients = Clients()

    def apply_entry(self, entry: bytes) -> Iterator[LongWork[object] | None]:
        """Apply the next entry of the log. Raises Outdated before it, or Diverged after it."""
        if not entry:
            self._record(0)
            return iter(())
        self._entry = entry
        if version := entries.version_in(entry):
            if entry.startswith(entries.WITH_BASE):
                return self._raise_counters(entry)
            self._use(version, f"index {self.digests.last.index + 1}")
            if entry >= SECOND_ENTRY:
                self.reading.format = SECOND
        return self.apply(decode_batch(entry))

    @property
    def is_unused(self) -> bool:
        """Whether only empty entries were applied since the cluster began."""
        return not self._sessions

    def _raise_counters(self, entry: bytes) -> Iterator[LongWork[object] | None]:
        self._admit(decode_batch(entry))  # its session shows in snapshots that it was applied
        base = entries.base_in(entry)
        work = LongWork[object](partial(counters.raise_counters, self.machine, base))
        yield work
        work.result()
        yield None
        self.applied_commands += 1
        self._record(0)

    def apply(self, batch: Batch) -> Iterator[LongWork[object] | None]:
        """Apply a batch, if it is the next of its node.

        This yields None after each command, and long work that the caller may run in a thread.
        """
        session = self._admit(batch)
        if session is None:
            self._record(0)
            return
        index = self.digests.last.index + 1
        is_own = (batch.node, batch.life) == (self._node, self._incarnation)
        is_skipped = bool(self._skip) and entries.name(index, self._entry) in self._skip
        defaults = self.reading.defaults
        if defaults.needs_records and batch.commands:
            yield from defaults.wait()
        apply = self._begin(batch)
        if defaults.provisional and batch.baseline:
            yield from self._settle(batch.baseline)
        decode = self.codec.decode
        guesses = defaults.guesses
        done = _Done([], [], [])
        results, kept, forms = done.results, done.kept, done.forms
        session.kept[batch.number] = kept
        for command in batch.commands:
            ticket = None
            if command[0] == clients.MARK:
                ticket = clients.decode(command)
                if not self._is_new(ticket, done):
                    continue
                command = ticket.command
            try:
                if is_skipped:
                    raise _Skipped
                value = decode(command)
                if guesses:
                    value = yield from self._read_again(batch, partial(decode, command))
                result = apply(value)
                if type(result) is LongWork:
                    yield result
                    result = result.result()
            except BaseException as error:
                yield from self._note_failure(error, index, is_own, done)
            else:
                if type(result) in _WHOLE_NUMBERS:  # the usual case, for which each call counts
                    results.append(result)
                    kept.append(result)
                    forms.append(result)
                elif not self._note_result(result, index, is_own, done):
                    results[-1] = yield from _detached(result)
            if ticket is not None:
                self._clients.keep(ticket, kept[-1])
            yield None
        self.applied_commands += len(results)
        self._record(outcomes.checksum(index, forms))
        if is_own:
            self._answer(batch.number, results)

    def _begin(self, batch: Batch) -> Callable[[Any], Any]:
        """Prepare for a batch. Returns what applies its commands."""
        reading = self.reading
        reading.begin(batch)
        may_differ = batch.defaults or reading.defaults.changed
        if may_differ and (overrides := reading.overrides_for(batch)):
            return partial(overrides.call, self.machine.apply)
        return self.machine.apply

    def _settle(self, records: Baseline) -> Iterator[LongWork[object]]:
        """Replace provisional defaults in the state. A snapshot lacks them, so a restore does."""
        defaults = self.reading.defaults

        def refill() -> None:
            parts = chunking.split(state_of(self.machine.snapshot()), self.codec)
            state = chunking.join(parts, self.codec)
            Overrides(defaults, defaults.first({})).call(self.machine.restore, state)

        if defaults.overturned(records):
            work = LongWork[object](refill)
            yield work
            work.result()
        defaults.settle(records)

    def _read_again(
        self, batch: Batch, read: Callable[[], object]
    ) -> Generator[LongWork[object], None, object]:
        """A command, once the log has recorded the defaults that it needs."""
        while True:
            yield from self.reading.defaults.wait()
            self.reading.begin(batch)
            value = read()
            if not self.reading.defaults.guesses:
                return value

    def check(self, first_index: int, unapplied: Iterable[bytes]) -> None:
        """Raise Outdated unless this node can read these entries. This changes nothing."""
        decode = self.reading.defaults.for_copies.decode
        for index, entry in enumerate(unapplied, first_index):
            has_no_commands = not entry or entry.startswith(entries.WITH_BASE)
            if has_no_commands or entries.name(index, entry) in self._skip:
                continue
            self._check_version(entries.version_in(entry), f"index {index}")
            try:
                for data in decode_batch(entry).commands:
                    decode(clients.decode(data).command if data[0] == clients.MARK else data)
            except Unreadable as error:
                raise self._outdated(f"index {index}", error) from None

    def _is_new(self, ticket: Ticket, done: _Done) -> bool:
        """Whether a client's command must be applied. If not, this notes its answer."""
        known = self._clients.answer(ticket)
        if known is not None:
            done.add(self._result(known.kept), known.kept, ["client"])
        return known is None

    def _note_result(self, result: object, index: int, is_own: bool, done: _Done) -> bool:
        """Returns False if the caller still needs a copy of the result."""
        if type(result) is bytes and len(result) <= MAX_KEPT_RESULT:  # the same, in fewer steps
            done.add(result, values.encode_unchecked(result), result)
            return True
        is_private = type(result) is Copy or type(result) in values.SCALARS
        result = state_of(result)
        data = _kept(result, self.codec)
        try:
            form = self.reading.form_of(result, index)
        except Unreadable as error:
            raise self._outdated(f"index {index}", error) from None
        needs_copy = is_own and not is_private
        done.add(self.codec.decode(data) if needs_copy and data else result, data, form)
        return bool(data) or not needs_copy

    def _note_failure(
        self, error: BaseException, index: int, is_own: bool, done: _Done
    ) -> Iterator[LongWork[object]]:
        """An exception is a command's outcome, unless other nodes may well not have raised it."""
        if isinstance(error, Unreadable):
            raise self._outdated(f"index {index}", error) from None
        if isinstance(error, GeneratorExit | KeyboardInterrupt):
            raise error
        if isinstance(error, MemoryError) or not isinstance(error, Exception):
            error.add_note(f"apply raised this at index {index}; {self._way_past(index)}")
            raise error
        is_skipped = type(error) is _Skipped
        text = _SKIPPED if is_skipped else f"apply raised {_described(error)}"
        self.failures.append(Raised(index, text))
        failed = CommandFailed(text)
        done.add(Failure(failed), text, outcomes.of_error(error))
        if is_own and not is_skipped:
            with suppress(TypeError):  # the message still describes it
                failed.__cause__ = yield from waited_for(copied(error))

    def _way_past(self, index: int) -> str:
        skip = f'skip=["{entries.name(index, self._entry)}"]'
        fix = "fix apply or add memory, and start the node again"
        return f"{fix}. Only if no node has ever got past this entry, erase it with {skip}"

    def _outdated(self, place: str, error: Unreadable) -> Outdated:
        fix = f"declare it in {type(self.machine).__name__}.replicated_types as the writer did"
        return Outdated(f"{place} holds {error}; {error.fix or fix}")

    def _record(self, checksum: int) -> None:
        self.digests.add(checksum)
        own = self.digests.last
        verdict = self.verdict
        if verdict is not None and (verdict.origin, verdict.index) == (own.origin, own.index):
            self.differs_again = verdict.digest != own.digest

    def _use(self, version: int, place: str) -> None:
        self._check_version(version, place)
        self.version_in_use = max(self.version_in_use, version)

    def _check_version(self, version: int, place: str) -> None:
        if version > self.version:
            needs = f"{place} needs version {version} of apply"
            has = f"{type(self.machine).__name__}.apply_version is {self.version}"
            raise Outdated(f"{needs}, but {has}; start node {self._node} with the newer code")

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

    def snapshot(self) -> Parts:
        """The parts of a snapshot."""
        sessions = {node: [s.life, s.next, dict(s.kept)] for node, s in self._sessions.items()}
        mark = self.digests.last
        sessions[_MARK] = [mark.origin, mark.index, mark.digest]
        return self._parts(sessions, self._clients, self.reading.named_forms.baseline)

    def backup(self) -> Parts:
        """The parts of a snapshot for a new cluster, which has no sessions and no digest."""
        baseline = for_backup(self.reading.named_forms.baseline, self.codec.declared)
        return self._parts({}, Clients(), baseline)

    def timed_snapshot(self) -> object:
        """What the object's `snapshot` returns."""
        began = system().monotonic()
        try:
            return self.machine.snapshot()
        finally:
            self.snapshot_seconds = system().monotonic() - began

    def _parts(self, sessions: object, of_clients: Clients, baseline: Baseline) -> Parts:
        snapshot = self.timed_snapshot()
        whole = [sessions, state_of(snapshot)]
        head = [SECOND_SNAPSHOT] if self.reading.format == SECOND else []
        if head or self.version_in_use != UNVERSIONED:
            whole += [self.version_in_use, of_clients.snapshot()]
        if head:
            whole.append(baseline)
        return Parts(chain(head, chunking.split(whole, self.codec)), type(snapshot) is Copy)

    def restore(self, snapshot: Iterable[bytes], index: int = 0) -> None:
        """Restore the state and the sessions from the parts of the snapshot at an index."""
        place = f"the snapshot at index {index}"
        try:
            sessions, state, *rest = self._decode(iter(snapshot))
        except Unreadable as error:
            raise self._outdated(place, error) from None
        self._clients = Clients()
        if rest:
            self._use(rest[0], place)
        if len(rest) > 1:
            self._clients.restore(rest[1])
        self.reading.restore(rest[2] if len(rest) > 2 else None)
        mark = Mark(*sessions.pop(_MARK, (index, index, 0)))
        if mark.index != index:  # release 0.2.0 has carried it over from an older snapshot
            mark = Mark(index, index, 0)
        self._sessions = {node: _Session(*fields) for node, fields in sessions.items()}
        defaults = self.reading.defaults
        self._restored_with = defaults.first(self.reading.named_forms.baseline)
        try:
            Overrides(defaults, self._restored_with).call(self.machine.restore, state)
        except Unreadable as error:
            raise self._outdated(place, error) from None
        except Exception as error:
            error.add_note(f"restore raised this for {place}")
            raise
        self.digests = Digests(mark.origin, index, [mark.digest])

    def _decode(self, parts: Iterator[bytes]) -> Any:
        """The list in a snapshot. In format 2, its last item is the baseline."""
        if (head := next(parts)) != SECOND_SNAPSHOT:
            return chunking.join(chain([head], parts), self.codec)
        with allowing_losses() as marks:
            *rest, baseline = chunking.join(parts, self.codec)
        check_losses(baseline, self.codec.declared)
        return [*rest, baseline | marks]

    def has_restored_too_early(self) -> bool:
        """Whether the log has recorded other defaults than the last `restore` ran with.

        This also settles the provisional defaults that the snapshot has records of.
        """
        defaults = self.reading.defaults
        baseline = self.reading.named_forms.baseline
        is_overturned = defaults.overturned(baseline)
        defaults.settle(baseline)
        return is_overturned or self._restored_with != defaults.first({})

    def baseline_in(self, snapshot: Iterable[bytes], index: int) -> Baseline:
        """The baseline of a snapshot. This changes nothing, and raises Outdated like `restore`."""
        body = iter(snapshot)
        if next(body) != SECOND_SNAPSHOT:
            return {}
        try:
            with allowing_losses():
                return dict(chunking.join(body, self.reading.defaults.for_copies)[-1])
        except Unreadable as error:
            raise self._outdated(f"the snapshot at index {index}", error) from None

    def answer_restored(self) -> None:
        """Answer the batches that were applied within the restored snapshot."""
        session = self._sessions.get(self._node)
        if session is not None and session.life == self._incarnation:
            for number, kept in session.kept.items():
                self._answer(number, [self._result(item) for item in kept])

    def _result(self, kept: object) -> object:
        if isinstance(kept, str):
            return Failure(CommandFailed(kept))
        if isinstance(kept, list):
            return Failure(clients.Expired("the cluster has forgotten the client's session"))
        if kept == b"":
            why = "this node caught up from a snapshot, which holds only small and plain results"
            return Failure(ResultLost(f"the command was applied, but {why}"))
        try:
            return (
                self.reading.defaults.for_copies.decode(kept) if isinstance(kept, bytes) else kept
            )
        except Unreadable as error:
            return Failure(ResultLost(f"the command was applied, but its result holds {error}"))


def _detached(result: object) -> Generator[LongWork[object], None, object]:
    try:
        return (yield from waited_for(copied(result)))
    except TypeError as refusal:
        return Failure(ResultLost(f"the command was applied, but {refusal}"))


def _described(error: Exception) -> str:
    try:
        return f"{error!a:.1000}"
    except Exception:  # it would stop every node, again at each start
        return type(error).__name__


def _kept(result: object, codec: values.Codec) -> bytes:
    try:
        return codec.encode(result) if chunking.is_small(result, MAX_KEPT_RESULT, codec) else b""
    except TypeError, ValueError, AttributeError:
        return b""
