"""Arguments that are declared as `Iterable`: the caller may pass any kind of collection.

The kinds differ in a second reading, in their truth value and in their class. So such an argument
is a choice, and the path forks where the code uses it. Only the first complete reading needs no
fork, because it yields the same items for each kind.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import combinations
from typing import cast

from ionian.model_check.symbolic.values.choices import cases_of, one_of
from ionian.model_check.symbolic.values.lists import List
from ionian.model_check.symbolic.values.run import now
from ionian.model_check.symbolic.values.streams import Stream
from ionian.model_check.symbolic.values.tables import FrozenSet, Set, members_of
from ionian.model_check.symbolic.values.terms import all_of, implies


def any_iterable(name: str, items: tuple[int, ...]) -> Iterable[int]:
    """An iterator, a tuple, a list or a set with these items. The code must not change it."""
    label = f"class of {name}"
    if not now.is_symbolic:
        return one_of(label, iter(items), items, list(items), set(items), frozenset(items))
    iterator = Stream(items)
    collections = List([*items]), Set(members_of(items)), FrozenSet(members_of(items))
    for each in collections:
        each.is_constant = True
    found: object = one_of(label, iterator, items, *collections)
    are_distinct = all_of(*[a != b for a, b in combinations(items, 2)])
    for is_a_set, _ in cases_of(found)[-2:]:
        now.run.define(implies(is_a_set, are_distinct))
    now.path.iterables.append(found)
    return cast("Iterable[int]", found)


def for_one_reading(values: object) -> object:
    """For a function that reads all items: the iterator of such an argument, if it is unread."""
    if any(values is each for each in now.path.iterables):
        _, iterator = cases_of(values)[0]
        if not cast("Stream", iterator).has_changed:
            return iterator
    return values
