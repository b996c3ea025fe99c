"""A filter of a list of any length, such as `[b for b in batches if b.first_index > index]`.

The result is a new length, and an unknown function `source` from each of its positions to a
position in the old list. These facts say what `source` is:

1. It rises, stays within the old list, and gives only items that pass the test.
2. Each item that passes has a position in the result.
3. If a number in the items never falls along the old list, it never falls along the result. This
   follows from the first fact, but only by an induction, which Z3 does not make.

Each is true of Python's result, so no behaviour is lost. The result's items are the old list's own,
so a clause about each old item also holds for each new one.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING, Any

from ionian.model_check.prove_code.paths.universals import Points, Universal
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.choices import truth
from ionian.model_check.prove_code.values.lists import Items
from ionian.model_check.prove_code.values.reals import Real
from ionian.model_check.prove_code.values.records import is_record, parts_of
from ionian.model_check.prove_code.values.terms import INDEX, Int, all_of, at, implies, number

if TYPE_CHECKING:
    from ionian.model_check.prove_code.paths.path import Path


@dataclass(eq=False)
class _Selection(Universal):
    """The first fact. A read of the result is a read of the old list, whose facts count there."""

    space: str
    reads_of: Callable[[int], Points]
    """Where the item at a position of the result is read in the old list."""

    def with_sources(self, points: Points) -> Points:
        found = dict(points)
        for (space, _), position in points.items():
            if space == self.space:
                found |= self.reads_of(position)
        return found


def subsequence(
    path: Path, name: str, items: Items[Any], keep: Callable[[Any], object]
) -> Items[Any]:
    """The items that pass a test without effects. The name is new on this path."""
    path.approximate()  # the facts are used at a few positions only, so they allow other results
    passes = path.tabulate(items.size, lambda i: truth(keep(items.read(i))))
    size = number(f"len({name})", 0, items.size)
    source = path.function(f"{name}.source", int, name)
    any_source = source(INDEX)
    position_of = partial(terms.make, Int, terms.declared(f"{name}.position"))
    _, old_reads = path.at_any_index(lambda i: items.read(i) is None)
    old = Universal(True, old_reads, 0, items.size - 1)

    def is_selected(i: int) -> bool:
        is_within = all_of(source(i) >= 0, source(i) < items.size)
        rises = implies(i + 1 < size, source(i) < source(i + 1))
        return all_of(is_within, rises, passes(source(i)))

    def is_kept(j: int) -> bool:
        has_a_position = all_of(position_of(j) >= 0, position_of(j) < size)
        is_between = all_of(source(0) <= j, j <= source(size - 1))
        return implies(passes(j), has_a_position, source(position_of(j)) == j, is_between)

    def reads_of(position: int) -> Points:
        return old.reads(at(any_source, position))

    selected = path.for_all(0, size - 1, is_selected)
    if isinstance(selected, Universal):
        path.use(_Selection(selected.formula, selected.shifts, 0, size - 1, name, reads_of))
    path.define(path.for_all(0, items.size - 1, is_kept))
    result = Items(size, lambda i: items.read(source(i)))
    _keep_the_order(path, name, items, result)
    return result


def _keep_the_order(path: Path, name: str, old: Items[Any], new: Items[Any]) -> None:
    """The third fact. If a number falls anywhere in the old list, `fall` may be that position."""

    def falls(items: Items[Any], place: int, i: int) -> bool:
        first, second = ([*_numbers_in(items.read(i + step))][place] for step in (0, 1))
        return all_of(i + 1 < items.size, first > second)

    def falls_only_if(has_fallen: bool, place: int, i: int) -> bool:
        return implies(falls(new, place, i), has_fallen)

    for place, _ in enumerate(_numbers_in(old.read(INDEX))):
        has_fallen = falls(old, place, number(f"{name}.fall"))
        path.define(path.for_all(0, new.size - 2, partial(falls_only_if, has_fallen, place)))


def _numbers_in(item: Any) -> Iterator[Any]:
    if is_record(item):
        for part in parts_of(item):
            yield from _numbers_in(part)
    elif type(item) in (int, float, Int, Real):
        yield item
