"""The liveness check for a cluster with roles: each proposer and each learner learns the value.

A client is served once either machine of its node knows the value, and a node that only learns has
no client. So this check reads each machine itself.
"""

from ionian.conformance.oracles.checks import liveness
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.long_wait import longest_wait
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.impl.paxos import Phase

_ALL_LEARN = liveness(
    "all-learn", "If no message is lost, each proposer and each learner learns the chosen value."
)
_EXTRA_BALLOTS = 100
"""One would do, but a correct acceptor may leave some of its messages out."""


def demand_learning(c: ScriptedCluster) -> None:
    """Raises Stuck. The acceptors that are up must be a quorum."""
    config = c.hosts[c.ids[0]].config
    first = config.proposers[0]
    c.restart(first)  # all proposers may be down
    up = [n for n in c.ids if c.hosts[n].node is not None]
    for n in up:
        if c.hosts[n].node.proposer.phase is not Phase.IDLE:
            _wait_for_proposer(c, n, up)
    for n in up:
        if n in config.learners:
            _wait_for_learner(c, n, first, up)


def _wait_for_proposer(c: ScriptedCluster, n: int, up: list[int]) -> None:
    """Only its own clock ticks, so no other proposer starts a ballot."""
    ticks = longest_wait(c)
    for _ in range(ticks):
        c.talk(up, rounds=5)
        if c.hosts[n].node.proposer.chosen is not None:
            return
        c.tick(n)
    raise _stuck(c, f"the proposer of n{n} knows no chosen value after {ticks:,} ticks")


def _wait_for_learner(c: ScriptedCluster, n: int, proposer: int, up: list[int]) -> None:
    """A learner that has missed the votes needs a further ballot, because it cannot ask."""
    for _ in range(_EXTRA_BALLOTS):
        if c.hosts[n].node.learner.chosen is not None:
            return
        c.reboot(proposer)
        c.propose(proposer)
        _wait_for_proposer(c, proposer, up)
    raise _stuck(c, f"the learner of n{n} knows no value, though {_EXTRA_BALLOTS} ballots chose it")


def _stuck(c: ScriptedCluster, wait: str) -> Stuck:
    stuck = Stuck(wait, c.subject().describe())
    stuck.rule = _ALL_LEARN
    return stuck
