"""Draws the conclusion of a check: the verdict from the outcomes, and then the words for it.

The status is the worst that the table of `stages.py` gives for any stage. The caveats are written
afterwards, so none of them can change it.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ionian.checks.findings import Findings
from ionian.checks.outcomes import outcomes_of
from ionian.checks.recovery import MAY_BE_STUCK, recovery_caveats
from ionian.checks.result import CheckResult, Searched
from ionian.checks.stages import (
    HOLDS,
    INCONCLUSIVE,
    TABLE,
    VIOLATED,
    Cause,
    Open,
    Outcome,
    Stage,
    row_for,
    status_of,
)
from ionian.model_check.checking.several_scopes import way_out
from ionian.model_check.checking.small_defaults import limits_of_default_scope
from ionian.model_check.explore.confirm.result import LARGER_SCOPES, Result
from ionian.model_check.shared.running.evaluation import TYPE_INVARIANT
from ionian.model_check.shared.running.switches import (
    PARTS_OFF,
    SWITCHED_OFF,
    left_out_properties,
    switches_off,
)
from ionian.model_check.shared.verdicts.verdict import worst_status
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming, obstacle
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.reasons import BY_THE_CLOCK

CONTRADICTION = (
    "internal error: Z3 has proved the property that this run violates. The run is right, "
    "because CPython has replayed it; please report this bug of Ionian"
)
_VERDICTS = {HOLDS: "holds", VIOLATED: "violated", INCONCLUSIVE: "inconclusive"}
_WORK = {
    Stage.PROOF: "the proof",
    Stage.SWITCHES: "the search with a switch on",
    Stage.WALKS: "the random walks in larger scopes",
    Stage.RECOVERY: "the check of recovery",
}
_SHOWN_BRANCHES = 4


def status_with(outcomes: Mapping[Stage, Outcome], *, strict: bool) -> int:
    """The exit status of a check with these outcomes."""
    return worst_status(status_of(*each, strict=strict) for each in outcomes.items())


def conclusion(found: Findings) -> CheckResult:
    """The verdict on all that a check has found."""
    request = found.request
    searched = found.searched
    violated = found.violated
    outcomes = outcomes_of(found)
    status = status_with(outcomes, strict=request.strict)
    is_stuck = any(each.alarm for each in found.recovery)
    objections = _objections(outcomes, strict=request.strict)
    if status != HOLDS and not (objections or is_stuck or found.is_over):
        objections = _without_words(outcomes, strict=request.strict)
    if violated is not None:
        caveats = (*_of_violation(found, violated), *violated.context())
    elif found.stopped:
        caveats = (_of_stop(found), *_provisional(found), *searched.context())
    elif not searched:
        caveats = (*searched.caveats, *_provisional(found))
    else:
        remarks = (*searched.objections, *objections.values(), *_of_stages(found))
        searched = replace(searched, objections=remarks)
        caveats = _without_a_run(found, searched, passes=not objections)
    proof = outcomes.get(Stage.PROOF)
    has_met_the_clock = isinstance(proof, Open) and proof.cause is Cause.CLOCK
    stopped = "" if violated is not None else found.stopped or searched.stopped
    objection = ""
    if status == INCONCLUSIVE and is_stuck:
        objection = MAY_BE_STUCK
    elif status == INCONCLUSIVE and not stopped:
        if has_met_the_clock and next(iter(objections)) is Stage.PROOF:
            stopped = str(BY_THE_CLOCK)
        else:
            objection = searched.objection
    return CheckResult(
        request=request,
        outcomes=outcomes,
        verdict=_VERDICTS[status],
        caveats=caveats,
        stopped=stopped,
        objection=objection,
        searched=searched,
        switched=tuple(found.switched),
        violated=violated,
        proof=found.proof,
        lost=() if has_met_the_clock else found.lost,
        open=found.first_open if found.proof is None else found.proof.open,
        walked=tuple(found.walked),
        recovery=tuple(found.recovery),
        first_stuck=found.first_stuck,
        shortfalls=tuple(filter(None, [objections.get(Stage.WITNESSES)])),
        missed_branches=found.missed_branches,
        unreached=found.unreached,
    )


def _objections(outcomes: Mapping[Stage, Outcome], *, strict: bool) -> dict[Stage, Caveat]:
    """The remarks of the stages that rule out a pass, in the order of the table."""
    ranked: list[tuple[int, Stage, Caveat]] = []
    for stage, outcome in outcomes.items():
        if not isinstance(outcome, Open) or outcome.remark is None:
            continue
        if status_of(stage, outcome, strict=strict) == HOLDS:
            continue
        remark = replace(outcome.remark, effect="not_green")
        if status_of(stage, outcome, strict=False) == HOLDS:
            remark = replace(remark, what=f"{remark.what}, which --strict does not allow")
        row = row_for(stage, outcome.cause)
        ranked.append((len(TABLE) if row is None else TABLE.index(row), stage, remark))
    return {stage: remark for _, stage, remark in sorted(ranked, key=lambda each: each[0])}


def _without_words(outcomes: Mapping[Stage, Outcome], *, strict: bool) -> dict[Stage, Caveat]:
    """The remarks for stages that rule out a pass, and have none of their own."""
    return {
        stage: Caveat("skipped", f"the stage `{stage}` has no answer", effect="not_green")
        for stage, outcome in outcomes.items()
        if status_of(stage, outcome, strict=strict) != HOLDS
    }


def _of_violation(found: Findings, violated: Result) -> Iterator[Caveat]:
    assert violated.trace is not None
    if found.proof is not None and found.proof.contradicts(violated.trace):
        yield Caveat("assumed", CONTRADICTION)
    protocol = violated.origin.protocol
    is_switched = any(each is violated for each in found.switched)
    if protocol is not None and not (found.request.has_one_scope or is_switched):
        yield from way_out(protocol)


def _of_stop(found: Findings) -> Caveat:
    assert found.stopped_in is not None
    so_far = f"{found.what_holds}, but {_WORK[found.stopped_in]} did not finish"
    return Caveat("skipped", f"stopped: {found.stopped}", (), so_far, "not_green")


def _provisional(found: Findings) -> Iterator[Caveat]:
    """What is known about the proof and the recovery of a check that has ended early."""
    if found.proof is not None and not found.proof.is_proved:
        yield Caveat("skipped", f"not proved: {found.proof.obstacle}")
    elif found.proof is None and found.first_open:
        yield Caveat("skipped", f"not proved so far: the obligation {found.first_open} is open")
    if found.first_stuck is not None and (alarm := found.first_stuck.alarm) is not None:
        steps = counted(len(alarm.trace.steps), "step")
        yield Caveat("skipped", f"provisional: {MAY_BE_STUCK} after {steps}")


def _of_stages(found: Findings) -> Iterator[Caveat]:
    """The details of the stages, whether or not they have passed."""
    request = found.request
    if not (request.has_sizes or request.is_witness):
        limits = limits_of_default_scope(request.spec)
        yield from (each for each in limits if each is not obstacle(limits))
    for result in found.switched:
        if not result:
            sizes = " ".join(replace(result.origin, without=()).arguments()[1:])
            yield Caveat("skipped", NOT_COVERED, (sizes,), str(result.stopped or result.objection))
    if found.unproved_switches:
        yield from found.switch_plan.caveats()
    yield from _of_branches(found)
    yield from recovery_caveats(request, found.recovery)


def _of_branches(found: Findings) -> Iterator[Caveat]:
    missed = sorted(found.missed_branches, key=lambda each: not each.never)
    yield from (Caveat("never_reached", str(each)) for each in missed[:_SHOWN_BRANCHES])
    for is_never, what in ((True, "never ran"), (False, "were not seen")):
        others = (each for each in missed[_SHOWN_BRANCHES:] if each.never == is_never)
        places = dict.fromkeys(f"{each.file}:{each.line}" for each in others)
        yield from naming("never_reached", f"further branches that {what}", places)


def _without_a_run(found: Findings, searched: Searched, *, passes: bool) -> tuple[Caveat, ...]:
    caveats = searched.caveats
    if found.switched:
        scopes = [each.origin.protocol for each in found.searches if each and each.origin.protocol]
        parts = (each.ir for each in scopes)
        off = (*switches_off(*scopes), *left_out_properties(found.request.spec.ir, *parts))
        caveats = (*(c for c in caveats if c.what not in (SWITCHED_OFF, PARTS_OFF)), *off)
    if found.is_proved:
        caveats = tuple(filter(None, map(_without_larger_scopes, caveats)))
    return (*caveats, *_of_proof(found, passes=passes), *_of_walks(found))


def _of_proof(found: Findings, *, passes: bool) -> Iterator[Caveat]:
    proof = found.proof
    if proof is None:
        return
    if found.lost or not (passes or proof.is_proved):
        yield Caveat("skipped", f"not proved: {proof.obstacle}")
        return
    if not passes:
        vacuous = ", as it would for a protocol that does nothing" if found.shortfall else ""
        yield Caveat("assumed", f"the proof holds{vacuous}")
        return
    checked = dict.fromkeys(name for each in found.searches if each for name in each.properties)
    others = (name for name in checked if name not in (TYPE_INVARIANT, *proof.properties))
    yield from naming("skipped", "checked, but not proved", others, proof.obstacle, routine=True)
    yield from naming("switched_off", "not proved with", proof.switched_off, routine=True)
    if proof.assumed:
        yield Caveat("assumed", f"the proof assumes: {'; '.join(proof.assumed)}", routine=True)


def _of_walks(found: Findings) -> Iterator[Caveat]:
    if finished := sum(not each.unfinished for each in found.walked):
        scopes = counted(finished, "further scope")
        what = f"random walks found no violation in {scopes}, which does not rule one out"
        yield Caveat("skipped", what, routine=True)


def _without_larger_scopes(caveat: Caveat) -> Caveat | None:
    if caveat.what != NOT_COVERED or LARGER_SCOPES not in caveat.names:
        return caveat
    names = tuple(name for name in caveat.names if name != LARGER_SCOPES)
    return replace(caveat, names=names) if names else None
