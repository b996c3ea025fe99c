"""The memory of a task: a unique table, an operation cache, and a stack.

Nothing is freed before the task ends. After a failure, results are meaningless but in bounds, and
every loop ends soon.
"""

from __future__ import annotations

from typing import Any

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, Items, copy_items

from .records import ADDRESS_BITS, Diagram, Failure, Interned, Memory, Table, Words

UNKNOWN = Diagram(-1)
_ODD = Word(0x5851F42D4C957F2D)
_FIRST_SLOTS = 1024


def allocate(H: Memory, count: Word) -> Word:
    """The address of new words. Beyond its limit, the heap has room to end the current step."""
    at = H.next
    H.next = at + count
    if at + count > H.limit:
        H.failure = Failure.NO_MEMORY
    return at


def has_room(H: Memory, count: Word) -> bool:
    """Whether the task can continue, with room for a large array."""
    if H.next + count > H.limit:
        H.failure = Failure.NO_MEMORY
    return H.failure == 0


def cleared(items: Items[Any], count: Word) -> Items[Any]:
    """Fill some words with zeros, and return them."""
    for i in range(count):
        items[i] = 0
    return items


def new_zeros(H: Memory, count: Word) -> Items[Any]:
    """Allocate zeroed words."""
    return cleared(H.words[allocate(H, count) :], count)


def borrow(H: Memory, count: Word) -> Items[Any]:
    """Allocate words on the stack. To free them, store them in `H.top`."""
    borrowed = H.top
    H.top = borrowed[count:]
    return borrowed


def spend(H: Memory, work: Word) -> None:
    """Count work. It is not timed, so the same task always gives up at the same point."""
    H.work += work
    if H.work > H.max_work:
        H.failure = Failure.TOO_SLOW


def new_stamp(H: Memory) -> Word:
    """A number that no mark of this task has yet."""
    H.stamp += 1
    return H.stamp


def grow(H: Memory, table: Table) -> None:
    """Give a table its first slots, or four times as many."""
    old, count = table.slots, table.mask + 1
    slots = 4 * count if old else _FIRST_SLOTS
    if old and not has_room(H, 2 * slots):
        return
    table.slots, table.mask = new_zeros(H, 2 * slots), slots - 1
    for i in range(count if old else 0):
        if old[2 * i] != 0:
            slot = slot_of(table, old[2 * i])
            slot[0], slot[1] = old[2 * i], old[2 * i + 1]


def slot_of(table: Table, key: Word) -> Words:
    """The slot with a key, or the empty one where it belongs."""
    slots, mask = table.slots, table.mask
    place = (key ^ key >> 31) * _ODD >> 34 & mask
    while slots[2 * place] != key and slots[2 * place] != 0:
        place = place + 1 & mask
    return slots[2 * place :]


def put(H: Memory, table: Table, key: Word, value: Word) -> Word:
    """Enter a key. Returns the value."""
    if 2 * table.count > table.mask:
        grow(H, table)
    if H.failure == 0:
        slot = slot_of(table, key)
        slot[0], slot[1] = key, value
        table.count += 1
    return value


def key_of(operation: Word, x: Word, y: Word) -> Word:
    """The key of an operation on two addresses."""
    return (operation << ADDRESS_BITS | x) << ADDRESS_BITS | y


def recall(H: Memory, key: Word) -> Diagram:
    """A cached result, or `UNKNOWN`. A few operations keep other numbers here."""
    slot = slot_of(H.memos, key)
    return Diagram(slot[1]) if slot[0] != 0 else UNKNOWN


def remember(H: Memory, key: Word, result: Word) -> Diagram:
    """Keep a result, and return it."""
    return Diagram(put(H, H.memos, key, result))


def forget(H: Memory) -> None:
    """Drop all cached results."""
    H.memos.slots, H.memos.count = NULL, 0
    grow(H, H.memos)


def intern(H: Memory, kind: Word, words: Words, count: Word) -> Word:
    """The address of the one record of a kind with these contents. A new one has zeroed notes."""
    key = count
    for word in words[:count]:
        key = (key ^ key >> 29 ^ word) * _ODD
    key = key << 3 | kind << 1 | 1
    slot = slot_of(H.records, key)
    while slot[0] != 0:
        found = Interned(H, slot[1])
        if found.count == count and are_equal(found.contents, words, count):
            return found.address
        key += 8  # other contents have the same hash
        slot = slot_of(H.records, key)
    found = Interned(H, allocate(H, Interned.SIZE + count))
    found.notes[0], found.notes[1], found.count = 0, 0, count
    copy_items(found.contents, words, count)
    return put(H, H.records, key, found.address)


def are_equal(one: Words, other: Words, count: Word) -> bool:
    """Whether two arrays have the same words."""
    difference = 0
    for i in range(count):
        difference |= one[i] ^ other[i]
    return difference == 0


def classify(H: Memory, keys: Items[Any], count: Word, distinct: Items[Any]) -> Word:
    """Replace keys by numbers, in the order in which they first occur. Returns how many differ.

    The key of each number goes to `distinct`.
    """
    spend(H, count + 16)
    mask = 15
    while mask < 2 * count:
        mask = 2 * mask + 1
    # A slot below `base` is from an earlier call, so the table is never cleared.
    base, found = H.classified + 1, 0
    for i in range(count):
        key = keys[i]
        place = key * _ODD >> 44 & mask
        number = H.classes[place] - base
        while number >= 0 and distinct[number] != key:
            place = place + 1 & mask
            number = H.classes[place] - base
        if number < 0:
            number, found = found, found + 1
            H.classes[place], distinct[number] = base + number, key
        keys[i] = number
    H.classified += found
    return found
