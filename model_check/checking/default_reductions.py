"""Chooses the reductions for a Python caller who has chosen none.

The plain search is the better one wherever it ends: it checks deadlocks, counts every state, and
finds a shortest counterexample. Its first levels seldom tell whether it will end. So only a scope
that the spec lists as too large for it gets the spec's `default_reductions`. A variant may still
fail early there, or have few states, so it gets a trial of the plain search first. The
reductions hide deadlocks, so smaller scopes are then searched for one (`deadlocks.py`).

A spec without reductions gets decision diagrams beyond its default scope, as in the command.
"""

import math
from collections.abc import Callable
from dataclasses import replace

from ionian.language.unedited import is_unedited
from ionian.model_check.checking.deadlocks import with_deadlocks_of_smaller_scopes
from ionian.model_check.checking.smaller_searches import in_scopes, only_for_a_run
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.estimate import estimate
from ionian.model_check.explore.common.scope_lists import (
    ScopeList,
    is_only_slow_unreduced,
    needs_reductions,
    small_scope_of,
)
from ionian.model_check.explore.common.stages import Cause, Request
from ionian.model_check.explore.common.temporal import wanted
from ionian.model_check.explore.confirm.result import Fallback, Result
from ionian.model_check.explore.confirm.unused_reductions import unused_reductions
from ionian.model_check.explore.pipeline import explore
from ionian.model_check.explore.prepare.stage import prepare
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.platforms.time_limit import one_clock

TRIAL_SECONDS = 1.5
"""Nominal seconds: about a million states."""
_BRIEF_TRIAL_SECONDS = 0.1
"""For an unedited spec, which is known not to end within a longer trial either."""
MAX_STATES = 200_000_000
"""The plain search answers if it is expected to end within this number, which takes minutes."""
_TOO_LARGE = Fallback("breadth-first", Cause.METHOD, "the scope needs the spec's reductions")


def reduced_if_needed(
    request: Request, answer: Callable[[Request], Result], *, may_use_diagrams: bool
) -> Result:
    """The answer to a request without reductions, or with them if it would not end otherwise."""
    protocol, spec = request.protocol, type(request.protocol)
    if _is_for_plain_search(request):
        return answer(request)
    if needs_reductions(protocol):
        with one_clock():
            return _after_trial(request, answer)
    small = small_scope_of(spec)
    is_larger = small and not ScopeList(spec, ()).includes(small, protocol.scope)
    if may_use_diagrams and is_larger and not spec.default_reductions:
        return _with_diagrams_if_huge(request, answer)
    return answer(request)


def _with_diagrams_if_huge(request: Request, answer: Callable[[Request], Result]) -> Result:
    """Diagrams count the states exactly, but give only bounds for depths, and less coverage."""
    with one_clock():
        found = answer(replace(request, options=replace(request.options, diagrams=None)))
        is_affordable = found.distinct_states <= MAX_STATES and found.stopped != "interrupted"
        return (
            _unless_stopped(answer(request), found) if found.diagrams and is_affordable else found
        )


def _unless_stopped(plain: Result, other: Result) -> Result:
    return plain if plain.stopped in ("", "interrupted") else other


def _after_trial(request: Request, answer: Callable[[Request], Result]) -> Result:
    protocol = request.protocol
    is_known = is_unedited(protocol.ir.place.file) and not protocol.without
    with effort.beside(effort.limit(_BRIEF_TRIAL_SECONDS if is_known else TRIAL_SECONDS)):
        trial = answer(request)
    if trial.stopped != effort.EFFORT_SPENT:
        return trial
    reduced = with_deadlocks_of_smaller_scopes(request, answer(_reduced(request)))
    lost = trial.total_seconds + reduced.abandoned_seconds
    reduced = replace(reduced, fallbacks=(_TOO_LARGE, *reduced.fallbacks), abandoned_seconds=lost)
    if reduced.property == DEADLOCK and reduced.eager:
        return reduced  # all nodes must stop, so the plain search would have to go very deep
    is_affordable = _plain_states(trial.levels, reduced) <= MAX_STATES
    if is_affordable and reduced.trace is None and not reduced.stopped:
        try:
            is_affordable = _is_affordable_in_smaller_scope(request)
        except KeyboardInterrupt:
            return replace(reduced, stopped="interrupted")
    if not reduced.stopped and (is_affordable or is_only_slow_unreduced(protocol)):
        return _unless_stopped(answer(request), reduced)
    return reduced


def _is_affordable_in_smaller_scope(request: Request) -> bool:
    """Whether the plain search is expected to end in the least listed scope that needs reductions.

    With four nodes, a trial of Raft sees only the elections. Their growth slows down, so the
    estimate is far too low. With three nodes, it gets far enough to see the growth continue.
    """
    protocol = request.protocol
    listed = (entry.scope.sizes for entry in ScopeList.of(type(protocol)).entries)
    smaller = next(filter(needs_reductions, in_scopes(protocol, listed)), protocol)
    if smaller is protocol:
        return True
    asked = replace(request, protocol=smaller, options=only_for_a_run(request.options))
    with effort.beside(effort.limit(TRIAL_SECONDS)):
        trial = explore(asked)
    if trial.stopped == "interrupted":
        raise KeyboardInterrupt
    return not trial.stopped or _plain_states(trial.levels, trial) <= MAX_STATES


def _is_for_plain_search(request: Request) -> bool:
    """Whether the caller has bounded the search, chosen its kind, or needs all its states."""
    options = request.options
    is_bounded = options.max_depth is not None or options.constraints or options.start
    is_chosen = options.engine != "native" or options.diagrams is not False
    needs_all = DEADLOCK in (options.properties or ()) or wanted(request.protocol, options)
    return bool(is_bounded or is_chosen or options.save or request.on or needs_all)


def _reduced(request: Request) -> Request:
    """The request with the command's defaults, as far as they apply."""
    declared, usable = request.protocol.default_reductions, unused_reductions(prepare(request))
    options = replace(request.options, symmetry="symmetry" in declared and "--symmetry" in usable)
    if "--eager" in usable:
        options = replace(options, boxes=True, deadlock=False).with_implied_flags()
    return replace(request, options=options)


def _plain_states(levels: list[int], reduced: Result) -> float:
    """Roughly the states that the plain search needs for the same verdict."""
    if expected := estimate(levels):
        return expected[1]
    if reduced.trace is None or len(levels) < 2:
        return math.inf
    growth, left = levels[-1] / levels[-2], len(reduced.trace.steps) + 1 - len(levels)
    return math.prod([growth] * left, start=sum(levels))
