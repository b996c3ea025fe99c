"""Decision diagrams and their set operations. Equal sets have the same address.

Many vertices divide the local states in the same way. So what depends on the number of local states
is done once for each partition, and the cost of a vertex is proportional to its number of children.
"""

from typing import Any

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, Items, copy_items
from ionian.model_check.explore.search.storing.heap import Words

from .heap import UNKNOWN, borrow, classify, key_of, recall, remember, spend
from .records import EMPTY, FULL, Branch, Diagram, Local, Memo, Memory, Partition, Product, Vertex

_HEADER = Vertex.SIZE - Branch.SIZE


def local_at(H: Memory, level: Word, number: Word) -> Local:
    """The record of a local state."""
    return H.by_level[level].locals[number]


def width_of(x: Vertex) -> Word:
    """The number of a vertex's children."""
    return x.count - Branch.SIZE


def child_at(x: Vertex, number: Word) -> Diagram:
    """The child of a vertex for a local state."""
    return x.children[x.partition[number]]


def partition_of(H: Memory, classes: Items[Any], count: Word, width: Word) -> Partition:
    """The record for a result of `classify`."""
    partition = H.partitions.intern(classes, count, Partition.HEADER)
    partition.width = width
    return partition


def vertex(H: Memory, level: Word, partition: Partition, children: Items[Diagram]) -> Diagram:
    """The diagram with a child for each class; without a partition, for each local state.

    The children are popped from the stack.
    """
    count = partition.width if partition else H.sizes[level]
    words = borrow(H, Branch.SIZE + count)
    made, result = Branch(H, words.address), EMPTY
    width = classify(H, children, count, made.children)
    if width == 1:
        result = made.children[0]
    elif H.failure == 0:
        if not partition or width < count:
            merged = partition_of(H, children, count, width)
            partition = coarser(H, partition, merged) if partition else merged
        made.level, made.partition = level, partition.address
        result = Diagram(H.vertices.find(words, Branch.SIZE + width, _HEADER) - _HEADER)
    H.top = children
    return result


def coarser(H: Memory, partition: Partition, merged: Partition) -> Partition:
    """A partition whose classes are put together as `merged` says."""
    key = key_of(Memo.COARSER, partition.address, merged.address)
    result, classes = recall(H, key), H.top
    if result == UNKNOWN:
        for i in range(partition.count):
            classes[i] = merged[partition[i]]
        result = remember(H, key, partition_of(H, classes, partition.count, merged.width).address)
    return Partition(H, result)


def product(H: Memory, one: Partition, other: Partition) -> Product:
    """The common refinement of two partitions."""
    key = key_of(Memo.PRODUCT, one.address, other.address)
    result = recall(H, key)
    if result != UNKNOWN:
        return Product(H, result)
    count, classes = one.count, H.top
    for i in range(count):
        classes[i] = one[i] << 16 | other[i]
    width = classify(H, classes, count, classes[count:])
    new = Product(H, H.per_task.reserve(Product.SIZE + width))
    copy_items(new.pairs, classes[count:], width)
    new.partition = partition_of(H, classes, count, width)
    return Product(H, remember(H, key, new.address))


def aligned(H: Memory, x: Vertex, y: Vertex) -> tuple[Partition, Words]:
    """The common partition of two diagrams at their top level, and its pairs if both branch."""
    if x.level != y.level:
        return (x if x.level < y.level else y).partition, NULL
    both = product(H, x.partition, y.partition)
    return both.partition, both.pairs


def children_of(x: Vertex, y: Vertex, pairs: Words, i: Word) -> tuple[Diagram, Diagram]:
    """The cofactors of two diagrams for a class of `aligned`."""
    if pairs:
        pair = pairs[i]
        return x.children[pair >> 16], y.children[pair & 65535]
    if x.level < y.level:
        return x.children[i], Diagram(y.address)
    return Diagram(x.address), y.children[i]


def evident(operation: Word, x: Diagram, y: Diagram) -> Diagram:
    """The result of an operation in a terminal case, else `UNKNOWN`."""
    if operation == Memo.MINUS:
        return EMPTY if x == EMPTY or y == FULL or x == y else x if y == EMPTY else UNKNOWN
    low, high = min(x, y), max(x, y)
    if low > FULL and low != high:
        return UNKNOWN
    return low if (low == EMPTY) == (operation == Memo.MEET) else high


def pair_key(operation: Word, x: Diagram, y: Diagram) -> Word:
    """The key of an operation. Only a difference depends on the order."""
    turns = operation != Memo.MINUS and x > y
    return key_of(operation, y if turns else x, x if turns else y)


def combine(H: Memory, operation: Word, x: Diagram, y: Diagram) -> Diagram:
    """The result of an operation that is neither a terminal case nor cached."""
    if H.failure != 0:
        return EMPTY
    one, other = Vertex(H, x), Vertex(H, y)
    partition, pairs = aligned(H, one, other)
    children = borrow(H, partition.width)
    for i in range(partition.width):
        left, right = children_of(one, other, pairs, i)
        child = evident(operation, left, right)
        if child == UNKNOWN:
            child = recall(H, pair_key(operation, left, right))
        children[i] = combine(H, operation, left, right) if child == UNKNOWN else child
    level = min(one.level, other.level)
    return remember(H, pair_key(operation, x, y), vertex(H, level, partition, children))


def apply(H: Memory, operation: Word, x: Diagram, y: Diagram) -> Diagram:
    """The result of an operation."""
    result = evident(operation, x, y)
    if result == UNKNOWN:
        result = recall(H, pair_key(operation, x, y))
    return combine(H, operation, x, y) if result == UNKNOWN else result


def meet(H: Memory, x: Diagram, y: Diagram) -> Diagram:
    """The states in both diagrams."""
    return apply(H, Memo.MEET, x, y)


def join(H: Memory, x: Diagram, y: Diagram) -> Diagram:
    """The states in either diagram."""
    return apply(H, Memo.JOIN, x, y)


def minus(H: Memory, x: Diagram, y: Diagram) -> Diagram:
    """The states in the first diagram only."""
    return apply(H, Memo.MINUS, x, y)


def is_subset(H: Memory, x: Diagram, y: Diagram) -> bool:
    """Whether all states of the first diagram are in the second. It makes no vertex."""
    rest = evident(Memo.MINUS, x, y)
    if rest == UNKNOWN:
        rest = recall(H, key_of(Memo.MINUS, x, y))
    if rest != UNKNOWN or H.failure != 0:
        return rest == EMPTY
    partition, pairs = aligned(H, Vertex(H, x), Vertex(H, y))
    spend(H, partition.width)
    for i in range(partition.width):
        left, right = children_of(Vertex(H, x), Vertex(H, y), pairs, i)
        if left != EMPTY and not is_subset(H, left, right):
            return False
    remember(H, key_of(Memo.MINUS, x, y), EMPTY)
    return True


def is_flat(H: Memory, x: Diagram) -> bool:
    """Whether a diagram depends on exactly one level."""
    top = Vertex(H, x)
    return x > FULL and width_of(top) <= 2 and max(top.children[0], top.children[1]) == FULL
