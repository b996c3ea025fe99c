"""Allocation, lists, bit sets, and hash-consing tables."""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, mix
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_ITEMS,
    Arena,
    At,
    Cell,
    Failure,
    Item,
    Short,
    Table,
    Vector,
)

_ADDRESS_BITS = 33
MOST_HEAP = 1 << _ADDRESS_BITS
_ODD = Word(0x5851F42D4C957F2D)


def allocate(H: Array[Word], arena: Word, count: Word) -> Word:
    """Allocate zeroed words. Beyond its limit, an arena has room to finish the current step."""
    at = H[arena + Arena.NEXT]
    H[arena + Arena.NEXT] = at + count
    if at + count > H[arena + Arena.LIMIT]:
        H[At.FAILURE] = Failure.NO_MEMORY
    if arena == Arena.PER_TASK:
        clear(H, at, count)
    return at


def clear(H: Array[Word], at: Word, count: Word) -> None:
    """Fill some words with zeros."""
    for i in range(at, at + count):
        H[i] = 0


def new_list(H: Array[Word], arena: Word, count: Word) -> Word:
    """A list of zeros."""
    at = allocate(H, arena, count + 1) + 1
    H[at + Item.COUNT] = count
    return at


def end_of(H: Array[Word], items: Word) -> Word:
    """The address after the contents of a list or a record."""
    return items + H[items + Item.COUNT]


def push(H: Array[Word], items: Word, value: Word) -> None:
    """Append to a list of `Long`."""
    count = H[items + Item.COUNT]
    if count == MOST_ITEMS:
        H[At.FAILURE] = Failure.TOO_LARGE
        return
    H[items + count] = value
    H[items + Item.COUNT] = count + 1


def extend(H: Array[Word], arena: Word, vector: Word, more: Word) -> Word:
    """Append zeros to a vector. Returns their address."""
    count = H[vector + Vector.COUNT]
    if count + more > H[vector + Vector.ROOM]:
        H[vector + Vector.ROOM] = 2 * count + more
        larger = allocate(H, arena, 2 * count + more)
        copy_words(H, larger, H, H[vector + Vector.START], count)
        H[vector + Vector.START] = larger
    H[vector + Vector.COUNT] = count + more
    return H[vector + Vector.START] + count


def is_too_much(H: Array[Word], work: Word) -> bool:
    """Give up before a loop that would take seconds, since nothing can interrupt it."""
    if work > 1 << 30:
        H[At.FAILURE] = Failure.TOO_LARGE
    return H[At.FAILURE] != 0


def sort_by_hash(H: Array[Word], items: Word) -> None:
    """Put a short list of values into the order that is the same in every heap."""
    if is_too_much(H, H[items + Item.COUNT] * H[items + Item.COUNT]):
        return
    for i in range(items + 1, end_of(H, items)):
        item, at = H[i], i
        while at > items and H[H[at - 1] + Item.HASH] > H[item + Item.HASH]:
            H[at] = H[at - 1]
            at -= 1
        H[at] = item


def new_stamp(H: Array[Word]) -> Word:
    """A number that no mark has yet."""
    H[At.STAMP] += 1
    return H[At.STAMP]


def add_bit(H: Array[Word], bits: Word, number: Word) -> None:
    """Add to a set of bits."""
    H[bits + (number >> 6)] |= Word(1) << (number & 63)


def has_bit(H: Array[Word], bits: Word, number: Word) -> Word:
    """Whether a set of bits has a number."""
    return H[bits + (number >> 6)] >> (number & 63) & 1


def hashed(before: Word, word: Word) -> Word:
    """The hash of a sequence with one more word. It is never 0."""
    return Word(mix(before * _ODD + word)) | 1


def intern(H: Array[Word], table: Word, at: Word, count: Word, fields: Word) -> Word:
    """The unique record of a table with these contents. The fields of a new one are zeros."""
    if 2 * H[table + Table.COUNT] >= H[table + Table.MASK]:
        grow_table(H, table)
    tag = count
    for i in range(at, at + count):
        tag = (tag ^ tag >> 29 ^ H[i]) * _ODD
    tag = (tag ^ tag >> 32) * _ODD >> 34 & (1 << 30) - 1
    slots, mask = H[table + Table.SLOTS], H[table + Table.MASK]
    place = tag & mask
    while H[slots + place] != 0:
        record = H[slots + place] & MOST_HEAP - 1
        if H[slots + place] >> _ADDRESS_BITS == tag and has_contents(H, record, at, count):
            return record
        place = place + 1 & mask
    record = allocate(H, arena_of(table), fields + count) + fields
    H[record + Item.COUNT] = count
    copy_words(H, record, H, at, count)
    H[slots + place] = tag << _ADDRESS_BITS | record
    H[table + Table.COUNT] += 1
    return record


def has_contents(H: Array[Word], record: Word, at: Word, count: Word) -> bool:
    """Whether a record consists of these words."""
    difference = H[record + Item.COUNT] ^ count
    for i in range(count):
        difference |= H[record + i] ^ H[at + i]
    return difference == 0


def arena_of(table: Word) -> Word:
    """The arena that holds the records of a table."""
    return Arena.PERMANENT if table < Table.PER_TASK else Arena.PER_TASK


def grow_table(H: Array[Word], table: Word) -> None:
    """Double the slots of a table."""
    old, old_mask = H[table + Table.SLOTS], H[table + Table.MASK]
    mask = max(255, 2 * old_mask + 1)
    slots = allocate(H, arena_of(table), mask + 1)
    for i in range(old, old + old_mask + 1):
        if H[i] != 0:
            place = H[i] >> _ADDRESS_BITS & mask
            while H[slots + place] != 0:
                place = place + 1 & mask
            H[slots + place] = H[i]
    H[table + Table.SLOTS], H[table + Table.MASK] = slots, mask


def memo(H: Array[Word], table: Word, count: Word) -> Word:
    """The address of the memoized result for `Short.KEY`. It is initially 0."""
    return intern(H, table, Short.KEY, count, Cell.FIELDS) + Cell.VALUE


def memo_of(H: Array[Word], table: Word, first: Word, second: Word, third: Word) -> Word:
    """The address of the memoized result for a key of three words."""
    H[Short.KEY], H[Short.KEY + 1], H[Short.KEY + 2] = first, second, third
    return memo(H, table, 3)
