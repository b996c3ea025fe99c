"""A cluster of Single-Decree Paxos in which every event is a method call."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from conformance.making import cluster
from conformance.paxos.checker import Checker


class PaxosCluster(cluster.ScriptedCluster):
    """Each node is a proposer, an acceptor and a learner."""

    protocol = "paxos"
    checker_class = Checker
    has_roles = False
    brisk: ClassVar[Mapping[str, Any]] = {"retry_ticks": 1, "backoff_ticks": 1}


Cluster = PaxosCluster
"""The former name. Runs that earlier releases have printed as Python import it."""
