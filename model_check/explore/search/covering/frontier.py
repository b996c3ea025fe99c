"""The order in which a search with covering expands its states.

It is breadth-first, with one exception: a state that retires another one joins the current level.
So its successors catch up with those of the retired state, and retire them before they are
expanded. Any order is sound. This one expands few states that are retired later.
"""

from collections import deque

import numpy as np

from ionian.model_check.explore.common.chunks import Words


class Frontier:
    """The states to expand. An *entry* is the length of a state's path << 32 | its offset."""

    def __init__(self) -> None:
        self.present: deque[Words] = deque()
        self.following: list[Words] = []
        self.count = self.in_present = 0
        self.levels: list[int] = []
        """How many states have joined each level that has begun."""

    def add(self, urgent: Words, others: Words) -> None:
        """Add entries to the current level, and others to the next one."""
        self.present.append(urgent)
        self.following.append(others)
        self.in_present += len(urgent)
        self.count += len(urgent) + len(others)
        if self.levels:
            self.levels[-1] += len(urgent)

    def take(self, wanted: int) -> Words:
        """The next entries. The last few of a level do not get a round of their own."""
        if self.in_present <= wanted // 16 and self.count > self.in_present:
            self.levels.append(self.count - self.in_present)
            self.present += self.following
            self.following, self.in_present = [], self.count
        parts: list[Words] = []
        while wanted and self.present:
            part = self.present.popleft()
            if len(part) > wanted:
                self.present.appendleft(part[wanted:])
            parts.append(part[:wanted])
            wanted -= len(parts[-1])
        taken = np.concatenate(parts)
        self.count -= len(taken)
        self.in_present -= len(taken)
        return taken
