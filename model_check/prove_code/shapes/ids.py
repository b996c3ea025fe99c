"""Arbitrary ids for the nodes of a cluster: any distinct numbers, in any order.

With fixed ids such as 1, 2 and 3, a proof would miss code that fails for a large id, or that
assumes sorted ids. So each id is a variable.

A proof for a given number of nodes has one for each node. A proof for any number has three
*watched* nodes, and a variable for the number of *unseen* others (`values/clusters.py`). A `role`,
such as "acceptor", only tells groups of nodes apart. `lowest` is the least allowed id, or None.
"""

from collections.abc import Sequence
from itertools import combinations, pairwise

from ionian.model_check.prove_code.values.clusters import LIMIT, Cluster, is_member
from ionian.model_check.prove_code.values.lists import as_items
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import all_of, flag, implies, ite, not_, number

WATCHED = 3
"""The number of watched nodes in a cluster of any size. A replay has only these."""
_NON_MEMBER = 99


def size_input(role: str) -> str:
    """The input with which a replay gets another size than WATCHED, such as a real cluster's."""
    return f"number of {role}s"


def any_ids(role: str, count: int, lowest: int | None, at_least: int = WATCHED) -> tuple[int, ...]:
    """The ids of `count` nodes. With a count of 0, a cluster of any size from `at_least` on."""
    if not count and not now.is_symbolic:
        size = now.run.new(size_input(role), int, WATCHED)
        now.run.define(size >= at_least)
        return _distinct_ids(role, size, lowest)
    ids = _distinct_ids(role, count or WATCHED, lowest)
    if count:
        return ids
    cluster = Cluster(ids)
    cluster.role = role
    cluster.lowest = lowest
    cluster.unseen = number(f"unseen {role}s")
    cluster.present = tuple(i < at_least or flag(f"has {role} {i + 1}") for i in range(WATCHED))
    for before, after in pairwise(
        [*cluster.present, cluster.unseen > 0]
    ):  # members are watched first
        now.run.define(implies(after, before))
    replay = now.path.for_replay
    replay.condition = all_of(replay.condition, cluster.unseen == 0, *cluster.present)
    return cluster


def any_cluster(role: str, count: int, lowest: int | None) -> tuple[int, ...]:
    """Like `any_ids`, but a path gets a Cluster for a given count too, with no unseen node."""
    ids = any_ids(role, count, lowest)
    if not count or not now.is_symbolic:
        return ids
    cluster = Cluster(ids)
    cluster.role = role
    cluster.lowest = lowest
    cluster.unseen = 0
    cluster.present = (True,) * count
    return cluster


def _distinct_ids(role: str, count: int, lowest: int | None) -> tuple[int, ...]:
    """Arbitrary distinct ids. A counterexample has 1 to `count`, unless it needs others."""
    ids = tuple(now.run.new(f"id of {role} {place}", int, place) for place in range(1, count + 1))
    if lowest is not None:
        now.run.define(all_of(*[all_of(lowest <= n, n < LIMIT) for n in ids]))
    _differ(ids)
    return ids


def one_and_the_others(ids: Sequence[int]) -> tuple[int, ...]:
    """Any one of the ids, and then the others in their order. This does not fork."""
    if isinstance(ids, Cluster):
        return ids  # the code cannot see their order
    place = number("node", 1, len(ids))
    others = [ite(i < place, low, high) for i, (low, high) in enumerate(pairwise(ids), 1)]
    reordered = as_items(list(ids)).read(place - 1), *others
    _differ(reordered)
    return reordered


def any_sender(cluster: Sequence[int], ids: Sequence[int], name: str) -> int | None:
    """Any of some members, or None. In a cluster of any size, the first one represents all."""
    place = number(name, 0, len(ids))
    if not ids or place == len(ids):
        return None
    if isinstance(cluster, Cluster):
        now.run.assume(place == 0)
        return ids[0]
    return as_items(list(ids)).read(place)


def any_non_member(ids: Sequence[int]) -> int:
    """An arbitrary id of a non-member."""
    node = now.run.new("stranger", int, _NON_MEMBER)
    now.run.define(not_(is_member(ids, node)))
    return node


def _differ(ids: Sequence[int]) -> None:
    """Assume that the ids differ. Both orders are stated, so that a lookup needs no query."""
    for a, b in combinations(ids, 2):
        now.run.define(not_(a == b))
        now.run.define(not_(b == a))
