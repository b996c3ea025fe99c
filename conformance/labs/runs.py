"""What the runs of both labs share."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import replace
from itertools import count
from random import Random
from typing import Any, ClassVar

from ionian.conformance.labs.stages import Stage
from ionian.conformance.own_raft.output import Transcript
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.execution import execute
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.runs import Planned, Runs

SIZES = (3, 5, 4)
"""Only an even number of nodes shows that half of them are no majority."""
POSTPONED = "runs that ended at a rule of a later stage"
"""Counted in `Outcome.covered`."""
_EVENTS = {3: 6_000, 5: 5_000, 4: 2_000}
_FEWEST_RUNS = 8
"""For each size. Beyond them, a solution that sends more messages gets fewer runs."""


class LaterRule(Exception):
    """A node has broken a rule that only a later stage demands."""


class LabCluster(ScriptedCluster, ABC):
    """A cluster of a student's nodes. It has only the events of the stage in its settings."""

    needed: ClassVar[Any] = ("make_node", "stage")
    cost = 100
    transcript: Transcript

    def __init__(self, nodes: int, seed: int = 0, **settings: Any) -> None:
        if nodes not in SIZES:  # a shortened run must not fail for a reason that no stage has
            raise ValueError(f"a lab has no cluster of {nodes} nodes")
        self.stages: list[Stage] = settings["stage"].so_far
        self.produced: list[Any] = []
        """The messages of the last event, even if the checker has refused them."""
        super().__init__(nodes, seed, **settings)

    @abstractmethod
    def exercise(self, number: int, random: Random) -> None:
        """Make the events of a run. The first runs are the simplest."""

    @abstractmethod
    def state_of(self, n: int) -> dict[str, str]:
        """The fields of a node by the skeleton's names; none while it is down."""

    @abstractmethod
    def handler_of(self, n: int) -> object:
        """The student's method that has handled the node's last event, or None."""

    @abstractmethod
    def describe(self, message: Any) -> str:
        """A message in the skeleton's terms."""

    @abstractmethod
    def remark(self, rule: str) -> str:
        """A fact of this run that helps with a broken rule, or "". It changes no verdict."""

    def repeat_old_messages(self, n: int, random: Random) -> None:
        """Copies of some earlier messages arrive at a node, mostly of recent ones."""
        for sender in random.choices(self.ids, k=len(self.ids)):
            if sent := len(self.history[sender, n]):
                age = random.randrange(min(sent, random.choice([2, 6, sent])))
                self.redeliver(sender, n, sent - 1 - age)


class LabRuns(Runs):
    """The runs of a stage. They count events, so each machine gives the same grade."""

    def outcomes(
        self, seed: int, nodes: int, make: Callable[[Planned], Outcome | None]
    ) -> Iterator[Outcome]:
        """The outcome of each run, up to the first that fails."""
        events = 0
        for number in count():
            outcome = self._run(number, nodes, Random(f"run {number} of {seed}"))
            yield outcome
            events += outcome.events
            if outcome.failure or (number + 1 >= _FEWEST_RUNS and events >= _EVENTS[nodes]):
                return

    def _run(self, number: int, nodes: int, random: Random) -> Outcome:
        start = self._start(nodes, random.randrange(1000), self.draw_settings(random))
        outcome = execute(start, lambda cluster: cluster.exercise(number, random), Counter())
        if outcome.failure and isinstance(outcome.failure.error, LaterRule):
            return replace(outcome, failure=None, covered=Counter([POSTPONED]))
        return outcome
