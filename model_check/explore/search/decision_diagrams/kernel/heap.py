"""The cache of operations and the stack of a task.

Nothing is freed before the task ends. After a failure, results are meaningless but in bounds, and
every loop ends soon.
"""

from typing import Any

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Items, Packed
from ionian.model_check.explore.search.storing.heap import ODD, Failure

from .records import ADDRESS_BITS, Diagram, Memory, Slot

UNKNOWN = Diagram(-1)
FIRST_SLOTS = 1024


def has_room(H: Memory, count: Word) -> bool:
    """Whether the task can continue, with room for a large array."""
    if H.per_task.next + count > H.per_task.limit:
        H.failure = Failure.NO_MEMORY
    return H.failure == 0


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


def forget(H: Memory, slots: Word) -> None:
    """Continue with an empty cache that has some slots."""
    H.cache = Packed[Slot](H, H.per_task.allocate(Slot.SIZE * slots))
    H.cache_mask, H.cache_count = slots - 1, 0


def slot_of(H: Memory, key: Word) -> Slot:
    """The slot with a key, or the free one where it belongs."""
    slots, mask = H.cache, H.cache_mask
    place = (key ^ key >> 31) * ODD >> 34 & mask
    while slots[place].key != key and slots[place].key != 0:
        place = place + 1 & mask
    return slots[place]


def key_of(operation: Word, x: Word, y: Word) -> Word:
    """The key of an operation on two addresses."""
    return (operation << ADDRESS_BITS | x) << ADDRESS_BITS | y


def recall(H: Memory, key: Word) -> Diagram:
    """A cached result, or `UNKNOWN`. A few operations keep other numbers here."""
    slot = slot_of(H, key)
    return slot.result if slot.key != 0 else UNKNOWN


def remember(H: Memory, key: Word, result: Word) -> Diagram:
    """Keep a result, and return it."""
    if 2 * H.cache_count > H.cache_mask:
        grow(H)
    if H.failure == 0:
        slot = slot_of(H, key)
        slot.key, slot.result = key, Diagram(result)
        H.cache_count += 1
    return Diagram(result)


def grow(H: Memory) -> None:
    """Give the cache four times as many slots."""
    old, slots, count = H.cache, H.cache_mask + 1, H.cache_count
    if has_room(H, 4 * slots * Slot.SIZE):
        forget(H, 4 * slots)
        H.cache_count = count
        for entry in old[:slots]:
            if entry.key != 0:
                slot = slot_of(H, entry.key)
                slot.key, slot.result = entry.key, entry.result


def classify(H: Memory, keys: Items[Any], count: Word, distinct: Items[Any]) -> Word:
    """Replace keys by numbers, in the order in which they first occur. Returns how many differ.

    The key of each number goes to `distinct`.
    """
    spend(H, count + 16)
    mask = 15
    while mask < 2 * count:
        mask = 2 * mask + 1
    # A slot below `base` is from an earlier call, so the table is never cleared.
    base, total = H.classified + 1, 0
    for i in range(count):
        key = keys[i]
        place = key * ODD >> 44 & mask
        number = H.classes[place] - base
        while number >= 0 and distinct[number] != key:
            place = place + 1 & mask
            number = H.classes[place] - base
        if number < 0:
            number, total = total, total + 1
            H.classes[place], distinct[number] = base + number, key
        keys[i] = number
    H.classified += total
    return total
