"""The interface with which release 0.4.0 ran single runs of `--against`, on the present runner."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ionian.conformance.refactor_check.coverage.extent import Extent
from ionian.conformance.refactor_check.differential.behaviour import Example
from ionian.conformance.refactor_check.runner import Origin, Runner, RunResult
from ionian.conformance.refactor_check.versions import Versions
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.runs import Planned


class RunName(NamedTuple):
    """A run, by its position in `Runs.plan`."""

    seed: int
    nodes: int
    position: int


@dataclass
class Settled:
    """A `RunResult` with the name of its run."""

    run: RunName
    way: Origin
    outcome: Outcome | None = None
    extent: Extent = field(default_factory=Extent)
    examples: list[Example] = field(default_factory=list)
    differing: int = 0
    obstacles: Counter[str] = field(default_factory=Counter)


class Bench:
    """A `Runner` that takes the names of runs."""

    def __init__(self, versions: Versions) -> None:
        self._runner = Runner(versions)

    def __getattr__(self, name: str) -> object:
        return getattr(self._runner, name)

    def settle(self, run: RunName, afresh: bool) -> Settled:
        """Execute a run. None is recorded, so each is made afresh."""
        return _named(run, self._runner.result_of(self._planned(run)))

    def recall(self, run: RunName) -> Settled:
        """The answer of an empty cache."""
        return Settled(run, Origin.UNKNOWN)

    def _planned(self, run: RunName) -> Planned:
        return [*self._runner.watched.plan(run.seed, run.nodes)][run.position]


class Crew:
    """Executes runs in this process. The worker pool, which has replaced it, takes whole seeds."""

    def __init__(self, versions: Versions, bench: Bench) -> None:
        self._bench = bench

    def settle(self, runs: Sequence[RunName], *, afresh: bool) -> Iterator[Settled]:
        """The result of each run."""
        return (self._bench.settle(run, afresh) for run in runs)

    def stop(self) -> None:
        """There is no process to stop."""


def _named(run: RunName, found: RunResult) -> Settled:
    comparison = found.examples, found.differing, found.obstacles
    return Settled(run, found.origin, found.outcome, found.extent, *comparison)
