"""What the program of a spec calls while it evaluates an expression in many states at once.

Ordinary generated code needs plain values. So it runs once for each *case*: `decide` answers yes
the first time, and no in a later run, and a trail keeps the states that fit all answers so far.
"""

from collections.abc import Iterator

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import NULL
from ionian.model_check.explore.search.storing.heap import Failure, Words

from .heap import UNKNOWN, borrow, key_of, recall, remember, spend
from .records import (
    EMPTY,
    FULL,
    MAX_CHOICES,
    MAX_QUESTIONS,
    Diagram,
    Effect,
    Memo,
    Memory,
    Tally,
    Trail,
)
from .set_operations import is_flat, join, local_at, meet, minus, vertex


def with_bit(H: Memory, view: Word, word: Word, shift: Word) -> Diagram:
    """The states in which the view at an address has a bit."""
    rows = Words(H, view)
    if rows[H.width + word] >> shift & 1 == 0:
        return EMPTY
    if rows[word] >> shift & 1 != 0:
        return FULL
    key = key_of(Memo.BIT, H.epoch, 64 * word + shift)
    result = recall(H, key)
    if result != UNKNOWN:
        return result
    level = 0
    while H.by_level[level].owned[word] >> shift & 1 == 0:
        level += 1
    children = borrow(H, H.sizes[level])
    for i in range(H.sizes[level]):
        children[i] = local_at(H, level, i)[word] >> shift & 1
    return remember(H, key, vertex(H, level, NULL, children))


def first_case(trail: Trail, states: Diagram) -> None:
    """Prepare to divide some states into cases."""
    trail.first, trail.known = states, -1


def next_case(H: Memory, trail: Trail) -> bool:
    """Begin the next case. Returns whether there is one."""
    spend(H, 32)
    if trail.known >= 0:
        while trail.known > 0 and trail.choices[trail.known - 1].otherwise == EMPTY:
            trail.known -= 1
        if trail.known == 0:
            return False
        last = trail.choices[trail.known - 1]
        last.truth, last.then, last.otherwise = 0, last.otherwise, EMPTY
    trail.states, trail.taken, trail.known = trail.first, 0, max(0, trail.known)
    return trail.first != EMPTY and H.failure == 0


def decide(H: Memory, trail: Trail, condition: Diagram) -> Word:
    """Whether a condition is true in the current case."""
    if condition <= FULL:
        return condition
    if trail.taken == MAX_CHOICES:
        H.failure = Failure.TOO_LARGE
        return 0
    choice, states = trail.choices[trail.taken], trail.states
    if trail.taken == trail.known:
        then = meet(H, states, condition)
        divides = then != EMPTY and then != states
        choice.truth, choice.then = then != EMPTY, then if divides else states
        choice.otherwise = minus(H, states, condition) if divides else EMPTY
        trail.known += 1
    trail.states, trail.taken = choice.then, trail.taken + 1
    return choice.truth


def narrow(H: Memory, trail: Trail, guard: Diagram) -> bool:
    """Drop the states of the current case that fail a guard. Returns whether any are left."""
    trail.states = meet(H, trail.states, guard)
    return trail.states != EMPTY


def read_field(H: Memory, trail: Trail, view: Word, word: Word, shift: Word, width: Word) -> Word:
    """A bit field of a view, in the current case."""
    code = 0
    for bit in range(width):
        code |= decide(H, trail, with_bit(H, view, word, shift + bit)) << bit
    return code


def tallied(H: Memory, tally: Tally, value: Word, states: Diagram) -> Tally:
    """A tally in which some more states have a value."""
    if states == EMPTY or H.failure != 0:
        return tally
    entry = tally
    while entry:
        spend(H, 1)
        if entry.value == value:
            entry.states = join(H, entry.states, states)
            return tally
        entry = entry.next
    entry = Tally(H, H.per_task.reserve(Tally.SIZE))
    entry.value, entry.states, entry.next = value, states, tally
    return entry


def summed(H: Memory, tally: Tally, value: Word, states: Diagram) -> Tally:
    """A tally of sums, after some states have added a value."""
    sums = Tally(H, 0)
    while tally:
        sums = tallied(H, sums, tally.value, minus(H, tally.states, states))
        sums = tallied(H, sums, tally.value + value, meet(H, tally.states, states))
        tally = tally.next
    return sums


def ask(H: Memory, topic: Word, guard: Diagram, effect: Effect) -> None:
    """Add a query."""
    if H.question_count == MAX_QUESTIONS:
        H.failure = Failure.TOO_LARGE
    elif guard != EMPTY:
        new = H.questions[H.question_count]
        new.topic, new.guard, new.effect = topic, guard, effect
        H.question_count += 1


def add_step(H: Memory, topic: Word, guard: Diagram) -> None:
    """Record that some states have a step to the view in `H.draft`."""
    if H.failure != 0:
        return
    H.draft[2 * H.width] = H.epoch
    effect = H.known_effects.intern(H.draft, 2 * H.width + 1, Effect.HEADER)
    if effect.guard == EMPTY:
        effect.next, H.effects = H.effects, effect
    effect.guard = join(H, effect.guard, guard)
    ask(H, topic, guard, effect)


def effects_of(H: Memory) -> Iterator[Effect]:
    """The effects of the current epoch."""
    effect = H.effects
    while effect:
        yield effect
        effect = effect.next


def touches(H: Memory, view: Words, bits: Array[Word]) -> bool:
    """Whether the effect with a view may change some bits, which are given as a row."""
    width, changed = H.width, 0
    for i in range(width):
        changed |= (view[i] ^ H.view[i] | view[width + i] ^ H.view[width + i]) & bits[i]
    return changed != 0


def without_steps(H: Memory) -> Diagram:
    """The new states in which no step is enabled."""
    # Guards that read one node have a small union. It mostly leaves few states for the others.
    moving = EMPTY
    for effect in effects_of(H):
        if effect.guard == FULL:
            return EMPTY
        if is_flat(H, effect.guard):
            moving = join(H, moving, effect.guard)
    stuck = minus(H, H.new, moving)
    for effect in effects_of(H):
        if not is_flat(H, effect.guard):
            stuck = minus(H, stuck, effect.guard)
    return stuck


def outside_topic(H: Memory, states: Diagram, topic: Word) -> Diagram:
    """Those of some states that no query with a topic asks for."""
    for question in H.questions[: H.question_count if states != EMPTY else 0]:
        if question.topic == topic:
            states = minus(H, states, question.guard)
    return states
