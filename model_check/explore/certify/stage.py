"""The stage `certify`: checks a finished search before its result becomes a verdict."""

from __future__ import annotations

import time

from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.contract import (
    AuditError,
    NotCompilable,
    Options,
    auditing,
    end_after,
)
from ionian.model_check.explore.common.stages import (
    Cause,
    ClosedSet,
    Ending,
    Entry,
    LimitReached,
    StepsAgree,
    Unsuited,
)
from ionian.model_check.explore.common.time_limit import searching
from ionian.model_check.shared.process.progress import doing
from ionian.spec.language import Protocol


def certify(entry: Entry, closed: ClosedSet) -> Ending:
    """The closed set if it passes. Otherwise the reason to try the next search, or a limit."""
    outcome, options = closed.outcome, entry.options
    if not outcome.distinct_states:
        return closed
    try:
        with auditing(outcome), entry.limit.running(), searching():
            steps = _check_certificate(entry, closed) if options.eager and options.certify else None
            if options.audit:
                closed.audit(steps)
            outcome.certified = steps is not None
    except Rejected as rejection:
        reason = f"the certificate of the search ({entry.name}) was rejected: {rejection}"
        return Unsuited(
            Cause.REJECTED, reason, f"{reason}. The search is repeated with fewer reductions."
        )
    except AuditError as error:
        return Unsuited.after_audit(error)
    return LimitReached(outcome) if outcome.stopped else closed


def _check_certificate(entry: Entry, closed: ClosedSet) -> StepsAgree | None:
    """The checker's steps, for the audit, once it has accepted. None if it cannot decide."""
    from ionian.model_check.explore.certify.checker.checking import Checker  # noqa: PLC0415  # it loads LLVM
    from ionian.model_check.explore.certify.compiled_steps import CompiledSteps  # noqa: PLC0415  # so does this

    outcome, options = closed.outcome, entry.options
    began, most_memory = time.perf_counter(), memory.limit_of(options.max_memory)

    def poll() -> None:
        outcome.memory = max(outcome.memory, memory.held())
        memory.end_above(most_memory, memory.held())
        end_after(options.max_time, outcome.seconds)

    try:
        with doing("checking the certificate"):
            checker = Checker(_claim(entry.protocol(), options), closed.certificate())
            checker.run(options.workers, poll)
    except (TooLarge, NotCompilable) as limit:
        outcome.not_certified = limit.args[0]
        return None
    finally:
        outcome.certify_seconds = time.perf_counter() - began
    return CompiledSteps(checker).are_exactly


def _claim(protocol: Protocol, options: Options) -> Claim:
    spec, chosen = protocol.ir, options.properties
    return Claim(
        protocol,
        initial_states=options.start or tuple(protocol.initial_states()),
        properties=tuple(p for p in spec.safety_properties if chosen is None or p.name in chosen),
        refinement=next((r for r in spec.refinements if r.name == options.refinement), None),
        constraints=tuple(p for p in spec.of_kind("constraint") if p.name in options.constraints),
    )
