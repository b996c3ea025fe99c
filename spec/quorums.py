"""Quorum systems: functions from the number of members to the minimal quorums.

Proofs assume only that any two quorums intersect; majorities are the default.
"""

import itertools
from collections.abc import Iterable

from ionian.language.declarations.quorum_kinds import majorities, of_size
from ionian.language.errors import ScopeError
from ionian.language.values.context import QuorumSystem

__all__ = ["explicit", "majorities", "of_size", "symmetric", "weighted"]


def weighted(weights: Iterable[int]) -> QuorumSystem:
    """Minimal sets whose weight exceeds half of the total (Gifford, Weighted Voting, 1979)."""
    given = tuple(weights)

    def system(size: int) -> tuple[frozenset[int], ...]:
        if len(given) != size:
            raise ScopeError(
                f"got {len(given)} weights for {size} members; give one for each member"
            )
        if sum(given) <= 0:
            raise ScopeError("the weights must add up to more than 0; give some member a weight")
        heavy = [
            frozenset(c)
            for n in range(1, size + 1)
            for c in itertools.combinations(range(size), n)
            if 2 * sum(given[i] for i in c) > sum(given)
        ]
        return tuple(q for q in heavy if not any(other < q for other in heavy))

    return system


def explicit(*quorums: Iterable[int]) -> QuorumSystem:
    """The quorums are the given sets of member numbers, counted from 1.

    The sets are allowed to be disjoint, so that one can see why quorums must intersect.
    """
    given = tuple(frozenset(i - 1 for i in q) for q in quorums)

    def system(size: int) -> tuple[frozenset[int], ...]:
        if not given or any(not q or not q <= set(range(size)) for q in given):
            raise ScopeError(f"each quorum must name one or more of the members 1 to {size}")
        return given

    return system


def symmetric(system: QuorumSystem, size: int) -> bool:
    """Whether the system stays the same under every permutation of its members."""
    quorums = set(system(size))
    return all(
        {frozenset(p[i] for i in q) for q in quorums} == quorums
        for p in itertools.permutations(range(size))
    )
