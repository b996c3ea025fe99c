"""Applies each command once, even if the log has duplicates (dissertation, section 6.3).

A replica numbers its batches of commands, and proposes each until it sees it applied. Only the next
batch of a replica's latest incarnation is applied. So there is one session for each node, and none
has to expire. A session keeps the results that its node may still wait for: that node may skip the
entries, and get a snapshot instead.
"""

from collections import deque
from collections.abc import Callable, Collection, Generator, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import Any

from ionian.service.replica.errors import (
    CommandFailed,
    Outdated,
    Unreadable,
)
from ionian.service.replica.formats import SECOND, SECOND_ENTRY
from ionian.service.replica.machine import (
    chunking,
    clients,
    counters,
    entries,
    outcomes,
    snapshot_format,
    values,
)
from ionian.service.replica.machine.clients import Clients, Ticket
from ionian.service.replica.machine.copies import copied, waited_for
from ionian.service.replica.machine.default_overrides import Overrides
from ionian.service.replica.machine.defaults import for_backup
from ionian.service.replica.machine.digests import Digests, Mark
from ionian.service.replica.machine.entries import UNVERSIONED, Batch, decode_batch
from ionian.service.replica.machine.log_format import LogFormat
from ionian.service.replica.machine.long_work import Copy, LongWork, state_of
from ionian.service.replica.machine.named_outcomes import Baseline
from ionian.service.replica.machine.results import (
    MAX_KEPT_RESULT,
    Failure,
    detached,
    from_kept,
    to_kept,
)
from ionian.service.replica.machine.snapshot_format import Parts
from ionian.service.replica.machine.state_machine import StateMachine, version_of
from ionian.service.replica.system.current import system

_WHOLE_NUMBERS = frozenset({type(None), bool, int})
_SKIPPED = "the command was not applied, since the option skip names its entry"
_MARK = 0
"""No node has this id. A snapshot has its digest there, unless it is from 0.2.0."""


@dataclass(frozen=True, slots=True)
class Raised:
    """An exception of `apply`, in the entry at an index."""

    index: int
    text: str


@dataclass(slots=True)
class _Session:
    life: int
    next: int
    kept: dict[int, list[object]]
    """The results by batch, in the forms of `results.py`."""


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
        """Apply the next entry of the log. Raises Outdated before it."""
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
                    results[-1] = yield from detached(result)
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
            result = from_kept(known.kept, self.reading.defaults.for_copies)
            done.add(result, known.kept, ["client"])
        return known is None

    def _note_result(self, result: object, index: int, is_own: bool, done: _Done) -> bool:
        """Returns False if the caller still needs a copy of the result."""
        if type(result) is bytes and len(result) <= MAX_KEPT_RESULT:  # the same, in fewer steps
            done.add(result, values.encode_unchecked(result), result)
            return True
        is_private = type(result) is Copy or type(result) in values.SCALARS
        result = state_of(result)
        data = to_kept(result, self.codec)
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

    def _parts(self, sessions: dict[int, Any], of_clients: Clients, baseline: Baseline) -> Parts:
        snapshot = self.timed_snapshot()
        contents = snapshot_format.Contents(
            sessions,
            state_of(snapshot),
            self.version_in_use,
            of_clients.snapshot(),
            baseline if self.reading.format == SECOND else None,
        )
        return Parts(snapshot_format.encode(contents, self.codec), type(snapshot) is Copy)

    def restore(self, snapshot: Iterable[bytes], index: int = 0) -> None:
        """Restore the state and the sessions from the parts of the snapshot at an index."""
        place = f"the snapshot at index {index}"
        try:
            contents = snapshot_format.decode(snapshot, self.codec)
        except Unreadable as error:
            raise self._outdated(place, error) from None
        self._clients = Clients()
        self._use(contents.version, place)
        if contents.clients is not None:
            self._clients.restore(contents.clients)
        self.reading.restore(contents.baseline)
        sessions = contents.sessions
        mark = Mark(*sessions.pop(_MARK, (index, index, 0)))
        if mark.index != index:  # release 0.2.0 has carried it over from an older snapshot
            mark = Mark(index, index, 0)
        self._sessions = {node: _Session(*fields) for node, fields in sessions.items()}
        defaults = self.reading.defaults
        self._restored_with = defaults.first(self.reading.named_forms.baseline)
        try:
            Overrides(defaults, self._restored_with).call(self.machine.restore, contents.state)
        except Unreadable as error:
            raise self._outdated(place, error) from None
        except Exception as error:
            error.add_note(f"restore raised this for {place}")
            raise
        self.digests = Digests(mark.origin, index, [mark.digest])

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
        try:
            return snapshot_format.baseline_in(snapshot, self.reading.defaults.for_copies)
        except Unreadable as error:
            raise self._outdated(f"the snapshot at index {index}", error) from None

    def answer_restored(self) -> None:
        """Answer the batches that were applied within the restored snapshot."""
        session = self._sessions.get(self._node)
        if session is not None and session.life == self._incarnation:
            codec = self.reading.defaults.for_copies
            for number, kept in session.kept.items():
                self._answer(number, [from_kept(item, codec) for item in kept])


def _described(error: Exception) -> str:
    try:
        return f"{error!a:.1000}"
    except Exception:  # it would stop every node, again at each start
        return type(error).__name__
