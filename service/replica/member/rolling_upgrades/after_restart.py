"""Announces a node's classes to the cluster after a start, because they may have changed.

1. It has the log record its defaults (`machine/defaults.py`).
2. It confirms its classes, so that the others refuse commands that it could not read.

Both steps constrain the other members. So both wait until the node has shown that it reads the
whole log.
"""

import logging
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from ionian.impl.host import RaftHost
from ionian.impl.raft.members import without_members
from ionian.service.replica.errors import Diverged, Outdated, Unreadable
from ionian.service.replica.machine import class_schemas, entries
from ionian.service.replica.machine.applier import Applier
from ionian.service.replica.machine.defaults import MAX_DEFAULT, Encoded, field_of, key_of
from ionian.service.replica.member.peer_health import PeerHealth
from ionian.service.replica.member.rolling_upgrades.compatibility import Readers
from ionian.service.replica.member.settings import ELECTION_TICKS
from ionian.service.replica.network.admission import Admission
from ionian.service.replica.tasks import Tasks, in_thread, logger


class Upgrade:
    """Runs both steps. `propose` returns False if it cannot propose now."""

    def __init__(
        self,
        host: RaftHost,
        applier: Applier,
        admission: Admission,
        peer_health: PeerHealth,
        readers: Readers,
        tasks: Tasks,
        propose: Callable[[bytes], bool],
        wake: Callable[[], None],
    ) -> None:
        assert host.node is not None, "the host is up"
        self.is_busy = True
        """Whether `proceed` may have work. It also has work while the applier waits."""
        self.is_confirmed = False
        self._host = host
        self._node = host.node
        self._applier = applier
        self._defaults = applier.sessions.reading.defaults
        self._admission = admission
        self._peer_health = peer_health
        self._readers = readers
        self._tasks = tasks
        self._propose = propose
        self._wake = wake
        self._leader_commit: int | None = None
        self._caught_up_at: int | None = None
        """An index that includes all that was committed before this start."""
        self._checked_index = 0
        self._reported: set[str] = set()
        """The changed defaults of which this node has warned."""
        self._has_unrecorded = False
        self._is_reading = False
        self._proposed: tuple[int, bytes] | None = None
        """The last proposal, after its term."""
        self._ticks = 0

    def tick(self) -> None:
        """A proposal may be lost, and the last member that lacks a field may be gone."""
        self._ticks += 1
        if self._ticks % ELECTION_TICKS == 0:
            self._proposed = None
        if self._node.leader is not None and not self._peer_health.problem(self._node.leader):
            self._readers.look()  # from now on, a member that has started can catch up
        self.is_busy = self.is_busy or self._has_unrecorded
        if self.is_confirmed and self._defaults.changed:
            self._report_changes(self._defaults.filled - self._reported, logging.WARNING)

    def proceed(self) -> None:
        """Take the next step."""
        if self._is_reading:
            return
        is_waiting = self._defaults.is_waiting
        if is_waiting and self._applier.lookahead.unread:
            self._is_reading = True
            self._tasks.spawn(self._read_snapshot())
            return
        index = self._caught_up_at = self._caught_up_at or self._index_if_caught_up()
        if index is None:
            return
        if self._applier.applied_index >= index and not is_waiting:
            self._confirm()
            self._record_defaults()
            self.is_busy = False
        elif is_waiting and (self.is_confirmed or self._checked_index >= index):
            self._record_defaults()
        elif is_waiting:
            self._is_reading = True
            self._tasks.spawn(self._check_entries(index))

    def lacks_defaults(self) -> bool:
        """Whether it is too early to fill in the fields that a client's command lacks."""
        return self._readers.awaits_defaults()

    def fail(self, error: BaseException) -> None:
        """The node is stopping. If it needs other code, its classes no longer constrain anyone."""
        needs_other_code = isinstance(error, Outdated | Diverged)
        if needs_other_code or not self.is_confirmed:
            self._admission.update(self._admission.roster.after_failure(needs_other_code))

    def _index_if_caught_up(self) -> int | None:
        node = self._node
        if self._leader_commit is None:
            self._leader_commit = 0 if node.leader == node.id else self._peer_health.leader_commit()
        index = self._host.applied_index
        if self._leader_commit is None or index < self._leader_commit:
            return None
        # A new leader knows what is committed only once it has committed an entry itself.
        if index < node.status().first_index - 1:  # a snapshot is about to replace it
            return None
        return index if self._host.disk.storage.term(index) == node.current_term else None

    def _confirm(self) -> None:
        if not self.is_confirmed:
            self.is_confirmed = True
            defaults = class_schemas.announce_defaults(self._defaults.own)
            self._admission.update(self._admission.roster.confirmed(defaults))
            self._warn_of_earlier_changes()
            used = {*self._defaults.filled, *self._readers.lacked()}
            self._report_changes(used, logging.WARNING)
            self._report_changes(self._defaults.changed.keys() - used, logging.INFO)

    def _report_changes(self, keys: set[str], level: int) -> None:
        """Say which value old data gets. The record may come from a release that was withdrawn."""
        defaults = self._defaults
        for key in sorted(keys.intersection(defaults.changed)):
            with suppress(Unreadable):  # no value can get it, so none has
                own = defaults.for_copies.decode(defaults.own[key])
                first = defaults.for_copies.decode(defaults.recorded[key])
                differs = f"the default of {field_of(key)} is {own!a:.200} here"
                old = f"old data without that field gets {first!a:.200}, which the log has recorded"
                fix = "if that is wrong, correct the data with a command"
                logger.log(level, "node %d: %s, but %s; %s", self._node.id, differs, old, fix)
            if level == logging.WARNING:
                self._reported.add(key)

    def _warn_of_earlier_changes(self) -> None:
        """A log of 0.4.0 records no defaults, and no node knows what other snapshots hold."""
        if len(self._node.members.nodes) == 1:
            return
        for name in self._applier.sessions.reading.named_forms.changed_before_record():
            if key_of(*name.rsplit(".", 1)) in self._defaults.filled:
                cause = f"the default of {name} changed before Ionian recorded defaults"
                risk = "values that are older than that field may differ between the nodes"
                logger.warning("node %d: %s, so %s; compare them", self._node.id, cause, risk)

    def _record_defaults(self) -> None:
        defaults = self._defaults
        unrecorded = defaults.unrecorded()
        self._has_unrecorded = bool(unrecorded)
        if defaults.is_waiting:  # a node that lacks a field has no say in its default
            defaults.assume(defaults.guesses.keys() - defaults.own.keys())
        records: Encoded = {}
        if unrecorded:
            records = self._readers.records()
            if not defaults.provisional.union(records).issuperset(unrecorded):
                defaults.make_provisional([key for key in unrecorded if key not in records])
                self._wake()
        elif defaults.is_waiting:
            defaults.assume(unrecorded)
        if not records:
            return
        entry = entries.with_defaults(_first_part(records))
        proposal = (self._node.current_term, entry)
        if proposal != self._proposed and self._propose(entry):
            self._proposed = proposal

    async def _read_snapshot(self) -> None:
        lookahead = self._applier.lookahead
        if lookahead.unread:
            snapshot = lookahead.unread[0]
            lookahead.pass_snapshot(snapshot, await in_thread(snapshot.read_baseline))
        self._is_reading = False

    async def _check_entries(self, last: int) -> None:
        """The node cannot apply them yet, but it can find out whether it could read them."""
        index = self._applier.applied_index + 1
        while (index := max(index, self._node.status().first_index)) <= last:
            run = self._node.entries(index, last)
            unapplied = map(without_members, run.commands)
            await in_thread(partial(self._applier.sessions.check, index, unapplied))
            index = run.last_index + 1
        self._checked_index = last
        self._is_reading = False


def _first_part(defaults: Encoded) -> Encoded:
    """As many defaults as fit into one entry."""
    part = {}
    room = MAX_DEFAULT
    for key, data in defaults.items():
        if room > 0:
            part[key] = data
            room -= len(key) + len(data)
    return part
