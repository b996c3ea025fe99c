"""Splits a loop into one statement for each of its changes.

    for m in self.requests:                  self.replies |= {
        if m.to == n:                            Reply(m.sender) for m in self.requests if m.to == n
            self.replies |= {Reply(m.sender)}    }

This is correct if no iteration reads what any iteration changes, and if the changes of a variable
commute: they all add members, all remove members, or all store the same value. An iteration may
also read and then set its own entry of an inner map, such as `self.match[n][p]` for each p.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.parsing.sharing.expressions import new_entry
from ionian.language.parsing.sharing.notes import Changed
from ionian.language.scope_bounds.conditions import (
    TRUE,
    assertion,
    choice,
    compare,
    exists,
    negated,
    where,
)
from ionian.language.scope_bounds.flow import Block, Change
from ionian.language.scope_bounds.inlining import Inliner, substituted, with_parts
from ionian.language.types import BOOL, SetType

type _Iterations = tuple[ir.Binder, ...]
"""The iterations of a loop that reach a statement."""


def gathered(
    binders: tuple[ir.Binder, ...], body: Block, inliner: Inliner, place: ir.Place
) -> list[ir.Statement] | None:
    """The statements that do what a loop does. None if its order may matter."""
    steps = list(_steps(body, binders, inliner))
    rows = _new_rows(steps, inliner, place)
    if rows is None:
        return None
    in_rows = [s for s, _ in steps if ir.written(s) & rows.keys()]
    steps = [(s, iterations) for s, iterations in steps if s not in in_rows]
    changes = [(s, iterations) for s, iterations in steps if isinstance(s, Change)]
    changed = {change.variable for change, _ in changes}
    effects = {(s.variable, s.value if isinstance(s, ir.Store) else type(s)) for s, _ in changes}
    reading = [(s, iterations) for s, iterations in steps if not _precedes_removal(s, changes)]
    read = (part for s, iterations in reading for part in (s, *iterations[len(binders) :]))
    if len(effects) > len(changed) or changed & ir.reads(*read, *in_rows):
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
    if guards and ir.may_lack_value(*in_rows, *(s for s, _ in steps if s is not guards[0][0])):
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
    stores = [_at_once(s, iterations, inliner, place) for s, iterations in changes]
    for row in rows.values():  # each is computed from the state before the loop
        name = ir.Name(type=row.value.type, name=inliner.fresh("row"))
        checks.append(ir.Let(name=name.name, value=row.value, place=place))
        stores.append(replace(row, value=name))
    return checks + stores


def _precedes_removal(test: ir.Statement, changes: list[tuple[Change, _Iterations]]) -> bool:
    """Whether a statement is the test in `s.remove(x)`, and only this iteration can remove x."""
    tested = ir.reads(test)
    match [pair for pair in changes if pair[0].variable in tested]:
        case [(ir.Remove(element=element) as removal, [each])] if element == each.as_name:
            members = ir.Read(type=SetType(each.type), variable=removal.variable, keys=removal.keys)
            is_member = ir.Member(type=BOOL, element=element, set=members)
            is_own = isinstance(test, ir.Let) and test.place == removal.place
            return is_own and ir.children(test) == (assertion(is_member, test.place),)
    return False


def _new_rows(
    steps: list[tuple[ir.Statement, _Iterations]], inliner: Inliner, place: ir.Place
) -> dict[str, ir.Store] | None:
    """One store for each inner map of which a loop sets entries. None if its order may matter."""
    rows: dict[str, ir.Store] = {}
    used_otherwise: set[str] = set()
    for s, iterations in steps:
        own = iterations[0].as_name
        value = _own_entry(s, iterations)
        read = (value, *s.keys) if value and isinstance(s, ir.Store) else (s, *iterations[1:])
        used_otherwise |= ir.reads(*_without_entries(read, own)) | (ir.reads(*read) & rows.keys())
        if not value or not isinstance(s, ir.Store):
            used_otherwise |= ir.written(s)
            continue
        old = ir.Read(type=s.value.type, variable=s.variable, keys=s.keys)
        earlier = rows.get(s.variable) or replace(s, value=old)
        if earlier.keys != s.keys:
            return None
        key = ir.Binder(inliner.fresh("key"), own.type, ir.SortDomain(own.type))
        is_set = exists(iterations, compare(own, "==", key.as_name, place))
        before = ir.Let(name=inliner.fresh("row"), value=earlier.value, place=place)
        named = ir.Name(type=old.type, name=before.name)
        kept = ir.Entry(type=value.type, map=named, keys=(key.as_name,))
        entry = choice(is_set, substituted(value, own.name, key.as_name), kept)
        row = ir.MapComprehension(type=old.type, binders=(key,), value=entry, place=place)
        rows[s.variable] = replace(s, value=ir.below([before], row))
    return None if used_otherwise & rows.keys() else rows


def _own_entry(s: ir.Statement, iterations: _Iterations) -> ir.Expr | None:
    """The value in `self.x[n][p] = value`, if p is the loop's element, and n is fixed."""
    if not isinstance(s, ir.Store) or not any(
        isinstance(n, Changed) and n.is_inner for n in s.notes
    ):
        return None
    if not isinstance(s.value, ir.MapComprehension) or iterations[1:]:
        return None
    if ir.may_lack_value(*s.keys) or ir.may_leave_scope(*s.keys):
        return None  # Python evaluates a key only if an iteration reaches it
    is_key, value = new_entry(s.value)
    is_fixed = not any(_varies_in(iterations, key) for key in s.keys)
    return value if is_fixed and is_key.right == iterations[0].as_name else None


def _without_entries(node: Any, key: ir.Expr) -> Any:
    """A node without its reads of `self.x[n][key]`, but with those within n."""
    if isinstance(node, ir.Entry) and isinstance(node.map, ir.Read) and node.keys == (key,):
        return replace(node, map=TRUE, keys=node.map.keys)
    return with_parts(node, lambda part: _without_entries(part, key))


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
                body = substituted(body, statement.name, statement.value)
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
