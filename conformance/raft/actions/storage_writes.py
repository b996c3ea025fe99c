"""Situations with the writes that a storage most often gets wrong. `cluster_runs` favours them."""

from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.random_runs.situations import replace_leader

_LONGER = 8
"""More entries than the next leader commits."""


def entries_replace_a_longer_log(c: RaftCluster, leader: int, other: int) -> None:
    """A leader alone holds many entries. Its successor replaces them with fewer."""
    _leave_behind(c, leader, other)
    c.pass_time(c.ids, 3)


def snapshot_replaces_a_longer_log(c: RaftCluster, leader: int, other: int) -> None:
    """A leader alone holds many entries. Its successor's snapshot ends before the last of them."""
    _leave_behind(c, leader, other)
    c.call([("compact", n) for n in c.others(leader)])
    c.pass_time(c.ids, 3)


def _leave_behind(c: RaftCluster, leader: int, other: int) -> None:
    c.propose_batch(leader, _LONGER)
    c.work(leader)
    replace_leader(c, leader, other)
    c.isolate(leader)


def vote_in_a_known_term(c: RaftCluster, leader: int, other: int) -> None:
    """A node writes a term without a vote, and later a vote in that term."""
    c.replicate(leader, c.others(other))
    c.isolate(other)
    for n in c.ids:
        c.reboot(n)
    for candidate in (other, leader):
        c.campaign(candidate)
    # The voters learn the term as they refuse `other` for its short log. Then they elect `leader`.
    turns = [other, leader]
    if c.role(leader) == "pre-candidate":
        # A pre-vote changes no voter's term. So `leader` wins both of its rounds first, and `other`
        # learns the term from the refusals, before the request of `leader` reaches it.
        turns = [leader, leader, other]
    for candidate in turns:
        c.round_trip(candidate, *c.others(leader, other))
    c.calm(3)


STORAGE_WRITES = (
    entries_replace_a_longer_log,
    snapshot_replaces_a_longer_log,
    vote_in_a_known_term,
)
