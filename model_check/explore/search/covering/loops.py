"""The two phases of a round. The program has the text of these functions, and compiles them.

`kept` has the rows of all states. Each row is preceded by its cover masks (`message_masks.py`), and
the fields of a `KeptRow`. The generated functions get a row as that array and an offset.

A place of a worker's `table` is key << 32 | offset; a retired state leaves the offset 0. For a
successor, `marks` has key << 32 | order, or 0 if it needs no lookup. `meta` is as in `kernel.py`,
with the ties of the order in place of the label.
"""

from __future__ import annotations

from collections.abc import Callable

import numpy as np

from ionian.model_check.explore.native.compiling.kernel import (
    ACCEPTED,
    EDGES,
    FIXED_WORDS,
    FULL,
    GENERATED,
    MAX_SUCCESSORS,
    NEXT_PARENT,
    NONE,
    POSITION,
    ROWS,
    STATE_BAD,
    STATE_PROPERTY,
    STEP_BAD,
    STEP_PROPERTY,
    UNDEFINED,
    WORDS,
    check_state,
    check_step,
    expandable,
    fingerprint_of,
    forget,
    successors,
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
from ionian.model_check.explore.native.records import Heap, Items

RETIRED = 1 << 32
HALF = 0xFFFFFFFF
# Two notes have other meanings here: the origin of a step that changes nothing, and whether only
# the steps that send are wanted.
IDLE, SENDING = EDGES, ACCEPTED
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
saturate: Callable[
    [
        Array[Word],
        Word,
        Word,
        Array[Word],
        Array[Word],
        Array[Hash],
        Array[Word],
        Array[Word],
        Array[Word],
        Array[Word],
        Array[Word],
    ],
    Word,
] = generated


class KeptRow(Items[Word]):
    """A kept state."""

    shape: Word
    """The length of its tail << 33 | RETIRED | the order of its elements. A retired state has the
    offset of the state that covers it in place of the order.
    """
    link: Word
    """The offset of its parent << 16 | the position of the step. Initial state i has parent ~i."""


class Cursor(Heap):
    """How far a worker has come: in its block of `kept`, its table, and the successors it owns."""

    end: Word
    limit: Word
    spare: Word
    """Its next block, or NONE."""
    taken: Word
    owned: Word
    decided: Word


def tail_of(kept: Array[Word], at: Word) -> Word:
    """The length of a kept state's tail."""
    return KeptRow(Heap(kept), at).shape >> 33


def set_header(kept: Array[Word], at: Word, link: Word, tail: Word, mark: Hash) -> None:
    """Write the fields of a new state."""
    row = KeptRow(Heap(kept), at)
    row.link, row.shape = link, tail << 33 | Word(mark & HALF)


def mark_of(rows: Array[Word], start: Word, tail: Word) -> tuple[Hash, Word]:
    """The mark of a row, and the ties of its order."""
    key, order, ties = key_of(rows, start, tail)
    return max(key >> 32, 1) << 32 | Hash(order), ties


def note_step(
    kept: Array[Word],
    at: Word,
    tail: Word,
    rows: Array[Word],
    start: Word,
    more: Word,
    origin: Word,
    notes: Array[Word],
    seen: Array[Word],
) -> None:
    """Check a step, and note it if it is the first bad one."""
    bad = check_step(kept, at, tail, rows, start, more, notes, seen)
    if bad != NONE and (notes[STEP_BAD] == NONE or origin < notes[STEP_BAD]):
        notes[STEP_BAD], notes[STEP_PROPERTY] = origin, bad


def has_all(rows: Array[Word], start: Word, tail: Word, other: Word, length: Word) -> bool:
    """Whether a row has the tail and all bits of another one with the same core."""
    missing = tail ^ length
    for j in range(FIXED_WORDS):
        missing |= rows[other + j] & ~rows[start + j]
    for j in range(FIXED_WORDS, FIXED_WORDS + min(tail, length)):
        missing |= rows[other + j] ^ rows[start + j]
    return missing == 0


def mark_steps(
    kept: Array[Word],
    at: Word,
    tail: Word,
    first: Word,
    cand: Array[Word],
    cand_at: Array[Word],
    marks: Array[Hash],
    meta: Array[Word],
    siblings: Array[Word],
    notes: Array[Word],
    seen: Array[Word],
) -> None:
    """Check the steps of a state, which are the rows from `first` on, and mark them.

    Several steps often lead to one core. `siblings` has the last row for each hash, plus 1.
    """
    for k in range(first, notes[ROWS]):
        start = cand_at[k]
        more = cand_at[k + 1] - start - FIXED_WORDS
        marks[k] = 0
        if same_core(cand, start, more, kept, at, tail):
            notes[IDLE] = meta[k]
            if within(cand, start, more, kept, at, tail, notes):
                continue
        spot = home(core_hash(cand, start), SIBLINGS)
        j = siblings[spot] - 1
        other = cand_at[max(j, first)]
        length = cand_at[max(j, first) + 1] - other - FIXED_WORDS
        if j < first or not same_core(cand, start, more, cand, other, length):
            note_step(kept, at, tail, cand, start, more, meta[k], notes, seen)
            marks[k], ties = mark_of(cand, start, more)
        elif has_all(cand, other, length, start, more):
            continue
        else:
            marks[k], ties = marks[j], meta[j] >> 8 & 255
            if has_all(cand, start, more, other, length):
                marks[j] = 0
        meta[k] |= ties << 8
        siblings[spot] = k + 1
    if notes[IDLE] != NONE:
        note_step(kept, at, tail, kept, at, tail, notes[IDLE], notes, seen)


def expand_part(
    parents: Array[Word],
    low: Word,
    high: Word,
    kept: Array[Word],
    cand: Array[Word],
    cand_at: Array[Word],
    marks: Array[Hash],
    meta: Array[Word],
    notes: Array[Word],
    counts: Array[Word],
    seen: Array[Word],
) -> None:
    """Phase 1 for the parents low..high-1. The rows from `notes[ROWS]` on are this worker's."""
    siblings = np.zeros(SIBLINGS, np.int64)
    for p in range(low, high):
        if p + 2 < high:
            prefetch_row(kept, parents[p + 2])
        at = parents[p]
        tail = tail_of(kept, at)
        notes[NEXT_PARENT] = p
        if expandable(kept, at, tail, notes):
            first = notes[ROWS]
            notes[POSITION], notes[IDLE] = 0, NONE
            successors(kept, at, tail, Hash(0), p, cand, cand_at, marks, meta, notes, counts)
            notes[GENERATED] += notes[POSITION]
            mark_steps(kept, at, tail, first, cand, cand_at, marks, meta, siblings, notes, seen)
        if notes[FULL] != 0 or notes[UNDEFINED] != 0 or notes[POSITION] > MAX_SUCCESSORS:
            return


def mark_initial(
    count: Word, cand: Array[Word], cand_at: Array[Word], marks: Array[Hash], meta: Array[Word]
) -> None:
    """Mark initial states, as if each were the only successor of its parent."""
    for k in range(count):
        marks[k], ties = mark_of(cand, cand_at[k], cand_at[k + 1] - cand_at[k] - FIXED_WORDS)
        meta[k] = k << 40 | ties << 8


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
    kept: Array[Word],
    at: Word,
    tail: Word,
    most: Word,
    sent: Array[Word],
    sent_at: Array[Word],
    notes: Array[Word],
    seen: Array[Word],
) -> tuple[Word, Word]:
    """Add the messages of some steps that only send to a row, up to a tail of `most` words.

    Returns the length of the tail, and how many steps had a new message. If these steps are in
    error or violate a property, nothing is added: expanding the state then finds and reports them.
    """
    added = 0
    for k in range(notes[ROWS]):
        start = sent_at[k]
        more = sent_at[k + 1] - start - FIXED_WORDS
        if tail + more > most or within(sent, start, more, kept, at, tail, notes):
            continue
        if added == 0 and not may_stutter(kept, at, tail, notes, seen):
            break
        for j in range(FIXED_WORDS):
            kept[at + j] |= sent[start + j]
        near = 0
        for j in range(start + FIXED_WORDS, sent_at[k + 1]):
            there, near = tail_near(kept, at + FIXED_WORDS, tail, sent[j], near)
            if not there:
                tail, _ = tail_insert(kept, at + FIXED_WORDS, tail, sent[j], Hash(0))
        fill_cover_mask(kept, at, notes)
        added += 1
    notes[ROWS] = notes[WORDS] = 0
    return tail, added


def may_stutter(
    kept: Array[Word], at: Word, tail: Word, notes: Array[Word], seen: Array[Word]
) -> bool:
    """Whether a step that keeps the core is free of errors and violations."""
    good = check_step(kept, at, tail, kept, at, tail, notes, seen) == NONE
    return good and notes[UNDEFINED] == 0


def is_good(kept: Array[Word], at: Word, tail: Word, notes: Array[Word], seen: Array[Word]) -> bool:
    """Whether a saturated state is free of errors and violations."""
    return check_state(kept, at, tail, notes, seen) == NONE and notes[UNDEFINED] == 0


def offset_for(place: Hash, mark: Hash) -> Word:
    """The offset in a place of the table, if it has the key of this mark; else 0."""
    return Word(place & HALF) if (place ^ mark) >> 32 == 0 else 0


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
    heap, spot, order = Heap(kept), home(mark, table.size), Word(mark & HALF)
    while table[spot] != 0:
        at = offset_for(table[spot], mark)
        if at != 0:
            shape = KeptRow(heap, at).shape
            if covered(rows, start, tail, kept, at, shape >> 33, notes, order, ties, shape & HALF):
                return at
        spot = (spot + 1) & (table.size - 1)
    return 0


def cover_bit_count(kept: Array[Word], at: Word) -> Word:
    """The number of bits in a state's cover masks. If these are exact, its cover has as many."""
    count = 0
    for j in range(HEADER - KeptRow.HEADER):
        count += count_bits(kept[at - HEADER + j])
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
    heap, spot, order = Heap(kept), home(mark, table.size), Word(mark & HALF)
    left = retired = 0
    while table[spot] != 0:
        old = offset_for(table[spot], mark)
        if old != 0:
            shape = KeptRow(heap, old).shape
            if cover_bit_count(kept, old) <= cover_bit_count(kept, at) and covered(
                kept, old, shape >> 33, kept, at, tail, notes, shape & HALF, ties, order
            ):
                KeptRow(heap, old).shape = shape & ~HALF | RETIRED | at
                table[spot] = RETIRED
                retired += 1
            else:
                left += 1
        spot = (spot + 1) & (table.size - 1)
    return retired, left


def overflow_mark(kept: Array[Word], at: Word, tail: Word, mark: Hash) -> Hash:
    """The mark of a state whose core has too many states: the key also hashes the messages.

    The lowest 8 bits of the key stay, because they choose the worker.
    """
    whole = fingerprint_of(kept, at, tail, tail_hash_of(kept, at + FIXED_WORDS, tail))
    return mark ^ whole << 40


def occupy(table: Array[Hash], place: Hash) -> Word:
    """Write an entry into the first free slot. Returns 1 if the slot was never used, else 0."""
    spot = home(place, table.size)
    while table[spot] & HALF != 0:
        spot = (spot + 1) & (table.size - 1)
    unused = table[spot] == 0
    table[spot] = place
    return int(unused)


def rehash(old: Array[Hash], new: Array[Hash]) -> Word:
    """Move the entries of a table into another one. Returns their number."""
    taken = 0
    for i in range(old.size):
        if old[i] & HALF != 0:
            taken += occupy(new, old[i])
    return taken


def keep_row(
    at: Word,
    tail: Word,
    mark: Hash,
    ties: Word,
    kept: Array[Word],
    table: Array[Hash],
    cursor: Cursor,
    notes: Array[Word],
) -> Word:
    """Enter a saturated row into the table. Returns its status, as `admit` has it."""
    retired, left = retire(at, tail, mark, ties, kept, table, notes)
    if retired == 0 and left >= MAX_PER_KEY:
        mark = overflow_mark(kept, at, tail, mark)
        known = find_cover(kept, at, tail, mark, ties, kept, table, notes)
        if known != 0:
            return -known
    cursor.taken += occupy(table, mark >> 32 << 32 | Hash(at))
    cursor.end = at + FIXED_WORDS + tail
    return retired << 32 | at


def take_room(cursor: Cursor, words: Word) -> Word:
    """The offset for a new row; 0 if this worker needs another block."""
    if cursor.end + HEADER + words > cursor.limit and cursor.spare != NONE:
        cursor.end, cursor.limit = cursor.spare, cursor.spare + BLOCK
        cursor.spare = NONE
    return cursor.end + HEADER if cursor.end + HEADER + words <= cursor.limit else 0


def collect_own(
    marks: Array[Hash], spans: Array[Word], mine: Array[bool], own: Array[Word]
) -> Word:
    """List the successors whose keys a worker owns. `spans` has both ends of each worker's rows."""
    count = 0
    for i in range(0, spans.size, 2):
        for k in range(spans[i], spans[i + 1]):
            own[count] = k
            count += int(marks[k] != 0) & int(mine[Word(marks[k] >> 32 & 255)])
    return count


def look_ahead(
    first: Word,
    count: Word,
    own: Array[Word],
    kept: Array[Word],
    table: Array[Hash],
    marks: Array[Hash],
) -> None:
    """Prefetch what later successors need: first their table slots, then the rows."""
    for i in range(first + 2 * AHEAD, min(count, first + 3 * AHEAD)):
        prefetch(table, home(marks[own[i]], table.size))
    for i in range(first + AHEAD, min(count, first + 2 * AHEAD)):
        mark = marks[own[i]]
        spot = home(mark, table.size)
        while table[spot] != 0:
            prefetch_row(kept, offset_for(table[spot], mark))
            spot = (spot + 1) & (table.size - 1)


def admit(
    parents: Array[Word],
    own: Array[Word],
    statuses: Array[Word],
    progress: Array[Word],
    kept: Array[Word],
    table: Array[Hash],
    cand: Array[Word],
    cand_at: Array[Word],
    marks: Array[Hash],
    meta: Array[Word],
    sent: Array[Word],
    sent_at: Array[Word],
    sent_marks: Array[Hash],
    sent_meta: Array[Word],
    notes: Array[Word],
    unused: Array[Word],
    sends: Array[Word],
    seen: Array[Word],
) -> None:
    """Phase 2: decide on the successors `own`, from `cursor.decided` on, while there is room.

    The *status* of a covered successor is minus the offset of its cover. That of a new state is
    the number of states that it retires << 32 | its offset.
    """
    cursor = Cursor(progress)
    for i in range(cursor.decided, cursor.owned):
        if i % AHEAD == 0:
            look_ahead(i, cursor.owned, own, kept, table, marks)
        prefetch_row(cand, cand_at[own[min(i + 4, cursor.owned - 1)]] + HEADER)
        k = own[i]
        start, ties = cand_at[k], meta[k] >> 8 & 255
        tail = cand_at[k + 1] - start - FIXED_WORDS
        statuses[i] = -find_cover(cand, start, tail, marks[k], ties, kept, table, notes)
        if statuses[i] != 0:
            continue
        cursor.decided = i
        at = take_room(cursor, FIXED_WORDS + tail + GROWTH)
        if at == 0:
            return
        copy_words(kept, at, cand, start, FIXED_WORDS + tail)
        fill_cover_mask(kept, at, notes)
        bad = check_state(kept, at, tail, notes, seen)
        if notes[UNDEFINED] != 0:
            notes[NEXT_PARENT] = meta[k] >> 40
            return
        if bad != NONE and notes[STATE_BAD] == NONE:
            notes[STATE_BAD], notes[STATE_PROPERTY] = meta[k], bad
        if bad == NONE and expandable(kept, at, tail, notes):
            tail = saturate(
                kept, at, tail, sent, sent_at, sent_marks, sent_meta, notes, unused, sends, seen
            )
            if WATCHES and not is_good(kept, at, tail, notes, seen):
                # Ordinary steps then send the messages, so that the path has them.
                tail = cand_at[k + 1] - start - FIXED_WORDS
                copy_words(kept, at, cand, start, FIXED_WORDS + tail)
                fill_cover_mask(kept, at, notes)
        notes[UNDEFINED] = 0
        tail, _ = forget(kept, at, tail, Hash(0), notes)
        set_header(kept, at, parents[meta[k] >> 40] << 16 | meta[k] >> 24 & 65535, tail, marks[k])
        statuses[i] = keep_row(at, tail, marks[k], ties, kept, table, cursor, notes)
    cursor.decided = cursor.owned
