"""The loop of seeded random walks. `explore/interpreted/random_walks.py` defines them.

A step's word in the path is its position among the successors. So the interpreter can repeat a
walk. An action is *moving* in a state if one of its steps changes that state.
"""

from collections.abc import Callable

from ionian.model_check.explore.interpreted.walk_guide import MAX_PATH, MAX_SITUATIONS, TABLE_SLOTS
from ionian.model_check.explore.native.compiling.kernel import (
    FIXED_WORDS,
    MAX_ACTIONS,
    NONE,
    STEP_PROPERTIES,
    fingerprint_of,
)
from ionian.model_check.explore.native.compiling.runtime import (
    SALT,
    copy_words,
    insert_fingerprint,
    tail_hash_of,
)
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
    action_of,
    append_steps,
    note_failure,
    tail_at,
    violated_in_state,
)

# The program has the text of the functions in `walk_guide.py`. There, the next five names replace
# the plain classes of that module, which explains their fields.
Numbers = Items[Word]


class Situation(Record):
    """A value of an aspect, and the shortest known path to it."""

    mark: Word
    visits: Word
    length: Word
    path: Numbers = inline(MAX_PATH)


class Aspect(Record):
    """The known values of a variable, or of the set of moving actions."""

    known: Word
    table: Items[Situation] = inline(TABLE_SLOTS)
    situations: Packed[Situation] = inline(MAX_SITUATIONS * Situation.SIZE)


class Guide(Record):
    """What the walks of a batch have met."""

    random: Word
    action_count: Word
    aspect_count: Word
    goal: Situation
    tries: Word
    drawn: Numbers = inline(MAX_ACTIONS)
    shares: Numbers = inline(MAX_ACTIONS)
    aspects: Packed[Aspect] = inline()


plan_walk: Callable[[Guide], None] = generated
planned: Callable[[Guide, Word], Word] = generated
note_actions: Callable[[Guide, Numbers, Numbers, Word], None] = generated
note_value: Callable[[Guide, Word, Word, Numbers, Word], None] = generated
visit_score: Callable[[Guide, Word, Word], Word] = generated
weighted_action: Callable[[Guide, Numbers], Word] = generated


class Visit(Record):
    """The first visit of a batch to a state."""

    fingerprint: Word
    action: Word
    """NONE for an initial state."""


class SeededWalk(Walk):
    """The current walk of a batch, and the counts of all. Between walks, `depth` is NONE."""

    max_walks: Word
    max_depth: Word
    walk_count: Word
    step_count: Word
    guide: Guide
    """NULL for uniform choices."""
    watched: List[Word]
    """For each variable of the guide, a mask of its bits in each fixed word."""
    visits: Packed[Visit]
    visit_count: Word
    visit_room: Word
    """The number of states that `visits` and the table can hold."""
    moving: List[Word]
    """For each action, its steps that change the current state."""
    changing: List[Word]
    """For each action, not 0 if it has ever been moving."""
    enabled: List[Word]
    taken: List[Word]
    reached: List[Word]
    """The least depth at which each witness was reached."""
    reached_before: List[Word]
    """The same before the current walk, for the interpreter to repeat it."""


def seek_witnesses(walk: SeededWalk) -> None:
    """Let the next checks skip the witnesses that were reached at this depth or earlier."""
    for i in range(walk.seen.count):
        walk.seen[i] = walk.reached[i] <= walk.depth


def note_witnesses(walk: SeededWalk) -> None:
    """Record the depth of each witness that a check has just reached."""
    for i in range(walk.seen.count):
        if walk.seen[i]:
            walk.reached[i] = min(walk.reached[i], walk.depth)


def arrive(walk: SeededWalk, table: Array[Hash], action: Word) -> None:
    """Count and check the current state. For an initial state, `action` is NONE."""
    row, tail = array_of(walk.row, walk.row.count), walk.tail
    mark = fingerprint_of(row, 0, tail, tail_hash_of(row, FIXED_WORDS, tail))
    if insert_fingerprint(table, 0, table.size, mark, Hash(0), 0):
        visit = walk.visits[walk.visit_count]
        visit.fingerprint, visit.action = Word(mark), action
        walk.visit_count += 1
    note_failure(walk.bad_state, 0, violated_in_state(walk, row, 0, tail))
    note_witnesses(walk)


def add_states(heap: Array[Word], address: Word, table: Array[Hash], new: Array[Word]) -> None:
    """Enter a batch's states into the table of all batches, and count the new ones.

    `new` counts the initial states, then those of each action.
    """
    walk = SeededWalk(Heap(heap), address)
    for visit in walk.visits[: walk.visit_count]:
        if insert_fingerprint(table, 0, table.size, Hash(visit.fingerprint), Hash(0), 0):
            new[1 + visit.action] += 1


def mark_of_variable(walk: SeededWalk, number: Word, row: Items[Word]) -> Word:
    """A hash of a watched variable's value in a state."""
    masks, mark = walk.watched[number * FIXED_WORDS :], Hash(0)
    for j in range(FIXED_WORDS):
        mark = (mark ^ Hash(row[j] & masks[j])) * SALT
        mark ^= mark >> Hash(32)
    return Word(mark >> Hash(1))


def guided_step(walk: SeededWalk) -> Word:
    """The next step of the guide's plan, or else the best of a few drawn ones."""
    guide, length = walk.guide, walk.depth + 1
    best = planned(guide, length)
    if best >= 0:
        return best
    variables = walk.watched.count // max(1, FIXED_WORDS)
    for number in range(variables):
        note_value(guide, number, mark_of_variable(walk, number, walk.row), walk.path, length)
    note_actions(guide, walk.moving, walk.path, length)
    least = 0
    for _ in range(guide.tries):
        k = drawn_step(walk, weighted_action(guide, walk.moving))
        after, score = walk.steps.words[walk.steps.starts[k] :], 0
        for number in range(variables):
            score += visit_score(guide, number, mark_of_variable(walk, number, after))
        if best < 0 or score < least:
            best, least = k, score
    return best


def choose(walk: SeededWalk) -> Word:
    """Choose a moving action, then one of its steps that change the state.

    Returns the number of the step, or NONE. Steps that change nothing get the origin NONE.
    """
    moving, origins, actions = walk.moving, walk.steps.origins, 0
    for action in range(moving.count):
        moving[action] = 0
    for k in range(walk.notes.rows):
        action = action_of(origins[k])
        walk.enabled[action] += 1
        if changes_state(walk, k):
            actions += moving[action] == 0
            moving[action] += 1
            walk.changing[action] = 1
        else:
            origins[k] = NONE
    if actions == 0:
        return NONE
    if walk.guide:
        return guided_step(walk)
    action, left = 0, draw(walk, actions)
    while moving[action] == 0 or left > 0:
        left -= moving[action] != 0
        action += 1
    return drawn_step(walk, action)


def drawn_step(walk: SeededWalk, action: Word) -> Word:
    """One of an action's steps that change the state."""
    origins, k, left = walk.steps.origins, -1, draw(walk, walk.moving[action])
    while left >= 0:
        k += 1
        left -= origins[k] != NONE and origins[k] & 255 == action
    return k


def begin(walk: SeededWalk, first: Array[Word], first_at: Array[Word], table: Array[Hash]) -> None:
    """Begin a walk at one of the initial states, whose rows and offsets are given."""
    walk.walk_count += 1
    copy_items(walk.reached_before, walk.reached, walk.reached.count)
    number = NONE
    if walk.guide:
        plan_walk(walk.guide)
        number = planned(walk.guide, 0)
    if number < 0:
        number = draw(walk, first_at.size - 1)
    walk.depth, walk.path[0], walk.tail = 0, number, tail_at(first_at, number)
    row = array_of(walk.row, walk.row.count)
    copy_words(row, 0, first, first_at[number], FIXED_WORDS + walk.tail)
    seek_witnesses(walk)
    arrive(walk, table, NONE)


def list_steps(walk: SeededWalk) -> bool:
    """Compute the steps of the current state. Returns whether they fit, and are all defined."""
    notes, evaluated = walk.notes, walk.evaluated
    notes.rows = notes.words = 0
    copy_items(walk.evaluated_before, evaluated, evaluated.count)
    append_steps(walk, walk.steps, array_of(walk.row, walk.row.count), 0, walk.tail, Hash(0), 0)
    if notes.is_full:
        copy_items(evaluated, walk.evaluated_before, evaluated.count)
    return not (notes.is_full or notes.undefined)


def take(walk: SeededWalk, k: Word, table: Array[Hash]) -> None:
    """Take step k. Check the step, then the state after it."""
    action = action_of(walk.steps.origins[k])
    walk.taken[action] += 1
    walk.step_count += 1
    walk.depth += 1
    walk.path[walk.depth] = k
    seek_witnesses(walk)
    if STEP_PROPERTIES:
        note_failure(walk.bad_step, 0, violated_by(walk, k))
        note_witnesses(walk)
        if walk.notes.undefined or walk.bad_step.origin != NONE:
            return
    move_to(walk, k)
    arrive(walk, table, action)


def run_walks(
    heap: Array[Word],
    address: Word,
    first: Array[Word],
    first_at: Array[Word],
    table: Array[Hash],
    budget: Word,
) -> bool:
    """Continue the walks of a batch. The next call continues where this one has stopped.

    Returns True if a buffer or the table is too small. Returns False after `budget` steps, after
    the last walk, at a violation, or at an undefined expression.
    """
    walk = SeededWalk(Heap(heap), address)
    for _ in range(budget):
        if walk.notes.undefined or walk.bad_step.origin != NONE or walk.bad_state.origin != NONE:
            return False
        if walk.depth == walk.max_depth:
            walk.depth = NONE
        if walk.visit_count >= walk.visit_room or walk.depth + 2 > walk.path.count:
            return True
        if walk.depth == NONE:
            if walk.walk_count == walk.max_walks:
                return False
            begin(walk, first, first_at, table)
        elif list_steps(walk):
            k = choose(walk)
            if k == NONE:
                walk.depth = NONE
            else:
                take(walk, k, table)
        else:
            return not walk.notes.undefined
    return False
