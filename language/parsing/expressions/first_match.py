"""Finds the first iteration of a `for` that passes its conditions, for `next`, `min` and `max`.

The first iteration has the least sort keys (`../orders.py`). But a `min` in the IR tests all
iterations, while Python's `next` stops at the first match, and the condition may be undefined
after it. `first` and `any` stop too, but they can only ascend. So `next` takes two passes:

1. It finds the least keys with a form of the condition that is always defined.
2. It evaluates the original condition up to these keys, or everywhere if nothing matches.

The second pass is undefined exactly if Python raises an error. Otherwise, both forms agree up to
the match, so the first pass was right.
"""

from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.execution.ties import conversion_to_listed, conversion_to_sorted
from ionian.language.parsing.context import Parser, unwrap
from ionian.language.parsing.expressions.iteration_order import keys_of
from ionian.language.parsing.expressions.ties import agreed
from ionian.language.parsing.expressions.total_conditions import total_condition, total_loops
from ionian.language.parsing.orders import AsListed, Direction, Order
from ionian.language.parsing.tuples import parts
from ionian.language.scope_bounds.conditions import (
    TRUE,
    BestKey,
    all_of,
    compare,
    either,
    exists,
    negated,
    where,
)
from ionian.language.scope_bounds.inlining import Inliner, substituted
from ionian.language.types import BOOL, EnumType, TupleType


@dataclass(frozen=True)
class _Rank:
    """A part of a sort key that the IR can compare. Of two bools, the true one comes first."""

    value: ir.Expr
    descends: bool = False

    def first_of(self, binders: tuple[ir.Binder, ...], place: ir.Place) -> ir.Expr:
        """The value that comes first among some iterations."""
        if self.value.type == BOOL:
            return exists(binders, self.value, place)
        operator = "max" if self.descends else "min"
        return ir.ExtremumOver(
            type=self.value.type, operator=operator, binders=binders, body=self.value, place=place
        )

    def precedes(self, other: ir.Expr) -> ir.Expr:
        """Whether the value comes before another."""
        if self.value.type == BOOL:
            return all_of(self.value, negated(other))
        return compare(self.value, ">" if self.descends else "<", other)


@dataclass(frozen=True)
class _Limit:
    """A rank, and the name of its value in the first match."""

    rank: _Rank
    first: ir.Expr

    @property
    def is_reached(self) -> ir.Expr:
        """Whether an iteration has the same rank as the first match."""
        return compare(self.rank.value, "==", self.first)


class FirstMatch:
    """The first iteration of some loops whose order is known."""

    def __init__(
        self, parser: Parser, binders: tuple[ir.Binder, ...], place: ir.Place, *, is_lazy: bool
    ) -> None:
        self._parser = parser
        self._place = place
        self._written = binders
        self._searched = total_loops(parser.env, binders) if is_lazy else binders
        self._restore_order()

    @property
    def is_found(self) -> ir.Expr:
        """Whether there is a match. If not, the condition must be defined for all iterations."""
        found = exists(self._searched, TRUE)
        return either(found, exists(self._written, TRUE)) if self._has_second_pass else found

    def value(self, member: ir.Expr) -> ir.Expr:
        """The value of an expression in the first match."""
        binder, *inner = self._searched
        ranks = self._ranks_of(binder)
        is_simple = not inner and [rank.value for rank in ranks] == [binder.as_name]
        if not is_simple or self._has_second_pass:
            return self._rank_by_rank(member)
        first = self._copy(ranks[0].first_of(self._searched, self._place))
        return ir.below([ir.Let(name=binder.name, value=first, place=self._place)], member)

    @property
    def _has_second_pass(self) -> bool:
        return self._searched is not self._written

    def _rank_by_rank(self, member: ir.Expr) -> ir.Expr:
        """Keep the matches with the best first rank, of these the best by the second, and so on."""
        lets: list[ir.Let] = []
        limits: list[_Limit] = []
        visited: list[ir.Binder] = []
        matches = self._searched
        for binder in self._written:
            for rank in self._ranks_of(binder):
                first = self._copy(rank.first_of(matches, self._place))
                first = replace(first, notes=(BestKey(),))
                naming, name = self._parser.evaluated_once("first", first, self._place)
                lets += naming
                limits.append(_Limit(rank, name))
                matches = where(matches, limits[-1].is_reached)
            visited.append(self._up_to(limits, binder))
        if self._has_second_pass:
            # Unlike `any`, this `all` cannot stop early.
            tested = ir.Quantifier(type=BOOL, operator="all", binders=tuple(visited), body=TRUE)
            naming, _ = self._parser.evaluated_once("tested", self._copy(tested), self._place)
            lets += naming
        positions = {limit.rank.value: limit.first for limit in limits}
        if any(binder.as_name not in positions for binder in matches):
            # A sorted list may have its first entry several times.
            return ir.below(lets, agreed(self._parser, matches, member, self._place))
        for binder in matches:
            member = substituted(member, binder.name, positions[binder.as_name])
        return ir.below(lets, member)

    def _up_to(self, limits: list[_Limit], binder: ir.Binder) -> ir.Binder:
        """A loop without the iterations after the first match."""
        is_visited: ir.Expr = TRUE
        for limit in reversed(limits):
            is_earlier = limit.rank.precedes(limit.first)
            is_visited = either(is_earlier, all_of(limit.is_reached, is_visited))
        # A key may be defined only for the iterations that pass the filters.
        is_visited = total_condition(self._parser.env, is_visited)
        return replace(binder, filters=(is_visited, *binder.filters))

    def _ranks_of(self, binder: ir.Binder) -> list[_Rank]:
        keys = keys_of(self._parser.env, binder)
        return [rank for key in keys for rank in _ranks(key.value, key.order)]

    def _copy(self, value: ir.Expr) -> ir.Expr:
        return Inliner((), self._parser.env.taken).copy(value)

    def _restore_order(self) -> None:
        """Let the interpreter sort the sets that it has in place of lists."""
        for key in keys_of(self._parser.env, *self._written):
            if isinstance(key.order, AsListed):
                conversion = conversion_to_listed(key.order.members)
            else:
                conversion = conversion_to_sorted(reverse=key.order is Direction.DESCENDING)
            if key.lost_at:
                self._parser.source.edits[key.lost_at] = conversion


def _ranks(value: ir.Expr, order: Order) -> list[_Rank]:
    """The parts of a sort key, the most significant first. Numbering them would defeat `prove`."""
    if isinstance(order, AsListed):
        return [_Rank(compare(value, "==", constant)) for constant in order.constants]
    value = unwrap(value)
    descends = order is Direction.DESCENDING
    if isinstance(value.type, TupleType):
        return [rank for part in parts(value) for rank in _ranks(part, order)]
    if isinstance(value.type, EnumType):
        members = (ir.Const(type=value.type, value=n) for n in range(len(value.type.members)))
        return [_Rank(compare(value, "==", member)) for member in members]
    if value.type == BOOL:
        return [_Rank(value if descends else negated(value))]
    return [_Rank(value, descends)]
