"""Shows a Raft cluster to the judge of progress, with transfers and changes of members."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Protocol

from ionian.conformance.oracles.driven_cluster import DrivenCluster
from ionian.conformance.oracles.liveness_adapter import ClusterAdapter
from ionian.conformance.raft.refinement.mapping import members_of
from ionian.impl.host import RaftHost
from ionian.impl.liveness_oracle.guarantee import LivenessGuarantee
from ionian.impl.liveness_oracle.quorums import ChangingQuorums
from ionian.impl.raft import Config, Members

_ROOM = 64
"""Steady writes need room for so many commands under way."""
_COMMAND_BYTES = 32


class Changeable(DrivenCluster, Protocol):
    """What the judge needs of `RaftCluster`."""

    @property
    def hosts(self) -> Mapping[int, RaftHost]:
        """The hosts, members or not."""

    def compact(self, n: int) -> None:
        """The host replaces what it has applied by a snapshot."""

    def transfer(self, n: int, target: int) -> None:
        """A leader begins to hand over."""

    def change_members(self, n: int, voters: tuple[int, ...], learners: tuple[int, ...]) -> bool:
        """Ask a node for a change. Returns whether it accepts."""


class RaftAdapter(ClusterAdapter):
    """With `compacts`, each node compacts its log as soon as it can."""

    cluster: Changeable
    config: Config

    def __init__(self, cluster: Changeable, compacts: bool) -> None:
        super().__init__(cluster)
        self._compacts = compacts
        self._quorums = ChangingQuorums(self.config.voters)
        self._looked_at = -1

    def _promise(self) -> LivenessGuarantee:
        config = self.config
        return LivenessGuarantee(
            config.election_ticks,
            self.cluster.patience,
            bears_cuts=config.pre_vote and config.check_quorum,
            forwards=config.forward_proposals,
            transfers=True,
            changes=config.dynamic_members,
        )

    def _has_room(self) -> bool:
        config = self.config
        least_bytes = min(config.max_batch_bytes, config.max_uncommitted_bytes)
        return config.max_inflight >= _ROOM and least_bytes >= _ROOM * _COMMAND_BYTES

    def is_quorum(self, nodes: frozenset[int]) -> bool:
        """Whether nodes decide in the committed configuration, and in their own later ones."""
        if self.config.dynamic_members and self._looked_at != len(self.cluster.moves):
            self._looked_at = len(self.cluster.moves)
            self._quorums.look_at(self.cluster.hosts)
        return self._quorums(nodes)

    def transfer(self, leader: int, target: int) -> None:
        """Ask a leader to hand over."""
        self.cluster.transfer(leader, target)

    def change(self, leader: int, goal: Members) -> bool:
        """Ask a leader for other members. Returns whether it accepts."""
        return self.cluster.change_members(leader, goal.voters, goal.learners)

    def members(self, n: int) -> Members:
        """The configuration that a node uses."""
        return members_of(self.cluster.hosts[n])

    def applied_members(self, n: int) -> Members:
        """The last configuration that a node has applied."""
        return self.cluster.hosts[n].applied_members

    def is_member(self, n: int) -> bool:
        """Whether a node takes itself for a member."""
        node = self.cluster.hosts[n].node
        return node is not None and node.is_member

    def _work(self, n: int) -> None:
        super()._work(n)
        # Under steady writes, each snapshot would be outdated before it arrives.
        if self._compacts and not self.world.busy:
            self.cluster.compact(n)
