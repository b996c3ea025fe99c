"""Collects the evidence of a check. Each stage adds its own part, and decides nothing."""

from dataclasses import dataclass, field

from ionian.checks.request import CheckRequest
from ionian.checks.result import Searched, results_of
from ionian.checks.stages import Stage
from ionian.model_check.checking.branches.search import MissedBranch
from ionian.model_check.checking.further_walks import Walked
from ionian.model_check.checking.proof_outcome import ProofOutcome
from ionian.model_check.checking.switch_settings import SwitchPlan
from ionian.model_check.checking.vacuity import Shortfall
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.recovery.result import RecoveryResult
from ionian.model_check.shared.loading.conditions import nothing_found
from ionian.model_check.shared.words.wording import counted


@dataclass(kw_only=True)
class Findings:
    """What a check has found so far."""

    request: CheckRequest
    searched: Searched
    proof: ProofOutcome | None = None
    lost: tuple[str, ...] = ()
    first_open: str = ""
    """The first obligation that stayed open. It is also known if the proof has not finished."""
    first_stuck: RecoveryResult | None = None
    """An alarm whose turn has not come, because the earlier stages have not finished."""
    switch_plan: SwitchPlan = field(default_factory=SwitchPlan)
    switched: list[Result] = field(default_factory=list)
    walked: list[Walked] = field(default_factory=list)
    found_by_walks: Result | None = None
    recovery: list[RecoveryResult] = field(default_factory=list)
    shortfall: Shortfall | None = None
    missed_branches: tuple[MissedBranch, ...] = ()
    finished: set[Stage] = field(default_factory=lambda: {Stage.SETTINGS, Stage.SCOPES})
    """The stages whose evidence is complete. No other stage can pass."""
    stopped_in: Stage | None = None
    """The stage after the scopes that a limit or Ctrl-C has ended."""
    stopped: str = ""
    """Why that stage has ended early."""

    @property
    def searches(self) -> list[Result]:
        """The result for each scope that was searched."""
        return [*results_of(self.searched), *self.switched]

    @property
    def violated(self) -> Result | None:
        """The search or the walk that has found a run."""
        runs = (each for each in self.searches if each.trace is not None)
        return next(runs, self.found_by_walks)

    @property
    def is_over(self) -> bool:
        """Whether a run, a limit or an empty search leaves nothing to do for further stages."""
        return self.violated is not None or bool(self.stopped) or not self.searched

    @property
    def is_proved(self) -> bool:
        """Whether every property is proved, at least while `unproved_switches` are off."""
        return self.proof is not None and self.proof.is_proved

    @property
    def unproved_switches(self) -> tuple[str, ...]:
        """The switches of the spec, except those with which every property is proved."""
        if self.proof is not None and self.proof.is_proved:
            return self.proof.switched_off
        return tuple(name for name, _ in self.request.spec.ir.switches)

    @property
    def what_holds(self) -> str:
        """Such as "no violation in 2 scopes"."""
        scopes = counted(sum(map(bool, self.searches)), "scope")
        return f"{nothing_found(self.searched.origin.protocol)} in {scopes}"

    @property
    def unreached(self) -> tuple[str, ...]:
        """For an assertion: what the searches have missed, although it does not allow that."""
        allowed = self.request.unreached
        if allowed is None or self.is_over:
            return ()
        failing = (each for each in self.searched.caveats if each.effect == "fails_assertion")
        return tuple(name for caveat in failing for name in caveat.names if name not in allowed)
