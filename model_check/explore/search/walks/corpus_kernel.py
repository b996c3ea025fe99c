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
from ionian.model_check.explore.native.records import (
    Heap,
    Items,
    List,
    Packed,
    Record,
    array_of,
    copy_items,
    inline,
)

LONGEST_RUN = 250
LONGEST_TAIL = 250
SLOTS = 1 << 18
MAX_WORDS = 1 << 22
WALK_STEPS = 64
SPREAD = 8
"""The weights of actions in a walk differ by this many powers of 2, or by twice as many."""
CANDIDATES = 8
"""A walk starts at the least visited of up to this many random pairs."""

steps_of: Callable[..., None] = generated
features_of: Callable[[Array[Word], Word, Array[Hash]], None] = generated


class Run(Record):
    """A run. In the corpus, the row of its last state follows its steps."""

    depth: Word
    row_length: Word
    steps: Items[Word] = inline()


class Pair(Record):
    """A slot of the hash table of pairs. Two pairs with the same slot count as one."""

    visits: Word
    run: Run


class Corpus(Heap):
    """The memory of a walker. A restart fills all before `walk` with zeros."""

    used_words: Word
    used: List[Pair] = inline(SLOTS)
    pairs: Packed[Pair] = inline(SLOTS * Pair.SIZE)
    walk: Run = inline(1 + LONGEST_RUN)
    row_room: Word
    row: Items[Word] = inline()
    """The walk's current state. The stored runs follow its room."""


def store(corpus: Corpus) -> Run:
    """Append the walk's run and state to the corpus."""
    walk = corpus.walk
    new = Run(corpus, corpus.row[corpus.row_room + corpus.used_words :].address)
    new.depth, new.row_length = walk.depth, walk.row_length
    copy_items(new.steps, walk.steps, 1 + walk.depth)
    copy_items(new.steps[1 + walk.depth :], corpus.row, walk.row_length)
    corpus.used_words += Run.SIZE + 1 + walk.depth + walk.row_length
    return new


def load(corpus: Corpus, run: Run) -> None:
    """Continue from a run of the corpus."""
    corpus.walk.depth, corpus.walk.row_length = run.depth, run.row_length
    copy_items(corpus.walk.steps, run.steps, 1 + run.depth)
    copy_items(corpus.row, run.steps[1 + run.depth :], run.row_length)


def note_state(corpus: Corpus, row: Array[Word], features: Array[Hash]) -> None:
    """Count the pairs that the last step has changed. Keep the run if it is the shortest to one.

    The first half of `features` has those of the previous state. The second is scratch space.
    """
    count, run, has_room = features.size // 2, Run(corpus, 0), corpus.used_words <= MAX_WORDS
    for i in range(count):
        features[count + i] = features[i]
    features_of(row, 0, features)
    for i in range(count):
        if features[i] == features[count + i]:
            continue
        for j in range(count):
            pair = corpus.pairs[Word(mix(features[i] + features[j])) & SLOTS - 1]
            is_new = pair.visits == 0
            if has_room and (is_new or corpus.walk.depth < pair.run.depth):
                run = pair.run = run if run else store(corpus)
            if has_room and is_new:
                corpus.used[corpus.used.count] = pair
                corpus.used.count += 1
            pair.visits += has_room or not is_new


def rare_record(corpus: Corpus, draws: Array[Hash]) -> Run:
    """The run to a pair with few visits."""
    best = Pair(corpus, 0)
    for _ in range(1 + draw(draws, CANDIDATES)):
        candidate = corpus.used[draw(draws, corpus.used.count)]
        if not best or candidate.visits < best.visits:
            best = candidate
    best.visits += 1
    return best.run


def random_step(
    walk: Run,
    row: Array[Word],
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
    length, total = walk.row_length, 0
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
        steps_of(action, row, 0, tail, cand, cand_at, cand_tail, cand_meta, notes, evaluated)
        chosen, count = NONE, 0
        for k in range(notes[ROWS]):
            size = cand_at[k + 1] - cand_at[k]
            if size <= row.size and not same_rows(row, 0, length, cand, cand_at[k], size):
                count += 1
                chosen = k if draw(draws, count) == 0 else chosen
        if chosen != NONE and notes[UNDEFINED] == 0:
            return chosen << 8 | action
    return NONE


def step_violates(
    walk: Run,
    row: Array[Word],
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
        bad = check_step(row, 0, walk.row_length - FIXED_WORDS, cand, at, tail, notes, seen)
    walk.depth += 1
    walk.steps[walk.depth] = step
    walk.row_length = FIXED_WORDS + tail
    copy_words(row, 0, cand, at, FIXED_WORDS + tail)
    return bad != NONE and notes[UNDEFINED] == 0


def walk_from_corpus(
    words: Array[Word],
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
    """Add the first state in the walk to the corpus, and take some walks.

    Returns whether the walk is a run to a violation. An undefined expression only ends its walk.
    """
    corpus = Corpus(words)
    walk, row = corpus.walk, array_of(corpus.row, corpus.row_room)
    for i in range(features.size):
        features[i] = Hash(0)
    note_state(corpus, row, features)
    for _ in range(walks):
        load(corpus, rare_record(corpus, draws))
        features_of(row, 0, features)
        # With equal weights, crashes and timeouts would end nearly every long exchange.
        for action in range(weights.size):
            weights[action] = 1 << SPREAD * draw(draws, 3)
        for _ in range(min(WALK_STEPS, max_depth - walk.depth)):
            if not expandable(row, 0, walk.row_length - FIXED_WORDS, notes):
                break
            step = random_step(
                walk, row, weights, cand, cand_at, cand_tail, cand_meta, notes, evaluated, draws
            )
            if step == NONE:
                break
            if step_violates(walk, row, step, cand, cand_at, notes, seen):
                return True
            if notes[UNDEFINED] == 0:
                note_state(corpus, row, features)
        if notes[UNDEFINED] == STOPPED:
            break
        notes[UNDEFINED] = 0
    return False
