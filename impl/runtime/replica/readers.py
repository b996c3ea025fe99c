"""Writes each entry so that all members can read it, and refuses a command that one cannot."""

from __future__ import annotations

from ionian.impl.raft import Members, Raft
from ionian.impl.runtime.errors import NotApplied, Unreadable
from ionian.impl.runtime.formats import FIRST, SECOND
from ionian.impl.runtime.machine import clients, shapes
from ionian.impl.runtime.machine.entries import UNVERSIONED, Batch, encode_batch
from ionian.impl.runtime.machine.reading import Reading
from ionian.impl.runtime.machine.values import Codec
from ionian.impl.runtime.network.admission import Admission
from ionian.impl.runtime.roster import Roster


class Readers:
    """The other members, each as it was when it last ran.

    One that has never started counts as equal to this node: a first majority must be able to work.
    """

    def __init__(self, node: Raft, admission: Admission, reading: Reading) -> None:
        self._node = node
        self._admission = admission
        self._reading = reading
        self._own = shapes.announced(admission.roster.readers[node.id].shapes)
        self._terse = Codec(reading.codec.declared, is_terse=True)
        self._roster: Roster | None = None
        self._members: Members | None = None
        self._unlike: dict[int, Codec] = {}
        """Those with other classes."""
        self._earlier: list[int] = []
        """Those that may run a release without format 2."""

    def look(self) -> bool:
        """Notice new members and classes. Returns whether commands need `fitted`."""
        if self._admission.roster is not self._roster or self._node.members is not self._members:
            self._sort(self._admission.roster, self._node.members)
        if self._earlier and self._reading.format == SECOND:
            self._earlier = []  # they stop in any case
        return bool(self._own and (self._unlike or self._earlier))

    def _sort(self, roster: Roster, members: Members) -> None:
        self._roster, self._members = roster, members
        self._unlike, self._earlier = {}, []
        for node in filter(roster.folders.__contains__, members.nodes):
            reader = roster.readers.get(node)
            if reader is None or not reader.shapes:
                self._earlier.append(node)
            elif (theirs := shapes.announced(reader.shapes)) != self._own:
                self._unlike[node] = Codec(shapes.Foreign(theirs, self._own))

    def fitted(self, command: bytes) -> bytes:
        """The command in a form that all members read. Raises NotApplied if there is none."""
        if command[0] == clients.MARK:
            ticket = clients.decode(command)
            ticket.command = self.fitted(ticket.command)
            return clients.encode(ticket)
        if self._earlier:
            command = self._terse.encode(self._terse.decode(command))
            guess = self._reading.observed.guess(self._own)
            _check(self._earlier[0], Codec(shapes.Foreign(guess, self._own)), command)
        for node, codec in self._unlike.items():
            _check(node, codec, command)
        return command

    def entry(self, batch: Batch, version: int) -> bytes:
        """The entry for a batch. Plain ones stay in format 1, so such a cluster can go back."""
        if self._earlier:
            batch.forms = FIRST
            return encode_batch(batch, version)
        batch.forms = SECOND
        batch.baseline = self._reading.named_forms.news or None
        is_plain = version == UNVERSIONED and not self._own
        return encode_batch(batch, version, self._reading.format if is_plain else SECOND)


def _check(node: int, codec: Codec, command: bytes) -> None:
    try:
        codec.decode(command)
    except Unreadable as error:
        fix = error.fix or "start it with the new code first"
        raise NotApplied(f"the command was not applied, since node {node} {error}; {fix}") from None
