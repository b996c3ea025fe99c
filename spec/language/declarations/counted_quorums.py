"""The quorum systems that the language itself chooses. `spec/quorums.py` has the others."""

from __future__ import annotations

import itertools
from functools import cache

from ionian.spec.language.values.context import QuorumSystem


@cache
def majorities(size: int) -> tuple[frozenset[int], ...]:
    """All sets of just over half the members."""
    return tuple(frozenset(c) for c in itertools.combinations(range(size), size // 2 + 1))


@cache
def of_size(count: int) -> QuorumSystem:
    """All sets of a given size."""
    return cache(lambda size: tuple(map(frozenset, itertools.combinations(range(size), count))))
