"""The stage `certify`: no closed set becomes a verdict before it is checked."""

from __future__ import annotations

from ionian.model_check.explore.common.contract import AuditError, auditing
from ionian.model_check.explore.common.stages import (
    ClosedSet,
    Ending,
    Entry,
    LimitReached,
    Unsuited,
)
from ionian.model_check.explore.common.time_limit import searching


def certify(entry: Entry, closed: ClosedSet) -> Ending:
    """The closed set if it passes. Otherwise the reason to try the next search, or a limit."""
    outcome = closed.outcome
    if not (entry.options.audit and outcome.distinct_states):
        return closed
    try:
        with auditing(outcome), entry.limit.running(), searching():
            closed.audit()
    except AuditError as error:
        return Unsuited.after_audit(error)
    return LimitReached(outcome) if outcome.stopped else closed
