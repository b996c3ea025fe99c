"""Splits a loop into one statement for each of its changes.

    for m in self.requests:                  self.replies |= {
        if m.to == n:                            Reply(m.sender) for m in self.requests if m.to == n
            self.replies |= {Reply(m.sender)}    }

This is correct if no iteration reads what any iteration changes, and if the changes of a variable
commute: they all add members, all remove members, or all store the same value.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from ionian.spec.language import ir
from ionian.spec.language.scope_bounds.conditions import TRUE, compare, exists, negated, where
from ionian.spec.language.scope_bounds.flow import Block, Change
from ionian.spec.language.scope_bounds.inlining import Inliner, with_parts
from ionian.spec.language.types import BOOL, SetType

_Iterations = tuple[ir.Binder, ...]
"""The iterations of a loop that reach a statement."""


def gathered(
    binders: tuple[ir.Binder, ...], body: Block, inliner: Inliner, place: ir.Place
) -> list[ir.Statement] | None:
    """The statements that do what a loop does. None if its order may matter."""
    steps = list(_steps(body, binders, inliner))
    changes = [(s, iterations) for s, iterations in steps if isinstance(s, Change)]
    changed = {change.variable for change, _ in changes}
    effects = {(s.variable, s.value if isinstance(s, ir.Store) else type(s)) for s, _ in changes}
    read = (part for s, iterations in steps for part in (s, *iterations[len(binders) :]))
    if len(effects) > len(changed) or changed & ir.reads(*read):
        return None
    if any(_varies_in(iterations, s.value) for s, iterations in changes if isinstance(s, ir.Store)):
        return None
    # Python evaluates the set before the first iteration, so a change of that set must come last.
    visited = ir.reads(*binders)
    changes.sort(key=lambda pair: pair[0].variable in visited)
    late = [(s, iterations) for s, iterations in changes if s.variable in visited]
    if late[1:] or any(_varies_in(iterations, key) for s, iterations in late for key in s.keys):
        return None
    guards = [(s, iterations) for s, iterations in steps if isinstance(s, ir.Require)]
    if guards and any(ir.may_lack_value(s) for s, _ in steps if s is not guards[0][0]):
        return None  # the order would decide whether a guard or an error ends the step
    checks: list[ir.Statement] = []
    for guard, iterations in guards:
        each = _all_have(iterations, guard.condition, guard.place)
        checks.append(replace(guard, condition=each, place=place))
    for s, iterations in steps:
        if isinstance(s, ir.Let) and (ir.may_lack_value(s) or ir.may_leave_scope(s)):
            # The step is undefined if a value is undefined in any iteration, even a no-op.
            each = _all_have(iterations, ir.below([s], TRUE), place)
            checks.append(ir.Let(name=inliner.fresh("evaluated"), value=each, place=place))
    return checks + [_at_once(s, iterations, inliner, place) for s, iterations in changes]


def _steps(
    body: Block, iterations: _Iterations, inliner: Inliner
) -> Iterator[tuple[ir.Statement, _Iterations]]:
    """The simple statements of a body, in which no local name is used any more."""
    while body:
        statement, body = body[0], body[1:]
        match statement:
            case ir.If(condition=test):
                yield ir.Let(name=inliner.fresh("tested"), value=test), iterations
                yield from _steps(statement.then, where(iterations, test), inliner)
                yield from _steps(statement.otherwise, where(iterations, negated(test)), inliner)
            case ir.ForEach(binder=binder):
                yield from _steps(statement.body, (*iterations, binder), inliner)
            case ir.Store(value=ir.SetOperation(operator="|" | "-") as new) if new.left == ir.Read(
                type=new.type, variable=statement.variable, keys=statement.keys
            ):
                yield _member_by_member(statement, new, iterations, inliner)
            case ir.Perform():
                yield from _steps(inliner.perform(statement), iterations, inliner)
            case ir.Let():
                yield statement, iterations
                body = _substituted(body, statement)
            case _:
                yield statement, iterations


def _member_by_member(
    store: ir.Store, new: ir.SetOperation, iterations: _Iterations, inliner: Inliner
) -> tuple[ir.Statement, _Iterations]:
    """`x |= s` as a further loop that adds each member of s."""
    assert isinstance(new.type, SetType)
    each = ir.Name(type=new.type.of, name=inliner.fresh("each"))
    binder = ir.Binder(each.name, each.type, ir.SetDomain(new.right))
    members = ir.SetComprehension(type=new.type, element=each, binders=(binder,))
    if isinstance(new.right, ir.SetComprehension):
        members = new.right
    kind = ir.Insert if new.operator == "|" else ir.Remove
    change = kind(variable=store.variable, keys=store.keys, element=members.element)
    return change, (*iterations, *members.binders)


def _all_have(iterations: _Iterations, condition: ir.Expr, place: ir.Place) -> ir.Expr:
    return ir.Quantifier(type=BOOL, operator="all", binders=iterations, body=condition, place=place)


def _varies_in(iterations: _Iterations, value: ir.Expr) -> bool:
    names = {binder.name for binder in iterations}
    return any(isinstance(n, ir.Name) and n.name in names for n in ir.walk(value, False))


def _substituted(node: Any, local: ir.Let) -> Any:
    if isinstance(node, ir.Name) and node.name == local.name:
        return local.value
    return with_parts(node, lambda part: _substituted(part, local))


def _at_once(
    change: Change, iterations: _Iterations, inliner: Inliner, place: ir.Place
) -> ir.Statement:
    """One statement for a change in all iterations."""
    for position, key in enumerate(change.keys):
        if _varies_in(iterations, key):
            each = ir.Name(type=key.type, name=inliner.fresh("key"))
            same = compare(key, "==", each, place)
            keys = (*change.keys[:position], each, *change.keys[position + 1 :])
            inner = _at_once(replace(change, keys=keys), where(iterations, same), inliner, place)
            binder = ir.Binder(each.name, key.type, ir.SortDomain(key.type))
            return ir.ForEach(binder=binder, body=(inner,), place=place)
    if isinstance(change, ir.Store):
        return _if_reached(replace(change, place=place), iterations)
    type_, operator = SetType(change.element.type), "|" if isinstance(change, ir.Insert) else "-"
    old = ir.Read(type=type_, variable=change.variable, keys=change.keys, place=place)
    members = ir.SetComprehension(type=type_, element=change.element, binders=iterations)
    new = ir.SetOperation(type=type_, operator=operator, left=old, right=members, place=place)
    store = ir.Store(variable=change.variable, keys=change.keys, value=new, place=place)
    return _if_reached(store, iterations) if change.keys else store


def _if_reached(store: ir.Store, iterations: _Iterations) -> ir.Statement:
    is_reached = exists(iterations, TRUE)
    return ir.If(condition=is_reached, then=(store,), otherwise=(), place=store.place)
