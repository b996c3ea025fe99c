"""Shows a user's Raft to the judge of progress, for `refine impl --liveness`."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from itertools import combinations
from typing import Protocol

from ionian.conformance.oracles.driven_cluster import DrivenCluster
from ionian.conformance.oracles.liveness_adapter import ClusterAdapter
from ionian.conformance.oracles.permanent_faults import World
from ionian.conformance.own_raft.host import Host
from ionian.impl.liveness_oracle.guarantee import LivenessGuarantee, Outage

_ELECTION_TICKS = 20
"""The manual asks for election timeouts of at most about so many ticks."""
_ROUNDS = 2


class Flooded(Exception):
    """The nodes send too many messages for the judge to wait until its bound."""


class Connectable(DrivenCluster, Protocol):
    """What the judge needs of `OwnRaftCluster`."""

    @property
    def hosts(self) -> Mapping[int, Host]:
        """The hosts."""

    def keep_connection(self, n: int, peer: int, up: bool) -> None:
        """Connect two nodes that rely on connections, or part them."""


class OwnRaftAdapter(ClusterAdapter):
    """A node may have the attributes `pre_vote` and `check_quorum`. Both are true by default."""

    cluster: Connectable

    def __init__(self, cluster: Connectable, patience: int, most_events: int) -> None:
        self._patience = patience
        self._last_event = len(cluster.moves) + most_events
        super().__init__(cluster)

    def _promise(self) -> LivenessGuarantee:
        defended = all(host.has_defences for host in self.cluster.hosts.values())
        return LivenessGuarantee(
            _ELECTION_TICKS, self._patience, bears_cuts=defended, forwards=False, reads=False
        )

    def enter(self, world: World) -> None:
        """Nothing is slow, because the node's margins are unknown."""
        super().enter(replace(world, bad_link=None, slow_disk=None, slow_clock=None))

    async def suffer(self, outage: Outage) -> None:
        """A connection needs both directions."""
        await super().suffer(outage)
        for n, peer in combinations(self.nodes, 2):
            self.cluster.keep_connection(n, peer, peer in outage.partners(n, self.nodes))

    def describe(self) -> list[str]:
        """The state of the nodes that are up."""
        return [host.describe() for host in self.cluster.hosts.values() if host.node is not None]

    def applied(self, n: int) -> list[bytes]:
        """The commands that a node knows to be committed."""
        return self.cluster.hosts[n].committed

    def _rounds_in_a_tick(self) -> int:
        return _ROUNDS

    def _round(self, up: Collection[int]) -> None:
        if len(self.cluster.moves) > self._last_event:
            raise Flooded
        super()._round(up)
