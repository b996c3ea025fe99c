"""Finds the sort keys of each bound variable. `../orders.py` says what they are for."""

import ast
from collections.abc import Sequence
from dataclasses import replace

from ionian.language import ir
from ionian.language.parsing.context import Fixed, Parser, unwrap
from ionian.language.parsing.environment import Environment, is_known
from ionian.language.parsing.expressions import fixed_values
from ionian.language.parsing.idioms import lists
from ionian.language.parsing.orders import (
    AsListed,
    Direction,
    Order,
    SortKey,
    Unordered,
    Varying,
)
from ionian.language.parsing.tuples import parts
from ionian.language.rewriting.conversions import Site
from ionian.language.scope_bounds.inlining import substituted
from ionian.language.types import BOOL, INT, EnumType, TupleType, Type, is_ordered


def keys_of(env: Environment, *binders: ir.Binder) -> list[SortKey]:
    """The keys of some nested loops, the most significant first."""
    keys: list[SortKey] = []
    for binder in binders:
        keys += env.sort_keys.get(binder.name, [SortKey(binder.as_name, Unordered())])
    return keys


def note_domain(parser: Parser, iterable: ast.expr, binder: ir.Binder) -> None:
    """Record the order of a variable that iterates over an expression."""
    key = SortKey(binder.as_name, Unordered())
    match binder.domain:
        case ir.IndexDomain() | ir.SortDomain() if _has_own_order(binder.type):
            key = replace(key, order=Direction.ASCENDING)
        case ir.SetDomain(set=members) if fixed := parser.find_fixed(iterable):
            key = replace(key, order=_order_of_fixed(fixed, members, binder.type))
        case ir.SetDomain(set=members):
            listed = lists.order_of(parser, members)
            key = SortKey(binder.as_name, listed.order, listed.is_sorted, Site.of(iterable))
    parser.env.sort_keys[binder.name] = [key]


def note_sorted(
    parser: Parser, call: ast.Call, binders: Sequence[ir.Binder], entry: ir.Expr
) -> None:
    """Record that `sorted` has rearranged the iterations of some loops by their entries."""
    if is_known(entry, parser.env.known):
        entry = unwrap(entry)
    if parser.called_on_value(call.args[0]) == "items":
        entry = parts(entry)[0]  # the keys differ, so Python never compares the values
    direction = Direction.DESCENDING if call.keywords else Direction.ASCENDING
    key = SortKey(entry, Unordered())
    if _is_sortable(entry.type):
        key = SortKey(entry, direction, is_sorted=True, lost_at=Site.of(call))
    elif call.keywords:
        parser.source.refuse(call, f"sorts values of type {entry.type}", "keep them in a set")
    for binder in binders:
        parser.env.sort_keys[binder.name] = []
    # Only the innermost loop has all the names that an entry may read.
    parser.env.sort_keys[binders[-1].name] = [key]


def note_copy(env: Environment, binders: Sequence[ir.Binder], copies: Sequence[ir.Binder]) -> None:
    """Give the same order to loops that differ only in their names."""
    pairs = list(zip(binders, copies, strict=True))

    def renamed(key: SortKey) -> SortKey:
        value = key.value
        for binder, copy in pairs:
            value = substituted(value, binder.name, copy.as_name)
        return replace(key, value=value)

    for binder, copy in pairs:
        env.sort_keys[copy.name] = [renamed(key) for key in keys_of(env, binder)]


def as_list(env: Environment, members: ir.SetComprehension) -> ir.Expr:
    """The set that replaces a list, with a note on the order of that list."""
    key = keys_of(env, *members.binders)[0]
    entry = members.element
    is_selection = [entry] == [binder.as_name for binder in members.binders]
    order = key.order if is_selection or key.value == entry else Unordered()
    if is_selection and key.is_known and _leading(key.value) != entry:
        order = Varying(key.value)  # as in `[n for _, n in sorted((age[n], n) for n in s)]`
    is_single = is_selection and _has_one_value(members.binders[0])
    listed = lists.ListOrder(order, key.is_sorted, not is_selection, is_single)
    return lists.with_order(members, listed)


def _leading(value: ir.Expr) -> ir.Expr:
    """The part of a value by which `sorted` orders it first."""
    match value:
        case ir.RecordExpr(fields=[part, *_]) | ir.Ordinal(of=part) | ir.Unwrap(option=part):
            return _leading(part)
    return value


def _has_one_value(binder: ir.Binder) -> bool:
    """Whether a loop has at most one iteration: `for x in {a}`, or `for x in s if x == a`."""

    def fixes_value(test: ir.Expr) -> bool:
        match test:
            case ir.Junction(operator="and"):
                return any(map(fixes_value, test.operands))
            case ir.Compare(operator="==") if binder.as_name in (test.left, test.right):
                return ir.walk(test, False).count(binder.as_name) == 1
        return False

    match binder.domain:
        case ir.SetDomain(set=ir.SetExpr(elements=[_])):
            return True
    return any(map(fixes_value, binder.filters))


def _order_of_fixed(fixed: Fixed, members: ir.Expr, type_: Type) -> Order:
    if not fixed.has(tuple, list, dict):
        return Unordered()
    if not isinstance(members, ir.SetExpr):
        return Varying(members)
    ((_, written),) = fixed.rows
    ascending = sorted(written, key=fixed_values.order)
    if list(written) == ascending and _has_own_order(type_):
        return Direction.ASCENDING
    constants = (members.elements[ascending.index(member)] for member in written)
    return AsListed(tuple(written), tuple(constants))


def _has_own_order(type_: Type) -> bool:
    return is_ordered(type_) or isinstance(type_, EnumType)


def _is_sortable(type_: Type) -> bool:
    if isinstance(type_, TupleType):
        return all(map(_is_sortable, type_.parts))
    return type_ in (INT, BOOL) or is_ordered(type_)
