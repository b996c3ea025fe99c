"""The one function that checks a spec: its scopes, its proof, its switches, walks, and recovery."""

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import replace

from ionian.checks.findings import Findings
from ionian.checks.listener import Listener
from ionian.checks.proof import Attempt, asked_of, proving
from ionian.checks.recovery import planned_starts
from ionian.checks.request import CheckRequest
from ionian.checks.result import CheckResult, results_of
from ionian.checks.searches import Searches
from ionian.model_check.checking.branches.search import missed_branches
from ionian.model_check.checking.check import search_for_witnesses
from ionian.model_check.checking.default_check import MAX_SECONDS, DefaultCheckResult
from ionian.model_check.checking.further_walks import FurtherWalks
from ionian.model_check.checking.vacuity import Demands, objections_to
from ionian.model_check.explore.common.contract import Stopped, ending_in_order
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.interrupts import report
from ionian.spec.language import Protocol

_PROVING = "proving the spec for any size"
_SECONDS_FOR_BRANCHES = 3.0
"""The nominal seconds of all searches for branches. With --strict, the status depends on them."""


@exclusive
def check_spec(request: CheckRequest, listener: Listener | None = None) -> CheckResult:
    """Do all the work of a check. Raises IonianError for an error in the spec or the request."""
    listener = listener or Listener()
    request = request.showing_removed_rules()
    if request.has_one_scope:
        found = Findings(request=request, searched=Searches(request, listener).one_scope())
    else:
        found = _without_sizes(request, listener)
        _simplify(found)
    # For a witness, "not reached" is the right answer even if the protocol does little.
    if not (found.is_over or request.is_witness) and found.searched:
        demands = Demands(strict=request.strict, unreached=request.unreached or ())
        searches = results_of(found.searched)
        with listener.stage():
            found.shortfalls = tuple(objections_to(searches, search_for_witnesses, demands))
        if request.looks_for_branches and found.conclusion():
            _find_missed_branches(found, listener)
    return found.conclusion()


def _find_missed_branches(found: Findings, listener: Listener) -> None:
    request, passed = found.request, [each for each in found.searches if each]
    seconds = MAX_SECONDS if request.strict else _SECONDS_FOR_BRANCHES
    try:
        with listener.stage():
            found.missed_branches = tuple(missed_branches(passed, request.options, seconds))
    except KeyboardInterrupt:
        found.searched = replace(found.searched, stopped="interrupted")


def _without_sizes(request: CheckRequest, listener: Listener) -> Findings:
    starts = planned_starts(request)  # a mistake in their declaration need not wait for the proof
    with _proving(request, listener) as attempt:
        searches = Searches(request, listener, attempt.use_idle_time if attempt else lambda: None)
        searched = searches.thorough() if request.thorough else searches.planned()
        found = Findings(request=request, searched=searched)
        if not searched:
            found.proof = attempt.if_known() if attempt and searched.trace else None
            return found
        if attempt is not None:
            with _stage(found, "the proof", listener):
                listener.task(_PROVING)
                report.raise_deferred()
                found.proof = attempt.finish()
                found.lost = attempt.lost(found.proof)
    if found.unproved_switches and not found.is_over:
        with _stage(found, "the search with a switch on", listener):
            searches.with_switches(found)
    if not found.is_over and _needs_walks(found):
        _walk(found, listener)
    if starts and not found.is_over:
        _check_recovery(found, starts, listener)
    return found


@contextmanager
def _proving(request: CheckRequest, listener: Listener) -> Iterator[Attempt | None]:
    def show(discharged: int, count: int) -> None:
        listener.task(f"{_PROVING}: {discharged} of {count} obligations")

    proof = proving(
        request.spec,
        request.protocol.without,
        request.options,
        in_this_process=request.in_this_process,
        show=show,
    )
    with proof if request.proves else nullcontext() as attempt:
        yield attempt


@contextmanager
def _stage(found: Findings, name: str, listener: Listener) -> Iterator[None]:
    """A limit or Ctrl-C ends the body, and keeps what was found so far."""
    found.stage = name
    with listener.stage(), ending_in_order(found):
        yield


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


def _walk(found: Findings, listener: Listener) -> None:
    is_proved = found.proof is not None and found.proof.is_proved
    walks = FurtherWalks(
        results_of(found.searched),
        found.request.options,
        switches=found.unproved_switches,
        only_switched=is_proved,
        walked=found.walked,
    )
    if not walks.has_scopes:
        return
    listener.walks_begin(found.conclusion())

    def show(share: float) -> None:
        listener.task(f"random walks in larger scopes: {share:.0%} begun")

    with _stage(found, "the random walks in larger scopes", listener):
        found.found_by_walks = walks.run(show)


def _check_recovery(found: Findings, starts: list[Protocol], listener: Listener) -> None:
    """It comes last, so that an alarm hides no violation of safety."""
    from ionian.model_check.recovery.check import check_recovery  # noqa: PLC0415  # it loads LLVM

    options = found.request.options
    with _stage(found, "the check of recovery", listener):
        listener.task("checking that the cluster can always recover")
        for protocol in starts:
            result = check_recovery(
                protocol, max_time=options.max_time, max_memory=options.max_memory
            )
            if result.is_stopped:
                raise Stopped(result.reason)
            found.recovery.append(result)
            if result.alarm is not None:
                return


def _simplify(found: Findings) -> None:
    """If the first search is all that has run, its own result and report say everything."""
    searched = found.searched
    if not isinstance(searched, DefaultCheckResult) or searched.stopped != searched.first.stopped:
        return
    has_more_scopes = searched.further or searched.errors or searched.excluded
    if not (has_more_scopes or found.stage or found.proof):
        found.searched = searched.first
