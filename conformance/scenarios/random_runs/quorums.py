"""Quorum systems for random runs."""

from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from functools import cached_property
from itertools import combinations
from random import Random
from types import ModuleType
from typing import cast

from ionian.impl import paxos
from ionian.impl.paxos import QuorumSystem


@dataclass(frozen=True)
class Weighted:
    """A weighted quorum system that is printed as Python."""

    weights: tuple[int, ...]
    """For the nodes 1, 2 and so on."""
    listed: bool = False
    """Whether the implementation gets a list of the quorums instead of the weights."""

    @cached_property
    def _is_quorum(self) -> QuorumSystem:
        """This calls the implementation, so it must happen within a run, and not when planning."""
        return self.made_by(paxos)

    def __reduce__(self) -> tuple[object, ...]:
        return Weighted, (self.weights, self.listed)

    def made_by(self, module: ModuleType) -> QuorumSystem:
        """The same system from some version of `ionian.impl.paxos`."""
        if self.listed:
            return cast("QuorumSystem", module.explicit(*self._quorums()))
        return cast("QuorumSystem", module.weighted(dict(enumerate(self.weights, 1))))

    def _quorums(self) -> list[tuple[int, ...]]:
        """The quorums that need each of their members."""
        weight, half = dict(enumerate(self.weights, 1)), sum(self.weights) / 2
        return [
            q
            for size in weight
            for q in combinations(weight, size)
            if 0 < sum(weight[n] for n in q) - half <= min(weight[n] for n in q)
        ]

    def __call__(self, present: AbstractSet[int]) -> bool:
        """Whether these nodes are a quorum."""
        return self._is_quorum(present)

    def __repr__(self) -> str:
        return (
            f"explicit{tuple(self._quorums())}"
            if self.listed
            else f"weighted({dict(enumerate(self.weights, 1))})"
        )


def draw_quorums(random: Random, nodes: int) -> QuorumSystem | None:
    """A random quorum system; mostly majorities."""
    return (
        Weighted(tuple(random.choice([1, 1, 2]) for _ in range(nodes)), random.random() < 0.3)
        if random.random() < 0.2
        else None
    )


def draw_sizes(random: Random, nodes: int) -> dict[str, int]:
    """A quorum size for each phase, in some runs. Mostly, one node less would not be safe."""
    if random.random() > 0.3:
        return {}
    first = random.randint(1, nodes)
    least = nodes + 1 - first
    second = least if random.random() < 0.8 else random.randint(least, nodes)
    return {"phase_1_quorum": first, "phase_2_quorum": second}
