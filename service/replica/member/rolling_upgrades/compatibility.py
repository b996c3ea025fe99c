"""Writes each entry so that all members can read it, and refuses a command that one cannot.

Members announce their classes, and remember those of a member that is down. New classes count only
after their node has read the whole log with them, so a release that cannot start blocks nothing.
While a member starts, a command that only its old or only its new classes can read waits for the
outcome: for at most an election timeout, or up to 5 s if it would otherwise be refused. While an
upgraded member is down, the others also accept what its previous classes could read.
"""

from collections.abc import Callable
from dataclasses import dataclass

from ionian.impl.raft import Members, Raft
from ionian.service.replica.errors import NotApplied, Unreadable
from ionian.service.replica.formats import SECOND
from ionian.service.replica.machine import class_schemas, clients
from ionian.service.replica.machine.defaults import Encoded, field_of, key_of
from ionian.service.replica.machine.entries import UNVERSIONED, Batch, encode_batch
from ionian.service.replica.machine.log_format import LogFormat
from ionian.service.replica.machine.values import Codec
from ionian.service.replica.member.rolling_upgrades.default_choice import Choice, DefaultChoice
from ionian.service.replica.network.admission import Admission
from ionian.service.replica.roster import Reader, Roster
from ionian.service.replica.system.current import system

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
    So does one whose classes an old folder does not record.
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
        self._roster: Roster | None = None
        self._members: Members | None = None
        self._unlike: dict[int, _Member] = {}
        """The members whose classes differ from this node's."""
        self._starts: dict[int, dict[int, float]] = {}
        """For each member: its current incarnation, and when this node noticed that life."""
        self._announced: list[Encoded] = []
        """The other members' defaults."""
        self._choice = Choice()
        self._chosen_for: object = None
        """The defaults from which the choice was made; None if the members have changed since."""
        self._has_defaults = False

    def meet(self) -> None:
        """A peer's handshake was accepted."""
        self._roster = None

    def look(self) -> bool:
        """Check for new members and classes. Returns whether commands need `fitted`."""
        if self._admission.roster is not self._roster or self._node.members is not self._members:
            self._sort(self._admission.roster, self._node.members)
        defaults = self._reading.defaults
        if self._chosen_for != (basis := (defaults.recorded, defaults.provisional)):
            self._chosen_for = basis
            binding = [member.binding for member in self._unlike.values()]
            self._choice = self._chooser(binding).for_apply()
        return bool(self._unlike or self._choice.too_large)

    def records(self) -> Encoded:
        """The defaults that the log can record now: those of the fields that all members have.

        A member that starts has not yet announced its defaults, so the others wait for it. But
        nodes that start together must not wait for each other.
        """
        self.look()
        roster = self._admission.roster
        is_starting = roster.readers[roster.node].since <= roster.life
        classes = []
        for node, member in self._unlike.items():
            starts_too = is_starting and member.started_at is not None and not self._problem(node)
            classes += [member.unconfirmed] if starts_too else [member.binding, member.unconfirmed]
        return self._chooser(classes).to_record()

    def lacked(self) -> list[str]:
        """The keys of the changed defaults whose field some member lacks."""
        self.look()
        chooser = self._chooser([member.binding for member in self._unlike.values()])
        return list(filter(chooser.is_lacked, self._reading.defaults.changed))

    def _chooser(self, classes: list[Codec | None]) -> DefaultChoice:
        return DefaultChoice(self._reading.defaults, list(filter(None, classes)), self._announced)

    def awaits_defaults(self) -> bool:
        """Whether commands must wait until each default is provisional, or recorded and applied."""
        if self._has_defaults:
            return False
        defaults = self._reading.defaults
        unapplied = defaults.own.keys() - self._reading.named_forms.baseline.keys()
        self._has_defaults = not unapplied
        if self._has_defaults:
            return False
        is_open = unapplied <= defaults.provisional and unapplied.isdisjoint(defaults.recorded)
        return not is_open or bool(self.records())

    def _sort(self, roster: Roster, members: Members) -> None:
        self._roster, self._members = roster, members
        self._unlike = {}
        self._announced = []
        self._chosen_for = None
        for node in filter(roster.folders.__contains__, members.nodes):
            reader = roster.readers.get(node)
            if reader is not None and reader.shapes and node != roster.node:
                member = self._member(node, reader)
                self._announced.append(class_schemas.announced_defaults(reader.defaults))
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
        return class_schemas.Foreign(theirs, self._own, self._reading.defaults).codec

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
        if any(r.first_defaults or r.provisional for r in codec.declared.records.values()):
            command = codec.encode(codec.decode(command))  # its caller knew only the current ones
        for node, member in self._unlike.items():
            self._check(node, member, command)
        return command

    def check_defaults(self) -> None:
        """Raise like `fitted`, unless all members can read the defaults that `apply` would get."""
        if key := self._choice.too_large:
            large = f"the changed default of {field_of(key)} does not fit into an entry"
            raise NotApplied(f"the command was not applied, since {large}; make it smaller")
        for key, data in self._choice.with_classes.items():
            for node, member in self._unlike.items():
                classes = member.binding or self._reading.codec
                try:
                    if classes.declared.has_default(*field_of(key)):
                        self._check(node, member, data)
                except NotApplied as error:
                    need = f"it needs a default of {field_of(key)} that all members can read"
                    raise NotApplied(f"{error} ({need})") from None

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
        """The entry for a batch. A plain one keeps the log's format, as it does in 0.12.0."""
        batch.forms = SECOND
        news = self._reading.named_forms.news
        if news and (provisional := self._reading.defaults.provisional):
            news = {k: v for k, v in news.items() if key_of(*k.rsplit(".", 1)) not in provisional}
        batch.baseline = news or None
        batch.defaults, batch.droppable = self._choice.changed, tuple(self._choice.droppable)
        is_plain = version == UNVERSIONED and not self._own and not batch.defaults
        return encode_batch(batch, version, self._reading.format if is_plain else SECOND)


def _refusal(node: int, codec: Codec | None, command: bytes) -> NotApplied | None:
    try:
        if codec is not None:
            codec.decode(command)
    except Unreadable as error:
        fix = error.fix or "start it with the new code first"
        return NotApplied(f"the command was not applied, since node {node} {error}; {fix}")
    return None
