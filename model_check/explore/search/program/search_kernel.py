"""The loops of breadth-first search.

`enter` enters the initial states. Then each slice of the frontier goes through three phases, each
run by all workers:

1. `expand`: each worker generates the successors of its part of the slice, a *batch* at a time. It
   keeps those that may be new, the *candidates*.
2. `claim`: each worker enters the candidates that belong to its shard, in order. The first of
   equal states wins.
3. `absorb`: each worker checks the accepted states of its part and closes the gaps. The result is
   the next frontier, in order.
"""

import numpy as np

from ionian.model_check.explore.native.compiling.kernel import (
    EAGER,
    FIXED_WORDS,
    GRAPH,
    MAX_SUCCESSORS,
    NONE,
    STEP_PROPERTIES,
    WIDE,
    extra_of,
    fingerprint_of,
    forget,
    note_end,
    only_sends,
    same_rows,
    same_states,
)
from ionian.model_check.explore.native.compiling.runtime import (
    extra_at,
    fingerprint_at,
    has_fingerprint,
    home,
    insert_fingerprint,
    prefetch,
    put_fingerprint,
    shard_of,
    tail_hash_of,
)
from ionian.model_check.explore.native.kernel_types import (
    Array,
    FingerprintArray,
    Hash,
    UInt16,
    Word,
)
from ionian.model_check.explore.native.records import (
    Heap,
    List,
    Packed,
    Record,
    array_of,
    copy_items,
    inline,
)

from .workspace import (
    Rows,
    Workspace,
    action_of,
    append_steps,
    is_expandable,
    note_failure,
    parent_of,
    position_of,
    tail_at,
    tail_in,
    violated_in_state,
    violated_in_step,
)

BATCH = 2048
"""A batch ends with the state that brings it to this many steps, or fills half of its buffer."""
AHEAD = 256
"""The number of fingerprints whose slots are prefetched together."""


class Edge(Record):
    """A step of the graph for liveness."""

    origin: Word
    target: Word
    """The fingerprint of the state after it; 0 outside the scope."""


class Searcher(Workspace):
    """The memory of a worker. Its counts are those of the current slice."""

    candidates: Rows = inline()
    """Their fingerprints may be wide, so these are in an array of their own."""
    candidate_count: Word
    accepted_count: Word
    is_mostly_new: Word
    """Whether several workers leave all lookups to `claim`."""
    enabled: List[Word]
    """The steps of each action."""
    new: List[Word]
    """The new states of each action."""
    possible_deadlocks: List[Word]
    """The bits of `possible_deadlocks.py`."""
    edges: Packed[Edge]
    edge_count: Word
    edge_room: Word


def move_row(rows: Rows, start: Word, tail: Word, k: Word) -> None:
    """Make the state at `start` row k of its buffer. It moves to the front, or stays."""
    words, to = rows.words, rows.starts[k]
    if to != start:
        for j in range(FIXED_WORDS + tail):
            words[to + j] = words[start + j]
    rows.starts[k + 1] = to + FIXED_WORDS + tail


def forget_dead(worker: Searcher, rows: Array[Word], start: Word, tail: Word, first: Word) -> None:
    """Remove the dead messages from the steps of one state, and move their rows together.

    These steps are the rows from `first` on. Most change nothing; these have no dead messages.
    """
    steps, count = worker.steps, worker.notes.rows
    after = array_of(steps.words, steps.word_room)
    notes = array_of(worker.notes.array, worker.notes.size)
    end = steps.starts[first]
    for k in range(first, count):
        at, end = end, steps.starts[k + 1]
        left = end - at - FIXED_WORDS
        if not same_rows(rows, start, FIXED_WORDS + tail, after, at, FIXED_WORDS + left):
            left, tail_hash = forget(after, at, left, Hash(steps.hashes[k]), notes)
            steps.hashes[k] = Word(tail_hash)
            if only_sends(rows, start, tail, after, at, left) and not same_rows(
                rows, start, FIXED_WORDS + tail, after, at, FIXED_WORDS + left
            ):
                send_first(worker, first, k, at, left)
                return
        move_row(steps, at, left, k)
    worker.notes.words = steps.starts[count]


def send_first(worker: Searcher, first: Word, k: Word, start: Word, tail: Word) -> None:
    """Partial-order reduction: step k only adds messages, and replaces all from `first` on."""
    steps = worker.steps
    move_row(steps, start, tail, first)
    steps.hashes[first], steps.origins[first] = steps.hashes[k], steps.origins[k]
    worker.notes.rows, worker.notes.words = first + 1, steps.starts[first + 1]


def note_terminal(
    worker: Searcher, rows: Array[Word], start: Word, tail: Word, parent: Word
) -> None:
    """Count a state without steps, or record it as a deadlock."""
    notes = array_of(worker.notes.array, worker.notes.size)
    evaluated = array_of(worker.evaluated, worker.evaluated.count)
    marks = array_of(worker.possible_deadlocks, worker.possible_deadlocks.count)
    note_end(rows, start, tail, parent, notes, evaluated, marks)


def generate(
    worker: Searcher, frontier: Array[Word], offsets: Array[Word], low: Word, high: Word
) -> Word:
    """Make a batch of the successors of the states from `low` on. Returns the first state left.

    It stops early at a state whose steps do not fit, are too many, or have an undefined expression.
    """
    notes = worker.notes
    notes.rows = notes.words = 0
    for parent in range(low, high):
        start, tail, first = offsets[parent], tail_at(offsets, parent), notes.rows
        if first >= BATCH or 2 * notes.words > worker.steps.word_room:
            return parent
        if is_expandable(worker, frontier, start, tail):
            tail_hash = tail_hash_of(frontier, start + FIXED_WORDS, tail)
            append_steps(worker, worker.steps, frontier, start, tail, tail_hash, parent)
            if notes.is_full:
                return parent
            if notes.position == 0:
                note_terminal(worker, frontier, start, tail, parent)
            if EAGER:
                forget_dead(worker, frontier, start, tail, first)
        if notes.undefined or notes.position > MAX_SUCCESSORS:
            return parent
    return high


def examine(worker: Searcher, frontier: Array[Word], offsets: Array[Word]) -> None:
    """Check the steps of a batch, and compute the fingerprint of the state after each.

    The fingerprints replace the hashes of the tails. A step that changes nothing gets 0.
    """
    steps, idle_parent = worker.steps, NONE
    starts, hashes, origins, enabled = steps.starts, steps.hashes, steps.origins, worker.enabled
    after = array_of(steps.words, steps.word_room)
    for k in range(worker.notes.rows):
        at, origin = starts[k], origins[k]
        if GRAPH and starts[k + 1] == at:
            hashes[k] = 0
            add_edge(worker, origin, 0)
            continue
        enabled[action_of(origin)] += 1
        parent, left = parent_of(origin), tail_in(steps, k)
        start, tail = offsets[parent], tail_at(offsets, parent)
        is_idle = same_states(frontier, start, tail, after, at, left)
        # All steps of a state that change nothing are equal, so check only one of them.
        if STEP_PROPERTIES and not (is_idle and idle_parent == parent):
            violated = violated_in_step(worker, frontier, start, tail, steps, k)
            if worker.notes.undefined:
                worker.next_parent = parent
                return
            note_failure(worker.bad_step, origin, violated)
        if is_idle:
            idle_parent = parent
            hashes[k] = 0
        else:
            hashes[k] = Word(fingerprint_of(after, at, left, Hash(hashes[k])))
            if GRAPH:
                add_edge(worker, origin, hashes[k])


def add_edge(worker: Searcher, origin: Word, target: Word) -> None:
    """Record a step for the graph."""
    edge = worker.edges[worker.edge_count]
    edge.origin, edge.target = origin, target
    worker.edge_count += 1


def read_ahead(
    marks: Array[Hash], count: Word, table: FingerprintArray, shards: Word, shard_size: Word
) -> None:
    """Prefetch the table slots of some fingerprints, and the slots after them.

    These loads do not wait for each other.
    """
    for k in range(count):
        slot = shard_of(marks[k], shards) * shard_size + home(marks[k], shard_size)
        index = slot * (1 + 2 * WIDE)
        prefetch(table, index)
        prefetch(table, index + 8)


def not_recent(
    worker: Searcher,
    low: Word,
    recent: FingerprintArray,
    numbers: Array[Word],
    marks: Array[Hash],
    extras: Array[Hash],
) -> Word:
    """List those of the next steps that lead to a state which this worker has not met lately.

    Returns their count. Most duplicates are in `recent`, which fits a core's cache. The loop has no
    branch that is hard to predict.
    """
    steps, hashes, count = worker.steps, worker.steps.hashes, 0
    after = array_of(steps.words, steps.word_room)
    for k in range(low, min(low + AHEAD, worker.notes.rows)):
        mark, extra = Hash(hashes[k]), Hash(0)
        if WIDE and mark != 0:
            extra = extra_of(after, steps.starts[k], tail_in(steps, k))
        slot = home(mark, recent.size // (1 + 2 * WIDE))
        numbers[count], marks[count], extras[count] = k, mark, extra
        changed = (fingerprint_at(recent, slot, WIDE) ^ mark) | extra_at(recent, slot, WIDE) ^ extra
        count += int(mark != 0) & int(changed != 0)
        put_fingerprint(recent, slot, mark, extra, WIDE)
    return count


def keep_unknown(
    worker: Searcher,
    fingerprints: FingerprintArray,
    recent: FingerprintArray,
    table: FingerprintArray,
    shards: Word,
    shard_size: Word,
) -> None:
    """Add the states of a batch that may be new to the candidates and their `fingerprints`.

    A single worker also enters them into the table; several do that in `claim`.
    """
    numbers = np.empty(AHEAD, np.int64)
    marks, extras = np.empty(AHEAD, np.uint64), np.empty(AHEAD, np.uint64)
    looks_up = shards == 1 or not worker.is_mostly_new
    for low in range(0, worker.notes.rows, AHEAD):
        count = not_recent(worker, low, recent, numbers, marks, extras)
        if looks_up:
            read_ahead(marks, count, table, shards, shard_size)
        for i in range(count):
            mark, extra = Hash(marks[i]), Hash(extras[i])
            if shards == 1:
                is_known = not insert_fingerprint(table, 0, shard_size, mark, extra, WIDE)
            else:
                shard = shard_of(mark, shards)
                is_known = looks_up and has_fingerprint(table, shard, shard_size, mark, extra, WIDE)
            if not is_known:
                put_fingerprint(fingerprints, worker.candidate_count, mark, extra, WIDE)
                add_candidate(worker, Word(numbers[i]))


def add_candidate(worker: Searcher, k: Word) -> None:
    """Copy the state after step k."""
    steps, candidates, count = worker.steps, worker.candidates, worker.candidate_count
    end, length = candidates.starts[count], FIXED_WORDS + tail_in(steps, k)
    copy_items(candidates.words[end:], steps.words[steps.starts[k] :], length)
    candidates.starts[count + 1], candidates.origins[count] = end + length, steps.origins[k]
    worker.candidate_count = count + 1


def may_overflow(worker: Searcher) -> bool:
    """Whether the states or the edges of a batch may not fit into their buffers."""
    notes, candidates, count = worker.notes, worker.candidates, worker.candidate_count
    if count + notes.rows + 1 >= candidates.row_room:
        return True
    if candidates.starts[count] + notes.words + 64 >= candidates.word_room:
        return True
    return GRAPH != 0 and worker.edge_count + notes.rows > worker.edge_room


def expand(
    heap: Array[Word],
    address: Word,
    frontier: Array[Word],
    offsets: Array[Word],
    low: Word,
    high: Word,
    fingerprints: FingerprintArray,
    recent: FingerprintArray,
    table: FingerprintArray,
    shards: Word,
    shard_size: Word,
) -> None:
    """Phase 1: generate and check the steps of the states low..high-1.

    Stops early at `next_parent` if the buffers are nearly full.
    """
    worker = Searcher(Heap(heap), address)
    notes, evaluated = worker.notes, worker.evaluated
    worker.next_parent = low
    while worker.next_parent < high and not notes.undefined:
        first = worker.next_parent
        copy_items(worker.evaluated_before, evaluated, evaluated.count)
        worker.next_parent = generate(worker, frontier, offsets, first, high)
        if notes.undefined or notes.position > MAX_SUCCESSORS:
            return
        notes.is_full |= may_overflow(worker)
        if notes.is_full:
            worker.next_parent = first
            copy_items(evaluated, worker.evaluated_before, evaluated.count)
            return
        examine(worker, frontier, offsets)
        if not notes.undefined:
            keep_unknown(worker, fingerprints, recent, table, shards, shard_size)


def claim(
    fingerprints: FingerprintArray,
    accepted: Array[bool],
    count: Word,
    shard: Word,
    table: FingerprintArray,
    shards: Word,
    shard_size: Word,
) -> None:
    """Phase 2 for one shard: enter its fingerprints into the table, in order.

    `accepted` then says which of them were new.
    """
    numbers, marks = np.empty(AHEAD, np.int64), np.empty(AHEAD, np.uint64)
    for low in range(0, count, AHEAD):
        # Collect them without a branch, because the processor would mispredict it half the time.
        owned = 0
        for k in range(low, min(count, low + AHEAD)):
            mark = fingerprint_at(fingerprints, k, WIDE)
            numbers[owned], marks[owned] = k, mark
            owned += Word(shard_of(mark, shards) == shard)
        read_ahead(marks, owned, table, shards, shard_size)
        for i in range(owned):
            number = Word(numbers[i])
            extra = extra_at(fingerprints, number, WIDE)
            is_new = insert_fingerprint(table, shard, shard_size, Hash(marks[i]), extra, WIDE)
            # Write rarely, because all workers share these cache lines.
            if accepted[number] != is_new:
                accepted[number] = is_new


def absorb(
    heap: Array[Word],
    address: Word,
    accepted: Array[bool],
    low: Word,
    children: Array[UInt16],
    positions: Array[UInt16],
) -> None:
    """Phase 3: check the accepted states, and move their rows together.

    Also write their `positions`, and count the `children` of each parent from `low` on.
    """
    worker = Searcher(Heap(heap), address)
    candidates, kept = worker.candidates, 0
    rows = array_of(candidates.words, candidates.word_room)
    for k in range(worker.candidate_count):
        if not accepted[k]:
            continue
        origin, tail = candidates.origins[k], tail_in(candidates, k)
        move_row(candidates, candidates.starts[k], tail, kept)
        children[parent_of(origin) - low] += 1
        positions[kept] = position_of(origin)
        worker.new[action_of(origin)] += 1
        violated = violated_in_state(worker, rows, candidates.starts[kept], tail)
        if worker.notes.undefined:
            worker.next_parent = parent_of(origin)
            return
        note_failure(worker.bad_state, origin, violated)
        kept += 1
    worker.accepted_count = kept


def enter(
    heap: Array[Word],
    address: Word,
    accepted: Array[bool],
    table: FingerprintArray,
    shards: Word,
    shard_size: Word,
) -> None:
    """Enter the candidates into the table as initial states. `absorb` then checks the new ones."""
    worker = Searcher(Heap(heap), address)
    candidates = worker.candidates
    rows = array_of(candidates.words, candidates.word_room)
    for k in range(worker.candidate_count):
        start, tail = candidates.starts[k], tail_in(candidates, k)
        mark = fingerprint_of(rows, start, tail, tail_hash_of(rows, start + FIXED_WORDS, tail))
        shard, extra = shard_of(mark, shards), extra_of(rows, start, tail)
        accepted[k] = insert_fingerprint(table, shard, shard_size, mark, extra, WIDE)
        candidates.origins[k] = k << 24
