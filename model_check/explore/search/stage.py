"""The stage `search`: runs one entry of the list within its time limit."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import nullcontext

from ionian.model_check.explore.common.contract import AuditError, NotCompilable, Outcome
from ionian.model_check.explore.common.stages import (
    Cause,
    ClosedSet,
    Ending,
    Entry,
    Failure,
    LimitReached,
    Unsuited,
    Violated,
)
from ionian.model_check.explore.search.former_scope_bounds import may_lack_steps
from ionian.model_check.shared.process.progress import announce, doing
from ionian.model_check.shared.process.threads import shortage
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
        ending = _ending(entry, first)
    if entry.options.as_written and entry.options.save:
        return _unless_steps_were_skipped(entry.protocol(), ending)
    return ending


def _warnings(failures: Sequence[Failure], *causes: Cause) -> list[str]:
    endings = (failure.ending for failure in failures)
    return [ending.warning for ending in endings if ending.warning and ending.cause in causes]


def _ending(entry: Entry, first: Callable[[], None]) -> Ending:
    """The compiler and the audit raise their errors from deep within any search."""
    try:
        protocol = entry.protocol()
        with entry.limit.running():
            first()
            return entry.search(protocol, entry.options)
    except NotCompilable as error:
        return Unsuited(Cause.NOT_COMPILABLE, error.args[0], error.warning, error)
    except AuditError as error:
        return Unsuited.after_audit(error)
    except KeyboardInterrupt:
        return LimitReached(Outcome(stopped="interrupted"))
    except MemoryError as error:
        return LimitReached(Outcome(stopped=shortage(error)))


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
