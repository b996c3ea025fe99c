"""A worker runs tasks. A result depends on its task alone, so any worker may run it."""

import time
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass

import numpy as np

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.kernel.records import BoxRow, Link, Tally
from ionian.model_check.explore.search.boxes.store import (
    FIRST_CAPACITY,
    BoxEngine,
    Heap,
    ManyMessages,
    Rows,
)
from ionian.model_check.explore.search.storing.heap import MAX_HEAP, as_array

SLICE_SECONDS = 0.2
"""The interval between a worker's reports. Only then does the search check its limits."""
_BOXES_PER_CALL = 256


@dataclass(frozen=True)
class Relaxation:
    """An over-approximation, as bits: the relaxed kinds of messages and joint actions."""

    kinds: int = 0
    permits: int = 0
    beam: int = 0
    """If not 0, the maximum number of boxes of a shared value. Such a sweep proves nothing."""

    @property
    def adds_states(self) -> bool:
        """Whether boxes may hold states that are not reachable."""
        return bool(self.kinds or self.permits)


EXACT = Relaxation()


@dataclass(frozen=True)
class Task:
    """A batch of tasks, from `number` on. Each is the search of one shared value."""

    number: int
    relaxation: Relaxation
    wanted: int
    """The flags of the witnesses that are still looked for."""
    sizes: Words
    """For each task: how many of its first rows are boxes that it already has, and all its rows."""
    rows: Rows


@dataclass(frozen=True)
class Done:
    """The result of a batch: its new boxes, and those that it sends to other shared values."""

    number: int
    relaxation: Relaxation
    figures: Words
    """For each task: the columns of `Tally` before the flags, with its own numbers of rows."""
    counts: Words
    """For each task and flag: how many new boxes have it. `first_box` has the first of them."""
    first_box: Words
    kept: Rows
    sent: Rows
    links: Rows | None = None
    """For a certificate. A saved search does not store them."""


@dataclass(frozen=True)
class Page:
    """The next words of a catalog."""

    catalog_id: int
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

    def __init__(self, engine: BoxEngine, catalog_id: int) -> None:
        self.engine, self.catalog_id = engine, catalog_id
        self.heap = Heap(engine, catalog_id, FIRST_CAPACITY)
        self.waiting = deque[Task]()
        self._messages = set[int]()
        self._relaxation, self._has_begun = EXACT, False
        self._catalog_ids, self._published = {catalog_id}, 0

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
        task = self.heap.memory.task
        written = task.kept.count // (BoxRow.SETS + self.heap.nodes)
        boxes = int(written + max(0, task.boxes.count - task.earlier)) * self._has_begun
        return Report(self.page(), done, boxes, memory.held(), [*self._messages_so_far()])

    def first_rows(self) -> Rows:
        """A row for each first state. Its parent is the number of that state."""
        heap = self.begin(EXACT, 0)
        for number, state in enumerate(self.engine.first):
            box = heap.box_of(state)
            box.source, box.parent = -1, number
            heap.run(Command.SEND, box.address)
        return heap.rows(heap.memory.task.sent)

    def begin(self, relaxation: Relaxation, wanted: int, number: int = 0, earlier: int = 0) -> Heap:
        """Empty the per-task arena, for a task or for other work."""
        if relaxation != self._relaxation:
            self.heap.run(Command.RELAX, relaxation.kinds, relaxation.permits)
            self._relaxation = relaxation
        self.heap.memory.left_out, self.heap.memory.max_boxes = 0, relaxation.beam or MAX_HEAP
        self.heap.run(Command.BEGIN, number, earlier, wanted)
        return self.heap

    def with_room[T](self, work: Callable[[], T]) -> T:
        """Do some work, and repeat it in a wider heap whenever messages are too many."""
        while True:
            try:
                return work()
            except ManyMessages:
                self.renew(2 * self.heap.capacity)

    def renew(self, capacity: int) -> None:
        """Continue with an empty heap that has the same catalogs."""
        self._messages_so_far()
        pages = [Page(d, self.catalog(d)) for d in self._catalog_ids]
        self.heap = Heap(self.engine, self.catalog_id, capacity)
        self._relaxation, self._has_begun = EXACT, False
        self.read(pages)

    def catalog(self, catalog_id: int) -> Words:
        """This worker's copy of a catalog."""
        return self.heap.vector(self.heap.memory.catalogs[catalog_id])

    def read(self, pages: Iterable[Page]) -> None:
        """Add pages to the catalogs."""
        for page in pages:
            self._catalog_ids.add(page.catalog_id)
            catalog = self.heap.memory.catalogs[page.catalog_id]
            catalog.extend(len(page.words), 1)
            self.heap.vector(catalog)[catalog.count - len(page.words) :] = page.words
            self.heap.run(Command.ADD_PAGES, page.catalog_id, len(page.words))
            self.heap.discard_old_copy(page.catalog_id)

    def page(self) -> Page:
        """What this worker has added to its catalog since the last page."""
        words = self.catalog(self.catalog_id)[self._published :].copy()
        self._published += len(words)
        self.heap.discard_old_copy(self.catalog_id)
        return Page(self.catalog_id, words)

    def _messages_so_far(self) -> set[int]:
        self._messages.update(self.heap.message_words)
        return self._messages

    def _advance(self) -> int:
        task = self.waiting[0]
        if not self._has_begun:
            self.begin(task.relaxation, task.wanted, task.number, task.sizes.item(0))
            batch = self.heap.memory.batch
            batch.count = task.sizes.size
            as_array(batch, batch.count)[:] = task.sizes.ravel()
            self._has_begun = True
        return self.heap.run(Command.WORK, _BOXES_PER_CALL, task.wanted, rows=task.rows)

    def _result(self, task: Task) -> Done:
        heap, self._has_begun = self.heap, False
        ended = heap.memory.task
        kept, sent = heap.rows(ended.kept), heap.rows(ended.sent)
        links = heap.vector(ended.links).reshape(-1, Link.SIZE)
        recorded = links.astype(np.int32) if self.engine.options.certify else None
        tallies = as_array(ended.tallies.start, len(task.sizes) * Tally.SIZE).reshape(
            -1, Tally.SIZE
        )
        figures, flags = tallies[:, : Tally.FLAGS].copy(), tallies[:, Tally.FLAGS :]
        figures[1:, Tally.KEPT :] -= tallies[:-1, Tally.KEPT : Tally.FLAGS]
        flags = flags.astype(np.min_scalar_type(flags.max()))  # a round keeps those of all tasks
        counts, first_box = flags[:, :64], flags[:, 64:]
        return Done(task.number, task.relaxation, figures, counts, first_box, kept, sent, recorded)
