"""The two phases of a round. The program has the text of these functions, and compiles them.

`kept` has the rows of all states. Each row is preceded by its cover masks (`message_masks.py`), and
the fields of a `KeptRow`. The generated functions get a row as that array and an offset.

A slot of a worker's `table` is key << 32 | offset; a retired state leaves the offset 0. The *mark*
of a successor is key << 32 | the order of its elements, or 0 if it needs no lookup. It is stored as
the hash of its row. The label in its origin holds the ties of that order.
"""

from collections.abc import Callable, Iterator

import numpy as np

from ionian.model_check.explore.native.compiling.kernel import (
    FIXED_WORDS,
    MAX_SUCCESSORS,
    NONE,
    check_step,
    fingerprint_of,
    forget,
)
from ionian.model_check.explore.native.compiling.runtime import (
    copy_words,
    count_bits,
    home,
    prefetch,
    tail_hash_of,
    tail_insert,
)
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word, generated
from ionian.model_check.explore.native.records import Heap, Items, List, Record, array_of, inline
from ionian.model_check.explore.search.program.workspace import (
    Rows,
    Workspace,
    append_steps,
    is_expandable,
    label_of,
    note_failure,
    parent_of,
    position_of,
    tail_in,
    violated_in_state,
    violated_in_step,
)

RETIRED = 1 << 32
HALF = 0xFFFFFFFF
BLOCK = 1 << 19
GROWTH = 4096
"""The maximum number of words that saturation adds to a row.

Further messages are sent by ordinary steps.
"""
MAX_PER_KEY = 64
"""The maximum number of states under the key of a core. More would make the search quadratic."""
AHEAD = 32
SIBLINGS = 64

# Placeholders for the generated functions and constants.
HEADER = WATCHES = 0
core_hash: Callable[[Array[Word], Word], Hash] = generated
fill_cover_mask: Callable[[Array[Word], Word, Array[Word]], None] = generated
key_of: Callable[[Array[Word], Word, Word], tuple[Hash, Word, Word]] = generated
same_core: Callable[[Array[Word], Word, Word, Array[Word], Word, Word], bool] = generated
within: Callable[[Array[Word], Word, Word, Array[Word], Word, Word, Array[Word]], bool] = generated
covered: Callable[
    [Array[Word], Word, Word, Array[Word], Word, Word, Array[Word], Word, Word, Word], bool
] = generated
saturate: Callable[[Workspace, Array[Word], Word, Word], Word] = generated


class KeptRow(Items[Word]):
    """A kept state."""

    shape: Word
    """The length of its tail << 33 | RETIRED | the order of its elements. A retired state has the
    offset of the state that covers it in place of the order.
    """
    link: Word
    """The offset of its parent << 16 | the position of the step. Initial state i has parent ~i."""


class Cursor(Record):
    """How far a worker has come: in its block of `kept`, its table, and the successors it owns."""

    end: Word
    limit: Word
    spare: Word
    """Its next block, or NONE."""
    taken: Word
    decided: Word


class Coverer(Workspace):
    """The memory of a worker. All workers are in one heap. Their `steps` serve saturation."""

    successors: Rows
    """Those of the round, which all workers share."""
    part: Rows = inline()
    """The same buffer, with room only up to the end of this worker's part."""
    first_row: Word
    end_row: Word
    """It has written the rows first_row..end_row-1 in phase 1."""
    workers: List[Coverer]
    sends: List[Word]
    """The steps of each action that saturation has taken."""
    cursor: Cursor = inline()


def tail_of(kept: Array[Word], at: Word) -> Word:
    """The length of a kept state's tail."""
    return KeptRow(Heap(kept), at).shape >> 33


def set_header(kept: Array[Word], at: Word, link: Word, tail: Word, mark: Hash) -> None:
    """Write the fields of a new state."""
    row = KeptRow(Heap(kept), at)
    row.link, row.shape = link, tail << 33 | Word(mark & HALF)


def mark_row(steps: Rows, k: Word) -> None:
    """Compute the mark of a successor, and the ties of its order."""
    rows = array_of(steps.words, steps.word_room)
    key, order, ties = key_of(rows, steps.starts[k], tail_in(steps, k))
    steps.hashes[k] = Word(max(key >> 32, 1) << 32 | Hash(order))
    steps.origins[k] |= ties << 8


def violated_in_stutter(worker: Coverer, kept: Array[Word], at: Word, tail: Word) -> Word:
    """The number of the first property that a step violates if it keeps the core, or NONE."""
    notes = array_of(worker.notes.array, worker.notes.size)
    return check_step(
        kept, at, tail, kept, at, tail, notes, array_of(worker.seen, worker.seen.count)
    )


def has_all(rows: Array[Word], start: Word, tail: Word, other: Word, length: Word) -> bool:
    """Whether a row has the tail and all bits of another one with the same core."""
    missing = tail ^ length
    for j in range(FIXED_WORDS):
        missing |= rows[other + j] & ~rows[start + j]
    for j in range(FIXED_WORDS, FIXED_WORDS + min(tail, length)):
        missing |= rows[other + j] ^ rows[start + j]
    return missing == 0


def mark_steps(
    worker: Coverer, kept: Array[Word], at: Word, tail: Word, first: Word, siblings: Array[Word]
) -> None:
    """Check the steps of a state, which are the rows from `first` on, and mark them.

    Several steps often lead to one core. `siblings` has the last row for each hash, plus 1.
    """
    steps, notes = worker.part, array_of(worker.notes.array, worker.notes.size)
    rows, marks, origins = array_of(steps.words, steps.word_room), steps.hashes, steps.origins
    for k in range(first, worker.notes.rows):
        start, length = steps.starts[k], tail_in(steps, k)
        marks[k] = 0
        if same_core(rows, start, length, kept, at, tail):
            worker.notes.idle_step = origins[k]
            if within(rows, start, length, kept, at, tail, notes):
                continue
        slot = home(core_hash(rows, start), SIBLINGS)
        j = siblings[slot] - 1
        other, other_length = steps.starts[max(j, first)], tail_in(steps, max(j, first))
        if j < first or not same_core(rows, start, length, rows, other, other_length):
            violated = violated_in_step(worker, kept, at, tail, steps, k)
            note_failure(worker.bad_step, origins[k], violated)
            mark_row(steps, k)
        elif has_all(rows, other, other_length, start, length):
            continue
        else:
            marks[k] = marks[j]
            origins[k] |= label_of(origins[j]) << 8
            if has_all(rows, start, length, other, other_length):
                marks[j] = 0
        siblings[slot] = k + 1
    if worker.notes.idle_step != NONE:
        violated = violated_in_stutter(worker, kept, at, tail)
        note_failure(worker.bad_step, worker.notes.idle_step, violated)


def expand_part(
    heap: Array[Word], address: Word, parents: Array[Word], low: Word, high: Word, kept: Array[Word]
) -> None:
    """Phase 1 for the parents low..high-1."""
    worker = Coverer(Heap(heap), address)
    notes, siblings = worker.notes, np.zeros(SIBLINGS, np.int64)
    for p in range(low, high):
        if p + 2 < high:
            prefetch_row(kept, parents[p + 2])
        at = parents[p]
        tail = tail_of(kept, at)
        worker.next_parent = p
        if is_expandable(worker, kept, at, tail):
            first, notes.idle_step = notes.rows, NONE
            append_steps(worker, worker.part, kept, at, tail, Hash(0), p)
            mark_steps(worker, kept, at, tail, first, siblings)
        if notes.is_full or notes.undefined or notes.position > MAX_SUCCESSORS:
            return


def mark_initial(heap: Array[Word], address: Word, count: Word) -> None:
    """Mark initial states, as if each were the only successor of its parent."""
    states = Rows(Heap(heap), address)
    for k in range(count):
        states.origins[k] = k << 40
        mark_row(states, k)


def prefetch_row(rows: Array[Word], at: Word) -> None:
    """Prefetch a row and its header."""
    for line in range((HEADER + FIXED_WORDS + 19) // 8):
        prefetch(rows, at - HEADER + 8 * line)


def tail_near(
    rows: Array[Word], start: Word, length: Word, word: Word, j: Word
) -> tuple[Word, Word]:
    """Whether a tail contains a word, and the place after it. The search begins at place j."""
    if j < length and rows[start + j] == word:
        return True, j + 1
    while j > 0 and rows[start + j - 1] >= word:
        j -= 1
    while j < length and rows[start + j] < word:
        j += 1
    there = j < length and rows[start + j] == word
    return there, j + int(there)


def add_sent(
    worker: Coverer, kept: Array[Word], at: Word, tail: Word, max_tail: Word
) -> tuple[Word, Word]:
    """Add the messages of the worker's `steps`, which only send, to a row while it has room.

    Returns the length of the tail, and how many steps had a new message. If these steps are in
    error or violate a property, nothing is added: expanding the state then finds and reports them.
    """
    steps, notes = worker.steps, array_of(worker.notes.array, worker.notes.size)
    sent, added = array_of(steps.words, steps.word_room), 0
    for k in range(worker.notes.rows):
        start, length = steps.starts[k], tail_in(steps, k)
        if tail + length > max_tail or within(sent, start, length, kept, at, tail, notes):
            continue
        if added == 0 and not may_stutter(worker, kept, at, tail):
            break
        for j in range(FIXED_WORDS):
            kept[at + j] |= sent[start + j]
        near = 0
        for message in steps.words[start + FIXED_WORDS : steps.starts[k + 1]]:
            there, near = tail_near(kept, at + FIXED_WORDS, tail, message, near)
            if not there:
                tail, _ = tail_insert(kept, at + FIXED_WORDS, tail, message, Hash(0))
        fill_cover_mask(kept, at, notes)
        added += 1
    worker.notes.rows = worker.notes.words = 0
    return tail, added


def may_stutter(worker: Coverer, kept: Array[Word], at: Word, tail: Word) -> bool:
    """Whether a step that keeps the core is free of errors and violations."""
    return violated_in_stutter(worker, kept, at, tail) == NONE and not worker.notes.undefined


def is_good(worker: Coverer, kept: Array[Word], at: Word, tail: Word) -> bool:
    """Whether a saturated state is free of errors and violations."""
    return violated_in_state(worker, kept, at, tail) == NONE and not worker.notes.undefined


def offset_for(entry: Hash, mark: Hash) -> Word:
    """The offset in an entry of the table, if it has the key of this mark; else 0."""
    return Word(entry & HALF) if (entry ^ mark) >> 32 == 0 else 0


def slots_for(table: Array[Hash], mark: Hash) -> Iterator[Word]:
    """The slots of the table in which the key of a mark may be."""
    slot = home(mark, table.size)
    while table[slot] != 0:
        yield slot
        slot = (slot + 1) & (table.size - 1)


def find_cover(
    rows: Array[Word],
    start: Word,
    tail: Word,
    mark: Hash,
    ties: Word,
    kept: Array[Word],
    table: Array[Hash],
    notes: Array[Word],
) -> Word:
    """The offset of a kept state that covers a row; 0 if there is none."""
    heap, order = Heap(kept), Word(mark & HALF)
    for slot in slots_for(table, mark):
        at = offset_for(table[slot], mark)
        if at != 0:
            shape = KeptRow(heap, at).shape
            if covered(rows, start, tail, kept, at, shape >> 33, notes, order, ties, shape & HALF):
                return at
    return 0


def cover_bit_count(kept: Array[Word], at: Word) -> Word:
    """The number of bits in a state's cover masks. If these are exact, its cover has as many."""
    masks, count = Items[Word](Heap(kept), at - HEADER), 0
    for word in masks[: HEADER - KeptRow.HEADER]:
        count += count_bits(word)
    return count


def retire(
    at: Word,
    tail: Word,
    mark: Hash,
    ties: Word,
    kept: Array[Word],
    table: Array[Hash],
    notes: Array[Word],
) -> tuple[Word, Word]:
    """Take the states that a new row covers out of the table. Counts these, and the others."""
    heap, order = Heap(kept), Word(mark & HALF)
    left = retired = 0
    for slot in slots_for(table, mark):
        old = offset_for(table[slot], mark)
        if old != 0:
            shape = KeptRow(heap, old).shape
            if cover_bit_count(kept, old) <= cover_bit_count(kept, at) and covered(
                kept, old, shape >> 33, kept, at, tail, notes, shape & HALF, ties, order
            ):
                KeptRow(heap, old).shape = shape & ~HALF | RETIRED | at
                table[slot] = RETIRED
                retired += 1
            else:
                left += 1
    return retired, left


def overflow_mark(kept: Array[Word], at: Word, tail: Word, mark: Hash) -> Hash:
    """The mark of a state whose core has too many states: the key also hashes the messages.

    The lowest 8 bits of the key stay, because they choose the worker.
    """
    whole = fingerprint_of(kept, at, tail, tail_hash_of(kept, at + FIXED_WORDS, tail))
    return mark ^ whole << 40


def occupy(table: Array[Hash], entry: Hash) -> Word:
    """Write an entry into the first free slot. Returns 1 if the slot was never used, else 0."""
    slot = home(entry, table.size)
    while table[slot] & HALF != 0:
        slot = (slot + 1) & (table.size - 1)
    unused = table[slot] == 0
    table[slot] = entry
    return int(unused)


def rehash(old: Array[Hash], new: Array[Hash]) -> Word:
    """Move the entries of a table into another one. Returns their number."""
    taken = 0
    for i in range(old.size):
        if old[i] & HALF != 0:
            taken += occupy(new, old[i])
    return taken


def keep_row(
    worker: Coverer, kept: Array[Word], at: Word, tail: Word, k: Word, table: Array[Hash]
) -> Word:
    """Enter the saturated row of successor k into the table. Returns its status."""
    mark, ties = Hash(worker.successors.hashes[k]), label_of(worker.successors.origins[k])
    notes = array_of(worker.notes.array, worker.notes.size)
    retired, left = retire(at, tail, mark, ties, kept, table, notes)
    if retired == 0 and left >= MAX_PER_KEY:
        mark = overflow_mark(kept, at, tail, mark)
        known = find_cover(kept, at, tail, mark, ties, kept, table, notes)
        if known != 0:
            return -known
    worker.cursor.taken += occupy(table, mark >> 32 << 32 | Hash(at))
    worker.cursor.end = at + FIXED_WORDS + tail
    return retired << 32 | at


def take_room(cursor: Cursor, words: Word) -> Word:
    """The offset for a new row; 0 if this worker needs another block."""
    if cursor.end + HEADER + words > cursor.limit and cursor.spare != NONE:
        cursor.end, cursor.limit = cursor.spare, cursor.spare + BLOCK
        cursor.spare = NONE
    return cursor.end + HEADER if cursor.end + HEADER + words <= cursor.limit else 0


def collect_own(heap: Array[Word], address: Word, mine: Array[bool], own: Array[Word]) -> Word:
    """List the successors whose keys a worker owns. `mine` says so for the low byte of each key."""
    worker = Coverer(Heap(heap), address)
    marks, count = worker.successors.hashes, 0
    for writer in worker.workers:
        for k in range(writer.first_row, writer.end_row):
            own[count] = k
            count += int(marks[k] != 0) & int(mine[marks[k] >> 32 & 255])
    return count


def look_ahead(
    marks: Items[Word], first: Word, own: Array[Word], kept: Array[Word], table: Array[Hash]
) -> None:
    """Prefetch what later successors need: first their table slots, then the rows."""
    for i in range(first + 2 * AHEAD, min(own.size, first + 3 * AHEAD)):
        prefetch(table, home(Hash(marks[own[i]]), table.size))
    for i in range(first + AHEAD, min(own.size, first + 2 * AHEAD)):
        mark = Hash(marks[own[i]])
        for slot in slots_for(table, mark):
            prefetch_row(kept, offset_for(table[slot], mark))


def copy_successor(worker: Coverer, k: Word, kept: Array[Word], at: Word) -> Word:
    """Write a successor and its cover masks to `kept`. Returns the length of its tail."""
    steps, tail = worker.successors, tail_in(worker.successors, k)
    rows = array_of(steps.words, steps.word_room)
    copy_words(kept, at, rows, steps.starts[k], FIXED_WORDS + tail)
    fill_cover_mask(kept, at, array_of(worker.notes.array, worker.notes.size))
    return tail


def write_state(worker: Coverer, k: Word, kept: Array[Word], at: Word) -> Word:
    """Write, check and saturate a new state. Returns its tail's length, or NONE at an error."""
    tail = copy_successor(worker, k, kept, at)
    violated = violated_in_state(worker, kept, at, tail)
    if worker.notes.undefined:
        return NONE
    note_failure(worker.bad_state, worker.successors.origins[k], violated)
    if violated == NONE and is_expandable(worker, kept, at, tail):
        tail = saturate(worker, kept, at, tail)
        if WATCHES and not is_good(worker, kept, at, tail):
            # Ordinary steps then send the messages, so that the path has them.
            tail = copy_successor(worker, k, kept, at)
    worker.notes.undefined = 0
    tail, _ = forget(kept, at, tail, Hash(0), array_of(worker.notes.array, worker.notes.size))
    return tail


def admit(
    heap: Array[Word],
    address: Word,
    parents: Array[Word],
    own: Array[Word],
    statuses: Array[Word],
    kept: Array[Word],
    table: Array[Hash],
) -> None:
    """Phase 2: decide on the successors `own`, from `cursor.decided` on, while there is room.

    The *status* of a covered successor is minus the offset of its cover. That of a new state is
    the number of states that it retires << 32 | its offset.
    """
    worker = Coverer(Heap(heap), address)
    steps, cursor = worker.successors, worker.cursor
    rows = array_of(steps.words, steps.word_room)
    notes = array_of(worker.notes.array, worker.notes.size)
    for i in range(cursor.decided, own.size):
        if i % AHEAD == 0:
            look_ahead(steps.hashes, i, own, kept, table)
        prefetch_row(rows, steps.starts[own[min(i + 4, own.size - 1)]] + HEADER)
        k = own[i]
        start, tail = steps.starts[k], tail_in(steps, k)
        mark, origin = Hash(steps.hashes[k]), steps.origins[k]
        statuses[i] = -find_cover(rows, start, tail, mark, label_of(origin), kept, table, notes)
        if statuses[i] != 0:
            continue
        cursor.decided = i
        at = take_room(cursor, FIXED_WORDS + tail + GROWTH)
        if at == 0:
            return
        tail = write_state(worker, k, kept, at)
        if tail == NONE:
            worker.next_parent = parent_of(origin)
            return
        set_header(kept, at, parents[parent_of(origin)] << 16 | position_of(origin), tail, mark)
        statuses[i] = keep_row(worker, kept, at, tail, k, table)
    cursor.decided = own.size
