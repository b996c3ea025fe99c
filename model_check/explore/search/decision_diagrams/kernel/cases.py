"""What the program of a spec calls while it evaluates an expression in many states at once.

Ordinary generated code needs plain values. So it runs once for each *case*: `decide` answers yes
the first time, and no in a later run, and a trail keeps the states that fit all answers so far.
"""

from __future__ import annotations

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.decision_diagrams.kernel.heap import (
    UNKNOWN,
    allocate,
    borrow,
    intern,
    key_of,
    recall,
    remember,
    spend,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.records import (
    EMPTY,
    FULL,
    MOST_QUESTIONS,
    MOST_WORDS,
    Area,
    At,
    Effect,
    Failure,
    Memo,
    Question,
    Record,
    Tally,
    Trail,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.set_operations import (
    is_flat,
    join,
    meet,
    minus,
    row_at,
    vertex,
)


def with_bit(H: Array[Word], view: Word, word: Word, shift: Word) -> Word:
    """The states in which a view has a bit."""
    if H[view + H[At.WORDS] + word] >> shift & 1 == 0:
        return EMPTY
    if H[view + word] >> shift & 1 != 0:
        return FULL
    key = key_of(Memo.BIT, H[At.EPOCH], 64 * word + shift)
    found = recall(H, key)
    if found != UNKNOWN:
        return found
    level = 0
    while H[Area.OWNED + level * MOST_WORDS + word] >> shift & 1 == 0:
        level += 1
    children = borrow(H, H[Area.SIZES + level])
    for i in range(H[Area.SIZES + level]):
        H[children + i] = H[row_at(H, level, i) + word] >> shift & 1
    return remember(H, key, vertex(H, level, 0, children))


def first_case(trail: Array[Word], states: Word) -> None:
    """Prepare to divide some states into cases."""
    trail[Trail.FIRST], trail[Trail.KNOWN] = states, 0


def next_case(H: Array[Word], trail: Array[Word]) -> bool:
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
    return trail[Trail.FIRST] != EMPTY and H[At.FAILURE] == 0


def decide(H: Array[Word], trail: Array[Word], condition: Word) -> Word:
    """Whether a condition is true in the current case."""
    if condition <= FULL:
        return condition
    at = trail[Trail.TAKEN]
    if at == Trail.SIZE:
        H[At.FAILURE] = Failure.TOO_LARGE
        return 0
    if at == trail[Trail.KNOWN]:
        states = trail[Trail.STATES]
        then = meet(H, states, condition)
        divides = then != EMPTY and then != states
        trail[at + Trail.TRUTH] = then != EMPTY
        trail[at + Trail.THEN] = then if divides else states
        trail[at + Trail.OTHERWISE] = minus(H, states, condition) if divides else EMPTY
        trail[Trail.KNOWN] += Trail.CHOICE
    trail[Trail.STATES], trail[Trail.TAKEN] = trail[at + Trail.THEN], at + Trail.CHOICE
    return trail[at + Trail.TRUTH]


def narrow(H: Array[Word], trail: Array[Word], guard: Word) -> bool:
    """Drop the states of the current case that fail a guard. Returns whether any are left."""
    trail[Trail.STATES] = meet(H, trail[Trail.STATES], guard)
    return trail[Trail.STATES] != EMPTY


def read_field(
    H: Array[Word], trail: Array[Word], view: Word, word: Word, shift: Word, width: Word
) -> Word:
    """A bit field of a view, in the current case."""
    code = 0
    for bit in range(width):
        code |= decide(H, trail, with_bit(H, view, word, shift + bit)) << bit
    return code


def tallied(H: Array[Word], tally: Word, value: Word, states: Word) -> Word:
    """A tally in which some more states have a value."""
    if states == EMPTY or H[At.FAILURE] != 0:
        return tally
    entry = tally
    while entry != 0:
        spend(H, 1)
        if H[entry + Tally.VALUE] == value:
            H[entry + Tally.STATES] = join(H, H[entry + Tally.STATES], states)
            return tally
        entry = H[entry + Tally.NEXT]
    entry = allocate(H, Tally.SIZE)
    H[entry + Tally.VALUE], H[entry + Tally.STATES], H[entry + Tally.NEXT] = value, states, tally
    return entry


def summed(H: Array[Word], tally: Word, value: Word, states: Word) -> Word:
    """A tally of sums, after some states have added a value."""
    found = 0
    while tally != 0:
        total, those = H[tally + Tally.VALUE], H[tally + Tally.STATES]
        found = tallied(H, found, total, minus(H, those, states))
        found = tallied(H, found, total + value, meet(H, those, states))
        tally = H[tally + Tally.NEXT]
    return found


def ask(H: Array[Word], topic: Word, guard: Word, effect: Word) -> None:
    """Add a query."""
    if H[At.QUESTIONS] == MOST_QUESTIONS:
        H[At.FAILURE] = Failure.TOO_LARGE
    elif guard != EMPTY:
        at = Area.QUESTIONS + Question.SIZE * H[At.QUESTIONS]
        H[at + Question.TOPIC], H[at + Question.GUARD] = topic, guard
        H[at + Question.EFFECT] = effect
        H[At.QUESTIONS] += 1


def add_step(H: Array[Word], topic: Word, guard: Word) -> None:
    """Record that some states have a step to the view in `Area.DRAFT`."""
    if H[At.FAILURE] != 0:
        return
    H[Area.DRAFT + 2 * H[At.WORDS]] = H[At.EPOCH]
    effect = intern(H, Record.EFFECT, Area.DRAFT, 2 * H[At.WORDS] + 1)
    if H[effect + Effect.GUARD] == EMPTY:
        H[effect + Effect.NEXT], H[At.EFFECTS] = H[At.EFFECTS], effect
    H[effect + Effect.GUARD] = join(H, H[effect + Effect.GUARD], guard)
    ask(H, topic, guard, effect)


def touches(H: Array[Word], effect: Word, bits: Array[Word]) -> bool:
    """Whether an effect may change some bits, which are given as a row."""
    words, changed = H[At.WORDS], 0
    for i in range(words):
        sure = H[effect + i] ^ H[Area.VIEW + i]
        possible = H[effect + words + i] ^ H[Area.VIEW + words + i]
        changed |= (sure | possible) & bits[i]
    return changed != 0


def without_steps(H: Array[Word]) -> Word:
    """The new states in which no step is enabled."""
    # Guards that read one node have a small union. It mostly leaves few states for the others.
    moving, effect = EMPTY, H[At.EFFECTS]
    while effect != 0:
        guard = H[effect + Effect.GUARD]
        if guard == FULL:
            return EMPTY
        if is_flat(H, guard):
            moving = join(H, moving, guard)
        effect = H[effect + Effect.NEXT]
    found, effect = minus(H, H[At.NEW], moving), H[At.EFFECTS]
    while effect != 0:
        if not is_flat(H, H[effect + Effect.GUARD]):
            found = minus(H, found, H[effect + Effect.GUARD])
        effect = H[effect + Effect.NEXT]
    return found


def outside_topic(H: Array[Word], states: Word, topic: Word) -> Word:
    """Those of some states that no query with a topic asks for."""
    for i in range(H[At.QUESTIONS] if states != EMPTY else 0):
        at = Area.QUESTIONS + Question.SIZE * i
        if H[at + Question.TOPIC] == topic:
            states = minus(H, states, H[at + Question.GUARD])
    return states
