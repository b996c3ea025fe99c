"""The stage `search`: runs one entry of the list within its time limit."""

from collections.abc import Callable, Sequence
from contextlib import nullcontext
from dataclasses import replace

from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import (
    AuditError,
    NotCompilable,
    Outcome,
    Stopped,
    Violation,
)
from ionian.model_check.explore.common.stages import (
    Cause,
    ClosedSet,
    Ending,
    Entry,
    Failure,
    LimitReached,
    Overtaken,
    Unsuited,
    Violated,
)
from ionian.model_check.explore.saved.former_scope_bounds import may_lack_steps
from ionian.platforms.interrupts import report
from ionian.platforms.progress import announce, doing
from ionian.platforms.threads import shortage
from ionian.spec.language import Protocol


def search(
    entry: Entry, failures: Sequence[Failure], first: Callable[[], None] = lambda: None
) -> Ending:
    """Run a search. The user learns why it replaces the ones that have failed.

    `first` is called before it, under the same limits.
    """
    for warning in (*_warnings(failures, Cause.METHOD, Cause.REJECTED), *entry.warnings):
        announce(warning)
    slower = "".join(_warnings(failures, Cause.NOT_COMPILABLE))
    if slower:
        announce(slower)
    with doing(slower) if slower else nullcontext():
        left_over = filter(None, (failure.ending.side_task for failure in failures))
        ending = _ending(entry, first, (*entry.side_tasks, *left_over))
    if entry.options.as_written and entry.options.save:
        return _unless_steps_were_skipped(entry.protocol(), ending)
    return ending


def _warnings(failures: Sequence[Failure], *causes: Cause) -> list[str]:
    endings = (failure.ending for failure in failures)
    return [ending.warning for ending in endings if ending.warning and ending.cause in causes]


def _ending(entry: Entry, first: Callable[[], None], tasks: Sequence[effort.SideTask]) -> Ending:
    """The compiler and the audit raise their errors from deep within any search."""
    try:
        report.raise_deferred()
        protocol = entry.protocol()
        with entry.limit.running(), effort.beside(*tasks):
            first()
            try:
                effort.spend(0)  # a task may be due at once
                ending = entry.search(protocol, entry.options)
            except Stopped as reason:
                ending = LimitReached(Outcome(stopped=str(reason)))
            finding = next((task.finding for task in tasks if task.finding), None)
            return ending if finding is None else _overtaken(ending, finding())
    except NotCompilable as error:
        return Unsuited(Cause.NOT_COMPILABLE, error.args[0], error.warning, error)
    except AuditError as error:
        return Unsuited.after_audit(error)
    except KeyboardInterrupt:
        return LimitReached(Outcome(stopped="interrupted"))
    except MemoryError as error:
        return LimitReached(Outcome(stopped=shortage(error)))


def _overtaken(ending: Ending, violation: Violation) -> Overtaken:
    so_far = Outcome() if isinstance(ending, Unsuited) else ending.outcome
    by_rounds = so_far.rounds or not violation.by_walk
    return Overtaken(
        replace(so_far, violation=violation, stopped="", warnings=[], rounds=by_rounds)
    )


def _unless_steps_were_skipped(protocol: Protocol, ending: Ending) -> Ending:
    """The ending of a search that an earlier release started, if its result can be trusted."""
    match ending:
        case ClosedSet(outcome=outcome) | Violated(outcome=outcome) if not outcome.stopped:
            doubtful = may_lack_steps(protocol.ir) & outcome.left_scope
        case Unsuited(cause=Cause.AUDIT | Cause.NOT_COMPILABLE):
            doubtful = may_lack_steps(protocol.ir)
        case _:
            return ending
    if not doubtful:
        return ending
    reason = f"an earlier release may have skipped steps of `{min(doubtful)}` at the scope's bounds"
    return Unsuited(Cause.OLD_FOLDER, reason, f"searched again without the folder: {reason}")
