"""Looks for deadlocks after a search that has passed without checking for them.

Partial-order reduction (`eager`) hides deadlocks, and a large scope needs that reduction. If the
caller has asked for deadlocks, a second search covers the whole scope, whatever that costs.
Otherwise, only some smaller scopes are searched. That can find a deadlock, but never excludes one.
"""

import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from ionian.model_check.checking.smaller_searches import end_if_cut_short, in_scopes, only_for_a_run
from ionian.model_check.checking.stored_runs import replay, texts_of, with_more_nodes
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import Options, Stopped, unreduced
from ionian.model_check.explore.common.scope_lists import unreduced_scopes
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.history_overflow import explore_despite_history
from ionian.model_check.shared.explaining.deadlock import is_deadlock
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import confirm
from ionian.spec.language import Protocol, SpecError

MAX_SECONDS = 1.5
"""The nominal seconds of each smaller scope (`explore/common/effort.py`)."""
_FEW_NODES = 2


def with_deadlocks_checked(request: Request, result: Result) -> Result:
    """A result that passes only if the requested scope has no deadlock."""
    if not _passes_unchecked(result):
        return result
    options = _for_deadlocks(request.options, result)
    second = explore_despite_history(replace(request, options=options))
    if not second:
        warning = "the other properties hold; this report is about a second search, for deadlocks"
        if second.stopped:
            warning += ". Choose a smaller scope, or call without `deadlock=True`"
        warnings = [*result.warnings, *second.warnings, warning]
        return replace(second, warnings=warnings, other_seconds=result.total_seconds)
    return replace(
        result,
        properties=(*result.properties, DEADLOCK),
        checked=(*result.checked, DEADLOCK),
        other_seconds=result.other_seconds + second.total_seconds,
    )


def with_deadlocks_of_smaller_scopes(request: Request, result: Result) -> Result:
    """A violation, if a deadlock of a smaller scope replays in the requested one."""
    if not request.options.deadlock or not _passes_unchecked(result):
        return result
    began = time.perf_counter()
    options = only_for_a_run(_for_deadlocks(request.options, result))
    try:
        for smaller in _smaller_scopes(request.protocol):
            found = _run_to_a_deadlock(smaller, options)
            if found is not None and (run := _replayed(request.protocol, found)):
                result = _violated(request.protocol, result, run)
                break
    except KeyboardInterrupt:
        result = replace(result, stopped="interrupted")
    except Stopped as limit:  # the result already says that deadlocks are not covered
        warning = f"the search for deadlocks in smaller scopes was stopped: {limit}"
        result = replace(result, warnings=[*result.warnings, warning])
    return replace(result, other_seconds=result.other_seconds + time.perf_counter() - began)


def _passes_unchecked(result: Result) -> bool:
    return bool(result) and DEADLOCK not in result.properties


def _for_deadlocks(asked: Options, result: Result) -> Options:
    """Symmetry and decision diagrams hide no deadlock, so they stay as in the first search."""
    return replace(
        unreduced(asked),
        symmetry=result.symmetry,
        diagrams=result.diagrams,
        properties=(DEADLOCK,),
        deadlock=True,
        unfair=(),
    )


def _smaller_scopes(protocol: Protocol) -> Iterator[Protocol]:
    """The scopes that the spec lists as `unreduced`, and then some with few nodes.

    A listed scope may end before a deadlock is possible: Raft's has one term and one entry. With
    few nodes, a search reaches the last term or the last entry, so each sort gets its turn.
    """
    sorts = protocol.sort_names()
    listed = [dict(scope.sizes) for scope in unreduced_scopes(protocol)]
    few_nodes = {name: _FEW_NODES for name, sort in sorts.items() if not sort.ordered}
    one_whole_sort = [
        sizes | few_nodes | {name: size}
        for sizes in listed
        for name, size in protocol.scope.sizes.items()
        if name not in few_nodes and size > sizes.get(name, size)
    ]
    return in_scopes(protocol, [*listed, *(one_whole_sort or [few_nodes])])


def _run_to_a_deadlock(smaller: Protocol, options: Options) -> Trace | None:
    # The requested scope has passed, so an error here only means that this scope is too small.
    with suppress(SpecError), effort.beside(effort.limit(MAX_SECONDS)):
        found = explore_despite_history(Request(smaller, options))
        end_if_cut_short(found)
        return found.trace
    return None


def _replayed(protocol: Protocol, found: Trace) -> Trace | None:
    """A run of the requested scope with these steps, if it also ends in a deadlock there.

    It need not: a larger scope may offer another step, such as one into the next term.
    """
    steps = texts_of(found)
    for initial in protocol.initial_states():
        for run in (replay(protocol, steps, initial), *with_more_nodes(protocol, steps, initial)):
            if is_deadlock(protocol, run.states[-1]):
                return run
    return None


def _violated(protocol: Protocol, result: Result, run: Trace) -> Result:
    trace, explanation = confirm(protocol, DEADLOCK, run)
    return replace(
        result,
        trace=trace,
        explanation=explanation,
        properties=(*result.properties, DEADLOCK),
        certified=False,
        certified_properties=(),
    )
