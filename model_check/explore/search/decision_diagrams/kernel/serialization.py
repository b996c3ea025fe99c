"""Copies diagrams out of one task and into another, which numbers its local states differently."""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, count_bits
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.decision_diagrams.kernel.counting import below, vertices_of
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
    Local,
    Memo,
    PackedSet,
    Vertex,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.set_operations import (
    join,
    local_at,
    vertex,
    width_of,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.steps import (
    changed_levels,
    number_of,
    write_after,
)


def pack(H: Array[Word], states: Word, effect: Word) -> Word:
    """A packed set with some states after an effect, or 0 if there are none."""
    first, end = vertices_of(H, states)
    size = PackedSet.SHARED + H[At.WORDS]
    for level in range(H[At.LEVELS]):
        size += 1 + H[Area.SIZES + level] * (1 + H[At.WORDS])
    size = place_vertices(H, first, end, size)
    if first == end or not has_room(H, size):
        return 0
    packed_set = cleared(H, allocate(H, size), size)
    H[packed_set + PackedSet.SIZE], H[packed_set + PackedSet.ROOT] = size, H[states + Vertex.BELOW]
    write_after(H, effect, H[At.LEVELS], Area.VIEW, packed_set + PackedSet.SHARED)
    offset = PackedSet.SHARED + H[At.WORDS]
    for level in range(H[At.LEVELS]):
        H[packed_set + PackedSet.LOCALS + level], H[packed_set + offset] = (
            offset,
            H[Area.SIZES + level],
        )
        offset += 1 + H[Area.SIZES + level] * (1 + H[At.WORDS])
    for at in range(first, end):
        write_vertex(H, packed_set, H[at])
    write_locals(H, packed_set, effect)
    return packed_set


def place_vertices(H: Array[Word], first: Word, end: Word, size: Word) -> Word:
    """Assign an offset to each vertex and its partition. Returns the size of the packed set."""
    stamp = MOST_LEVELS * new_stamp(H)
    for at in range(first, end):
        x = H[at]
        key = key_of(Memo.SEEN, stamp + H[x + Vertex.LEVEL], H[x + Vertex.PARTITION])
        H[x + Vertex.ABOVE] = recall(H, key)
        if H[x + Vertex.ABOVE] == UNKNOWN:
            H[x + Vertex.ABOVE] = remember(H, key, size)
            size += H[Area.SIZES + H[x + Vertex.LEVEL]]
        H[x + Vertex.BELOW] = size
        size += Vertex.CHILDREN + width_of(H, x)
    return size


def heights_in(H: Array[Word], packed_set: Word, level: Word) -> tuple[Word, Word]:
    """The address of a level's heights, and their number. The rows follow them."""
    at = packed_set + H[packed_set + PackedSet.LOCALS + level]
    return at + 1, H[at]


def write_vertex(H: Array[Word], packed_set: Word, x: Word) -> None:
    """Copy a vertex. The first with its partition copies that too, and marks what occurs."""
    copy, partition = packed_set + H[x + Vertex.BELOW], packed_set + H[x + Vertex.ABOVE]
    H[copy + Vertex.LEVEL], H[copy + Vertex.PARTITION] = H[x + Vertex.LEVEL], H[x + Vertex.ABOVE]
    for i in range(width_of(H, x)):
        H[copy + Vertex.CHILDREN + i] = below(H, H[x + Vertex.CHILDREN + i])
    marks, count = heights_in(H, packed_set, H[x + Vertex.LEVEL])
    if partition + count == copy:
        copy_words(H, partition, H, H[x + Vertex.PARTITION], count)
        for i in range(count):
            H[marks + i] |= H[partition + i]


def write_locals(H: Array[Word], packed_set: Word, effect: Word) -> None:
    """Write the marked local states after an effect. A changed state is higher by 1 in all."""
    changed = changed_levels(H, effect)
    is_shared = changed >> H[At.LEVELS] != 0
    if not is_shared and count_bits(changed) > 1:
        H[At.IS_UNEVEN] = 1
    for level in range(H[At.LEVELS]):
        heights, count = heights_in(H, packed_set, level)
        for i in range(count):
            if H[heights + i] == 0:
                H[heights + i] = PackedSet.UNUSED
                continue
            local, row = local_at(H, level, i), heights + count + i * H[At.WORDS]
            has_moved = write_after(H, effect, level, local + Local.ROW, row)
            H[heights + i] = H[local + Local.HEIGHT] + (level == 0 if is_shared else has_moved)


def admit(H: Array[Word], packed_set: Word) -> None:
    """Number the local states of a packed set. The numbers replace their heights."""
    for level in range(H[At.LEVELS]):
        heights, count = heights_in(H, packed_set, level)
        for i in range(count):
            if H[heights + i] != PackedSet.UNUSED:
                row = heights + count + i * H[At.WORDS]
                H[heights + i] = number_of(H, level, row, H[heights + i])


def unpack(H: Array[Word], packed_set: Word, offset: Word) -> Word:
    """The diagram for a vertex of a packed set. Its negative replaces the vertex's level."""
    x = packed_set + offset
    level, partition = H[x + Vertex.LEVEL], packed_set + H[x + Vertex.PARTITION]
    if H[At.FAILURE] != 0:
        return EMPTY
    numbers, count = heights_in(H, packed_set, level)
    children = cleared(H, borrow(H, H[Area.SIZES + level]), H[Area.SIZES + level])
    for i in range(count):
        child = H[x + Vertex.CHILDREN + H[partition + i]]
        if child > FULL:
            known = -H[packed_set + child + Vertex.LEVEL]
            child = known if known > 0 else unpack(H, packed_set, child)
        if child != EMPTY:
            target = children + H[numbers + i]
            H[target] = child if H[target] == EMPTY else join(H, H[target], child)
    H[x + Vertex.LEVEL] = -vertex(H, level, 0, children)
    return -H[x + Vertex.LEVEL]
