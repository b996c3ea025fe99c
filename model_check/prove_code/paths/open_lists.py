"""Searches and comprehensions over a list of any length.

Both run their function once, for the variable INDEX, and use the resulting formula at each index.

For `any(e.term > t for e in entries)`, that formula is `term(INDEX) > t`. The path then forks.
Either the formula is false at all indexes, or it holds at a new index and at none before it. One
symbolic call can represent all real ones only if the function has no effect, so an effect is
refused. A search also stops where the function would raise, so no error is hidden.
"""

from collections.abc import Callable
from typing import Any

from ionian.model_check.prove_code.paths.forks import Outcomes, Query, WithForks
from ionian.model_check.prove_code.paths.universals import Points, Universal, instances
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.choices import Case, joined, truth
from ionian.model_check.prove_code.values.records import (
    are_alike_records,
    is_record,
    parts_of,
    records_in,
    with_parts,
)
from ionian.model_check.prove_code.values.signals import (
    Undecided,
    Unmergeable,
)
from ionian.model_check.prove_code.values.terms import (
    INDEX,
    Opaque,
    Term,
    all_of,
    any_of,
    at,
    not_,
)


class WithOpenLists(WithForks):
    """The part of `Path` that applies a function to each item of such a list."""

    def _at_any_index(self, expression: Callable[[int], Any]) -> tuple[Outcomes, Points]:
        if self._merge is not None:
            raise Unmergeable
        self._shifts = {}
        outcomes = self.outcomes(lambda: expression(INDEX))
        if outcomes is None:
            raise Undecided(
                "a search through a list of any length has an effect, or another search"
            )
        # A copy, because `note` adds to the original when another computed list reads this one.
        return outcomes, dict(self._shifts) or {("", 0): 0}

    def first(self, low: int, high: int, test: Callable[[int], object]) -> int | None:
        """The first index from low to high at which a test holds or raises. This forks."""
        outcomes, shifts = self._at_any_index(lambda index: truth(test(index)))
        stop = any_of(outcomes.raises, *[all_of(*case) for case in outcomes.cases])
        first_index = self._index_for(shifts)
        stops = all_of(low <= first_index, first_index <= high, at(stop, first_index))
        points = Universal(stop, shifts, low, high).reads(first_index)

        def passes(last: int) -> list[Universal]:
            fact = self._universal(low, last, not_(stop), shifts)
            return [fact] if isinstance(fact, Universal) else []

        def forced() -> bool | None:
            if_stops = Query(self.facts | instances(self.universals, points), stops)
            if_passes = Query(self.facts | instances(passes(high), self.stops), True)
            return self._only_side(self.search.near, {True: if_stops, False: if_passes})

        stopped, is_forced, _ = self.script.decision(terms.key_of(stops), forced)
        if is_forced and not stopped:
            return None
        for fact in passes(first_index - 1 if stopped else high):
            self.facts |= instances([fact], self.stops)
            self.use(fact)
        if not stopped:
            return None
        self.define(stops)
        self.points |= points
        self.stops |= points
        return first_index

    def _index_for(self, shifts: Points) -> int:
        """A new index. The place at which it reads is a plain variable, which Z3 likes best."""
        place: int = terms.variable(terms.Int, self._label("first"))
        return place - next(iter(shifts.values()))

    def tabulate(self, size: int, item: Callable[[int], Any]) -> Callable[[int], Any]:
        """The current value of a function without effects, at each position of a list."""
        outcomes, shifts = self._at_any_index(item)
        if (
            outcomes.raises is not False
            and self.first(0, size - 1, lambda i: at(outcomes.raises, i)) is not None
        ):
            raise Undecided("a function of each item of a list of any length may raise an error")
        value = _one_item(outcomes.cases)
        for record in records_in(each for _, each in outcomes.cases):
            self.writes.forget(record)  # the items are copies, which would miss a later change

        def read(index: int) -> Any:
            is_read = isinstance(value, Term) or is_record(value)
            for (space, _), shift in shifts.items() if is_read else ():
                self.note(space, index + shift)
            return _item_at(value, index)

        return read


def _one_item(cases: list[Case[Any]]) -> Any:
    """One value for the cases of a new item."""
    if cases and all(are_alike_records(value, cases[0][1]) for _, value in cases):
        conditions = [c for c, _ in cases]
        parts = [parts_of(value) for _, value in cases]
        columns = [list(zip(conditions, each, strict=True)) for each in zip(*parts, strict=True)]
        return with_parts(type(cases[0][1]), map(_one_item, columns))
    value = joined(cases)
    if type(value) is Opaque or not isinstance(value, Term | type | int | bytes):
        raise Undecided(
            "only numbers, flags, bytes and records can be made of a list of any length"
        )
    return value


def _item_at(value: Any, index: int) -> Any:
    if is_record(value):
        return with_parts(type(value), [_item_at(part, index) for part in parts_of(value)])
    return at(value, index)
