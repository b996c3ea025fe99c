"""Assigns tasks to workers: threads of this process, or processes on other machines."""

import time
import traceback
from collections import deque
from collections.abc import Callable, Generator, Iterator, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import closing, suppress
from dataclasses import dataclass, field

from ionian.model_check.explore.common.contract import Stopped, WorkerLost
from ionian.model_check.explore.common.memory import if_it_fits
from ionian.model_check.explore.search.boxes.journal import Journal
from ionian.model_check.explore.search.boxes.kernel.records import MAX_CATALOGS
from ionian.model_check.explore.search.boxes.store import BoxEngine
from ionian.model_check.explore.search.boxes.worker import (
    SLICE_SECONDS,
    BoxWorker,
    Done,
    Page,
    Report,
    Task,
)
from ionian.platforms import cores
from ionian.platforms.threads import ThreadPool

type Work = Callable[[Sequence[Page], Sequence[Task]], Report]
"""`BoxWorker.work`, wherever that worker is. It may raise WorkerLost."""
type StartWorkers = Callable[[BoxEngine, int], Sequence[Work]]
"""Starts remote workers, whose catalog ids begin at a given number."""

FEW_ROWS = 128
"""A round with fewer rows is not worth a second thread, whose memo tables start empty."""
_MAX_STARTS = 3


@dataclass(eq=False)
class _Member:
    work: Work
    catalog_id: int
    pages_seen: int = 0
    tasks: deque[Task] = field(default_factory=deque)
    boxes: int = 0
    memory: int = 0
    worker: BoxWorker | None = None
    """Only in this process."""


class WorkerPool:
    """The workers of a search. One of them, `own`, is always in this process."""

    def __init__(
        self,
        engine: BoxEngine,
        journal: Journal | None = None,
        start_workers: StartWorkers | None = None,
    ) -> None:
        self.engine, self.journal, self.start_workers = engine, journal, start_workers
        self.pages = list(journal.pages) if journal else []
        catalog_id = max((page.catalog_id for page in self.pages), default=-1) + 1
        self._own = BoxWorker(engine, catalog_id)
        self._at_home = _Member(self._own.work, catalog_id, worker=self._own)
        self._max_threads = engine.options.workers
        self.members = [] if start_workers else [self._at_home]
        self._next_catalog_id, self._starts = catalog_id + 1, 0
        self.start_seconds = 0.0
        self.first_rows = self._own.with_room(self._own.first_rows)
        self._note(self._own.page(), [])
        self.messages = set(self._own.heap.message_words)
        """The words of all messages that the workers have met."""

    @property
    def own(self) -> BoxWorker:
        """The worker in this process, with all pages. Only for the time between two rounds."""
        self._own.read(self._unseen(self._at_home))
        return self._own

    @property
    def memory_elsewhere(self) -> int:
        """The bytes that workers in other processes hold."""
        return sum(member.memory for member in self.members) if self.start_workers else 0

    def do(self, tasks: Sequence[Task], look: Callable[[int, int], None]) -> list[Done]:
        """The results of a round's tasks, in order.

        After each report, `look` gets the numbers of new boxes and of unfinished tasks.
        """
        saved = self.journal.take(tasks) if self.journal else []
        results = {done.number: done for done in saved}
        boxes = sum(len(done.kept) for done in saved)
        # The largest first, so that the round does not end with one busy worker.
        left = sorted((t for t in tasks if t.number not in results), key=lambda t: -len(t.rows))
        with closing(self._reports(deque(left))) as reports:
            for member, report in reports:
                self._note(report.page, report.done)
                self.messages.update(report.messages)
                member.boxes, member.memory = report.boxes, report.memory
                for done in report.done:
                    member.tasks.popleft()
                    results[done.number], self._starts = done, 0
                    boxes += len(done.kept)
                look(boxes + sum(m.boxes for m in self.members), len(tasks) - len(results))
        return [results[task.number] for task in tasks]

    def _reports(self, waiting: deque[Task]) -> Generator[tuple[_Member, Report]]:
        rows = sum(len(task.rows) for task in waiting)
        workers = min(cores.usable(self._max_threads), len(waiting))
        if not self.start_workers and (workers <= 1 or rows < FEW_ROWS):
            member = self._at_home
            while waiting or member.tasks:
                yield member, member.work(self._unseen(member), _dealt(member, waiting, rows))
        while waiting:
            self._add_workers(min(workers, self._max_threads))
            yield from self._side_by_side(waiting)

    def _side_by_side(self, waiting: deque[Task]) -> Iterator[tuple[_Member, Report]]:
        """Keep all members busy, until no task or no member is left."""
        running: dict[Future[Report], _Member] = {}
        pool = ThreadPool(len(self.members))
        try:
            while True:
                for member in self.members:
                    if (waiting or member.tasks) and member not in running.values():
                        # Shrinking batches need few calls, and still let all workers finish
                        # together.
                        rows = sum(len(task.rows) for task in waiting) // (3 * len(self.members))
                        given = self._unseen(member), _dealt(member, waiting, rows)
                        running[pool.submit(member.work, *given)] = member
                if not running:
                    return
                for ended in wait(running, SLICE_SECONDS, FIRST_COMPLETED).done:
                    member, error = running.pop(ended), ended.exception()
                    if isinstance(error, WorkerLost):
                        self.members.remove(member)
                        waiting.extendleft(member.tasks)
                    elif isinstance(error, MemoryError) and self._dismiss(member):
                        waiting.extendleft(member.tasks)
                        traceback.clear_frames(error.__traceback__)  # they hold its heap
                    else:
                        yield member, ended.result()
        finally:
            pool.shutdown(wait=not self.start_workers)  # a worker elsewhere may hang

    def _dismiss(self, member: _Member) -> bool:
        """Leave the memory of a thread to the others. Returns whether there are any."""
        others = [other for other in self.members if other is not member]
        if member.worker is None or not others or others[0].worker is None:
            return False
        self.members, self._max_threads = others, len(others)
        self._at_home, self._own = others[0], others[0].worker
        del member.worker.heap
        return True

    def _add_workers(self, threads: int) -> None:
        while not self.start_workers and len(self.members) < threads:
            worker = if_it_fits(lambda: BoxWorker(self.engine, self._next_catalog_id))
            if worker is None:
                self._max_threads = len(self.members)
                return
            self._add(worker.work, worker)
        while self.start_workers and not self.members:
            if self._starts == _MAX_STARTS:
                raise Stopped(f"all workers were lost, {_MAX_STARTS} times")
            self._starts += 1
            began = time.perf_counter()
            with suppress(WorkerLost):
                for work in self.start_workers(self.engine, self._next_catalog_id):
                    self._add(work)
            self.start_seconds += time.perf_counter() - began

    def _add(self, work: Work, worker: BoxWorker | None = None) -> None:
        if self._next_catalog_id >= MAX_CATALOGS:
            raise Stopped(f"a search can have {MAX_CATALOGS:,} workers in all")
        self.members.append(_Member(work, self._next_catalog_id, worker=worker))
        self._next_catalog_id += 1

    def _unseen(self, member: _Member) -> list[Page]:
        pages, member.pages_seen = self.pages[member.pages_seen :], len(self.pages)
        if not self.start_workers and len(self.members) == self._max_threads:
            self._drop_read_pages()
        return [page for page in pages if page.catalog_id != member.catalog_id]

    def _drop_read_pages(self) -> None:
        """Each worker has its own copy, and no further worker will need one."""
        read = min(member.pages_seen for member in self.members)
        del self.pages[:read]
        for member in self.members:
            member.pages_seen -= read

    def _note(self, page: Page, done: list[Done]) -> None:
        if len(page.words) and (self.start_workers or self.engine.options.workers > 1):
            self.pages.append(page)
        if self.journal:
            self.journal.add(page, done)


def _dealt(member: _Member, waiting: deque[Task], rows: int) -> list[Task]:
    """Give an idle worker the next tasks, with about the given number of rows."""
    if member.tasks:
        return []
    while waiting and rows >= 0:
        member.tasks.append(waiting.popleft())
        rows -= len(member.tasks[-1].rows)
    return list(member.tasks)
