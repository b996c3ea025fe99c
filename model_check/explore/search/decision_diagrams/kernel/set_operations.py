"""Decision diagrams and their set operations. Equal sets have the same address.

Many vertices divide the local states in the same way. So what depends on the number of local states
is done once for each partition, and the cost of a vertex is proportional to its number of children.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.decision_diagrams.kernel.heap import (
    UNKNOWN,
    allocate,
    borrow,
    classify,
    intern,
    key_of,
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
    Record,
    Vertex,
)


def local_at(H: Array[Word], level: Word, number: Word) -> Word:
    """The record of a local state."""
    return H[Area.LOCALS + level * MOST_LOCALS + number]


def row_at(H: Array[Word], level: Word, number: Word) -> Word:
    """The row of a local state."""
    return local_at(H, level, number) + Local.ROW


def width_of(H: Array[Word], x: Word) -> Word:
    """The number of a vertex's children."""
    return (H[x + Record.SHAPE] >> 2) - Vertex.CHILDREN


def child_at(H: Array[Word], x: Word, number: Word) -> Word:
    """The child of a vertex for a local state."""
    return H[x + Vertex.CHILDREN + H[H[x + Vertex.PARTITION] + number]]


def partition_of(H: Array[Word], classes: Word, count: Word, width: Word) -> Word:
    """The record for a result of `classify`."""
    partition = intern(H, Record.PARTITION, classes, count)
    H[partition + Partition.CLASSES] = width
    return partition


def vertex(H: Array[Word], level: Word, partition: Word, children: Word) -> Word:
    """The diagram with a child for each class; without a partition, for each local state.

    The children are popped from the stack.
    """
    count = H[partition + Partition.CLASSES] if partition else H[Area.SIZES + level]
    made = borrow(H, Vertex.CHILDREN + count)
    width = classify(H, children, count, made + Vertex.CHILDREN)
    found = EMPTY
    if width == 1:
        found = H[made + Vertex.CHILDREN]
    elif H[At.FAILURE] == 0:
        if partition == 0 or width < count:
            merged = partition_of(H, children, count, width)
            partition = coarser(H, partition, merged) if partition else merged
        H[made + Vertex.LEVEL], H[made + Vertex.PARTITION] = level, partition
        found = intern(H, Record.VERTEX, made, Vertex.CHILDREN + width)
    H[At.TOP] = children
    return found


def coarser(H: Array[Word], partition: Word, merged: Word) -> Word:
    """A partition whose classes are put together as `merged` says."""
    key = key_of(Memo.COARSER, partition, merged)
    found = recall(H, key)
    if found != UNKNOWN:
        return found
    count, classes = H[partition + Record.SHAPE] >> 2, H[At.TOP]
    for i in range(count):
        H[classes + i] = H[merged + H[partition + i]]
    return remember(H, key, partition_of(H, classes, count, H[merged + Partition.CLASSES]))


def product(H: Array[Word], one: Word, other: Word) -> Word:
    """The common refinement of two partitions, then a pair of their classes for each of its own."""
    key = key_of(Memo.PRODUCT, one, other)
    found = recall(H, key)
    if found != UNKNOWN:
        return found
    count, classes = H[one + Record.SHAPE] >> 2, H[At.TOP]
    for i in range(count):
        H[classes + i] = H[one + i] << 16 | H[other + i]
    width = classify(H, classes, count, classes + count)
    found = allocate(H, 1 + width)
    copy_words(H, found + 1, H, classes + count, width)
    H[found] = partition_of(H, classes, count, width)
    return remember(H, key, found)


def aligned(H: Array[Word], x: Word, y: Word) -> tuple[Word, Word]:
    """The common partition of two diagrams at their top level, and its pairs if both branch."""
    if H[x + Vertex.LEVEL] != H[y + Vertex.LEVEL]:
        return H[(x if H[x + Vertex.LEVEL] < H[y + Vertex.LEVEL] else y) + Vertex.PARTITION], 0
    both = product(H, H[x + Vertex.PARTITION], H[y + Vertex.PARTITION])
    return H[both], both + 1


def children_of(H: Array[Word], x: Word, y: Word, pairs: Word, i: Word) -> tuple[Word, Word]:
    """The cofactors of two diagrams for a class of `aligned`."""
    if pairs:
        pair = H[pairs + i]
        return H[x + Vertex.CHILDREN + (pair >> 16)], H[y + Vertex.CHILDREN + (pair & 65535)]
    if H[x + Vertex.LEVEL] < H[y + Vertex.LEVEL]:
        return H[x + Vertex.CHILDREN + i], y
    return x, H[y + Vertex.CHILDREN + i]


def evident(operation: Word, x: Word, y: Word) -> Word:
    """The result of an operation in a terminal case, else `UNKNOWN`."""
    if operation == Memo.MINUS:
        return EMPTY if x == EMPTY or y == FULL or x == y else x if y == EMPTY else UNKNOWN
    low, high = min(x, y), max(x, y)
    if low > FULL and low != high:
        return UNKNOWN
    return low if (low == EMPTY) == (operation == Memo.MEET) else high


def pair_key(operation: Word, x: Word, y: Word) -> Word:
    """The key of an operation. Only a difference depends on the order."""
    turns = operation != Memo.MINUS and x > y
    return key_of(operation, y if turns else x, x if turns else y)


def combine(H: Array[Word], operation: Word, x: Word, y: Word) -> Word:
    """The result of an operation that is neither a terminal case nor cached."""
    if H[At.FAILURE] != 0:
        return EMPTY
    partition, pairs = aligned(H, x, y)
    children = borrow(H, H[partition + Partition.CLASSES])
    for i in range(H[partition + Partition.CLASSES]):
        left, right = children_of(H, x, y, pairs, i)
        child = evident(operation, left, right)
        if child == UNKNOWN:
            child = recall(H, pair_key(operation, left, right))
        H[children + i] = combine(H, operation, left, right) if child == UNKNOWN else child
    level = min(H[x + Vertex.LEVEL], H[y + Vertex.LEVEL])
    return remember(H, pair_key(operation, x, y), vertex(H, level, partition, children))


def apply(H: Array[Word], operation: Word, x: Word, y: Word) -> Word:
    """The result of an operation."""
    found = evident(operation, x, y)
    if found == UNKNOWN:
        found = recall(H, pair_key(operation, x, y))
    return combine(H, operation, x, y) if found == UNKNOWN else found


def meet(H: Array[Word], x: Word, y: Word) -> Word:
    """The states in both diagrams."""
    return apply(H, Memo.MEET, x, y)


def join(H: Array[Word], x: Word, y: Word) -> Word:
    """The states in either diagram."""
    return apply(H, Memo.JOIN, x, y)


def minus(H: Array[Word], x: Word, y: Word) -> Word:
    """The states in the first diagram only."""
    return apply(H, Memo.MINUS, x, y)


def is_subset(H: Array[Word], x: Word, y: Word) -> bool:
    """Whether all states of the first diagram are in the second. It makes no vertex."""
    rest = evident(Memo.MINUS, x, y)
    if rest == UNKNOWN:
        rest = recall(H, key_of(Memo.MINUS, x, y))
    if rest != UNKNOWN or H[At.FAILURE] != 0:
        return rest == EMPTY
    partition, pairs = aligned(H, x, y)
    spend(H, H[partition + Partition.CLASSES])
    for i in range(H[partition + Partition.CLASSES]):
        left, right = children_of(H, x, y, pairs, i)
        if left != EMPTY and not is_subset(H, left, right):
            return False
    remember(H, key_of(Memo.MINUS, x, y), EMPTY)
    return True


def is_flat(H: Array[Word], x: Word) -> bool:
    """Whether a diagram depends on exactly one level."""
    if x <= FULL or width_of(H, x) > 2:
        return False
    return max(H[x + Vertex.CHILDREN], H[x + Vertex.CHILDREN + 1]) == FULL
