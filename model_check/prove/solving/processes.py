"""Runs provers in several processes. If a process dies, only its obligation is lost."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from functools import partial

import z3

from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover, Support
from ionian.model_check.shared.process import workers
from ionian.spec.language import Protocol

IN_THIS_PROCESS = -1
"""In the place of a number of jobs: start no process. Then the task need not be picklable."""


@dataclass(frozen=True)
class Task:
    """The data for a worker process.

    `load` returns the protocol there, because classes from a user's file cannot be sent between
    processes.
    """

    load: Callable[[], type[Protocol]]
    without: frozenset[str]
    hints: Mapping[Obligation, Discharge]
    limits: Limits
    related: Mapping[Obligation, Support] = field(default_factory=dict)
    """The lemmas to add if a hint is missing or fails."""


def _begin(task: Task) -> Callable[[Obligation], Discharge]:
    try:
        prover = Prover(task.load(), task.without, task.limits)
    except z3.Z3Exception as error:
        raise MemoryError(str(error)) from error
    return lambda obligation: _discharge(prover, obligation, task)


def _discharge(prover: Prover, obligation: Obligation, task: Task) -> Discharge:
    began = time.perf_counter()
    try:
        related = task.related.get(obligation, ())
        return prover.discharge(obligation, task.hints.get(obligation), related)
    except (MemoryError, z3.Z3Exception) as error:
        return Discharge(
            obligation, "unknown", time.perf_counter() - began, reason=str(error) or "out of memory"
        )


def _lost(obligation: Obligation, reason: str, seconds: float) -> Discharge:
    return Discharge(obligation, "unknown", seconds, reason=reason)


class Worker(workers.Worker[Obligation, Discharge]):
    """A prover's process. The outcome is `unknown` if the process dies."""

    def __init__(self, task: Task) -> None:
        super().__init__(partial(_begin, task), _lost)

    @property
    def obligation(self) -> Obligation | None:
        """The obligation that the process is working on."""
        return self.job

    def give(self, obligation: Obligation) -> None:
        """Send the process an obligation. `take` returns the outcome."""
        super().give(obligation)


def discharge_all(
    task: Task, obligations: Sequence[Obligation], jobs: int, progress: Callable[[Discharge], None]
) -> None:
    """Discharge obligations in several processes.

    `progress` receives each outcome as it comes. No process outlives the call.
    """
    if jobs == IN_THIS_PROCESS:
        prover = Prover(task.load(), task.without, task.limits)
        for obligation in obligations:
            progress(_discharge(prover, obligation, task))
        return
    with closing(workers.share(obligations, partial(Worker, task), jobs)) as outcomes:
        for outcome in outcomes:
            progress(outcome)
