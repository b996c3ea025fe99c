"""The phases of a task, behind one function, so that the kernel is compiled once."""

from __future__ import annotations

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import copy_items

from .counting import answer, measure
from .heap import cleared, grow
from .records import EMPTY, Command, Diagram, Memo, Memory, PackedSet
from .serialization import admit, pack, unpack
from .set_operations import is_subset, join, meet, minus
from .steps import advance, changed_levels, discover, is_silent, new_epoch, origins


def obey(words: Array[Word], command: Word, first: Word, second: Word) -> Word:
    """Carry out a command."""
    H = Memory(words)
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
        found = meet(H, H.new, Diagram(first))
        measure(H, Diagram(found))
    elif command == Command.DEPART:
        found = depart(H, first).address
    elif command == Command.PACK:
        found = pack(H, Diagram(first), H.view).address
    else:
        found = origins(H, H.draft)
    return found


def open_task(H: Memory, end: Word) -> None:
    """Begin with the packed sets that Python has put behind the `Memory`, up to an address."""
    cleared(H.task, H.view.address - H.task.address)
    H.packed_end, H.next, H.top = end, end, H.stack
    grow(H, H.records)
    grow(H, H.memos)
    packed_set = PackedSet(H, Memory.SIZE)
    copy_items(H.view, packed_set.shared, H.width)
    while packed_set.address < end:
        admit(H, packed_set)
        packed_set = PackedSet(H, packed_set.address + packed_set.size)
    copy_items(H.arrived, H.sizes, H.levels)
    new_epoch(H)


def arrive(H: Memory, has_earlier: Word, saturates: Word) -> Diagram:
    """Find the new states. With `has_earlier`, the first packed set has those that are not new."""
    packed_set, earlier, reached = PackedSet(H, Memory.SIZE), EMPTY, EMPTY
    while packed_set.address < H.packed_end:
        states = unpack(H, packed_set, packed_set.root)
        if has_earlier and packed_set.address == Memory.SIZE:
            earlier = reached = states
        elif not saturates:
            reached = join(H, reached, states)
        elif not is_subset(H, states, reached):
            # Saturating one set often reaches all states of the others, whose union is far larger.
            reached = join(H, reached, advance(H, Memo.CLOSURE, states))
        packed_set = PackedSet(H, packed_set.address + packed_set.size)
    H.new, H.reached = minus(H, reached, earlier), reached
    return H.new


def depart(H: Memory, saturates: Word) -> PackedSet:
    """Pack the successors of the new states. Returns the first of the linked packed sets."""
    effect, first = H.effects, PackedSet(H, 0)
    if not saturates:
        first = pack(H, advance(H, Memo.STEP, H.new), H.view)
    while effect:
        if changed_levels(H, effect.view) != 0 and not is_silent(H, effect):
            packed_set = pack(H, meet(H, H.new, effect.guard), effect.view)
            if packed_set:
                packed_set.next, first = first, packed_set
        effect = effect.next
    return first
