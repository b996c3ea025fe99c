"""Permanent faults, and which of them a cluster must tolerate."""

from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import combinations
from random import Random

from ionian.impl.raft import Members

type Link = tuple[int, int]
"""A sender and a receiver."""
type IsQuorum = Callable[[frozenset[int]], bool]


@dataclass(frozen=True)
class LivenessGuarantee:
    """The liveness that a cluster's protocol and options guarantee. Times are in ticks."""

    election_ticks: int
    patience: int
    """The bound on each operation."""
    bears_cuts: bool = True
    """Whether any links around a connected quorum may be cut.

    This needs PreVote and CheckQuorum, or equivalents. Without PreVote, a node that hears no leader
    disrupts every term. Without CheckQuorum, a leader that hears nobody keeps its followers.
    """
    is_punctual: bool = True
    """Whether heartbeats always arrive before a timeout. If not, leaders need not be stable."""
    forwards: bool = True
    """Whether a follower accepts commands."""
    reads: bool = True
    reads_by_quorum: bool = False
    """Whether a node that reads asks a quorum itself, so that it must reach one."""
    transfers: bool = False
    changes: bool = False
    single_changes: bool = False
    """Whether a change can only add or remove one voter."""
    is_timely: bool = False
    """Whether an election takes less than a tick. Without an outage, no retry is then needed."""


@dataclass(frozen=True)
class Outage:
    """The nodes that are down, and the links that lose all messages."""

    down: frozenset[int] = frozenset()
    cuts: frozenset[Link] = frozenset()

    def carries(self, sender: int, receiver: int) -> bool:
        """Whether a message arrives."""
        are_up = sender not in self.down and receiver not in self.down
        return are_up and (sender, receiver) not in self.cuts

    def partners(self, n: int, nodes: Iterable[int]) -> frozenset[int]:
        """The nodes that hear a node and are heard by it, with that node itself."""
        return frozenset(m for m in nodes if self.carries(n, m) and self.carries(m, n))

    def connected_quorum(self, nodes: Sequence[int], is_quorum: IsQuorum) -> frozenset[int]:
        """The largest quorum whose nodes can all talk to each other; empty if there is none."""
        partners = {n: self.partners(n, nodes) for n in nodes if n not in self.down}
        for size in range(len(partners), 0, -1):
            for group in map(frozenset, combinations(partners, size)):
                if all(group <= partners[n] for n in group) and is_quorum(group):
                    return group
        return frozenset()

    def is_clean_around(self, quorum: frozenset[int], nodes: Sequence[int]) -> bool:
        """Whether no message passes between a quorum and the other nodes."""
        others = [n for n in nodes if n not in quorum]
        return not any(self.carries(a, b) or self.carries(b, a) for a in quorum for b in others)


def is_guaranteed(
    outage: Outage, promise: LivenessGuarantee, nodes: Sequence[int], is_quorum: IsQuorum
) -> bool:
    """Whether clients must be served during an outage."""
    quorum = outage.connected_quorum(nodes, is_quorum)
    if not quorum:
        return False
    if promise.bears_cuts or outage.is_clean_around(quorum, nodes):
        return True
    # With one cut link, elections stop once a third node leads. But any leader needs a quorum.
    up = [n for n in nodes if n not in outage.down]
    has_quorums = all(is_quorum(outage.partners(n, up)) for n in up)
    return len(outage.cuts) == 1 and has_quorums and not promise.changes


def within_guarantee(
    outage: Outage, promise: LivenessGuarantee, nodes: Sequence[int], is_quorum: IsQuorum
) -> Outage:
    """The outage, repaired just enough that clients must be served."""
    while outage != Outage() and not is_guaranteed(outage, promise, nodes, is_quorum):
        if outage.cuts:
            outage = replace(outage, cuts=outage.cuts - {max(outage.cuts)})
        else:
            outage = replace(outage, down=outage.down - {max(outage.down)})
    return outage


def draw_outage(
    random: Random, nodes: Sequence[int], leader: int | None, is_quorum: IsQuorum
) -> Outage:
    """Leave a quorum connected, and break each other node in some way."""
    order = random.sample(nodes, len(nodes))
    if random.random() < 0.6:
        order.sort(key=lambda n: n != leader)
    quorum = frozenset(nodes)
    for n in order:
        # A node that is in no quorum yet is spared more often, so that it can be added.
        if is_quorum(quorum - {n}) and random.random() < (0.9 if n == order[0] else 0.6):
            quorum -= {n}
    down: set[int] = set()
    cuts: set[Link] = set()
    for n in sorted({*nodes} - quorum):
        deaf = [(m, n) for m in nodes if m != n]
        mute = [(n, m) for m in nodes if m != n]
        peer = random.choice([m for m in (*nodes, leader) if m is not None and m != n])
        some = [link for link in deaf + mute if random.random() < 0.4]
        if random.random() < 0.3:
            down.add(n)
        else:
            cuts.update(random.choice([deaf, mute, deaf + mute, [(n, peer), (peer, n)], some]))
    return Outage(frozenset(down), frozenset(link for link in cuts if down.isdisjoint(link)))


def decides(members: Members, nodes: Collection[int]) -> bool:
    """Whether some nodes are a quorum. This avoids the quorum code under test."""
    return _is_majority(nodes, members.voters) and _is_majority(nodes, members.old_voters)


def _is_majority(nodes: Collection[int], group: Collection[int]) -> bool:
    return not group or 2 * len({*group}.intersection(nodes)) > len(group)
