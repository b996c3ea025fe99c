"""The phases of a task, behind one function, so that the kernel is compiled once."""

from collections.abc import Iterator

from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import copy_items
from ionian.model_check.explore.search.storing.heap import clear

from .cases import effects_of
from .counting import answer, measure
from .heap import FIRST_SLOTS, forget
from .records import EMPTY, Command, Diagram, Memo, Memory, PackedSet
from .serialization import admit, pack, unpack
from .set_operations import is_subset, join, meet, minus
from .steps import advance, changed_levels, discover, is_silent, new_epoch, origins


def obey(words: Array[Word], command: Word, first: Word, second: Word) -> Word:
    """Carry out a command."""
    H = Memory(words)
    if command == Command.OPEN:
        open_task(H, first)
        return 0
    if command == Command.DISCOVER:
        return discover(H, first)
    if command == Command.ARRIVE:
        return arrive(H, first, second)
    if command == Command.COUNT:
        return answer(H, first)
    if command == Command.MEASURE:
        return measure(H, meet(H, H.new, Diagram(first)))
    if command == Command.DEPART:
        return depart(H, first).address
    if command == Command.PACK:
        return pack(H, Diagram(first), H.view).address
    return origins(H, H.draft)


def arrivals(H: Memory) -> Iterator[PackedSet]:
    """The packed sets that Python has put behind the `Memory`."""
    packed_set = PackedSet(H, Memory.SIZE)
    while packed_set.address < H.per_task.start:
        yield packed_set
        packed_set = PackedSet(H, packed_set.address + packed_set.size)


def open_task(H: Memory, end: Word) -> None:
    """Begin with the `arrivals`, which end at an address."""
    clear(H.task, H.view.address - H.task.address)
    H.per_task.start = H.per_task.next = end
    H.top, H.stamp = H.stack, 0
    forget(H, FIRST_SLOTS)
    for packed_set in arrivals(H):
        copy_items(H.view, packed_set.shared, H.width)
        admit(H, packed_set)
    copy_items(H.arrived, H.sizes, H.levels)
    new_epoch(H)


def arrive(H: Memory, has_earlier: Word, saturates: Word) -> Diagram:
    """Find the new states. With `has_earlier`, the first packed set has those that are not new."""
    earlier = reached = EMPTY
    for packed_set in arrivals(H):
        states = unpack(H, packed_set, packed_set.root)
        if has_earlier and packed_set.address == Memory.SIZE:
            earlier = reached = states
        elif not saturates:
            reached = join(H, reached, states)
        elif not is_subset(H, states, reached):
            # Saturating one set often reaches all states of the others, whose union is far larger.
            reached = join(H, reached, advance(H, Memo.CLOSURE, states))
    H.new, H.reached = minus(H, reached, earlier), reached
    return H.new


def depart(H: Memory, saturates: Word) -> PackedSet:
    """Pack the successors of the new states. Returns the first of the linked packed sets."""
    first = PackedSet(H, 0) if saturates else pack(H, advance(H, Memo.STEP, H.new), H.view)
    for effect in effects_of(H):
        if changed_levels(H, effect) != 0 and not is_silent(H, effect):
            packed_set = pack(H, meet(H, H.new, effect.guard), effect)
            if packed_set:
                packed_set.next, first = first, packed_set
    return first
