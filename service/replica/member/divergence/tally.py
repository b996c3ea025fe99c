"""Counts which nodes have this node's results. Its spec is `spec/raft_family/comparison.py`.

Each node reports its running digests to all members. An index is *confirmed* here once a majority
of the voters has the same digest there as this node, or once a node with the same digest says that
it is confirmed. A node stops when it differs from a confirmed digest, or from so many voters that
it cannot be in a majority. Until then, a voter that differs is a *rival*: more voters must report.

After a start from an old snapshot, some voters cannot be compared, because their digests have
another origin. They *abstain*. While there is no rival, they count for this node, since the cluster
must continue. What depends on them is `trusted`, but it is never reported as confirmed.

A node that repeats what a majority has once overruled *appeals*. It confirms nothing, and does not
vote for others, until a majority has its digest without counting the node itself.

A quarantined node reports no digests (`spec/raft_family/quarantine.py`). If the other voters that
run are a majority only with it, calls may see what all of those have: that is *unopposed*. It stays
out of snapshots, since a snapshot would overrule a correct voter that is down now.

A node that waits for a snapshot reports none either (`spec/raft_family/snapshot_wait.py`). But it
would wait for that voter to return, so with its help, what all running voters have is trusted.
"""

from bisect import bisect_left
from collections.abc import Collection, Iterable
from dataclasses import dataclass

from ionian.impl.raft.quorum import Voters
from ionian.service.replica.machine.digests import Digests, Mark
from ionian.service.replica.network.frames import Appeal, Report

_MAX_AHEAD = 1 << 16
"""How many digests of one peer wait for this node to apply their entries."""
NO_ORIGIN = 2**63 - 1
"""The origin in a quarantined node's reports. No node adopts it or compares digests with it."""


@dataclass(frozen=True)
class Difference:
    """Where this node's digests diverge from those of some peers."""

    peers: tuple[int, ...]
    index: int
    is_exact: bool
    """Whether `index` is exact. If not, one side lacks earlier digests, which may differ too."""
    majority: Mark | None = None
    """The digest of a majority, if one is known."""


@dataclass
class _PeerReports:
    """What a peer has reported since it last started, restored a snapshot or changed its origin."""

    report: Report
    digests: Digests
    matched: int = -1
    """The highest index at which it is known to have this node's digest."""
    differs_at: int | None = None


class Tally:
    """The view of one node. It does no I/O."""

    def __init__(self, node: int, own: Digests) -> None:
        self._id = node
        self._witnesses: dict[int, _PeerReports] = {}
        self._waiting: set[int] = set()
        self.begin(own)

    def begin(self, own: Digests) -> None:
        """The object has the state of a snapshot. Only confirmed states get into snapshots."""
        self.own = own
        self.start = self.confirmed = self.trusted = self.unopposed = own.first_index
        self.appeal: int | None = None
        """The index of the verdict, while this node appeals."""
        self.dispute: Difference | None = None
        """The difference from the rivals, while there are any."""
        self._compare_anew()

    def rejoin(self, mark: Mark) -> None:
        """Continue from the digest of a peer whose state has proved equal to this node's."""
        self.own.adopt(mark)
        self.own.lineage = object()
        self.start = self.own.last.index  # so the peers forget the former digests
        self.appeal = self.dispute = None
        self._compare_anew()

    def _compare_anew(self) -> None:
        for witness in self._witnesses.values():
            witness.matched = -1
            witness.differs_at = None

    def meet(self, peer: int) -> None:
        """A peer has started, perhaps with other code. Discard its earlier reports."""
        self._witnesses.pop(peer, None)

    def note_wait(self, peer: int, *, is_waiting: bool) -> None:
        """A peer has said whether it waits for a snapshot."""
        self._waiting = self._waiting | {peer} if is_waiting else self._waiting - {peer}

    def defer(self, peer: int) -> None:
        """If several peers overrule this node, name another one next."""
        self._witnesses[peer] = self._witnesses.pop(peer)

    def hear(self, peer: int, report: Report) -> None:
        """Handle a report from the peer's current incarnation."""
        witness = self._witnesses.get(peer)
        run = Digests(report.origin, report.first_index, report.digests)
        if witness is None or not _continues(witness.report, report):
            self._witnesses[peer] = _PeerReports(report, run)
            return
        witness.report = report
        known = witness.digests
        next_index = known.last.index + 1
        if run.first_index <= next_index and len(known) < _MAX_AHEAD:
            known.extend(report.digests[next_index - run.first_index :])
        elif known.last.index <= self.own.last.index:
            # Not earlier: a node that always lags would never reach the digests that it keeps.
            witness.digests = run

    def count(self, voters: Voters, down: Collection[int] = ()) -> Difference | None:
        """Recount the votes. Returns the reason if this node must stop."""
        if self.dispute is None and self.appeal is None:
            self._adopt_earliest_origin()
        for witness in self._witnesses.values():
            self._compare(witness)
        # This comes before the votes. Otherwise two nodes that replay the log with other code could
        # outvote the last node that still has what was acknowledged.
        if overruled := self._overruled():
            return overruled
        if self.appeal is not None and not self._is_upheld(self.appeal, voters):
            self.dispute = self._dispute(voters, self.confirmed)
            is_hopeless = self.dispute is not None and _are_too_many(self.dispute.peers, voters)
            return self.dispute if is_hopeless else None
        self.appeal = None
        reached = dict.fromkeys(voters.nodes, -1)
        for peer, witness in self._witnesses.items():
            reached[peer] = -1 if type(witness.report) is Appeal else witness.matched
            self.confirmed = max(self.confirmed, min(witness.matched, witness.report.confirmed))
        reached[self._id] = self.own.last.index
        by_majority = voters.reached_by_quorum(reached)
        self.confirmed = self.trusted = max(self.confirmed, by_majority)
        self.dispute = self._dispute(voters, by_majority)
        if self.dispute is not None:
            return self.dispute if _are_too_many(self.dispute.peers, voters) else None
        quarantined = {peer for peer, w in self._witnesses.items() if w.report.origin == NO_ORIGIN}
        if abstaining := self._abstaining() - quarantined:
            reached |= dict.fromkeys(abstaining, self.own.last.index)
            self.trusted = max(self.confirmed, voters.reached_by_quorum(reached))
        if quarantined:
            self._count_without(quarantined, reached, voters, down)
        return None

    def _count_without(
        self, quarantined: set[int], reached: dict[int, int], voters: Voters, down: Collection[int]
    ) -> None:
        others = set(voters.nodes) - quarantined
        running = others.difference(down)
        by_all = min(reached[node] for node in running | {self._id})
        if voters.is_quorum(running | quarantined):
            self.unopposed = max(self.unopposed, by_all)
        waiting = quarantined & self._waiting
        # With two voters, for example, nobody is left who could be overruled.
        if running == others or (waiting and voters.is_quorum(running | waiting)):
            self.trusted = max(self.trusted, by_all)

    def is_undisputed(self, index: int) -> bool:
        """Whether a snapshot at this index has a trusted digest, and this node has no rival."""
        return self.start <= index <= self.trusted and self.dispute is None

    def has_other_results(self, voters: Voters) -> bool:
        """Whether a voter's digests differ, and nothing later is trusted.

        Unlike `dispute`, this covers the digest of a snapshot from the quarantine.
        """
        indexes = [w.differs_at for peer, w in self._witnesses.items() if peer in voters.nodes]
        return any(index is not None and index >= self.trusted for index in indexes)

    def is_contested(self, members: Collection[int], after: int) -> bool:
        """Whether a member has had other results since an index."""
        indexes = [w.differs_at for peer, w in self._witnesses.items() if peer in members]
        return any(index is not None and index > after for index in indexes)

    def can_hear_appeal(self, voters: Voters) -> bool:
        """Whether enough voters have reported since this node's start."""
        return self._are_enough(self._witnesses.keys() - self._abstaining(), voters)

    def _is_upheld(self, index: int, voters: Voters) -> bool:
        agreeing = {peer: w for peer, w in self._witnesses.items() if w.matched >= index}
        is_confirmed = any(witness.report.confirmed >= index for witness in agreeing.values())
        return is_confirmed or self._are_enough(set(agreeing), voters)

    def _are_enough(self, peers: set[int], voters: Voters) -> bool:
        are_all = bool(peers) and peers >= set(voters.nodes) - {self._id}  # as with two voters
        return are_all or voters.is_quorum(peers)

    def _abstaining(self) -> set[int]:
        origin = self.own.last.origin
        return {peer for peer, w in self._witnesses.items() if w.report.origin != origin}

    def _adopt_earliest_origin(self) -> None:
        for witness in self._witnesses.values():
            # The digest of a node with a rival may include a wrong result. Adopting it would hide
            # that.
            if witness.report.origin >= self.own.last.origin or witness.report.has_rival:
                continue
            # From the first shared index on, all is compared.
            shared = self.own.shared_with(witness.digests)
            if shared and (mark := witness.digests.at(shared[0])):
                self.own.adopt(mark)

    def _compare(self, witness: _PeerReports) -> None:
        theirs = witness.digests
        shared = self.own.shared_with(theirs)
        if not shared or theirs.last.origin != self.own.last.origin:
            return

        def differs(index: int) -> bool:
            return theirs.at(index) != self.own.at(index)

        if not differs(shared[-1]):
            witness.matched = max(witness.matched, shared[-1])
            theirs.forget_before(witness.matched)
        elif witness.differs_at is None:
            witness.differs_at = shared[bisect_left(shared, True, key=differs)]
            if witness.differs_at > shared[0]:
                witness.matched = witness.differs_at - 1

    def _overruled(self) -> Difference | None:
        for peer, witness in self._witnesses.items():
            index = witness.differs_at
            if index is not None and self.confirmed < index <= witness.report.confirmed:
                is_exact = witness.matched == index - 1
                return Difference((peer,), index, is_exact, witness.digests.at(index))
        return None

    def _dispute(self, voters: Voters, by_majority: int) -> Difference | None:
        rivals: dict[int, int] = {}
        for peer, witness in self._witnesses.items():
            index = witness.differs_at
            if index is None or index <= by_majority or peer not in voters.nodes:
                continue
            # A peer that is overruled has stopped, or soon will. It may come back with fixed code.
            if not witness.report.confirmed < index <= self.confirmed:
                rivals[peer] = index
        if not rivals:
            return None
        index = _decisive_index(rivals, voters)
        peers = tuple(sorted(peer for peer in rivals if rivals[peer] <= index))
        is_exact = any(self._witnesses[peer].matched == index - 1 for peer in peers)
        return Difference(peers, index, is_exact, self._majority_at(index, voters))

    def _majority_at(self, index: int, voters: Voters) -> Mark | None:
        marks = {peer: witness.digests.at(index) for peer, witness in self._witnesses.items()}
        for mark in set(marks.values()) - {None}:
            if voters.is_quorum([peer for peer in marks if marks[peer] == mark]):
                return mark
        return None


def _decisive_index(rivals: dict[int, int], voters: Voters) -> int:
    """The index at which too many voters differ, or else the last difference.

    An earlier difference may be the fault of the other side.
    """
    for index in sorted(rivals.values()):
        if _are_too_many([peer for peer in rivals if rivals[peer] <= index], voters):
            return index
    return max(rivals.values())


def _are_too_many(rivals: Iterable[int], voters: Voters) -> bool:
    return not voters.is_quorum(set(voters.nodes) - set(rivals))


def _continues(earlier: Report, report: Report) -> bool:
    return (earlier.start, earlier.origin) == (report.start, report.origin)
