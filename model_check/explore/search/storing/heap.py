"""The memory of the compiled searches over boxes and over decision diagrams.

A heap begins with a `Store`, which each search extends by its own fields. Two arenas follow. The
second is emptied for each task, and nothing else is ever freed. A table or a vector grows in the
arena in which it lies.

The certificate checker has containers of its own, so that no mistake here can deceive it.
"""

from typing import Any, Generic

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.native.compiling.pages import GrowingHeap
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import (
    Container,
    Items,
    List,
    Record,
    T,
    array_of,
    copy_items,
    inline,
)

MAX_ITEMS = 1 << 20
"""The maximum length of a scratch list."""
_ADDRESS_BITS = 33
MAX_HEAP = 1 << _ADDRESS_BITS
ODD = Word(0x5851F42D4C957F2D)
"""The multiplier of hashes."""
Words = Items[Word]


class Failure:
    """Why the loops have given up. They then return soon, and their results mean nothing."""

    NO_MEMORY, TOO_LARGE, MANY_MESSAGES, TOO_SLOW, STOPPED = range(1, 6)


def clear(items: Items[Any], count: Word) -> Items[Any]:
    """Fill some words with zeros, and return them."""
    for i in range(count):
        items[i] = 0
    return items


def as_array(items: Items[Any], count: Word) -> npt.NDArray[np.int64]:
    """For Python: some words as an array that shares their memory."""
    return np.asarray(array_of(items, count))


class Arena(Record):
    """A region of the heap. Beyond its `limit`, it has room to finish the current step."""

    start: Word
    next: Word
    limit: Word
    checked: Word
    """Up to this address, all words are committed and within the limit."""

    def reserve(self, count: Word) -> Word:
        """The address of some words, which may hold the contents of an earlier task."""
        self.next += count
        if self.next > self.checked:
            self.commit(self.next)
        return self.next - count

    def commit(self, end: Word) -> None:
        """Make the words before an address usable. Raises MemoryError if the system has none."""
        self.checked = min(Store(self).commit(min(self.checked, end), end), self.limit)
        if end > self.limit:
            Store(self).failure = Failure.NO_MEMORY

    def zeros(self, count: Word) -> Items[Any]:
        """Some new zeros."""
        new = Items[Any](self, self.reserve(count))
        return clear(new, count) if self == Store(self).per_task else new

    def allocate(self, count: Word) -> Word:
        """The address of some new zeros."""
        return self.zeros(count).address

    def new_list(self, header: Word, count: Word) -> Word:
        """The address of a new list of zeros, whose class has a `HEADER` of some words."""
        new = List[Word](self, self.allocate(header + count) + header)
        new.count = count
        return new.address


class Store(GrowingHeap):
    """The fields that all these heaps have. `key` is where the key of a table is put together."""

    failure: Word
    stamp: Word
    permanent: Arena = inline()
    per_task: Arena = inline()
    key: Items[Any] = inline(520)

    def new_stamp(self) -> Word:
        """A number that no mark has yet."""
        self.stamp += 1
        return self.stamp

    def arena_at(self, address: Word) -> Arena:
        """The arena in which the table or vector at an address grows."""
        return self.permanent if address < self.permanent.limit else self.per_task


class Scratch(List[T]):
    """A list that is reused for temporary results."""

    def append(self, item: T) -> None:
        """Add an element."""
        count = self.count
        if count == MAX_ITEMS:
            Store(self).failure = Failure.TOO_LARGE
        else:
            self[count], self.count = item, count + 1


class Vector(Record, Generic[T]):
    """Elements that grow in number, and then move. T is the class of their `start`."""

    start: T
    count: Word
    room: Word

    def extend(self, more: Word, size: Word) -> Word:
        """Append zeroed elements of some size. Returns their address."""
        vector, count = Vector[Words](self, self.address), self.count
        if count + more > self.room:
            self.room = 2 * count + more
            larger = Store(self).arena_at(self.address).zeros(self.room * size)
            copy_items(larger, vector.start, count * size)
            vector.start = larger
        self.count = count + more
        return vector.start.address + count * size


class Table(Container[T]):
    """Hash-consing: it has one copy of each list. A slot has a hash and the address of a list."""

    slots: Words
    mask: Word
    count: Word

    def intern(self, items: Items[Any], count: Word, header: Word) -> T:
        """The one list with some elements. `header` is the `HEADER` of its class."""
        return self.element_at(self.find(Words(self, items.address), count, header))

    def find(self, words: Words, count: Word, header: Word) -> Word:
        """The address of the one list with some words. A new one has a header of zeros."""
        if 2 * self.count >= self.mask:
            self.grow()
        tag = count
        for word in words[:count]:
            tag = (tag ^ tag >> 29 ^ word) * ODD
        tag = (tag ^ tag >> 32) * ODD >> 34 & (1 << 30) - 1
        slots, mask = self.slots, self.mask
        place = tag & mask
        while slots[place] != 0:
            known = List[Word](self, slots[place] & MAX_HEAP - 1)
            if slots[place] >> _ADDRESS_BITS == tag and has_contents(known, words, count):
                return known.address
            place = place + 1 & mask
        start = Words(self, Store(self).arena_at(self.address).reserve(header + count))
        new = List[Word](self, clear(start, header).address + header)
        new.count = count
        copy_items(new, words, count)
        slots[place] = tag << _ADDRESS_BITS | new.address
        self.count += 1
        return new.address

    def grow(self) -> None:
        """Double the slots."""
        mask = max(255, 2 * self.mask + 1)
        slots = Store(self).arena_at(self.address).zeros(mask + 1)
        for slot in self.slots[: self.mask + 1]:
            if slot != 0:
                place = slot >> _ADDRESS_BITS & mask
                while slots[place] != 0:
                    place = place + 1 & mask
                slots[place] = slot
        self.slots, self.mask = slots, mask


def has_contents(items: List[Word], words: Words, count: Word) -> bool:
    """Whether a list consists of these words."""
    difference = items.count ^ count
    for i in range(count):
        difference |= items[i] ^ words[i]
    return difference == 0


class Cell(Record, Generic[T]):
    """A memoized result, which is 0 or NULL at first. Its key follows, as a list."""

    value: T
    count: Word


class Memo(Table[T]):
    """A table of results. T is a `Cell`."""

    def cell(self, count: Word) -> T:
        """The cell for the first words of `Store.key`."""
        return self.element_at(self.find(Store(self).key, count, Cell.SIZE) - Cell.SIZE)

    def cell_of(self, first: Any, second: Any, third: Any) -> T:
        """The cell for three numbers or records."""
        key = Store(self).key
        key[0], key[1], key[2] = first, second, third
        return self.cell(3)
