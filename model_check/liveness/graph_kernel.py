"""The loops that turn the states and edges of a breadth-first search into a graph for liveness."""

from ionian.model_check.explore.native.compiling.kernel import FIXED_WORDS, fingerprint_of, truth_of
from ionian.model_check.explore.native.compiling.runtime import home, prefetch, tail_hash_of
from ionian.model_check.explore.native.kernel_types import Array, Hash, Int32, UInt8, Word
from ionian.model_check.explore.native.records import Heap, Packed, array_of
from ionian.model_check.explore.search.program.search_kernel import AHEAD, Edge
from ionian.model_check.explore.search.program.workspace import (
    Workspace,
    label_of,
    parent_of,
    tail_at,
)


def describe(
    heap: Array[Word],
    address: Word,
    rows: Array[Word],
    offsets: Array[Word],
    hashes: Array[Hash],
    truth: Array[UInt8],
) -> None:
    """Write the fingerprints of some states, and the truth of the temporal predicates in them."""
    worker = Workspace(Heap(heap), address)
    notes, at = array_of(worker.notes.array, worker.notes.size), 0
    for k in range(hashes.size):
        start, tail = offsets[k], tail_at(offsets, k)
        hashes[k] = fingerprint_of(rows, start, tail, tail_hash_of(rows, start + FIXED_WORDS, tail))
        at = truth_of(rows, start, tail, notes, truth, at)
        if worker.notes.undefined:
            worker.next_parent = k
            return


def number_states(hashes: Array[Hash], pairs: Array[Hash]) -> None:
    """Fill a hash table with pairs of words: the fingerprint of each state, and its number."""
    for k in range(hashes.size):
        at = pair_of(pairs, hashes[k])
        pairs[at], pairs[at + 1] = hashes[k], k


def pair_of(pairs: Array[Hash], wanted: Hash) -> Word:
    """The place of a fingerprint in the table of `number_states`, or the empty place for it."""
    at = 2 * home(wanted, pairs.size >> 1)
    while pairs[at] != wanted and pairs[at] != 0:
        at = at + 2 if at + 2 < pairs.size else 0
    return at


def number_edges(
    words: Array[Word],
    base: Word,
    pairs: Array[Hash],
    sources: Array[Int32],
    targets: Array[Int32],
    labels: Array[Int32],
    front: Word,
    back: Word,
) -> Word:
    """Write the edges in `words` with the numbers of their states. Parents count from `base`.

    Steps within the scope go to `front` and upwards, the others to below `back`. Returns the new
    front.
    """
    edges, count = Packed[Edge](Heap(words), 0), words.size // Edge.SIZE
    for low in range(0, count, AHEAD):
        high = min(low + AHEAD, count)
        for edge in edges[low:high]:
            prefetch(pairs, 2 * home(Hash(edge.target), pairs.size >> 1))
        for edge in edges[low:high]:
            if edge.target != 0:
                at, front = front, front + 1
            else:
                at = back = back - 1
            sources[at] = base + parent_of(edge.origin)
            targets[at] = pairs[pair_of(pairs, Hash(edge.target)) + 1]
            labels[at] = label_of(edge.origin) - 1
    return front
