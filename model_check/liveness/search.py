"""Looks for a fair loop in the graph that violates a temporal property."""

import copy
from dataclasses import dataclass

import numpy as np
import numpy.typing as npt

from ionian.model_check.liveness.graph import Graph, Numbers

type Mask = npt.NDArray[np.bool_]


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
    """Searches one graph, for several properties.

    `is_strong` has an element for each fairness condition. `met` has, for each label of the graph,
    the numbers of the conditions that its steps meet.
    """

    def __init__(self, graph: Graph, is_strong: list[bool], met: list[frozenset[int]]) -> None:
        self.graph, self.is_strong = graph, is_strong
        states = np.arange(graph.size + 1, dtype=graph.sources.dtype)
        self.first = np.searchsorted(graph.sources, states).astype(np.int64)
        # Sets of conditions are bit masks: one array for each 62 conditions, because an element has
        # 63 bits.
        self.strong = [_mask(is_strong[i : i + _WORD]) for i in range(0, len(is_strong), _WORD)]
        self.bits = np.zeros((len(self.strong), len(met) + 1), np.int64)
        for label, conditions in enumerate(met):
            for condition in conditions:
                self.bits[condition // _WORD, label + 1] |= 1 << condition % _WORD
        one_component = np.zeros(graph.size, np.int64)
        self.possible = [self._conditions(bits, one_component) for bits in self.bits]
        self.possible_beyond = [mask.copy() for mask in self.possible]
        for mask, bits in zip(self.possible_beyond, self.bits, strict=True):
            np.bitwise_or.at(mask, graph.limits[:, 0], bits[graph.limits[:, 1] + 1])
        self.room = [np.zeros(graph.size, np.int64) for _ in range(6)]
        self.is_initial = np.arange(graph.size) < graph.starts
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
        seeds = ~holds & (self.is_initial if kind == "eventually" else premise)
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
        path = self._path(seeds, region, inside)
        seed = int(self.graph.sources[path[0]]) if path else int(np.flatnonzero(seeds & inside)[0])
        path = [*self._path(self.is_initial, np.ones_like(seeds), self._only(seed)), *path]
        entry = int(self.graph.targets[path[-1]]) if path else seed
        before, loop = self._loop(entry, inside, needed)
        steps = (*path, *before, *loop)
        start = int(self.graph.sources[steps[0]]) if steps else entry
        return Path(start, steps, len(path) + len(before))

    # --- components

    def fair_loops(self, region: Mask, needed: Mask) -> tuple[Numbers, Numbers]:
        """For each state, the number of its component if that has a fair loop; otherwise -1.

        A loop stays in the region, and has a needed state. The first array ignores the steps that
        would leave the scope. The second counts them as possible, so it has only loops that are
        fair in the real system.
        """
        within = self._fair_components(self.possible, region, needed)
        # Fewer possible steps make no loop unfair, so the second search can start from the first.
        return within, self._fair_components(self.possible_beyond, within >= 0, needed)

    def _fair_component(self, region: Mask, needed: Mask) -> Mask | None:
        """The states of the first component that has a fair loop with a needed state."""
        within, fair = self.fair_loops(region, needed)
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
        graph, component = self.graph, self.room[0]
        fair, before = np.full(graph.size, -1, np.int64), 0
        while region.any():
            count = graph.code.components(self.first, graph.targets, region, *self.room)
            alive, split = np.zeros(count, np.bool_), np.zeros(count, np.bool_)
            avoided = np.zeros_like(region)
            alive[component[region & needed]] = True
            for mask, bits, strong in zip(possible, self.bits, self.strong, strict=True):
                taken, _ = self._joined(self._conditions(bits, component), component, count)
                sometimes, always = self._joined(mask, component, count)
                alive &= always & ~taken == 0
                split |= sometimes & ~taken & strong != 0
                avoided |= mask & (~taken & strong)[component] != 0
            good = region & (alive & ~split)[component]
            fair[good] = before + component[good]
            region, before = region & (alive & split)[component] & ~avoided, before + count
        return fair

    def _conditions(self, bits: Numbers, component: Numbers) -> Numbers:
        graph, masks = self.graph, np.empty(self.graph.size, np.int64)
        graph.code.conditions(self.first, graph.targets, graph.labels, bits, component, masks)
        return masks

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
        reached: Mask = self.room[1] != -1
        return reached

    def _nearest(self, seeds: Mask, allowed: Mask, goal: Mask) -> int:
        queue, parent, *_ = self.room
        graph, count = self.graph, int(np.count_nonzero(seeds))
        queue[:count] = np.flatnonzero(seeds)
        state = graph.code.nearest(self.first, graph.targets, allowed, goal, queue, count, parent)
        return int(state)

    def _path(self, seeds: Mask, allowed: Mask, goal: Mask) -> list[int]:
        """The steps of a shortest path from a seed to a goal."""
        state, path = self._nearest(seeds, allowed, goal), list[int]()
        parent = self.room[1]
        while parent[state] >= 0:
            path.append(int(parent[state]))
            state = int(self.graph.sources[path[-1]])
        return path[::-1]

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
            return self._path(self._only(entry), inside, quiet), []
        at, loop = entry, list[int]()
        inner = inside[graph.sources] & inside[graph.targets]

        def go(goal: Mask) -> int:
            path = self._path(self._only(at), inside, goal)
            loop.extend(path)
            return int(graph.targets[path[-1]]) if path else at

        at = go(inside & needed)
        for condition, strong in enumerate(self.is_strong):
            word, bit = divmod(condition, _WORD)
            impossible = inside & (self.possible_beyond[word] >> bit & 1 == 0)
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
