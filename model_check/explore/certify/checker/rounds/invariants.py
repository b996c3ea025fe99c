"""Evaluates the invariants in all states of a box, without listing these.

A conjunct reads at most two nodes. They are renamed to 0 and 1, and the rest of the row is filled
from the initial state. If the whole invariant holds there, so does each conjunct for these nodes.
"""

import functools
import itertools
from collections.abc import Callable
from dataclasses import dataclass

from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.graph import as_number
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.common.round_certificate import Box


@dataclass(frozen=True)
class PartialState:
    """Where an invariant fails in a box: the values of some bits of some nodes."""

    mask: int
    views: dict[int, int]
    row: int = 0
    """The row in which it was evaluated."""


@dataclass(frozen=True, eq=False)
class _Group:
    number: int
    record: int
    nodes: int
    local_mask: int
    shared_mask: int


class Invariants:
    """The invariants of one spec.

    `observer` gets the number of a group after each evaluation, while the heap has its last row.
    """

    def __init__(self, boxes: Boxes, observer: Callable[[int], None] = lambda _: None) -> None:
        self.boxes, self.graph, self._observer = boxes, boxes.graph, observer
        graph, self._groups = self.graph, list[_Group]()
        for number, group in enumerate(graph.structure.groups):
            shared_mask = as_number(graph.layout.mask_of(group.shared))
            read = shared_mask + sum(graph.mask_of(group.local, n) for n in range(group.nodes))
            filler = graph.row(graph.initial & ~read)
            second_mask = graph.row(read & graph.mask_of(group.local, 1))
            record = graph.address_of([number, filler, second_mask])
            local_mask = graph.mask_of(group.local, 0)
            self._groups.append(_Group(number, record, group.nodes, local_mask, shared_mask))
        self._no_view = graph.address_of([graph.row(0)])
        self._passed: set[tuple[object, ...]] = set()
        """Each has a group, a shared value, and the views of all nodes of a box."""
        self._passed_views: set[tuple[object, ...]] = set()
        """The same, with only the views of one evaluation."""
        self._views = functools.cache(self._views_for_groups)
        self._seen_by = functools.cache(self._shared_values)

    def violation_in(self, box: Box) -> PartialState | None:
        """None if all invariants hold."""
        by_node = [self._views(each.members) for each in box.sets]
        for group, *views in zip(self._groups, *by_node, strict=True):
            shared = box.shared & group.shared_mask
            if (whole := (group, shared, *views)) in self._passed:
                continue
            for nodes in itertools.combinations(range(len(views)), group.nodes):
                chosen = [views[node] for node in nodes]
                for seen in self._seen_by(shared, group.shared_mask, nodes):
                    if not self._hold(group, seen, chosen):
                        return self._failing_state(group, nodes)
            self._passed.add(whole)
        return None

    def _views_for_groups(self, members: int) -> list[int]:
        return [self.boxes.views(members, group.local_mask) for group in self._groups]

    def _shared_values(self, shared: int, mask: int, nodes: tuple[int, ...]) -> list[int]:
        """The value of some shared variables, in which some nodes are named 0 and 1.

        The view of a single node may name its peers, so all their renamings count.
        """
        order = [*nodes, *(node for node in range(self.graph.nodes) if node not in nodes)]
        seen = self.graph.renamed(shared, tuple(map(order.index, range(len(order)))), mask)
        return self.boxes.renamings(seen, mask) if len(nodes) == 1 else [seen]

    def _hold(self, group: _Group, shared: int, views: list[int]) -> bool:
        if (key := (group, shared, *views)) in self._passed_views:
            return True
        first, second, *_ = *views, self._no_view, self._no_view
        row = self.graph.row(shared)
        hold = self.graph.run(Command.INVARIANTS_HOLD, group.record, row, first, second)
        self._observer(group.number)
        if not hold:
            return False
        self._passed_views.add(key)
        return True

    def _failing_state(self, group: _Group, nodes: tuple[int, ...]) -> PartialState:
        memory = self.graph.memory
        views = map(self.graph.number, (memory.first_view.address, memory.second_view.address))
        row = self.graph.number_at(memory.row.address)
        return PartialState(group.local_mask, dict(zip(nodes, views, strict=False)), row)
