"""Decides which properties a given run violates, with the spec as it is now.

`replay`, the explorer and saved pages all ask `RunChecker.violation`, so they cannot disagree.

- An invariant, a property of steps and a refinement are violated if they are false *anywhere* in
  the run. Later steps cannot undo that.
- A deadlock is a matter of the last state. So is a cluster that cannot recover.
- A temporal property is violated only by a loop that closes and is fair (`lassos.py`).
"""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, replace
from functools import cache, lru_cache, partial

from ionian.language import ir
from ionian.language.parsing.recovery import checks_recovery
from ionian.model_check.explore.interpreted.checks import RefinementMapping
from ionian.model_check.recovery.result import STUCK, RecoveryResult, StuckRun
from ionian.model_check.shared.explaining.explain import name_only
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.running.lassos import why_no_loop
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts import verdict
from ionian.spec.language import IonianError, Protocol, SpecError, State

_KEPT_VALUES = 1 << 16
"""Enough for all properties along the explorer's longest run, so one more step costs one step."""


@dataclass(frozen=True)
class RunViolation:
    """A violated property.

    Attributes:
        property: Its name, which may also be `DEADLOCK` or that of a refinement mapping.
        run: The part of the run that shows it. For a safety property, that ends with the step that
            last made it false.
        stuck: For `STUCK`: who cannot recover after the run, and why.
    """

    property: str
    run: Trace
    stuck: RecoveryResult | None = None

    def is_at(self, step: int) -> bool:
        """Whether the violation happens in this step."""
        return len(self.run.steps) == step


class RunChecker:
    """Checks runs of one protocol, whose steps are known to be possible."""

    def __init__(self, protocol: Protocol) -> None:
        self.protocol = protocol
        self._properties = {p.name: p for p in protocol.ir.properties}
        self.temporal = [p for p in protocol.ir.properties if p.kind in ir.TEMPORAL]
        self._refinements = {r.name for r in protocol.ir.refinements}
        self._mapping = cache(partial(RefinementMapping, protocol))
        self._is_false = lru_cache(_KEPT_VALUES)(self._evaluate)

    def violation(self, run: Trace, name: str) -> RunViolation | None:
        """How a run violates a property. None if it does not, or if the property is unknown."""
        if name == STUCK and checks_recovery(type(self.protocol)):
            return self._stuck_after(run)
        if not self._is_about_each_step(name):
            is_violated = verdict.violation(self.protocol, name, run, name_only) is not None
            return RunViolation(name, replace(run, violates=name)) if is_violated else None
        # An engine's counterexample ends with its violation, so begin there.
        steps = reversed(range(len(run.states)))
        step = next((at for at in steps if self._is_false_after(run, name, at)), None)
        if step is None:
            return None
        while step and self._is_invariant(name) and self._is_false_after(run, name, step - 1):
            step -= 1
        return RunViolation(name, replace(run.until(step), violates=name))

    def safety_violations(self, run: Trace) -> list[RunViolation]:
        """The violated invariants and properties of steps. Without any, the first false lemma."""
        checked = self.protocol.ir.safety_properties
        found = list(self._violations(run, [p for p in checked if not p.topic]))
        if found:
            return found
        lemma = next(self._violations(run, [p for p in checked if p.topic]), None)
        return [lemma] if lemma else []

    def false_after(self, run: Trace, known: Collection[str] = ()) -> list[str]:
        """The safety properties that the end of a run violates, apart from the known ones."""
        found, errors = [], []
        for name in (p.name for p in self.protocol.ir.safety_properties if p.name not in known):
            try:
                if self._is_false_after(run, name, len(run.steps)):
                    found.append(name)
            except SpecError as error:
                errors.append(error)
        if errors and not (found or known):  # one property may rely on another to be defined
            raise errors[0]
        return found

    def liveness_violations(self, run: Trace) -> list[RunViolation]:
        """The temporal properties that the loop of a run violates."""
        return list(self._violations(run, self.temporal))

    def why_no_loop(self, run: Trace) -> str:
        """Why a run cannot continue forever as its loop says. Empty if it can, or has no loop."""
        if run.loop is None:
            return ""
        named = [p for p in self.temporal if p.name == run.violates]
        if not named and self.liveness_violations(run):
            return ""
        return why_no_loop(self.protocol, run, *(named or self.temporal))

    def _stuck_after(self, run: Trace) -> RunViolation | None:
        from ionian.model_check.recovery.check import check_recovery  # noqa: PLC0415  # it loads LLVM

        known = run.finding_for(self.protocol) if isinstance(run, StuckRun) else None
        result = known or check_recovery(self.protocol, after=run)
        if result.reason and result.alarm is None:
            raise IonianError(f"cannot tell whether the run ends stuck: {result.reason}")
        return None if result.alarm is None else RunViolation(STUCK, result.alarm.trace, result)

    def _violations(self, run: Trace, properties: Iterable[ir.Property]) -> Iterator[RunViolation]:
        return filter(None, (self.violation(run, each.name) for each in properties))

    def _is_invariant(self, name: str) -> bool:
        return name in self._properties and self._properties[name].kind == "invariant"

    def _is_about_each_step(self, name: str) -> bool:
        if name in self._properties:
            return self._properties[name].kind in ("invariant", "action_property")
        return name in self._refinements

    def _is_false_after(self, run: Trace, name: str, step: int) -> bool:
        has_before = step > 0 and not self._is_invariant(name)
        return self._is_false(name, run.states[step - 1] if has_before else None, run.states[step])

    def _evaluate(self, name: str, before: State | None, state: State) -> bool:
        if name in self._refinements:
            mapping = self._mapping(name)
            if before is None:
                return not mapping.allows_initially(state)
            return not mapping.allows(before, state)
        prop = self._properties[name]
        if prop.on_step and before is None:
            return False  # no step leads to the initial state
        states = (state,) if before is None else (before, state)
        with guarded(self.protocol, f"property `{name}`", state):
            return not self.protocol.holds(prop, *states)
