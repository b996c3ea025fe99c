"""A *task* searches the boxes of one shared value, from the rows that lead there.

It first follows the exits that keep the shared value, to their end. Only the boxes that are still
uncovered then send rows to other shared values.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, lowest_bit
from ionian.model_check.explore.native.kernel_types import Array, Int32, Word
from ionian.model_check.explore.search.boxes.kernel.catalog import (
    message_set_of,
    read_row,
    write_row,
)
from ionian.model_check.explore.search.boxes.kernel.closure import saturate
from ionian.model_check.explore.search.boxes.kernel.cover import (
    box_at,
    is_covered,
    keep,
    rename_box,
)
from ionian.model_check.explore.search.boxes.kernel.heap import (
    add_bit,
    clear,
    end_of,
    extend,
    memo,
    push,
)
from ionian.model_check.explore.search.boxes.kernel.joint import list_joint_steps
from ionian.model_check.explore.search.boxes.kernel.message_masks import fill_cover_mask
from ionian.model_check.explore.search.boxes.kernel.properties import flags_of
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_NODES,
    UNDECIDED,
    VIOLATION,
    Arena,
    At,
    Box,
    Closure,
    Item,
    Link,
    Long,
    Shared,
    Short,
    Table,
    Vector,
)
from ionian.model_check.explore.search.boxes.kernel.steps import turn_to
from ionian.model_check.explore.search.boxes.kernel.values import orders_of

_MOST_COUNTED = 1 << 20
_MOST_QUESTIONS = 100_000
"""After this many, control returns to Python, which checks the clock."""


def begin(H: Array[Word], number: Word, earlier: Word, wanted: Word) -> None:
    """Begin a task. The first `earlier` rows are boxes that earlier tasks have kept."""
    H[Arena.PER_TASK + Arena.NEXT] = H[Arena.PER_TASK + Arena.START]
    clear(H, Table.PER_TASK, Table.END - Table.PER_TASK)
    clear(H, Vector.BOXES, Vector.SENT + Vector.SIZE - Vector.BOXES)
    clear(H, Short.COUNTS, 64)
    H[At.TASK], H[At.EARLIER], H[At.OPEN] = number, earlier, wanted | VIOLATION | UNDECIDED
    H[At.CURSOR] = H[At.OFFERS] = H[At.STATES] = H[At.FOUND] = H[At.SHARED] = H[Short.VIOLATING] = 0


def work(H: Array[Word], rows: Array[Int32], most: Word) -> bool:
    """Continue the task for a limited number of boxes. Returns whether it has finished."""
    given, earlier = rows.size // (Box.SETS + H[At.NODES]), H[At.EARLIER]
    enough = H[At.QUESTIONS] + _MOST_QUESTIONS
    for _ in range(most):
        if H[At.QUESTIONS] > enough:
            break
        at, new = H[At.CURSOR], max(0, H[Vector.BOXES + Vector.COUNT] - earlier)
        H[At.CURSOR] += 1
        if H[At.FAILURE]:
            return True
        if H[At.FOUND] & (VIOLATION | UNDECIDED) != 0 or at == given + 2 * new:
            for number in range(earlier, earlier + new):
                write_row(H, Vector.KEPT, box_at(H, number))
            return True
        # The cursor passes the rows once, and then the new boxes twice.
        if at < given:
            enter(H, rows, at)
        elif at < given + new:
            expand(H, at - given, False)
        else:
            expand(H, at - given - new, True)
    return False


def enter(H: Array[Word], rows: Array[Int32], number: Word) -> None:
    """Take a given row."""
    read_row(H, rows, number)
    turn_to(H, H[Short.OFFER + Box.SHARED])
    if number < H[At.EARLIER]:
        keep(H, Short.OFFER)
    else:
        offer(H)


def offer(H: Array[Word]) -> None:
    """Saturate, check and keep the box `Short.OFFER`, unless it is covered."""
    if H[Vector.BOXES + Vector.COUNT] >= H[At.MOST_BOXES]:
        return
    H[At.OFFERS] += 1
    fill_cover_mask(H, Short.OFFER)
    H[At.COVER], H[At.COVER_ORDER] = H[Vector.BOXES + Vector.COUNT], 0  # if it is kept
    is_known = is_covered(H, Short.OFFER, 0)
    link(H, H[Short.OFFER + Box.SOURCE], H[Short.OFFER + Box.PARENT], H[Short.OFFER + Box.ORDER])
    if is_known:
        return
    saturate(H, Short.OFFER)
    if H[At.FAILURE]:
        return
    box, states = keep(H, Short.OFFER), 1
    note(H, H[Vector.BOXES + Vector.COUNT] - 1 - H[At.EARLIER], flags_of(H, box))
    for node in range(H[At.NODES]):
        states = min(_MOST_COUNTED, states * H[H[box + Box.SETS + node] + Item.COUNT])
    H[At.STATES] += states


def link(H: Array[Word], source: Word, parent: Word, order: Word) -> None:
    """Record a `Link` to `At.COVER`."""
    at = extend(H, Arena.PER_TASK, Vector.LINKS, Link.SIZE)
    H[at + Link.SOURCE], H[at + Link.PARENT], H[at + Link.ORDER] = source, parent, order
    H[at + Link.COVER], H[at + Link.COVER_ORDER] = H[At.COVER], H[At.COVER_ORDER]


def note(H: Array[Word], number: Word, flags: Word) -> None:
    """Count the flags of a new box, and remember the first box with each."""
    H[At.FOUND] |= flags
    H[At.OPEN] &= ~flags
    while flags != 0:
        flag = lowest_bit(flags)
        flags &= flags - 1
        if H[Short.COUNTS + flag] == 0:
            H[Short.FIRST_BOX + flag] = number
        H[Short.COUNTS + flag] += 1


def expand(H: Array[Word], number: Word, outwards: Word) -> None:
    """Follow those exits of a new box that change the shared value, or those that keep it."""
    box = box_at(H, H[At.EARLIER] + number)
    if H[box + Box.IS_COVERED]:
        return
    if is_covered(H, box, H[box + Box.COMPARED]):
        link(H, H[At.TASK], number, Link.RETIRED)
        H[box + Box.IS_COVERED] = True
        return
    H[box + Box.COMPARED] = H[Vector.BOXES + Vector.COUNT]
    flags = list_exits(H, box)
    if not outwards:
        note(H, number, flags)
    at = Long.NEXT
    while at < end_of(H, Long.NEXT) and not H[At.FAILURE]:
        if (H[H[at]] != 0) == outwards:
            take_exit(H, box, at)
            H[Short.OFFER + Box.SOURCE], H[Short.OFFER + Box.PARENT] = H[At.TASK], number
            if outwards:
                send(H, Short.OFFER)
            else:
                offer(H)
        at += 1 + H[At.NODES]


def list_exits(H: Array[Word], box: Word) -> Word:
    """Fill `Long.NEXT` with a label and all sets for each exit. Returns the joint steps' flags."""
    H[Long.NEXT + Item.COUNT] = 0
    for mover in range(H[At.NODES]):
        exits = H[H[box + Box.CLOSURES + mover] + Closure.EXITS]
        for at in range(exits, end_of(H, exits), 2):
            push(H, Long.NEXT, H[at])
            for node in range(H[At.NODES]):
                push(H, Long.NEXT, H[at + 1] if node == mover else H[box + Box.SETS + node])
    flags = list_joint_steps(H, box)
    for i in range(Long.JOINT, end_of(H, Long.JOINT)):
        for k in range(1 + H[At.NODES]):
            push(H, Long.NEXT, H[H[i] + k])
    return flags


def take_exit(H: Array[Word], box: Word, at: Word) -> None:
    """Make `Short.OFFER` the box after an exit."""
    after, label = Short.OFFER, H[at]
    copy_words(H, after, H, box, H[At.BOX_SIZE])
    copy_words(H, after + Box.SETS, H, at + 1, H[At.NODES])
    H[after + Box.LABEL], H[after + Box.ORDER] = label, 0
    H[after + Box.DEPTH] += 1
    if H[label] != 0:
        H[after + Box.SHARED] = H[label]
        clear(H, after + Box.CLOSURES, MOST_NODES)
    for i in range(label + 1, end_of(H, label)):
        add_bit(H, after + Box.MESSAGES, H[i])


def send(H: Array[Word], box: Word) -> None:
    """Write a box for the task of its least shared value, unless an equal one was written."""
    shared, nodes = H[box + Box.SHARED], H[At.NODES]
    fill_cover_mask(H, box)
    H[Short.KEY], H[Short.KEY + 1] = shared, message_set_of(H, box + Box.MESSAGES)
    copy_words(H, Short.KEY + 2, H, box + Box.SETS, nodes)
    was_sent = memo(H, Table.SENT, 2 + nodes)
    if H[was_sent]:
        H[At.COVER] = H[At.EARLIER] + H[was_sent] - 1
        link(H, H[box + Box.SOURCE], H[box + Box.PARENT], Link.REPEATED)
    else:
        H[was_sent] = 1 + H[box + Box.PARENT]
        rename_box(H, box, H[orders_of(H, shared)])
        H[Short.TURNED + Box.SHARED] = H[shared + Shared.LEAST]
        write_row(H, Vector.SENT, Short.TURNED)
