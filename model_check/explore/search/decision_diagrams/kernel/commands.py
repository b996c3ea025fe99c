"""The phases of a task, behind one function, so that the kernel is compiled once."""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.decision_diagrams.kernel.counting import answer, measure
from ionian.model_check.explore.search.decision_diagrams.kernel.heap import cleared, grow
from ionian.model_check.explore.search.decision_diagrams.kernel.records import (
    EMPTY,
    Area,
    At,
    Command,
    Effect,
    Memo,
    PackedSet,
    Table,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.serialization import (
    admit,
    pack,
    unpack,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.set_operations import (
    is_subset,
    join,
    meet,
    minus,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.steps import (
    advance,
    changed_levels,
    discover,
    is_silent,
    new_epoch,
    origins,
)


def obey(H: Array[Word], command: Word, first: Word, second: Word) -> Word:
    """Carry out a command."""
    found = 0
    if command == Command.OPEN:
        open_task(H, first)
    elif command == Command.DISCOVER:
        found = discover(H, first)
    elif command == Command.ARRIVE:
        found = arrive(H, first, second)
    elif command == Command.COUNT:
        found = answer(H, first)
    elif command == Command.MEASURE:
        found = meet(H, H[At.NEW], first)
        measure(H, found)
    elif command == Command.DEPART:
        found = depart(H, first)
    elif command == Command.PACK:
        found = pack(H, first, Area.VIEW)
    else:
        found = origins(H, Area.DRAFT)
    return found


def open_task(H: Array[Word], end: Word) -> None:
    """Begin with the packed sets that Python has put between `Area.END` and `end`."""
    cleared(H, At.NEXT, Area.VIEW - At.NEXT)
    H[At.PACKED_SETS], H[At.NEXT], H[At.TOP] = end, end, Area.STACK
    grow(H, Table.RECORDS)
    grow(H, Table.MEMOS)
    packed_set = Area.END
    copy_words(H, Area.VIEW, H, packed_set + PackedSet.SHARED, H[At.WORDS])
    while packed_set < end:
        admit(H, packed_set)
        packed_set += H[packed_set + PackedSet.SIZE]
    copy_words(H, Area.ARRIVED, H, Area.SIZES, H[At.LEVELS])
    new_epoch(H)


def arrive(H: Array[Word], has_earlier: Word, saturates: Word) -> Word:
    """Find the new states. With `has_earlier`, the first packed set has those that are not new."""
    packed_set, earlier, reached = Area.END, EMPTY, EMPTY
    while packed_set < H[At.PACKED_SETS]:
        states = unpack(H, packed_set, H[packed_set + PackedSet.ROOT])
        if has_earlier and packed_set == Area.END:
            earlier = reached = states
        elif not saturates:
            reached = join(H, reached, states)
        elif not is_subset(H, states, reached):
            # Saturating one set often reaches all states of the others, whose union is far larger.
            reached = join(H, reached, advance(H, Memo.CLOSURE, states))
        packed_set += H[packed_set + PackedSet.SIZE]
    H[At.NEW], H[At.REACHED] = minus(H, reached, earlier), reached
    return H[At.NEW]


def depart(H: Array[Word], saturates: Word) -> Word:
    """Pack the successors of the new states. Returns the first of the linked packed sets."""
    effect, first = H[At.EFFECTS], 0
    if not saturates:
        first = pack(H, advance(H, Memo.STEP, H[At.NEW]), Area.VIEW)
    while effect != 0:
        if changed_levels(H, effect) != 0 and not is_silent(H, effect):
            packed_set = pack(H, meet(H, H[At.NEW], H[effect + Effect.GUARD]), effect)
            if packed_set != 0:
                H[packed_set + PackedSet.NEXT], first = first, packed_set
        effect = H[effect + Effect.NEXT]
    return first
