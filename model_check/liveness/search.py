"""Looks for a fair loop in the graph that violates a temporal property."""

from __future__ import annotations

import copy
from dataclasses import dataclass

import numpy as np
import numpy.typing as npt

from ionian.model_check.liveness.graph import Graph, Numbers
from ionian.model_check.shared.running.fairness import Fairness

Mask = npt.NDArray[np.bool_]


_WORD = 62
"""The number of fairness conditions in one element of an array."""


def _mask(wanted: list[bool]) -> int:
    """The numbers of the true elements, as bits."""
    return sum(1 << i for i, true in enumerate(wanted) if true)


@dataclass(frozen=True)
class Path:
    """A lasso: the number of its first state, and the numbers of its steps.

    The last step leads back to the state after `before` steps.
    """

    start: int
    steps: tuple[int, ...]
    before: int


class Search:
    """Searches one graph, for several properties."""

    def __init__(self, graph: Graph, fairness: Fairness) -> None:
        self.graph, self.fairness = graph, fairness
        self.first = np.searchsorted(
            graph.sources, np.arange(graph.size + 1, dtype=graph.sources.dtype)
        ).astype(np.int64)
        # Sets of conditions are bit masks: one array for each 62 conditions, because an element has
        # 63 bits.
        self.strong = [
            _mask(fairness.strong[low : low + _WORD])
            for low in range(0, len(fairness.strong), _WORD)
        ]
        self.bits = np.zeros((len(self.strong), len(fairness.conditions) + 1), np.int64)
        for label, conditions in enumerate(fairness.conditions):
            for condition in conditions - fairness.ignored:
                self.bits[condition // _WORD, label + 1] |= 1 << condition % _WORD
        self.possible = [
            self._conditions(bits, np.zeros(graph.size, np.int64)) for bits in self.bits
        ]
        self.possible_beyond = [mask.copy() for mask in self.possible]
        for mask, bits in zip(self.possible_beyond, self.bits, strict=True):
            np.bitwise_or.at(mask, graph.limits[:, 0], bits[graph.limits[:, 1] + 1])
        self.room = [np.zeros(graph.size, np.int64) for _ in range(6)]
        self._ends = np.zeros(graph.size, np.bool_)

    @property
    def ends_of_scope(self) -> int:
        """The number of components that are unfair only because of the bounds of the scope.

        In each of them, a fair action would leave the scope.
        """
        return int(np.count_nonzero(self._ends))

    def violation(self, kind: str, holds: Mask, premise: Mask) -> Path | None:
        """A fair lasso that violates a property, whose predicate is true in the states `holds`."""
        everywhere = np.ones(self.graph.size, np.bool_)
        if kind == "eventually_always":
            return self._lasso(everywhere, everywhere, ~holds)
        if kind == "infinitely_often":
            return self._lasso(~holds, ~holds, everywhere)
        seeds = ~holds & (
            np.arange(self.graph.size) < self.graph.starts if kind == "eventually" else premise
        )
        return self._lasso(seeds, self._reached(seeds, ~holds), everywhere)

    def unjudged(self, kind: str, holds: Mask, premise: Mask) -> Path | None:
        """A lasso that violates a property, and is unfair only to steps that leave the scope."""
        within = copy.copy(self)
        within.possible_beyond = self.possible
        return within.violation(kind, holds, premise)

    def _lasso(self, seeds: Mask, region: Mask, needed: Mask) -> Path | None:
        """A lasso that goes through one of the seeds, and then stays in the region.

        Its loop has a needed state.
        """
        inside = self._fair_component(region, needed)
        if inside is None:
            return None
        way = self._way(seeds, region, inside)
        seed = int(self.graph.sources[way[0]]) if way else int(np.flatnonzero(seeds & inside)[0])
        start = self._way(
            np.arange(self.graph.size) < self.graph.starts, np.ones_like(seeds), self._only(seed)
        )
        way = [*start, *way]
        entry = int(self.graph.targets[way[-1]]) if way else seed
        before, loop = self._loop(entry, inside, needed)
        steps = (*way, *before, *loop)
        return Path(
            int(self.graph.sources[steps[0]]) if steps else entry, steps, len(way) + len(before)
        )

    # --- components

    def _fair_component(self, region: Mask, needed: Mask) -> Mask | None:
        """The states of the first component that has a fair loop with a needed state."""
        # A fair loop is also fair if steps out of the scope do not count as possible. So it is in
        # one of these components.
        within = self._fair_components(self.possible, region, needed)
        fair = self._fair_components(self.possible_beyond, within >= 0, needed)
        if (fair >= 0).any():
            mask: Mask = fair == fair[np.argmax(fair >= 0)]
            return mask
        # A component is known by its first state, so that it counts once for all properties.
        states = np.flatnonzero(within >= 0)
        self._ends[states[np.unique(within[states], return_index=True)[1]]] = True
        return None

    def _fair_components(self, possible: list[Numbers], region: Mask, needed: Mask) -> Numbers:
        """The number of each state's component, if that has a fair loop with a needed state.

        All other states get -1.
        """
        component, *others = self.room
        found, before = np.full(self.graph.size, -1, np.int64), 0
        while region.any():
            count = self.graph.code.components(
                self.first, self.graph.targets, region, component, *others
            )
            alive, split, avoided = (
                np.zeros(count, np.bool_),
                np.zeros(count, np.bool_),
                np.zeros_like(region),
            )
            alive[component[region & needed]] = True
            for mask, bits, strong in zip(possible, self.bits, self.strong, strict=True):
                taken, _ = self._joined(self._conditions(bits, component), component, count)
                sometimes, always = self._joined(mask, component, count)
                alive &= always & ~taken == 0
                split |= sometimes & ~taken & strong != 0
                avoided |= mask & (~taken & strong)[component] != 0
            good = region & (alive & ~split)[component]
            found[good] = before + component[good]
            region, before = region & (alive & split)[component] & ~avoided, before + count
        return found

    def _conditions(self, bits: Numbers, component: Numbers) -> Numbers:
        graph, found = self.graph, np.empty(self.graph.size, np.int64)
        graph.code.conditions(self.first, graph.targets, graph.labels, bits, component, found)
        return found

    def _joined(self, masks: Numbers, component: Numbers, count: int) -> tuple[Numbers, Numbers]:
        some, every = np.zeros(count, np.int64), np.full(count, -1, np.int64)
        self.graph.code.join(component, masks, some, every)
        return some, every

    # --- paths

    def _only(self, state: int) -> Mask:
        mask = np.zeros(self.graph.size, np.bool_)
        mask[state] = True
        return mask

    def _reached(self, seeds: Mask, allowed: Mask) -> Mask:
        """The states that can be reached from some seeds through allowed ones."""
        self._nearest(seeds, allowed, np.zeros_like(seeds))
        found: Mask = self.room[1] != -1
        return found

    def _nearest(self, seeds: Mask, allowed: Mask, goal: Mask) -> int:
        queue, parent, *_ = self.room
        first = np.flatnonzero(seeds)
        queue[: len(first)] = first
        graph = self.graph
        return int(
            graph.code.nearest(self.first, graph.targets, allowed, goal, queue, len(first), parent)
        )

    def _way(self, seeds: Mask, allowed: Mask, goal: Mask) -> list[int]:
        """The steps of a shortest path from a seed to a goal."""
        state, way = self._nearest(seeds, allowed, goal), list[int]()
        parent = self.room[1]
        while parent[state] >= 0:
            way.append(int(parent[state]))
            state = int(self.graph.sources[way[-1]])
        return way[::-1]

    def _steps_of(self, condition: int) -> Mask:
        """For each step of the graph, whether it meets a fairness condition."""
        by_label: Mask = self.bits[condition // _WORD] >> condition % _WORD & 1 != 0
        return by_label[self.graph.labels + 1]

    def _loop(self, entry: int, inside: Mask, needed: Mask) -> tuple[list[int], list[int]]:
        """The steps from the entry of a fair component to a loop, and the loop.

        The loop meets every fairness condition, and has a needed state.
        """
        graph = self.graph
        quiet = inside & needed
        for mask in self.possible_beyond:
            quiet &= mask == 0
        if quiet.any():
            # Fairness requires no step in such a state, so the behaviour may stutter there.
            return self._way(self._only(entry), inside, quiet), []
        at, loop = entry, list[int]()
        inner = inside[graph.sources] & inside[graph.targets]

        def go(goal: Mask) -> int:
            way = self._way(self._only(at), inside, goal)
            loop.extend(way)
            return int(graph.targets[way[-1]]) if way else at

        at = go(inside & needed)
        for condition, strong in enumerate(self.fairness.strong):
            impossible = inside & (
                self.possible_beyond[condition // _WORD] >> condition % _WORD & 1 == 0
            )
            if (impossible == inside).all():
                continue
            visited = {entry, *(int(graph.targets[e]) for e in loop)}
            meets = self._steps_of(condition)
            if any(meets[e] for e in loop) or (not strong and any(impossible[v] for v in visited)):
                continue
            taking = np.flatnonzero(inner & meets)
            goal = np.zeros_like(inside) if strong else impossible.copy()
            goal[graph.sources[taking]] = True
            at = go(goal)
            if strong or not impossible[at]:
                step = next(int(e) for e in taking if graph.sources[e] == at)
                loop.append(step)
                at = int(graph.targets[step])
        go(self._only(entry))
        return [], loop
