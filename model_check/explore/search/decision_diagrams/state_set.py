"""A set of states with one shared value, as Python keeps it between tasks."""

import random
from collections.abc import Sequence
from dataclasses import dataclass, field

import numpy as np

from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.native.records import Heap
from ionian.model_check.explore.search.decision_diagrams.kernel.records import (
    EMPTY,
    FULL,
    UNUSED,
    Branch,
    Diagram,
    PackedSet,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.serialization import heights_in
from ionian.model_check.explore.search.decision_diagrams.split import Split
from ionian.model_check.explore.search.storing.heap import as_array


def shared_key(split: Split, row: Sequence[int]) -> bytes:
    """The `States.key` of the sets that may contain a row."""
    return (np.array(split.owned[-1], np.int64) & row).tobytes()


@dataclass(frozen=True, eq=False, slots=True)
class States:
    """The words of a `PackedSet`. It is never empty."""

    split: Split
    words: Words
    _known_edges: dict[int, tuple[Words, Words]] = field(default_factory=dict)

    @classmethod
    def single(cls, split: Split, row: Sequence[int]) -> States:
        """One state, at height 0."""
        *parts, shared = (np.array(split.owned, np.int64) & row).tolist()
        width, root = len(shared), FULL
        size = PackedSet.SIZE + width + 2 + split.levels * (3 + 2 * width + Branch.SIZE + 2)
        states = cls(split, np.zeros(size, np.int64))
        packed = states._packed
        packed.size, states.shared[:] = size, shared
        # Local state 0 is unused, and local state 1 is ours. Each is a class of its own.
        partition = PackedSet.SIZE + width
        as_array(packed.words[partition:], 2)[:] = 0, 1
        end = partition + 2
        for level, part in reversed(list(enumerate(parts))):
            branch = Branch(packed, end)
            branch.level, branch.partition, branch.children[1] = level, partition, root
            root, packed.levels[level] = Diagram(end), end + Branch.SIZE + 2
            heights = heights_in(packed, level)
            heights.count = 2
            as_array(heights, 2 + 2 * width)[:] = UNUSED, 0, *part, *part
            end = heights.address + 2 + 2 * width
        packed.root = root
        return states

    @property
    def _packed(self) -> PackedSet:
        return PackedSet(Heap(self.words), 0)

    @property
    def shared(self) -> Words:
        """The row of the shared value."""
        return as_array(self._packed.shared, self.split.layout.fixed_words)

    @property
    def key(self) -> bytes:
        """The shared value, as the key of a dictionary."""
        return self.shared.tobytes()

    def pick(self, chance: random.Random) -> list[int]:
        """The row of one of the states."""
        row, vertex = self.shared.copy(), int(self._packed.root)
        while vertex != FULL:
            rows, children = self._edges(vertex)
            number = chance.choice(np.flatnonzero(children).tolist())
            row, vertex = row | rows[number], int(children[number])
        return [int(word) for word in row]

    def __contains__(self, row: Sequence[int]) -> bool:
        *parts, shared = np.array(self.split.owned, np.int64) & row
        vertices = {int(self._packed.root)}
        for part in parts:
            edges = map(self._edges, vertices - {EMPTY})
            vertices = {int(x) for rows, children in edges for x in children[(rows == part).all(1)]}
        return FULL in vertices and shared.tobytes() == self.key

    def _edges(self, vertex: int) -> tuple[Words, Words]:
        """The row and the child for each local state of a vertex's level."""
        if vertex in self._known_edges:  # the audit asks for the same few again and again
            return self._known_edges[vertex]
        packed, width = self._packed, self.split.layout.fixed_words
        branch = Branch(packed, vertex)
        heights = heights_in(packed, branch.level)
        rows = as_array(heights[heights.count :], heights.count * width).reshape(-1, width)
        classes = as_array(packed.words[branch.partition :], heights.count)
        children = as_array(branch.children, int(classes.max()) + 1)[classes]
        return self._known_edges.setdefault(vertex, (rows, children))
