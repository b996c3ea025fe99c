"""Handles the calls from the loops. Each spec's program includes the source of these functions."""

from collections.abc import Callable

import numpy as np

from ionian.model_check.explore.native.kernel_types import Array, Hash, Word, generated
from ionian.model_check.explore.native.records import array_of
from ionian.model_check.explore.search.storing.heap import MAX_ITEMS

from .records import MAX_STEPS, MAX_WORDS, UNDECIDED, Memory, Question

# Placeholders for the generated functions and constants (`../program.py`).
own_steps: Callable[..., None] = generated
left_scope: Callable[[Array[Word]], Word] = generated
step_flags: Callable[[Array[Word], Word, Word, Array[Word], Word, Word, Array[Word]], Word] = (
    generated
)
test_flags: Callable[
    [Word, Word, Array[Word], Word, Word, Array[Word], Word, Word, Array[Word]], Word
] = generated
status_of: Callable[[Array[Word], Word, Word, Word, Array[Word], Array[Word]], Word] = generated
kind_of: Callable[[Array[Word], Word, Word, Array[Word]], Word] = generated
renamed_row: Callable[[Array[Word], Word, Word, Word, Array[Word]], Word] = generated
FIXED_WORDS = FIRST_ACTION = 0


def answer(S: Array[Word], question: Word, first: Word, second: Word, third: Word) -> Word:
    """The entry of the program. Generated functions find their rows by addresses in `S`."""
    H = Memory(S)
    notes = array_of(H.notes.array, H.notes.size)
    if question == Question.RENAME:
        for j in range(FIXED_WORDS):
            H.renamed[j] = 0
        permutations = H.orders[third][H.nodes :].address
        return renamed_row(S, first, second, permutations, array_of(H.renamed, MAX_WORDS))
    if question == Question.KIND:
        return kind_of(S, first, second, notes)
    if question == Question.STATUS:
        return status_of(S, first, second, third, notes, array_of(H.answers, MAX_WORDS))
    H.notes.undefined = H.notes.is_full = 0
    if question == Question.STEPS:
        flags = take_steps(S, first, second, third, notes)
    elif question == Question.TEST_WITH_MESSAGES:
        whole = H.whole.address
        flags = test_flags(first, second, S, whole, third, S, whole, third, notes)
    elif first >= 0:
        flags = test_flags(first, second, S, H.row.address, 0, S, H.after.address, 0, notes)
    else:
        # The test of a joint action: `-first` is its group.
        flags = take_steps(S, -first, 0, 0, notes)
        flags = UNDECIDED if flags != 0 or H.notes.rows != 0 else 0
    return UNDECIDED if H.notes.undefined != 0 or H.notes.is_full != 0 else flags


def take_steps(S: Array[Word], group: Word, node: Word, tail: Word, notes: Array[Word]) -> Word:
    """Write the successors of `H.row` by a group of actions, each with its flags.

    Returns the flags of the actions that would leave the scope.
    """
    H = Memory(S)
    H.notes.rows = H.notes.words = H.notes.position = 0
    rows, offsets = array_of(H.successors, MAX_ITEMS), array_of(H.offsets, MAX_STEPS)
    flags, tries = array_of(H.flags, MAX_STEPS), array_of(H.tries, MAX_WORDS)
    hashes = np.empty(MAX_STEPS, np.uint64)
    own_steps(
        group, S, H.row.address, tail, Hash(0), node, rows, offsets, hashes, flags, notes, tries
    )
    H.flags.count = H.notes.rows if H.notes.undefined == 0 else 0
    for k in range(H.flags.count):
        action = FIRST_ACTION << (flags[k] & 255)
        flags[k] = action | step_flags(S, H.row.address, 0, rows, offsets[k], 0, notes)
    return left_scope(tries)
