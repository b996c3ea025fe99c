"""A *task* searches the boxes of one shared value, from the rows that lead there.

It first follows the exits that keep the shared value, to their end. Only the boxes that are still
uncovered then send rows to other shared values.
"""

from ionian.model_check.explore.native.compiling.runtime import numbers_in
from ionian.model_check.explore.native.kernel_types import Array, Int32, Word
from ionian.model_check.explore.native.records import NULL, copy_items
from ionian.model_check.explore.search.storing.heap import Words, clear

from .catalog import message_set_of, read_row, write_row
from .closure import saturate
from .cover import is_covered, keep, rename_box
from .joint import list_joint_steps, new_move
from .message_masks import fill_cover_mask
from .properties import flags_of
from .records import MAX_NODES, UNDECIDED, VIOLATION, Box, BoxRow, Link, Memory, Move, Tally, Task
from .steps import turn_to
from .values import add_bit, orders_of

_MAX_COUNTED = 1 << 20
_MAX_QUESTIONS = 100_000
"""After this many, control returns to Python, which checks the clock."""


def begin(H: Memory, number: Word, earlier: Word, wanted: Word) -> None:
    """Begin a batch. The first `earlier` rows are boxes that earlier tasks have kept."""
    H.per_task.next = H.per_task.start
    clear(Words(H, H.task.address), Task.SIZE)
    H.task.number = number
    begin_task(H, earlier, wanted)


def begin_task(H: Memory, earlier: Word, wanted: Word) -> None:
    """Forget all but the results of the batch's earlier tasks."""
    clear(H.task.words, H.per_task.start - H.task.words.address)
    H.task.earlier = earlier
    H.open, H.shared, H.violated = wanted | VIOLATION | UNDECIDED, NULL, NULL


def end_task(H: Memory, given: Word) -> None:
    """Add the task's new boxes and its figures to the results of the batch."""
    task, size = H.task, BoxRow.SIZE + H.nodes
    for box in task.boxes.start[task.earlier : task.boxes.count]:
        write_row(H, task.kept, box)
    tally = Tally(H, task.tallies.extend(1, Tally.SIZE))
    tally.offers, tally.states = task.offers, task.states
    tally.kept, tally.sent = task.kept.count // size, task.sent.count // size
    tally.links = task.links.count // Link.SIZE
    copy_items(tally.flags, task.counts, 128)
    task.number += 1
    task.first_row += given


def work(H: Memory, rows: Array[Int32], limit: Word, wanted: Word) -> bool:
    """Continue the batch for a limited number of boxes. Returns whether it has finished."""
    enough = H.questions + _MAX_QUESTIONS
    for _ in range(limit):
        if H.questions > enough:
            break
        given = H.batch[2 * H.task.tallies.count + 1]
        at, new = H.task.cursor, max(0, H.task.boxes.count - H.task.earlier)
        H.task.cursor += 1
        if H.failure:
            return True
        if H.task.flags & (VIOLATION | UNDECIDED) != 0 or at == given + 2 * new:
            end_task(H, given)
            if 2 * H.task.tallies.count == H.batch.count:
                return True
            begin_task(H, H.batch[2 * H.task.tallies.count], wanted)
        # The cursor passes the rows once, and then the new boxes twice.
        elif at < given:
            enter(H, rows, at)
        elif at < given + new:
            expand(H, at - given, False)
        else:
            expand(H, at - given - new, True)
    return False


def enter(H: Memory, rows: Array[Int32], number: Word) -> None:
    """Take a given row."""
    read_row(H, rows, H.task.first_row + number)
    turn_to(H, H.offer.shared)
    if number < H.task.earlier:
        keep(H, H.offer)
    else:
        offer(H)


def offer(H: Memory) -> None:
    """Saturate, check and keep the box `H.offer`, unless it is covered."""
    if H.task.boxes.count >= H.max_boxes:
        return
    H.task.offers += 1
    fill_cover_mask(H, H.offer)
    H.cover, H.cover_order = H.task.boxes.count, 0  # if it is kept
    is_known = is_covered(H, H.offer, 0)
    link(H, H.offer.source, H.offer.parent, H.offer.order)
    if is_known:
        return
    saturate(H, H.offer)
    if H.failure:
        return
    box, states = keep(H, H.offer), 1
    note(H, H.task.boxes.count - 1 - H.task.earlier, flags_of(H, box))
    for members in box.sets[: H.nodes]:
        states = min(_MAX_COUNTED, states * members.count)
    H.task.states += states


def link(H: Memory, source: Word, parent: Word, order: Word) -> None:
    """Record a `Link` to `H.cover`."""
    new = Link(H, H.task.links.extend(Link.SIZE, 1))
    new.source, new.parent, new.order = source, parent, order
    new.cover, new.cover_order = H.cover, H.cover_order


def note(H: Memory, number: Word, flags: Word) -> None:
    """Count the flags of a new box, and remember the first box with each."""
    H.task.flags |= flags
    H.open &= ~flags
    for flag in numbers_in(flags, 0):
        if H.task.counts[flag] == 0:
            H.task.first_box[flag] = number
        H.task.counts[flag] += 1


def expand(H: Memory, number: Word, outwards: bool) -> None:
    """Follow those exits of a new box that change the shared value, or those that keep it."""
    box = H.task.boxes.start[H.task.earlier + number]
    if box.is_covered:
        return
    if is_covered(H, box, box.compared):
        link(H, H.task.number, number, Link.RETIRED)
        box.is_covered = True
        return
    box.compared = H.task.boxes.count
    flags = list_exits(H, box)
    if not outwards:
        note(H, number, flags)
    for move in H.next:
        if not H.failure and (move.label.shared != NULL) == outwards:
            take_exit(H, box, move)
            H.offer.source, H.offer.parent = H.task.number, number
            if outwards:
                send(H, H.offer)
            else:
                offer(H)


def list_exits(H: Memory, box: Box) -> Word:
    """Fill `H.next` with the move of each exit. Returns the joint steps' flags."""
    H.next.count = H.moves.count = 0
    for mover in range(H.nodes):
        for exits in box.closures[mover].exits:
            move = new_move(H, exits.label, box.sets)
            move[mover] = exits.targets
            H.next.append(move)
    flags = list_joint_steps(H, box)
    for move in H.joint:
        H.next.append(move)
    return flags


def take_exit(H: Memory, box: Box, move: Move) -> None:
    """Make `H.offer` the box after an exit."""
    after, label = H.offer, move.label
    copy_items(after.words, box.words, H.box_size)
    copy_items(after.sets, move, H.nodes)
    after.label, after.order = label, 0
    after.depth += 1
    if label.shared:
        after.shared = label.shared
        clear(after.closures, MAX_NODES)
    for message in label[1:]:
        add_bit(after.messages, message)


def send(H: Memory, box: Box) -> None:
    """Write a box for the task of its least shared value, unless an equal one was written."""
    fill_cover_mask(H, box)
    H.key[0], H.key[1] = box.shared, message_set_of(H, box.messages)
    copy_items(H.key[2:], box.sets, H.nodes)
    sender = H.task.sent_boxes.cell(2 + H.nodes)
    if sender.value:
        H.cover = H.task.earlier + sender.value - 1
        link(H, box.source, box.parent, Link.REPEATED)
    else:
        sender.value = 1 + box.parent
        rename_box(H, box, orders_of(H, box.shared)[0])
        H.turned.shared = box.shared.least
        write_row(H, H.task.sent, H.turned)
