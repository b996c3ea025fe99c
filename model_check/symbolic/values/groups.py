"""Tuples that hold some of a few ids, such as the voters of a configuration."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import pairwise
from typing import cast

from ionian.model_check.symbolic.values.choices import Case, resolve, same, type_of
from ionian.model_check.symbolic.values.containers import of_another_class
from ionian.model_check.symbolic.values.signals import Undecided
from ionian.model_check.symbolic.values.tables import Table, elements_of
from ionian.model_check.symbolic.values.terms import all_of, any_of, implies, not_


class Group(Table):
    """A tuple of distinct integers, in rising order or in an unknown one."""

    __slots__ = ("_cases", "is_rising")
    stands_for = tuple

    def __init__(self, cases: list[Case[int]], is_rising: bool = True) -> None:
        super().__init__()
        self._cases = cases
        self.is_rising = is_rising

    def cases(self) -> list[Case[object]]:
        """Each id."""
        return cast("list[Case[object]]", self._cases)

    def version(self) -> object:
        """It never changes."""
        return None

    def has(self, wanted: object) -> bool:
        """`wanted in self`, without a fork."""
        for present, item in self._cases:
            if item is wanted:
                return present
        if wanted is not None and type_of(wanted) is not int:
            raise Undecided("only an integer in a tuple of ids has a model")
        return any_of(*[all_of(present, same(wanted, item)) for present, item in self._cases])

    def __iter__(self) -> Iterator[int]:
        if not self.is_rising:
            return cast("Iterator[int]", super().__iter__())
        return iter(sorted(item for present, item in self._cases if present))

    def __getitem__(self, index: int | slice) -> int | tuple[int, ...]:
        if not self.is_rising:
            raise Undecided("a position in a tuple of unknown order has no model")
        return tuple(iter(self))[index]

    def __add__(self, other: tuple[int, ...]) -> tuple[int, ...]:
        return tuple(iter(self)) + other

    def __radd__(self, other: tuple[int, ...]) -> tuple[int, ...]:
        return other + tuple(iter(self))

    def __eq__(self, given: object) -> bool:
        given = resolve(given)
        if type_of(given) is not tuple:
            return of_another_class(given)
        other = cast("Group | tuple[int, ...]", given)
        if not self.is_rising and (type(other) is Group or len(other) > 1):
            raise Undecided("`==` of a tuple of unknown order has no model")
        size = other.size() if type(other) is Group else len(other)
        within = [implies(present, self.has(item)) for present, item in elements_of(other)]
        return all_of(self.size() == size, rises(other), *within)

    def __ne__(self, other: object) -> bool:
        return not_(self == other)

    __hash__ = Table.__hash__


def rises(ids: Iterable[int]) -> bool:
    """Whether each id is greater than the one before it."""
    if type(ids) is not Group:
        return all_of(*[low < high for low, high in pairwise(ids)])
    if not ids.is_rising:
        raise Undecided("the order of this tuple has no model", "sort it")
    return True
