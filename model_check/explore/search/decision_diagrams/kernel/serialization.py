"""Copies diagrams out of one task and into another, which numbers its local states differently."""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, count_bits
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.decision_diagrams.kernel.counting import below, forks_of
from ionian.model_check.explore.search.decision_diagrams.kernel.heap import (
    UNKNOWN,
    allocate,
    borrow,
    cleared,
    has_room,
    key_of,
    new_stamp,
    recall,
    remember,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.records import (
    EMPTY,
    FULL,
    MOST_LEVELS,
    Area,
    At,
    Fork,
    Local,
    Memo,
    Parcel,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.set_operations import (
    fork,
    join,
    local_at,
    width_of,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.steps import (
    changed_levels,
    number_of,
    write_after,
)


def pack(H: Array[Word], states: Word, effect: Word) -> Word:
    """A parcel with some states after an effect, or 0 if there are none."""
    first, end = forks_of(H, states)
    size = Parcel.SHARED + H[At.WORDS]
    for level in range(H[At.LEVELS]):
        size += 1 + H[Area.SIZES + level] * (1 + H[At.WORDS])
    size = place_forks(H, first, end, size)
    if first == end or not has_room(H, size):
        return 0
    parcel = cleared(H, allocate(H, size), size)
    H[parcel + Parcel.SIZE], H[parcel + Parcel.ROOT] = size, H[states + Fork.BELOW]
    write_after(H, effect, H[At.LEVELS], Area.VIEW, parcel + Parcel.SHARED)
    offset = Parcel.SHARED + H[At.WORDS]
    for level in range(H[At.LEVELS]):
        H[parcel + Parcel.LOCALS + level], H[parcel + offset] = offset, H[Area.SIZES + level]
        offset += 1 + H[Area.SIZES + level] * (1 + H[At.WORDS])
    for at in range(first, end):
        write_fork(H, parcel, H[at])
    write_locals(H, parcel, effect)
    return parcel


def place_forks(H: Array[Word], first: Word, end: Word, size: Word) -> Word:
    """Note in each fork where it and its partition go. Returns the size of the parcel."""
    stamp = MOST_LEVELS * new_stamp(H)
    for at in range(first, end):
        x = H[at]
        key = key_of(Memo.SEEN, stamp + H[x + Fork.LEVEL], H[x + Fork.PARTITION])
        H[x + Fork.ABOVE] = recall(H, key)
        if H[x + Fork.ABOVE] == UNKNOWN:
            H[x + Fork.ABOVE] = remember(H, key, size)
            size += H[Area.SIZES + H[x + Fork.LEVEL]]
        H[x + Fork.BELOW] = size
        size += Fork.CHILDREN + width_of(H, x)
    return size


def heights_in(H: Array[Word], parcel: Word, level: Word) -> tuple[Word, Word]:
    """The address of a level's heights, and their number. The rows follow them."""
    at = parcel + H[parcel + Parcel.LOCALS + level]
    return at + 1, H[at]


def write_fork(H: Array[Word], parcel: Word, x: Word) -> None:
    """Copy a fork. The first with its partition copies that too, and marks what occurs."""
    copy, partition = parcel + H[x + Fork.BELOW], parcel + H[x + Fork.ABOVE]
    H[copy + Fork.LEVEL], H[copy + Fork.PARTITION] = H[x + Fork.LEVEL], H[x + Fork.ABOVE]
    for i in range(width_of(H, x)):
        H[copy + Fork.CHILDREN + i] = below(H, H[x + Fork.CHILDREN + i])
    marks, count = heights_in(H, parcel, H[x + Fork.LEVEL])
    if partition + count == copy:
        copy_words(H, partition, H, H[x + Fork.PARTITION], count)
        for i in range(count):
            H[marks + i] |= H[partition + i]


def write_locals(H: Array[Word], parcel: Word, effect: Word) -> None:
    """Write the marked local states after an effect. A changed state is higher by 1 in all."""
    changed = changed_levels(H, effect)
    is_shared = changed >> H[At.LEVELS] != 0
    if not is_shared and count_bits(changed) > 1:
        H[At.IS_UNEVEN] = 1
    for level in range(H[At.LEVELS]):
        heights, count = heights_in(H, parcel, level)
        for i in range(count):
            if H[heights + i] == 0:
                H[heights + i] = Parcel.UNUSED
                continue
            local, row = local_at(H, level, i), heights + count + i * H[At.WORDS]
            has_moved = write_after(H, effect, level, local + Local.ROW, row)
            H[heights + i] = H[local + Local.HEIGHT] + (level == 0 if is_shared else has_moved)


def admit(H: Array[Word], parcel: Word) -> None:
    """Number the local states of a parcel. The numbers replace their heights."""
    for level in range(H[At.LEVELS]):
        heights, count = heights_in(H, parcel, level)
        for i in range(count):
            if H[heights + i] != Parcel.UNUSED:
                row = heights + count + i * H[At.WORDS]
                H[heights + i] = number_of(H, level, row, H[heights + i])


def unpack(H: Array[Word], parcel: Word, offset: Word) -> Word:
    """The diagram for a fork of an admitted parcel. Its negative replaces the fork's level."""
    x = parcel + offset
    level, partition = H[x + Fork.LEVEL], parcel + H[x + Fork.PARTITION]
    if H[At.TROUBLE] != 0:
        return EMPTY
    numbers, count = heights_in(H, parcel, level)
    children = cleared(H, borrow(H, H[Area.SIZES + level]), H[Area.SIZES + level])
    for i in range(count):
        child = H[x + Fork.CHILDREN + H[partition + i]]
        if child > FULL:
            known = -H[parcel + child + Fork.LEVEL]
            child = known if known > 0 else unpack(H, parcel, child)
        if child != EMPTY:
            target = children + H[numbers + i]
            H[target] = child if H[target] == EMPTY else join(H, H[target], child)
    H[x + Fork.LEVEL] = -fork(H, level, 0, children)
    return -H[x + Fork.LEVEL]
