"""Tries to confirm the possible violations of the rounds, also beside a later search."""

import itertools
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import partial

from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.contract import Violation
from ionian.model_check.explore.common.effort import SECOND, Turns
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.shortening import shortened, until_violation
from ionian.model_check.explore.search.rounds.runs import Runner
from ionian.model_check.explore.search.rounds.sweep import PossibleViolation
from ionian.model_check.shared.running.trace import Trace
from ionian.platforms.progress import doing

_ATTEMPTS_PER_VIOLATION = 3
PRICE_OF_ATTEMPT = 20_000
"""The least effort of an attempt. The runner adds that of the steps which CPython must confirm."""


def attempts_at(
    violations: Sequence[Iterator[PossibleViolation]], runner: Runner, checks: Checks
) -> Iterator[Trace | None]:
    """The result of one attempt after the other, at the violations of some sweeps.

    Each pass takes a new violation from every sweep, and returns to a random one of the old.
    """
    known: list[PossibleViolation] = []
    for number in itertools.count():
        # The first sweep is the most exact one. The others get a turn less and less often.
        due = (each for place, each in enumerate(violations) if (number + 1) % 4**place == 0)
        new = [violation for each in due if (violation := next(each, None))]
        known += new
        for violation in [*new, runner.chance.choice(known)] * _ATTEMPTS_PER_VIOLATION:
            yield _run_to(violation, runner, checks)


def _run_to(violation: PossibleViolation, runner: Runner, checks: Checks) -> Trace | None:
    runner.effort += PRICE_OF_ATTEMPT
    stages = runner.routes.route(violation.visit, violation.state, runner.chance)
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


def further_attempts(attempts: Iterator[Trace | None], runner: Runner, checks: Checks) -> Turns:
    """Continue the attempts beside the next search, which is exact, but may never finish.

    The two get equal effort: if the violation is spurious, the answer takes about twice as long.
    """
    with suppress(Rejected, TooLarge):  # the exact search then decides alone
        while True:
            yield runner.effort / SECOND
            if (run := next(attempts)) is not None:
                return partial(violation_in, run, checks)
    return None
