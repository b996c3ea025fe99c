"""Runs of a cluster for the search, and `Model`, which each lab implements.

The student's code is the slow part. But many states of a cluster have a node in the same state, and
a step depends only on that node and its event. So each `NodeState` keeps a snapshot of the node,
and caches the result of each event. A `Run` is then just three references and a list of steps,
which is cheap to copy and to extend.
"""

import random
from abc import ABC, abstractmethod
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any, NamedTuple

from ionian.conformance.labs.search.snapshots import Fingerprints, Snapshot
from ionian.conformance.labs.stages import Stage
from ionian.conformance.own_raft.limits import limits_refused
from ionian.conformance.own_raft.output import NodeOutput, Transcript

NODES = (1, 2, 3)


class Local(Enum):
    """An event without content. The other events are messages, and a client's bytes."""

    TIMEOUT = auto()
    RESTART = auto()


@dataclass(eq=False, slots=True)
class NodeState[View: Hashable]:
    """A state of one node, with the steps that have been tried from it."""

    view: View
    snapshot: Snapshot
    steps: dict[Hashable, Step[View]] = field(default_factory=dict)


class Step[View: Hashable](NamedTuple):
    """An event at a node, and its result. If the node raises an error, it keeps its state."""

    node: int
    event: Any
    after: NodeState[View]
    sent: Sequence[Any]


class Situation(NamedTuple):
    """A kind of state from which two nodes must recover, while the third is cut off."""

    kind: Hashable
    cut_off: int


class Model[View: Hashable](ABC):
    """What the search knows of a lab. Nodes with equal views count as the same."""

    def __init__(self, stage: Stage) -> None:
        self.stages = stage.so_far
        self.fingerprints = Fingerprints()
        self.executed = 0
        self.kinds: set[Hashable] = set()
        """The kinds of all steps so far."""
        self._states: dict[tuple[int, View], NodeState[View]] = {}
        self._output = NodeOutput("", Transcript())

    @abstractmethod
    def new_node(self, n: int) -> Any:
        """A node with an empty disk."""

    @abstractmethod
    def handle(self, n: int, node: Any, event: Any) -> Sequence[Any]:
        """Change a node by an event, and return its messages."""

    @abstractmethod
    def view_of(self, n: int, node: Any) -> View:
        """A hashable summary of a node. It must be the node that was last made or changed."""

    @abstractmethod
    def kind_of(self, before: View, step: Step[View]) -> Hashable:
        """What a step does, without its numbers. A wrong step should differ from all right ones."""

    @abstractmethod
    def exchanges(self, run: Run[View]) -> Iterator[Callable[[Run[View]], object]]:
        """The ways to continue a run."""

    @abstractmethod
    def aspects(self, run: Run[View]) -> Sequence[Hashable]:
        """Parts of the last state. Two states are merged if they have the same aspects."""

    @abstractmethod
    def suspicion(self, run: Run[View]) -> str:
        """What looks unsafe in the cluster as a whole, or ""."""

    @abstractmethod
    def situations(self, run: Run[View]) -> Iterator[Situation]:
        """What may hinder a recovery from the last state."""

    def start(self) -> Run[View]:
        """An empty run of three new nodes. This also clears the cached states and the kinds."""
        self._states.clear()
        self.kinds.clear()
        random.seed(0)
        with self._output, limits_refused():
            return Run(self, {n: self._state_of(n, self.new_node(n)) for n in NODES}, [])

    def execute(self, n: int, before: NodeState[View], event: Hashable) -> Step[View]:
        """Run the student's code on a copy of a node, and record the kind of that step."""
        self.executed += 1
        random.seed(0)
        with self._output, limits_refused():
            try:
                node = before.snapshot.copy()
                sent = self.handle(n, node, event)
                step = Step(n, event, self._state_of(n, node), sent)
            except Exception as error:
                self.kinds.add((type(event), type(error)))
                return Step(n, event, before, ())
        self.kinds.add(self.kind_of(before.view, step))
        return step

    def _state_of(self, n: int, node: object) -> NodeState[View]:
        view = self.view_of(n, node)
        if (state := self._states.get((n, view))) is None:
            state = self._states[n, view] = NodeState(view, Snapshot(node))
        return state


@dataclass(slots=True)
class Run[View: Hashable]:
    """Some steps from the start, and the state after them. Each sent message can arrive again."""

    model: Model[View]
    nodes: dict[int, NodeState[View]]
    steps: list[Step[View]]

    def __getitem__(self, n: int) -> View:
        return self.nodes[n].view

    def copy(self) -> Run[View]:
        """A run that can continue in another way."""
        return Run(self.model, self.nodes.copy(), self.steps.copy())

    def messages(self) -> list[Any]:
        """All messages that were sent in this run, oldest first."""
        return [m for step in self.steps for m in step.sent]

    def take(self, n: int, event: Hashable) -> Sequence[Any]:
        """Add a step, and return its messages."""
        before = self.nodes[n]
        if (step := before.steps.get(event)) is None:
            step = before.steps[event] = self.model.execute(n, before, event)
        self.nodes[n] = step.after
        self.steps.append(step)
        return step.sent

    def ask(self, requests: Sequence[Any], peer: int) -> None:
        """Deliver those requests that are for one peer, and its replies to their senders."""
        for request in requests:
            for reply in self.take(peer, request) if request.receiver == peer else ():
                if reply.receiver == request.sender:
                    self.take(reply.receiver, reply)


def compared(a: Any, b: Any) -> int:
    """-1, 0 or 1 if a is less than, equal to or greater than b."""
    return int(a > b) - int(a < b)
