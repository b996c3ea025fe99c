"""A worker's memory: its layout, lists of words, and one memo table.

The word before a list is its length. `intern` keeps one copy of each list, so equal values have
equal addresses. Equality never depends on a hash alone.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, mix, stir
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word

ROOM = 1 << 20
"""The maximum number of words of a scratch list."""
MOST_STEPS = 1 << 14
ADDRESS_BITS = 29
MOST_WORDS = 1 << ADDRESS_BITS
_GAP = ROOM + 72
"""Not a power of two, or all scratch lists would compete for the same cache lines."""


class At:
    """The addresses of single words."""

    FAILURE, TOP, TABLE, TABLE_SIZE, TABLE_COUNT, PROGRAM, QUESTIONS = range(8, 15)
    # Sizes: the fixed words of a row, the words of a set of messages, and the rows of effects.
    FIXED, WIDTH, EFFECT_ROWS, NODES = range(15, 19)
    # Lists. A renaming has the new name of each node, then a permutation of each sort.
    MESSAGES, RENAMINGS, OBLIGATIONS, MESSAGE_MASK, SHARED_MASK, NODE_MASKS = range(19, 25)
    # A bit for the tag of each large set that does not hold messages.
    OTHER_TAGS = 25
    # For `index.py`.
    TIES, FIRST_SORT = range(26, 28)


class Scratch:
    """The addresses of scratch lists. No function is recursive, so each use has its own."""

    NOTES, ROW, SUCCESSORS, OFFSETS, UNUSED, SENT, CORE = range(_GAP, 8 * _GAP, _GAP)
    ORIGINAL, RENAMED, IMAGE, KEY, BITS, ABSENT, MEMBERS = range(8 * _GAP, 15 * _GAP, _GAP)
    BOXES, PARTITIONS, PARTS, WANTED, CONTEXT, PAIRS = range(15 * _GAP, 21 * _GAP, _GAP)
    RECEIVED, RECENT, END = range(21 * _GAP, 24 * _GAP, _GAP)


class Question:
    """What the loops ask the generated program."""

    SUCCESSORS, STATE, STEP, RENAME, SIGNATURE = range(5)


class Failure:
    """Why a certificate is not accepted. `../checking.py` has a sentence for each."""

    TOO_LARGE, MALFORMED, NOT_CONTAINED, STATE, STEP, UNDEFINED, MESSAGE, EFFECTS = range(1, 9)


class Kind:
    """What a key of the table refers to: a kind of value, or the result of a function."""

    LIST, LOCAL, SET, CONTEXT, PARTITIONS, SITUATION = range(1, 7)
    LOADED_SHARED, LOADED_EFFECTS, LOADED_LOCAL, LOADED_SET = range(7, 11)
    NUMBER, IMAGES, UNION, SUBSET, PARTITION, ALWAYS_LIVE, STEPS, EXITS = range(11, 19)


NOTE = -2
"""An interned value has a spare word here. For a local state or a set, it has the effects."""


def fail(H: Array[Word], failure: Word) -> None:
    """Record the first failure."""
    if H[At.FAILURE] == 0:
        H[At.FAILURE] = failure


def length(H: Array[Word], items: Word) -> Word:
    """The number of words in a list."""
    return H[items - 1]


def end(H: Array[Word], items: Word) -> Word:
    """The address after a list."""
    return items + H[items - 1]


def zeros(H: Array[Word], scratch: Word, count: Word) -> Word:
    """Fill a scratch list with this many zeros, and return it."""
    H[scratch - 1] = count
    for i in range(count):
        H[scratch + i] = 0
    return scratch


def copy(H: Array[Word], scratch: Word, source: Array[Word], start: Word, count: Word) -> Word:
    """Fill a scratch list with some words of an array, and return it."""
    H[scratch - 1] = count
    copy_words(H, scratch, source, start, count)
    return scratch


def append(H: Array[Word], scratch: Word, word: Word) -> None:
    """Append a word to a scratch list."""
    if length(H, scratch) == ROOM:
        fail(H, Failure.TOO_LARGE)
    else:
        H[end(H, scratch)] = word
        H[scratch - 1] += 1


def sort_unique(H: Array[Word], scratch: Word) -> None:
    """Sort a scratch list (Shellsort), and remove its duplicates."""
    stop, gap = end(H, scratch), length(H, scratch)
    while gap > 1:
        gap = gap // 3 | 1
        for i in range(scratch + gap, stop):
            word, j = H[i], i
            while j - gap >= scratch and H[j - gap] > word:
                H[j] = H[j - gap]
                j -= gap
            H[j] = word
    zeros(H, scratch, 0)
    for i in range(scratch, stop):
        if i == scratch or H[i] != H[end(H, scratch) - 1]:
            append(H, scratch, H[i])


def equals(H: Array[Word], items: Word, other: Array[Word], start: Word, count: Word) -> bool:
    """Whether a list consists of some words of an array."""
    return length(H, items) == count and begins_with(H, items, other, start, count)


def begins_with(H: Array[Word], items: Word, other: Array[Word], start: Word, count: Word) -> bool:
    """Whether a list that is long enough begins with some words of an array."""
    difference = 0
    for i in range(count):
        difference |= H[items + i] ^ other[start + i]
    return difference == 0


def add_bit(H: Array[Word], bits: Word, number: Word) -> None:
    """Add a number to a set of bits."""
    H[bits + (number >> 6)] |= Word(1) << (number & 63)


def has_bit(H: Array[Word], bits: Word, number: Word) -> bool:
    """Whether a set of bits has a number."""
    return H[bits + (number >> 6)] >> (number & 63) & 1 != 0


def allocate(H: Array[Word], count: Word) -> Word:
    """Allocate zeroed words. After a failure, there is room left to finish the current box."""
    H[At.TOP] += count
    if H[At.TOP] > H.size // 3:
        fail(H, Failure.TOO_LARGE)
    return H[At.TOP] - count


def pair(first: Word, second: Word) -> Word:
    """Two numbers below MOST_WORDS in one word."""
    return first << ADDRESS_BITS | second


def slot_of(H: Array[Word], tagged_key: Word) -> Word:
    """The slot of the table that has a key, or the empty one where it belongs."""
    mask = H[At.TABLE_SIZE] - 2
    slot = Word(mix(tagged_key)) & mask
    while H[H[At.TABLE] + slot] != tagged_key and H[H[At.TABLE] + slot] != 0:
        slot = slot + 2 & mask
    return H[At.TABLE] + slot


def recall(H: Array[Word], kind: Word, key: Word) -> Word:
    """The result for a key of up to 58 bits; 0 if there is none."""
    return H[slot_of(H, key << 5 | kind) + 1]


def remember(H: Array[Word], kind: Word, key: Word, result: Word) -> Word:
    """Store a result, and return it."""
    slot = slot_of(H, key << 5 | kind)
    H[slot], H[slot + 1] = key << 5 | kind, result
    H[At.TABLE_COUNT] += 1
    old, size = H[At.TABLE], H[At.TABLE_SIZE]
    if 3 * H[At.TABLE_COUNT] > size:
        H[At.TABLE], H[At.TABLE_SIZE] = allocate(H, 2 * size), 2 * size
        for slot in range(old, old + size, 2):
            if H[slot] != 0:
                copy_words(H, slot_of(H, H[slot]), H, slot, 2)
    return result


def hash_of(H: Array[Word], start: Word, count: Word) -> Word:
    """A hash of some words, with 56 bits."""
    total = count
    for i in range(start, start + count):
        # Each word is mixed by itself, so that the multiplications need not wait for each other.
        total = 33 * total ^ Word(stir(Hash(H[i])))
    return Word(mix(total) >> 8)


def intern(H: Array[Word], kind: Word, items: Word) -> Word:
    """The one value of a kind that equals a list."""
    count = length(H, items)
    key = hash_of(H, items, count)
    value = recall(H, kind, key)
    while value != 0 and not equals(H, value, H, items, count):
        key += 1
        value = recall(H, kind, key)
    if value == 0:
        value = allocate(H, count - NOTE) - NOTE
        remember(H, kind, key, copy(H, value, H, items, count))
    return value


def list_at(H: Array[Word], data: Array[Word], position: Word, least: Word) -> bool:
    """Whether the certificate has a list of at least this many words at a position."""
    is_inside = position > 0 and position <= data.size and end(data, position) <= data.size
    if not is_inside or length(data, position) < least or length(data, position) > ROOM:
        fail(H, Failure.MALFORMED)
    return H[At.FAILURE] == 0
