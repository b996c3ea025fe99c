"""Works backwards along a path of boxes, to find the local states that can still reach its end."""

import functools
import random
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.certify.checker.kernel.memory import ADDRESS_BITS, MAX_WORDS
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes, Exit
from ionian.model_check.explore.certify.checker.rounds.graph import Names
from ionian.model_check.explore.certify.checker.rounds.invariants import PartialState
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.common.round_certificate import Box, NodeSet
from ionian.model_check.explore.search.rounds.sweep import Visit

type Locals = npt.NDArray[np.int64]


@dataclass(frozen=True)
class Stage:
    """One box of a path, in the names of its first box.

    Attributes:
        names: The name that each node has in this box.
        distances: For each node, the address of a list of `pair(local state, steps to its goal)`.
    """

    visit: Visit
    names: Names
    distances: tuple[int, ...]


class Routes:
    """Plans routes through the boxes of one graph."""

    def __init__(self, boxes: Boxes) -> None:
        self.boxes, self.graph = boxes, boxes.graph
        self._distances = functools.cache(functools.partial(self.graph.run, Command.DISTANCES))
        self._in_round = functools.cache(self._local_in_round)

    def route(self, last: Visit, goal: PartialState, chance: random.Random) -> list[Stage] | None:
        """The stages up to some views in a box. None if the choices of debts leave no path."""
        goals = [self._locals(each.members) for each in last.box.sets]
        for node, view in goal.views.items():
            goals[node] = self._with_views(goals[node], goal.mask, [view])
        backwards: list[Stage] = []
        visit: Visit | None = last
        while visit and all(map(len, goals)):
            self.boxes.enter(visit.rank)
            distances = tuple(self._distances_in(visit.box, goals))
            names, goals = self._goals_before(visit, distances, chance)
            backwards.append(Stage(visit, names, distances))
            visit = visit.before
        if not all(map(len, goals)):
            return None
        # So far, each stage has the names that lead into it from the one before.
        names, stages = self.graph.swap(0, 0), []
        for stage in reversed(backwards):
            names = tuple(stage.names[name] for name in names)
            stages.append(Stage(stage.visit, names, tuple(stage.distances[x] for x in names)))
        return stages

    def distance(self, stage: Stage, node: int, row: int) -> int | None:
        """How many steps a real local state is from its goal. None if it cannot get there."""
        local = self._in_round(row, stage.visit.rank)
        known = self.graph.array(stage.distances[node])
        place = int(known.searchsorted(local << ADDRESS_BITS))
        if place == len(known) or known.item(place) >> ADDRESS_BITS != local:
            return None
        return int(known.item(place) & MAX_WORDS - 1)

    def _local_in_round(self, row: int, rank: int) -> int:
        """The local state that represents a real one in a round."""
        graph, boxes = self.graph, self.boxes
        boxes.enter(rank)
        if graph.rank_in(row) < rank:
            members = boxes.forgotten(graph.address_of([graph.row(row & boxes.kept_mask)]))
        else:
            members = graph.run(Command.FORGOTTEN, graph.address_of([graph.row(row)]), graph.row(0))
        return graph.items(members)[0] >> ADDRESS_BITS

    def _distances_in(self, box: Box, goals: Sequence[Locals]) -> Iterator[int]:
        for node, each in enumerate(box.sets):
            # If a worker has expanded the box, this heap lacks the steps of its exits so far.
            list(self.boxes.exits(box, node))
            wanted = self.graph.address_of(goals[node].tolist())
            yield self._distances(each.members, wanted, self.boxes.inbox(box, node))

    def _goals_before(
        self, visit: Visit, distances: Sequence[int], chance: random.Random
    ) -> tuple[Names, list[Locals]]:
        """For each node of the box before: its name in this one, and where it must end there."""
        viable, same = list(map(self._locals, distances)), self.graph.swap(0, 0)
        if visit.before is None:
            return same, self._within(visit.seed.sets, viable)
        before = visit.before.box
        if visit.exit is None:
            names = self._any_names(visit, chance)
            pairs = zip(before.sets, names, strict=True)
            return names, [self._carried_into(each.members, viable[name]) for each, name in pairs]
        node = visit.exit.node
        options = [self._within(sets, viable) for sets in self._payments(visit, visit.exit)]
        goals = chance.choice([each for each in options if all(map(len, each))] or options)
        members = before.sets[node].members
        list(self.boxes.exits(before, node))  # as in `_distances_in`
        goals[node] = self.graph.array(self.graph.run(Command.SOURCES, members, distances[node]))
        return same, goals

    def _any_names(self, start: Visit, chance: random.Random) -> Names:
        """A random one of the renamings that lead into the first box of a round.

        Nodes that look alike there may have had different parts in the round before, and not every
        choice has a run.
        """
        kinds = self.boxes.kinds(start.seed)
        alike = {kind: [n for n, each in enumerate(kinds) if each == kind] for kind in kinds}
        for nodes in alike.values():
            chance.shuffle(nodes)
        return tuple(alike[kinds[name]].pop() for name in start.names)

    def _payments(self, visit: Visit, step: Exit) -> Iterator[Sequence[NodeSet]]:
        """The sets after an exit. If its box only notes the debts, a run must still pay one."""
        assert visit.before
        if visit.seed != self.boxes.after(visit.before.box, step):
            yield visit.seed.sets
            return
        peers = list(visit.before.box.sets)
        del peers[step.node]
        for sets in self.boxes.debtor.payments(peers, range(len(peers)), step.debts, step.sent):
            sets.insert(step.node, step.targets)
            yield sets

    def _within(self, sets: Sequence[NodeSet], viable: Sequence[Locals]) -> list[Locals]:
        pairs = zip(sets, viable, strict=True)
        return [np.intersect1d(self._locals(each.members), some) for each, some in pairs]

    def _carried_into(self, members: int, viable: Locals) -> Locals:
        """The members that the current round sees as one of some local states."""
        graph, boxes, views = self.graph, self.boxes, []
        wanted = set(viable.tolist())
        for view in graph.items(boxes.views(members, boxes.kept_mask)):
            (member,) = graph.items(boxes.forgotten(graph.address_of([view])))
            if member >> ADDRESS_BITS in wanted:
                views.append(graph.number(view))
        return self._with_views(self._locals(members), boxes.kept_mask, views)

    def _locals(self, members: int) -> Locals:
        return self.graph.array(members) >> ADDRESS_BITS

    def _with_views(self, some: Locals, mask: int, views: Sequence[int]) -> Locals:
        graph = self.graph
        rows = graph.words[some[:, None] + np.arange(graph.fixed)] & graph.words_of(mask)
        is_wanted = np.zeros(len(some), bool)
        for view in views:
            is_wanted |= (rows == graph.words_of(view)).all(axis=1)
        return some[is_wanted]
