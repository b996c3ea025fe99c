"""What the runs of both labs share."""

from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from itertools import chain
from operator import methodcaller
from random import Random
from typing import Any, ClassVar

from ionian.conformance.labs.search.frontier import ProposedRun, Search
from ionian.conformance.labs.search.snapshots import Uncopyable
from ionian.conformance.labs.search.steps import NODES, Local, Model
from ionian.conformance.labs.stages import Stage
from ionian.conformance.oracles.liveness import World
from ionian.conformance.own_raft.output import Transcript
from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.execution import Scenario, execute
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.runs import Planned, Runs

SIZES = (3, 5, 4)
"""Only an even number of nodes shows that half of them are no majority."""
POSTPONED = "runs that ended at a rule of a later stage"
SEARCHED = "states of the search"
"""Both are counted in `Outcome.covered`."""
_EFFORT = {"raft": 145_000, "paxos": 50_000}
_EVENTS = {3: 3_000, 5: 5_000, 4: 2_000}
_FEWEST_RUNS = 8
"""For each size. Beyond them, a solution that sends more messages gets fewer runs."""


class LaterRule(Exception):
    """A node has broken a rule that only a later stage demands."""


class LabCluster(ScriptedCluster, ABC):
    """A cluster of a student's nodes. It has only the events of the stage in its settings."""

    needed: ClassVar[Any] = ("make_node", "stage", "late_fields")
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
    def expire(self, n: int) -> None:
        """The node has its next timeout."""

    @abstractmethod
    def state_of(self, n: int) -> dict[str, str]:
        """The fields of a node by the skeleton's names; none while it is down."""

    @abstractmethod
    def object_of(self, n: int) -> object:
        """The student's object whose handler runs now at a node."""

    @abstractmethod
    def handler_of(self, n: int) -> object:
        """The student's method that has handled the node's last event, or None."""

    @abstractmethod
    def describe(self, message: Any) -> str:
        """A message in the skeleton's terms."""

    @abstractmethod
    def remark(self, rule: str) -> str:
        """A fact of this run that helps with a broken rule, or "". It changes no verdict."""

    def follow(self, run: ProposedRun) -> None:
        """Make the events of a run of the search, as far as these nodes send its messages."""
        real: dict[object, Any] = {}
        for step in run.steps:
            earlier = len(self.sent)
            if step.event is Local.TIMEOUT:
                self.expire(step.node)
            elif step.event is Local.RESTART:
                self.reboot(step.node)
            elif isinstance(step.event, bytes):
                self.propose(step.node, step.event)
            elif m := real.get(step.event):
                self.redeliver(m.sender, m.receiver, self.history[m.sender, m.receiver].index(m))
            for n in self.ids:
                expected = [m for m in step.sent if m.receiver == n]
                sent = [m for m in self.sent[earlier:] if m.receiver == n]
                real.update(zip(expected, sent, strict=False))
        if run.cut_off is not None:
            for n in self.ids:  # a delayed message could end the situation
                self.mute(n)
            self.recover(World(down=(run.cut_off,), brief=True))

    def repeat_old_messages(self, n: int, random: Random) -> None:
        """Copies of some earlier messages arrive at a node, mostly of recent ones."""
        for sender in random.choices(self.ids, k=len(self.ids)):
            if sent := len(self.history[sender, n]):
                age = random.randrange(min(sent, random.choice([2, 6, sent])))
                self.redeliver(sender, n, sent - 1 - age)


@dataclass(frozen=True)
class LabRuns(Runs):
    """The runs of a stage. They count events, so each machine gives the same grade."""

    model: Callable[[], Model[Any]] | None = field(default=None, kw_only=True)

    def outcomes(
        self, seed: int, nodes: int, make: Callable[[Planned], Outcome | None]
    ) -> Iterator[Outcome]:
        """The outcome of each run, up to the first that fails."""
        # The search comes last, because the other runs find most mistakes sooner.
        searched = self._searched() if nodes == SIZES[-1] else ()
        for outcome in chain(self._sampled(seed, nodes), searched):
            yield outcome
            if outcome.failure:
                return

    def _sampled(self, seed: int, nodes: int) -> Iterator[Outcome]:
        events = number = 0
        while number < _FEWEST_RUNS or events < _EVENTS[nodes]:
            random = Random(f"run {number} of {seed}")
            outcome = self._run(nodes, random, methodcaller("exercise", number, random))
            yield outcome
            events += outcome.events
            number += 1

    def _searched(self) -> Iterator[Outcome]:
        """These runs are the same for all seeds."""
        if self.model is None:
            return
        model, random = self.model(), Random(0)
        try:
            search = Search(model.start(), _EFFORT[model.stages[0].lab])
        except Uncopyable:
            return  # the report says that the nodes cannot be copied
        for run in search.proposals():
            yield self._run(len(NODES), random, methodcaller("follow", run))
        yield Outcome(0, 0, runs=0, covered=Counter({SEARCHED: len(search.states)}))

    def _run(self, nodes: int, random: Random, scenario: Scenario) -> Outcome:
        start = self._start(nodes, random.randrange(1000), self.draw_settings(random))
        outcome = execute(start, scenario, Counter())
        if outcome.failure and isinstance(outcome.failure.error, LaterRule):
            return replace(outcome, failure=None, covered=Counter([POSTPONED]))
        return outcome
