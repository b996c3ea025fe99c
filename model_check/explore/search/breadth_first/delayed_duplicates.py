"""Delayed duplicate detection: the explorer learns at the end of a level which states are new.

The older states are on disk or on another machine.
"""

import hashlib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import (
    FINGERPRINT,
    Chunk,
    Fingerprints,
    Marks,
    OnDisk,
    Positions,
    Spilled,
)
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.saved.folder import Draft, writing
from ionian.model_check.explore.search.breadth_first.buffers import Buffers
from ionian.model_check.explore.search.breadth_first.explorer import Explorer
from ionian.model_check.explore.search.storing.visited import Visited
from ionian.spec.language import Protocol


@dataclass
class Found:
    """The states that a worker found in a slice: their links, actions, fingerprints and rows.

    `known` marks those that were taken out.
    """

    children: Positions
    positions: Positions
    actions: npt.NDArray[np.uint8]
    fingerprints: Fingerprints | OnDisk
    rows: Chunk | Spilled | None
    known: Marks | None = None

    def without(self, known: Marks) -> None:
        """Take out states that are not new after all."""
        ends = np.cumsum(self.children, dtype=np.int64)
        parents = np.searchsorted(ends, np.flatnonzero(known), "right")
        self.children -= np.bincount(parents, minlength=len(self.children)).astype(np.uint16)
        self.positions, self.actions = self.positions[~known], self.actions[~known]
        self.known = known
        if self.rows is not None:
            self.rows = self.rows.without(known) if len(self.actions) else None


class DelayedExplorer(Explorer):
    """One search, with wide fingerprints.

    Checking an old state again is harmless, because it has passed before.
    """

    wide = True
    table: Visited

    def __init__(self, protocol: Protocol, options: Options) -> None:
        super().__init__(protocol, options)
        self.table = Visited(self.worker_count, self.code)
        self.found: list[Found] = []
        self.outcome.fingerprint_bits = 8 * FINGERPRINT.itemsize

    def program_digest(self) -> str:
        """Differs between two searches if their steps or properties do."""
        return digest([self.program.source.encode(), repr(self.masks).encode()])

    def keep(self, b: Buffers, children: Positions, new: Chunk | None) -> None:
        """Keep what a worker has found until the end of the level.

        It goes to disk if there is a folder, and a third of the memory is in use.
        """
        count, kept = b.worker.candidate_count, b.worker.accepted_count
        accepted = b.accepted[:count]
        actions = b.arena.view(b.worker.candidates.origins, count).astype(np.uint8)[accepted]
        fingerprints = b.fingerprints.view(FINGERPRINT)[:count][accepted]
        last = Found(children, b.positions[:kept].copy(), actions, fingerprints, new)
        if new is not None and self.options.save and memory.held() > self.memory_limit // 3:
            last.fingerprints = self._spill(fingerprints)
            lengths = np.diff(new.offsets).astype(np.int32)
            last.rows = Spilled(self._spill(new.rows), self._spill(lengths))
        self.found.append(last)

    def _spill(self, array: npt.NDArray[Any]) -> OnDisk:
        assert self.options.save
        with writing(self.options.save.folder):
            return OnDisk.temporary(array, self.options.save.folder / "spilled")

    @property
    def found_count(self) -> int:
        """The number of states found in this level."""
        return sum(len(found.actions) for found in self.found)

    def fingerprints(self) -> Iterator[Fingerprints]:
        """The fingerprints of the states found in this level, slice by slice."""
        for found in self.found:
            every = np.asarray(found.fingerprints)
            yield every if found.known is None else every[~found.known]

    def take_out(self, known: Iterable[Marks]) -> None:
        """Take the known states of each slice out of the level, and out of the statistics."""
        for found, old in zip(self.found, known, strict=True):
            if old.any():
                self.outcome.distinct_states -= int(np.count_nonzero(old))
                self.totals["new"] -= np.bincount(found.actions[old], minlength=len(self.actions))
                found.without(old)

    def write_level(self, draft: Draft, fingerprints: Iterable[Fingerprints]) -> Draft:
        """Add fingerprints, and the links of the states found, to a checkpoint."""
        return draft.extended(
            fingerprints=fingerprints,
            children=(f.children for f in self.found),
            positions=(f.positions for f in self.found),
        )

    def end_level(self) -> None:
        """Make the states that are left the next level."""
        self.following = [found.rows for found in self.found if found.rows is not None]
        self.found = []
        super().end_level()


def digest(pieces: Iterable[bytes]) -> str:
    """A hash that is short enough for a message."""
    return hashlib.sha256(b"".join(pieces)).hexdigest()[:16]
