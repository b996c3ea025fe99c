"""Parses the slices of a sequence, such as `log[:n]` and `log[1:-1]`, as those of a list.

A bound *cuts* the sequence after some number of entries. That number is also the position of the
entry before the cut, so `log[a:b]` has the positions a + 1 to b. Each cut is clamped to the
sequence, so the `part` between two cuts is always defined, and no engine needs a case for slices.

Cuts are computed with positions instead of plain numbers where possible, because `prove` knows
only the order of a sort.
"""

import ast
from dataclasses import replace

from ionian.language import ir
from ionian.language.parsing.context import Parser
from ionian.language.parsing.expressions.coercions import as_element, as_number, moved
from ionian.language.parsing.expressions.fixed_values import number
from ionian.language.parsing.idioms.slice_changes import warn_of_lower_bound
from ionian.language.scope_bounds.conditions import Sliced, choice, compare
from ionian.language.source import text_as_owner
from ionian.language.types import INT, SeqType

FURTHEST_FROM_END = 16
"""The longest chain of predecessors with which the IR counts from the end."""


def slice_of(parser: Parser, node: ast.Subscript, bounds: ast.Slice, sequence: ir.Expr) -> ir.Expr:
    """`sequence[lower:upper]`, in which either bound may be missing."""
    if bounds.step or not isinstance(sequence.type, SeqType):
        instead = f"iterate over its positions: for i in {text_as_owner(node.value)}.indices()"
        parser.source.refuse(node, "is not allowed in a spec", instead)
    place = parser.source.place(node)
    match bounds.lower, bounds.upper:
        case None, None:
            return sequence
        case (ast.expr() as only, None) | (None, ast.expr() as only):
            if back := _steps_back(parser, only):
                return _Cuts(sequence, place).near_end(back, keeps_end=only is bounds.lower)
    lets: list[ir.Let] = []
    if not isinstance(sequence, ir.Read | ir.Name | ir.Field):  # each cut repeats the sequence
        lets, sequence = parser.evaluated_once("sliced", sequence, place)
    cuts = _Cuts(sequence, place)
    part = replace(cuts.whole, notes=(Sliced(),))
    if bounds.upper:
        part = replace(part, last=cuts.at(parser, bounds.upper))
    if bounds.lower and parser.signed_number(bounds.lower) != 0:
        skipped = cuts.at(parser, bounds.lower)
        if bounds.upper:
            skipped = cuts.least(skipped, part.last)
        part = replace(part, first=moved(skipped, 1))
    warn_of_lower_bound(parser, node, "to name the positions, use .part(first, last)")
    return ir.below(lets, part)


def _steps_back(parser: Parser, bound: ast.expr) -> int:
    """2 for the bound -2. It is 0 for anything but a small negative literal."""
    written = parser.signed_number(bound) or 0
    return -written if -FURTHEST_FROM_END <= written < 0 else 0


class _Cuts:
    """Builds the cuts of one sequence. Each is a position from 0 to the last."""

    def __init__(self, sequence: ir.Expr, place: ir.Place) -> None:
        assert isinstance(sequence.type, SeqType)
        self.place = place
        self.index = sequence.type.index
        self.size = ir.Size(type=INT, of=sequence, place=place)
        self.last = ir.Bound(type=self.index, sequence=sequence, which="last", place=place)
        first = ir.Const(type=self.index, value=1)
        self.whole = ir.Part(
            type=sequence.type, sequence=sequence, first=first, last=self.last, place=place
        )

    def near_end(self, back: int, keeps_end: bool) -> ir.Expr:
        """`s[-k:]` or `s[:-k]`. The digests of saved searches depend on this form."""
        if keeps_end:
            end = replace(self.whole, first=moved(self.last, 1 - back))
            return choice(self._is_shorter(back), self.whole.sequence, end)
        start = replace(self.whole, last=moved(self.last, -back))
        return choice(self._is_shorter(back), ir.EmptySeq(type=start.type), start)

    def at(self, parser: Parser, node: ast.expr) -> ir.Expr:
        """The cut for a bound. A negative one counts from the end."""
        if back := _steps_back(parser, node):
            return self._before_end(back)
        bound = as_number(parser, node, parser.parse(node))
        match bound:
            case ir.Arithmetic(operator="-", left=signed, right=ir.Const(value=1)):
                # `n - 1` is common. With a case for n = 0, it needs no negative numbers.
                is_zero = compare(signed, "==", number(0), self.place)
                from_front = self.least(as_element(bound, self.index), self.last)
                cut = choice(is_zero, self._before_end(1), from_front)
            case signed:
                cut = as_element(self.least(bound, self.size), self.index)
        if ir.never_negative(signed):
            return cut
        is_negative = compare(signed, "<", number(0), self.place)
        return choice(is_negative, self._from_end(bound), cut, self.place)

    def least(self, a: ir.Expr, b: ir.Expr) -> ir.Expr:
        return ir.Extremum(type=a.type, operator="min", left=a, right=b, place=self.place)

    def _is_shorter(self, length: int) -> ir.Expr:
        return compare(self.size, "<", number(length), self.place)

    def _before_end(self, back: int) -> ir.Expr:
        front = ir.Const(type=self.index, value=0)
        return choice(self._is_shorter(back), front, moved(self.last, -back), self.place)

    def _from_end(self, bound: ir.Expr) -> ir.Expr:
        rest = ir.Arithmetic(type=INT, operator="+", left=self.size, right=bound, place=self.place)
        kept = ir.Extremum(type=INT, operator="max", left=rest, right=number(0), place=self.place)
        return as_element(kept, self.index)
