"""An exact search along a path of boxes, which checks that a flag at its end is not spurious.

An over-approximate path omits the steps that send relaxed messages. So this search tries detours,
few at first. Its boxes are exact and never renamed, so whatever it finds is reachable.
"""

from __future__ import annotations

import functools
import heapq
import itertools
from collections.abc import Iterator
from dataclasses import dataclass

from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.kernel.records import UNDECIDED, At, Box, Long, Short
from ionian.model_check.explore.search.boxes.store import Heap, Rows, numbers_in
from ionian.model_check.explore.search.boxes.worker import EXACT, BoxWorker

_PROGRESS = 2
"""In the search's priority, one step along the path offsets this many detours."""


@dataclass(frozen=True)
class Visit:
    """A saturated box. `exit` has the label and the sets by which it follows from `before`."""

    box: int
    depth: int
    before: Visit | None
    exit: list[int]


class PathSearch:
    """One attempt. `depths` has each flag that it has seen."""

    def __init__(self, worker: BoxWorker, path: Rows, wanted: int, left_out: int = 0) -> None:
        self.heap = worker.begin(EXACT, wanted)
        self.heap.words[At.LEFT_OUT] = left_out
        self.first = worker.engine.first[path[0, Box.PARENT]]
        self.script = list(self._labels(path))
        self.depths: dict[int, int] = {}
        self._label = functools.cache(self.heap.label)

    def find(self, flag: int, most: int) -> Visit | None:
        """A box with a flag; None if there is none near the path."""
        heap, seen, turns = self.heap, set[tuple[int, ...]](), itertools.count(1)
        waiting: list[tuple[int, int, int, Visit | None, list[int]]] = [(0, 0, 0, None, [])]
        while waiting and len(seen) < most:
            cost, _, position, before, step = heapq.heappop(waiting)
            box = box_behind(heap, before.box, step) if before else heap.box_of(self.first)
            visit = Visit(box, before.depth + 1 if before else 0, before, step)
            flags = heap.run(Command.EXAMINE, box)
            key = heap[box + Box.SHARED], heap.messages(box + Box.MESSAGES), *heap.sets(box)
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

    def _exits(self, box: int, position: int) -> Iterator[tuple[list[int], int]]:
        """The exits that stay near the path, each with the position that it reaches."""
        heap = self.heap
        cover_mask = heap.messages(box + Box.MESSAGES + heap.capacity)
        ahead = []
        for further, (shared, messages) in enumerate(self.script[position:], position + 1):
            if shared or messages & ~cover_mask:
                ahead.append((further, shared, messages & ~cover_mask))
                break
            if not messages:  # a joint step
                ahead.append((further, 0, 0))
        words, size = heap.items(Long.NEXT), 1 + heap.nodes
        for at in range(0, len(words), size):
            new, sent = self._label(words[at])
            fitting = (
                further
                for further, shared, messages in ahead
                if new == shared and not messages & ~sent and (shared or messages or not sent)
            )
            further = next(fitting, position)
            if further > position or not new:
                yield words[at : at + size], further

    def _labels(self, path: Rows) -> Iterator[tuple[int, int]]:
        """The labels of a path, in the names of its first state."""
        heap, orders = self.heap, self.heap.engine.program.orders
        back = orders[0]
        for number, row in enumerate(path):
            heap.run(Command.READ_ROW, number, rows=path)
            if number:
                label = heap[Short.OFFER + Box.LABEL]
                yield heap.label(heap.run(Command.RENAME_LABEL, label, orders.index(back)))
            back = tuple(
                tuple(old[new.index(name)] for name in range(len(new)))
                for old, new in zip(back, orders[row[Box.ORDER]], strict=True)
            )


def box_behind(heap: Heap, box: int, step: list[int]) -> int:
    """The box after an exit, before it is saturated."""
    return heap.run(Command.BOX_AFTER, box, heap.new_list(step))
