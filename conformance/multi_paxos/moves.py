"""The moves that scripted runs of Multi-Paxos share."""

from __future__ import annotations

from ionian.conformance.multi_paxos.cluster import MultiPaxosCluster
from ionian.conformance.scenarios.contract import demand
from ionian.conformance.scenarios.random_runs.situations import tell

MOST_TICKS = 100
"""A correct node becomes candidate after a few ticks, and needs at most two elections."""


def ask(c: MultiPaxosCluster, n: int, other: int) -> None:
    """A node's messages reach another node, and its replies arrive."""
    tell(c, n, other)
    tell(c, other, n)


def lead(c: MultiPaxosCluster, n: int, follower: int) -> None:
    """A node stands for election until it leads, with the promise of one follower."""
    for _ in range(MOST_TICKS):
        if c.role(n) in ("", "leader"):
            return
        c.tick(n)
        if c.role(n) == "candidate":
            ask(c, n, follower)
    rule = "A candidate chooses a ballot above all that it knows of."
    demand(
        c,
        False,
        f"n{n} stood for election for {MOST_TICKS} ticks and n{follower} answered each time, "
        f"but n{n} does not lead",
        rule,
    )
