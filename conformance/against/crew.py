"""Shares runs between this process and helpers on the other cores."""

from __future__ import annotations

import gc
import os
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from multiprocessing.connection import wait
from typing import NamedTuple

from ionian.conformance.against.bench import Bench, RunName, Settled
from ionian.conformance.against.digests import digest_of
from ionian.conformance.against.probes import Sightings
from ionian.conformance.against.revision import Files, Revision
from ionian.conformance.against.versions import Versions
from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.model_check.shared.process.workers import Worker

_MOST_HELPERS = 3
_FEWEST_RUNS = 300
"""Fewer runs are not worth the start of a helper."""
_BATCH = 12


class _Batch(NamedTuple):
    runs: list[RunName]
    afresh: bool
    sightings: list[Sightings]


@dataclass
class _Answer:
    left: list[RunName]
    """The runs that the main process must make itself."""
    settled: list[Settled] = field(default_factory=list)
    sightings: list[Sightings] = field(default_factory=list)
    """Empty if the helper is of no use."""


class Crew:
    """`stop` ends the helpers. One that dies only costs time."""

    def __init__(self, versions: Versions, bench: Bench) -> None:
        self._bench = bench
        given = versions.runs.name, versions.revision, versions.new.files
        self._begin = partial(_begin, *given, _signature(versions, bench))
        self._helpers: list[Worker[_Batch, _Answer]] = []
        self._has_example = False

    def settle(self, runs: Sequence[RunName], *, afresh: bool) -> Iterator[Settled]:
        """The result of each run, roughly in this order."""
        if len(runs) >= _FEWEST_RUNS and not self._helpers:
            self._start()
        due = deque(runs)
        while (busy := [h.pipe for h in self._helpers if h.job and h.job.runs]) or due:
            if due:
                yield self._own(due.popleft(), afresh)
            else:
                wait(busy)
            for helper in list(self._helpers):
                if helper.job is not None and helper.pipe.poll():
                    yield from self._take(helper)
                if helper.job is None and helper in self._helpers and len(due) > 1:
                    batch = [due.popleft() for _ in range(min(_BATCH, len(due) // 2))]
                    helper.give(_Batch(batch, afresh, _sightings(self._bench)))

    def stop(self) -> None:
        """End the helpers."""
        while self._helpers:
            self._helpers.pop().stop()

    def _start(self) -> None:
        for _ in range(min(_MOST_HELPERS, (os.cpu_count() or 1) - 1)):
            self._helpers.append(Worker(self._begin, lambda batch, *_: _Answer(batch.runs)))
            # No run waits for a helper that is still starting.
            self._helpers[-1].give(_Batch([], False, _sightings(self._bench)))

    def _own(self, run: RunName, afresh: bool) -> Settled:
        found = self._bench.settle(run, afresh)
        self._has_example |= bool(found.examples)
        return found

    def _take(self, helper: Worker[_Batch, _Answer]) -> Iterator[Settled]:
        answer = helper.take()
        if answer.sightings:
            _learn(self._bench, answer.sightings)
        else:
            self._helpers.remove(helper)
            helper.stop()
        for found in answer.settled:
            is_wanted = found.differing and not self._has_example
            yield self._own(found.run, True) if is_wanted else found
        yield from (self._own(run, True) for run in answer.left)


def _sightings(bench: Bench) -> list[Sightings]:
    return [probes.sightings for probes in bench.probes]


def _learn(bench: Bench, sightings: list[Sightings]) -> None:
    for probes, seen in zip(bench.probes, sightings, strict=True):
        probes.learn(seen)


def _signature(versions: Versions, bench: Bench) -> str:
    targets = [
        (t.text, t.node.lineno) for t in (*versions.changes.added, *versions.changes.removed)
    ]
    return digest_of((bench.key, bench.runs_its_files, targets))


def _begin(
    name: str, revision: Revision, files: Files, signature: str
) -> Callable[[_Batch], _Answer]:
    """In a helper. It has imported the files anew, and the user may have saved one since."""
    gc.set_threshold(100_000)
    versions = Versions(IMPLEMENTATIONS[name], revision, files)
    bench = Bench(versions)
    is_same = versions.is_on_disk() and _signature(versions, bench) == signature
    return partial(_work, bench) if is_same else lambda batch: _Answer(batch.runs)


def _work(bench: Bench, batch: _Batch) -> _Answer:
    """Failures and examples hold live objects, so the main process makes such runs again."""
    _learn(bench, batch.sightings)
    settled = []
    for run in batch.runs:
        found = bench.settle(run, batch.afresh)
        if found.outcome is not None and found.outcome.failure is not None:
            break
        settled.append(replace(found, examples=[]))
    return _Answer(batch.runs[len(settled) :], settled, _sightings(bench))
