"""Handles the calls from the loops. Each spec's program includes the source of these functions."""

from __future__ import annotations

from collections.abc import Callable

import numpy as np

from ionian.model_check.explore.native.compiling.kernel import (
    FULL,
    POSITION,
    ROWS,
    UNDEFINED,
    WORDS,
)
from ionian.model_check.explore.native.compiling.runtime import part_of
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word, generated
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_ITEMS,
    MOST_STEPS,
    MOST_WORDS,
    UNDECIDED,
    At,
    Item,
    Long,
    Question,
    Short,
)

# Placeholders for the generated functions and constants (`../program.py`).
own_steps: Callable[
    [
        Word,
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


def answer(H: Array[Word], question: Word, first: Word, second: Word, third: Word) -> Word:
    """The entry of the program."""
    notes = part_of(H, H[At.NOTES], H[H[At.NOTES] + Item.COUNT])
    if question == Question.RENAME:
        for j in range(FIXED_WORDS):
            H[Short.RENAMED + j] = 0
        permutations = H[H[At.ORDERS] + third] + H[At.NODES]
        return renamed_row(H, first, second, permutations, part_of(H, Short.RENAMED, MOST_WORDS))
    if question == Question.KIND:
        return kind_of(H, first, second, notes)
    if question == Question.STATUS:
        return status_of(H, first, second, third, notes, part_of(H, Short.ANSWERS, MOST_WORDS))
    notes[UNDEFINED] = notes[FULL] = 0
    if question == Question.STEPS:
        flags = take_steps(H, first, second, third, notes)
    elif question == Question.TEST_WITH_MESSAGES:
        flags = test_flags(first, second, H, Long.WHOLE, third, H, Long.WHOLE, third, notes)
    elif first >= 0:
        flags = test_flags(first, second, H, Short.ROW, 0, H, Short.AFTER, 0, notes)
    else:
        # The test of a joint action: `-first` is its group.
        flags = take_steps(H, -first, 0, 0, notes)
        flags = UNDECIDED if flags != 0 or notes[ROWS] != 0 else 0
    return UNDECIDED if notes[UNDEFINED] != 0 or notes[FULL] != 0 else flags


def take_steps(H: Array[Word], group: Word, node: Word, tail: Word, notes: Array[Word]) -> Word:
    """Write the successors of `Short.ROW` by a group of actions, each with its flags.

    Returns the flags of the actions that would leave the scope.
    """
    notes[ROWS] = notes[WORDS] = notes[POSITION] = 0
    rows, offsets = part_of(H, Long.SUCCESSORS, MOST_ITEMS), part_of(H, Long.OFFSETS, MOST_STEPS)
    flags, tries = part_of(H, Long.FLAGS, MOST_STEPS), part_of(H, Short.TRIES, MOST_WORDS)
    hashes = np.empty(MOST_STEPS, np.uint64)
    own_steps(group, H, Short.ROW, tail, Hash(0), node, rows, offsets, hashes, flags, notes, tries)
    H[Long.FLAGS + Item.COUNT] = notes[ROWS] if notes[UNDEFINED] == 0 else 0
    for k in range(H[Long.FLAGS + Item.COUNT]):
        action = FIRST_ACTION << (flags[k] & 255)
        flags[k] = action | step_flags(H, Short.ROW, 0, rows, offsets[k], 0, notes)
    return left_scope(tries)
