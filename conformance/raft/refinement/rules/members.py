"""Which configuration a node must use, apply and put into a snapshot."""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import (
    promise,
    safety,
)
from ionian.conformance.oracles.describe import describe_members
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.raft.refinement.mapping import View, members_of
from ionian.impl.host import RaftHost, events
from ionian.impl.raft import Entries, Members, members_in
from ionian.impl.raft.messages import ReadReply

_LATEST = safety(
    "latest-configuration",
    "A node uses the latest configuration in its log, committed or not (Raft, section 6).",
)
_APPLIED = safety(
    "snapshot-configuration",
    "A snapshot includes the configuration as of its last entry (Raft, section 7).",
)
_JOINT = safety(
    "joint-majority",
    "A joint configuration needs a majority of the present voters, too (Raft, section 6).",
)
_REMOVAL = safety(
    "committed-removal", "A member is removed only by a committed configuration (Raft, section 6)."
)
_CATCH_UP = promise(
    "catch-up", "A new node catches up before it votes (dissertation, section 4.2.1)."
)


def votes_in(members: Members, n: int) -> bool:
    """Whether a node counts for a quorum."""
    return n in members.voters or n in members.old_voters


def may_campaign_in(members: Members, n: int) -> bool:
    """Whether a node counts for a quorum, or may in the next configuration."""
    return votes_in(members, n) or n in members.next_voters


@dataclass(frozen=True)
class Change:
    """An entry with a configuration."""

    index: int
    members: Members
    before: Members
    earlier_nodes: frozenset[int] = frozenset()
    """The nodes of all earlier configurations in its log."""

    @cached_property
    def nodes(self) -> frozenset[int]:
        """The nodes of this configuration."""
        return frozenset(self.members.nodes)

    @property
    def all_nodes_so_far(self) -> frozenset[int]:
        """The nodes of this configuration, and of the earlier ones."""
        return self.nodes | self.earlier_nodes


class Changes:
    """The last change up to each entry of a run. Unlike the spec, it knows unwritten entries."""

    def __init__(self, hosts: Mapping[int, RaftHost], promises: Promises) -> None:
        self._hosts = hosts
        self._promises = promises
        first = Members(next(iter(hosts.values())).config.voters)
        self._first = Change(0, first, first)
        self._changes: dict[tuple[int, int], Change] = {}

    def up_to(self, term: int, index: int) -> Change:
        """The last change in a log that ends with this entry."""
        return self._changes.get((term, index), self._first)

    def append(self, n: int, before: View, entries: Entries) -> None:
        """Follow a leader that appends entries."""
        change = self.up_to(before.last_term, before.last_index)
        for index, entry in enumerate(entries, entries.first_index):
            members = members_in(entry.command)
            if members is not None:
                self._check_change(n, change, members)
                change = Change(index, members, change.members, change.all_nodes_so_far)
            self._changes[entry.term, index] = change

    def check_used(self, n: int, latest: Members) -> None:
        """Raise WrongEvent if a node uses another configuration."""
        used = members_of(self._hosts[n])
        if used != latest:
            raise _mismatch(f"n{n} uses", used, latest, _LATEST)

    def check_applied(self, n: int) -> None:
        """Raise WrongEvent if a host's applied or saved configuration differs from its log's."""
        host = self._hosts[n]
        storage = host.disk.storage
        right = self.up_to(storage.term(host.applied_index), host.applied_index).members
        if host.applied_members != right:
            raise _mismatch(f"n{n} has applied", host.applied_members, right, "")
        snapshot = storage.snapshot()
        if snapshot is None:
            return
        saved = snapshot.members or self._first.members
        right = self.up_to(snapshot.last_term, snapshot.last_index).members
        if saved != right:
            raise _mismatch(f"n{n}'s snapshot has", saved, right, _APPLIED)

    def check_removal(self, m: ReadReply, commit_index: int) -> None:
        """Raise WrongEvent if a node is told of a removal that is not committed."""
        members = self.up_to(m.term, m.read_index).members
        if m.read_index > commit_index or m.receiver in members.nodes:
            wrong = (
                f"n{m.sender} tells n{m.receiver} that it is not a member at entry {m.read_index}"
            )
            raise WrongEvent(f"{wrong}, but that is not committed", _REMOVAL)

    def _check_change(self, n: int, last: Change, new: Members) -> None:
        """Check what the spec cannot: it computes the old voters, and has no learners."""
        if new.old_voters and {*new.old_voters} != {*last.members.voters}:
            raise _mismatch(f"n{n} appends", new, last.members, _JOINT)
        for voter in sorted({*new.voters} - {n, *last.members.voters}):
            held = self._hosts[voter].disk.storage.last_index()
            if held < last.index - 1 or voter not in last.members.nodes:
                wrong = f"n{n} makes n{voter} a voter, but n{voter} has not caught up as a learner"
                self._promises.fail(wrong, _CATCH_UP)


def _mismatch(claim: str, found: Members, right: Members, rule: str) -> WrongEvent:
    wrong = f"{claim} {describe_members(found)}, but its log has {describe_members(right)}"
    return WrongEvent(wrong, rule, variable="members" if rule in (_LATEST, _JOINT) else "")


def repeats(request: events.Event, members: Members) -> bool:
    """Whether a request is for the change whose new voters are catching up."""
    if type(request) is not events.ChangeMembers:
        return False
    has_same_voters = {*request.voters} == {*members.next_voters}
    return has_same_voters and {*request.learners} == {*members.learners}
