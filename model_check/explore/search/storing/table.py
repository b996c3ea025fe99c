"""The hash table of fingerprints, in memory-mapped pages."""

import mmap
import sys
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common.memory import committed

type Hashes = npt.NDArray[np.unsignedinteger[Any]]

FIRST_SHARD = 1 << 14
SMALL_TABLE = 1 << 22
PIECE = 1 << 20
"""During a resize, the old table's memory is released each time that this many slots
have moved.
"""


class Places:
    """The slots of a table, in memory-mapped pages.

    The pages can be released piece by piece.
    """

    def __init__(self, count: int, wide: bool = False) -> None:
        self.width = 12 if wide else 8
        self.pages = _pages(self.width * count)
        self.hashes: Hashes = np.frombuffer(self.pages, np.uint32 if wide else np.uint64)

    def release(self, low: int, high: int) -> None:
        """Release the whole pages among the slots low..high-1.

        Their fingerprints are lost.
        """
        if sys.platform != "win32":
            start, end = (
                -(-self.width * low // mmap.PAGESIZE) * mmap.PAGESIZE,
                self.width * high // mmap.PAGESIZE * mmap.PAGESIZE,
            )
            if start < end:
                self.pages.madvise(mmap.MADV_DONTNEED, start, end - start)


class Table:
    """The visited set: fingerprints in shards, one for each worker.

    With the links of a trace, a state takes at most 16 bytes.
    """

    def __init__(self, shards: int, code: Any, wide: bool = False) -> None:
        self.code, self.wide = code, wide
        self.shards, self.shard_size, self.count = shards, FIRST_SHARD, 0
        self.places = Places(self.shard_size * shards, wide)

    @property
    def hashes(self) -> Hashes:
        """The fingerprints of all shards, with 0 in empty slots."""
        return self.places.hashes

    @property
    def arguments(self) -> tuple[Hashes, int, int]:
        """The table as compiled code takes it."""
        return self.hashes, self.shards, self.shard_size

    def room_for(
        self, more: int, run: Callable[[Callable[[int], None]], None] | None = None
    ) -> None:
        """Grow all shards together until `more` fingerprints certainly fit.

        `run` moves the shards in parallel.
        """
        old_size, size = self.shard_size, self._size_for(more)
        if size == old_size:
            return
        old, self.places, self.shard_size = self.places, Places(size * self.shards, self.wide), size

        def move(shard: int) -> None:
            for low in range(shard * old_size, (shard + 1) * old_size, PIECE):
                high = min(low + PIECE, (shard + 1) * old_size)
                self.code.move_fingerprints(old.hashes, low, high, self.hashes, shard, size)
                old.release(low, high)

        if run:
            run(move)
        else:
            for shard in range(self.shards):
                move(shard)

    def growth_for(self, more: int) -> int:
        """The bytes that `room_for` adds.

        The old slots are released while the new ones fill.
        """
        return self.places.width * self.shards * (self._size_for(more) - self.shard_size)

    def _size_for(self, more: int) -> int:
        """The size of a shard at which `more` fingerprints certainly fit."""
        size = self.shard_size
        while self.count + more > self._limit(size):
            size = size * 2 if size * self.shards < SMALL_TABLE else int(size * 1.25)
        return size

    @property
    def limit(self) -> int:
        """The maximum number of fingerprints at the current size."""
        return int(self._limit(self.shard_size))

    def _limit(self, shard_size: int) -> float:
        """The maximum number of fingerprints at a size.

        A small table is at most half full, for speed; a large one as full as probing allows.
        """
        total = shard_size * self.shards
        return total * (0.5 if total <= SMALL_TABLE else 0.84)


def _pages(size: int) -> mmap.mmap:
    """Zeroed memory. Huge pages speed up the search's random accesses."""
    pages = committed(size)
    if sys.platform == "linux":
        with suppress(OSError):  # a kernel without large pages
            pages.madvise(mmap.MADV_HUGEPAGE)
    return pages
