"""Gives each stage of a check its outcome, from the evidence alone.

Nothing here searches or proves, so it does not matter when or where a stage has done its work. Only
the two stages of searches read another's evidence: a proof makes up for a scope that is too large.
"""

from collections.abc import Callable, Mapping

from ionian.checks.findings import Findings
from ionian.checks.recovery import outcome_of_recovery
from ionian.checks.stages import Cause, Failed, Open, Outcome, Passed, Stage, Waived
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.checking.small_defaults import limits_of_default_scope
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.verdicts.no_effect import misspelled_settings
from ionian.model_check.shared.words.caveats import Caveat, obstacle
from ionian.model_check.shared.words.wording import counted, listed
from ionian.platforms.reasons import BY_THE_CLOCK


def outcomes_of(found: Findings) -> dict[Stage, Outcome]:
    """The outcome of each stage that the request lists, in their order."""
    return {stage: _outcome(stage, found) for stage in found.request.stages}


def _outcome(stage: Stage, found: Findings) -> Outcome:
    if stage is found.stopped_in:
        return Open(Cause.LIMIT)
    if stage not in found.finished:
        return Open(Cause.NOT_RUN)
    return _OF_STAGE[stage](found)


def _of_settings(found: Findings) -> Outcome:
    names = [name for each in misspelled_settings(found.request.spec) for name in each.names]
    if not names:
        return Passed()
    what = f"{listed(names)} {'look' if names[1:] else 'looks'} like a misspelled setting"
    return Open(Cause.MISSPELLED, Caveat("skipped", what))


def _of_scopes(found: Findings) -> Outcome:
    searched = found.searched
    request = found.request
    if searched.trace is not None:
        return Failed(Cause.VIOLATION)
    if searched.stopped:
        return Open(Cause.LIMIT)
    if not searched:
        return Open(Cause.NOTHING_CHECKED)
    is_default = not (request.has_sizes or request.is_witness)
    if is_default and (small := obstacle(limits_of_default_scope(request.spec))):
        return Open(Cause.SMALL_DEFAULT_SCOPE, small)
    if isinstance(searched, DefaultCheckResult):
        return _of_further_scopes(found, searched)
    return Passed()


def _of_further_scopes(found: Findings, searched: DefaultCheckResult) -> Outcome:
    if searched.unfinished and not found.is_proved:
        return _too_large(found, len(searched.unfinished))
    if searched.unfinished:
        return Open(Cause.TOO_LARGE_BUT_PROVED)
    if any(each.objection for each in searched.further):
        return Open(Cause.NOTHING_CHECKED_IN_FURTHER_SCOPE)
    return Passed()


def _too_large(found: Findings, count: int) -> Open:
    them = "them" if count > 1 else "it"
    what = f"{found.what_holds}, but {count} more did not finish, and no proof covers {them}"
    fix = "list smaller scopes, or give the sizes below to search without a limit"
    return Open(Cause.TOO_LARGE, Caveat("skipped", what, (), fix))


def _of_proof(found: Findings) -> Outcome:
    proof = found.proof
    if not found.request.proves:
        return Waived("--no-proof")
    if proof is None:
        return Open(Cause.NO_PROOF)
    if proof.is_proved:
        return Passed()
    if not found.lost:
        return Open(Cause.ADDED_PROPERTY)
    return _of_lost_proof(found, is_stopped=proof.is_stopped)


def _of_lost_proof(found: Findings, *, is_stopped: bool) -> Outcome:
    if not found.request.spec.requires_proof:
        return Waived("requires_proof = False")
    if is_stopped:
        so_far = f"{found.what_holds}, but the proof did not finish, perhaps on a busy machine"
        return Open(Cause.CLOCK, Caveat("skipped", f"stopped: {BY_THE_CLOCK}", (), so_far))
    what = f"{found.what_holds}, but the proof breaks"
    fix = "repair it, or accept that with `requires_proof = False` in the class"
    return Open(Cause.LOST_PROOF, Caveat("skipped", what, (), fix))


def _of_switches(found: Findings) -> Outcome:
    if any(each.trace is not None for each in found.switched):
        return Failed(Cause.VIOLATION)
    # A longer attempt may have finished the proof after these searches.
    unproved = set(found.unproved_switches)
    lacking = [each for each in found.switched if not each]
    unfinished = [each.origin.scope for each in lacking if not _is_switched_off(found, each)]
    uncovered = [each for each in unfinished if not found.is_proved or unproved & each.sizes.keys()]
    if uncovered:
        return _too_large(found, len(uncovered))
    if unfinished:
        return Open(Cause.TOO_LARGE_BUT_PROVED)
    if unproved and not found.switch_plan.is_complete:
        return Open(Cause.MANY_SWITCHES)
    return Open(Cause.NOTHING_CHECKED_IN_FURTHER_SCOPE) if lacking else Passed()


def _is_switched_off(found: Findings, result: Result) -> bool:
    """Whether a search has no step or no property, and lacks a switch that is on by default."""
    if result.stopped or (result.checked and result.generated_states):
        return False
    turned_off = found.searches[0].origin.scope.sizes.keys() - result.origin.scope.sizes.keys()
    return any(name in turned_off for name, _ in found.request.spec.ir.switches)


def _of_walks(found: Findings) -> Outcome:
    if found.found_by_walks is not None:
        return Failed(Cause.VIOLATION)
    if not found.request.proves:
        return Waived("--no-proof")
    if not found.request.walks:
        return Waived("--no-walks")
    return Open(Cause.CANNOT_WALK) if any(each.unfinished for each in found.walked) else Passed()


def _of_witnesses(found: Findings) -> Outcome:
    shortfall = found.shortfall
    is_grave = shortfall is not None and shortfall.lack.is_grave
    if found.unreached and not is_grave:
        remark = Caveat("never_reached", "an assertion allows nothing unreached")
        return Open(Cause.UNREACHED_IN_ASSERTION, remark)
    return Passed() if shortfall is None else Open(shortfall.lack, shortfall.remark)


def _of_branches(found: Findings) -> Outcome:
    if count := sum(each.never for each in found.missed_branches):
        what = f"{counted(count, 'branch', 'branches')} never ran"
        return Open(Cause.BRANCH_NEVER_RAN, Caveat("never_reached", what))
    return Open(Cause.BRANCH_NOT_SEEN) if found.missed_branches else Passed()


_OF_STAGE: Mapping[Stage, Callable[[Findings], Outcome]] = {
    Stage.SETTINGS: _of_settings,
    Stage.SCOPES: _of_scopes,
    Stage.PROOF: _of_proof,
    Stage.SWITCHES: _of_switches,
    Stage.WALKS: _of_walks,
    Stage.RECOVERY: lambda found: outcome_of_recovery(found.request, found.recovery),
    Stage.WITNESSES: _of_witnesses,
    Stage.BRANCHES: _of_branches,
}
