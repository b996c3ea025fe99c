"""A Raft cluster in which every event is a method call."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar
from unittest.mock import patch

from conformance.making import cluster
from conformance.raft.checker import Checker
from impl.host import RaftHost, events
from impl.raft import MemoryStorage, ProposalRefused, messages


class Cluster(cluster.Cluster):
    """Its events, with reads, snapshots and transfers of leadership."""

    hosts: Mapping[int, RaftHost]
    protocol = "raft"
    checker_class = Checker
    refusals = (ProposalRefused,)
    brisk: ClassVar[Mapping[str, Any]] = {"election_ticks": 2, "pre_vote": False}
    weights: ClassVar[Mapping[str, float]] = {**cluster.Cluster.weights, "read": 2, "compact": 3, "hand_over": 1, "propose_batch": 1, "echo": 1}

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        super().__init__(nodes, seed, **settings)
        self._unreported: set[tuple[int, int]] = set()
        """The links on which a snapshot was sent since the last report."""

    def begin_without_snapshot(self, n: int) -> None:
        """The node hands out a Ready while its storage cannot provide a snapshot, as `Storage.snapshot` allows."""
        host = self.hosts[n]
        if host.has_work() and n not in self.writing:
            self._note("begin_without_snapshot", n)
            self.writing.add(n)
            event = events.BeginWrite(n)
            host.observer = None  # the checker must see the true storage
            try:
                with patch.object(MemoryStorage, "snapshot", lambda _: None):
                    self._handle(event)
            finally:
                host.observer = self._observe
            self._observe(event)

    def transfer(self, n: int, target: int) -> None:
        """A leader begins to hand over."""
        if self.role(n) == "leader" and target != n:
            self._note("transfer", n, target)
            self._handle(events.Transfer(n, target))

    def hand_over(self, n: int) -> None:
        """A leader begins to hand over to the next host."""
        self.transfer(n, 1 + n % len(self.hosts))

    def compact(self, n: int) -> None:
        """The host replaces what it has applied by a snapshot."""
        host = self.hosts[n]
        if host.can_compact():
            self._note("compact", n)
            self._handle(events.Compact(n, host.applied_index))

    def report(self, n: int, follower: int, delivered: bool = True) -> None:
        """The host is told how the transfer of a snapshot ended."""
        host = self.hosts[n]
        if host.node is not None:
            self._note("report", n, follower, delivered)
            self._unreported.discard((n, follower))
            self._handle(events.ReportSnapshot(n, follower, delivered))

    def report_losses(self) -> None:
        """Hosts hear of the snapshots that were lost, and of which they have not heard yet (duty 8)."""
        for (sender, receiver), waiting in self.links.items():
            if (sender, receiver) in self._unreported and not any(type(m) is messages.InstallSnapshot for m in waiting):
                self.report(sender, receiver, delivered=False)

    def _send(self, sent: list[Any]) -> None:
        super()._send(sent)
        for m in sent:
            if type(m) is messages.InstallSnapshot:
                self._unreported.add((m.sender, m.receiver))

    def arrived(self, message: Any, delivered: bool) -> None:
        """The sender of a snapshot hears of its fate."""
        if type(message) is messages.InstallSnapshot:
            self.report(message.sender, message.receiver, delivered)

    def stand(self, n: int) -> None:
        """The node's clock ticks until the node starts an election, or its longest timeout has passed."""
        node = self.hosts[n].node
        if node is not None:
            before = node.role, node.current_term
            for _ in range(2 * self.hosts[n].config.election_ticks):
                if (node.role, node.current_term) == before:
                    self.tick(n)

    def elect(self, n: int) -> None:
        """The node starts an election before the others, and the network is calm for a while."""
        self.stand(n)
        self.calm(4)
