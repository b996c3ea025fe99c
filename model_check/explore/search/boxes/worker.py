"""A worker does tasks. A result depends on its task alone, so any worker may take it."""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import TypeVar

import numpy as np

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.kernel.heap import MOST_HEAP
from ionian.model_check.explore.search.boxes.kernel.records import (
    At,
    Box,
    Link,
    Long,
    Short,
    Vector,
)
from ionian.model_check.explore.search.boxes.store import (
    FIRST_CAPACITY,
    BoxEngine,
    Heap,
    ManyMessages,
    Rows,
)
from ionian.model_check.explore.search.storing.table import Words

T = TypeVar("T")
SLICE_SECONDS = 0.2
"""A worker reports so often. Only then does the search look at its limits."""
_BOXES_PER_CALL = 256


@dataclass(frozen=True)
class Looseness:
    """As bits: the loose kinds of messages, and the permits of the loose joint actions."""

    kinds: int = 0
    permits: int = 0
    beam: int = 0
    """If not 0, the most boxes of a shared value. Such a sweep proves nothing."""

    @property
    def adds_states(self) -> bool:
        """Whether boxes may hold states that are not reachable."""
        return bool(self.kinds or self.permits)


EXACT = Looseness()


@dataclass(frozen=True)
class Task:
    """The search of one shared value. The first `earlier` rows are boxes that it already has."""

    number: int
    looseness: Looseness
    wanted: int
    """The flags of the witnesses that are still looked for."""
    earlier: int
    rows: Rows


@dataclass(frozen=True)
class Done:
    """The result of a task: its new boxes, and those that it sends to other shared values."""

    number: int
    looseness: Looseness
    offers: int
    states: int
    """Roughly, the sum of the new boxes' sizes."""
    counts: Words
    """For each flag: how many new boxes have it. `first_box` has the first of them."""
    first_box: Words
    kept: Rows
    sent: Rows
    links: Rows | None = None
    """For a certificate. A saved search does not store them."""


@dataclass(frozen=True)
class Page:
    """The next words of a catalog."""

    dialect: int
    words: Words


@dataclass(frozen=True)
class Report:
    """What a worker has done in a slice of time. `boxes` are those of its unfinished task."""

    page: Page
    done: list[Done]
    boxes: int
    memory: int
    messages: Sequence[int] = ()
    """The words of all messages that the worker knows."""


class BoxWorker:
    """A heap, and the tasks that wait for it."""

    def __init__(self, engine: BoxEngine, dialect: int) -> None:
        self.engine, self.dialect = engine, dialect
        self.heap = Heap(engine, dialect, FIRST_CAPACITY)
        self.waiting = deque[Task]()
        self._messages = set[int]()
        self._looseness, self._has_begun = EXACT, False
        self._dialects, self._published = {dialect}, 0

    def work(self, pages: Sequence[Page], tasks: Sequence[Task], slices: int = 1) -> Report:
        """Read other workers' pages, accept more tasks, and work for some slices of time."""
        self.read(pages)
        self.waiting += tasks
        self.heap.link()
        done, end = [], time.perf_counter() + slices * SLICE_SECONDS
        while self.waiting:
            if self.with_room(self._advance):
                done.append(self._result(self.waiting.popleft()))
            if time.perf_counter() > end:
                break
        boxes = self.heap[Vector.BOXES + Vector.COUNT] - self.heap[At.EARLIER]
        boxes = max(0, boxes) * self._has_begun
        return Report(self.page(), done, boxes, memory.held(), [*self._messages_so_far()])

    def first_rows(self) -> Rows:
        """A row for each first state. Its parent is the number of that state."""
        heap = self.begin(EXACT, 0)
        for number, state in enumerate(self.engine.first):
            box = heap.box_of(state)
            heap.words[box + Box.SOURCE], heap.words[box + Box.PARENT] = -1, number
            heap.run(Command.SEND, box)
        return heap.rows(Vector.SENT)

    def begin(self, looseness: Looseness, wanted: int, number: int = 0, earlier: int = 0) -> Heap:
        """Empty the passing part of the heap, for a task or for other work."""
        if looseness != self._looseness:
            self.heap.run(Command.LOOSEN, looseness.kinds, looseness.permits)
            self._looseness = looseness
        self.heap.words[[At.LEFT_OUT, At.MOST_BOXES]] = 0, looseness.beam or MOST_HEAP
        self.heap.run(Command.BEGIN, number, earlier, wanted)
        return self.heap

    def with_room(self, work: Callable[[], T]) -> T:
        """Do some work, and repeat it in a wider heap whenever messages are too many."""
        while True:
            try:
                return work()
            except ManyMessages:
                self.renew(2 * self.heap.capacity)

    def renew(self, capacity: int) -> None:
        """Go on with an empty heap that has the same catalogs."""
        self._messages_so_far()
        pages = [Page(d, self.catalog(d)) for d in self._dialects]
        self.heap = Heap(self.engine, self.dialect, capacity)
        self._looseness, self._has_begun = EXACT, False
        self.read(pages)

    def catalog(self, dialect: int) -> Words:
        """This worker's copy of a catalog."""
        return self.heap.vector(Long.CATALOGS + Vector.SIZE * dialect)

    def read(self, pages: Iterable[Page]) -> None:
        """Add pages to the catalogs."""
        for page in pages:
            self._dialects.add(page.dialect)
            at = self.heap.run(Command.GROW_CATALOG, page.dialect, len(page.words))
            self.heap.words[at : at + len(page.words)] = page.words
            self.heap.run(Command.ADD_PAGES, page.dialect, len(page.words))

    def page(self) -> Page:
        """What this worker has added to its catalog since the last page."""
        words = self.catalog(self.dialect)[self._published :].copy()
        self._published += len(words)
        return Page(self.dialect, words)

    def _messages_so_far(self) -> set[int]:
        self._messages.update(self.heap.items(Long.MESSAGES))
        return self._messages

    def _advance(self) -> int:
        task = self.waiting[0]
        if not self._has_begun:
            self.begin(task.looseness, task.wanted, task.number, task.earlier)
            self._has_begun = True
        return self.heap.run(Command.WORK, _BOXES_PER_CALL, rows=task.rows)

    def _result(self, task: Task) -> Done:
        heap, self._has_begun = self.heap, False
        sent, links = heap.rows(Vector.SENT), heap.vector(Vector.LINKS).reshape(-1, Link.SIZE)
        return Done(
            task.number,
            task.looseness,
            heap[At.OFFERS],
            heap[At.STATES],
            heap.words[Short.COUNTS :][:64].copy(),
            heap.words[Short.FIRST_BOX :][:64].copy(),
            heap.rows(Vector.KEPT),
            sent[np.argsort(sent[:, Box.SHARED], kind="stable")],
            links.astype(np.int32) if self.engine.options.certify else None,
        )
