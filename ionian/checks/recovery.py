"""When a check also asks whether the cluster can always recover, and what its verdict then says."""

from collections.abc import Iterator, Sequence

from ionian.checks.request import CheckRequest
from ionian.language.parsing.recovery import checks_recovery, opts_out
from ionian.model_check.checking.scope_plan import scopes_for_recovery
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.recovery.result import UNCONFIRMED_START, Finding, RecoveryResult, kept_sets
from ionian.model_check.shared.words.caveats import NOT_COVERED, TO_SEE_IT, Caveat
from ionian.platforms.shell import joined
from ionian.spec.language import Protocol

RECOVERY = "recovery"


def planned_starts(request: CheckRequest) -> list[Protocol]:
    """The scopes whose starts a check covers. Raises SpecError for a mistake in the declaration."""
    if request.has_one_scope or not checks_recovery(request.spec) or _why_skipped(request):
        return []
    return scopes_for_recovery(request.protocol)


def _why_skipped(request: CheckRequest) -> str:
    """Without some runs, a cluster may well be stuck. And a question is about something else."""
    if opts_out(request.spec):
        return "the spec opts out"
    if request.claims or request.only_safety:
        return "a question"
    settings = request.settings
    given = {
        "--no-recovery": not request.checks_recovery,
        "--without": request.protocol.without,
        "--constraint": settings.get("constraints"),
        "--max-depth": settings.get("max_depth") is not None,
        "--property": settings.get("properties"),
        "--engine interpreter": settings.get("engine", "native") != "native",
    }
    options = [*(option for option, value in given.items() if value), *request.of_one_search]
    return f"skipped with {options[0]}" if options else ""


def recovery_caveats(request: CheckRequest, results: Sequence[RecoveryResult]) -> Iterator[Caveat]:
    """What a check without sizes says about recovery, apart from an alarm and the passes."""
    if request.has_sizes or not (checks_recovery(request.spec) or opts_out(request.spec)):
        return
    if not results:
        reason = "" if request.claims else _why_skipped(request)
        yield Caveat("skipped", NOT_COVERED, (RECOVERY,), reason, routine=True)
    for result in results:
        command = f"ionian check {joined(result.origin.arguments())} --liveness"
        fix = TO_SEE_IT + command if result.reason == EFFORT_SPENT else ""
        if result.finding is Finding.NOT_COVERED:
            switches = (name for name, _ in request.spec.ir.switches)
            on = "".join(f" with {name}" for name in switches if name in result.origin.scope.sizes)
            yield Caveat("skipped", f"{RECOVERY}{on} is not covered: {result.reason}", (), fix)
        elif result.is_stuck and result.alarm is None:
            yield Caveat("skipped", f"{UNCONFIRMED_START}: {result.reason}", (), fix, "not_green")
    passed = [result for result in results if result.finding is Finding.RECOVERS]
    if kept := dict.fromkeys(name for result in passed for name in result.kept):
        yield kept_sets(kept)
    yield from dict.fromkeys(caveat for result in passed for caveat in result.caveats)
