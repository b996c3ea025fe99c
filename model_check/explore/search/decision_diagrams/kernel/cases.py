"""What the program of a spec calls while it evaluates an expression in many states at once.

Ordinary generated code needs plain values. So it runs once for each *case*: `decide` answers yes
the first time, and no in a later run, and a trail keeps the states that fit all answers so far.
"""

from __future__ import annotations

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import NULL

from .heap import UNKNOWN, allocate, borrow, intern, key_of, recall, remember, spend
from .records import (
    EMPTY,
    FULL,
    MAX_QUESTIONS,
    MAX_WORDS,
    Diagram,
    Effect,
    Failure,
    Interned,
    Memo,
    Memory,
    Tally,
    Trail,
    Words,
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
    found = recall(H, key)
    if found != UNKNOWN:
        return found
    level = 0
    while H.owned[level * MAX_WORDS + word] >> shift & 1 == 0:
        level += 1
    children = borrow(H, H.sizes[level])
    for i in range(H.sizes[level]):
        children[i] = local_at(H, level, i).row[word] >> shift & 1
    return remember(H, key, vertex(H, level, NULL, children))


def first_case(trail: Array[Word], states: Diagram) -> None:
    """Prepare to divide some states into cases."""
    trail[Trail.FIRST], trail[Trail.KNOWN] = states, 0


def next_case(H: Memory, trail: Array[Word]) -> bool:
    """Begin the next case. Returns whether there is one."""
    spend(H, 32)
    known = Trail.CHOICES
    if trail[Trail.KNOWN] != 0:
        last = trail[Trail.KNOWN] - Trail.CHOICE
        while last >= Trail.CHOICES and trail[last + Trail.OTHERWISE] == EMPTY:
            last -= Trail.CHOICE
        if last < Trail.CHOICES:
            return False
        trail[last + Trail.TRUTH], trail[last + Trail.THEN] = 0, trail[last + Trail.OTHERWISE]
        trail[last + Trail.OTHERWISE] = EMPTY
        known = last + Trail.CHOICE
    trail[Trail.TAKEN], trail[Trail.KNOWN] = Trail.CHOICES, known
    trail[Trail.STATES] = trail[Trail.FIRST]
    return trail[Trail.FIRST] != EMPTY and H.failure == 0


def decide(H: Memory, trail: Array[Word], condition: Diagram) -> Word:
    """Whether a condition is true in the current case."""
    if condition <= FULL:
        return condition
    at = trail[Trail.TAKEN]
    if at == Trail.SIZE:
        H.failure = Failure.TOO_LARGE
        return 0
    if at == trail[Trail.KNOWN]:
        states = Diagram(trail[Trail.STATES])
        then = meet(H, states, condition)
        divides = then != EMPTY and then != states
        trail[at + Trail.TRUTH] = then != EMPTY
        trail[at + Trail.THEN] = then if divides else states
        trail[at + Trail.OTHERWISE] = minus(H, states, condition) if divides else EMPTY
        trail[Trail.KNOWN] += Trail.CHOICE
    trail[Trail.STATES], trail[Trail.TAKEN] = trail[at + Trail.THEN], at + Trail.CHOICE
    return trail[at + Trail.TRUTH]


def narrow(H: Memory, trail: Array[Word], guard: Diagram) -> bool:
    """Drop the states of the current case that fail a guard. Returns whether any are left."""
    trail[Trail.STATES] = meet(H, Diagram(trail[Trail.STATES]), guard)
    return trail[Trail.STATES] != EMPTY


def read_field(
    H: Memory, trail: Array[Word], view: Word, word: Word, shift: Word, width: Word
) -> Word:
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
    entry = Tally(H, allocate(H, Tally.SIZE))
    entry.value, entry.states, entry.next = value, states, tally
    return entry


def summed(H: Memory, tally: Tally, value: Word, states: Diagram) -> Tally:
    """A tally of sums, after some states have added a value."""
    found = Tally(H, 0)
    while tally:
        found = tallied(H, found, tally.value, minus(H, tally.states, states))
        found = tallied(H, found, tally.value + value, meet(H, tally.states, states))
        tally = tally.next
    return found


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
    effect = Effect(H, intern(H, Interned.EFFECT, H.draft, 2 * H.width + 1))
    if effect.guard == EMPTY:
        effect.next, H.effects = H.effects, effect
    effect.guard = join(H, effect.guard, guard)
    ask(H, topic, guard, effect)


def touches(H: Memory, view: Words, bits: Array[Word]) -> bool:
    """Whether the effect with a view may change some bits, which are given as a row."""
    width, changed = H.width, 0
    for i in range(width):
        changed |= (view[i] ^ H.view[i] | view[width + i] ^ H.view[width + i]) & bits[i]
    return changed != 0


def without_steps(H: Memory) -> Diagram:
    """The new states in which no step is enabled."""
    # Guards that read one node have a small union. It mostly leaves few states for the others.
    moving, effect = EMPTY, H.effects
    while effect:
        if effect.guard == FULL:
            return EMPTY
        if is_flat(H, effect.guard):
            moving = join(H, moving, effect.guard)
        effect = effect.next
    found, effect = minus(H, H.new, moving), H.effects
    while effect:
        if not is_flat(H, effect.guard):
            found = minus(H, found, effect.guard)
        effect = effect.next
    return found


def outside_topic(H: Memory, states: Diagram, topic: Word) -> Diagram:
    """Those of some states that no query with a topic asks for."""
    for question in H.questions[: H.question_count if states != EMPTY else 0]:
        if question.topic == topic:
            states = minus(H, states, question.guard)
    return states
