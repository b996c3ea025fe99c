"""Tells from the outcome of a search how that search has ended."""

from collections.abc import Callable, Iterable
from functools import partial

from ionian.model_check.explore.common.certificate import Certificate
from ionian.model_check.explore.common.contract import BY_STUTTER, TOO_MANY_BOXES, Options, Outcome
from ionian.model_check.explore.common.round_certificate import RoundCertificate
from ionian.model_check.explore.common.stages import (
    Cause,
    ClosedSet,
    Ending,
    LimitReached,
    Unsuited,
    Violated,
)
from ionian.model_check.explore.search.audit.search import audit_search
from ionian.spec.language import Protocol, State


def ending_of(
    protocol: Protocol,
    options: Options,
    outcome: Outcome,
    picks: Iterable[State] = (),
    certificate: Callable[[], Certificate | RoundCertificate] | None = None,
) -> Ending:
    """The ending of a search that has run until it could do no more."""
    violated = "" if outcome.violation is None else outcome.violation.property
    if violated.startswith(BY_STUTTER):
        name = violated.removeprefix(BY_STUTTER)
        reason = f"it leaves out steps that change nothing, and `{name}` does not allow these"
        return Unsuited(Cause.STUTTER, reason, f"searched without --eager: {reason}")
    if outcome.violation is not None or outcome.lasso is not None:
        return Violated(outcome)
    if outcome.stopped == TOO_MANY_BOXES:
        return Unsuited(Cause.METHOD, f"they are more than {options.max_boxes:,}", so_far=outcome)
    if outcome.stopped:
        return LimitReached(outcome)
    audit = partial(audit_search, protocol, options, outcome, picks)
    return ClosedSet(outcome, audit, certificate or partial(_by_covering, protocol, options))


def _by_covering(protocol: Protocol, options: Options) -> Certificate:
    from ionian.model_check.explore.search.covering import certificate  # noqa: PLC0415  # it loads LLVM

    return certificate.certificate_by_covering(protocol, options)
