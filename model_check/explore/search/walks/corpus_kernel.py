"""The compiled loop of the walks beside a search. It works like a coverage-guided fuzzer.

A *feature* of a state is a hash of one variable, in which the order of the nodes plays no part.
For each pair of values that two features have had together, the *corpus* keeps the shortest known
run to such a state. A walk starts at the end of the run to a rare pair, and takes random steps.

A step costs little, because only the steps of one random action are computed.

A step's word in a path is `position among its action's steps << 8 | action`.
"""

from collections.abc import Callable

from ionian.model_check.explore.native.compiling.kernel import (
    FIXED_WORDS,
    NONE,
    STEP_PROPERTIES,
    STOPPED,
)
from ionian.model_check.explore.native.compiling.runtime import mix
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
from ionian.model_check.explore.search.program.walk_steps import (
    Walk,
    changes_state,
    draw,
    move_to,
    violated_by,
)
from ionian.model_check.explore.search.program.workspace import (
    append_steps,
    is_expandable,
    tail_in,
    violated_in_state,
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

features_of: Callable[[Array[Word], Word, Array[Hash]], None] = generated


class Run(Record):
    """A stored walk. The row of its last state follows its path."""

    depth: Word
    tail: Word
    path: Items[Word] = inline()


class Pair(Record):
    """A slot of the hash table of pairs. Two pairs with the same slot count as one."""

    visits: Word
    run: Run


class Corpus(Heap):
    """The pairs that a walker has met. A restart fills all before `runs` with zeros."""

    used_words: Word
    used: List[Pair] = inline(SLOTS)
    pairs: Packed[Pair] = inline(SLOTS * Pair.SIZE)
    runs: Items[Word] = inline()


class CorpusWalk(Walk):
    """A walk with its own mix of actions."""

    weights: List[Word]
    """That of an action is negative once it has been tried in the current state."""


def store(corpus: Corpus, walk: Walk) -> Run:
    """Append the walk's path and state to the corpus."""
    run = Run(corpus, corpus.runs[corpus.used_words :].address)
    run.depth, run.tail = walk.depth, walk.tail
    copy_items(run.path, walk.path, 1 + walk.depth)
    copy_items(run.path[1 + walk.depth :], walk.row, FIXED_WORDS + walk.tail)
    corpus.used_words += Run.SIZE + 1 + walk.depth + FIXED_WORDS + walk.tail
    return run


def load(walk: Walk, run: Run) -> None:
    """Continue from a run of the corpus."""
    walk.depth, walk.tail = run.depth, run.tail
    copy_items(walk.path, run.path, 1 + run.depth)
    copy_items(walk.row, run.path[1 + run.depth :], FIXED_WORDS + run.tail)


def note_state(corpus: Corpus, walk: Walk, features: Array[Hash]) -> None:
    """Count the pairs that the last step has changed. Keep the run if it is the shortest to one.

    The first half of `features` has those of the previous state. The second is scratch space.
    """
    count, run, has_room = features.size // 2, Run(corpus, 0), corpus.used_words <= MAX_WORDS
    for i in range(count):
        features[count + i] = features[i]
    features_of(array_of(walk.row, walk.row.count), 0, features)
    for i in range(count):
        if features[i] == features[count + i]:
            continue
        for j in range(count):
            pair = corpus.pairs[Word(mix(features[i] + features[j])) & SLOTS - 1]
            is_new = pair.visits == 0
            if has_room and (is_new or walk.depth < pair.run.depth):
                run = pair.run = run if run else store(corpus, walk)
            if has_room and is_new:
                corpus.used[corpus.used.count] = pair
                corpus.used.count += 1
            pair.visits += has_room or not is_new


def rare_record(corpus: Corpus, walk: Walk) -> Run:
    """The run to a pair with few visits."""
    best = Pair(corpus, 0)
    for _ in range(1 + draw(walk, CANDIDATES)):
        candidate = corpus.used[draw(walk, corpus.used.count)]
        if not best or candidate.visits < best.visits:
            best = candidate
    best.visits += 1
    return best.run


def random_step(walk: CorpusWalk) -> Word:
    """A step that changes the state, as a word of a path; NONE if there is none."""
    weights, notes, total = walk.weights, walk.notes, 0
    row = array_of(walk.row, walk.row.count)
    for action in range(weights.count):
        weights[action] = max(weights[action], -weights[action])
        total += weights[action]
    while total > 0 and not notes.undefined:
        action, left = -1, draw(walk, total)
        while left >= 0:
            action += 1
            left -= max(0, weights[action])
        total -= weights[action]
        weights[action] = -weights[action]
        # If the steps of the action do not all fit, the first ones do.
        notes.rows = notes.words = notes.is_full = 0
        append_steps(walk, walk.steps, row, 0, walk.tail, Hash(0), action)
        chosen, count = NONE, 0
        for k in range(notes.rows):
            fits = FIXED_WORDS + tail_in(walk.steps, k) <= walk.row.count
            if fits and changes_state(walk, k):
                count += 1
                chosen = k if draw(walk, count) == 0 else chosen
        if chosen != NONE and not notes.undefined:
            return chosen << 8 | action
    return NONE


def step_violates(walk: Walk, step: Word) -> bool:
    """Take a step. Returns whether it or the next state violates a property."""
    steps, k = walk.steps, step >> 8
    after = array_of(steps.words, steps.word_room)
    violated = violated_in_state(walk, after, steps.starts[k], tail_in(steps, k))
    if STEP_PROPERTIES and violated == NONE:
        violated = violated_by(walk, k)
    walk.depth += 1
    walk.path[walk.depth] = step
    move_to(walk, k)
    return violated != NONE and not walk.notes.undefined


def walk_from_corpus(
    heap: Array[Word], address: Word, features: Array[Hash], max_depth: Word, walks: Word
) -> bool:
    """Add the first state in the walk to the corpus, and take some walks.

    Returns whether the walk is a run to a violation. An undefined expression only ends its walk.
    """
    corpus = Corpus(heap)
    walk = CorpusWalk(corpus, address)
    row = array_of(walk.row, walk.row.count)
    for i in range(features.size):
        features[i] = Hash(0)
    note_state(corpus, walk, features)
    for _ in range(walks):
        load(walk, rare_record(corpus, walk))
        features_of(row, 0, features)
        # With equal weights, crashes and timeouts would end nearly every long exchange.
        for action in range(walk.weights.count):
            walk.weights[action] = 1 << SPREAD * draw(walk, 3)
        for _ in range(min(WALK_STEPS, max_depth - walk.depth)):
            step = random_step(walk) if is_expandable(walk, row, 0, walk.tail) else NONE
            if step == NONE:
                break
            if step_violates(walk, step):
                return True
            if not walk.notes.undefined:
                note_state(corpus, walk, features)
        if walk.notes.undefined == STOPPED:
            break
        walk.notes.undefined = 0
    return False
