"""The ids of some nodes: any distinct numbers, in any order."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import combinations, pairwise

from model_check.symbolic.values.lists import as_items, holds_item
from model_check.symbolic.values.run import now
from model_check.symbolic.values.terms import all_of, ite, not_, number

LIMIT = 2**63
"""No message has room for a larger id."""
_STRANGER = 99


def any_ids(role: str, count: int, lowest: int) -> tuple[int, ...]:
    """Unless a counterexample needs others, they are 1 to `count`."""
    ids = tuple(now.run.new(f"id of {role} {place}", int, place) for place in range(1, count + 1))
    now.run.define(all_of(*[all_of(lowest <= n, n < LIMIT) for n in ids]))
    _differ(ids)
    return ids


def one_and_the_others(ids: Sequence[int]) -> tuple[int, ...]:
    """Any one of the ids, and then the others in their order. This does not fork."""
    place = number("node", 1, len(ids))
    others = [ite(i < place, low, high) for i, (low, high) in enumerate(pairwise(ids), 1)]
    found = as_items(list(ids)).read(place - 1), *others
    _differ(found)
    return found


def any_stranger(ids: Sequence[int]) -> int:
    """Any number but these."""
    found = now.run.new("stranger", int, _STRANGER)
    now.run.define(not_(holds_item(ids, found)))
    return found


def _differ(ids: Sequence[int]) -> None:
    """Both forms, so that a table finds them without a query."""
    for a, b in combinations(ids, 2):
        now.run.define(not_(a == b))
        now.run.define(not_(b == a))
