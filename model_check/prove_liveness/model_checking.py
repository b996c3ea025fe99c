"""Tests theorems in one scope, without their proofs: all fair runs, or a sample if it is large.

A theorem is false if a run can start, and then loop fairly without the goal or a forbidden step.
Which steps are fair or forbidden depends on the state and on the theorem's parameters. So CPython
lists the states once, and labels the steps anew for each choice of the parameters.
`../liveness/` does the listing, and finds the components with fair loops. The lasso through the
first of them makes a round trip from its entry for each fairness condition that it still neglects.
`semantics.py` confirms it.
"""

import itertools
import random
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

import networkx as nx
import numpy as np

from ionian.language.errors import HistoryOverflow
from ionian.model_check.as_written.sampling import Sample, compare_with_text
from ionian.model_check.liveness.graph import OUTSIDE, Edge, Numbers, breadth_first, graph_of
from ionian.model_check.liveness.search import Mask, Search
from ionian.model_check.prove_liveness.cross_check import FairRuns, sample_fair_runs
from ionian.model_check.prove_liveness.parsing import selected
from ionian.model_check.prove_liveness.semantics import (
    FairnessCondition,
    Instance,
    Lasso,
    instances,
    neglected,
    with_all_history,
    with_all_variables,
    with_least_history,
)
from ionian.model_check.prove_liveness.soundness import refuse_foreign_parts
from ionian.model_check.prove_liveness.theorems import Theorem
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.running.scope_bounds import unchecked_runs
from ionian.model_check.shared.running.switches import switches_off
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.model_check.shared.verdicts.gate import Grounds, caveats_of, objection
from ionian.model_check.shared.verdicts.spec_caveats import class_caveats, removed_rules
from ionian.model_check.shared.verdicts.verdict import BaseResult, EngineError, as_json
from ionian.model_check.shared.words.caveats import Caveat, naming, not_covered, obstacle
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.shell import joined
from ionian.spec.language import Protocol, State

MAX_STATES = 10_000
_SAMPLED_RUNS = 200
_FIRST_RUNS = 40
"""Of each theorem in each scope that is sampled before the search."""


@dataclass
class Checked(BaseResult):
    """The result of `check_theorems`.

    In a complete search, `FairRuns.started` counts pairs of a state and a choice of the parameters.
    `FairRuns.reached` leaves out those from which a run may end at the bounds of the scope.
    """

    protocol: Protocol
    theorems: list[Theorem]
    found: dict[str, FairRuns] = field(default_factory=dict)
    states: int = 0
    is_complete: bool = False
    stopped: str = ""
    seconds: float = 0.0
    left_scope: set[str] = field(default_factory=set)
    """The actions of which a step would leave the scope."""
    sampled: list[Origin] = field(default_factory=list)
    """The other scopes, in which sampled runs have refuted no theorem."""
    notes: tuple[Caveat, ...] = ()

    @property
    def lasso(self) -> Lasso | None:
        """A fair run that refutes a theorem."""
        return next((each.lasso for each in self.found.values() if each.lasso), None)

    @property
    def verdict(self) -> str:
        """`holds`, `violated` or `inconclusive`."""
        if self.lasso is not None:
            return "inconclusive" if obstacle(self.notes) else "violated"
        return "inconclusive" if objection(self._grounds()) else "holds"

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the verdict does not cover."""
        protocol, spec = self.protocol, type(self.protocol)
        caveats = [*removed_rules(spec, protocol.without), *switches_off(protocol), *self.notes]
        if self.lasso is None:
            what = "sampled runs refute no theorem, which does not rule out a violation"
            caveats += naming("skipped", what, (joined(o.arguments()[1:]) for o in self.sampled))
            caveats += [*caveats_of(self._grounds()), *class_caveats(spec, protocol.ir)]
            unchecked = unchecked_runs(protocol.ir, self.left_scope)
            caveats += (replace(caveat, routine=True) for caveat in unchecked)
            lasting = (prop.name for prop in protocol.ir.of_kind("eventually_always"))
            caveats += not_covered("skipped", "safety", *lasting)
        return tuple(caveats)

    def _grounds(self) -> Grounds:
        checked = tuple(name for name, each in self.found.items() if each.started)
        return Grounds(judged=self.states, unit="state", checked=checked, caveats=(*self._gaps(),))

    def _gaps(self) -> Iterator[Caveat]:
        if self.stopped:
            yield Caveat("skipped", self.stopped, effect="not_green")
        elif not self.is_complete:
            what = "no sampled run refutes a theorem, but the scope is too large for all runs"
            yield Caveat("skipped", what, (), "lower it, or raise --max-states", "not_green")
        else:
            cut = [name for name, each in self.found.items() if each.reached < each.started]
            what = "no run refutes a theorem, but some end at the bounds of the scope"
            yield from naming("skipped", what, cut, "", "not_green")
        idle = [name for name, each in self.found.items() if not each.started]
        yield from naming("never_reached", "never started in this scope", idle)

    def to_json(self) -> dict[str, Any]:
        """The whole result as JSON data."""
        return Origin.of(self.protocol).to_json() | {
            "verdict": self.verdict,
            "theorems": as_json(self.theorems),
            "fair_runs": as_json(self.found),
            "sampled_scopes": [dict(origin.scope.sizes) for origin in self.sampled],
            "states": self.states,
            "complete": self.is_complete,
            "caveats": as_json(self.caveats),
            "seconds": round(self.seconds, 2),
        }


@exclusive
def check_theorems(
    protocol: Protocol,
    theorems: Sequence[Theorem] = (),
    max_states: int = MAX_STATES,
    show: Callable[[str], None] = lambda _: None,
    *,
    sampled: Sequence[Protocol] = (),
) -> Checked:
    """Test some theorems of a protocol, or all, at its scope. First, sample some other scopes."""
    began, spec = time.perf_counter(), type(protocol)
    result = Checked(protocol, list(theorems or selected(spec)))
    for theorem in result.theorems:
        refuse_foreign_parts(spec.ir, theorem)
    try:
        for other in sampled:
            for theorem in result.theorems:
                show(f"sampling fair runs of {theorem.name}")
                if (runs := sample_fair_runs([other], theorem, _FIRST_RUNS)).lasso:
                    seconds = time.perf_counter() - began
                    return Checked(other, [theorem], {theorem.name: runs}, seconds=seconds)
            result.sampled += [Origin.of(other)] * (other.scope != protocol.scope)
        show("exploring the scope")
        graph = _graph_of(protocol, result.theorems, max_states)
        result.states, result.is_complete = len(graph.states), len(graph.edges) == len(graph.states)
        edges = itertools.chain.from_iterable(graph.edges)
        result.left_scope = {edge.step.action for edge in edges if edge.target == OUTSIDE}
        for theorem in itertools.takewhile(lambda _: result.lasso is None, result.theorems):
            show(f"checking the fair runs of {theorem.name}")
            if result.is_complete:
                runs = _all_runs(graph, theorem)
                result.found[theorem.name] = runs.with_trace(partial(with_all_history, [protocol]))
            else:
                result.found[theorem.name] = sample_fair_runs([protocol], theorem, _SAMPLED_RUNS)
        if result.is_complete and result.lasso is None:
            states = random.Random(0).sample(list(graph.states), len(graph.states))
            compare_with_text([Sample(protocol, states)], result.found)
    except KeyboardInterrupt:
        result.stopped = "interrupted"
    result.seconds = time.perf_counter() - began
    return result


class _Graph:
    """The reachable states in breadth-first order, and the steps from each."""

    def __init__(self, protocol: Protocol, max_states: int) -> None:
        self.protocol = protocol
        with guarded(protocol, "init", None):
            self.states: list[State] = protocol.initial_states()
        self.edges: list[list[Edge]] = []
        self.starts, steps = len(self.states), breadth_first(protocol, self.states)
        while len(self.edges) < len(self.states) <= max_states:
            self.edges.append(next(steps))

    def path_to(self, state: int) -> list[Edge]:
        """A shortest run to a state. The first edge into a state is the one that found it."""
        found_by = {edge.target: edge for edges in self.edges[::-1] for edge in edges[::-1]}
        path = []
        while state >= self.starts:
            path.append(found_by[state])
            state = path[-1].source
        return path[::-1]


def _graph_of(protocol: Protocol, theorems: Sequence[Theorem], max_states: int) -> _Graph:
    try:
        return _Graph(with_all_variables(protocol), max_states)
    except HistoryOverflow:
        return _Graph(with_least_history(protocol, *theorems), max_states)


def _all_runs(graph: _Graph, theorem: Theorem) -> FairRuns:
    started = reached = 0
    for instance in instances(graph.protocol, theorem):
        runs = _Runs(graph, instance)
        if not runs.starts:
            continue
        started += len(runs.starts)
        within, fair = runs.fair_loops()
        if looping := _states(fair >= 0):
            return FairRuns(started, reached, runs.lasso(_states(fair == fair[min(looping)])))
        stuck = nx.bfs_layers(runs.waiting.reverse(copy=False), list(_states(within >= 0)))
        reached += len(set(runs.starts).difference(*stuck))
    return FairRuns(started, reached)


def _states(mask: Mask) -> set[int]:
    return set(np.flatnonzero(mask).tolist())


class _Runs:
    """The runs of one instance of a theorem.

    `waiting` has the states after a start and before the goal, with the allowed steps.
    """

    def __init__(self, graph: _Graph, instance: Instance) -> None:
        self.graph, self.instance, states = graph, instance, graph.states
        self.starts = [n for n, s in enumerate(states) if instance.starts(s, n < graph.starts)]
        self.waiting: nx.DiGraph[int] = nx.DiGraph()
        self.waiting.add_nodes_from(self.starts)
        self.allowed: set[Edge] = set()
        self.fairness_of: dict[Edge, list[FairnessCondition]] = {}
        unseen = list(self.starts)
        while unseen:
            for edge in graph.edges[unseen.pop()]:
                state, is_new = states[edge.source], edge.target not in self.waiting
                self.fairness_of[edge] = instance.fairness_of(state, edge.step)
                if edge.target == OUTSIDE or not instance.allows(state, edge.step):
                    if self.fairness_of[edge] and edge.target != OUTSIDE:
                        problem = f"the step {edge.step} is both fair and forbidden"
                        place = instance.theorem.stated.place
                        raise place.error(f"{problem}; narrow one assumption")
                elif not (is_new and instance.is_reached(states[edge.target])):
                    unseen += [edge.target] * is_new
                    self.allowed.add(edge)
                    self.waiting.add_edge(edge.source, edge.target, edge=edge)

    def fair_loops(self) -> tuple[Numbers, Numbers]:
        """`Search.fair_loops` for the waiting states."""
        numbers: dict[FairnessCondition, int] = {}
        labels: dict[frozenset[int], int] = {}
        edges = []
        for edge, conditions in self.fairness_of.items():
            # A fair step to the goal is in no loop, but it is possible, so the search needs it.
            if conditions or edge in self.allowed:
                met = frozenset(numbers.setdefault(each, len(numbers)) for each in conditions)
                edges.append((edge.source, edge.target, labels.setdefault(met, len(labels))))
        states = self.graph.states
        graph = graph_of(states, 0, sorted(edges), np.zeros((len(states), 0), np.uint8))
        search = Search(graph, [each.strong for each in numbers], list(labels))
        waiting = np.isin(np.arange(len(states)), list(self.waiting))
        return search.fair_loops(waiting, waiting)

    def _possible(self, state: int) -> set[FairnessCondition]:
        return {each for edge in self.graph.edges[state] for each in self.fairness_of[edge]}

    def lasso(self, component: set[int]) -> Lasso:
        """A short run into a fair component and around it. It is checked again by itself."""
        entry, states = min(component), self.graph.states
        start = min({entry, *nx.ancestors(self.waiting, entry)}.intersection(self.starts))
        before, path = self.graph.path_to(start), self._path(self.waiting, start, entry)
        edges = [*before, *path, *self._loop(entry, component)]
        steps = tuple((edge.step, states[edge.target]) for edge in edges)
        initial, name = states[edges[0].source if edges else entry], self.instance.theorem.name
        trace = Trace(Origin.of(self.graph.protocol), initial, steps, name, len(before) + len(path))
        if lasso := self.instance.refutation(trace, len(before)):
            return lasso
        raise EngineError(f"internal error: a lasso does not refute `{name}`; please report it")

    def _loop(self, entry: int, component: set[int]) -> list[Edge]:
        """Add a round trip for each fairness condition that the loop still violates."""
        inside, loop = self.waiting.subgraph(component), list[Edge]()
        edges = (edge for state in sorted(component) for edge in self.graph.edges[state])
        inner = [edge for edge in edges if edge in self.allowed and edge.target in component]
        while True:
            possible = [self._possible(state) for state in (entry, *(e.target for e in loop))]
            taken = {condition for edge in loop for condition in self.fairness_of[edge]}
            if not (missed := neglected(possible, taken)):
                return loop
            weak = {condition for condition in missed if not condition.strong}
            edge = next(
                edge
                for edge in inner
                if missed.intersection(self.fairness_of[edge]) or weak - self._possible(edge.target)
            )
            loop += [*self._path(inside, entry, edge.source), edge]
            loop += self._path(inside, edge.target, entry)

    @staticmethod
    def _path(graph: nx.Graph[int], source: int, target: int) -> list[Edge]:
        states = nx.shortest_path(graph, source, target)
        return [graph.edges[pair]["edge"] for pair in itertools.pairwise(states)]
