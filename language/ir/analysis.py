"""Walks the IR, and answers questions about it that several engines have."""

import functools
import weakref
from dataclasses import dataclass, is_dataclass
from typing import Any

from ionian.language.ir import expressions as e
from ionian.language.ir.definitions import (
    Insert,
    Perform,
    Procedure,
    ProtocolIR,
    Remove,
    Statement,
    Store,
)
from ionian.language.ir.expressions import Expr, Facts
from ionian.language.types import MapType, Type
from ionian.type_hints import field_types


def is_variable(expr: Expr) -> bool:
    """Whether an expression is a whole map variable, whose entries an action may assign to."""
    return isinstance(expr, e.Read) and not expr.keys and isinstance(expr.type, MapType)


def children(node: object) -> tuple[object, ...]:
    """The expressions, binders, domains and statements directly below an IR node.

    Helpers are not entered.
    """
    parts: list[object] = []
    for name in _fields(type(node)):  # type: ignore[arg-type]  # classes are hashable
        value = getattr(node, name)
        if isinstance(value, _PARTS):
            parts.append(value)
        elif isinstance(value, tuple):
            parts += [item for item in value if isinstance(item, _PARTS)]
    return tuple(parts)


_PARTS = (Expr, Statement, e.Domain, e.Binder)
_STEPS = (e.Neighbour, e.Shift)
"""Each node of these classes has only the facts that its direction allows."""


@functools.cache
def _fields(kind: type) -> tuple[str, ...]:
    """The fields of a class that may hold children."""
    if issubclass(kind, (Type, e.Place, e.Helper, Procedure)):
        return ()
    declared = field_types(kind) if is_dataclass(kind) else {}
    names = (name for name, type_ in declared.items() if type_ not in (str, bool, int))
    return tuple(name for name in names if name not in ("type", "place", "notes"))


def walk(node: object, into_helpers: bool = True) -> list[object]:
    """A node and everything below it.

    By default, this includes the bodies of helpers and procedures.
    """
    visited: list[object] = []
    stack = [node]
    while stack:
        item = stack.pop()
        visited.append(item)
        stack.extend(children(item))
        if into_helpers and isinstance(item, e.Call):
            stack.append(item.helper.body)
        elif into_helpers and isinstance(item, Perform):
            stack.extend(item.procedure.body)
    return visited


def walk_all(nodes: tuple[object, ...]) -> list[object]:
    """`walk` over several nodes."""
    return [item for node in nodes for item in walk(node)]


def walk_once(nodes: tuple[object, ...]) -> list[object]:
    """`walk_all` without repetitions. A helper with many calls is entered only once."""
    visited: dict[int, object] = {}
    stack = [*reversed(nodes)]
    while stack:
        item = stack.pop()
        if id(item) in visited:
            continue
        visited[id(item)] = item
        stack.extend(children(item))
        if isinstance(item, e.Call):
            stack.append(item.helper.body)
        elif isinstance(item, Perform):
            stack.extend(item.procedure.body)
    return [*visited.values()]


_RESULTS: dict[int, dict[Any, Any]] = {}


def results_for(node: object) -> dict[Any, Any]:
    """A dictionary in which to cache results about one node, for as long as the node lives.

    `functools.cache` would hash the node, which takes as long as most analyses of it.
    """
    if id(node) not in _RESULTS:
        _RESULTS[id(node)] = {}
        weakref.finalize(node, _RESULTS.pop, id(node), None)
    return _RESULTS[id(node)]


def reads(*nodes: object) -> set[str]:
    """The variables that some nodes read, helpers included."""
    return {node.variable for node in walk_once(nodes) if isinstance(node, e.Read)}


def written(node: object) -> set[str]:
    """The variables that an action or a statement changes, directly or in a procedure."""
    if isinstance(node, Expr):
        return set()
    if isinstance(node, (Store, Insert, Remove)):
        return {node.variable}
    parts = node.procedure.body if isinstance(node, Perform) else children(node)
    return {name for part in parts for name in written(part)}


def may_lack_value(*nodes: object) -> bool:
    """Whether some nodes, or their helpers, may evaluate an expression without a value."""
    return any(map(_may_be_undefined, walk_once(nodes)))


def _may_be_undefined(item: object) -> bool:
    if isinstance(item, _STEPS):
        return may_pass_end(item, "-")
    return isinstance(item, Expr) and Facts.MAY_BE_UNDEFINED in item.facts


def may_leave_scope(*nodes: object) -> bool:
    """Whether some nodes make a value that may exceed its sort. Only then can a step leave."""
    return any(map(is_sum, walk_once(nodes)))


def leaving_scope(*nodes: object) -> list[Expr]:
    """The sums and longer sequences in some nodes, helpers included."""
    return [item for item in walk_all(nodes) if isinstance(item, Expr) and is_sum(item)]


def is_sum(item: object) -> bool:
    """Whether a node may exceed its sort although its parts do not."""
    if isinstance(item, _STEPS):
        return may_pass_end(item, "+")
    return isinstance(item, Expr) and Facts.MAY_EXCEED_SORT in item.facts


def may_pass_end(item: object, operator: str) -> bool:
    """Whether a step between elements may pass the last one (`+`), or the first one (`-`)."""
    if isinstance(item, e.Neighbour):
        return (item.by > 0) == (operator == "+")
    return (
        isinstance(item, e.Shift)
        and not wraps_around(item)
        and (item.operator == operator or not never_negative(item.by))
    )


def wraps_around(item: object) -> bool:
    """Whether a node is `Node(0) + x % len(Node)`, an element that every scope has."""
    match item:
        case e.Shift(
            of=e.Const(value=0),
            operator="+",
            by=e.Arithmetic(operator="%", right=e.SortSize(of=sort)),
        ):
            return sort == item.type
        case _:
            return False


def never_negative(number: Expr) -> bool:
    """Whether a plain number is never below 0, as far as its form shows."""
    match number:
        case e.Const(value=int() as value):
            return value >= 0
        case e.Ordinal() | e.Size() | e.SortSize() | e.Constant():
            return True
        case e.Arithmetic(operator=operator, left=left, right=right):
            return operator == "%" or (
                operator != "-" and never_negative(left) and never_negative(right)
            )
        case e.Extremum(left=left, right=right) | e.Conditional(then=left, otherwise=right):
            return never_negative(left) and never_negative(right)
        case e.Total(body=body) | e.ExtremumOver(body=body):
            return never_negative(body)
        case _:
            return False


@dataclass(frozen=True)
class Emptiness:
    """A comparison such as `len(s) > 0`, which only asks whether a set or a sequence is empty."""

    size: e.Size
    if_empty: bool
    """The value of the comparison for an empty one."""


_IF_EMPTY = {("==", 0): True, ("<=", 0): True, ("<", 1): True}
_IF_EMPTY |= {("!=", 0): False, (">", 0): False, (">=", 1): False}
_MIRRORED = {"<": ">", "<=": ">=", ">": "<", ">=": "<="}


def emptiness(node: object) -> Emptiness | None:
    """The test that a node is. None for any other node."""
    match node:
        case e.Compare(left=e.Size() as size, operator=operator, right=e.Const(value=int() as to)):
            if_empty = _IF_EMPTY.get((operator, to))
        case e.Compare(left=e.Const(value=int() as to), operator=operator, right=e.Size() as size):
            if_empty = _IF_EMPTY.get((_MIRRORED.get(operator, operator), to))
        case _:
            return None
    return None if if_empty is None else Emptiness(size, if_empty)


def sorts_with_quorums(protocol: ProtocolIR) -> frozenset[str]:
    """The names of the sorts whose quorums the protocol uses."""
    return _sorts_of(protocol, e.QuorumDomain, e.IsQuorum)


def sorts_with_subsets(protocol: ProtocolIR) -> frozenset[str]:
    """The names of the sorts over all of whose subsets the protocol ranges."""
    return _sorts_of(protocol, e.SubsetDomain)


def _sorts_of(protocol: ProtocolIR, *kinds: type[Any]) -> frozenset[str]:
    nodes: list[Any] = walk_once((protocol.init, *protocol.actions, *protocol.properties))
    return frozenset(n.sort.name for n in nodes if isinstance(n, kinds))
