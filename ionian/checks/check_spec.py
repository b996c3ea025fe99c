"""The one function that checks a spec. It does the work of the stages that its request lists.

Each stage only adds its evidence to `Findings`. `conclusion.py` reads that, and gives the verdict.
"""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import replace

from ionian.checks.conclusion import conclusion, status_with
from ionian.checks.findings import Findings
from ionian.checks.listener import Listener
from ionian.checks.outcomes import outcomes_of
from ionian.checks.proof import Attempt, asked_of, proving
from ionian.checks.recovery import planned_starts
from ionian.checks.request import CheckRequest
from ionian.checks.result import CheckResult, results_of
from ionian.checks.searches import Searches
from ionian.checks.stages import HOLDS, Stage
from ionian.model_check.checking.branches.search import missed_branches
from ionian.model_check.checking.check import search_for_witnesses
from ionian.model_check.checking.default_check import MAX_SECONDS, DefaultCheckResult
from ionian.model_check.checking.further_walks import FurtherWalks
from ionian.model_check.checking.vacuity import shortfall_of
from ionian.model_check.explore.common.contract import Stopped, ending_in_order
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.shared.verdicts.misplaced_recovery import refuse_misplaced_recovery
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.interrupts import report
from ionian.platforms.progress import announce
from ionian.spec.language import Protocol

_PROVING = "proving the spec for any size"
_SECONDS_FOR_BRANCHES = 3.0
"""The nominal seconds of all searches for branches. With --strict, the status depends on them."""


class _ProvedMeanwhileError(Exception):
    """Ends the walks, because the proof that has run beside them covers their scopes."""


@exclusive
def check_spec(request: CheckRequest, listener: Listener | None = None) -> CheckResult:
    """Do all the work of a check. Raises IonianError for an error in the spec or the request."""
    listener = listener or Listener()
    refuse_misplaced_recovery(request.spec)
    request = request.showing_removed_rules()
    if request.has_one_scope:
        found = Findings(request=request, searched=Searches(request, listener).one_scope())
    else:
        found = _without_sizes(request, listener)
        _simplify(found)
    if Stage.WITNESSES in request.stages and not found.is_over:
        _find_shortfall(found, listener)
    if Stage.BRANCHES in request.stages and _passes_but_for(Stage.BRANCHES, found):
        _find_missed_branches(found, listener)
    return conclusion(found)


def _without_sizes(request: CheckRequest, listener: Listener) -> Findings:
    starts = planned_starts(request)  # a mistake in their declaration need not wait for the proof
    with _proving(request, listener) as attempt:
        searches = Searches(request, listener, attempt.use_idle_time if attempt else lambda: None)
        searched = searches.thorough() if request.thorough else searches.planned()
        found = Findings(request=request, searched=searched)
        if not found.is_over:
            _prove(found, attempt, listener)
        elif attempt is not None and searched.trace is not None:
            found.proof = attempt.if_known()
        if not found.is_over:
            _search_switches(found, searches, listener)
        if not found.is_over:
            _walk(found, attempt, listener)
        if attempt is not None and attempt.has_second_attempt and not found.is_over:
            _finish_second_attempt(found, attempt, listener)
        if attempt is not None and found.violated is None:
            found.first_open = attempt.first_open()
    if Stage.RECOVERY in request.stages and not found.is_over:
        _check_recovery(found, starts, listener)
    return found


@contextmanager
def _stage(found: Findings, stage: Stage, listener: Listener) -> Iterator[None]:
    """A limit or Ctrl-C ends the body, and keeps what was found so far."""
    with listener.stage(), ending_in_order(found):
        yield
    if found.stopped:
        found.stopped_in = stage
    else:
        found.finished.add(stage)


def _proving(request: CheckRequest, listener: Listener) -> AbstractContextManager[Attempt | None]:
    def show(discharged: int, count: int) -> None:
        listener.task(f"{_PROVING}: {discharged} of {count} obligations")

    if not request.proves:
        return nullcontext()
    return proving(
        request.spec,
        request.protocol.without,
        request.options,
        in_this_process=request.in_this_process,
        show=show,
        stays_open=listener.obligation_stays_open,
    )


def _prove(found: Findings, attempt: Attempt | None, listener: Listener) -> None:
    if attempt is None:
        found.finished.add(Stage.PROOF)
        return
    with _stage(found, Stage.PROOF, listener):
        listener.task(_PROVING)
        report.raise_deferred()
        found.proof = attempt.finish()
        for warning in found.proof.warnings:
            announce(warning)
        found.lost = attempt.lost(found.proof)
        if found.lost and found.request.spec.requires_proof and not found.proof.is_final:
            attempt.begin_second_attempt(found.proof)


def _finish_second_attempt(found: Findings, attempt: Attempt, listener: Listener) -> None:
    with _stage(found, Stage.PROOF, listener):
        listener.task(f"{_PROVING}, with more effort")
        report.raise_deferred()
        proof = attempt.finish_second_attempt()
        found.lost = attempt.lost(proof)
        found.proof = proof
    if found.is_proved and not found.unproved_switches:
        found.walked.clear()  # how far they have come depends on the timing


def _search_switches(found: Findings, searches: Searches, listener: Listener) -> None:
    if not found.unproved_switches:
        found.finished.add(Stage.SWITCHES)
        return
    with _stage(found, Stage.SWITCHES, listener):
        found.switch_plan = searches.plan_for_switches(found)
        for scope in found.switch_plan.scopes:
            result = searches.bounded(scope)
            found.switched.append(result)
            if result.stopped not in ("", EFFORT_SPENT):
                raise Stopped(result.stopped)
            if result.trace is not None:
                break


def _needs_walks(found: Findings) -> bool:
    """Whether larger scopes are left to walks. A spec without a proof must ask for them."""
    request = found.request
    if not (request.proves and request.walks):
        return False
    if found.proof is not None:
        return not found.proof.is_proved or bool(found.proof.switched_off)
    if not asked_of(request.spec, request.options.properties):
        return False  # the check is about an expression, or about no safety property
    listed = ScopeList.of(request.spec).to_walk(request.spec().scope)
    return bool(listed or found.unproved_switches)


def _walk(found: Findings, attempt: Attempt | None, listener: Listener) -> None:
    walks = FurtherWalks(
        results_of(found.searched),
        found.request.options,
        switches=found.unproved_switches,
        only_switched=found.is_proved,
        walked=found.walked,
    )
    if not (_needs_walks(found) and walks.has_scopes):
        found.finished.add(Stage.WALKS)
        return
    listener.walks_begin(conclusion(found))

    def poll(share: float) -> None:
        if attempt is not None and attempt.has_proved_all():
            raise _ProvedMeanwhileError
        listener.task(f"random walks in larger scopes: {share:.0%} begun")

    with _stage(found, Stage.WALKS, listener), suppress(_ProvedMeanwhileError):
        found.found_by_walks = walks.run(poll)


def _check_recovery(found: Findings, starts: list[Protocol], listener: Listener) -> None:
    """It comes last, so that an alarm hides no violation of safety."""
    if not starts:
        found.finished.add(Stage.RECOVERY)
        return
    from ionian.model_check.recovery.check import check_recovery  # noqa: PLC0415  # it loads LLVM

    options = found.request.options
    with _stage(found, Stage.RECOVERY, listener):
        listener.task("checking that the cluster can always recover")
        for protocol in starts:
            result = check_recovery(
                protocol, max_time=options.max_time, max_memory=options.max_memory
            )
            if result.is_stopped:
                raise Stopped(result.reason)
            found.recovery.append(result)
            if result.is_stuck:
                break


def _find_shortfall(found: Findings, listener: Listener) -> None:
    allowed = found.request.unreached or ()
    with listener.stage():
        found.shortfall = shortfall_of(results_of(found.searched), search_for_witnesses, allowed)
    found.finished.add(Stage.WITNESSES)


def _passes_but_for(stage: Stage, found: Findings) -> bool:
    others = {each: outcome for each, outcome in outcomes_of(found).items() if each is not stage}
    return status_with(others, strict=found.request.strict) == HOLDS


def _find_missed_branches(found: Findings, listener: Listener) -> None:
    request = found.request
    passed = [each for each in found.searches if each]
    seconds = MAX_SECONDS if request.strict else _SECONDS_FOR_BRANCHES
    try:
        with listener.stage():
            found.missed_branches = tuple(missed_branches(passed, request.options, seconds))
    except KeyboardInterrupt:
        found.searched = replace(found.searched, stopped="interrupted")
    else:
        found.finished.add(Stage.BRANCHES)


def _simplify(found: Findings) -> None:
    """If the first search is all that has run, its own result and report say everything."""
    searched = found.searched
    if not isinstance(searched, DefaultCheckResult) or searched.stopped != searched.first.stopped:
        return
    has_more_scopes = searched.further or searched.errors or searched.excluded
    has_switches = Stage.SWITCHES in found.finished and found.unproved_switches
    has_more_searches = has_switches or found.walked or found.recovery
    if not (has_more_scopes or has_more_searches or found.proof or found.stopped):
        found.searched = searched.first
