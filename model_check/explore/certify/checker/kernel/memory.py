"""Lists, allocation, and one memo table. Equality never depends on a hash alone."""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, mix, stir
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word
from ionian.model_check.explore.native.records import Items, List, T, array_of, copy_items

from .records import ROOM, Failure, Interned, Memory

ADDRESS_BITS = 29
MAX_WORDS = 1 << ADDRESS_BITS


class Kind:
    """What a key of the table refers to: a kind of value, or the result of a function."""

    LIST, LOCAL, SET, CONTEXT, PARTITIONS, SITUATION = range(1, 7)
    LOADED_SHARED, LOADED_EFFECTS, LOADED_LOCAL, LOADED_SET = range(7, 11)
    NUMBER, IMAGES, UNION, SUBSET, PARTITION, ALWAYS_LIVE, STEPS, EXITS = range(11, 19)


def fail(H: Memory, failure: Word) -> None:
    """Record the first failure."""
    if H.failure == 0:
        H.failure = failure


def zeros(scratch: List[Word], count: Word) -> List[Word]:
    """Fill a scratch list with this many zeros, and return it."""
    scratch.count = count
    for i in range(count):
        scratch[i] = 0
    return scratch


def copy(scratch: List[Word], source: Items[Word], count: Word) -> List[Word]:
    """Fill a scratch list with some words, and return it."""
    scratch.count = count
    copy_items(scratch, source, count)
    return scratch


def append(H: Memory, scratch: List[T], item: T) -> None:
    """Append to a scratch list."""
    if scratch.count == ROOM:
        fail(H, Failure.TOO_LARGE)
    else:
        scratch[scratch.count] = item
        scratch.count += 1


def sort_unique(items: List[Word]) -> None:
    """Sort a list (Shellsort), and remove its duplicates."""
    count = gap = items.count
    while gap > 1:
        gap = gap // 3 | 1
        for i in range(gap, count):
            word, j = items[i], i
            while j >= gap and items[j - gap] > word:
                items[j] = items[j - gap]
                j -= gap
            items[j] = word
    kept = min(count, 1)
    for word in items[1:]:
        if word != items[kept - 1]:
            items[kept] = word
            kept += 1
    items.count = kept


def equals(items: List[Word], other: Array[Word]) -> bool:
    """Whether a list has the words of an array."""
    return items.count == other.size and begins_with(items, other)


def begins_with(items: Items[Word], other: Array[Word]) -> bool:
    """Whether a list that is long enough begins with the words of an array."""
    difference = 0
    for i in range(other.size):
        difference |= items[i] ^ other[i]
    return difference == 0


def add_bit(bits: Items[Word], number: Word) -> None:
    """Add a number to a set of bits."""
    bits[number >> 6] |= Word(1) << (number & 63)


def has_bit(bits: Items[Word], number: Word) -> bool:
    """Whether a set of bits has a number."""
    return bits[number >> 6] >> (number & 63) & 1 != 0


def allocate(H: Memory, count: Word) -> Word:
    """Allocate zeroed words. After a failure, there is room left to finish the current box."""
    H.top += count
    if H.top > H.size // 3:
        fail(H, Failure.TOO_LARGE)
    return H.top - count


def pair(first: Word, second: Word) -> Word:
    """Two numbers below MAX_WORDS, such as addresses, in one word."""
    return first << ADDRESS_BITS | second


def slot_of(H: Memory, tagged_key: Word) -> Items[Word]:
    """The slot of the table that has a key and its result, or the empty one where they belong."""
    table, mask = H.table, H.table_size - 2
    slot = Word(mix(tagged_key)) & mask
    while table[slot] != tagged_key and table[slot] != 0:
        slot = slot + 2 & mask
    return table[slot:]


def recall(H: Memory, kind: Word, key: Word) -> Word:
    """The result for a key of up to 58 bits; 0 if there is none."""
    return slot_of(H, key << 5 | kind)[1]


def remember(H: Memory, kind: Word, key: Word, result: Word) -> Word:
    """Store a result, and return it."""
    slot = slot_of(H, key << 5 | kind)
    slot[0], slot[1] = key << 5 | kind, result
    H.table_count += 1
    old, size = H.table, H.table_size
    if 3 * H.table_count > size:
        H.table, H.table_size = Items[Word](H, allocate(H, 2 * size)), 2 * size
        for i in range(0, size, 2):
            if old[i] != 0:
                copy_items(slot_of(H, old[i]), old[i:], 2)
    return result


def hash_of(items: List[Word]) -> Word:
    """A hash of a list, with 56 bits."""
    total = items.count
    for word in items:
        # Each word is mixed by itself, so that the multiplications need not wait for each other.
        total = 33 * total ^ Word(stir(Hash(word)))
    return Word(mix(total) >> 8)


def intern(H: Memory, kind: Word, items: List[Word]) -> Interned:
    """The one value of a kind that equals a list."""
    key = hash_of(items)
    value = Interned(H, recall(H, kind, key))
    while value and not equals(value, array_of(items, items.count)):
        key += 1
        value = Interned(H, recall(H, kind, key))
    if not value:
        value = Interned(H, allocate(H, Interned.HEADER + items.count) + Interned.HEADER)
        remember(H, kind, key, copy(value, items, items.count).address)
    return value


def list_at(H: Memory, data: Array[Word], position: Word, least: Word) -> bool:
    """Whether the certificate has a list of at least this many words at a position."""
    count = data[position - 1] if position > 0 and position <= data.size else -1
    if count < least or count > ROOM or position + count > data.size:
        fail(H, Failure.MALFORMED)
    return H.failure == 0


def read(scratch: List[Word], data: Array[Word], start: Word, count: Word) -> List[Word]:
    """Fill a scratch list with some words of the certificate, and return it."""
    scratch.count = count
    copy_words(array_of(scratch, count), 0, data, start, count)
    return scratch
