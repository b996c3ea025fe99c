"""The stage `certify`: checks a finished search before its result becomes a verdict."""

import time
from collections.abc import Callable
from contextlib import suppress

from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.obligations import Obligations
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.certificate import Certificate, TooLarge
from ionian.model_check.explore.common.contract import (
    AuditError,
    NotCompilable,
    Outcome,
    auditing,
    end_after,
)
from ionian.model_check.explore.common.round_certificate import RoundCertificate
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.stages import (
    Cause,
    Certified,
    ClosedSet,
    Ending,
    Entry,
    LimitReached,
    StepsAgree,
    Unsuited,
)
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.platforms.garbage import rare_collections
from ionian.platforms.progress import doing
from ionian.platforms.time_limit import searching
from ionian.spec.language import Protocol


def expect_certificate(protocol: Protocol, entry: Entry) -> None:
    """Let an idle core compile the checker, if a search that is about to begin may need it."""
    options = entry.options
    if options.rounds and options.certify:
        from ionian.model_check.explore.certify.checker.rounds.checking import compile_loops  # noqa: PLC0415  # it loads Z3

        with suppress(Exception):  # as below
            compile_loops()
    elif options.eager and options.certify and options.engine == "native":
        from ionian.model_check.explore.certify.checker import checking  # noqa: PLC0415  # it loads LLVM

        default = protocol.default_scope or protocol.scope
        is_small = ScopeList(type(protocol), ()).includes(default, protocol.scope)
        with suppress(Exception):  # the checker meets the same error where it is handled
            checking.compile_loops(options.boxes, is_small)


def certify(obligations: Obligations, entry: Entry, closed: ClosedSet) -> Ending:
    """The closed set if it passes. Otherwise the reason to try the next search, or a limit."""
    outcome, options = closed.outcome, entry.options
    if lost := next(obligations.left_out_by(entry), None):
        raise EngineError(f"internal error: the search has left out `{lost}`; please report it")
    if not outcome.distinct_states:
        return ClosedSet(outcome, closed.audit, closed.certificate)
    steps = None
    try:
        with auditing(outcome), entry.limit.running(), searching():
            if options.eager and options.certify:
                steps = _check_certificate(obligations, entry, closed)
            if options.audit:
                closed.audit(steps)
            if options.audit and outcome.rounds and outcome.cross_checked is None:
                _cross_check_rounds(obligations, entry, closed, _poll_for(entry, outcome))
    except Rejected as rejection:
        reason = f"the certificate of the search ({entry.name}) was rejected: {rejection}"
        warning = f"{reason}. The search is repeated with fewer reductions."
        return Unsuited(Cause.REJECTED, reason, warning)
    except AuditError as error:
        return Unsuited.after_audit(error)
    if outcome.stopped:
        return LimitReached(outcome)
    ending = ClosedSet if steps is None else Certified
    return ending(outcome, closed.audit, closed.certificate)


def _check_certificate(
    obligations: Obligations, entry: Entry, closed: ClosedSet
) -> StepsAgree | None:
    """The checker's steps, for the audit, once it has accepted. None if it cannot decide."""
    outcome, options = closed.outcome, entry.options
    began, poll = time.perf_counter(), _poll_for(entry, outcome)
    try:
        with doing("checking the certificate"):
            claim, certificate = obligations.claim_for(entry), closed.certificate()
            if isinstance(certificate, RoundCertificate):
                return _check_rounds(claim, certificate, obligations, entry, closed)
            return _check_invariant(claim, certificate, options.workers, poll)
    except (TooLarge, NotCompilable) as limit:
        outcome.not_certified = limit.args[0]
        return None
    finally:
        outcome.certify_seconds = time.perf_counter() - began


def _poll_for(entry: Entry, outcome: Outcome) -> Callable[[], None]:
    """A function that raises once a limit of time or memory is reached."""
    limit = memory.limit_of(entry.options.max_memory)

    def poll() -> None:
        outcome.memory = max(outcome.memory, memory.held())
        memory.end_above(limit, memory.held())
        end_after(entry.options.max_time, outcome.seconds)

    return poll


def _cross_check_rounds(
    obligations: Obligations, entry: Entry, closed: ClosedSet, poll: Callable[[], None]
) -> None:
    """The search by rounds uses the checker's code, so the checker is no second opinion."""
    from ionian.model_check.explore.certify.cross_check.rounds import cross_check  # noqa: PLC0415  # it loads LLVM
    from ionian.model_check.explore.certify.round_answers import RoundAnswers  # noqa: PLC0415  # it loads Z3

    outcome, certificate, began = closed.outcome, closed.certificate(), time.perf_counter()
    assert isinstance(certificate, RoundCertificate)
    with doing("cross-checking the boxes"), rare_collections():
        answers = RoundAnswers(obligations.claim_for(entry), certificate)
        layout = answers.graph.layout
        outcome.cross_checked = cross_check(obligations.request, certificate, layout, answers, poll)
    outcome.certify_seconds += time.perf_counter() - began


def _check_invariant(
    claim: Claim, certificate: Certificate, workers: int, poll: Callable[[], None]
) -> StepsAgree:
    from ionian.model_check.explore.certify.checker.checking import Checker  # noqa: PLC0415  # it loads LLVM
    from ionian.model_check.explore.certify.compiled_steps import CompiledSteps  # noqa: PLC0415  # so does this

    checker = Checker(claim, certificate)
    checker.run(workers, poll)
    return CompiledSteps(checker).are_exactly


def _check_rounds(
    claim: Claim,
    certificate: RoundCertificate,
    obligations: Obligations,
    entry: Entry,
    closed: ClosedSet,
) -> StepsAgree:
    from ionian.model_check.explore.certify.checker.rounds import checking, node_steps  # noqa: PLC0415  # they load Z3
    from ionian.model_check.explore.certify.round_workers import processes_for  # noqa: PLC0415  # it loads LLVM

    poll = _poll_for(entry, closed.outcome)

    def cross_check_early(watch_workers: Callable[[], None]) -> None:
        def poll_all() -> None:
            poll()
            watch_workers()

        # The certificate may yet be rejected. If it is not, `certify` meets the same error again.
        with suppress(Exception):
            _cross_check_rounds(obligations, entry, closed, poll_all)

    outcome, checker = closed.outcome, checking.RoundChecker(claim, certificate)
    processes = processes_for(obligations.request.protocol, entry.options)
    processes.meanwhile = cross_check_early if entry.options.audit else None
    with rare_collections():
        checker.run(processes, poll)
    outcome.memory = max(outcome.memory, processes.peak_memory)
    return node_steps.NodeSteps(checker.new_graph()).are_exactly
