"""The visited set of a search that may outgrow memory.

Its fingerprints have 96 bits, and are looked up among those on disk.
"""

from collections.abc import Iterable, Sequence
from typing import Any

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import FINGERPRINT, Fingerprints, Marks
from ionian.model_check.explore.saved.folder import File
from ionian.model_check.explore.search.storing.table import Table

BLOOM_BYTES = 2
"""The bytes of the Bloom filter for each state of the level."""
_TABLE_BYTES = 18
"""What a fingerprint takes in a large table that has just grown."""


class Visited(Table):
    """The fingerprints that worker `part` of `parts` owns.

    The newer ones are in the table, the others in the files `forgotten`.
    """

    def __init__(self, shards: int, code: Any, part: int = 0, parts: int = 1) -> None:
        super().__init__(shards, code, wide=True)
        self.part, self.parts = part, parts
        self.forgotten: list[File] = []

    def add(self, fingerprints: Fingerprints) -> Marks:
        """Enter fingerprints, in order. Returns which of them were known."""
        self.room_for(len(fingerprints))
        new = np.empty(len(fingerprints), np.bool_)
        for shard in range(self.shards):
            self.code.claim(fingerprints.view(np.uint32), new, len(new), shard, *self.arguments)
        self.count += int(np.count_nonzero(new))
        return ~new

    def holds(self, fingerprints: Fingerprints) -> Marks:
        """Which of these fingerprints are in the table."""
        marks = np.zeros(len(fingerprints), np.bool_)
        count = len(marks) if self.count else 0
        self.code.look_up(fingerprints.view(np.uint32), count, *self.arguments, marks)
        return marks

    def all(self) -> Fingerprints:
        """All fingerprints in the table."""
        return self.hashes.view(FINGERPRINT)[self.hashes.reshape(-1, 3).any(axis=1)]

    def recall(self, files: Sequence[File], limit: int, coming: int) -> None:
        """Enter the newest files, and forget the others.

        With the `coming` fingerprints, they fill at most half of the memory below `limit`.
        """
        self.forgotten = [file for file in files if self._share(file) > 0]
        room, newest = (limit - memory.held()) // 2 // _TABLE_BYTES, []
        while self.forgotten and coming + self._share(self.forgotten[-1]) <= room:
            newest.append(self.forgotten.pop())
            coming += self._share(newest[-1])
        self.room_for(coming)
        for file in newest:
            for piece in map(np.asarray, file.pieces()):
                self.add(
                    piece if self.parts == 1 else piece[owners_of(piece, self.parts) == self.part]
                )

    def _share(self, file: File) -> int:
        """About how many fingerprints of a file this worker owns.

        It is above 0 if there may be any.
        """
        overlap = min((self.part + 1) * file.parts, (file.part + 1) * self.parts) - max(
            self.part * file.parts, file.part * self.parts
        )
        return -(-file.count * overlap // self.parts)

    def look_back(self, level: Iterable[Fingerprints], count: int) -> Visited:
        """A table that holds those of a level's `count` fingerprints that were forgotten.

        Reads each file once, from front to back.
        """
        return self.among(
            level, count, (np.asarray(piece) for file in self.forgotten for piece in file.pieces())
        )

    def among(
        self, level: Iterable[Fingerprints], count: int, older: Iterable[Fingerprints]
    ) -> Visited:
        """A table that holds those of a level's `count` fingerprints that are among the older ones.

        This table must hold the level.
        """
        bloom, old = np.zeros(count * BLOOM_BYTES // 8 + 1, np.uint64), Visited(1, self.code)
        for piece in level:
            self.code.fill_bloom(piece.view(np.uint32), len(piece), bloom)
        for piece in older:
            passed = np.empty(len(piece), np.bool_)
            self.code.probe_bloom(piece.view(np.uint32), len(piece), bloom, passed)
            likely = piece[passed]
            old.add(likely[self.holds(likely)])
        return old


def owners_of(fingerprints: Fingerprints, parts: int) -> npt.NDArray[np.uint16]:
    """The worker that owns each fingerprint.

    Each owns one range of the low 32 bits, which do not decide the place in its table.
    """
    return (fingerprints.view(np.uint32)[::3].astype(np.int64) * parts >> 32).astype(np.uint16)
