"""The memory of one worker of a breadth-first search."""

from __future__ import annotations

import numpy as np

from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.program.engine import Batch, doubled, padded
from ionian.model_check.explore.search.storing.table import Hashes, Words

RECENT = 65_536
"""The number of fingerprints that a worker remembers in a slice: more than it finds in one, and few
enough for a core's cache.
"""


class Buffers(Batch):
    """The buffers of one worker: successors of a batch, states found in a slice, counters."""

    def __init__(
        self, notes: Words, tries: Words, actions: int, witnesses: int, wide: bool = False
    ) -> None:
        super().__init__(1 << 20, 1 << 16)
        self.notes, self.evaluated = notes, tries
        self.found = np.zeros(1 << 23, np.int64)
        self.found_at = np.zeros(1 << 19, np.int64)
        words, word = (3, np.uint32) if wide else (1, np.uint64)
        self.found_hash: Hashes = np.zeros(words << 19, word)
        self.found_meta = np.zeros(1 << 19, np.int64)
        self.accepted = np.ones(1 << 19, np.bool_)
        self.recent: Hashes = np.zeros(words * RECENT, word)
        self.own = np.zeros(kernel.BATCH, np.int64)
        self.own_hash = np.zeros(kernel.BATCH, np.uint64)
        self.saved = padded(2 * len(tries))
        self.enabled = padded(actions)
        self.new = padded(actions)
        self.seen = padded(witnesses)
        self.positions = np.zeros(1 << 19, np.uint16)
        self.edges = np.zeros(0, np.uint64)

    def grow(self) -> None:
        """Double the room, for states with very many successors."""
        for name in (
            "cand",
            "cand_at",
            "cand_tail",
            "cand_meta",
            "found",
            "found_at",
            "found_hash",
            "found_meta",
            "positions",
            "edges",
        ):
            setattr(self, name, doubled(getattr(self, name)))
        self.accepted = np.ones(2 * len(self.accepted), np.bool_)
