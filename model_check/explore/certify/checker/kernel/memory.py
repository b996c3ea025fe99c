"""Allocation, lists, sets of bits and hash tables. Equality never depends on a hash alone."""

from collections.abc import Iterator
from typing import Any, Generic, Self

from ionian.model_check.explore.native.compiling.pages import GrowingHeap
from ionian.model_check.explore.native.compiling.runtime import mix, numbers_in, stir
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word
from ionian.model_check.explore.native.records import (
    Container,
    Items,
    List,
    Packed,
    Record,
    T,
    array_of,
    copy_items,
    inline,
)

ADDRESS_BITS = 29
MAX_WORDS = 1 << ADDRESS_BITS
ROOM = 1 << 20
"""The maximum number of words of a scratch list."""


class Failure:
    """Why a certificate is not accepted. `../checking.py` has a sentence for each."""

    TOO_LARGE, MALFORMED, NOT_CONTAINED, STATE, STEP, UNDEFINED, MESSAGE, EFFECTS = range(1, 9)


class Allocator(GrowingHeap):
    """The start of the heap. Its first words stay 0, so a table without slots reads as empty."""

    top: Word
    checked: Word
    """Up to this address, all words are committed, and the heap is not too full."""
    failure: Word

    def fail(self, failure: Word) -> None:
        """Record the first failure."""
        if self.failure == 0:
            self.failure = failure

    def allocate(self, count: Word) -> Word:
        """The address of new zeros. After a failure, there is room to finish the current box."""
        self.top += count
        if self.top > self.checked:
            self.grow()
        return self.top - count

    def grow(self) -> None:
        """Commit the words up to `top`. Raises MemoryError if the system has none."""
        self.checked = min(self.commit(self.checked, self.top), self.size // 3)
        if self.top > self.size // 3:
            self.fail(Failure.TOO_LARGE)

    def new_list(self, header: Word, count: Word) -> Word:
        """The address of a new list of zeros, whose class has a `HEADER` of some words."""
        new = List[Word](self, self.allocate(header + count) + header)
        new.count = count
        return new.address


class Scratch(List[T]):
    """A list that is reused for temporary results."""

    def zeros(self, count: Word) -> Self:
        """Replace the contents by zeros."""
        self.count = count
        for i in range(count):
            Items[Word](self, self.address)[i] = 0
        return self

    def assign(self, source: Items[T], count: Word) -> Self:
        """Replace the contents by the first elements of another list."""
        self.count = count
        copy_items(self, source, count)
        return self

    def append(self, item: T) -> None:
        """Add an element."""
        if self.count == ROOM:
            Allocator(self).fail(Failure.TOO_LARGE)
        else:
            self[self.count] = item
            self.count += 1

    def sort_unique(self) -> None:
        """Sort the elements as numbers (Shellsort), and remove duplicates."""
        items, gap = List[Word](self, self.address), self.count
        while gap > 1:
            gap = gap // 3 | 1
            for i in range(gap, items.count):
                word, j = items[i], i
                while j >= gap and items[j - gap] > word:
                    items[j] = items[j - gap]
                    j -= gap
                items[j] = word
        kept = min(items.count, 1)
        for word in items[1:]:
            if word != items[kept - 1]:
                items[kept] = word
                kept += 1
        items.count = kept


class Bits(Scratch[Word]):
    """A set of numbers, with one bit for each."""

    def intersects(self, other: Bits) -> bool:
        """Whether another set, with at least as many words, has one of the members."""
        common = 0
        for j in range(self.count):
            common |= self[j] & other[j]
        return common != 0

    def members(self) -> Iterator[Word]:
        """The numbers, in ascending order."""
        for j in range(self.count):
            for number in numbers_in(self[j], j):
                yield number


def add_bit(bits: Items[Word], number: Word) -> None:
    """Set one bit of some words."""
    bits[number >> 6] |= Word(1) << (number & 63)


def has_bit(bits: Items[Word], number: Word) -> bool:
    """Whether one bit of some words is set."""
    return bits[number >> 6] >> (number & 63) & 1 != 0


def equals(items: List[Word], other: Array[Word]) -> bool:
    """Whether a list has the words of an array."""
    return items.count == other.size and begins_with(items, other)


def begins_with(items: Items[Word], other: Array[Word]) -> bool:
    """Whether a list that is long enough begins with the words of an array."""
    difference = 0
    for i in range(other.size):
        difference |= items[i] ^ other[i]
    return difference == 0


def hash_of(items: List[Word]) -> Word:
    """A hash of a list, with 56 bits."""
    total = items.count
    for word in items:
        # Each word is mixed by itself, so that the multiplications need not wait for each other.
        total = 33 * total ^ Word(stir(Hash(word)))
    return Word(mix(total) >> 8)


def pair(first: Any, second: Any) -> Word:
    """Two records, or numbers below MAX_WORDS, as one key."""
    return int(first) << ADDRESS_BITS | int(second)


class Slot(Record, Generic[T]):
    """A place in a table. It is free while its key is 0."""

    key: Word
    value: T


class Table(Record, Generic[T]):
    """A hash table with linear probing. No key is 0."""

    slots: Packed[Slot[T]]
    mask: Word
    count: Word

    def slot_of(self, key: Word) -> Slot[T]:
        """The slot that has a key, or the free one where it belongs."""
        slots, i = self.slots, Word(mix(key)) & self.mask
        while slots[i].key != key and slots[i].key != 0:
            i = i + 1 & self.mask
        return slots[i]

    def get(self, key: Word) -> T:
        """The value of a key; 0 or NULL if it has none."""
        return self.slot_of(key).value

    def put(self, key: Word, value: T) -> T:
        """Store a value, and return it."""
        self.count += 1
        old, size = self.slots, self.mask + 1
        if 3 * self.count > 2 * size:
            self.mask = 2 * size - 1 | 63
            address = Allocator(self).allocate(Slot.SIZE * (self.mask + 1))
            self.slots = Packed[Slot[T]](self, address)
            for entry in old[:size]:
                if entry.key != 0:
                    slot = self.slot_of(entry.key)
                    slot.key, slot.value = entry.key, entry.value
        slot = self.slot_of(key)
        slot.key, slot.value = key, value
        return value


class Values(Container[T]):
    """Lists of class T, with one copy of each. `header` is the `HEADER` of that class."""

    header: Word
    by_hash: Table[List[Word]] = inline()

    def intern(self, items: List[Any]) -> T:
        """The one value that has the elements of a list. A new one has zeros in its fields."""
        words = List[Word](self, items.address)
        key = hash_of(words) + 1  # no key may be 0
        value = self.by_hash.get(key)
        while value and not equals(value, array_of(words, words.count)):
            key += 1  # another list has the same hash
            value = self.by_hash.get(key)
        if not value:
            value = List[Word](self, Allocator(self).new_list(self.header, words.count))
            copy_items(self.by_hash.put(key, value), words, words.count)
        return self.element_at(value.address)
