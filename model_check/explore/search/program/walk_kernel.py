"""The loop of random walks, compiled with the generated program like `search_kernel.py`.

`model_check/explore/interpreted/random_walks.py` defines the walks.

`row` has the current state. `path` has the number of the initial state, then the positions of the
steps taken since. `draws` has the state of the random generator. `reached_before` has `reached` as
it was at the beginning of the walk. So the interpreter can repeat the walk. `guide` is that of
`model_check/explore/interpreted/walk_guide.py`; it is empty for uniform choices.
`found` has two words for each new state: its fingerprint, and the number of its action plus 1.
"""

from __future__ import annotations

from ionian.model_check.explore.interpreted.walk_guide import (
    note_actions,
    note_value,
    plan_walk,
    planned,
    tries,
    visit_score,
    weighted_action,
)
from ionian.model_check.explore.native.compiling.kernel import (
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
    fingerprint_of,
    note_witnesses,
    same_rows,
    seek_witnesses,
    successors,
)
from ionian.model_check.explore.native.compiling.runtime import SALT, draw, place_of, tail_hash_of
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word
from ionian.model_check.explore.native.records import Heap


class Tally(Heap):
    """The walks begun, the steps taken, and the states known."""

    walks: Word
    steps: Word
    known: Word
    length: Word
    """The steps of the current walk; NONE between walks."""
    tail: Word


def arrive(
    rows: Array[Word],
    start: Word,
    length: Word,
    row: Array[Word],
    table: Array[Hash],
    notes: Array[Word],
    tally: Tally,
    seen: Array[Word],
    reached: Array[Word],
    found: Array[Hash],
    action: Word,
) -> None:
    """Move to a state and check it. For an initial state, `action` is NONE."""
    for j in range(length):
        row[j] = rows[start + j]
    tail = length - FIXED_WORDS
    tally.tail = tail
    mark = fingerprint_of(row, 0, tail, tail_hash_of(row, FIXED_WORDS, tail))
    slot = place_of(table, 0, table.size, mark, Hash(0), 0)
    if table[slot] != mark:
        table[slot] = mark
        found[2 * tally.known] = mark
        found[2 * tally.known + 1] = Hash(action + 1)
        tally.known += 1
    bad = check_state(row, 0, tail, notes, seen)
    note_witnesses(seen, reached, tally.length)
    if bad != NONE:
        notes[STATE_BAD] = 0
        notes[STATE_PROPERTY] = bad


def add_states(found: Array[Hash], count: Word, table: Array[Hash], new: Array[Word]) -> None:
    """Enter a batch's states into the table of all batches, and count the new ones by action."""
    for i in range(count):
        slot = place_of(table, 0, table.size, found[2 * i], Hash(0), 0)
        if table[slot] != found[2 * i]:
            table[slot] = found[2 * i]
            new[Word(found[2 * i + 1])] += 1


def mark_of_variable(masks: Array[Word], number: Word, rows: Array[Word], start: Word) -> Word:
    """A hash of a watched variable. `masks` has the bits of each in all fixed words."""
    mark = Hash(0)
    for j in range(FIXED_WORDS):
        mark = (mark ^ Hash(rows[start + j] & masks[number * FIXED_WORDS + j])) * SALT
        mark ^= mark >> Hash(32)
    return Word(mark >> Hash(1))


def guided_step(
    row: Array[Word],
    cand: Array[Word],
    cand_at: Array[Word],
    cand_meta: Array[Word],
    draws: Array[Hash],
    moving: Array[Word],
    guide: Array[Word],
    masks: Array[Word],
    path: Array[Word],
    length: Word,
) -> Word:
    """The next step of the guide's plan, or else the best of a few drawn ones."""
    best = planned(guide, length)
    if best >= 0:
        return best
    variables = masks.size // max(1, FIXED_WORDS)
    for number in range(variables):
        note_value(guide, number, mark_of_variable(masks, number, row, 0), path, length)
    note_actions(guide, moving, path, length)
    least = 0
    for _ in range(tries(guide)):
        k = drawn_step(weighted_action(guide, moving), cand_meta, draws, moving)
        total = 0
        for number in range(variables):
            total += visit_score(guide, number, mark_of_variable(masks, number, cand, cand_at[k]))
        if best < 0 or total < least:
            best = k
            least = total
    return best


def choose(
    row: Array[Word],
    tail: Word,
    cand: Array[Word],
    cand_at: Array[Word],
    cand_meta: Array[Word],
    notes: Array[Word],
    draws: Array[Hash],
    enabled: Array[Word],
    moving: Array[Word],
    guide: Array[Word],
    masks: Array[Word],
    path: Array[Word],
    length: Word,
) -> Word:
    """Choose a random step that changes the state.

    First an action with such a step is chosen, and then one of these steps.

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
    if guide.size > 0:
        return guided_step(row, cand, cand_at, cand_meta, draws, moving, guide, masks, path, length)
    left = draw(draws, actions)
    action = 0
    while moving[action] == 0 or left > 0:
        left -= moving[action] != 0
        action += 1
    return drawn_step(action, cand_meta, draws, moving)


def drawn_step(
    action: Word, cand_meta: Array[Word], draws: Array[Hash], moving: Array[Word]
) -> Word:
    """One of an action's steps that change the state."""
    left = draw(draws, moving[action])
    k = 0
    while cand_meta[k] == NONE or cand_meta[k] & 255 != action or left > 0:
        left -= cand_meta[k] != NONE and cand_meta[k] & 255 == action
        k += 1
    return k


def begin(
    first: Array[Word],
    first_at: Array[Word],
    row: Array[Word],
    path: Array[Word],
    table: Array[Hash],
    notes: Array[Word],
    tally: Tally,
    draws: Array[Hash],
    seen: Array[Word],
    reached: Array[Word],
    reached_before: Array[Word],
    guide: Array[Word],
    found: Array[Hash],
) -> None:
    """Begin a walk at a random initial state."""
    tally.walks += 1
    tally.length = 0
    for i in range(reached.size):
        reached_before[i] = reached[i]
    number = -1
    if guide.size > 0:
        plan_walk(guide)
        number = planned(guide, 0)
    if number < 0:
        number = draw(draws, first_at.size - 1)
    path[0] = number
    seek_witnesses(seen, reached, 0)
    arrive(
        first,
        first_at[number],
        first_at[number + 1] - first_at[number],
        row,
        table,
        notes,
        tally,
        seen,
        reached,
        found,
        NONE,
    )


def list_steps(
    row: Array[Word],
    tail: Word,
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    notes: Array[Word],
    evaluated: Array[Word],
    saved: Array[Word],
) -> None:
    """Make the steps of the current state the batch.

    If they do not fit, the work is repeated with larger buffers. So it must not count yet.
    """
    for j in range(evaluated.size):
        saved[j] = evaluated[j]
    notes[ROWS] = notes[WORDS] = notes[POSITION] = 0
    successors(row, 0, tail, Hash(0), 0, cand, cand_at, cand_tail, cand_meta, notes, evaluated)
    if notes[UNDEFINED] == 0 and notes[FULL] != 0:
        for j in range(evaluated.size):
            evaluated[j] = saved[j]


def take(
    cand: Array[Word],
    cand_at: Array[Word],
    cand_meta: Array[Word],
    k: Word,
    row: Array[Word],
    path: Array[Word],
    table: Array[Hash],
    notes: Array[Word],
    tally: Tally,
    found: Array[Hash],
    seen: Array[Word],
    reached: Array[Word],
) -> None:
    """Take a step of the batch. Check the step, then the state after it."""
    tally.steps += 1
    tally.length += 1
    path[tally.length] = k
    at, length = cand_at[k], cand_at[k + 1] - cand_at[k]
    seek_witnesses(seen, reached, tally.length)
    if STEP_PROPERTIES:
        bad = check_step(row, 0, tally.tail, cand, at, length - FIXED_WORDS, notes, seen)
        note_witnesses(seen, reached, tally.length)
        if notes[UNDEFINED] != 0:
            return
        if bad != NONE:
            notes[STEP_BAD] = 0
            notes[STEP_PROPERTY] = bad
            return
    arrive(cand, at, length, row, table, notes, tally, seen, reached, found, cand_meta[k] & 255)


def run_walks(
    first: Array[Word],
    first_at: Array[Word],
    row: Array[Word],
    path: Array[Word],
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    table: Array[Hash],
    room: Word,
    notes: Array[Word],
    tally_words: Array[Word],
    draws: Array[Hash],
    evaluated: Array[Word],
    saved: Array[Word],
    enabled: Array[Word],
    moving: Array[Word],
    found: Array[Hash],
    seen: Array[Word],
    reached: Array[Word],
    reached_before: Array[Word],
    guide: Array[Word],
    masks: Array[Word],
    taken: Array[Word],
    changing: Array[Word],
    steps: Word,
    walks: Word,
    budget: Word,
) -> bool:
    """Run `walks` random walks of at most `steps` steps each.

    Returns False after `budget` steps, after the last walk, at a violation, or at an
    undefined expression. Returns True if the buffers or the table are too small. `room` is the
    number of states that the table can hold. The next call continues the current walk.
    """
    tally = Tally(tally_words)
    for _ in range(budget):
        if notes[STEP_BAD] != NONE or notes[STATE_BAD] != NONE:
            return False
        if tally.length == steps:
            tally.length = NONE
        if tally.known + 1 > room or tally.length + 2 > path.size:
            return True
        if tally.length == NONE:
            if tally.walks == walks:
                return False
            begin(
                first,
                first_at,
                row,
                path,
                table,
                notes,
                tally,
                draws,
                seen,
                reached,
                reached_before,
                guide,
                found,
            )
        else:
            tail = tally.tail
            list_steps(row, tail, cand, cand_at, cand_tail, cand_meta, notes, evaluated, saved)
            if notes[UNDEFINED] != 0:
                return False
            if notes[FULL] != 0:
                return True
            k = choose(
                row,
                tail,
                cand,
                cand_at,
                cand_meta,
                notes,
                draws,
                enabled,
                moving,
                guide,
                masks,
                path,
                tally.length + 1,
            )
            if k == NONE:
                tally.length = NONE
            else:
                for j in range(moving.size):
                    changing[j] |= moving[j]
                taken[cand_meta[k] & 255] += 1
                take(
                    cand,
                    cand_at,
                    cand_meta,
                    k,
                    row,
                    path,
                    table,
                    notes,
                    tally,
                    found,
                    seen,
                    reached,
                )
        if notes[UNDEFINED] != 0:
            return False
    return False
