"""Finds the branches that have no `if`: clamps, slices, pages and masks.

`votes[:most]` runs in every election, but does nothing until there are more votes. Such a bound
is reached only when it takes effect.
"""

import ast
import operator
from collections.abc import Callable, Iterator, Sized
from dataclasses import dataclass
from functools import partial
from itertools import pairwise
from typing import Any

from ionian.conformance.refactor_check.source_diff.statements import last_name

_SMALL = 8
"""Where a probe cannot see the effect of a size, some run must have had one of at most this."""

_HAS_EFFECT: dict[type, Callable[[Any, Any], bool]] = {
    ast.Mod: lambda value, size: abs(value) >= size,
    ast.FloorDiv: lambda value, size: abs(value) >= size,
    ast.RShift: lambda value, bits: value >> bits != 0,
    ast.BitAnd: lambda left, right: left & right != min(left, right),
}
_FAILS: dict[type, Callable[[Any, Any], bool]] = {
    ast.Lt: operator.ge,
    ast.LtE: operator.gt,
    ast.Gt: operator.le,
    ast.GtE: operator.lt,
}


@dataclass(frozen=True, eq=False)
class Bound:
    """An expression that changes a result only if some value is beyond it."""

    node: ast.expr
    operands: list[ast.expr]
    """In the order in which Python evaluates them."""
    takes_effect: Callable[..., bool]
    """Gets the values of the operands."""


def bounds_of(node: ast.AST) -> Iterator[Bound]:
    """The parts of one operation that may be bounds."""
    match node:
        case ast.Subscript(value=items, slice=ast.Slice(lower=lower, upper=upper)):
            yield from (Bound(end, [items, end], _cuts) for end in (lower, upper) if end)
        case ast.BinOp(left=left, op=op, right=right) if type(op) in _HAS_EFFECT:
            for size in [left, right] if isinstance(op, ast.BitAnd) else [right]:
                yield Bound(size, [left, right], _HAS_EFFECT[type(op)])
        case ast.AugAssign(op=op, value=size) if type(op) in _HAS_EFFECT:
            yield Bound(size, [size], _is_small)
        case ast.Compare(left=left, ops=[_, _, *_] as links, comparators=others):
            for link, pair in zip(links, pairwise([left, *others]), strict=True):
                for end in pair if type(link) in _FAILS else ():
                    if end in (left, others[-1]):
                        yield Bound(end, [*pair], _FAILS[type(link)])
        case ast.Call(args=given) if not any(isinstance(a, ast.Starred) for a in given):
            yield from _bounds_of_call(node)


def _bounds_of_call(call: ast.Call) -> Iterator[Bound]:
    name = last_name(call)
    given = [*call.args, *(named.value for named in call.keywords if named.arg in ("maxlen", "n"))]
    match name, given:
        case "min" | "max", [ast.List(elts=items) | ast.Tuple(elts=items)]:
            yield from bounds_of(ast.Call(call.func, items, call.keywords))
        case "min" | "max", [_, _, *_] if not call.keywords:
            beats = operator.lt if name == "min" else operator.gt
            for position, argument in enumerate(given):
                yield Bound(argument, given, partial(_wins, beats, position))
        case "divmod", [_, size]:
            yield Bound(size, given, _HAS_EFFECT[ast.Mod])
        case "range", [_, _, step]:
            yield Bound(step, given, lambda *values: len(range(*values)) > 1)
        case "range", [*_, stop]:
            yield Bound(stop, given, lambda *values: len(range(*values)) <= _SMALL)
        case ("islice" | "batched" | "deque", [*_, size]) | ("nsmallest" | "nlargest", [size, _]):
            yield Bound(size, [size], _is_small)


def _cuts(items: Sized, end: int | None) -> bool:
    return end is not None and 0 < abs(end) < len(items)


def _is_small(size: object) -> bool:
    return not isinstance(size, int) or size <= _SMALL


def _wins(beats: Callable[[Any, Any], bool], position: int, *values: object) -> bool:
    others = values[:position] + values[position + 1 :]
    return all(beats(values[position], other) for other in others)
