"""Counts the states of diagrams, and measures their heights.

If a count may not fit into a word, Python asks for its remainders by several moduli of 31 bits.
"""

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import List
from ionian.model_check.explore.search.storing.heap import Words, clear

from .heap import FIRST_SLOTS, UNKNOWN, forget, key_of, recall, remember, spend
from .records import EMPTY, FULL, Diagram, Memo, Memory, Partition, Vertex
from .set_operations import aligned, child_at, children_of, is_flat, local_at, width_of

_FAR = 1 << 40


def reduced(H: Memory, number: Word) -> Word:
    """A number, or its remainder."""
    return number % H.modulus if H.modulus else number


def sizes_of(H: Memory, partition: Partition) -> Words:
    """The number of local states in each class."""
    if not partition.sizes:
        sizes = partition.sizes = H.per_task.zeros(partition.width)
        for number in partition:
            sizes[number] += 1
    return partition.sizes


def append_vertices(H: Memory, x: Vertex, mark: Word) -> Word:
    """Append the vertices of a diagram that lack a mark to the heap, each after its children."""
    x.above = mark
    for child in x.children[: width_of(x)]:
        if child > FULL and Vertex(H, child).above != mark and H.failure == 0:
            append_vertices(H, Vertex(H, child), mark)
    H.words[H.per_task.reserve(1)] = x.address
    return H.per_task.next


def vertices_of(H: Memory, x: Diagram) -> List[Vertex]:
    """The vertices of a diagram, each after its children."""
    vertices = List[Vertex](H, H.per_task.reserve(List.HEADER) + List.HEADER)
    end = append_vertices(H, Vertex(H, x), -H.new_stamp()) if x > FULL else H.per_task.next
    vertices.count = end - vertices.address if H.failure == 0 else 0
    return vertices


def below(H: Memory, x: Diagram) -> Word:
    """What the current pass has noted for a diagram."""
    return x if x <= FULL else Vertex(H, x).below


def count_below(H: Memory, vertices: List[Vertex]) -> None:
    """Record the number of states in each vertex of a list."""
    for x in vertices:
        if H.failure != 0:
            return
        sizes, total = sizes_of(H, x.partition), 0
        for i in range(width_of(x)):
            total += sizes[i] * below(H, x.children[i])
        x.below, x.above = reduced(H, total), x.address == H.new


def count_shares(H: Memory, vertices: List[Vertex]) -> None:
    """Count the states that have each local state. This answers all flat guards at once."""
    for at in range(vertices.count - 1, -1, -1):
        if H.failure != 0:
            return
        x, each = vertices[at], H.top
        above, sizes = reduced(H, x.above), sizes_of(H, x.partition)
        for i in range(width_of(x)):
            child = x.children[i]
            each[i] = reduced(H, above * below(H, child))
            if child > FULL:
                Vertex(H, child).above += reduced(H, above * sizes[i])
        own, classes = H.by_level[x.level].shares, x.partition
        for i in range(H.sizes[x.level]):
            own[i] += each[classes[i]]


def count_common(H: Memory, x: Diagram, guard: Diagram) -> Word:
    """The number of a counted vertex's states that are in another vertex."""
    if H.failure != 0:
        return 0
    partition, pairs = aligned(H, Vertex(H, x), Vertex(H, guard))
    sizes, total = sizes_of(H, partition), 0
    spend(H, partition.width)
    for i in range(partition.width):
        left, right = children_of(Vertex(H, x), Vertex(H, guard), pairs, i)
        if left != EMPTY and right != EMPTY:
            count = below(H, left) if right == FULL else recall(H, key_of(Memo.COMMON, left, right))
            total += sizes[i] * (count_common(H, left, right) if count == UNKNOWN else count)
    return remember(H, key_of(Memo.COMMON, x, guard), reduced(H, total))


def count_within(H: Memory, guard: Diagram) -> Word:
    """The number of new states that pass a guard."""
    if guard == FULL:
        return below(H, H.new)
    if not is_flat(H, guard):
        return count_common(H, H.new, guard)
    top, total = Vertex(H, guard), 0
    own = H.by_level[top.level].shares
    for i in range(H.sizes[top.level]):
        total += child_at(top, i) * reduced(H, own[i])
    return reduced(H, total)


def answer(H: Memory, modulus: Word) -> Word:
    """Answer all queries. Returns the number of new states."""
    H.modulus = modulus
    if modulus:
        forget(H, FIRST_SLOTS)
    vertices = vertices_of(H, H.new)
    count_below(H, vertices)
    for level in range(H.levels):
        clear(H.by_level[level].shares, H.sizes[level])
    count_shares(H, vertices)
    for question in H.questions[: H.question_count]:
        question.answer = count_within(H, question.guard)
    return below(H, H.new)


def measure(H: Memory, states: Diagram) -> Diagram:
    """Record the least and the greatest sum of heights among some states, and return these."""
    for x in vertices_of(H, states):
        level, least, greatest = x.level, _FAR, 0
        for i in range(H.sizes[level]):
            child, height = child_at(x, i), local_at(H, level, i).height
            if child != EMPTY:
                least = min(least, height + (0 if child == FULL else Vertex(H, child).below))
                greatest = max(greatest, height + (0 if child == FULL else Vertex(H, child).above))
        H.nearest = x.below = least
        H.farthest = x.above = greatest
    return states
