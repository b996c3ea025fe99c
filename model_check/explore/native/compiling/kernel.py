"""What the compiled loops share: their buffers, the generated functions, and helpers for rows.

The text of these functions is added to the generated ones, such as `successors` and `check_state`,
and compiled with them. So are the loops of breadth-first search (`search_kernel.py`) and of random
walks (`walk_kernel.py`).

Buffers: `found` has rows, `found_at` offsets (one more than rows), `found_hash` fingerprints,
`found_meta` (parent << 40 | position of the step << 24 | its label << 8 | action), and `accepted`
flags. `evaluated` counts the argument tuples tried for each action; after these, it has for each
action the last state in which it would have left the scope, plus 1; then the number of states that
end only because of the scope, and the first deadlock, plus 1. `notes` has counters, and bit masks
of the rules removed and of the properties and constraints wanted. So one compiled program serves
all of them.

With `GRAPH`, the search also makes the graph for liveness. A step's label is then `Fairness.of`
plus 1, and a fair step that would leave the scope gives a row without words. `edges` has two words
for each such step, and for each step that changes the state: its meta, and the fingerprint of
the state after it (0 outside the scope).
"""

from __future__ import annotations

from collections.abc import Callable

import numpy as np

from ionian.model_check.explore.native.compiling.runtime import (
    extra_at,
    fingerprint_at,
    insert_fingerprint,
)
from ionian.model_check.explore.native.kernel_types import (
    Array,
    FingerprintArray,
    Hash,
    UInt8,
    Word,
    generated,
)

# Positions in `notes`. The first two count the rows of the batch and their words.
ROWS, WORDS, POSITION, UNDEFINED, FULL, FOUND, FOUND_END, GENERATED = range(8)
STEP_BAD, STEP_PROPERTY, STATE_BAD, STATE_PROPERTY, NEXT_PARENT, ACCEPTED, READ_AHEAD, EDGES = (
    range(8, 16)
)
REMOVED_RULES, WANTED_STATES, WANTED_STEPS, WANTED_CONSTRAINTS = range(16, 20)
NOTES = 20
MOSTLY_NEW = ACCEPTED
"""Until `absorb`, this note says that several workers leave all lookups to `claim`."""
BATCH = 2048
AHEAD = 256
# The position of a step, its label and a state's number of children have 16 bits, the number of an
# action 8.
MAX_SUCCESSORS = 65_535
MAX_ACTIONS = 256
NONE = -1
STOPPED = -1
"""In `notes[UNDEFINED]`: the time is up. Loops then end, as if an expression was undefined."""

NEVER = np.iinfo(np.int64).max

# Placeholders for the generated functions and constants.
successors: Callable[
    [
        Array[Word],
        Word,
        Word,
        Hash,
        Word,
        Array[Word],
        Array[Word],
        Array[Hash],
        Array[Word],
        Array[Word],
        Array[Word],
    ],
    None,
] = generated
check_state: Callable[[Array[Word], Word, Word, Array[Word], Array[Word]], Word] = generated
check_step: Callable[
    [Array[Word], Word, Word, Array[Word], Word, Word, Array[Word], Array[Word]], Word
] = generated
expandable: Callable[[Array[Word], Word, Word, Array[Word]], bool] = generated
note_end: Callable[[Array[Word], Word, Word, Word, Array[Word], Array[Word]], None] = generated
fingerprint_of: Callable[[Array[Word], Word, Word, Hash], Hash] = generated
extra_of: Callable[[Array[Word], Word, Word], Hash] = generated
only_sends: Callable[[Array[Word], Word, Word, Array[Word], Word, Word], bool] = generated
forget: Callable[[Array[Word], Word, Word, Hash, Array[Word]], tuple[Word, Hash]] = generated
truth_of: Callable[[Array[Word], Word, Word, Array[Word], Array[UInt8], Word], Word] = generated
FIXED_WORDS = STEP_PROPERTIES = EAGER = GRAPH = WIDE = TAILS = 0


def move_fingerprints(
    old: FingerprintArray, low: Word, high: Word, new: FingerprintArray, shard: Word, new_size: Word
) -> None:
    """Copy the fingerprints at the places low..high-1 of one shard into the new, larger table.

    Their order stays the same.
    """
    for i in range(low, high):
        mark = fingerprint_at(old, i, WIDE)
        if mark != Hash(0):
            insert_fingerprint(new, shard, new_size, mark, extra_at(old, i, WIDE), WIDE)


def length_at(offsets: Array[Word], k: Word) -> Word:
    """The length of row k. Without tails it is a constant, and loops over a row disappear."""
    return offsets[k + 1] - offsets[k] if TAILS else FIXED_WORDS


def same_states(
    a: Array[Word], a_start: Word, a_length: Word, b: Array[Word], b_start: Word, b_length: Word
) -> bool:
    """Like `same_rows`, but with one branch for all fixed words."""
    difference = 0
    for j in range(FIXED_WORDS):
        difference |= a[a_start + j] ^ b[b_start + j]
    return difference == 0 and same_rows(
        a,
        a_start + FIXED_WORDS,
        a_length - FIXED_WORDS,
        b,
        b_start + FIXED_WORDS,
        b_length - FIXED_WORDS,
    )


def same_rows(
    a: Array[Word], a_start: Word, a_length: Word, b: Array[Word], b_start: Word, b_length: Word
) -> bool:
    """Whether two rows are equal."""
    if a_length != b_length:
        return False
    for j in range(a_length):
        if a[a_start + j] != b[b_start + j]:
            return False
    return True


def seek_witnesses(seen: Array[Word], reached: Array[Word], depth: Word) -> None:
    """Call this before a state or step at `depth` is checked.

    It marks the witnesses that need no check: those reached at this depth or earlier.
    """
    for i in range(seen.size):
        seen[i] = 1 if reached[i] <= depth else 0


def note_witnesses(seen: Array[Word], reached: Array[Word], depth: Word) -> None:
    """Call this after the check.

    It stores `depth` for each witness that was reached for the first time, or earlier than before.
    """
    for i in range(seen.size):
        if seen[i] != 0 and reached[i] > depth:
            reached[i] = depth
