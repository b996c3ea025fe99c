"""Makes the conditions of a `for` total: defined for all iterations. `first_match.py` needs that.

The result equals the original wherever that is defined. Elsewhere, its value does not matter:

    self.log[i] == t        becomes        0 < i <= self.log.last and self.log[i] == t

A condition that is defined anyway stays as it is.
"""

from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.parsing.environment import Environment
from ionian.language.parsing.expressions.binders import OnlyEvaluates
from ionian.language.parsing.expressions.coercions import moved
from ionian.language.parsing.expressions.fixed_values import number
from ionian.language.scope_bounds.conditions import (
    TRUE,
    all_of,
    below,
    branch,
    compare,
    exists,
    for_all,
    last_of,
    negated,
)
from ionian.language.scope_bounds.inlining import Inliner, with_parts
from ionian.language.types import BOOL, INT, WindowType, is_ordered


def total_loops(env: Environment, binders: tuple[ir.Binder, ...]) -> tuple[ir.Binder, ...]:
    """Loops in which only the outermost domain may be undefined. They may be the given object."""
    taken = set(env.taken)  # an unused result must not change the names in the IR
    first, *inner = _Guarding(env, taken).loops(binders).value
    total = (replace(first, domain=binders[0].domain), *inner)
    if total == binders:
        return binders
    env.taken |= taken
    return total


def total_condition(env: Environment, test: ir.Expr) -> ir.Expr:
    """The total form of one condition."""
    return _Guarding(env, env.taken).condition(test)


@dataclass(frozen=True)
class _Guarded:
    """A value that is defined if its guard is true, as it is wherever the original is defined."""

    guard: ir.Expr
    value: Any


class _Guarding:
    """Puts the preconditions of operators before the nearest condition around them."""

    def __init__(self, env: Environment, taken: set[str]) -> None:
        self._inliner = Inliner((), taken)
        self._sources: dict[str, ir.Expr | ir.Domain] = {**env.sources, **env.values}

    def condition(self, test: ir.Expr) -> ir.Expr:
        """The total form of a condition."""
        guarded = self._guarded(test)
        return all_of(guarded.guard, guarded.value)

    def loops(self, binders: tuple[ir.Binder, ...]) -> _Guarded:
        """Nested loops, with the guard of the outermost domain."""
        if not binders:
            return _Guarded(TRUE, ())
        binder = binders[0]
        self._sources[binder.name] = binder.domain
        domain = self._operands(binder.domain)
        filters = []
        for test in binder.filters:
            total = self.condition(test)
            # A filter that only evaluates a value is true wherever it is defined.
            if total == test or OnlyEvaluates() not in test.notes:
                filters.append(total)
        inner = self.loops(binders[1:])
        if inner.guard is not TRUE:
            filters.append(inner.guard)
        binder = replace(binder, domain=domain.value, filters=tuple(filters))
        return _Guarded(domain.guard, (binder, *inner.value))

    def _guarded(self, value: ir.Expr) -> _Guarded:
        match value:
            case ir.Junction(operands=tests):
                return _Guarded(TRUE, replace(value, operands=tuple(map(self.condition, tests))))
            case ir.Conditional():
                return self._conditional(value)
            case ir.LetIn():
                self._sources[value.name] = value.value
                named = self._guarded(value.value)
                body = self._guarded(value.body)
                guard = all_of(named.guard, below(value, named.value, body.guard))
                return _Guarded(guard, replace(value, value=named.value, body=body.value))
            case ir.Quantifier():
                loops = self.loops(value.binders)
                test = self.condition(value.body)
                return _Guarded(loops.guard, replace(value, binders=loops.value, body=test))
            case ir.First():
                loops = self.loops((value.binder,))
                return _Guarded(loops.guard, replace(value, binder=loops.value[0]))
            case ir.Total() | ir.ExtremumOver() | ir.SetComprehension() | ir.MapComprehension():
                loops = self.loops(value.binders)
                body = self._operands(value)
                whole = replace(body.value, binders=loops.value)
                guard = all_of(loops.guard, for_all(loops.value, body.guard), _precondition(whole))
                return _Guarded(guard, whole)
            case ir.Call() if value.helper.has_entry is None or self._may_exceed(value):
                inlined = self._inliner.call(value)
                body = self._guarded(inlined)
                return _Guarded(body.guard, value if body.value == inlined else body.value)
        operands = self._operands(value)
        return replace(operands, guard=all_of(operands.guard, self._own_guard(operands.value)))

    def _conditional(self, value: ir.Conditional) -> _Guarded:
        test = self.condition(value.condition)
        then = self._guarded(value.then)
        otherwise = self._guarded(value.otherwise)
        whole = replace(value, condition=test, then=then.value, otherwise=otherwise.value)
        return _Guarded(branch(test, then.guard, otherwise.guard), whole)

    def _operands(self, node: ir.Expr | ir.Domain) -> _Guarded:
        """A node with the guards of all expressions directly below it."""
        guards = []

        def changed(part: object) -> object:
            if not isinstance(part, ir.Expr):
                return part
            guarded = self._guarded(part)
            guards.append(guarded.guard)
            return guarded.value

        whole = with_parts(node, changed)
        return _Guarded(all_of(*guards), whole)

    def _own_guard(self, value: ir.Expr) -> ir.Expr:
        match value:
            case ir.At(sequence=sequence, position=ir.Name(name=name)):
                if self._sources.get(name) == ir.IndexDomain(sequence):
                    return TRUE
            case ir.Read(keys=keys) | ir.Entry(keys=keys):
                sums = (key for key in keys if is_ordered(key.type) and self._may_exceed(key))
                return all_of(*map(self._is_in_scope, sums))
        return _precondition(value)

    def _may_exceed(self, node: ir.Expr | ir.Domain) -> bool:
        """Whether a value may come from a sum. No map has a key beyond the scope."""
        origins = [node]
        unread = dict(self._sources)
        for origin in origins:
            names = {part.name for part in ir.walk(origin, False) if isinstance(part, ir.Name)}
            origins += [unread.pop(name) for name in names & unread.keys()]
        return ir.may_leave_scope(*origins)

    def _is_in_scope(self, key: ir.Expr) -> ir.Expr:
        each = ir.Binder(self._inliner.fresh("each"), key.type, ir.SortDomain(key.type))
        return exists((each,), compare(key, "==", each.as_name))


def _precondition(value: ir.Expr) -> ir.Expr:
    """When an operator is defined, given that its operands are."""
    match value:
        case ir.Unwrap(option=option):
            return negated(ir.IsNone(type=BOOL, option=option))
        case ir.ExtremumOver(binders=binders):
            return exists(binders, TRUE)
        case ir.Neighbour() | ir.Shift() if not ir.may_pass_end(value, "-"):
            return TRUE
        case ir.Neighbour(of=element):
            return _is_positive(element)
        case ir.Shift(of=element, operator=sign, by=by):
            start = ir.Ordinal(type=INT, of=element)
            result = ir.Arithmetic(type=INT, operator=sign, left=start, right=by)
            return compare(result, ">=", number(0))
        case ir.At(sequence=sequence, position=position):
            return _has_entry(sequence, position)
        case ir.Slice(sequence=sequence, after=after, last=last):
            return all_of(compare(after, "<=", last), _reaches(sequence, last))
        case ir.Part(sequence=sequence, first=ir.Const(value=1), last=last):
            return _reaches(sequence, last)  # `prove` accepts the 1 only within the part
        case ir.Part(sequence=sequence, first=first, last=last):
            is_in_order = compare(moved(first, -1), "<=", last)
            return all_of(_is_positive(first), is_in_order, _reaches(sequence, last))
        case ir.Splice(sequence=sequence, at=at, window=window):
            return all_of(_has_entry(window, at), _reaches(sequence, moved(at, -1)))
        case ir.Extend(sequence=sequence, window=window):
            return _reaches(sequence, _start_of(window))
    assert ir.Facts.MAY_BE_UNDEFINED not in value.facts, type(value)
    return TRUE


def _has_entry(sequence: ir.Expr, position: ir.Expr) -> ir.Expr:
    return all_of(compare(_start_of(sequence), "<", position), _reaches(sequence, position))


def _start_of(sequence: ir.Expr) -> ir.Expr:
    """The position before the first entry."""
    index = last_of(sequence).type
    if isinstance(sequence.type, WindowType):
        return ir.Bound(type=index, sequence=sequence, which="after")
    return ir.Const(type=index, value=0)


def _reaches(sequence: ir.Expr, position: ir.Expr) -> ir.Expr:
    return compare(position, "<=", last_of(sequence))


def _is_positive(element: ir.Expr) -> ir.Expr:
    return compare(element, ">", ir.Const(type=element.type, value=0))
