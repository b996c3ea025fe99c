"""The loop of random walks, compiled with the generated program like `kernel.py`. `model_check/explore/random_walks.py` defines the walks.

`row` has the present state. `way` has the number of the initial state, then the positions of the steps taken since. `draws` has the state
of the random generator, and then its state at the beginning of the walk. `reached_before` has `reached` as it was then. So the
interpreter can repeat the walk.
"""

from __future__ import annotations

import numpy as np

from model_check.explore.native.kernel import (
    FIXED_WORDS,
    FULL,
    NONE,
    POSITION,
    ROWS,
    STATE_BAD,
    STATE_PROPERTY,
    STEP_BAD,
    STEP_PROPERTIES,
    STEP_PROPERTY,
    UNDEFINED,
    WORDS,
    check_state,
    check_step,
    note_witnesses,
    print_of,
    same_rows,
    seek_witnesses,
    successors,
)
from model_check.explore.native.runtime import draw, place_of, tail_hash_of

# Positions in `tally`: walks begun; steps taken; states known; steps taken in the present walk (NONE between walks); length of the row's tail.
WALKS, STEPS, KNOWN, LENGTH, TAIL = range(5)
TALLY = 5


def arrive(rows, start, length, row, table, notes, tally, seen, reached):
    """Move to a state and check it. Returns whether the state is new."""
    for j in range(length):
        row[j] = rows[start + j]
    tail = length - FIXED_WORDS
    tally[TAIL] = tail
    mark = print_of(row, 0, tail, tail_hash_of(row, FIXED_WORDS, tail))
    slot = place_of(table, 0, table.size, mark, np.uint64(0), 0)
    new = table[slot] != mark
    if new:
        table[slot] = mark
        tally[KNOWN] += 1
    bad = check_state(row, 0, tail, notes, seen)
    note_witnesses(seen, reached, tally[LENGTH])
    if bad != NONE:
        notes[STATE_BAD] = 0
        notes[STATE_PROPERTY] = bad
    return new


def choose(row, tail, cand, cand_at, cand_meta, notes, draws, enabled, moving):
    """Choose a step at random: first an action that has a step which changes the state, then one of these steps.

    Returns the number of the step in the batch, or NONE if no step changes the state.
    """
    actions = 0
    for j in range(moving.size):
        moving[j] = 0
    for k in range(notes[ROWS]):
        action = cand_meta[k] & 255
        enabled[action] += 1
        if same_rows(row, 0, FIXED_WORDS + tail, cand, cand_at[k], cand_at[k + 1] - cand_at[k]):
            cand_meta[k] = NONE
        else:
            actions += moving[action] == 0
            moving[action] += 1
    if actions == 0:
        return NONE
    left = draw(draws, actions)
    action = 0
    while moving[action] == 0 or left > 0:
        left -= moving[action] != 0
        action += 1
    left = draw(draws, moving[action])
    k = 0
    while cand_meta[k] == NONE or cand_meta[k] & 255 != action or left > 0:
        left -= cand_meta[k] != NONE and cand_meta[k] & 255 == action
        k += 1
    return k


def begin(first, first_at, row, way, table, notes, tally, draws, seen, reached, reached_before):
    """Begin a walk at a random initial state."""
    tally[WALKS] += 1
    tally[LENGTH] = 0
    draws[1] = draws[0]
    for i in range(reached.size):
        reached_before[i] = reached[i]
    number = draw(draws, first_at.size - 1)
    way[0] = number
    seek_witnesses(seen, reached, 0)
    arrive(first, first_at[number], first_at[number + 1] - first_at[number], row, table, notes, tally, seen, reached)


def take(cand, cand_at, cand_meta, k, row, way, table, notes, tally, new, seen, reached):
    """Take a step of the batch. Check the step, then the state after it."""
    tally[STEPS] += 1
    tally[LENGTH] += 1
    way[tally[LENGTH]] = k
    at, length = cand_at[k], cand_at[k + 1] - cand_at[k]
    seek_witnesses(seen, reached, tally[LENGTH])
    if STEP_PROPERTIES:
        bad = check_step(row, 0, tally[TAIL], cand, at, length - FIXED_WORDS, notes, seen)
        note_witnesses(seen, reached, tally[LENGTH])
        if notes[UNDEFINED] != 0:
            return
        if bad != NONE:
            notes[STEP_BAD] = 0
            notes[STEP_PROPERTY] = bad
            return
    if arrive(cand, at, length, row, table, notes, tally, seen, reached):
        new[cand_meta[k] & 255] += 1


def wander(
    first, first_at, row, way, cand, cand_at, cand_tail, cand_meta, table, room, notes, tally, draws,
    evaluated, saved, enabled, moving, new, seen, reached, reached_before, steps, walks, budget,
):  # fmt: skip
    """Run `walks` random walks of at most `steps` steps each.

    Returns False after `budget` steps, after the last walk, at a violation, or at an expression without a value. Returns True if the buffers
    or the table are too small. `room` is the number of states that the table can hold. The next call continues the present walk.
    """
    for _ in range(budget):
        if notes[STEP_BAD] != NONE or notes[STATE_BAD] != NONE:
            return False
        if tally[LENGTH] == steps:
            tally[LENGTH] = NONE
        if tally[KNOWN] + 1 > room or tally[LENGTH] + 2 > way.size:
            return True
        if tally[LENGTH] == NONE:
            if tally[WALKS] == walks:
                return False
            begin(first, first_at, row, way, table, notes, tally, draws, seen, reached, reached_before)
        else:
            for j in range(evaluated.size):
                saved[j] = evaluated[j]
            notes[ROWS] = notes[WORDS] = notes[POSITION] = 0
            tail = tally[TAIL]
            successors(row, 0, tail, np.uint64(0), 0, cand, cand_at, cand_tail, cand_meta, notes, evaluated)
            if notes[UNDEFINED] != 0:
                return False
            if notes[FULL] != 0:
                for j in range(evaluated.size):
                    evaluated[j] = saved[j]
                return True
            k = choose(row, tail, cand, cand_at, cand_meta, notes, draws, enabled, moving)
            if k == NONE:
                tally[LENGTH] = NONE
            else:
                take(cand, cand_at, cand_meta, k, row, way, table, notes, tally, new, seen, reached)
        if notes[UNDEFINED] != 0:
            return False
    return False
