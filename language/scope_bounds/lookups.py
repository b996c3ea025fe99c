"""Finds the maps that a step reads beyond the scope only if it then leaves the scope anyway.

`require(not self.used[self.term + 1]); self.term += 1` is such a step. Whatever the entry would
be, no state of the scope follows.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.conditions import TRUE, all_of, below, branch, for_all
from ionian.language.scope_bounds.flow import Block, Change, Flow, continued, given, kept
from ionian.language.scope_bounds.inlining import position_in_source, with_parts
from ionian.language.types import is_ordered


class Undecided(Exception):
    """Whether CPython reaches an expression depends on the order of a quantifier's elements."""


@dataclass(frozen=True)
class Lookup:
    """A use of a map or a fixed table, with those keys that may be beyond the scope.

    `variable` is empty unless the map is a variable. `is_listed` is the test of a fixed table.
    """

    node: object
    variable: str
    keys: tuple[ir.Expr, ...]
    is_listed: ir.Expr | None = None


def lookup_at(flow: Flow, node: object) -> Lookup | None:
    """The lookup that a node is, if it may miss."""
    match node:
        case ir.Read() | ir.Store() | ir.Insert() | ir.Remove():
            found = Lookup(node, node.variable, node.keys)
        case ir.Entry():
            found = Lookup(node, "", node.keys)
        case ir.Unwrap(option=ir.Conditional(condition=test, then=ir.Some(value=mark))) if (
            mark is TRUE
        ):
            names = dict.fromkeys(item for item in ir.walk(test) if isinstance(item, ir.Name))
            found = Lookup(node, "", tuple(names), test)
        case _:
            return None
    keys = tuple(filter(flow.exceeds, found.keys))
    return replace(found, keys=keys) if keys else None


def lookups(flow: Flow, statement: ir.Statement) -> Iterator[Lookup]:
    """The lookups of a statement itself that may miss."""
    own = (part for part in ir.children(statement) if isinstance(part, ir.Expr))
    nodes = (statement, *(node for part in own for node in ir.walk(part, False)))
    return filter(None, (lookup_at(flow, node) for node in nodes))


def may_lack_entry(action: ir.Action) -> bool:
    """Whether CPython may reach a key beyond the scope, even after a store has left it."""
    flow = Flow(action, frozenset())
    stored = frozenset[object]().union(*flow.stored.values())
    uses = (node for node in ir.walk_all(flow.body) if isinstance(node, ir.Read | Change))
    if any(key.type in stored for use in uses for key in use.keys):
        return True
    return any(lookup_at(flow, node) for node in ir.walk_all(flow.body))


def maps_on_the_way_out(flow: Flow) -> frozenset[str]:
    """The maps of which the step stores each key that it reads beyond the scope."""
    stored, others = set[str](), set(flow.history)
    current = dict(flow.definitions)
    for statement, rest in continued(flow.body):
        for lookup in lookups(flow, statement):
            keys = (_equivalent_forms(key, current) for key in lookup.keys)
            leaves = all(is_stored(flow, forms, (statement, *rest)) for forms in keys)
            is_exact = leaves and _is_decided(lookup.node, statement)
            (stored if is_exact else others).add(lookup.variable)
        if isinstance(statement, ir.Let):
            current[statement.name] = statement.value
        if isinstance(statement, Change):
            same = {name: e for name, e in current.items() if statement.variable not in ir.reads(e)}
            current = same | flow.definitions
    return frozenset(stored - others)


def _equivalent_forms(key: ir.Expr, current: Mapping[str, ir.Expr]) -> list[ir.Expr]:
    """A key, and other ways to write it. `current` has the local names that are up to date."""

    def written_out(node: Any) -> Any:
        if isinstance(node, ir.Name) and node.name in current:
            return written_out(current[node.name])
        if isinstance(node, ir.LetIn):
            return written_out(node.body)
        return with_parts(node, written_out)

    whole = written_out(key)
    names = [name for name, value in current.items() if written_out(value) == whole]
    named = (ir.Name(type=key.type, name=name) for name in names)
    return [key, whole, *named, *(current[name] for name in names)]


def is_stored(flow: Flow, forms: list[ir.Expr], rest: Block) -> bool:
    """Whether every path through some statements stores a value beyond the scope for good.

    `forms` are the ways to write that value.
    """
    for position, s in enumerate(rest):
        after = rest[position + 1 :]
        if isinstance(s, ir.If):
            if all(is_stored(flow, forms, side) for side in _sides(flow, forms, s)):
                return True
        elif isinstance(s, ir.ForEach):
            return is_stored(flow, forms, (*s.body, *after))
        elif isinstance(s, ir.Let) and any(part in forms for part in kept(s.value)):
            forms = [*forms, ir.Name(type=s.value.type, name=s.name)]
        elif isinstance(s, Change) and s.variable not in flow.history:
            lasts = not isinstance(s, ir.Remove) and s.variable not in flow.transient
            keys = () if s.variable in flow.replaced_maps else s.keys
            if any(part in forms for part in (*keys, *(kept(given(s)) if lasts else ()))):
                return True
        forms = [form for form in forms if ir.reads(form).isdisjoint(ir.written(s))]
    return False


def _sides(flow: Flow, forms: list[ir.Expr], s: ir.If) -> tuple[Block, ...]:
    """The branches that may be taken. A value beyond the scope is greater than all within it."""
    if isinstance(s.condition, ir.Compare) and is_ordered(s.condition.left.type):
        test = s.condition.ascending
        if test.operator in ("<", "<=") and test.right in forms and not flow.exceeds(test.left):
            return (s.then,)
    return s.then, s.otherwise


def _is_decided(lookup: object, statement: ir.Statement) -> bool:
    mark = replace(TRUE, value=False)
    try:
        where_evaluated(statement, lambda node: mark if node is lookup else TRUE)
    except Undecided:
        return False
    return True


def where_evaluated(
    node: object,
    demand: Callable[[object], ir.Expr],
    earlier: Callable[[ir.Expr], ir.Expr] = lambda _: TRUE,
) -> ir.Expr:
    """The condition that each part of a node meets a demand, if CPython evaluates that part.

    `earlier` adds a condition for each value that CPython computes before it reaches a demand.
    Inner statements do not count. Raises Undecided if there is no such condition.
    """
    binders = [part for part in ir.children(node) if isinstance(part, ir.Binder)]

    def depends_on_order(e: ir.Expr) -> bool:
        if not isinstance(node, ir.Quantifier):
            return False
        used = {item.name for item in ir.walk(e, False) if isinstance(item, ir.Name)}
        return any(binder.name in used for binder in binders)

    def computed(part: ir.Expr) -> ir.Expr:
        return TRUE if depends_on_order(part) else earlier(part)

    def of(part: object) -> ir.Expr:
        return where_evaluated(part, demand, computed)

    def in_turn(tests: tuple[ir.Expr, ...], goes_on: bool, rest: ir.Expr) -> ir.Expr:
        for test in reversed(tests):
            rest = all_of(of(test), branch(test, *((rest, TRUE) if goes_on else (TRUE, rest))))
        return rest

    match node:
        case ir.Junction():
            return in_turn(node.operands, node.operator == "and", TRUE)
        case ir.Conditional(condition=test):
            return all_of(of(test), branch(test, of(node.then), of(node.otherwise)))
        case ir.LetIn():
            return all_of(of(node.value), below(node, node.value, of(node.body)))
    own = demand(node)
    if isinstance(node, ir.Insert | ir.Remove):  # CPython looks up the set before the element
        own = all_of(own, of(node.element))
    conditions: list[ir.Expr] = []
    for part in reversed(_operands(node)):
        if any(later is not TRUE for later in (*conditions, own)):
            conditions.insert(0, computed(part))
        conditions.insert(0, of(part))
    found = all_of(*conditions)
    if depends_on_order(found):
        raise Undecided
    for binder in reversed(binders):
        each = in_turn(binder.filters, True, found)
        found = all_of(of(binder.domain), for_all((replace(binder, filters=()),), each))
    return all_of(found, own)


def _operands(node: object) -> tuple[ir.Expr, ...]:
    """What CPython computes, in this order, before it evaluates or looks up the node itself."""
    match node:
        case ir.Store():
            return node.value, *node.keys
        case ir.Insert() | ir.Remove():
            return node.keys
    parts = (part for part in ir.children(node) if isinstance(part, ir.Expr))
    return tuple(sorted(parts, key=position_in_source))
