"""Checks safety and liveness: in one search if possible, and otherwise in two."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ionian.model_check.explore.common.contract import Options, unreduced
from ionian.model_check.explore.common.stages import Ending, Request
from ionian.model_check.explore.common.temporal import temporal, wanted
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.history_overflow import explore_despite_history
from ionian.model_check.explore.prepare.stage import ignored_history
from ionian.model_check.explore.search.endings import ending_of
from ionian.model_check.shared.running.history import unread_history
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import Protocol


@exclusive
def explore_with_liveness(request: Request) -> Result:
    """The result for all properties that a request asks for, the temporal ones included."""
    protocol, options = request.protocol, request.options
    names = wanted(protocol, options)
    safety = explore_despite_history(first := first_request(request))
    if first is not request:
        return safety
    if options.properties is None:
        names = tuple(p.name for p in temporal(protocol))
    if not names or not safety.found_nothing:
        return safety
    if options.constraints or options.start or safety.depth == options.max_depth:
        return replace(safety, not_checked=names)
    liveness = explore_despite_history(_second_request(request, names, safety))
    return _combined(safety, liveness, _why_twice(request))


def first_request(request: Request) -> Request:
    """The request of the first search. It includes liveness if that needs no second one."""
    names = wanted(request.protocol, request.options)
    is_shared = names and _can_share_a_search(request, names)
    return replace(request, search=_search_with_graph) if is_shared else request


def _search_with_graph(protocol: Protocol, options: Options) -> Ending:
    from ionian.model_check.liveness.check import check_liveness  # noqa: PLC0415  # imports NumPy

    outcome = check_liveness(protocol, options, wanted(protocol, options))
    return ending_of(protocol, options, outcome)


def _can_share_a_search(request: Request, names: tuple[str, ...]) -> bool:
    """A loop must not count as fair through history that only the safety properties read."""
    protocol, options = request.protocol, request.options
    has_same_history = _unread_by(protocol, names) == ignored_history(protocol, options)
    return has_same_history and not options.save and not request.on


def _unread_by(protocol: Protocol, names: tuple[str, ...]) -> tuple[str, ...]:
    return unread_history(protocol.ir, *(p for p in temporal(protocol) if p.name in names))


def _second_request(request: Request, names: tuple[str, ...], safety: Result) -> Request:
    """The search for the temporal properties alone, in memory and without reductions."""
    seconds = request.options.max_time
    if seconds is not None and not request.options.times_preparation:
        seconds = max(0.0, round(seconds - safety.seconds, 1))
    options = replace(
        unreduced(request.options),
        properties=names,
        ignored=_unread_by(request.protocol, names),
        deadlock=False,
        max_depth=None,
        max_time=seconds,
    )
    return Request(request.protocol, options, search=_search_with_graph)


def _why_twice(request: Request) -> Iterator[str]:
    if not wanted(request.protocol, request.options):
        yield (
            "liveness takes a second search, without reductions; "
            "--property NAME checks safety alone"
        )
    elif request.on or request.options.save:
        option = f"--on {request.on}" if request.on else "--save"
        yield (
            f"{option} covers safety only; liveness is checked afterwards, "
            "in the memory of this machine"
        )


def _combined(safety: Result, liveness: Result, warnings: Iterable[str]) -> Result:
    """The statistics of the search for safety, with the verdict of the one for liveness."""
    added = tuple(name for name in liveness.temporal if name not in safety.properties)
    return replace(
        safety,
        trace=liveness.trace,
        explanation=liveness.explanation,
        stopped=liveness.stopped,
        temporal=liveness.temporal,
        fallbacks=safety.fallbacks + liveness.fallbacks,
        lasso=liveness.lasso,
        vacuous=liveness.vacuous,
        endless_ends=liveness.endless_ends,
        unjudged=liveness.unjudged,
        properties=safety.properties + added,
        checked=safety.checked + added,
        needs_history=safety.needs_history or liveness.needs_history,
        hidden=safety.hidden or liveness.hidden,
        left_scope=safety.left_scope | liveness.left_scope,
        seconds=safety.seconds + liveness.compile_seconds + liveness.seconds,
        warnings=list(dict.fromkeys([*safety.warnings, *warnings, *liveness.warnings])),
    )
