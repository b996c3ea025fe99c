"""The memory of a task: a unique table, an operation cache, and a stack.

Nothing is freed before the task ends. After a failure, results are meaningless but in bounds, and
every loop ends soon.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.decision_diagrams.kernel.records import (
    ADDRESS_BITS,
    Area,
    At,
    Failure,
    Record,
    Table,
)

UNKNOWN = -1
_ODD = Word(0x5851F42D4C957F2D)
_FIRST_SLOTS = 1024


def allocate(H: Array[Word], count: Word) -> Word:
    """The address of new words. Beyond its limit, the heap has room to end the current step."""
    at = H[At.NEXT]
    H[At.NEXT] = at + count
    if at + count > H[At.LIMIT]:
        H[At.FAILURE] = Failure.NO_MEMORY
    return at


def has_room(H: Array[Word], count: Word) -> bool:
    """Whether the task can continue, with room for a large array."""
    if H[At.NEXT] + count > H[At.LIMIT]:
        H[At.FAILURE] = Failure.NO_MEMORY
    return H[At.FAILURE] == 0


def cleared(H: Array[Word], at: Word, count: Word) -> Word:
    """Fill some words with zeros. Returns their address."""
    for i in range(at, at + count):
        H[i] = 0
    return at


def borrow(H: Array[Word], count: Word) -> Word:
    """Allocate words on the stack. To free them, store their address in `At.TOP`."""
    H[At.TOP] += count
    return H[At.TOP] - count


def spend(H: Array[Word], work: Word) -> None:
    """Count work. It is not timed, so the same task always gives up at the same point."""
    H[At.WORK] += work
    if H[At.WORK] > H[At.MOST_WORK]:
        H[At.FAILURE] = Failure.TOO_SLOW


def new_stamp(H: Array[Word]) -> Word:
    """A number that no mark of this task has yet."""
    H[At.STAMP] += 1
    return H[At.STAMP]


def grow(H: Array[Word], table: Word) -> None:
    """Give a table its first slots, or four times as many."""
    old, count = H[table + Table.SLOTS], H[table + Table.MASK] + 1
    slots = 4 * count if old else _FIRST_SLOTS
    if old and not has_room(H, 2 * slots):
        return
    first = cleared(H, allocate(H, 2 * slots), 2 * slots)
    H[table + Table.SLOTS], H[table + Table.MASK] = first, slots - 1
    for i in range(count if old else 0):
        key = H[old + 2 * i]
        if key != 0:
            slot = slot_of(H, table, key)
            H[slot], H[slot + 1] = key, H[old + 2 * i + 1]


def slot_of(H: Array[Word], table: Word, key: Word) -> Word:
    """The slot with a key, or the empty one where it belongs."""
    first, mask = H[table + Table.SLOTS], H[table + Table.MASK]
    place = (key ^ key >> 31) * _ODD >> 34 & mask
    while H[first + 2 * place] != key and H[first + 2 * place] != 0:
        place = place + 1 & mask
    return first + 2 * place


def put(H: Array[Word], table: Word, key: Word, value: Word) -> Word:
    """Enter a key. Returns the value."""
    if 2 * H[table + Table.COUNT] > H[table + Table.MASK]:
        grow(H, table)
    if H[At.FAILURE] == 0:
        slot = slot_of(H, table, key)
        H[slot], H[slot + 1] = key, value
        H[table + Table.COUNT] += 1
    return value


def key_of(operation: Word, x: Word, y: Word) -> Word:
    """The key of an operation on two addresses."""
    return (operation << ADDRESS_BITS | x) << ADDRESS_BITS | y


def recall(H: Array[Word], key: Word) -> Word:
    """A cached result, or `UNKNOWN`."""
    slot = slot_of(H, Table.MEMOS, key)
    return H[slot + 1] if H[slot] != 0 else UNKNOWN


def remember(H: Array[Word], key: Word, result: Word) -> Word:
    """Keep a result, and return it."""
    return put(H, Table.MEMOS, key, result)


def forget(H: Array[Word]) -> None:
    """Drop all cached results."""
    cleared(H, Table.MEMOS, 3)
    grow(H, Table.MEMOS)


def intern(H: Array[Word], kind: Word, at: Word, count: Word) -> Word:
    """The unique record with these contents. The header of a new one is zeroed."""
    key = shape = 4 * count + kind
    for i in range(at, at + count):
        key = (key ^ key >> 29 ^ H[i]) * _ODD
    key |= 1
    slot = slot_of(H, Table.RECORDS, key)
    while H[slot] != 0:
        record = H[slot + 1]
        if H[record + Record.SHAPE] == shape and are_equal(H, record, at, count):
            return record
        key += 2  # other contents have the same hash
        slot = slot_of(H, Table.RECORDS, key)
    record = cleared(H, allocate(H, Record.HEAD + count), Record.HEAD) + Record.HEAD
    H[record + Record.SHAPE] = shape
    copy_words(H, record, H, at, count)
    return put(H, Table.RECORDS, key, record)


def are_equal(H: Array[Word], one: Word, other: Word, count: Word) -> bool:
    """Whether two arrays have the same words."""
    difference = 0
    for i in range(count):
        difference |= H[one + i] ^ H[other + i]
    return difference == 0


def classify(H: Array[Word], keys: Word, count: Word, distinct: Word) -> Word:
    """Replace keys by numbers, in the order in which they first occur. Returns how many differ.

    The key of each number goes to `distinct`.
    """
    spend(H, count + 16)
    mask = 15
    while mask < 2 * count:
        mask = 2 * mask + 1
    # A slot below `base` is from an earlier call, so the table is never cleared.
    base, found = H[At.CLASSIFIED] + 1, 0
    for i in range(keys, keys + count):
        key = H[i]
        place = key * _ODD >> 44 & mask
        number = H[Area.CLASSES + place] - base
        while number >= 0 and H[distinct + number] != key:
            place = place + 1 & mask
            number = H[Area.CLASSES + place] - base
        if number < 0:
            number, found = found, found + 1
            H[Area.CLASSES + place], H[distinct + number] = base + number, key
        H[i] = number
    H[At.CLASSIFIED] += found
    return found
