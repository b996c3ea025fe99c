"""The one function that checks a spec. It does the work of the stages that its request lists.

Each stage only adds its evidence to `Findings`. `conclusion.py` reads that, and gives the verdict.
The stages take their results in a fixed order, although `jobs.py` does much of their work ahead.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial

from ionian.checks.conclusion import conclusion, status_with
from ionian.checks.findings import Findings
from ionian.checks.job_process import Status, Tell
from ionian.checks.jobs import Job, Jobs, jobs_of
from ionian.checks.listener import Listener
from ionian.checks.outcomes import outcomes_of
from ionian.checks.proof import PROVING, Attempt, asked_of, begin_proof
from ionian.checks.recovery import CHECKING, check_starts, planned_starts
from ionian.checks.request import CheckRequest
from ionian.checks.result import CheckResult, results_of
from ionian.checks.searches import Searches, search_one_scope
from ionian.checks.stages import HOLDS, Stage
from ionian.model_check.checking.branches.search import missed_branches
from ionian.model_check.checking.check import search_for_witnesses
from ionian.model_check.checking.default_check import MAX_SECONDS, DefaultCheckResult
from ionian.model_check.checking.further_walks import FurtherWalks
from ionian.model_check.checking.vacuity import shortfall_of
from ionian.model_check.explore.common.contract import Stopped, ending_in_order
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.recovery.result import RecoveryResult
from ionian.model_check.shared.verdicts.misplaced_recovery import refuse_misplaced_recovery
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.progress import announce

_SECONDS_FOR_BRANCHES = 3.0
"""The nominal seconds of all searches for branches. With --strict, the status depends on them."""

type _Recovery = Job[list[RecoveryResult]]


class _ProvedMeanwhileError(Exception):
    """Ends the walks, because the proof that has run beside them covers their scopes."""


@exclusive
def check_spec(request: CheckRequest, listener: Listener | None = None) -> CheckResult:
    """Do all the work of a check. Raises IonianError for an error in the spec or the request."""
    listener = listener or Listener()
    refuse_misplaced_recovery(request.spec)
    request = request.showing_removed_rules()
    if request.has_one_scope:
        found = Findings(request=request, searched=search_one_scope(request, listener))
    else:
        found = _without_sizes(request, listener)
        _simplify(found)
    if Stage.WITNESSES in request.stages and not found.is_over:
        _find_shortfall(found, listener)
    if Stage.BRANCHES in request.stages and _passes_but_for(Stage.BRANCHES, found):
        _find_missed_branches(found, listener)
    return conclusion(found)


def _without_sizes(request: CheckRequest, listener: Listener) -> Findings:
    works_ahead = not request.in_this_process
    with jobs_of(
        type(request.protocol), request.options, listener, works_ahead=works_ahead
    ) as jobs:
        # Beside the first scope, these two are the most likely to fail. Recovery ends sooner.
        recovery = _begin_recovery(request, jobs, listener)
        attempt = _begin_proof(request, jobs, listener)
        searches = Searches(request, listener, jobs)
        searched = searches.thorough() if request.thorough else searches.planned()
        found = Findings(request=request, searched=searched)
        if not found.is_over:
            _prove(found, attempt, jobs, listener)
        elif attempt is not None and searched.trace is not None:
            known = attempt.if_known()
            # Whether it is known depends on the timing, so it only serves as a cross-check.
            found.proof = known if known and known.contradicts(searched.trace) else None
        if not found.is_over:
            _search_switches(found, searches, listener)
        if not found.is_over:
            _walk(found, attempt, recovery, jobs, listener)
        if attempt is not None and attempt.has_second_attempt and not found.is_over:
            _finish_second_attempt(found, attempt, listener)
        if Stage.RECOVERY in request.stages and not found.is_over:
            _check_recovery(found, recovery, jobs, listener)
    if found.violated is None and (found.stopped or searched.stopped):
        found.first_open = attempt.first_open if attempt else ""
        found.first_stuck = _alarm_of(recovery)
    return found


@contextmanager
def _within(found: Findings, stage: Stage, listener: Listener) -> Iterator[None]:
    """A limit or Ctrl-C ends the body, and keeps what was found so far."""
    with listener.stage(), ending_in_order(found):
        yield
    if found.stopped:
        found.stopped_in = stage


@contextmanager
def _stage(found: Findings, stage: Stage, listener: Listener) -> Iterator[None]:
    """The same for a body that finishes its stage."""
    with _within(found, stage, listener):
        yield
    if not found.stopped:
        found.finished.add(stage)


def _begin_recovery(request: CheckRequest, jobs: Jobs, listener: Listener) -> _Recovery | None:
    starts = planned_starts(request)  # a mistake in their declaration need not wait for its turn
    if not starts:
        return None

    def ended(results: list[RecoveryResult]) -> None:
        if results[-1].alarm is not None:
            listener.run_is_stuck(results[-1])

    work = partial(check_starts, starts, request.options.max_time, request.options.max_memory)
    job = Job(work, lambda results: results[-1].is_stopped, ended, is_likely_to_fail=True)
    return jobs.add(job)


def _alarm_of(recovery: _Recovery | None) -> RecoveryResult | None:
    last = recovery.results[0][-1] if recovery and recovery.results else None
    return last if last and last.alarm else None


def _begin_proof(request: CheckRequest, jobs: Jobs, listener: Listener) -> Attempt | None:
    if not request.proves:
        return None
    return begin_proof(
        request.spec,
        request.protocol.without,
        request.options,
        jobs,
        in_this_process=request.in_this_process,
        stays_open=listener.obligation_stays_open,
    )


def _prove(found: Findings, attempt: Attempt | None, jobs: Jobs, listener: Listener) -> None:
    if attempt is None:
        found.finished.add(Stage.PROOF)
        return
    with _stage(found, Stage.PROOF, listener):
        listener.task(PROVING)
        jobs.do_likely_failures()
        found.proof = attempt.finish()
        for warning in found.proof.warnings:
            announce(warning)
        found.lost = attempt.lost(found.proof)
        if found.lost and found.request.spec.requires_proof and not found.proof.is_final:
            attempt.begin_second_attempt(found.proof)


def _finish_second_attempt(found: Findings, attempt: Attempt, listener: Listener) -> None:
    with _stage(found, Stage.PROOF, listener):
        listener.task(f"{PROVING}, with more effort")
        proof = attempt.finish()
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
        for result in searches.bounded(found.switch_plan.scopes):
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


def _walk(
    found: Findings,
    attempt: Attempt | None,
    recovery: _Recovery | None,
    jobs: Jobs,
    listener: Listener,
) -> None:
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
    if recovery is not None:  # the walks may take a minute, and a stuck run must not wait for them
        with _within(found, Stage.RECOVERY, listener):
            listener.task(CHECKING)
            jobs.finish(recovery)
        if found.stopped:
            return
    listener.walks_begin(conclusion(replace(found, first_stuck=_alarm_of(recovery))))

    def work(tell: Tell) -> Result | None:
        def poll(share: float) -> None:
            tell(Status(f"random walks in larger scopes: {share:.0%} begun"))
            if attempt is not None and attempt.has_proved_all():
                raise _ProvedMeanwhileError

        found.walked.clear()  # they may be repeated alone
        return walks.run(poll)

    with _stage(found, Stage.WALKS, listener), suppress(_ProvedMeanwhileError):
        found.found_by_walks = jobs.result_here(Job(work))


def _check_recovery(
    found: Findings, recovery: _Recovery | None, jobs: Jobs, listener: Listener
) -> None:
    """It counts last, so that an alarm hides no violation of safety."""
    if recovery is None:
        found.finished.add(Stage.RECOVERY)
        return
    recovery.ended = lambda _: None  # the report follows at once
    with _stage(found, Stage.RECOVERY, listener):
        listener.task(CHECKING)
        for result in jobs.result(recovery):
            if result.is_stopped:
                raise Stopped(result.reason)
            found.recovery.append(result)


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
    has_doubts = found.first_open or found.first_stuck
    if not (has_more_scopes or has_more_searches or found.proof or found.stopped or has_doubts):
        found.searched = searched.first
