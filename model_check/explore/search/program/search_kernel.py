"""The loops of breadth-first search. `kernel.py` describes their buffers.

`enter` enters the initial states. Then each slice of the frontier goes through three phases, each
run by all workers:

1. `expand`: each worker generates the successors of its part of the slice, and keeps those that may
   be new.
2. `claim`: each worker enters the kept states that belong to its shard, in order. The first of
   equal states wins.
3. `absorb`: each worker checks the accepted states of its part and closes the gaps. The result is
   the next frontier, in order.
"""

from __future__ import annotations

import numpy as np

from ionian.model_check.explore.native.compiling.kernel import (
    ACCEPTED,
    AHEAD,
    BATCH,
    EAGER,
    EDGES,
    FIXED_WORDS,
    FOUND,
    FOUND_END,
    FULL,
    GENERATED,
    GRAPH,
    MAX_SUCCESSORS,
    MOSTLY_NEW,
    NEXT_PARENT,
    NONE,
    POSITION,
    ROWS,
    STATE_BAD,
    STATE_PROPERTY,
    STEP_BAD,
    STEP_PROPERTIES,
    STEP_PROPERTY,
    UNDEFINED,
    WIDE,
    WORDS,
    check_state,
    check_step,
    expandable,
    extra_of,
    fingerprint_of,
    forget,
    length_at,
    note_end,
    only_sends,
    same_rows,
    same_states,
    successors,
    truth_of,
)
from ionian.model_check.explore.native.compiling.runtime import (
    copy_words,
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
    UInt8,
    UInt16,
    Word,
)


def forget_dead(
    rows: Array[Word],
    start: Word,
    tail: Word,
    first: Word,
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    notes: Array[Word],
) -> None:
    """Remove the dead messages from the steps of one state, and move their rows together.

    These steps are the rows from `first` on.

    If a step then only adds messages, it is the only one that stays. Most steps change nothing;
    these have no dead messages.
    """
    end = cand_at[first]
    for k in range(first, notes[ROWS]):
        at = cand_at[k]
        length = cand_at[k + 1] - at
        if not same_rows(rows, start, FIXED_WORDS + tail, cand, at, length):
            left, cand_tail[k] = forget(cand, at, length - FIXED_WORDS, cand_tail[k], notes)
            length = FIXED_WORDS + left
            if only_sends(rows, start, tail, cand, at, left) and not same_rows(
                rows, start, FIXED_WORDS + tail, cand, at, length
            ):
                send_first(first, k, length, cand, cand_at, cand_tail, cand_meta, notes)
                return
        if end != at:
            for j in range(length):
                cand[end + j] = cand[at + j]
        cand_at[k] = end
        end += length
    cand_at[notes[ROWS]] = end
    notes[WORDS] = end


def send_first(
    first: Word,
    k: Word,
    length: Word,
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    notes: Array[Word],
) -> None:
    """Partial-order reduction: row k replaces all rows from `first` on."""
    at, to = cand_at[k], cand_at[first]
    for j in range(length):
        cand[to + j] = cand[at + j]
    cand_at[first + 1] = to + length
    cand_tail[first] = cand_tail[k]
    cand_meta[first] = cand_meta[k]
    notes[ROWS] = first + 1
    notes[WORDS] = to + length


def generate(
    frontier: Array[Word],
    offsets: Array[Word],
    parent: Word,
    high: Word,
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    notes: Array[Word],
    evaluated: Array[Word],
    saved: Array[Word],
) -> Word:
    """Generate the successors of the states from `parent` on, until the batch is full.

    Returns the first state that is not finished.

    The search stops early at a state if the buffers are too small (`notes[FULL]`), if an expression
    is undefined (`notes[UNDEFINED]`), or if the state has too many steps. `saved` keeps the counts
    of `evaluated` from before the batch, and from before the current state. They are restored if
    the work must be repeated.
    """
    actions = evaluated.size
    for j in range(actions):
        saved[j] = evaluated[j]
    notes[ROWS] = 0
    notes[WORDS] = 0
    while parent < high and notes[ROWS] < BATCH:
        start = offsets[parent]
        tail = length_at(offsets, parent) - FIXED_WORDS
        if expandable(frontier, start, tail, notes):
            count_before, end_before = notes[ROWS], notes[WORDS]
            notes[POSITION] = 0
            copy_words(saved, actions, evaluated, 0, actions)
            tail_hash = tail_hash_of(frontier, start + FIXED_WORDS, tail)
            successors(
                frontier,
                start,
                tail,
                tail_hash,
                parent,
                cand,
                cand_at,
                cand_tail,
                cand_meta,
                notes,
                evaluated,
            )
            if notes[FULL] != 0:
                notes[ROWS], notes[WORDS] = count_before, end_before
                for j in range(actions):
                    evaluated[j] = saved[actions + j]
                return parent
            if notes[POSITION] == 0:
                note_end(frontier, start, tail, parent, notes, evaluated)
            if EAGER:
                forget_dead(
                    frontier, start, tail, count_before, cand, cand_at, cand_tail, cand_meta, notes
                )
        if notes[UNDEFINED] != 0 or notes[POSITION] > MAX_SUCCESSORS:
            return parent
        parent += 1
    return parent


def examine(
    rows: Array[Word],
    offsets: Array[Word],
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    notes: Array[Word],
    enabled: Array[Word],
    seen: Array[Word],
    edges: Array[Hash],
) -> None:
    """Check the steps of a batch, and compute the fingerprint of the state after each.

    The fingerprints replace the hashes in `cand_tail`. A step that changes nothing gets 0.
    """
    idle = NONE
    for k in range(notes[ROWS]):
        at = cand_at[k]
        length = length_at(cand_at, k)
        meta = cand_meta[k]
        parent = meta >> 40
        if GRAPH and cand_at[k + 1] == at:
            cand_tail[k] = Hash(0)
            add_edge(edges, notes, meta, cand_tail[k])
            continue
        enabled[meta & 255] += 1
        notes[GENERATED] += 1
        start = offsets[parent]
        before = length_at(offsets, parent)
        same = same_states(rows, start, before, cand, at, length)
        # All steps of a state that change nothing are equal, so check only one of them.
        if STEP_PROPERTIES and not (same and idle == parent):
            bad = check_step(
                rows, start, before - FIXED_WORDS, cand, at, length - FIXED_WORDS, notes, seen
            )
            if notes[UNDEFINED] != 0:
                notes[NEXT_PARENT] = parent
                return
            if bad != NONE and notes[STEP_BAD] == NONE:
                notes[STEP_BAD] = meta
                notes[STEP_PROPERTY] = bad
        if same:
            idle = parent
            cand_tail[k] = Hash(0)
        else:
            cand_tail[k] = fingerprint_of(cand, at, length - FIXED_WORDS, cand_tail[k])
            if GRAPH:
                add_edge(edges, notes, meta, cand_tail[k])


def add_edge(edges: Array[Hash], notes: Array[Word], meta: Word, mark: Hash) -> None:
    """Record a step for the graph."""
    edges[notes[EDGES]] = meta
    edges[notes[EDGES] + 1] = mark
    notes[EDGES] += 2


def read_ahead(
    hashes: Array[Hash],
    low: Word,
    high: Word,
    table: FingerprintArray,
    shards: Word,
    shard_size: Word,
) -> None:
    """Prefetch the table slots of some fingerprints, and the slots after them.

    These loads do not wait for each other.
    """
    for k in range(low, high):
        place = (shard_of(hashes[k], shards) * shard_size + home(hashes[k], shard_size)) * (
            1 + 2 * WIDE
        )
        prefetch(table, place)
        prefetch(table, place + 8)


def not_recent(
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    low: Word,
    high: Word,
    recent: FingerprintArray,
    rows: Array[Word],
    marks: Array[Hash],
    extras: Array[Hash],
) -> Word:
    """List the rows in low..high-1 that change the state and are not recent, and count them.

    A row is recent if this worker has found it lately.

    Most duplicates are found in `recent`, which fits a core's cache. The loop has no branch that is
    hard to predict.
    """
    count = 0
    for k in range(low, high):
        mark, extra = cand_tail[k], Hash(0)
        if WIDE and mark != 0:
            extra = extra_of(cand, cand_at[k], length_at(cand_at, k) - FIXED_WORDS)
        spot = home(mark, recent.size // (1 + 2 * WIDE))
        rows[count], marks[count], extras[count] = k, mark, extra
        count += int(mark != 0) & int(
            (fingerprint_at(recent, spot, WIDE) ^ mark) | (extra_at(recent, spot, WIDE) ^ extra)
            != 0
        )
        put_fingerprint(recent, spot, mark, extra, WIDE)
    return count


def keep_unknown(
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    found: Array[Word],
    found_at: Array[Word],
    found_hash: FingerprintArray,
    found_meta: Array[Word],
    recent: FingerprintArray,
    table: FingerprintArray,
    shards: Word,
    shard_size: Word,
    notes: Array[Word],
) -> None:
    """Copy the states of a batch that may be new to `found`.

    A single worker also enters them into the table; several do that in `claim`.
    """
    rows, marks, extras = (
        np.empty(AHEAD, np.int64),
        np.empty(AHEAD, np.uint64),
        np.empty(AHEAD, np.uint64),
    )
    looks = shards == 1 or notes[MOSTLY_NEW] == 0
    for low in range(0, notes[ROWS], AHEAD):
        count = not_recent(
            cand,
            cand_at,
            cand_tail,
            low,
            min(low + AHEAD, notes[ROWS]),
            recent,
            rows,
            marks,
            extras,
        )
        if looks:
            read_ahead(marks, 0, count, table, shards, shard_size)
        for i in range(count):
            k, mark, extra = rows[i], marks[i], extras[i]
            if shards == 1:
                known = not insert_fingerprint(table, 0, shard_size, mark, extra, WIDE)
            else:
                known = looks and has_fingerprint(
                    table, shard_of(mark, shards), shard_size, mark, extra, WIDE
                )
            if not known:
                number, end, length = notes[FOUND], notes[FOUND_END], length_at(cand_at, k)
                copy_words(found, end, cand, cand_at[k], length)
                found_at[number + 1] = end + length
                put_fingerprint(found_hash, number, mark, extra, WIDE)
                found_meta[number] = cand_meta[k]
                notes[FOUND] = number + 1
                notes[FOUND_END] = end + length


def may_overflow(
    found: Array[Word], found_at: Array[Word], edges: Array[Hash], notes: Array[Word]
) -> bool:
    """Whether the states or the edges of a batch may not fit into their buffers."""
    count = notes[ROWS]
    if notes[FOUND] + count + 1 >= found_at.size:
        return True
    if notes[FOUND_END] + notes[WORDS] + 64 >= found.size:
        return True
    return GRAPH != 0 and notes[EDGES] + 2 * count > edges.size


def expand(
    frontier: Array[Word],
    offsets: Array[Word],
    low: Word,
    high: Word,
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    found: Array[Word],
    found_at: Array[Word],
    found_hash: FingerprintArray,
    found_meta: Array[Word],
    recent: FingerprintArray,
    table: FingerprintArray,
    shards: Word,
    shard_size: Word,
    notes: Array[Word],
    evaluated: Array[Word],
    saved: Array[Word],
    enabled: Array[Word],
    seen: Array[Word],
    edges: Array[Hash],
) -> None:
    """Phase 1: generate and check the steps of the states low..high-1.

    Stops early at a state if the buffers are nearly full.
    """
    parent = low
    while parent < high:
        first = parent
        parent = generate(
            frontier,
            offsets,
            first,
            high,
            cand,
            cand_at,
            cand_tail,
            cand_meta,
            notes,
            evaluated,
            saved,
        )
        if notes[UNDEFINED] != 0 or notes[POSITION] > MAX_SUCCESSORS:
            notes[NEXT_PARENT] = parent
            return
        if may_overflow(found, found_at, edges, notes) or (parent == first and notes[FULL] != 0):
            notes[NEXT_PARENT] = first
            notes[FULL] = 1
            for j in range(evaluated.size):
                evaluated[j] = saved[j]
            return
        notes[FULL] = 0
        examine(frontier, offsets, cand, cand_at, cand_tail, cand_meta, notes, enabled, seen, edges)
        if notes[UNDEFINED] != 0:
            return
        keep_unknown(
            cand,
            cand_at,
            cand_tail,
            cand_meta,
            found,
            found_at,
            found_hash,
            found_meta,
            recent,
            table,
            shards,
            shard_size,
            notes,
        )
    notes[NEXT_PARENT] = high


def claim(
    found_hash: FingerprintArray,
    accepted: Array[bool],
    count: Word,
    table: FingerprintArray,
    shard: Word,
    shards: Word,
    shard_size: Word,
    own: Array[Word],
    own_hash: Array[Hash],
    notes: Array[Word],
) -> None:
    """Phase 2 for one shard: enter its fingerprints into the table, in order.

    `accepted` says which of them were new.

    `own` and `own_hash` are buffers for the positions and the fingerprints that belong to this
    shard.
    """
    low = 0
    while low < count:
        high = min(count, low + AHEAD)
        # Collect them without a branch, because the processor would mispredict it half the time.
        mine = 0
        for k in range(low, high):
            own[mine] = k
            mark = fingerprint_at(found_hash, k, WIDE)
            own_hash[mine] = mark
            mine += Word(shard_of(mark, shards) == shard)
        read_ahead(own_hash, 0, mine, table, shards, shard_size)
        for j in range(mine):
            new = insert_fingerprint(
                table, shard, shard_size, own_hash[j], extra_at(found_hash, own[j], WIDE), WIDE
            )
            # Write rarely, because all workers share these cache lines.
            if accepted[own[j]] != new:
                accepted[own[j]] = new
        low = high


def absorb(
    found: Array[Word],
    found_at: Array[Word],
    found_meta: Array[Word],
    accepted: Array[bool],
    count: Word,
    low: Word,
    children: Array[UInt16],
    positions: Array[UInt16],
    notes: Array[Word],
    new: Array[Word],
    seen: Array[Word],
) -> None:
    """Phase 3: check the accepted states, and move their rows together.

    Also count the children of each parent.
    """
    kept = 0
    for k in range(count):
        if accepted[k]:
            start = found_at[k]
            length = length_at(found_at, k)
            end = found_at[kept]
            if end != start:
                for j in range(length):
                    found[end + j] = found[start + j]
            meta = found_meta[k]
            children[(meta >> 40) - low] += 1
            positions[kept] = (meta >> 24) & 65535
            new[meta & 255] += 1
            found_at[kept + 1] = end + length
            kept += 1
            bad = check_state(found, end, length - FIXED_WORDS, notes, seen)
            if notes[UNDEFINED] != 0:
                notes[NEXT_PARENT] = meta >> 40
                return
            if bad != NONE and notes[STATE_BAD] == NONE:
                notes[STATE_BAD] = meta
                notes[STATE_PROPERTY] = bad
    notes[ACCEPTED] = kept


def enter(
    rows: Array[Word],
    offsets: Array[Word],
    count: Word,
    table: FingerprintArray,
    shards: Word,
    shard_size: Word,
    accepted: Array[bool],
    meta: Array[Word],
) -> None:
    """Enter the initial states into the table. `absorb` then checks those that are new."""
    for k in range(count):
        start = offsets[k]
        tail = offsets[k + 1] - start - FIXED_WORDS
        mark = fingerprint_of(rows, start, tail, tail_hash_of(rows, start + FIXED_WORDS, tail))
        accepted[k] = insert_fingerprint(
            table, shard_of(mark, shards), shard_size, mark, extra_of(rows, start, tail), WIDE
        )
        meta[k] = k << 24


def describe(
    rows: Array[Word],
    offsets: Array[Word],
    hashes: Array[Hash],
    truth: Array[UInt8],
    notes: Array[Word],
) -> None:
    """Write what the graph needs to know of some states.

    It needs their fingerprints, and the truth of the temporal properties' predicates in them.
    """
    at = 0
    for k in range(hashes.size):
        start = offsets[k]
        tail = offsets[k + 1] - start - FIXED_WORDS
        hashes[k] = fingerprint_of(rows, start, tail, tail_hash_of(rows, start + FIXED_WORDS, tail))
        at = truth_of(rows, start, tail, notes, truth, at)
        if notes[UNDEFINED] != 0:
            notes[NEXT_PARENT] = k
            return
