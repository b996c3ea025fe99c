"""The compiled depth-first search for a recovery. The program has the text of these functions.

All starts share one table of fingerprints. Once a search reaches the goal, each state on its path
is marked as recovering, so most later searches end after a few steps. Any other entry counts as
visited only for the start that has made it: that search has ended before it knew the answer.

The stack is the buffer of successors itself. The last row is expanded next, and its successors
replace it. So the spec's last action is tried first. In Raft and Paxos, it is nearest to the goal.
"""

from ionian.model_check.explore.native.compiling.kernel import (
    FIXED_WORDS,
    NONE,
    fingerprint_of,
    only_sends,
    same_states,
)
from ionian.model_check.explore.native.compiling.runtime import (
    copy_words,
    count_bits,
    home,
    tail_hash_of,
)
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word
from ionian.model_check.explore.native.records import Heap, List, array_of, inline
from ionian.model_check.explore.search.program.workspace import (
    Rows,
    Workspace,
    action_of,
    append_steps,
    parent_of,
    tail_at,
    tail_in,
    violated_in_state,
)

# What `search_starts` returns.
ALL_RECOVER, IS_STUCK, IS_PAUSED, NEEDS_ROOM, IS_UNDEFINED = range(5)

MARK, VISITOR, PARENT, ENTRY = range(4)
"""The words of an entry of the table, and their number. No state has slot 0."""
RECOVERS = -1
"""In place of the visitor."""
MAX_SLOTS = 1 << 23
"""The origin of a step has room for the slot of its parent."""


class Recoverer(Workspace):
    """The memory of the search, besides its table. `steps` is the stack."""

    next_start: Word
    visitor: Word
    """A number for the current start, which no earlier one has had."""
    used_slots: Word
    expanded: Word
    enabled: List[Word]
    """The steps of each action so far."""
    saturated: Word
    """The expanded states that can send nothing new. No order of the search changes this count."""
    messages: Word
    """The messages of these states, in all."""
    message_bits: List[Word]
    """For each fixed word, the bits of the sets of messages."""
    sample: Rows = inline()
    """The first of these states."""
    sampled: Word


def find_witnesses(
    heap: Array[Word],
    address: Word,
    witness: Word,
    starts: Array[Word],
    offsets: Array[Word],
    found: Array[Word],
) -> None:
    """For each start, whether the witness with a number is true."""
    worker = Recoverer(Heap(heap), address)
    for k in range(found.size):
        worker.seen[witness] = 0
        violated_in_state(worker, starts, offsets[k], tail_at(offsets, k))
        found[k] = worker.seen[witness]
    worker.seen[witness] = 1


def slot_of(table: Array[Word], mark: Hash) -> Word:
    """The slot that has a fingerprint, or else the free one for it."""
    last = table.size // ENTRY - 1
    slot = 1 + home(mark, last)
    while table[ENTRY * slot + VISITOR] != 0 and table[ENTRY * slot + MARK] != Word(mark):
        slot = 1 if slot == last else slot + 1
    return slot


def push_start(worker: Recoverer, starts: Array[Word], start: Word, tail: Word) -> None:
    """Begin the search from a start."""
    stack = worker.steps
    copy_words(array_of(stack.words, stack.word_room), 0, starts, start, FIXED_WORDS + tail)
    stack.starts[1] = FIXED_WORDS + tail
    stack.hashes[0] = Word(tail_hash_of(starts, start + FIXED_WORDS, tail))
    stack.origins[0] = 0
    worker.notes.rows = 1
    worker.visitor += 1


def note_saturated(worker: Recoverer, row: Array[Word], tail: Word) -> None:
    """Count a state that can send nothing new, and keep it while the sample has room."""
    worker.saturated += 1
    worker.messages += tail
    for j in range(FIXED_WORDS):
        worker.messages += count_bits(row[j] & worker.message_bits[j])
    sample = worker.sample
    at = sample.starts[worker.sampled]
    if worker.sampled + 1 < sample.row_room and at + FIXED_WORDS + tail <= sample.word_room:
        copy_words(array_of(sample.words, sample.word_room), at, row, 0, FIXED_WORDS + tail)
        worker.sampled += 1
        sample.starts[worker.sampled] = at + FIXED_WORDS + tail


def keep_useful(worker: Recoverer, row: Array[Word], tail: Word, first: Word) -> None:
    """Drop those successors from `first` on that equal their parent.

    A step that only sends replaces all others: they remain possible after it.
    """
    stack = worker.steps
    words = array_of(stack.words, stack.word_room)
    for k in range(first, worker.notes.rows):
        worker.enabled[action_of(stack.origins[k])] += 1
    kept = first
    end = stack.starts[first]
    for k in range(first, worker.notes.rows):
        at = end
        end = stack.starts[k + 1]
        if same_states(row, 0, tail, words, at, end - at - FIXED_WORDS):
            continue
        sends = only_sends(row, 0, tail, words, at, end - at - FIXED_WORDS)
        if sends:
            kept = first
        to = stack.starts[kept]
        for j in range(end - at):
            words[to + j] = words[at + j]
        stack.starts[kept + 1] = to + end - at
        stack.hashes[kept] = stack.hashes[k]
        stack.origins[kept] = stack.origins[k]
        kept += 1
        if sends:
            worker.notes.rows = kept
            return
    worker.notes.rows = kept
    note_saturated(worker, row, tail)


def search_stack(worker: Recoverer, table: Array[Word], row: Array[Word], limit: Word) -> Word:
    """Continue the search from one start. `row` is room for the state that is being expanded."""
    stack = worker.steps
    notes = worker.notes
    words = array_of(stack.words, stack.word_room)
    while notes.rows > 0:
        if worker.expanded >= limit:
            return IS_PAUSED
        top = notes.rows - 1
        at = stack.starts[top]
        tail = tail_in(stack, top)
        tail_hash = Hash(stack.hashes[top])
        parent = parent_of(stack.origins[top])
        notes.rows = top
        mark = fingerprint_of(words, at, tail, tail_hash)
        slot = slot_of(table, mark)
        visitor = table[ENTRY * slot + VISITOR]
        if visitor == worker.visitor:
            continue
        if visitor == RECOVERS or violated_in_state(worker, words, at, tail) != NONE:
            while parent != 0:
                table[ENTRY * parent + VISITOR] = RECOVERS
                parent = table[ENTRY * parent + PARENT]
            notes.rows = 0
            return IS_UNDEFINED if notes.undefined else ALL_RECOVER
        worker.expanded += 1
        worker.used_slots += Word(visitor == 0)
        if 2 * ENTRY * worker.used_slots > table.size or FIXED_WORDS + tail > row.size:
            return NEEDS_ROOM
        table[ENTRY * slot + MARK] = Word(mark)
        table[ENTRY * slot + VISITOR] = worker.visitor
        table[ENTRY * slot + PARENT] = parent
        copy_words(row, 0, words, at, FIXED_WORDS + tail)
        notes.words = at
        append_steps(worker, stack, row, 0, tail, tail_hash, slot)
        if notes.undefined:
            return IS_UNDEFINED
        if notes.is_full:
            return NEEDS_ROOM
        keep_useful(worker, row, tail, top)
    return IS_STUCK


def search_starts(
    heap: Array[Word],
    address: Word,
    table: Array[Word],
    row: Array[Word],
    starts: Array[Word],
    offsets: Array[Word],
    end: Word,
    limit: Word,
) -> Word:
    """Search from the starts before `end`, until one fails or `expanded` reaches the limit."""
    worker = Recoverer(Heap(heap), address)
    while worker.next_start < end:
        if worker.notes.rows == 0:
            k = worker.next_start
            push_start(worker, starts, offsets[k], tail_at(offsets, k))
        status = search_stack(worker, table, row, limit)
        if status != ALL_RECOVER:
            return status
        worker.next_start += 1
    return ALL_RECOVER
