"""Parses `for a, b in zip(x, y)`, and the same with `enumerate`, `product` and `permutations`."""

from __future__ import annotations

import ast
import itertools
from collections.abc import Callable
from dataclasses import replace
from typing import NamedTuple

from ionian.spec.language import ir
from ionian.spec.language.parsing.context import Parser
from ionian.spec.language.types import BOOL, INT, SeqType


class Iterations(NamedTuple):
    """Some bound variables, and the values that a `for` gives to its names."""

    binders: list[ir.Binder]
    values: list[ir.Expr]


Product = Callable[[list[ast.expr]], Iterations]
"""Gives the iterations over all combinations of the members of some collections."""


def iterations_of(parser: Parser, call: ast.Call, product: Product) -> Iterations | None:
    """The iterations of a `for` over a call of one of these functions. None for any other."""
    function = parser.called(call.func)
    options = {keyword.arg: ast.unparse(keyword.value) for keyword in call.keywords}
    others = [*map(ast.unparse, call.args[1:]), *options.values()]
    if not call.args:
        return None
    if function is zip and len(call.args) == 2 and options in ({}, {"strict": "False"}):
        return _side_by_side(parser, product, *call.args)
    if function is enumerate and others == ["1"]:
        (binder,), (entry,) = product(call.args[:1])
        if isinstance(entry, ir.At) and isinstance(entry.sequence.type, SeqType):
            return Iterations([binder], [ir.Ordinal(type=INT, of=entry.position), entry])
    if function is itertools.product and options in ({}, {"repeat": "2"}):
        return product(call.args * (2 if options else 1))
    if function in (itertools.permutations, itertools.combinations) and others == ["2"]:
        (first, second), values = product(call.args[:1] * 2)
        a, b = (ir.Name(type=binder.type, name=binder.name) for binder in (first, second))
        operator = "!=" if function is itertools.permutations else "<"
        if operator == "!=" or isinstance(first.domain, ir.IndexDomain):
            test = ir.Compare(type=BOOL, operator=operator, left=a, right=b)
            return Iterations([first, replace(second, filters=(test,))], values)
    return None


def _side_by_side(
    parser: Parser, product: Product, left: ast.expr, right: ast.expr
) -> Iterations | None:
    (binder, other), (a, b) = product([left, right])
    if not (isinstance(a, ir.At) and isinstance(b, ir.At) and binder.type == other.type):
        return None
    if not all(isinstance(entry.sequence.type, SeqType) for entry in (a, b)):
        return None
    last = ir.Bound(type=binder.type, sequence=b.sequence, which="last")
    is_there = ir.Compare(type=BOOL, operator="<=", left=a.position, right=last)
    domain = ir.IndexDomain(parser.after_evaluating([b.sequence], a.sequence))
    binder = replace(binder, domain=domain, filters=(is_there,))
    return Iterations([binder], [a, replace(b, position=a.position)])
