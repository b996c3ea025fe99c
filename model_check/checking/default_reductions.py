"""Chooses the reductions for a Python caller who has chosen none.

The plain search is the better one wherever it ends: it checks deadlocks, counts every state, and
finds a shortest counterexample. Its first levels seldom tell whether it will end. So only a scope
that the spec lists as too large for it gets the spec's `default_reductions`. A variant may still
fail early there, or have few states, so it gets a trial of the plain search first. It also
keeps that search if a random walk ends in a deadlock.

A spec without reductions gets decision diagrams beyond its default scope, as in the command.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import replace
from random import Random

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
from ionian.model_check.explore.prepare.stage import prepare
from ionian.model_check.shared.explaining.deadlock import is_deadlock
from ionian.model_check.shared.process.time_limit import one_clock
from ionian.model_check.shared.running.evaluation import DEADLOCK, guarded, outcome
from ionian.spec.language import Protocol, State
from ionian.spec.language.errors import is_shipped

TRIAL_SECONDS, _BRIEF_TRIAL_SECONDS = 1.5, 0.1
"""Nominal seconds: about a million states for a variant, and fewer for a shipped spec itself."""
MAX_STATES = 200_000_000
"""The plain search answers if it is expected to end within this number, which takes minutes."""
_WALKS, _STEPS = 20, 100
_TOO_LARGE = Fallback("breadth-first", Cause.METHOD, "the scope needs the spec's reductions")


def reduced_if_needed(
    request: Request, answer: Callable[[Request], Result], *, may_use_diagrams: bool
) -> Result:
    """The answer to a request without reductions, or with them if it would not end otherwise."""
    protocol, spec = request.protocol, type(request.protocol)
    if _is_for_plain_search(request):
        return answer(request)
    if needs_reductions(protocol):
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
    is_known = is_shipped(protocol.ir.place.file) and not protocol.without
    with one_clock():
        with effort.beside(effort.limit(_BRIEF_TRIAL_SECONDS if is_known else TRIAL_SECONDS)):
            trial = answer(request)
        if trial.stopped != effort.EFFORT_SPENT:
            return trial
        reduced = answer(_reduced(request))
        if reduced and not is_known and _finds_a_deadlock(request):
            return answer(request)
        lost = trial.total_seconds + reduced.abandoned_seconds
        reduced = replace(
            reduced, fallbacks=(_TOO_LARGE, *reduced.fallbacks), abandoned_seconds=lost
        )
        is_affordable = _plain_states(trial.levels, reduced) <= MAX_STATES
        if not reduced.stopped and (is_affordable or is_only_slow_unreduced(protocol)):
            return _unless_stopped(answer(request), reduced)
    return reduced


def _finds_a_deadlock(request: Request) -> bool:
    """Whether a few random walks reach a deadlock, which the reductions would hide."""
    protocol, random = request.protocol, Random(0)
    starts = protocol.initial_states()
    if not request.options.deadlock or not starts:
        return False
    for _ in range(_WALKS):
        state = random.choice(starts)
        for _ in range(_STEPS):
            after = _any_other_state(protocol, state, random)
            if after is None:
                break
            state = after
        if is_deadlock(protocol, state):
            return True
    return False


def _any_other_state(protocol: Protocol, state: State, random: Random) -> State | None:
    actions = protocol.ir.actions
    for action in random.sample(actions, len(actions)):
        with guarded(protocol, f"a parameter of `{action.name}`", state):
            steps = protocol.choices(action, state)
        for step in random.sample(steps, len(steps)):
            after = outcome(protocol, state, step)
            if isinstance(after, State) and after != state:
                return after
    return None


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
