"""Tries a deletion on the runs that it could change, up to the first that fails.

Each trial has a fork of this process, so a mutant that is found costs a fraction of a second.
"""

import gc
import resource
import signal
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import count
from multiprocessing.connection import Connection
from types import FunctionType
from typing import Any, NamedTuple

from benchmarks.mutation.deletions import Deletion, Place
from benchmarks.mutation.effects import Probes
from benchmarks.mutation.import_time import repeat_assignments
from benchmarks.page import BenchmarkError
from ionian.conformance.campaign import MIX
from ionian.conformance.scenarios.outcome import Outcome
from ionian.conformance.scenarios.runs import Planned, Runs
from ionian.platforms.children import Child, StartMethod, wait_for

ENDLESS = "does not end"
SECONDS_FOR_A_RUN = 4
"""In processor time. The slowest run of the unchanged code takes less than one."""
MEMORY = 3 << 30


@dataclass(frozen=True)
class CoveredRun:
    """A run of the unchanged code."""

    name: str
    """A script with its nodes, as in `gap/3`, or a seed's nth other run, as in `3.17`."""
    method: str
    arguments: tuple[Any, ...]
    keywords: Mapping[str, Any]
    cost: int
    """Its events and its steps of the spec."""
    effects: Mapping[int, int]
    """As in `Probes`."""

    def make(self, runs: Runs) -> Outcome:
        """Repeat it."""
        outcome: Outcome = getattr(runs, self.method)(*self.arguments, **self.keywords)
        return outcome


def covered_runs(
    runs: Runs, seeds: range, mutants: Sequence[Deletion], loaded: Mapping[Place, FunctionType]
) -> Iterator[CoveredRun]:
    """The runs of some seeds, each with the mutants that could change it."""
    probes, made = Probes(mutants), list[Planned]()

    def make(planned: Planned) -> Outcome:
        probes.effects.clear()
        made.append(planned)
        return runs.make(planned)

    with probes.inserted(loaded):
        repeat_assignments(runs.cluster.package())
        at_import = dict.fromkeys(probes.effects, 0)  # these mutants could change any run
        for seed in seeds:
            nodes, positions = MIX[seed % len(MIX)], count()
            for outcome in runs.outcomes(seed, nodes, make):
                if outcome.failure is not None:
                    fix = f"see ionian refine impl {runs.name}"
                    raise BenchmarkError(f"the unchanged code fails in seed {seed}; {fix}")
                planned, cost = made.pop(), outcome.events + outcome.steps + 1
                method = planned.func.__name__
                if method == "scenario":
                    name = f"{planned.args[0].__name__}/{nodes}"
                else:
                    name = f"{seed}.{next(positions)}"
                effects = at_import | probes.effects
                yield CoveredRun(name, method, planned.args, planned.keywords, cost, effects)


def runs_for(number: int, covered: Sequence[CoveredRun]) -> list[CoveredRun]:
    """The runs that a mutant could change, in the order in which it gets them.

    Those in which its code has a certain effect come first. Among them, the next run of the command
    alternates with the run that has the most effects for its cost.
    """
    affected = [run for run in covered if number in run.effects]
    certain = [run for run in affected if run.effects[number]]
    dense = sorted(certain, key=lambda run: -run.effects[number] / run.cost)
    alternating = [run for pair in zip(certain, dense, strict=True) for run in pair]
    return [*{run.name: run for run in (*alternating, *affected)}.values()]


class Finding(NamedTuple):
    """How a mutant has been found."""

    run: str
    by: str
    """The check that fails, the error that ends the command, or ENDLESS."""
    is_divergence: bool = False


def trial(
    runs: Runs, mutant: Deletion, function: FunctionType, chosen: Sequence[CoveredRun]
) -> Finding | None:
    """Make some runs with the mutant in the place of `function`. None if it survives them."""
    if not chosen:
        return None
    child = Child(partial(_try_here, runs, mutant, function, chosen), StartMethod.FORK)
    finding: Finding | None = None
    try:
        while True:
            finding = child.pipe.recv()
    except EOFError:
        wait_for(child.process)
    child.pipe.close()
    status = child.process.exitcode
    if status not in (0, -signal.SIGPROF):
        raise BenchmarkError(f"the trial of {mutant.name} has ended with status {status}")
    return finding


def _try_here(
    runs: Runs,
    mutant: Deletion,
    function: FunctionType,
    chosen: Sequence[CoveredRun],
    writer: Connection,
) -> None:
    """The last message is the result, also if the timer ends this process."""
    resource.setrlimit(resource.RLIMIT_DATA, (MEMORY, MEMORY))
    function.__code__ = mutant.code()
    for run in chosen:
        writer.send(Finding(run.name, ENDLESS))
        signal.setitimer(signal.ITIMER_PROF, SECONDS_FOR_A_RUN)
        try:
            if run is chosen[0]:
                repeat_assignments(runs.cluster.package())
            failure = run.make(runs).failure
        except Exception as error:
            writer.send(Finding(run.name, type(error).__name__))
            return
        if failure is not None:
            writer.send(Finding(run.name, failure.check.name, is_divergence=True))
            return
        gc.collect(0)
    writer.send(None)
