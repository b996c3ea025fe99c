"""A cluster of Single-Decree Paxos in which every event is a method call."""

from collections.abc import Callable, Mapping
from typing import Any, ClassVar

from ionian.conformance.oracles.liveness import World
from ionian.conformance.paxos.checker import Checker
from ionian.conformance.paxos.learning import demand_learning
from ionian.conformance.scenarios import cluster
from ionian.platforms.engine_lock import exclusive_methods


@exclusive_methods
class PaxosCluster(cluster.ScriptedCluster):
    """By default, each node is a proposer, an acceptor and a learner.

    The settings `proposers`, `acceptors` and `learners` give a role to fewer nodes, as in `Config`.
    """

    protocol = "paxos"
    checker_class = Checker
    has_variants = True
    has_roles = False
    fields: ClassVar[Mapping[str, Callable[[Any], object]]] = {
        "max_bal": lambda node: node.acceptor.state.max_bal,
        "max_vote": lambda node: node.acceptor.state.max_vote,
        "chosen": lambda node: node.chosen,
        "proposer.chosen": lambda node: node.proposer.chosen,
        "learner.chosen": lambda node: node.learner.chosen,
    }
    brisk: ClassVar[Mapping[str, Any]] = {"retry_ticks": 1, "backoff_ticks": 1}

    def __init__(self, nodes: int = 3, seed: int = 0, **settings: Any) -> None:
        super().__init__(nodes, seed, **settings)
        if fields := getattr(self.checker, "public_fields", None):
            fields.used_rounds = settings.get("start_round", 0)

    def propose(self, n: int, command: bytes | None = None) -> bool:
        """A client's command arrives; by default a new one. Only a proposer accepts it."""
        return n in self.hosts[n].config.proposers and super().propose(n, command)

    def _serves(self, world: World) -> bool:
        is_decided = super()._serves(world)
        if self._settings.keys() & cluster.ROLES:
            demand_learning(self)
        return is_decided
