"""When a check also asks whether the cluster can always recover, and what its verdict then says."""

from collections.abc import Iterator, Sequence

from ionian.checks.job_process import Status, Tell
from ionian.checks.request import CheckRequest
from ionian.checks.stages import Cause, Failed, Open, Outcome, Passed, Waived
from ionian.language.parsing.recovery import checks_recovery, opts_out
from ionian.model_check.checking.scope_plan import scopes_for_recovery
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.recovery.result import UNCONFIRMED_START, Finding, RecoveryResult, kept_sets
from ionian.model_check.shared.words.caveats import NOT_COVERED, TO_SEE_IT, Caveat
from ionian.platforms.shell import joined
from ionian.spec.language import Protocol

RECOVERY = "recovery"
CHECKING = "checking that the cluster can always recover"
MAY_BE_STUCK = "the cluster may be unable to recover"
_UNDECIDED = Caveat("skipped", "recovery is not decided", (), "to do without it, add --no-recovery")


def planned_starts(request: CheckRequest) -> list[Protocol]:
    """The scopes whose starts a check covers. Raises SpecError for a mistake in the declaration."""
    if request.has_one_scope or not checks_recovery(request.spec) or _why_skipped(request):
        return []
    return scopes_for_recovery(request.protocol)


def check_starts(
    starts: Sequence[Protocol], max_time: float | None, max_memory: int | None, tell: Tell
) -> list[RecoveryResult]:
    """The result for each scope of starts, up to one that has an alarm or has met a limit."""
    from ionian.model_check.recovery.check import check_recovery  # noqa: PLC0415  # it loads LLVM

    tell(Status(CHECKING))
    results = []
    for protocol in starts:
        results.append(result := check_recovery(protocol, max_time=max_time, max_memory=max_memory))
        if result.is_stopped and result.reason == "interrupted":
            raise KeyboardInterrupt  # it ends the check, even if this job runs before its turn
        if result.is_stopped or result.alarm is not None:
            break
    return results


def _why_skipped(request: CheckRequest) -> str:
    if opts_out(request.spec):
        return "the spec opts out"
    if request.claims or request.only_safety:
        return "a question"
    options = [*_waiving_options(request), *_other_engines(request)]
    return f"skipped with {options[0]}" if options else ""


def _waiving_options(request: CheckRequest) -> list[str]:
    """Without some runs, a cluster may well be stuck."""
    settings = request.settings
    given = {
        "--no-recovery": not request.checks_recovery,
        "--without": request.protocol.without,
        "--constraint": settings.get("constraints"),
        "--max-depth": settings.get("max_depth") is not None,
        "--property": settings.get("properties"),
    }
    of_one_search = (option for option in request.of_one_search if option != "--on")
    return [*(option for option, value in given.items() if value), *of_one_search]


def _other_engines(request: CheckRequest) -> list[str]:
    """Whoever chooses an engine has not asked to leave anything out."""
    given = {
        "--engine interpreter": request.settings.get("engine", "native") != "native",
        "--on": request.settings.get("on"),
    }
    return [option for option, value in given.items() if value]


def outcome_of_recovery(request: CheckRequest, results: Sequence[RecoveryResult]) -> Outcome:
    """The outcome of the stage, from the result for each scope of starts."""
    with_a_run_first = sorted(results, key=lambda each: each.alarm is None)
    if stuck := next((each for each in with_a_run_first if each.is_stuck), None):
        if stuck.finding is Finding.NEVER:
            return Failed(stuck.finding)
        # The report of an alarm has its own words.
        remark = Caveat("skipped", f"{UNCONFIRMED_START}: {stuck.reason}", (), _advice(stuck))
        return Open(stuck.finding, None if stuck.alarm else remark)
    if any(each.finding is Finding.NOT_COVERED for each in results):
        return Open(Finding.NOT_COVERED, _UNDECIDED)
    return Passed() if results else _without_results(request)


def _advice(result: RecoveryResult) -> str:
    command = f"ionian check {joined(result.origin.arguments())} --liveness"
    return TO_SEE_IT + command if result.reason == EFFORT_SPENT else ""


def _without_results(request: CheckRequest) -> Outcome:
    if opts_out(request.spec):
        return Waived("recovery_check = None")
    if request.claims or request.only_safety:
        return Waived("a question")
    if options := _waiving_options(request):
        return Waived(options[0])
    return Open(Cause.OTHER_ENGINE, _UNDECIDED) if _other_engines(request) else Open(Cause.NOT_RUN)


def recovery_caveats(request: CheckRequest, results: Sequence[RecoveryResult]) -> Iterator[Caveat]:
    """What a check without sizes says about recovery, apart from an alarm and the passes."""
    if request.has_sizes or not (checks_recovery(request.spec) or opts_out(request.spec)):
        return
    if not results:
        reason = "" if request.claims else _why_skipped(request)
        yield Caveat("skipped", NOT_COVERED, (RECOVERY,), reason, routine=True)
    for result in results:
        if result.finding is Finding.NOT_COVERED:
            switches = (name for name, _ in request.spec.ir.switches)
            on = "".join(f" with {name}" for name in switches if name in result.origin.scope.sizes)
            what = f"{RECOVERY}{on} is not covered: {result.reason}"
            yield Caveat("skipped", what, (), _advice(result))
    passed = [result for result in results if result.finding is Finding.RECOVERS]
    if kept := dict.fromkeys(name for result in passed for name in result.kept):
        yield kept_sets(kept)
    yield from dict.fromkeys(caveat for result in passed for caveat in result.caveats)
