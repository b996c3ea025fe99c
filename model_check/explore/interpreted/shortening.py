"""Shortens a counterexample under CPython. The result need not be the shortest."""

import functools
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import replace

from ionian.language import ir
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import SpecError, State, Step


def until_violation(checks: Checks, first: State, steps: Sequence[Step]) -> Trace | None:
    """The run to the first violation among some steps. None if they lead to none."""
    return _Runs(checks).violation(Trace(Origin.of(checks.protocol), first), steps)


def shortened(checks: Checks, first: State, steps: Sequence[Step]) -> Trace | None:
    """A short run to the first violation among some steps. None if they lead to none."""
    run = until_violation(checks, first, steps)
    if run is None:
        return None
    mapping = checks.mapping.refinement.name if checks.mapping else None
    runs = _Runs(Checks(checks.protocol, (run.violates,), (), mapping))
    while (shorter := runs.improved(run)) is not run:
        run = shorter
    return run


class _Runs:
    def __init__(self, checks: Checks) -> None:
        self.checks, self.protocol = checks, checks.protocol
        self.after = functools.cache(self._after)

    def improved(self, run: Trace) -> Trace:
        """Try to remove each step, from the last to the first."""
        for position in reversed(range(len(run.steps))):
            before = replace(run, steps=run.steps[:position])
            rest = [step for step, _ in run.steps[position + 1 :]]
            with suppress(SpecError):  # another run may have an error of its own
                found = self.violation(before, rest) or self.violation(before, rest, repairs=True)
                if found is not None and len(found.steps) < len(run.steps):
                    run = found
        return run

    def violation(
        self, before: Trace, steps: Iterable[Step], repairs: bool = False
    ) -> Trace | None:
        """Continue with those steps that are enabled, up to a violation.

        With `repairs`, a step whose message is no longer sent may receive another one.
        """
        state, taken = before.states[-1], list(before.steps)
        name = self.checks.state(state)
        for step in steps:
            if name:
                break
            if repairs and not self.after(state, step):
                step = self._like(state, step)
            if found := self.after(state, step):
                state, name = found
                taken.append((step, state))
        return replace(before, steps=tuple(taken), violates=name) if name else None

    def _like(self, state: State, step: Step) -> Step:
        """A step with an effect that differs only in members of sets; else the step itself."""
        action, given = self.protocol.ir.action(step.action), dict(step.arguments)
        same = {
            p.name: [given[p.name]]
            for p in action.parameters
            if not isinstance(p.domain, ir.SetDomain)
        }
        with guarded(self.protocol, f"a parameter of `{action.name}`", state):
            others = self.protocol.choices(action, state, same)
        return next(
            (s for s in others if (found := self.after(state, s)) and found[0] != state), step
        )

    def _after(self, state: State, step: Step) -> tuple[State, str] | None:
        """The state after a step, and what that violates. None if the step is not enabled."""
        after = outcome(self.protocol, state, step)
        if not isinstance(after, State):
            return None
        return after, self.checks.step(state, after) or self.checks.state(after)
