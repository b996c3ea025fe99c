"""Situations for Rafts that are not Ionian's own.

Nobody can make their batches small, so these take many entries.
"""

from collections.abc import Sequence

from ionian.conformance.own_raft.cluster import OwnRaftCluster
from ionian.conformance.scenarios.random_runs import situations

_MANY = 12
"""More entries than fit into one message of small implementations."""
_SOME = 4


def lead(c: OwnRaftCluster, leader: int, group: Sequence[int]) -> None:
    """Time passes for a leader, and a group hears from it."""
    for _ in range(_SOME):
        c.tick(leader)
        c.talk(group, 2)


def _depose(c: OwnRaftCluster, leader: int, group: list[int]) -> None:
    """A leader restarts. In a run without crashes, enough others can elect a new one."""
    c.reboot(leader)
    others = [n for n in group if n != leader]
    if c.role(leader) == "leader" and 2 * len(others) > len(c.hosts):
        lead(c, c.elect_among(others), group)


def many_refusals_at_once(c: OwnRaftCluster, leader: int, other: int) -> None:
    """A leader is cut off and appends many entries.

    Later its refusals arrive together, so the next AppendEntries covers only entries before these.
    """
    majority = c.others(leader)
    c.propose_many(leader, _MANY)
    lead(c, leader, c.ids)
    c.propose_many(leader, _MANY)
    for _ in range(2):  # the second leader does not know where the logs diverge
        successor = c.elect_among(majority, other)
        c.propose_many(successor, _MANY)
        lead(c, successor, majority)
        _depose(c, successor, majority)
    successor = c.elect_among(majority, other)
    c.propose(successor)
    lead(c, successor, majority)
    for n in majority:
        c.cut(n, leader)
        c.connect(leader)
    for _ in range(3 * _MANY):
        c.tick(successor)
        c.talk(majority, 1)
    for _ in range(2):
        c.deliver_all(successor, leader)
        c.deliver_all(leader, successor)
        c.tick(successor)
    c.deliver_all(successor, leader)


def acknowledgement_of_replaced_entries(c: OwnRaftCluster, leader: int, other: int) -> None:
    """Another node has acknowledged entries that were then replaced.

    The answer arrives when the leader leads again. It takes five nodes.
    """
    c.propose_many(leader, _SOME)
    c.tick(leader)
    c.deliver_all(leader, other)
    majority = c.others(leader, other)
    if len(majority) < 3:
        return
    successor = c.elect_among(majority)
    c.propose(successor)
    lead(c, successor, majority)
    lead(c, successor, [successor, leader])
    c.reboot(successor)
    c.elect_among(c.others(other), leader)
    c.propose_many(leader, 2 * _SOME)
    lead(c, leader, [leader, successor])
    c.deliver_all(other, leader)


def votes_just_after_their_election(c: OwnRaftCluster, _: int, other: int) -> None:
    """A candidate's votes arrive as soon as it has begun its next election.

    Its calls have not timed out yet.
    """
    c.calm(2)
    _campaign(c, other)
    for n in c.others(other):
        c.deliver_all(other, n)
        c.tick(n)
    _campaign(c, other)
    for n in c.others(other):
        c.deliver_all(n, other)


def _campaign(c: OwnRaftCluster, n: int) -> None:
    node = c.hosts[n].node
    if node is not None:
        term = node.current_term
        c.tick_until(n, lambda: node.current_term != term)


_IMPOSSIBLE = (
    situations.read_kept_over_a_loss_of_leadership,
    situations.overlapping_reads,
    situations.crash_within_a_write,
    situations.slow_disk_at_the_leader,
)
"""A user's node gets no reads, and each of its events ends with its write."""
_OF_LOGS = [situation for situation in situations.SITUATIONS if situation not in _IMPOSSIBLE]

SITUATIONS = (
    *_OF_LOGS,
    many_refusals_at_once,
    acknowledgement_of_replaced_entries,
    votes_just_after_their_election,
)
"""All situations of a user's Raft."""
