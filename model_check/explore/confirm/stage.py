"""The stage `confirm`: CPython replays a violation, and the result is built."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial

from ionian.model_check.explore.common.contract import ActionCoverage, Outcome, time_is_up
from ionian.model_check.explore.common.effort import OVERTAKEN
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.stages import (
    Cause,
    ClosedSet,
    Entry,
    Failure,
    LimitReached,
    Overtaken,
    Request,
    Violated,
)
from ionian.model_check.explore.confirm.refinement import RefinementResult
from ionian.model_check.explore.confirm.result import Fallback, Result
from ionian.model_check.explore.confirm.unused_reductions import unused_reductions
from ionian.model_check.explore.confirm.violations import Confirmation, replayed
from ionian.model_check.explore.prepare.stage import Prepared, why_not_certified
from ionian.model_check.shared.explaining.refusal import no_initial_state
from ionian.model_check.shared.running.trace import Origin


def confirm(
    prepared: Prepared,
    entry: Entry,
    ending: Violated | ClosedSet | LimitReached,
    failures: Sequence[Failure],
) -> Result:
    """The result of the search that has answered. `../evidence.py` adds what it claims."""
    request, options, outcome = prepared.request, entry.options, ending.outcome
    if not (outcome.distinct_states or outcome.stopped or entry.protocol().initial_states()):
        raise no_initial_state(request.protocol)
    found, no_rounds = replayed(request, entry, outcome), entry.skipped.get(Method.ROUNDS)
    fallbacks = [Fallback(f.entry.name, f.ending.cause, f.ending.reason) for f in failures]
    if isinstance(ending, Overtaken):
        fallbacks.append(Fallback(entry.name, Cause.METHOD, OVERTAKEN))
    return _constructor(request, found)(
        **vars(_completed(prepared, entry, outcome, failures, found)),
        origin=Origin.of(request.protocol),
        trace=found.trace,
        explanation=found.explanation,
        needs_history=found.needs_history,
        engine=options.engine,
        symmetry=options.symmetry,
        eager=options.eager,
        cover=options.cover,
        ignored=options.ignored,
        unfair=options.unfair,
        steps_before_start=len(request.start.steps) if request.start else 0,
        untested_rules=prepared.untested_rules,
        is_unaudited=not prepared.options.audit,
        no_boxes=_why_not(Method.BOXES, entry, failures),
        no_rounds=_why_not(Method.ROUNDS, entry, failures),
        rounds_fix=no_rounds.fix if no_rounds else "".join(f.ending.rounds_fix for f in failures),
        unused_reductions=unused_reductions(prepared) if isinstance(ending, LimitReached) else (),
        fallbacks=tuple(fallbacks),
    )


def _constructor(request: Request, found: Confirmation) -> Callable[..., Result]:
    for mapping in request.protocol.ir.refinements:
        if mapping.name == request.options.refinement:
            abstract = mapping.target.__name__
            return partial(
                RefinementResult, abstract=abstract, mapping=mapping.name, images=found.images
            )
    return Result


def _completed(
    prepared: Prepared,
    entry: Entry,
    outcome: Outcome,
    failures: Sequence[Failure],
    found: Confirmation,
) -> Outcome:
    """The outcome of a search, with what the other stages have found."""
    for earlier in filter(None, (failure.ending.so_far for failure in failures)):
        outcome = _with_confirmed(outcome, earlier)
    no_diagrams = _why_not(Method.DIAGRAMS, entry, failures)
    warnings = list(outcome.warnings)
    is_told = any(f.entry.method is Method.DIAGRAMS and f.ending.warning for f in failures)
    if no_diagrams and prepared.options.diagrams and not is_told:
        warnings.append(f"searched without decision diagrams: {no_diagrams}")
    warnings += (*prepared.warnings, *entry.warnings)
    warnings += (failure.ending.warning for failure in failures if failure.ending.warning)
    stopped, hidden = outcome.stopped, outcome.hidden
    if stopped and entry.limit.has_interrupted:  # to the search, the timer looks like Ctrl-C
        stopped = time_is_up(entry.options.max_time)
    if found.needs_history:
        hidden = f"{found.needs_history} fails in a run whose history needs a key beyond the scope"
    not_certified = outcome.not_certified
    if entry.options.eager and outcome.found_nothing:
        not_certified = not_certified or why_not_certified(prepared.request)
    return replace(
        outcome,
        not_certified=not_certified,
        stopped=found.stopped or stopped,
        hidden=hidden,
        warnings=[*warnings, *found.warnings],
        no_diagrams=no_diagrams,
        witnesses={**outcome.witnesses, **prepared.decided.reached},
        compile_seconds=outcome.compile_seconds + prepared.decided.seconds,
    )


def _with_confirmed(outcome: Outcome, earlier: Outcome) -> Outcome:
    """Add the witnesses and actions that only an unfinished search has reached."""
    depths, coverage = dict(outcome.witnesses), dict(outcome.coverage)
    depths |= {name: at for name, at in earlier.witnesses.items() if depths.get(name) is None}
    for name, count in earlier.coverage.items():
        if count.enabled and not coverage.get(name, ActionCoverage()).enabled:
            coverage[name] = count
    return replace(outcome, witnesses=depths, coverage=coverage)


def _why_not(method: Method, answered: Entry, failures: Sequence[Failure]) -> str:
    if method in answered.skipped:
        return answered.skipped[method].reason
    reasons = [failure.ending.reason for failure in failures if failure.entry.method is method]
    is_used = answered.options.boxes if method is Method.BOXES else answered.method is method
    return reasons[-1] if reasons and not is_used else ""
