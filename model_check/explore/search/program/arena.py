"""Allocates the records of compiled loops from Python."""

import itertools
from typing import Any

import numpy as np

from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Heap, Items, List, Record

from .workspace import Rows

_GAP = 16
"""The words before each record, so that two workers share no cache line."""
_SPARE = 1 << 12
"""The words that the heap has beyond a request, for gaps and small records."""


class Arena:
    """A heap whose records are never freed one by one. Compiled code gets its `words`.

    The heap moves when it grows, so no compiled code may run then. Records stay valid, because they
    read through this object. The result of `view` does not.
    """

    def __init__(self, room: int = 0) -> None:
        # The system provides a page only when it is written, so room costs nothing.
        self.words: Words = np.zeros(room + _SPARE, np.int64)
        self.size = 0

    def __getitem__(self, address: int, /) -> int:
        return self.words.item(address)

    def __setitem__(self, address: int, value: int, /) -> None:
        self.words[address] = value

    def new[R: Record](self, kind: type[R], words: int = 0) -> R:
        """A record of zeros, with room for some words of elements."""
        address = self.size + _GAP + kind.HEADER
        end = address + kind.SIZE + words
        if end + _GAP > len(self.words):
            self.move(self.size, end)
        self.size = end
        return kind(Heap(self), address)

    def new_list(self, count: int) -> List[Word]:
        """A list of zeros."""
        items = self.new(List[Word], count)
        items.count = count
        return items

    def doubled(self, old: List[Word]) -> List[Word]:
        """A copy of a list, followed by as many zeros."""
        new = self.new_list(2 * old.count)
        self.view(new, old.count)[:] = self.view(old)
        return new

    def give_room(self, rows: Rows, word_room: int, row_room: int) -> None:
        """Give a buffer new, empty lists."""
        rows.word_room, rows.row_room = word_room, row_room
        rows.words = self.new(Items[Word], word_room)
        rows.starts, rows.hashes, rows.origins = (self.new(Items[Word], row_room) for _ in range(3))

    def move(self, kept: int, room: int) -> None:
        """Free all but the first words, and make room for more."""
        words = np.zeros(kept + room + _SPARE, np.int64)
        words[:kept] = self.words[:kept]
        self.words, self.size = words, kept

    def view(self, items: Items[Any], count: int | None = None) -> Words:
        """The first words of some items, or all words of a list, as an array in the same memory."""
        if count is None:
            assert isinstance(items, List)
            count = items.count
        return self.words[items.address : items.address + count]

    def rows(self, rows: Rows, count: int) -> list[Words]:
        """Copies of the first rows of a buffer."""
        starts = self.view(rows.starts, count + 1).tolist()
        words = self.view(rows.words, starts[-1]).copy()
        return [words[start:end] for start, end in itertools.pairwise(starts)]

    def fill(self, rows: Rows, words: Words, starts: Words) -> None:
        """Put some states into a buffer that has room for them."""
        self.view(rows.words, len(words))[:] = words
        self.view(rows.starts, len(starts))[:] = starts
