"""Runs the tasks of a search over boxes (`../boxes/worker_pool.py`) on remote workers."""

import typing
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import replace
from functools import partial
from typing import Any

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import Options, Outcome, auditing
from ionian.model_check.explore.search.audit.search import audit_sample
from ionian.model_check.explore.search.boxes.search import BoxSearch
from ionian.model_check.explore.search.boxes.store import BoxEngine
from ionian.model_check.explore.search.boxes.sweep import sample_of
from ionian.model_check.explore.search.boxes.worker import BoxWorker, Page, Report, Task
from ionian.model_check.explore.search.boxes.worker_pool import Work
from ionian.model_check.explore.search.distributed import search
from ionian.model_check.explore.search.distributed.part import demand_versions, versions
from ionian.spec.language import Protocol

_SLICES = 4
"""A worker idles while its report travels, so it reports less often than a thread."""


class BoxWorkerGroup(search.WorkerGroup, typing.Protocol):
    """A group of `BoxPart`s, which need not wait for each other."""

    def call_one(self, number: int, method: str, seconds: float, *arguments: object) -> Any:
        """Call a method of one part. Raises `WorkerLost` as `call` does."""


class BoxPart:
    """A worker in a process of its own. It holds nothing that the search could lose."""

    def __init__(self, protocol: Protocol, options: Options, number: int, _: int) -> None:
        self.engine, self.number = BoxEngine(protocol, options), number

    def begin(self, expected: dict[str, str], first_catalog_id: int, base: Words) -> None:
        """Raise IonianError if this worker cannot take part."""
        demand_versions(self.engine, expected)
        self.engine.base = base  # the search may begin at another state than the spec
        self.worker = BoxWorker(self.engine, first_catalog_id + self.number)

    def work(self, pages: Sequence[Page], tasks: Sequence[Task]) -> Report:
        """`BoxWorker.work`, within this worker's share of the memory."""
        memory.end_above(self.engine.memory_limit, memory.held())
        return self.worker.work(pages, tasks, _SLICES)


def explore_boxes(
    protocol: Protocol, options: Options, start: Callable[[Options], BoxWorkerGroup]
) -> Outcome:
    """The search over boxes. `start` is called again if a worker group has lost all its workers."""
    with ExitStack() as running:

        def start_workers(engine: BoxEngine, catalog_id: int) -> list[Work]:
            running.close()
            group = start(replace(options, save=None, start=None, max_time=None, progress=None))
            running.callback(group.close)
            given = versions(engine), catalog_id, engine.base
            group.call(["begin"], [given] * group.size, search.LEAST_TIMEOUT)
            return [
                partial(group.call_one, i, "work", search.LEAST_TIMEOUT) for i in range(group.size)
            ]

        finished = BoxSearch(protocol, options, start_workers)
        outcome = finished.run()
    if options.audit and outcome.found_nothing:
        with auditing(outcome):
            audit_sample(protocol, options, outcome, sample_of(finished.sweep))
    return outcome
