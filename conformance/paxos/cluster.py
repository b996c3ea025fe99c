"""A cluster of Single-Decree Paxos in which every event is a method call."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, ClassVar

from ionian.conformance.paxos.checker import Checker
from ionian.conformance.scenarios import cluster
from ionian.platforms.engine_lock import exclusive_methods


@exclusive_methods
class PaxosCluster(cluster.ScriptedCluster):
    """Each node is a proposer, an acceptor and a learner."""

    protocol = "paxos"
    checker_class = Checker
    has_variants = True
    has_roles = False
    fields: ClassVar[Mapping[str, Callable[[Any], object]]] = {
        "max_bal": lambda node: node.acceptor.state.max_bal,
        "max_vote": lambda node: node.acceptor.state.max_vote,
        "chosen": lambda node: node.chosen,
    }
    brisk: ClassVar[Mapping[str, Any]] = {"retry_ticks": 1, "backoff_ticks": 1}
