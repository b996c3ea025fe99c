"""The memory of a search with covering: kept rows, the successors of a round, and the workers."""

from __future__ import annotations

import numpy as np

from ionian.model_check.explore.common.contract import Stopped
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.search.covering import loops
from ionian.model_check.explore.search.program.engine import Batch, Engine, padded
from ionian.model_check.explore.search.storing.table import PIECE, Hashes, Places, Words


class Kept:
    """The rows of all states, in one array. Each worker fills blocks of its own."""

    def __init__(self, fixed_words: int) -> None:
        self.fixed_words = fixed_words
        # The system provides a page only when it is written.
        self.places = Places(64 * loops.BLOCK)
        self.words: Words = self.places.hashes.view(np.int64)
        self.used = 0

    def new_block(self) -> int:
        """The offset of an empty block. No worker may run, because the array may move."""
        if self.used + loops.BLOCK > loops.HALF:
            raise Stopped("covering holds at most 34 GB of states")
        if self.used == len(self.words):
            self._grow()
        self.used += loops.BLOCK
        return self.used - loops.BLOCK

    def _grow(self) -> None:
        larger = Places(2 * self.used)
        for low in range(0, self.used, PIECE):
            high = min(low + PIECE, self.used)
            larger.hashes[low:high] = self.places.hashes[low:high]
            self.places.release(low, high)
        self.places, self.words = larger, larger.hashes.view(np.int64)

    def row(self, at: int) -> Words:
        """The row at an offset."""
        return self.words[at : at + self.fixed_words + loops.tail_of(self.words, at)]

    def retired(self, offsets: Words) -> np.typing.NDArray[np.bool_]:
        """Which of some states a later state covers."""
        return (self.words[offsets - 1] & loops.RETIRED).astype(np.bool_)


class Successors:
    """The successors of a round. Each worker writes to an equal part of the arrays."""

    def __init__(self, workers: int, rows: int = 1 << 15) -> None:
        self.rows, self.words = rows, 32 * rows
        self.cand = np.zeros(workers * self.words, np.int64)
        self.cand_at = np.zeros(workers * rows, np.int64)
        self.marks = np.zeros(workers * rows, np.uint64)
        self.meta = np.zeros(workers * rows, np.int64)
        self.spans = np.zeros(2 * workers, np.int64)
        """The first row of each worker, and the end of its rows."""

    @property
    def count(self) -> int:
        """The number of rows."""
        return int((self.spans[1::2] - self.spans[::2]).sum())

    def row(self, k: int) -> Words:
        """The row of a successor."""
        return self.cand[self.cand_at[k] : self.cand_at[k + 1]]


class Worker:
    """What one thread owns: a part of the keys with their table, buffers, and counts."""

    def __init__(self, engine: Engine, number: int, workers: int) -> None:
        self.code, self.number = engine.code, number
        self.mine = np.arange(256) % workers == number
        self.table: Hashes = Places(1 << 12).hashes
        self._progress = padded(loops.Cursor.SIZE)
        self.cursor = loops.Cursor(self._progress)
        self.cursor.spare = kernel.NONE
        self.notes = engine.notes_of_its_own()
        engine.clear(self.notes)
        self.cleared = self.notes[: kernel.REMOVED_RULES].copy()
        actions = len(engine.actions)
        self.counts, self.unused = padded(3 * actions + 2), padded(3 * actions + 2)
        self.sends, self.seen = padded(actions), padded(len(engine.program.witnesses))
        self.sent = Batch(1 << 18, 1 << 12)
        self.own = self.statuses = np.zeros(0, np.int64)

    def expand(self, parents: Words, low: int, high: int, kept: Kept, found: Successors) -> None:
        """Phase 1."""
        first, start = self.number * found.rows, self.number * found.words
        self.counts[:] = 0
        self.notes[: len(self.cleared)] = self.cleared
        self.notes[kernel.ROWS] = first
        self.notes[kernel.WORDS] = found.cand_at[first] = start
        cand, cand_at = found.cand[: start + found.words], found.cand_at[: first + found.rows]
        self.code.expand_part(
            parents, low, high, kept.words, cand, cand_at, found.marks, found.meta,
            self.notes, self.counts, self.seen,
        )  # fmt: skip
        found.spans[2 * self.number : 2 * self.number + 2] = first, self.notes[kernel.ROWS]

    def collect(self, found: Successors) -> None:
        """Prepare phase 2: list the own successors, and make room for them in the table."""
        own = np.empty(found.count + 1, np.int64)
        count = self.code.collect_own(found.marks, found.spans, self.mine, own)
        self.own, self.statuses = own[:count], np.empty(count, np.int64)
        self.cursor.owned, self.cursor.decided = count, 0
        self.notes[kernel.ROWS] = self.notes[kernel.WORDS] = 0
        self.notes[loops.SENDING] = 1
        if size := self.larger_table(count):
            old, self.table = self.table, Places(size).hashes
            self.cursor.taken = self.code.rehash(old, self.table)

    def larger_table(self, more: int) -> int:
        """The size of a new table, if the current one is too small for more states; else 0."""
        needed = 3 * int(self.cursor.taken) + 2 * more
        return 1 << needed.bit_length() if needed >= len(self.table) else 0

    def admit(self, parents: Words, kept: Kept, found: Successors) -> None:
        """Phase 2, as far as this worker's blocks have room."""
        sent = self.sent
        self.code.admit(
            parents, self.own, self.statuses, self._progress, kept.words, self.table,
            found.cand, found.cand_at, found.marks, found.meta,
            sent.cand, sent.cand_at, sent.cand_tail, sent.cand_meta,
            self.notes, self.unused, self.sends, self.seen,
        )  # fmt: skip

    @property
    def needs_room(self) -> bool:
        """Whether phase 2 has stopped at the end of the blocks."""
        unfinished = self.cursor.decided < self.cursor.owned
        return bool(unfinished and not self.notes[kernel.UNDEFINED])
