"""What replaces the scripted runs that general rules have made needless.

A test that `--full` has printed calls such a run by its name.
"""

from __future__ import annotations

from ionian.conformance.oracles.liveness import World
from ionian.conformance.oracles.steady_load.clients import KINDS
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.cluster import ScriptedCluster


def under_load(c: ScriptedCluster) -> None:
    """All members submit all kinds of requests."""
    c.recover(World(requests=KINDS))


def lone_candidate(c: RaftCluster) -> None:
    """One node misses its leader, and its own removal if members can change."""
    c.elect(1)
    c.change_members(1, (1, 2))
    c.pass_time((1, 2), 4)
    c.campaign(3)
    c.round_trip(3, 1, 2)
