"""Writes each entry so that all members can read it, and refuses a command that one cannot.

Members announce their classes, and remember those of a member that is down. New classes count only
after their node has read the whole log with them, so a release that cannot start blocks nothing.
While a member starts, a command that only its old or only its new classes can read waits for the
outcome: for at most an election timeout, or up to 5 s if it would otherwise be refused. While an
upgraded member is down, the others also accept what its previous classes could read.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from ionian.impl.raft import Members, Raft
from ionian.impl.runtime.errors import NotApplied, Unreadable
from ionian.impl.runtime.formats import FIRST, SECOND
from ionian.impl.runtime.machine import class_schemas, clients
from ionian.impl.runtime.machine.defaults import MAX_DEFAULT, Encoded, field_of
from ionian.impl.runtime.machine.entries import UNVERSIONED, Batch, encode_batch
from ionian.impl.runtime.machine.log_format import LogFormat
from ionian.impl.runtime.machine.values import Codec, codec_for
from ionian.impl.runtime.network.admission import Admission
from ionian.impl.runtime.roster import Reader, Roster
from ionian.impl.runtime.system.current import system

_LEAST_PATIENCE = 5.0


class Undecided(Exception):
    """A command must wait a moment, until a member has confirmed its classes or has failed."""


@dataclass(frozen=True)
class _Member:
    """The classes of another member. None means classes that refuse nothing."""

    binding: Codec | None
    after_rollback: Codec | None
    unconfirmed: Codec | None
    started_at: float | None
    """None unless it has started, and has neither confirmed its classes nor failed."""


class Readers:
    """The other members, each with the last classes with which it has read the whole log.

    One that has never done so counts as equal to this node: a first majority must be able to work.
    `problem` says why a member does not answer.
    """

    def __init__(
        self,
        node: Raft,
        admission: Admission,
        reading: LogFormat,
        problem: Callable[[int], str],
        election_timeout: float,
    ) -> None:
        self._node = node
        self._admission = admission
        self._reading = reading
        self._problem = problem
        self._election_timeout = election_timeout
        self._now = system().monotonic
        self._own = class_schemas.announced(admission.roster.shapes)
        self._terse = Codec(codec_for(*reading.codec.declared.forms).declared, is_terse=True)
        self._roster: Roster | None = None
        self._members: Members | None = None
        self._unlike: dict[int, _Member] = {}
        """The members whose classes differ from this node's."""
        self._earlier: list[int] = []
        """The members that may run a release without format 2."""
        self._starts: dict[int, dict[int, float]] = {}
        """For each member: its current incarnation, and when this node noticed that life."""
        self._has_defaults = False

    def meet(self) -> None:
        """A peer's handshake was accepted."""
        self._roster = None

    def look(self) -> bool:
        """Check for new members and classes. Returns whether commands need `fitted`."""
        if self._admission.roster is not self._roster or self._node.members is not self._members:
            self._sort(self._admission.roster, self._node.members)
        if self._earlier and self._reading.format == SECOND:
            self._earlier = []  # they stop in any case
        return bool(self._own and (self._unlike or self._earlier))

    def can_record(self) -> bool:
        """Whether all members would keep recorded defaults."""
        self.look()
        return not self._earlier

    def awaits_defaults(self) -> bool:
        """Whether commands must wait until this node has applied a record of each default."""
        if not self._has_defaults:
            baseline = self._reading.named_forms.baseline
            self._has_defaults = self._reading.defaults.own.keys() <= baseline.keys()
        return not self._has_defaults and self.can_record()

    def _sort(self, roster: Roster, members: Members) -> None:
        self._roster, self._members = roster, members
        self._unlike, self._earlier = {}, []
        for node in filter(roster.folders.__contains__, members.nodes):
            reader = roster.readers.get(node)
            if reader is None or not reader.shapes:
                self._earlier.append(node)
            elif node != roster.node:
                member = self._member(node, reader)
                if member.binding or member.unconfirmed:
                    self._unlike[node] = member

    def _member(self, node: int, reader: Reader) -> _Member:
        binding = self._codec(reader.shapes) if reader.is_binding else None
        after_rollback = self._codec(reader.previous) if reader.previous else binding
        met = self._admission.met.get(node)
        if met is None or not met.shapes or reader.since > met.life:
            return _Member(binding, after_rollback, None, None)
        started_at = self._starts.get(node, {}).get(met.life, self._now())
        self._starts[node] = {met.life: started_at}
        return _Member(binding, after_rollback, self._codec(met.shapes), started_at)

    def _codec(self, announced: bytes) -> Codec | None:
        theirs = class_schemas.announced(announced)
        if theirs == self._own:
            return None
        return Codec(class_schemas.Foreign(theirs, self._own, self._reading.defaults))

    def fitted(self, command: bytes) -> bytes:
        """The command in a form that all members read.

        Raises:
            NotApplied: There is no such form.
            Undecided: That depends on a member which is just starting.
        """
        if command[0] == clients.MARK:
            ticket = clients.decode(command)
            ticket.command = self.fitted(ticket.command)
            return clients.encode(ticket)
        codec = self._reading.defaults.for_copies
        if self._earlier:
            command = self._terse.encode(self._terse.decode(command))
            guess = Codec(class_schemas.Foreign(self._reading.observed.guess(self._own), self._own))
            if refusal := _refusal(self._earlier[0], guess, command):
                raise refusal
        elif any(record.first_defaults for record in codec.declared.records.values()):
            command = codec.encode(codec.decode(command))  # its caller knew only the current ones
        for node, member in self._unlike.items():
            self._check(node, member, command)
        return command

    def _check(self, node: int, member: _Member, command: bytes) -> None:
        refusal = _refusal(node, member.binding, command)
        if refusal and (member.started_at is not None or self._problem(node)):
            # Its new classes may be why it is down. They must not block what it could read before.
            refusal = _refusal(node, member.after_rollback, command) and refusal
        if member.started_at is not None:
            would_change = bool(refusal) != bool(_refusal(node, member.unconfirmed, command))
            # A command that would be refused loses nothing by a longer wait.
            is_hopeful = refusal and not self._problem(node)
            patience = max(self._election_timeout, _LEAST_PATIENCE if is_hopeful else 0)
            if would_change and self._now() < member.started_at + patience:
                raise Undecided
            if would_change and refusal:
                late = f"node {node} has not yet read the log with its new classes"
                raise NotApplied(f"the command was not applied, since {late}; try again later")
        if refusal:
            raise refusal

    def entry(self, batch: Batch, version: int) -> bytes:
        """The entry for a batch. Plain ones stay in format 1, so such a cluster can downgrade."""
        if self._earlier:
            batch.forms = FIRST
            return encode_batch(batch, version)
        batch.forms = SECOND
        batch.baseline = self._reading.named_forms.news or None
        if self._reading.defaults.changed:
            batch.defaults = self._readable_defaults()
        is_plain = version == UNVERSIONED and not self._own
        return encode_batch(batch, version, self._reading.format if is_plain else SECOND)

    def _readable_defaults(self) -> Encoded:
        """A changed default takes effect in `apply` once all members can hold its value."""
        readable = {}
        room = MAX_DEFAULT
        for key, data in self._reading.defaults.changed.items():
            members = self._unlike.items()
            if len(data) <= room and all(_holds(n, m.binding, key, data) for n, m in members):
                readable[key] = data
                room -= len(data)
        return readable


def _holds(node: int, codec: Codec | None, key: str, data: bytes) -> bool:
    if codec is None:
        return True
    owner, field = field_of(key)
    return field in codec.declared.fields_of(owner) and not _refusal(node, codec, data)


def _refusal(node: int, codec: Codec | None, command: bytes) -> NotApplied | None:
    try:
        if codec is not None:
            codec.decode(command)
    except Unreadable as error:
        fix = error.fix or "start it with the new code first"
        return NotApplied(f"the command was not applied, since node {node} {error}; {fix}")
    return None
