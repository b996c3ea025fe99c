"""A Multi-Paxos cluster in which every event is a method call."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from conformance.making import cluster
from conformance.multi_paxos.checker import Checker
from impl.host import events
from impl.multi_paxos import ProposalRefused


class MultiPaxosCluster(cluster.ScriptedCluster):
    """Its events, with reads and batches of commands."""

    protocol = "multi-paxos"
    checker_class = Checker
    refusals = (ProposalRefused,)
    brisk: ClassVar[Mapping[str, Any]] = {"election_ticks": 2, "heartbeat_ticks": 1}
    weights: ClassVar[Mapping[str, float]] = {
        **cluster.ScriptedCluster.weights,
        "read": 2,
        "propose_batch": 1,
    }

    def resume(self, n: int) -> None:
        """The node restarts from its disk, and its state machine has survived the crash
        (duty 8).
        """
        host = self.hosts[n]
        if host.node is None:
            self._note("resume", n)
            self._handle(events.Resume(n))


Cluster = MultiPaxosCluster
"""The former name. Runs that earlier releases have printed as Python import it."""
