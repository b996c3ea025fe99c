"""Copies diagrams out of one task and into another, which numbers its local states differently."""

from ionian.model_check.explore.native.compiling.runtime import count_bits
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, List, copy_items
from ionian.model_check.explore.search.storing.heap import Words, clear

from .counting import below, vertices_of
from .heap import UNKNOWN, borrow, has_room, key_of, recall, remember
from .records import (
    EMPTY,
    FULL,
    MAX_LEVELS,
    UNUSED,
    Branch,
    Diagram,
    Memo,
    Memory,
    PackedSet,
    Vertex,
)
from .set_operations import join, local_at, vertex, width_of
from .steps import changed_levels, number_of, write_after


def pack(H: Memory, states: Diagram, view: Words) -> PackedSet:
    """A packed set with some states after the effect with a view; NULL if there are none."""
    vertices, size = vertices_of(H, states), PackedSet.SIZE + H.width
    for count in H.sizes[: H.levels]:
        size += 1 + count * (1 + H.width)
    size = place_vertices(H, vertices, size)
    if vertices.count == 0 or not has_room(H, size):
        return PackedSet(H, 0)
    packed_set, offset = PackedSet(H, H.per_task.allocate(size)), PackedSet.SIZE + H.width
    packed_set.size, packed_set.root = size, below(H, states)
    write_after(H, view, H.levels, H.view, packed_set.shared)
    for level in range(H.levels):
        packed_set.levels[level] = offset
        heights_in(packed_set, level).count = H.sizes[level]
        offset += 1 + H.sizes[level] * (1 + H.width)
    for x in vertices:
        write_vertex(H, packed_set, x)
    write_locals(H, packed_set, view)
    return packed_set


def place_vertices(H: Memory, vertices: List[Vertex], size: Word) -> Word:
    """Note the offset of each vertex below it, and its partition's above. Returns the new size."""
    stamp = MAX_LEVELS * H.new_stamp()
    for x in vertices:
        key = key_of(Memo.SEEN, stamp + x.level, x.partition.address)
        x.above = recall(H, key)
        if x.above == UNKNOWN:
            x.above = remember(H, key, size)
            size += H.sizes[x.level]
        x.below = size
        size += x.count
    return size


def heights_in(packed_set: PackedSet, level: Word) -> List[Word]:
    """The heights of a level. The rows follow them."""
    return List[Word](packed_set, packed_set.address + packed_set.levels[level] + List.HEADER)


def write_vertex(H: Memory, packed_set: PackedSet, x: Vertex) -> None:
    """Copy a vertex. The first with its partition copies that too, and marks what occurs."""
    copy, classes = Branch(H, packed_set.address + x.below), packed_set.words[x.above :]
    copy.level, copy.partition = x.level, x.above
    for i in range(width_of(x)):
        copy.children[i] = Diagram(below(H, x.children[i]))
    marks = heights_in(packed_set, x.level)
    if x.above + marks.count == x.below:
        copy_items(classes, x.partition, marks.count)
        for i in range(marks.count):
            marks[i] |= classes[i]


def write_locals(H: Memory, packed_set: PackedSet, view: Words) -> None:
    """Write the marked local states after an effect. A changed state is higher by 1 in all."""
    changed = changed_levels(H, view)
    is_shared = changed >> H.levels != 0
    if not is_shared and count_bits(changed) > 1:
        H.is_uneven = True
    for level in range(H.levels):
        heights = heights_in(packed_set, level)
        for i in range(heights.count):
            if heights[i] == 0:
                heights[i] = UNUSED
                continue
            local, row = local_at(H, level, i), heights[heights.count + i * H.width :]
            has_moved = write_after(H, view, level, local, row)
            heights[i] = local.height + (level == 0 if is_shared else has_moved)


def admit(H: Memory, packed_set: PackedSet) -> None:
    """Number the local states of a packed set. The numbers replace their heights."""
    for level in range(H.levels):
        heights = heights_in(packed_set, level)
        for i in range(heights.count):
            if heights[i] != UNUSED:
                heights[i] = number_of(H, level, heights[heights.count + i * H.width :], heights[i])


def unpack(H: Memory, packed_set: PackedSet, offset: Word) -> Diagram:
    """The diagram for a vertex of a packed set. Its negative replaces the vertex's level."""
    if H.failure != 0:
        return EMPTY
    x = Branch(H, packed_set.address + offset)
    level, classes = x.level, packed_set.words[x.partition :]
    numbers = heights_in(packed_set, level)
    children = clear(borrow(H, H.sizes[level]), H.sizes[level])
    for i in range(numbers.count):
        child = x.children[classes[i]]
        if child > FULL:
            known = -Branch(H, packed_set.address + child).level
            child = Diagram(known) if known > 0 else unpack(H, packed_set, child)
        if child != EMPTY:
            old = children[numbers[i]]
            children[numbers[i]] = child if old == EMPTY else join(H, old, child)
    x.level = -vertex(H, level, NULL, children)
    return Diagram(-x.level)
