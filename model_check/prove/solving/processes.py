"""Runs provers in several processes. If a process dies, only its obligation is lost."""

import time
from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace
from functools import partial

import z3

from ionian.model_check.prove.counterexamples.false_lemmas import LemmaSearch
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.solving.cache import Caching, ObligationCache
from ionian.model_check.prove.solving.prover import Discharge, Limits, Postponed, Prover, Support
from ionian.platforms import workers
from ionian.spec.language import Protocol

IN_THIS_PROCESS = -1
"""In the place of a number of jobs: start no process. Then the task need not be picklable."""

type _Job = Obligation | Postponed
type _Outcome = Discharge | Postponed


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
    caching: Caching = Caching.OFF
    searches_runs: bool = False
    """Whether to look for a run that makes a lemma false, if one of its obligations resists."""
    excluded: frozenset[str] = frozenset()
    """The lemmas that may not be assumed."""
    hints_of_calls: Mapping[Obligation, Discharge] = field(default_factory=dict)
    """For the parts of an action: the hints of the inherited actions."""


def _begin(task: Task) -> Callable[[_Job], _Outcome]:
    try:
        return _discharger(task)
    except z3.Z3Exception as error:
        raise MemoryError(str(error)) from error


def _discharger(task: Task) -> Callable[[_Job], _Outcome]:
    protocol, limits = task.load(), task.limits
    prover = Prover(protocol, task.without, limits)
    prover.excluded = task.excluded
    prover.parts.hints = task.hints_of_calls
    if task.searches_runs:
        prover.falsify = LemmaSearch(protocol, task.without, limits.timeout, limits.memory).find
    cache = None if task.caching is Caching.OFF else ObligationCache(prover.known, limits.seed)
    if cache and task.caching is Caching.REUSE:
        prover.encoding.are_contradictory = cache.are_contradictory
    return lambda job: _work_on(prover, job, task, cache)


def _work_on(prover: Prover, job: _Job, task: Task, cache: ObligationCache | None) -> _Outcome:
    began, obligation = time.perf_counter(), _obligation_of(job)
    try:
        hint, related = task.hints.get(obligation), task.related.get(obligation, ())
        timeout = max(task.limits.timeout, hint.effort if hint else 0.0)
        prover.limits = replace(task.limits, timeout=timeout)
        return prover.work_on(job, hint, related, cache, is_fresh=task.caching is Caching.RENEW)
    except (MemoryError, z3.Z3Exception) as error:
        return _lost(job, str(error) or "out of memory", time.perf_counter() - began)


def _obligation_of(job: _Job) -> Obligation:
    return job.obligation if isinstance(job, Postponed) else job


def _lost(job: _Job, reason: str, seconds: float) -> Discharge:
    return Discharge(_obligation_of(job), "unknown", seconds, reason=reason)


class Worker(workers.Worker[_Job, _Outcome]):
    """A prover's process. The outcome is `unknown` if the process dies."""

    def __init__(self, task: Task) -> None:
        super().__init__(partial(_begin, task), _lost, limits_memory=task.limits.memory is not None)

    @property
    def obligation(self) -> Obligation | None:
        """The obligation that the process is working on."""
        return None if self.job is None else _obligation_of(self.job)

    def give(self, obligation: _Job) -> None:
        """Send the process an obligation. `take` returns the outcome."""
        super().give(obligation)


def discharge_all(
    task: Task,
    obligations: Sequence[Obligation],
    jobs: int,
    progress: Callable[[Discharge], None],
    postpone: Callable[[Obligation], None] = lambda _: None,
) -> None:
    """Discharge obligations in several processes.

    All are tried briefly before the hard ones get more time. `progress` receives each outcome as it
    comes, and `postpone` each obligation that goes to the end of the queue. No process outlives the
    call.
    """
    queue: list[_Job] = list(obligations)
    with closing(_outcomes(task, queue, jobs)) as outcomes:
        for outcome in outcomes:
            if isinstance(outcome, Postponed):
                queue.append(outcome)
                postpone(outcome.obligation)
            else:
                progress(outcome)


def first_open(
    task: Task,
    obligations: Sequence[Obligation],
    jobs: int,
    discharged: dict[Obligation, Discharge],
    poll: Callable[[], None],
) -> Discharge | None:
    """The first obligation that stays open. None if all are discharged.

    Outcomes count in the order of the queue, so the number of processes does not matter. Those
    before the open one are added to `discharged`. `poll` is called often, and may raise.
    """
    queue: list[_Job] = list(obligations)
    arrived: dict[Obligation, _Outcome] = {}
    counted = 0
    with closing(_outcomes(task, queue, jobs, poll)) as outcomes:
        for latest in outcomes:
            arrived[latest.obligation] = latest
            while counted < len(queue) and _obligation_of(queue[counted]) in arrived:
                outcome = arrived.pop(_obligation_of(queue[counted]))
                counted += 1
                if isinstance(outcome, Postponed):
                    queue.append(outcome)
                elif outcome.discharged:
                    discharged[outcome.obligation] = outcome
                else:
                    return outcome
            poll()
    return None


def _outcomes(
    task: Task, queue: list[_Job], jobs: int, poll: Callable[[], None] = lambda: None
) -> Generator[_Outcome]:
    """The outcomes as they come. The caller may append to the queue after each."""
    if jobs != IN_THIS_PROCESS:
        return workers.share(queue, partial(Worker, task), jobs, poll)
    work_on = _discharger(task)
    return (work_on(job) for job in queue)
