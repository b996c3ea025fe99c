"""The compiled loop of the walks beside a search. It works like a coverage-guided fuzzer.

A *feature* of a state is a hash of one variable, in which the order of the nodes plays no part.
For each pair of values that two features have had together, the *corpus* keeps the shortest known
run to such a state. A walk starts at the end of the run to a rare pair, and takes random steps.

A step costs little, because only the steps of one random action are computed.

A run is the number of an initial state, then a word for each step:
`position among its action's steps << 8 | action`.
"""

from __future__ import annotations

from collections.abc import Callable

from ionian.model_check.explore.native.compiling.kernel import (
    FIXED_WORDS,
    FULL,
    NONE,
    POSITION,
    ROWS,
    STEP_PROPERTIES,
    STOPPED,
    UNDEFINED,
    WORDS,
    check_state,
    check_step,
    expandable,
    same_rows,
)
from ionian.model_check.explore.native.compiling.runtime import copy_words, draw, mix
from ionian.model_check.explore.native.kernel_types import Array, Hash, Word, generated

LONGEST_RUN = 250
LONGEST_TAIL = 250
# The fields of `walk`. The corpus has such records without the gap between run and row.
DEPTH, ROW_LENGTH, RUN = range(3)
ROW = RUN + 1 + LONGEST_RUN

# `index` has two counts, a hash table of pairs, and the list of its used slots. Two pairs with
# the same slot count as one.
USED_SLOTS, USED_WORDS, TABLE = range(3)
VISITS, RECORD, SLOT_SIZE = range(3)
SLOTS = 1 << 18
LIST = TABLE + SLOTS * SLOT_SIZE
INDEX_SIZE = LIST + SLOTS

WALK_STEPS = 64
SPREAD = 8
"""The weights of actions in a walk differ by this many powers of 2, or by twice as many."""
CANDIDATES = 8
"""A walk starts at the least visited of up to this many random pairs."""

steps_of: Callable[..., None] = generated
features_of: Callable[[Array[Word], Word, Array[Hash]], None] = generated


def store(walk: Array[Word], corpus: Array[Word], index: Array[Word]) -> Word:
    """Append the walk's run and state to the corpus. Returns their address."""
    record, head = index[USED_WORDS], RUN + 1 + walk[DEPTH]
    copy_words(corpus, record, walk, 0, head)
    copy_words(corpus, record + head, walk, ROW, walk[ROW_LENGTH])
    index[USED_WORDS] += head + walk[ROW_LENGTH]
    return record


def load(walk: Array[Word], corpus: Array[Word], record: Word) -> None:
    """Continue from a record of the corpus."""
    head = RUN + 1 + corpus[record + DEPTH]
    copy_words(walk, 0, corpus, record, head)
    copy_words(walk, ROW, corpus, record + head, walk[ROW_LENGTH])


def note_state(
    walk: Array[Word], corpus: Array[Word], index: Array[Word], features: Array[Hash]
) -> None:
    """Count the pairs that the last step has changed. Keep the run if it is the shortest to one.

    The first half of `features` has those of the previous state. The second is scratch space.
    """
    count, record = features.size // 2, NONE
    has_room = index[USED_WORDS] + walk.size <= corpus.size
    for i in range(count):
        features[count + i] = features[i]
    features_of(walk, ROW, features)
    for i in range(count):
        if features[i] == features[count + i]:
            continue
        for j in range(count):
            slot = TABLE + SLOT_SIZE * (Word(mix(features[i] + features[j])) & SLOTS - 1)
            is_new = index[slot + VISITS] == 0
            if has_room and (is_new or walk[DEPTH] < corpus[index[slot + RECORD] + DEPTH]):
                record = store(walk, corpus, index) if record == NONE else record
                index[slot + RECORD] = record
            if has_room and is_new:
                index[LIST + index[USED_SLOTS]] = slot
                index[USED_SLOTS] += 1
            index[slot + VISITS] += has_room or not is_new


def rare_record(index: Array[Word], draws: Array[Hash]) -> Word:
    """The address of the record of a pair with few visits."""
    best = 0
    for _ in range(1 + draw(draws, CANDIDATES)):
        candidate = index[LIST + draw(draws, index[USED_SLOTS])]
        if best == 0 or index[candidate + VISITS] < index[best + VISITS]:
            best = candidate
    index[best + VISITS] += 1
    return index[best + RECORD]


def random_step(
    walk: Array[Word],
    weights: Array[Word],
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    notes: Array[Word],
    evaluated: Array[Word],
    draws: Array[Hash],
) -> Word:
    """A step that changes the state, as a word of a run; NONE if there is none.

    The steps of its action are left in `cand`. If they do not all fit, the first ones do.
    """
    length, total = walk[ROW_LENGTH], 0
    for action in range(weights.size):
        weights[action] = max(weights[action], -weights[action])
        total += weights[action]
    while total > 0 and notes[UNDEFINED] == 0:
        action, left = -1, draw(draws, total)
        while left >= 0:
            action += 1
            left -= max(0, weights[action])
        total -= weights[action]
        weights[action] = -weights[action]  # tried in this state
        notes[ROWS] = notes[WORDS] = notes[POSITION] = notes[FULL] = 0
        tail = length - FIXED_WORDS
        steps_of(action, walk, ROW, tail, cand, cand_at, cand_tail, cand_meta, notes, evaluated)
        chosen, count = NONE, 0
        for k in range(notes[ROWS]):
            size = cand_at[k + 1] - cand_at[k]
            if ROW + size <= walk.size and not same_rows(walk, ROW, length, cand, cand_at[k], size):
                count += 1
                chosen = k if draw(draws, count) == 0 else chosen
        if chosen != NONE and notes[UNDEFINED] == 0:
            return chosen << 8 | action
    return NONE


def step_violates(
    walk: Array[Word],
    step: Word,
    cand: Array[Word],
    cand_at: Array[Word],
    notes: Array[Word],
    seen: Array[Word],
) -> bool:
    """Take a step. Returns whether it or the next state violates a property."""
    at = cand_at[step >> 8]
    tail = cand_at[(step >> 8) + 1] - at - FIXED_WORDS
    bad = check_state(cand, at, tail, notes, seen)
    if STEP_PROPERTIES and bad == NONE:
        bad = check_step(walk, ROW, walk[ROW_LENGTH] - FIXED_WORDS, cand, at, tail, notes, seen)
    walk[DEPTH] += 1
    walk[RUN + walk[DEPTH]] = step
    walk[ROW_LENGTH] = FIXED_WORDS + tail
    copy_words(walk, ROW, cand, at, FIXED_WORDS + tail)
    return bad != NONE and notes[UNDEFINED] == 0


def walk_from_corpus(
    walk: Array[Word],
    corpus: Array[Word],
    index: Array[Word],
    features: Array[Hash],
    weights: Array[Word],
    cand: Array[Word],
    cand_at: Array[Word],
    cand_tail: Array[Hash],
    cand_meta: Array[Word],
    notes: Array[Word],
    evaluated: Array[Word],
    seen: Array[Word],
    draws: Array[Hash],
    max_depth: Word,
    walks: Word,
) -> bool:
    """Add the first state in `walk` to the corpus, and take some walks.

    Returns whether `walk` has a run to a violation. An undefined expression only ends its walk.
    """
    for i in range(features.size):
        features[i] = Hash(0)
    note_state(walk, corpus, index, features)
    for _ in range(walks):
        load(walk, corpus, rare_record(index, draws))
        features_of(walk, ROW, features)
        # With equal weights, crashes and timeouts would end nearly every long exchange.
        for action in range(weights.size):
            weights[action] = 1 << SPREAD * draw(draws, 3)
        for _ in range(min(WALK_STEPS, max_depth - walk[DEPTH])):
            if not expandable(walk, ROW, walk[ROW_LENGTH] - FIXED_WORDS, notes):
                break
            step = random_step(
                walk, weights, cand, cand_at, cand_tail, cand_meta, notes, evaluated, draws
            )
            if step == NONE:
                break
            if step_violates(walk, step, cand, cand_at, notes, seen):
                return True
            if notes[UNDEFINED] == 0:
                note_state(walk, corpus, index, features)
        if notes[UNDEFINED] == STOPPED:
            break
        notes[UNDEFINED] = 0
    return False
