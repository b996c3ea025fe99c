"""The one function that Python calls, so that the loops are compiled once."""

from ionian.model_check.explore.native.kernel_types import Array, Int32, Word
from ionian.model_check.explore.native.records import NULL, List
from ionian.model_check.explore.search.storing.heap import clear

from .catalog import add_pages, export_rows, read_row
from .closure import advance, saturate
from .cover import copy_of
from .properties import flags_of
from .records import Box, Label, Local, Memory, Move, Shared
from .steps import quorum_steps_of, steps_of, turn_to
from .task import begin, list_exits, send, take_exit, work
from .values import (
    add_bit,
    begin_label,
    first_message,
    kept_label,
    list_words,
    local_of,
    message_of,
    note_if_relaxed,
    orders_of,
    set_of,
    shared_image,
    shared_of,
)

OF_QUORUMS = 2
"""For `STEPS_OF`, beside 0 and 1 for the steps without and with shared variables."""


class Command:
    """What `run` does."""

    BEGIN, WORK, RELAX, ADD_PAGES, BOX_OF_STATE, SEND, READ_ROW = range(7)
    BOX_AFTER, ADVANCE, EXAMINE, STEPS_OF, RENAME_LABEL, MESSAGE_OF, EXPORT = range(7, 14)


def run(
    words: Array[Word], rows: Array[Int32], command: Word, first: Word, second: Word, third: Word
) -> Word:
    """Run a command. Records are passed by their addresses. Returns the result, or 0."""
    H = Memory(words)
    if command == Command.BEGIN:
        begin(H, first, second, third)
    elif command == Command.WORK:
        return work(H, rows, first, second)
    elif command == Command.RELAX:
        relax(H, first, second)
    elif command == Command.ADD_PAGES:
        add_pages(H, H.catalogs[first], second)
    elif command == Command.BOX_OF_STATE:
        return box_of_state(H, List[Word](H, first)).address
    elif command == Command.SEND:
        send(H, Box(H, first))
    elif command == Command.READ_ROW:
        read_row(H, rows, first)
    elif command == Command.BOX_AFTER:
        take_exit(H, Box(H, first), Move(H, second))
        return copy_of(H, H.offer).address
    elif command == Command.ADVANCE:
        turn_to(H, Box(H, first).shared)
        return advance(H, Box(H, first))
    elif command == Command.EXAMINE:
        return examine(H, Box(H, first))
    elif command == Command.STEPS_OF:
        turn_to(H, Shared(H, third))
        if second == OF_QUORUMS:
            return quorum_steps_of(H, Local(H, first)).address
        return steps_of(H, Local(H, first), second, H.received).address
    elif command == Command.RENAME_LABEL:
        return rename_label(H, Label(H, first), second).address
    elif command == Command.MESSAGE_OF:
        return message_of(H, first)
    elif command == Command.EXPORT:
        export_rows(H, rows, first)
    return 0


def relax(H: Memory, kinds: Word, permits: Word) -> None:
    """Set the relaxed kinds of messages, and the joint actions that drop their guards."""
    H.relaxed_kinds, H.permits = kinds, permits | 1
    clear(H.relaxed, H.capacity)
    for message in range(first_message(H), H.messages.count):
        note_if_relaxed(H, message)


def box_of_state(H: Memory, row: List[Word]) -> Box:
    """A new box with one state."""
    box = Box(H, H.per_task.allocate(H.box_size))
    begin_label(H, NULL)
    box.shared, box.label = shared_of(H, row), kept_label(H)
    orders_of(H, box.shared)
    for node in range(H.nodes):
        H.mapped[0], H.mapped.count = local_of(H, row, node), 1
        box.sets[node] = set_of(H, H.mapped)
    for word in list_words(H, row, row.count):
        add_bit(box.messages, message_of(H, word))
    return box


def examine(H: Memory, box: Box) -> Word:
    """Saturate a box, and list its exits. Returns all its flags."""
    turn_to(H, box.shared)
    saturate(H, box)
    return 0 if H.failure else flags_of(H, box) | list_exits(H, box)


def rename_label(H: Memory, label: Label, order: Word) -> Label:
    """A renamed label."""
    begin_label(H, shared_image(H, label.shared, order) if label.shared else NULL)
    for message in label[1:]:
        H.label.append(H.message_images[order][message])
    return kept_label(H)
