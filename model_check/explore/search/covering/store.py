"""The memory of a search with covering: kept rows, the successors of a round, and the workers."""

import numpy as np

from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import Stopped
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.native.records import List
from ionian.model_check.explore.search.covering import loops
from ionian.model_check.explore.search.program.arena import Arena
from ionian.model_check.explore.search.program.engine import Engine
from ionian.model_check.explore.search.program.workspace import Rows
from ionian.model_check.explore.search.storing.table import PIECE, Hashes, Places

_ROW_WORDS = 32
"""The words that the buffer of a round has for each successor."""
_SENT_WORDS, _SENT_ROWS = 1 << 18, 1 << 12
"""The room for the steps of one action during saturation."""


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

    def shapes(self, offsets: Words) -> Words:
        """`KeptRow.shape` of some states."""
        return self.words[offsets + loops.KeptRow.LAYOUT["shape"].offset]

    def retired(self, offsets: Words) -> np.typing.NDArray[np.bool_]:
        """Which of some states a later state covers."""
        return (self.shapes(offsets) & loops.RETIRED).astype(np.bool_)


class Successors:
    """The successors of a round. Each worker writes to an equal part of the buffer."""

    def __init__(self, arena: Arena, workers: list[Worker], part_rows: int = 1 << 15) -> None:
        self.arena, self.buffer = arena, arena.new(Rows)
        self._workers = arena.new(List[loops.Coverer], len(workers))
        self._workers.count = len(workers)
        for number, worker in enumerate(workers):
            self._workers[number] = worker.record
            worker.record.workers, worker.record.successors = self._workers, self.buffer
        self._kept_words = arena.size
        self.resize(part_rows)

    def resize(self, part_rows: int) -> None:
        """Make the buffer empty, with room for some rows of each worker."""
        arena, buffer, rows = self.arena, self.buffer, self._workers.count * part_rows
        self.part_rows = part_rows
        sent = self._workers.count * 2 * _SENT_WORDS
        arena.move(self._kept_words, (_ROW_WORDS + 3) * rows + sent)
        arena.give_room(buffer, _ROW_WORDS * rows, rows)
        for number, worker in enumerate(self._workers):
            arena.give_room(worker.steps, _SENT_WORDS, _SENT_ROWS)
            part = worker.part
            part.words, part.starts = buffer.words, buffer.starts
            part.hashes, part.origins = buffer.hashes, buffer.origins
            part.row_room = (number + 1) * part_rows
            part.word_room = _ROW_WORDS * part.row_room
            worker.first_row = worker.end_row = number * part_rows

    @property
    def count(self) -> int:
        """The number of rows."""
        return sum(worker.end_row - worker.first_row for worker in self._workers)


class Worker:
    """What one thread owns: a part of the keys with their table, and a `Coverer`."""

    def __init__(self, engine: Engine, arena: Arena, number: int) -> None:
        self.code, self.arena, self.number = engine.code, arena, number
        self.mine = np.arange(256) % engine.options.workers == number
        self.table: Hashes = Places(1 << 12).hashes
        self.record = engine.new_worker(arena, loops.Coverer)
        self.record.sends = arena.new_list(len(engine.actions))
        self.notes, self.cursor = self.record.notes, self.record.cursor
        self.cursor.spare = kernel.NONE
        self.own = self.statuses = np.zeros(0, np.int64)

    def expand(self, parents: Words, low: int, high: int, kept: Kept) -> None:
        """Phase 1."""
        record, notes = self.record, self.notes
        record.clear()
        self.arena.view(record.evaluated)[:] = 0
        notes.rows, notes.is_sending = record.first_row, 0
        notes.words = record.part.starts[notes.rows] = _ROW_WORDS * notes.rows
        self.code.expand_part(self.arena.words, record.address, parents, low, high, kept.words)
        record.end_row = notes.rows

    def collect(self, successors: int) -> None:
        """Prepare phase 2: list the own successors, and make room for them in the table."""
        own = np.empty(successors + 1, np.int64)
        count = self.code.collect_own(self.arena.words, self.record.address, self.mine, own)
        self.own, self.statuses = own[:count], np.empty(count, np.int64)
        self.cursor.decided = self.notes.rows = self.notes.words = 0
        self.notes.is_sending = 1
        if size := self.larger_table(count):
            old, self.table = self.table, Places(size).hashes
            self.cursor.taken = self.code.rehash(old, self.table)

    def larger_table(self, more: int) -> int:
        """The size of a new table, if the current one is too small for more states; else 0."""
        needed = 3 * self.cursor.taken + 2 * more
        return 1 << needed.bit_length() if needed >= len(self.table) else 0

    def admit(self, parents: Words, kept: Kept) -> None:
        """Phase 2, as far as this worker's blocks have room."""
        heap, address = self.arena.words, self.record.address
        self.code.admit(heap, address, parents, self.own, self.statuses, kept.words, self.table)

    @property
    def needs_room(self) -> bool:
        """Whether phase 2 has stopped at the end of the blocks."""
        return self.cursor.decided < len(self.own) and not self.notes.undefined
