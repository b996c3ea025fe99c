"""The reachable states and their steps as compact arrays, and how the interpreter makes them."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common.temporal import temporal
from ionian.model_check.liveness import cycles
from ionian.model_check.shared.running.fairness import Fairness, moves_from
from ionian.model_check.shared.running.lassos import instances
from ionian.spec.language import Protocol, State, Step

type Numbers = npt.NDArray[np.signedinteger[Any]]
OUTSIDE = -1
"""The target of a step that would leave the scope."""


@dataclass(frozen=True)
class Graph:
    """The states are numbered in breadth-first order. Both engines make the same graph.

    Attributes:
        starts: The number of initial states, which come first.
        sources: The state that each step leaves, in ascending order. Steps that change nothing are
            left out.
        targets: The state that it leads to.
        labels: Its label (`Fairness.of`), or -1.
        limits: Pairs of a state and a label whose step would leave the scope there.
        truth: A row for each state, a column for each instance of a temporal property: 1 if the
            predicate is true, plus 2 if the premise is.
        is_state: Whether the state with this number is this one.
        code: The module that has the functions of `cycles.py`, perhaps compiled.
    """

    starts: int
    sources: Numbers
    targets: Numbers
    labels: Numbers
    limits: Numbers
    truth: npt.NDArray[np.uint8]
    is_state: Callable[[int, State], bool]
    code: Any = field(default=cycles, repr=False)

    @property
    def size(self) -> int:
        """The number of states."""
        return len(self.truth)


@dataclass(frozen=True, eq=False, slots=True)
class Edge:
    """A step between two numbered states."""

    source: int
    step: Step
    target: int


def breadth_first(protocol: Protocol, states: list[State]) -> Iterator[list[Edge]]:
    """The steps from each of the states in turn. The list grows by each new state."""
    numbers = {state: number for number, state in enumerate(states)}
    for source, state in enumerate(states):
        edges = []
        for move in moves_from(protocol, state):
            target = OUTSIDE if move.after is None else numbers.setdefault(move.after, len(numbers))
            if move.after is not None and target == len(states):
                states.append(move.after)
            edges.append(Edge(source, move.step, target))
        yield edges


def interpreted_graph(
    protocol: Protocol, fairness: Fairness, limit_time: Callable[[], None] = lambda: None
) -> Graph:
    """The graph, made by CPython."""
    states = protocol.initial_states()
    starts, edges = len(states), list[tuple[int, int, int]]()
    for steps in breadth_first(protocol, states):
        limit_time()
        for edge in steps:
            if (label := fairness.of(edge.step)) >= 0 or edge.target != OUTSIDE:
                edges.append((edge.source, edge.target, label))
    columns = instances(protocol, *temporal(protocol))
    rows = ((column.truth(state) for column in columns) for state in states)
    truth = [[2 * premise + holds for premise, holds in row] for row in rows]
    return graph_of(states, starts, edges, np.array(truth, np.uint8))


def graph_of(
    states: Sequence[State],
    starts: int,
    edges: Sequence[tuple[int, int, int]],
    truth: npt.NDArray[np.uint8],
) -> Graph:
    """The graph of some steps. Each has a source, a target and a label; the sources ascend."""
    steps = np.array(edges, np.int64).reshape(-1, 3)
    leaves = steps[:, 1] == OUTSIDE
    sources, targets, labels = steps[~leaves].T
    limits = np.unique(steps[leaves, ::2], axis=0)
    return Graph(starts, sources, targets, labels, limits, truth, lambda i, s: states[i] == s)
