"""Picks the states that an audit repeats, and counts its work."""

import itertools
import random
from collections.abc import Callable, Iterator

SEED = 0
_FIRST = 200
"""The sample includes this many states from the start of the search."""
_GAP = 64
"""After n states, the next pick is at most n / _GAP states away."""
_LEAST_WORK = 60_000
_WORK_PER_STEP = 0.0012
"""A unit of work takes about as long as fifty of the fastest steps of compiled code."""


class Sample[T]:
    """Some of the states of a search, picked by their numbers in the order of the search."""

    def __init__(self) -> None:
        self.picked: list[T] = []
        self._chance = random.Random(SEED)
        self._offered = 0
        self._next = 0

    def offer(self, count: int, state_at: Callable[[int], T]) -> None:
        """Pick among the next `count` states. `state_at` counts from 0."""
        while self._next < self._offered + count:
            self.picked.append(state_at(self._next - self._offered))
            widest = 1 if self._next < _FIRST else self._next // _GAP
            self._next += self._chance.randint(1, widest)
        self._offered += count

    def __iter__(self) -> Iterator[T]:
        """The earliest states, interleaved with later ones, so that every prefix has both."""
        split = min(_FIRST, (len(self.picked) + 1) // 2)
        later = self.picked[split:]
        random.Random(SEED).shuffle(later)
        for pair in itertools.zip_longest(self.picked[:split], later):
            yield from (state for state in pair if state is not None)


class Budget:
    """The work that one part of an audit may do after a search of this many steps."""

    def __init__(self, steps: int, share: float = 1.0) -> None:
        self.left = share * (_LEAST_WORK + _WORK_PER_STEP * steps)

    def spend(self, work: float) -> None:
        """Count work that was done."""
        self.left -= work

    @property
    def spent(self) -> bool:
        """Whether the audit must end."""
        return self.left <= 0
