"""Finds the local states of a task, and takes silent steps in all states of a diagram."""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import (
    copy_words,
    count_bits,
    lowest_bit,
    part_of,
)
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.decision_diagrams.kernel.cases import touches
from ionian.model_check.explore.search.decision_diagrams.kernel.heap import (
    UNKNOWN,
    allocate,
    borrow,
    cleared,
    intern,
    key_of,
    new_stamp,
    recall,
    remember,
    spend,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.records import (
    EMPTY,
    FULL,
    MOST_LOCALS,
    MOST_WORDS,
    Area,
    At,
    Effect,
    Failure,
    Local,
    Memo,
    Move,
    Record,
    Vertex,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.set_operations import (
    child_at,
    is_flat,
    join,
    local_at,
    meet,
    row_at,
    vertex,
    width_of,
)


def number_of(H: Array[Word], level: Word, row: Word, height: Word) -> Word:
    """The number of a local state, which may be new."""
    words, size = H[At.WORDS], max(1, H[Area.SIZES + level])
    if size == MOST_LOCALS:
        H[At.FAILURE] = Failure.TOO_LARGE
    if H[At.FAILURE] != 0:
        return 0
    spend(H, 4 + words)
    H[H[At.TOP] + Local.LEVEL] = level
    copy_words(H, H[At.TOP] + Local.ROW, H, row, words)
    local = intern(H, Record.LOCAL, H[At.TOP], Local.ROW + words)
    if H[local + Local.NUMBER] == 0:
        H[local + Local.NUMBER], H[local + Local.HEIGHT] = size, height
        first = Area.LOCALS + level * MOST_LOCALS
        H[first + size] = local
        H[first] = H[first + 1]  # so that number 0 adds no case to an evaluation
        H[Area.SIZES + level] = size + 1
    if H[local + Local.HEIGHT] != height:
        H[At.IS_UNEVEN] = 1
    return H[local + Local.NUMBER]


def new_epoch(H: Array[Word]) -> None:
    """Let the view cover all local states, and drop what was evaluated for fewer."""
    words = H[At.WORDS]
    copy_words(H, Area.VIEW + words, H, Area.VIEW, words)
    for level in range(H[At.LEVELS]):
        for number in range(H[Area.SIZES + level]):
            row = row_at(H, level, number)
            for i in range(words):
                H[Area.VIEW + words + i] |= H[row + i]
    H[At.EPOCH] = new_stamp(H)
    H[At.EFFECTS] = H[At.QUESTIONS] = 0


def changed_levels(H: Array[Word], effect: Word) -> Word:
    """A bit for each level that an effect may change, and above them one for the shared value."""
    found = 0
    for level in range(H[At.LEVELS] + 1):
        owned = part_of(H, Area.OWNED + level * MOST_WORDS, MOST_WORDS)
        found |= int(touches(H, effect, owned)) << level
    return found


def is_silent(H: Array[Word], effect: Word) -> bool:
    """Whether the steps with an effect change one node, and depend on no other."""
    changed, guard = changed_levels(H, effect), H[effect + Effect.GUARD]
    if count_bits(changed) != 1 or changed >> H[At.LEVELS] != 0:
        return False
    return guard == FULL or (is_flat(H, guard) and 1 << H[guard + Vertex.LEVEL] == changed)


def write_after(H: Array[Word], effect: Word, level: Word, row: Word, target: Word) -> bool:
    """Write a level's row after an effect. Returns whether it has changed."""
    words, difference = H[At.WORDS], 0
    for i in range(words):
        after = H[row + i] & H[effect + words + i] | H[effect + i]
        H[target + i] = after & H[Area.OWNED + level * MOST_WORDS + i]
        difference |= H[target + i] ^ H[row + i]
    return difference != 0


def discover(H: Array[Word], saturates: Word) -> bool:
    """List the silent steps. Returns whether they lead to new local states, and a new epoch."""
    sizes = borrow(H, H[At.LEVELS])
    for level in range(H[At.LEVELS]):
        size = H[sizes + level] = H[Area.SIZES + level]
        H[Area.MOVES + level] = cleared(H, allocate(H, size), size)
    effect, has_grown = H[At.EFFECTS], False
    while effect != 0 and H[At.FAILURE] == 0:
        if is_silent(H, effect):
            level = lowest_bit(changed_levels(H, effect))
            add_moves(H, effect, level, H[(sizes if saturates else Area.ARRIVED) + level])
            has_grown = has_grown or H[Area.SIZES + level] > H[sizes + level]
        effect = H[effect + Effect.NEXT]
    H[At.TOP] = sizes
    if has_grown:
        new_epoch(H)
    return has_grown


def add_moves(H: Array[Word], effect: Word, level: Word, size: Word) -> None:
    """List the silent steps with one effect."""
    guard, moves = H[effect + Effect.GUARD], H[Area.MOVES + level]
    after = borrow(H, H[At.WORDS])
    for i in range(1, size):
        is_enabled = guard == FULL or child_at(H, guard, i) == FULL
        if is_enabled and write_after(H, effect, level, row_at(H, level, i), after):
            target = number_of(H, level, after, H[local_at(H, level, i) + Local.HEIGHT] + 1)
            move = allocate(H, Move.SIZE)
            H[move + Move.TARGET], H[move + Move.NEXT] = target, H[moves + i]
            H[moves + i] = move
    H[At.TOP] = after


def advance(H: Array[Word], how: Word, x: Word) -> Word:
    """The states after one silent step (`Memo.STEP`), or after any number (`Memo.CLOSURE`)."""
    if x <= FULL or H[At.FAILURE] != 0:
        return x if how == Memo.CLOSURE else EMPTY
    found = recall(H, key_of(how, x, 0))
    if found != UNKNOWN:
        return found
    level, partition = H[x + Vertex.LEVEL], H[x + Vertex.PARTITION]
    children = borrow(H, H[Area.SIZES + level])
    below = borrow(H, width_of(H, x))
    for i in range(width_of(H, x)):
        H[below + i] = advance(H, how, H[x + Vertex.CHILDREN + i])
    for i in range(H[Area.SIZES + level]):
        H[children + i] = H[below + H[partition + i]]
    H[At.TOP] = below
    if how == Memo.CLOSURE:
        spread(H, level, children)
    else:
        move_once(H, x, children)
    return remember(H, key_of(how, x, 0), vertex(H, level, 0, children))


def move_once(H: Array[Word], x: Word, children: Word) -> None:
    """Add each child of a vertex to the children of the local states one move further."""
    level = H[x + Vertex.LEVEL]
    for i in range(H[Area.SIZES + level]):
        child, move = child_at(H, x, i), H[H[Area.MOVES + level] + i]
        while move != 0 and child != EMPTY:
            target = children + H[move + Move.TARGET]
            H[target] = join(H, H[target], child)
            move = H[move + Move.NEXT]


def spread(H: Array[Word], level: Word, children: Word) -> None:
    """Pass the child of each local state on along all moves, until none grows."""
    size = H[Area.SIZES + level]
    passed = cleared(H, borrow(H, size), size)
    first = 0
    while first < size and H[At.FAILURE] == 0:
        spend(H, size)
        start, first = first, size
        for i in range(start, size):
            child = H[children + i]
            move = H[H[Area.MOVES + level] + i] if child != H[passed + i] else 0
            H[passed + i] = child
            while move != 0:
                j = H[move + Move.TARGET]
                H[children + j] = join(H, H[children + j], child)
                if j < i and H[children + j] != H[passed + j]:
                    first = min(first, j)
                move = H[move + Move.NEXT]
    H[At.TOP] = passed


def leads_to(H: Array[Word], effect: Word, level: Word, row: Word, goal: Word) -> bool:
    """Whether an effect turns a level's row into that level's part of a whole row."""
    after, difference = H[At.TOP], 0
    write_after(H, effect, level, row, after)
    for i in range(H[At.WORDS]):
        difference |= H[after + i] ^ H[goal + i] & H[Area.OWNED + level * MOST_WORDS + i]
    return difference == 0


def origins(H: Array[Word], goal: Word) -> Word:
    """Some of the new states that have a step to a row. `EMPTY` only if none has."""
    effect, found = H[At.EFFECTS], EMPTY
    while effect != 0 and found == EMPTY:
        box = int(leads_to(H, effect, H[At.LEVELS], Area.VIEW, goal))
        for level in range(H[At.LEVELS] - 1, -1, -1):
            children = borrow(H, H[Area.SIZES + level])
            for i in range(H[Area.SIZES + level]):
                fits = box != EMPTY and leads_to(H, effect, level, row_at(H, level, i), goal)
                H[children + i] = box if fits else EMPTY
            box = vertex(H, level, 0, children)
        found = meet(H, meet(H, box, H[effect + Effect.GUARD]), H[At.NEW])
        effect = H[effect + Effect.NEXT]
    return found
