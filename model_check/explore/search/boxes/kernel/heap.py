"""Allocation, lists, bit sets, and hash-consing tables."""

from __future__ import annotations

from typing import Any

from ionian.model_check.explore.native.compiling.runtime import mix
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Items, List, T, copy_items

from .records import MAX_ITEMS, Arena, Bits, Box, Entry, Failure, Memory, Table, V, Vector, Words

_ADDRESS_BITS = 33
MAX_HEAP = 1 << _ADDRESS_BITS
_ODD = Word(0x5851F42D4C957F2D)


def allocate(H: Memory, arena: Arena, count: Word) -> Word:
    """Allocate zeroed words. Beyond its limit, an arena has room to finish the current step."""
    at = arena.next
    arena.next = at + count
    if at + count > arena.limit:
        H.failure = Failure.NO_MEMORY
    if arena == H.per_task:
        clear(H.words[at:], count)
    return at


def clear(items: Items[Any], count: Word) -> None:
    """Fill some words with zeros."""
    for i in range(count):
        items[i] = 0


def new_list(H: Memory, arena: Arena, count: Word) -> List[Word]:
    """A list of zeros."""
    new = List[Word](H, allocate(H, arena, count + 1) + 1)
    new.count = count
    return new


def push(H: Memory, items: List[T], value: T) -> None:
    """Append to a scratch list."""
    count = items.count
    if count == MAX_ITEMS:
        H.failure = Failure.TOO_LARGE
        return
    items[count] = value
    items.count = count + 1


def extend(H: Memory, arena: Arena, vector: Vector[Any], more: Word, size: Word) -> Word:
    """Append zeroed elements of some size to a vector. Returns their address."""
    count = vector.count
    if count + more > vector.room:
        vector.room = 2 * count + more
        larger = allocate(H, arena, vector.room * size)
        copy_items(H.words[larger:], H.words[vector.start.address :], count * size)
        vector.start = larger
    vector.count = count + more
    return Word(vector.start.address) + count * size


def copy_box(H: Memory, target: Box, source: Box, count: Word) -> None:
    """Copy the first words of a box."""
    copy_items(H.words[target.address :], H.words[source.address :], count)


def is_too_much(H: Memory, work: Word) -> bool:
    """Give up before a loop that would take seconds, since nothing can interrupt it."""
    if work > 1 << 30:
        H.failure = Failure.TOO_LARGE
    return H.failure != 0


def sort_by_hash(H: Memory, items: List[V]) -> None:
    """Put a short list of values into the order that is the same in every heap."""
    if is_too_much(H, items.count * items.count):
        return
    for i in range(1, items.count):
        item, at = items[i], i
        while at > 0 and items[at - 1].hash > item.hash:
            items[at] = items[at - 1]
            at -= 1
        items[at] = item


def new_stamp(H: Memory) -> Word:
    """A number that no mark has yet."""
    H.stamp += 1
    return H.stamp


def add_bit(bits: Bits, number: Word) -> None:
    """Add to a set of bits."""
    bits[number >> 6] |= Word(1) << (number & 63)


def has_bit(bits: Bits, number: Word) -> Word:
    """Whether a set of bits has a number."""
    return bits[number >> 6] >> (number & 63) & 1


def hashed(before: Word, word: Word) -> Word:
    """The hash of a sequence with one more word. It is never 0."""
    return Word(mix(before * _ODD + word)) | 1


def intern(H: Memory, table: Table, words: Words, count: Word, header: Word) -> Word:
    """The address of the one list of a table with these words. A new one has a header of zeros."""
    if 2 * table.count >= table.mask:
        grow_table(H, table)
    tag = count
    for word in words[:count]:
        tag = (tag ^ tag >> 29 ^ word) * _ODD
    tag = (tag ^ tag >> 32) * _ODD >> 34 & (1 << 30) - 1
    slots, mask = table.slots, table.mask
    place = tag & mask
    while slots[place] != 0:
        found = List[Word](H, slots[place] & MAX_HEAP - 1)
        if slots[place] >> _ADDRESS_BITS == tag and has_contents(found, words, count):
            return found.address
        place = place + 1 & mask
    found = List[Word](H, allocate(H, arena_of(H, table), header + count) + header)
    found.count = count
    copy_items(found, words, count)
    slots[place] = tag << _ADDRESS_BITS | found.address
    table.count += 1
    return found.address


def has_contents(items: List[Word], words: Words, count: Word) -> bool:
    """Whether a list consists of these words."""
    difference = items.count ^ count
    for i in range(count):
        difference |= items[i] ^ words[i]
    return difference == 0


def arena_of(H: Memory, table: Table) -> Arena:
    """The arena that holds the records of a table."""
    return H.permanent if table.address < H.task.address else H.per_task


def grow_table(H: Memory, table: Table) -> None:
    """Double the slots of a table."""
    mask = max(255, 2 * table.mask + 1)
    slots = Words(H, allocate(H, arena_of(H, table), mask + 1))
    for slot in table.slots[: table.mask + 1]:
        if slot != 0:
            place = slot >> _ADDRESS_BITS & mask
            while slots[place] != 0:
                place = place + 1 & mask
            slots[place] = slot
    table.slots, table.mask = slots, mask


def put_key(H: Memory, start: Word, values: Items[Any], count: Word) -> None:
    """Write some numbers or records into `H.key`."""
    copy_items(H.key[start:], values, count)


def memo(H: Memory, table: Table, count: Word) -> Word:
    """The address of the `Cell` for the first words of `H.key`. Its value is initially 0."""
    return intern(H, table, H.key, count, Entry.HEADER) - Entry.HEADER


def memo_of(H: Memory, table: Table, first: Word, second: Word, third: Word) -> Word:
    """The address of the `Cell` for a key of three words."""
    H.key[0], H.key[1], H.key[2] = first, second, third
    return memo(H, table, 3)
