"""The edge of the scope: tells a step that needs a larger scope from one that only seems to.

`require(self.tries + 1 <= 2)` leaves the scope at the last element, before the guard can fail.
CPython takes such a step again in a larger scope, and sees what it really does.
"""

from __future__ import annotations

import copy
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from itertools import chain

from spec.language import Map, Protocol, ScopeError, State, Step, ir
from spec.language.errors import InternalError, LeavesScope
from spec.language.types import SeqType, SortType, sorts_of
from spec.language.values import Undefined

SET_ORDER = (
    "this sum may leave the scope, so the step depends on the order of a set; "
    "write `int(x) + 1` in place of `x + 1`"
)
_GROWTH = (1, 4, 32)
"""The numbers of further elements that are tried, until a step stays within the scope."""
_MOST_GROWTH = 128
_MISFIT = (LookupError, ScopeError, Undefined, AttributeError, TypeError, ValueError)
"""A state need not fit a larger scope: a map or a fixed table lacks the new keys, for example."""


def guard_follows_sum(action: ir.Action) -> bool:
    """Whether an action may leave the scope before its last guard is decided."""
    may_have_left = False
    for statement in _in_order(action.body):
        own = [part for part in ir.children(statement) if isinstance(part, ir.Expr)]
        may_have_left = may_have_left or ir.may_leave_scope(*own)
        if may_have_left and isinstance(statement, ir.Require):
            return True
    return False


def _in_order(body: Iterable[ir.Statement]) -> Iterator[ir.Statement]:
    """All statements in the order of evaluation. The body of a loop comes twice."""
    for statement in body:
        yield statement
        match statement:
            case ir.If():
                yield from _in_order(statement.then + statement.otherwise)
            case ir.ForEach():
                yield from _in_order(statement.body * 2)
            case ir.Perform():
                yield from _in_order(statement.procedure.body)


def needs_larger_scope(protocol: Protocol, state: State, name: str) -> bool:
    """Whether an action that leaves the scope in a state may be possible in a larger scope."""
    action = protocol.ir.action(name)
    if not guard_follows_sum(action):
        return True
    try:
        return _possible_with_room(protocol, action, state)
    except _MISFIT:
        return True


def _possible_with_room(protocol: Protocol, action: ir.Action, state: State) -> bool:
    for larger in _larger(protocol, action):
        outcomes = _unrefused(larger, action, state, larger.choices(action, state))
        if not outcomes:
            return False
        if any(isinstance(outcome, State) for outcome in outcomes.values()):
            return True
    if any(step in outcomes for step in protocol.choices(action, state)):
        return True
    # In `x + c`, the greatest arguments of each scope leave it. So give them room, too.
    *_, largest = _larger(larger, action)
    return bool(_unrefused(largest, action, state, outcomes))


def _unrefused(
    larger: Protocol, action: ir.Action, state: State, steps: Iterable[Step]
) -> dict[Step, State | LeavesScope]:
    """The outcomes of those steps that no guard forbids in a larger scope."""
    wider = _with_new_keys(larger, action, state)
    outcomes = ((step, larger.outcome(wider, step)) for step in steps)
    return {step: found for step, found in outcomes if isinstance(found, State | LeavesScope)}


def _with_new_keys(larger: Protocol, action: ir.Action, state: State) -> State:
    """The state in a larger scope.

    Entries that no step can have changed are as `init` sets them.
    """
    passed = sorts_passed(action)
    maps = {v.name for v in larger.ir.variables if passed.intersection(v.keys)}
    if not maps or larger.ir.init.parameters:
        return state
    for node in ir.walk_all(larger.ir.actions):
        if isinstance(node, ir.ForEach) or (isinstance(node, ir.Store) and not node.keys):
            maps -= ir.written(node)
    values = dict(state.items())
    for initial in larger.initial_states():
        for name in maps:
            values[name] = Map(dict([*initial[name].items(), *state[name].items()]))
    return State(tuple(values), tuple(values.values()))


def with_room(protocol: Protocol, state: State, step: Step) -> Protocol:
    """The protocol at a scope that a step does not leave. The given one if none is found."""
    scopes = chain([protocol], _larger(protocol, protocol.ir.action(step.action)))
    with suppress(*_MISFIT):
        for candidate in scopes:
            if not isinstance(candidate.outcome(state, step), LeavesScope):
                return candidate
    return protocol


def sorts_passed(*actions: ir.Action) -> set[SortType]:
    """The sorts whose last element some actions may pass."""
    types = [node.type for node in ir.leaving_scope(*actions)]
    sorts = [type_.index if isinstance(type_, SeqType) else type_ for type_ in types]
    return {sort for sort in sorts if isinstance(sort, SortType)}


def _larger(protocol: Protocol, action: ir.Action) -> Iterator[Protocol]:
    passed = sorts_passed(action)
    # A sort with many more elements has far too many subsets.
    has_subsets = any(
        isinstance(node, ir.SubsetDomain | ir.QuorumDomain | ir.IsQuorum) and node.sort in passed
        for node in ir.walk(action)
    )
    for growth in _GROWTH[:1] if has_subsets else (*_GROWTH, *_long_stride(action)):
        sizes = dict(protocol.context.sizes)
        for sort in passed:
            sizes[sort.cls] += growth
        larger = copy.copy(protocol)
        larger.context = replace(protocol.context, sizes=sizes)
        yield larger


def _long_stride(action: ir.Action) -> list[int]:
    """The room for a sum such as `x + 100`, if the usual growth is too little."""
    parts = ir.walk_all(tuple(ir.leaving_scope(action)))
    stride = max((part.value or 0 for part in parts if isinstance(part, ir.Const)), default=0)
    return [stride] if _GROWTH[-1] < stride <= _MOST_GROWTH else []


def depends_on_names(*actions: ir.Action) -> ir.Place | None:
    """The place of a sum that makes an action treat interchangeable elements differently.

    `any(self.term[p] + 1 == t for p in Node)` ends at the first node that decides it, or whose sum
    leaves the scope. So the order of the nodes matters, and symmetry does not hold.
    """
    for node in ir.walk_all(actions):
        if not isinstance(node, ir.Quantifier):
            continue
        sorts = [sort for binder in node.binders for sort in sorts_of(binder.type)]
        if all(sort.ordered for sort in sorts):
            continue
        if sums := ir.leaving_scope(node):
            return sums[0].place
    return None


@contextmanager
def blaming_set_order(protocol: Protocol) -> Iterator[None]:
    """If CPython disagrees with an engine, name the sum that may be the reason.

    A set that an action builds itself has Python's own order (`spec/language/set_order.py`).
    """
    try:
        yield
    except InternalError as error:
        for action in protocol.ir.actions:
            builds = any(isinstance(n, ir.SetExpr | ir.SetComprehension) for n in ir.walk(action))
            if builds and (sums := _sums_over_computed_sets(action)):
                raise sums[0].place.error(SET_ORDER) from error
        raise


def _sums_over_computed_sets(action: ir.Action) -> list[ir.Expr]:
    for node in ir.walk(action):
        if isinstance(node, ir.Quantifier) and (sums := ir.leaving_scope(node)):
            sets = [b.domain.set for b in node.binders if isinstance(b.domain, ir.SetDomain)]
            if not all(isinstance(each, ir.Read) for each in sets):
                return sums
    return []
