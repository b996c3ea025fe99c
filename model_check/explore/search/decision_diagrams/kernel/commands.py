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
    Parcel,
    Table,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.serialization import (
    admit,
    pack,
    unpack,
)
from ionian.model_check.explore.search.decision_diagrams.kernel.set_operations import (
    join,
    lies_in,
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
    """Begin with the parcels that Python has put between `Area.END` and `end`."""
    cleared(H, At.NEXT, Area.VIEW - At.NEXT)
    H[At.PARCELS], H[At.NEXT], H[At.TOP] = end, end, Area.STACK
    grow(H, Table.RECORDS)
    grow(H, Table.MEMOS)
    parcel = Area.END
    copy_words(H, Area.VIEW, H, parcel + Parcel.SHARED, H[At.WORDS])
    while parcel < end:
        admit(H, parcel)
        parcel += H[parcel + Parcel.SIZE]
    copy_words(H, Area.ARRIVED, H, Area.SIZES, H[At.LEVELS])
    new_epoch(H)


def arrive(H: Array[Word], has_earlier: Word, leaps: Word) -> Word:
    """Find the new states. With `has_earlier`, the first parcel has those that are not new."""
    parcel, earlier, reached = Area.END, EMPTY, EMPTY
    while parcel < H[At.PARCELS]:
        states = unpack(H, parcel, H[parcel + Parcel.ROOT])
        if has_earlier and parcel == Area.END:
            earlier = reached = states
        elif not leaps:
            reached = join(H, reached, states)
        elif not lies_in(H, states, reached):
            # One parcel often leaps to all states of the others, whose union would be far larger.
            reached = join(H, reached, advance(H, Memo.CLOSURE, states))
        parcel += H[parcel + Parcel.SIZE]
    H[At.NEW], H[At.REACHED] = minus(H, reached, earlier), reached
    return H[At.NEW]


def depart(H: Array[Word], leaps: Word) -> Word:
    """Pack the successors of the new states. Returns the first of the linked parcels."""
    effect, first = H[At.EFFECTS], 0
    if not leaps:
        first = pack(H, advance(H, Memo.STEP, H[At.NEW]), Area.VIEW)
    while effect != 0:
        if changed_levels(H, effect) != 0 and not is_silent(H, effect):
            parcel = pack(H, meet(H, H[At.NEW], H[effect + Effect.GUARD]), effect)
            if parcel != 0:
                H[parcel + Parcel.NEXT], first = first, parcel
        effect = H[effect + Effect.NEXT]
    return first
