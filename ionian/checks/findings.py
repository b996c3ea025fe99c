"""Collects what the stages of a check find, and draws the conclusion.

A violation anywhere is the verdict, also if the proof holds. Without one, a check passes only with
the evidence that the original has: its witnesses, and its proof. Where a property is not proved,
the listed scopes are all the evidence, so each of them must finish. And the cluster must not be
found stuck.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from ionian.checks.recovery import recovery_caveats
from ionian.checks.request import CheckRequest
from ionian.checks.result import CheckResult, Searched, results_of
from ionian.model_check.checking.branches.search import MissedBranch
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.checking.further_walks import Walked
from ionian.model_check.checking.proof_outcome import ProofOutcome
from ionian.model_check.checking.several_scopes import way_out
from ionian.model_check.checking.small_defaults import limits_of_default_scope
from ionian.model_check.explore.confirm.result import LARGER_SCOPES, Result
from ionian.model_check.recovery.result import RecoveryResult
from ionian.model_check.shared.loading.conditions import nothing_found
from ionian.model_check.shared.running.evaluation import TYPE_INVARIANT
from ionian.model_check.shared.running.switches import (
    PARTS_OFF,
    SWITCHED_OFF,
    left_out_properties,
    switches_off,
)
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming, obstacle
from ionian.model_check.shared.words.wording import counted

CONTRADICTION = (
    "internal error: Z3 has proved the property that this run violates. The run is right, "
    "because CPython has replayed it; please report this bug of Ionian"
)
_STRICTER = Caveat("never_reached", "an assertion allows nothing unreached", effect="not_green")
_SHOWN_BRANCHES = 4


@dataclass(kw_only=True)
class Findings:
    """What a check has found so far. Each stage adds its part."""

    request: CheckRequest
    searched: Searched
    switched: list[Result] = field(default_factory=list)
    proof: ProofOutcome | None = None
    lost: tuple[str, ...] = ()
    walked: list[Walked] = field(default_factory=list)
    found_by_walks: Result | None = None
    recovery: list[RecoveryResult] = field(default_factory=list)
    shortfalls: tuple[Caveat, ...] = ()
    missed_branches: tuple[MissedBranch, ...] = ()
    stage: str = ""
    """The latest stage after the listed scopes, in words."""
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
        """Whether a run or a limit leaves nothing to do for further stages."""
        return self.violated is not None or bool(self.stopped or self.searched.stopped)

    @property
    def unproved_switches(self) -> tuple[str, ...]:
        """The switches of the spec, except those with which every property is proved."""
        if self.proof is not None and self.proof.is_proved:
            return self.proof.switched_off
        return tuple(name for name, _ in self.request.spec.ir.switches)

    def conclusion(self) -> CheckResult:
        """The verdict on all this."""
        searched, violated = self.searched, self.violated
        stopped = "" if violated is not None else self.stopped or searched.stopped
        unreached: tuple[str, ...] = ()
        if violated is not None:
            caveats = (*self._of_violation(violated), *violated.context())
        elif self.stopped:
            caveats = (self._of_stop(), *searched.context())
        elif stopped or not searched:
            caveats = (*searched.caveats, *self._of_proof(passes=False))
        else:
            unreached = self._unreached()
            objections = (*searched.objections, *self._objections(unreached))
            searched = replace(searched, objections=objections)
            caveats = self._without_a_run(searched)
        objection = "" if violated is not None or stopped else _objection(caveats)
        verdict = "inconclusive" if stopped or objection else "holds"
        if stuck := next((each for each in self.recovery if each.alarm), None):
            verdict = stuck.verdict
            objection = "" if verdict == "violated" else "the cluster may be unable to recover"
        return CheckResult(
            request=self.request,
            verdict=verdict if violated is None else "violated",
            caveats=caveats,
            stopped=stopped,
            objection=objection,
            searched=searched,
            switched=tuple(self.switched),
            violated=violated,
            proof=self.proof,
            lost=self.lost,
            walked=tuple(self.walked),
            recovery=tuple(self.recovery),
            shortfalls=self.shortfalls,
            missed_branches=self.missed_branches,
            unreached=unreached,
        )

    def _of_violation(self, violated: Result) -> Iterator[Caveat]:
        assert violated.trace is not None
        if self.proof is not None and self.proof.contradicts(violated.trace):
            yield Caveat("assumed", CONTRADICTION)
        protocol = violated.origin.protocol
        is_switched = any(each is violated for each in self.switched)
        if protocol is not None and not (self.request.has_one_scope or is_switched):
            yield from way_out(protocol)

    def _of_stop(self) -> Caveat:
        so_far = f"{self._what_holds()}, but {self.stage} did not finish"
        return Caveat("skipped", f"stopped: {self.stopped}", (), so_far, "not_green")

    def _what_holds(self) -> str:
        scopes = counted(sum(map(bool, self.searches)), "scope")
        return f"{nothing_found(self.searched.origin.protocol)} in {scopes}"

    def _unreached(self) -> tuple[str, ...]:
        allowed = self.request.unreached
        if allowed is None:
            return ()
        failing = (each for each in self.searched.caveats if each.effect == "fails_assertion")
        return tuple(name for caveat in failing for name in caveat.names if name not in allowed)

    def _objections(self, unreached: tuple[str, ...]) -> list[Caveat]:
        """What speaks against searches that have passed. The most specific comes first."""
        request = self.request
        is_default = not (request.has_sizes or request.is_witness)
        found = [*limits_of_default_scope(request.spec)] if is_default else []
        found += self.shortfalls
        if self.lost and request.spec.requires_proof:
            what = f"{self._what_holds()}, but the proof breaks"
            fix = "repair it, or accept that with `requires_proof = False` in the class"
            found.append(Caveat("skipped", what, (), fix, "not_green"))
        found += self._unfinished()
        if unreached and obstacle(found) is None:
            found.append(_STRICTER)
        return [*found, *self._of_branches(), *recovery_caveats(request, self.recovery)]

    def _of_branches(self) -> Iterator[Caveat]:
        missed = sorted(self.missed_branches, key=lambda each: not each.never)
        if self.request.strict and (count := sum(each.never for each in missed)):
            never = f"{counted(count, 'branch', 'branches')} never ran"
            yield Caveat(
                "never_reached", f"{never}, which --strict does not allow", (), "", "not_green"
            )
        yield from (Caveat("never_reached", str(each)) for each in missed[:_SHOWN_BRANCHES])
        for is_never, what in ((True, "never ran"), (False, "were not seen")):
            others = (each for each in missed[_SHOWN_BRANCHES:] if each.never == is_never)
            places = dict.fromkeys(f"{each.file}:{each.line}" for each in others)
            yield from naming("never_reached", f"further branches that {what}", places)

    def _unfinished(self) -> Iterator[Caveat]:
        is_proved = self.proof is not None and self.proof.is_proved
        searched = self.searched
        listed = searched.unfinished if isinstance(searched, DefaultCheckResult) else []
        switched = [result for result in self.switched if not result]
        if count := len(switched) + (0 if is_proved else len(listed)):
            what = f"{self._what_holds()}, but {count} more did not finish, and no proof covers"
            what += " them" if count > 1 else " it"
            fix = "list smaller scopes, or give the sizes below to search without a limit"
            yield Caveat("skipped", what, (), fix, "not_green")
        for result in switched:
            sizes = " ".join(replace(result.origin, without=()).arguments()[1:])
            yield Caveat("skipped", NOT_COVERED, (sizes,), str(result.stopped or result.objection))

    def _without_a_run(self, searched: Searched) -> tuple[Caveat, ...]:
        caveats = searched.caveats
        if self.switched:
            scopes = [
                each.origin.protocol for each in self.searches if each and each.origin.protocol
            ]
            parts = (each.ir for each in scopes)
            off = (*switches_off(*scopes), *left_out_properties(self.request.spec.ir, *parts))
            caveats = (*(c for c in caveats if c.what not in (SWITCHED_OFF, PARTS_OFF)), *off)
        if self.proof is not None and self.proof.is_proved:
            caveats = tuple(filter(None, map(_without_larger_scopes, caveats)))
        passes = obstacle(caveats) is None
        return (*caveats, *self._of_proof(passes=passes), *self._of_walks())

    def _of_proof(self, *, passes: bool) -> Iterator[Caveat]:
        proof = self.proof
        if proof is None:
            return
        if self.lost or not (passes or proof.is_proved):
            yield Caveat("skipped", f"not proved: {proof.obstacle}")
            return
        if not passes:
            yield Caveat("assumed", "the proof holds, as it would for a protocol that does nothing")
            return
        checked = dict.fromkeys(name for each in self.searches if each for name in each.properties)
        others = (name for name in checked if name not in (TYPE_INVARIANT, *proof.properties))
        yield from naming(
            "skipped", "checked, but not proved", others, proof.obstacle, routine=True
        )
        yield from naming("switched_off", "not proved with", proof.switched_off, routine=True)
        if proof.assumed:
            yield Caveat("assumed", f"the proof assumes: {'; '.join(proof.assumed)}", routine=True)

    def _of_walks(self) -> Iterator[Caveat]:
        if finished := sum(not each.unfinished for each in self.walked):
            scopes = counted(finished, "further scope")
            what = f"random walks found no violation in {scopes}, which does not rule one out"
            yield Caveat("skipped", what, routine=True)


def _objection(caveats: tuple[Caveat, ...]) -> str:
    found = obstacle(caveats)
    return "" if found is None else found.statement


def _without_larger_scopes(caveat: Caveat) -> Caveat | None:
    if caveat.what != NOT_COVERED or LARGER_SCOPES not in caveat.names:
        return caveat
    names = tuple(name for name in caveat.names if name != LARGER_SCOPES)
    return replace(caveat, names=names) if names else None
