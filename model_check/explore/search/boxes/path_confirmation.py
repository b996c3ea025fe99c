"""An exact search along a path of boxes, which checks that a flag at its end is not spurious.

An over-approximate path omits the steps that send relaxed messages. So this search tries detours,
few at first. Its boxes are exact and never renamed, so whatever it finds is reachable.
"""

import functools
import heapq
import itertools
from collections.abc import Iterator
from dataclasses import dataclass

from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.kernel.message_masks import cover_mask_of
from ionian.model_check.explore.search.boxes.kernel.records import (
    UNDECIDED,
    Box,
    BoxRow,
    Label,
    Local,
    Move,
    Set,
    Shared,
)
from ionian.model_check.explore.search.boxes.store import Heap, Rows, numbers_in
from ionian.model_check.explore.search.boxes.worker import EXACT, BoxWorker

_PROGRESS = 2
"""In the search's priority, one step along the path offsets this many detours."""


@dataclass(frozen=True)
class Exit:
    """A copy of a `Move`, which the next listing of exits would overwrite."""

    label: Label
    sets: list[Set[Local]]


@dataclass(frozen=True)
class Visit:
    """A saturated box. It follows from `before` by an exit, unless it is the first."""

    box: Box
    depth: int
    before: Visit | None
    exit: Exit | None


class PathSearch:
    """One attempt. `depths` has each flag that it has seen."""

    def __init__(self, worker: BoxWorker, path: Rows, wanted: int, left_out: int = 0) -> None:
        self.heap = worker.begin(EXACT, wanted)
        self.heap.memory.left_out = left_out
        self.first = worker.engine.first[path[0, BoxRow.PARENT]]
        self.script = list(self._labels(path))
        self.depths: dict[int, int] = {}
        self._label = functools.cache(self.heap.label)

    def find(self, flag: int, max_boxes: int) -> Visit | None:
        """A box with a flag; None if there is none near the path."""
        heap, seen, turns = self.heap, set[tuple[object, ...]](), itertools.count(1)
        waiting: list[tuple[int, int, int, Visit | None, Exit | None]] = [(0, 0, 0, None, None)]
        while waiting and len(seen) < max_boxes:
            cost, _, position, before, step = heapq.heappop(waiting)
            box = box_behind(heap, before.box, step) if before and step else heap.box_of(self.first)
            visit = Visit(box, before.depth + 1 if before else 0, before, step)
            flags = heap.run(Command.EXAMINE, box.address)
            key = box.shared, heap.messages(box.messages), *heap.sets(box)
            if key in seen or flags & UNDECIDED:
                continue
            seen.add(key)
            for bit in numbers_in(flags):
                self.depths.setdefault(1 << bit, visit.depth)
            if flags & flag:
                return visit
            for step, further in self._exits(box, position):
                change = 1 if further == position else _PROGRESS * (position - further)
                heapq.heappush(waiting, (cost + change, next(turns), further, visit, step))
        return None

    def _exits(self, box: Box, position: int) -> Iterator[tuple[Exit, int]]:
        """The exits that stay near the path, each with the position that it reaches."""
        heap = self.heap
        cover_mask = heap.messages(cover_mask_of(heap.memory, box))
        ahead: list[tuple[int, Shared | None, int]] = []
        for further, (shared, messages) in enumerate(self.script[position:], position + 1):
            if shared or messages & ~cover_mask:
                ahead.append((further, shared, messages & ~cover_mask))
                break
            if not messages:  # a joint step
                ahead.append((further, None, 0))
        for move in heap.memory.next:
            new, sent = self._label(move.label)
            fitting = (
                further
                for further, shared, messages in ahead
                if new == shared and not messages & ~sent and (shared or messages or not sent)
            )
            further = next(fitting, position)
            if further > position or not new:
                yield Exit(move.label, list(move)), further

    def _labels(self, path: Rows) -> Iterator[tuple[Shared | None, int]]:
        """The labels of a path, in the names of its first state."""
        heap, orders = self.heap, self.heap.engine.program.orders
        back = orders[0]
        for number, row in enumerate(path):
            heap.run(Command.READ_ROW, number, rows=path)
            if number:
                label = heap.memory.offer.label.address
                renamed = heap.run(Command.RENAME_LABEL, label, orders.index(back))
                yield heap.label(Label(heap.memory, renamed))
            back = tuple(
                tuple(old[new.index(name)] for name in range(len(new)))
                for old, new in zip(back, orders[row[BoxRow.ORDER]], strict=True)
            )


def box_behind(heap: Heap, box: Box, step: Exit) -> Box:
    """The box after an exit, before it is saturated."""
    move = Move(heap.memory, heap.memory.permanent.new_list(Move.HEADER, heap.nodes))
    move.label = step.label
    for node, members in enumerate(step.sets):
        move[node] = members
    return Box(heap.memory, heap.run(Command.BOX_AFTER, box.address, move.address))
