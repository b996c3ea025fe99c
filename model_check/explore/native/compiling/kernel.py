"""The interface between the generated functions and the loops that call them.

The generated functions, such as `successors` and `check_state`, get a state as three values: an
array, the start of its row there, and the length of its tail. They report through `Notes`. The text
of the loops, and of the helpers below, is added to theirs and compiled with it.

`successors` appends to the four lists of a `Rows` (`search/program/workspace.py`), and counts in
`evaluated`. That list has the argument tuples tried for each action; then for each action the last
state in which it would have left the scope, plus 1; then `SCOPE_ENDS` and `FIRST_DEADLOCK`.

With `GRAPH`, the search also makes the graph for liveness. A step's label is then `Fairness.of`
plus 1, and a fair step that would leave the scope gives a row without words.
"""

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
from ionian.model_check.explore.native.records import Items, Record, inline


class Notes(Record):
    """What the generated functions read and write beside rows. They get it as an array."""

    array: Items[Word] = inline()
    """All fields and tables, as `size` words."""
    size: Word
    rows: Word
    """The number of successors written so far."""
    words: Word
    """The end of their rows."""
    position: Word
    """The number of steps of the current state."""
    undefined: Word
    """The number of the first expression without a value, from 1; or STOPPED."""
    is_full: Word
    """Whether a successor did not fit."""
    idle_step: Word
    """For covering: the origin of a step that changes nothing, or NONE."""
    is_sending: Word
    """For covering: whether only the steps that send are wanted."""
    masks: Items[Word] = inline(4)
    """Bits for the rules removed, and for the state properties, step properties and constraints
    wanted. So one compiled program serves every choice of these.
    """
    tables: Items[Word] = inline()
    """Those of dead messages."""


# The generated code is written with these indices.
_AT = {name: field.offset for name, field in Notes.LAYOUT.items()}
ROWS, WORDS, POSITION = _AT["rows"], _AT["words"], _AT["position"]
UNDEFINED, FULL = _AT["undefined"], _AT["is_full"]
IDLE, SENDING = _AT["idle_step"], _AT["is_sending"]
NOTES = _AT["tables"]
REMOVED_RULES, WANTED_STATES, WANTED_STEPS, WANTED_CONSTRAINTS = range(_AT["masks"], NOTES)

SCOPE_ENDS, FIRST_DEADLOCK = -2, -1
"""In `evaluated`: the states that end only because of the scope, and the first deadlock plus 1."""
# The position of a step, its label and a state's number of children have 16 bits, the number of an
# action 8.
MAX_SUCCESSORS = 65_535
MAX_ACTIONS = 256
NONE = -1
STOPPED = -1
"""In `Notes.undefined`: the time is up. Loops then end, as if an expression was undefined."""

NEVER = np.iinfo(np.int64).max

# Placeholders for the generated functions and constants.
successors: Callable[..., None] = generated
check_state: Callable[[Array[Word], Word, Word, Array[Word], Array[Word]], Word] = generated
check_step: Callable[
    [Array[Word], Word, Word, Array[Word], Word, Word, Array[Word], Array[Word]], Word
] = generated
expandable: Callable[[Array[Word], Word, Word, Array[Word]], bool] = generated
note_end: Callable[..., None] = generated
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


def same_states(
    a: Array[Word], a_start: Word, a_tail: Word, b: Array[Word], b_start: Word, b_tail: Word
) -> bool:
    """Whether two states are equal. Unlike `same_rows`, it has one branch for all fixed words."""
    difference = 0
    for j in range(FIXED_WORDS):
        difference |= a[a_start + j] ^ b[b_start + j]
    if difference != 0:
        return False
    return same_rows(a, a_start + FIXED_WORDS, a_tail, b, b_start + FIXED_WORDS, b_tail)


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
