"""A start for runs: messages are lost in one direction at a time, and any node compacts.

If only its replies are lost, a follower stores, commits and compacts entries that its leader
believes it lacks. Random events rarely get there, because they seldom lose several replies in a
row while all requests arrive.
"""

from random import Random

from ionian.conformance.oracles.liveness import leader_of
from ionian.conformance.raft.actions.situations import lose_all
from ionian.conformance.raft.cluster import RaftCluster

_MAX_PHASES = 4
_ROUNDS = 4
"""Enough for a command to be committed, and for the followers to hear of that."""


def one_way_losses(c: RaftCluster, random: Random) -> None:
    """In each phase, commands arrive while all messages to one node, or from it, are lost."""
    c.stabilize()
    victim = random.choice(c.others(leader_of(c) or 0))
    incoming = [(n, victim) for n in c.others(victim)]
    outgoing = [(victim, n) for n in c.others(victim)]
    # A leader that compacts too would mostly repair the follower with a snapshot.
    compacting = [n for n in c.ids if random.random() < (0.8 if n == victim else 0.3)]
    later = random.choices([incoming, incoming, outgoing, []], k=random.randint(1, _MAX_PHASES - 1))
    for lost in (outgoing, *later):
        if leader := leader_of(c):
            c.propose_many(leader, random.choice([1, 2]))
            c.tick(leader)
        for _ in range(_ROUNDS):
            _exchange(c, lost)
        for n in compacting:
            c.compact(n)


def _exchange(c: RaftCluster, lost: list[tuple[int, int]]) -> None:
    for n in c.ids:
        c.work(n)
    for link in lost:
        lose_all(c, *link)
    c.carry(c.ids, lambda _: False)
