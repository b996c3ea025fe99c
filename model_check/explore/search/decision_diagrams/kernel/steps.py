"""Finds the local states of a task, and takes silent steps in all states of a diagram."""

from ionian.model_check.explore.native.compiling.runtime import count_bits, lowest_bit
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, Items, array_of, copy_items
from ionian.model_check.explore.search.storing.heap import Failure, Words, clear

from .cases import effects_of, touches
from .heap import UNKNOWN, borrow, key_of, recall, remember, spend
from .records import (
    EMPTY,
    FULL,
    MAX_LOCALS,
    MAX_WORDS,
    Diagram,
    Effect,
    Local,
    Memo,
    Memory,
    Move,
    Vertex,
)
from .set_operations import child_at, is_flat, join, local_at, meet, vertex, width_of


def number_of(H: Memory, level: Word, row: Words, height: Word) -> Word:
    """The number of a local state, which may be new."""
    size = max(1, H.sizes[level])
    if size == MAX_LOCALS:
        H.failure = Failure.TOO_LARGE
    if H.failure != 0:
        return 0
    spend(H, 4 + H.width)
    copy_items(H.key, row, H.width)
    H.key[H.width] = level
    local = H.local_states.intern(H.key, H.width + 1, Local.HEADER)
    if local.number == 0:
        local.number, local.height = size, height
        known = H.by_level[level].locals
        known[size] = local
        known[0] = known[1]  # so that number 0 adds no case to an evaluation
        H.sizes[level] = size + 1
    if local.height != height:
        H.is_uneven = True
    return local.number


def new_epoch(H: Memory) -> None:
    """Let the view cover all local states, and drop what was evaluated for fewer."""
    width, possible = H.width, H.view[H.width :]
    copy_items(possible, H.view, width)
    for level in range(H.levels):
        for local in H.by_level[level].locals[: H.sizes[level]]:
            for i in range(width):
                possible[i] |= local[i]
    H.epoch, H.effects, H.question_count = H.new_stamp(), NULL, 0


def changed_levels(H: Memory, view: Words) -> Word:
    """A bit for each level that an effect may change, and above them one for the shared value."""
    levels = 0
    for level in range(H.levels + 1):
        levels |= int(touches(H, view, array_of(H.by_level[level].owned, MAX_WORDS))) << level
    return levels


def is_silent(H: Memory, effect: Effect) -> bool:
    """Whether the steps with an effect change one node, and depend on no other."""
    changed, guard = changed_levels(H, effect), effect.guard
    if count_bits(changed) != 1 or changed >> H.levels != 0:
        return False
    return guard == FULL or (is_flat(H, guard) and 1 << Vertex(H, guard).level == changed)


def write_after(H: Memory, view: Words, level: Word, row: Words, target: Words) -> bool:
    """Write a level's row after an effect. Returns whether it has changed."""
    width, owned, difference = H.width, H.by_level[level].owned, 0
    for i in range(width):
        target[i] = (row[i] & view[width + i] | view[i]) & owned[i]
        difference |= target[i] ^ row[i]
    return difference != 0


def discover(H: Memory, saturates: Word) -> bool:
    """List the silent steps. Returns whether they lead to new local states, and a new epoch."""
    sizes = borrow(H, H.levels)
    for level in range(H.levels):
        sizes[level] = H.sizes[level]
        H.moves[level] = H.per_task.zeros(sizes[level])
    has_grown = False
    for effect in effects_of(H):
        if H.failure == 0 and is_silent(H, effect):
            level = lowest_bit(changed_levels(H, effect))
            add_moves(H, effect, level, sizes[level] if saturates else H.arrived[level])
            has_grown = has_grown or H.sizes[level] > sizes[level]
    H.top = sizes
    if has_grown:
        new_epoch(H)
    return has_grown


def add_moves(H: Memory, effect: Effect, level: Word, size: Word) -> None:
    """List the silent steps with one effect."""
    guard, moves, after = effect.guard, H.moves[level], borrow(H, H.width)
    for i in range(1, size):
        local = local_at(H, level, i)
        is_enabled = guard == FULL or child_at(Vertex(H, guard), i) == FULL
        if is_enabled and write_after(H, effect, level, local, after):
            target = number_of(H, level, after, local.height + 1)
            move = Move(H, H.per_task.reserve(Move.SIZE))
            move.target, move.next, moves[i] = target, moves[i], move
    H.top = after


def advance(H: Memory, how: Word, x: Diagram) -> Diagram:
    """The states after one silent step (`Memo.STEP`), or after any number (`Memo.CLOSURE`)."""
    if x <= FULL or H.failure != 0:
        return x if how == Memo.CLOSURE else EMPTY
    result, top = recall(H, key_of(how, x, 0)), Vertex(H, x)
    if result != UNKNOWN:
        return result
    level, classes = top.level, top.partition
    children, below = borrow(H, H.sizes[level]), borrow(H, width_of(top))
    for i in range(width_of(top)):
        below[i] = advance(H, how, top.children[i])
    for i in range(H.sizes[level]):
        children[i] = below[classes[i]]
    H.top = below
    if how == Memo.CLOSURE:
        spread(H, level, children)
    else:
        move_once(H, top, children)
    return remember(H, key_of(how, x, 0), vertex(H, level, NULL, children))


def move_once(H: Memory, x: Vertex, children: Items[Diagram]) -> None:
    """Add each child of a vertex to the children of the local states one move further."""
    for i in range(H.sizes[x.level]):
        child, move = child_at(x, i), H.moves[x.level][i]
        while move and child != EMPTY:
            children[move.target] = join(H, children[move.target], child)
            move = move.next


def spread(H: Memory, level: Word, children: Items[Diagram]) -> None:
    """Pass the child of each local state on along all moves, until none grows."""
    size, first = H.sizes[level], 0
    passed = clear(borrow(H, size), size)
    while first < size and H.failure == 0:
        spend(H, size)
        start, first = first, size
        for i in range(start, size):
            child = children[i]
            move = H.moves[level][i] if child != passed[i] else NULL
            passed[i] = child
            while move:
                j = move.target
                children[j] = join(H, children[j], child)
                if j < i and children[j] != passed[j]:
                    first = min(first, j)
                move = move.next
    H.top = passed


def leads_to(H: Memory, effect: Effect, level: Word, row: Words, goal: Words) -> bool:
    """Whether an effect turns a level's row into that level's part of a whole row."""
    after, difference = H.top, 0
    write_after(H, effect, level, row, after)
    for i in range(H.width):
        difference |= after[i] ^ goal[i] & H.by_level[level].owned[i]
    return difference == 0


def origins(H: Memory, goal: Words) -> Diagram:
    """Some of the new states that have a step to a row. `EMPTY` only if none has."""
    for effect in effects_of(H):
        box = FULL if leads_to(H, effect, H.levels, H.view, goal) else EMPTY
        for level in range(H.levels - 1, -1, -1):
            children = borrow(H, H.sizes[level])
            for i in range(H.sizes[level]):
                fits = box != EMPTY and leads_to(H, effect, level, local_at(H, level, i), goal)
                children[i] = box if fits else EMPTY
            box = vertex(H, level, NULL, children)
        states = meet(H, meet(H, box, effect.guard), H.new)
        if states != EMPTY:
            return states
    return EMPTY
