"""Tries to confirm the alarms of a search by rounds, in turns with the search that replaces it."""

from __future__ import annotations

import itertools
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.contract import (
    Options,
    Outcome,
    Progress,
    Stopped,
    Violation,
)
from ionian.model_check.explore.common.stages import Ending, Search, Unsuited, Violated
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.shortening import shortened, until_violation
from ionian.model_check.explore.search.rounds.runs import Runner
from ionian.model_check.explore.search.rounds.sweep import Alarm
from ionian.model_check.shared.process.progress import doing
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol

_ATTEMPTS_PER_ALARM = 3


def attempts_at(
    alarms: Sequence[Iterator[Alarm]], runner: Runner, checks: Checks
) -> Iterator[Trace | None]:
    """The result of one attempt after the other, at the alarms of some sweeps.

    Each pass takes a new alarm from every sweep, and returns to a random one of the old.
    """
    known: list[Alarm] = []
    for number in itertools.count():
        # The first sweep is the most exact one. The others get a turn less and less often.
        due = (each for place, each in enumerate(alarms) if (number + 1) % 4**place == 0)
        new = [alarm for each in due if (alarm := next(each, None))]
        known += new
        for alarm in [*new, runner.chance.choice(known)] * _ATTEMPTS_PER_ALARM:
            yield _run_to(alarm, runner, checks)


def _run_to(alarm: Alarm, runner: Runner, checks: Checks) -> Trace | None:
    stages = runner.routes.route(alarm.visit, alarm.suspect, runner.chance)
    if stages is None:
        return None
    moves, has_arrived = runner.attempt(stages)
    if not has_arrived:
        return None
    run = runner.replayed(moves)
    return until_violation(checks, run.initial, [step for step, _ in run.steps])


def violation_in(run: Trace, checks: Checks) -> Violation:
    """The violation at the end of a run, with a shorter run."""
    with doing("shortening the counterexample"):
        short = shortened(checks, run.initial, [step for step, _ in run.steps]) or run
    return Violation(short.violates, (), short)


class Suspicions:
    """The alarms that the search by rounds has left open.

    The next search is exact, but may never finish. So the two get equal time: if the alarm is
    spurious, the answer takes at most twice as long.
    """

    def __init__(self) -> None:
        self._attempts: Iterator[Trace | None] | None = None
        self._checks: Checks | None = None
        self._run: Trace | None = None
        self._credit = self._since = 0.0

    def keep(self, attempts: Iterator[Trace | None], checks: Checks, spent: float) -> None:
        """Continue some attempts later. They have had `spent` seconds."""
        self._attempts, self._checks, self._credit = attempts, checks, -spent

    def around(self, search: Search, protocol: Protocol, options: Options) -> Ending:
        """Run a search, and end it if an alarm is confirmed first."""
        if self._attempts is None:
            return search(protocol, options)

        def at_progress(progress: Progress) -> None:
            if options.progress is not None:
                options.progress(progress)
            self._take_turn()

        self._since = time.perf_counter()
        ending = search(protocol, replace(options, progress=at_progress))
        if self._run is None or self._checks is None or isinstance(ending, Violated):
            return ending
        so_far = Outcome() if isinstance(ending, Unsuited) else ending.outcome
        violation = violation_in(self._run, self._checks)
        return Violated(replace(so_far, violation=violation, stopped="", warnings=[], rounds=True))

    def _take_turn(self) -> None:
        began = time.perf_counter()
        self._credit += began - self._since
        try:
            while self._attempts and not self._run and time.perf_counter() - began < self._credit:
                self._run = next(self._attempts)
        except (Rejected, TooLarge, StopIteration):  # the exact search decides alone
            self._attempts = None
        self._since = time.perf_counter()
        self._credit -= self._since - began
        if self._run is not None:
            raise Stopped("a suspected violation has been confirmed")
