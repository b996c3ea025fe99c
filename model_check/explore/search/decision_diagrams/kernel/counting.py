"""Counts the states of diagrams, and measures their heights.

If a count may not fit into a word, Python asks for its remainders by several moduli of 31 bits.
"""

from __future__ import annotations

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.decision_diagrams.kernel.heap import (
    UNKNOWN,
    allocate,
    borrow,
    cleared,
    forget,
    key_of,
    new_stamp,
    recall,
    remember,
    spend,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.records import (
    EMPTY,
    FULL,
    MOST_LOCALS,
    Area,
    At,
    Local,
    Memo,
    Partition,
    Question,
    Record,
    Vertex,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.set_operations import (
    aligned,
    child_at,
    children_of,
    is_flat,
    local_at,
    width_of,
)

_FAR = 1 << 40


def reduced(H: Array[Word], number: Word) -> Word:
    """A number, or its remainder."""
    return number % H[At.MODULUS] if H[At.MODULUS] else number


def sizes_of(H: Array[Word], partition: Word) -> Word:
    """The number of local states in each class."""
    if H[partition + Partition.SIZES] == 0:
        width = H[partition + Partition.CLASSES]
        sizes = H[partition + Partition.SIZES] = cleared(H, allocate(H, width), width)
        for i in range(H[partition + Record.SHAPE] >> 2):
            H[sizes + H[partition + i]] += 1
    return H[partition + Partition.SIZES]


def append_vertices(H: Array[Word], x: Word, mark: Word) -> Word:
    """Append the vertices of a diagram that lack a mark to the heap, each after its children."""
    H[x + Vertex.ABOVE] = mark
    for i in range(width_of(H, x)):
        child = H[x + Vertex.CHILDREN + i]
        if child > FULL and H[child + Vertex.ABOVE] != mark and H[At.FAILURE] == 0:
            append_vertices(H, child, mark)
    H[allocate(H, 1)] = x
    return H[At.NEXT]


def vertices_of(H: Array[Word], x: Word) -> tuple[Word, Word]:
    """The beginning and the end of a list of a diagram's vertices, each after its children."""
    first = H[At.NEXT]
    end = append_vertices(H, x, -new_stamp(H)) if x > FULL else first
    return first, end if H[At.FAILURE] == 0 else first


def below(H: Array[Word], x: Word) -> Word:
    """What the current pass has noted for a diagram."""
    return x if x <= FULL else H[x + Vertex.BELOW]


def count_below(H: Array[Word], first: Word, end: Word) -> None:
    """Record the number of states in each vertex of a list."""
    for at in range(first, end):
        if H[At.FAILURE] != 0:
            return
        x, total = H[at], 0
        sizes = sizes_of(H, H[x + Vertex.PARTITION])
        for i in range(width_of(H, x)):
            total += H[sizes + i] * below(H, H[x + Vertex.CHILDREN + i])
        H[x + Vertex.BELOW], H[x + Vertex.ABOVE] = reduced(H, total), at == end - 1


def count_shares(H: Array[Word], first: Word, end: Word, shares: Word) -> None:
    """Count the states that have each local state. This answers all flat guards at once."""
    for at in range(end - 1, first - 1, -1):
        if H[At.FAILURE] != 0:
            return
        x, each = H[at], H[At.TOP]
        level, partition = H[x + Vertex.LEVEL], H[x + Vertex.PARTITION]
        above, sizes = reduced(H, H[x + Vertex.ABOVE]), sizes_of(H, partition)
        for i in range(width_of(H, x)):
            child = H[x + Vertex.CHILDREN + i]
            H[each + i] = reduced(H, above * below(H, child))
            if child > FULL:
                H[child + Vertex.ABOVE] += reduced(H, above * H[sizes + i])
        for i in range(H[Area.SIZES + level]):
            H[shares + level * MOST_LOCALS + i] += H[each + H[partition + i]]


def count_common(H: Array[Word], x: Word, guard: Word) -> Word:
    """The number of a counted vertex's states that are in another vertex."""
    if H[At.FAILURE] != 0:
        return 0
    partition, pairs = aligned(H, x, guard)
    sizes, total = sizes_of(H, partition), 0
    spend(H, H[partition + Partition.CLASSES])
    for i in range(H[partition + Partition.CLASSES]):
        left, right = children_of(H, x, guard, pairs, i)
        if left != EMPTY and right != EMPTY:
            count = below(H, left) if right == FULL else recall(H, key_of(Memo.COMMON, left, right))
            total += H[sizes + i] * (count_common(H, left, right) if count == UNKNOWN else count)
    return remember(H, key_of(Memo.COMMON, x, guard), reduced(H, total))


def count_within(H: Array[Word], guard: Word, shares: Word) -> Word:
    """The number of new states that pass a guard."""
    if guard == FULL:
        return below(H, H[At.NEW])
    if not is_flat(H, guard):
        return count_common(H, H[At.NEW], guard)
    level, total = H[guard + Vertex.LEVEL], 0
    for i in range(H[Area.SIZES + level]):
        total += child_at(H, guard, i) * reduced(H, H[shares + level * MOST_LOCALS + i])
    return reduced(H, total)


def answer(H: Array[Word], modulus: Word) -> Word:
    """Answer all queries. Returns the number of new states."""
    H[At.MODULUS] = modulus
    if modulus:
        forget(H)
    first, end = vertices_of(H, H[At.NEW])
    count_below(H, first, end)
    shares = borrow(H, H[At.LEVELS] * MOST_LOCALS)
    for level in range(H[At.LEVELS]):
        cleared(H, shares + level * MOST_LOCALS, H[Area.SIZES + level])
    count_shares(H, first, end, shares)
    for i in range(H[At.QUESTIONS]):
        at = Area.QUESTIONS + Question.SIZE * i
        H[at + Question.ANSWER] = count_within(H, H[at + Question.GUARD], shares)
    H[At.TOP] = shares
    return below(H, H[At.NEW])


def measure(H: Array[Word], states: Word) -> None:
    """Record the least and the greatest sum of heights among some states."""
    first, end = vertices_of(H, states)
    for at in range(first, end):
        x, least, most = H[at], _FAR, 0
        level = H[x + Vertex.LEVEL]
        for i in range(H[Area.SIZES + level]):
            child, height = child_at(H, x, i), H[local_at(H, level, i) + Local.HEIGHT]
            if child != EMPTY:
                least = min(least, height + (0 if child == FULL else H[child + Vertex.BELOW]))
                most = max(most, height + (0 if child == FULL else H[child + Vertex.ABOVE]))
        H[At.NEAREST] = H[x + Vertex.BELOW] = least
        H[At.FARTHEST] = H[x + Vertex.ABOVE] = most
