"""The verdict of `check_spec`, with all that it rests on."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ionian.checks.request import CheckRequest
from ionian.checks.stages import Outcome, Stage
from ionian.model_check.checking.branches.search import MissedBranch
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.checking.further_walks import Walked
from ionian.model_check.checking.proof_outcome import ProofOutcome
from ionian.model_check.checking.thorough import ThoroughResult
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.recovery.result import RecoveryResult
from ionian.model_check.shared.explaining.explain import Explanation
from ionian.model_check.shared.running.trace import Origin, Trace, short
from ionian.model_check.shared.verdicts.verdict import BaseResult, as_json
from ionian.model_check.shared.words.caveats import Caveat

type Searched = Result | DefaultCheckResult | ThoroughResult


@dataclass(frozen=True, kw_only=True, repr=False)
class CheckResult(BaseResult):
    """One verdict for the scopes, the proof, the walks and recovery. Nothing is computed again."""

    request: CheckRequest
    outcomes: Mapping[Stage, Outcome]
    """One for each stage of the request. They alone decide the verdict."""
    verdict: str
    caveats: tuple[Caveat, ...]
    stopped: str
    """Why the check has ended early. Empty if it has not."""
    objection: str
    """Why a finished check without a violation does not pass. Empty if it does."""
    searched: Searched
    """The searches of the given scope, or of the spec's list."""
    switched: tuple[Result, ...]
    """The searches with a switch on that none of those had."""
    violated: Result | None
    proof: ProofOutcome | None
    """None if the spec has no proof, or if it was skipped or not awaited."""
    lost: tuple[str, ...]
    """The unproved properties that the original has proved, even if the spec accepts that."""
    open: str
    """The obligation that has stayed open, even if the proof has not finished. Else empty."""
    walked: tuple[Walked, ...]
    recovery: tuple[RecoveryResult, ...]
    """One result for each scope of starts, up to the first alarm. Empty if that was skipped."""
    first_stuck: RecoveryResult | None
    """A provisional alarm. It decides nothing, because a violation would still come first."""
    shortfalls: tuple[Caveat, ...]
    """What the searches should have reached, and did not."""
    missed_branches: tuple[MissedBranch, ...]
    """The branches and guards of the user's own code that did not run."""
    unreached: tuple[str, ...]
    """For an assertion: the witnesses and actions that it has not allowed to be missed."""

    __repr__ = short

    @property
    def searches(self) -> list[Result]:
        """The result for each scope that was searched."""
        return [*results_of(self.searched), *self.switched]

    @property
    def passed(self) -> list[Result]:
        """Those of the scopes in which all properties hold."""
        return [result for result in self.searches if result]

    @property
    def passed_as_listed(self) -> list[Result]:
        """The same without `switched`. Only these are expected to reach the witnesses."""
        return [result for result in results_of(self.searched) if result]

    @property
    def stuck(self) -> RecoveryResult | None:
        """The result with a run after which the cluster cannot recover."""
        return next((each for each in self.recovery if each.alarm is not None), None)

    @property
    def origin(self) -> Origin:
        """The spec, with the scope of the run if there is one."""
        if self.stuck is not None:
            return self.stuck.origin
        return self.searched.origin if self.violated is None else self.violated.origin

    @property
    def trace(self) -> Trace | None:
        """The run that violates a property, or that ends stuck."""
        if self.stuck is not None and self.stuck.alarm is not None:
            return self.stuck.alarm.trace
        return None if self.violated is None else self.violated.trace

    @property
    def explanation(self) -> Explanation | None:
        """Why that run violates it."""
        return None if self.violated is None else self.violated.explanation

    @property
    def is_proved(self) -> bool:
        """Whether the proof shows every safety property that was checked."""
        return self.proof is not None and self.proof.is_proved

    @property
    def is_about_its_proof(self) -> bool:
        """Whether the check has not passed, and an open obligation is what to look at first."""
        may_be_lost = bool(self.open and (self.lost or self.stopped))
        return may_be_lost and not (self or self.trace or self.shortfalls)

    def to_json(self) -> dict[str, Any]:
        """The keys of one search, with the verdict on all. Every check has the same keys."""
        described = self._described()
        found = {
            "verdict": self.verdict,
            "stopped": self.stopped,
            "objection": self.objection,
            "caveats": self.caveats,
            "conditions": [
                {**vars(each.condition), "property": each.name} for each in self.request.claims
            ],
            "proof": self.proof,
            "lost_proofs": self.lost,
            "walked_scopes": self.walked,
            "recovery": self.recovery or None,
            "missed_branches": self.missed_branches,
            "scope_warnings": [],
            **self._of_scopes(described),
        }
        if self.stuck is not None:
            found |= {**self.origin.to_json(), "property": self.property, "trace": self.trace}
        return {**described.to_json(), **as_json(found)}

    def _described(self) -> Result:
        if self.violated is not None:
            return self.violated
        results = results_of(self.searched)
        if not results:  # Ctrl-C came before the first search
            return Result(origin=self.origin, engine="", symmetry=False, eager=False)
        return results[-1] if isinstance(self.searched, ThoroughResult) else results[0]

    def _of_scopes(self, described: Result) -> dict[str, object]:
        searched = self.searched
        others = [each for each in self.searches if each is not described]
        if self.violated is not None and not isinstance(searched, Result):
            others = [*others[1:], self.violated] if others else []
        keys: dict[str, object] = {
            "further_scopes": others,
            "rungs": [],
            "excluded_scopes": [],
            "untested_in_all_scopes": searched.untested_rules,
        }
        if isinstance(searched, Result):
            return keys
        keys["certified"] = bool(self) and all(each.certified for each in self.passed)
        keys["excluded_scopes"] = [dict(scope.sizes) for scope in searched.excluded]
        if isinstance(searched, ThoroughResult):
            keys["further_scopes"] = self.switched
            keys["rungs"] = searched.rows()
            keys["seconds"] = searched.seconds
            keys["untested_rules"] = searched.untested_rules
        return keys

    @property
    def property(self) -> str:
        """The violated property. Empty if there is none."""
        return "" if self.trace is None else self.trace.violates


def results_of(searched: Searched) -> list[Result]:
    """The result of each scope."""
    return [searched] if isinstance(searched, Result) else searched.results
