"""The one function that Python calls, so that the loops are compiled once."""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words
from ionian.model_check.explore.native.kernel_types import Array, Int32, Word
from ionian.model_check.explore.search.boxes.kernel.catalog import add_pages, catalog_of, read_row
from ionian.model_check.explore.search.boxes.kernel.closure import advance, saturate
from ionian.model_check.explore.search.boxes.kernel.export import export_rows
from ionian.model_check.explore.search.boxes.kernel.heap import (
    add_bit,
    allocate,
    clear,
    end_of,
    extend,
    push,
)
from ionian.model_check.explore.search.boxes.kernel.properties import flags_of
from ionian.model_check.explore.search.boxes.kernel.quorum_steps import quorum_steps_of
from ionian.model_check.explore.search.boxes.kernel.records import Arena, At, Box, Item, Long, Short
from ionian.model_check.explore.search.boxes.kernel.steps import steps_of, turn_to
from ionian.model_check.explore.search.boxes.kernel.task import (
    begin,
    list_exits,
    send,
    take_exit,
    work,
)
from ionian.model_check.explore.search.boxes.kernel.values import (
    begin_label,
    first_message,
    kept_label,
    list_words,
    local_of,
    message_images,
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
    """What `run` does. Each is named after the function that it calls."""

    BEGIN, WORK, RELAX, GROW_CATALOG, ADD_PAGES, BOX_OF_STATE, SEND, READ_ROW = range(8)
    BOX_AFTER, ADVANCE, EXAMINE, STEPS_OF, RENAME_LABEL, MESSAGE_OF, EXPORT = range(8, 15)


def run(
    H: Array[Word], rows: Array[Int32], command: Word, first: Word, second: Word, third: Word
) -> Word:
    """Run a command. Returns its result, or 0."""
    if command == Command.BEGIN:
        begin(H, first, second, third)
    elif command == Command.WORK:
        return work(H, rows, first)
    elif command == Command.RELAX:
        relax(H, first, second)
    elif command == Command.GROW_CATALOG:
        return extend(H, Arena.PERMANENT, catalog_of(first), second)
    elif command == Command.ADD_PAGES:
        add_pages(H, first, second)
    elif command == Command.BOX_OF_STATE:
        return box_of_state(H, first, second)
    elif command == Command.SEND:
        send(H, first)
    elif command == Command.READ_ROW:
        read_row(H, rows, first)
    elif command == Command.BOX_AFTER:
        return box_after(H, first, second)
    elif command == Command.ADVANCE:
        turn_to(H, H[first + Box.SHARED])
        return advance(H, first)
    elif command == Command.EXAMINE:
        return examine(H, first)
    elif command == Command.STEPS_OF:
        turn_to(H, third)
        if second == OF_QUORUMS:
            return quorum_steps_of(H, first)
        return steps_of(H, first, second, Short.RECEIVED)
    elif command == Command.RENAME_LABEL:
        return rename_label(H, first, second)
    elif command == Command.MESSAGE_OF:
        return message_of(H, first)
    elif command == Command.EXPORT:
        export_rows(H, rows, first)
    return 0


def relax(H: Array[Word], kinds: Word, permits: Word) -> None:
    """Set the relaxed kinds of messages, and the joint actions that drop their guards."""
    H[At.RELAXED_KINDS], H[At.PERMITS] = kinds, permits | 1
    clear(H, Short.RELAXED, H[At.CAPACITY])
    for message in range(first_message(H), H[Long.MESSAGES + Item.COUNT]):
        note_if_relaxed(H, message)


def box_of_state(H: Array[Word], row: Word, size: Word) -> Word:
    """A new box with one state."""
    box = allocate(H, Arena.PER_TASK, H[At.BOX_SIZE])
    begin_label(H, 0)
    H[box + Box.SHARED], H[box + Box.LABEL] = shared_of(H, row), kept_label(H)
    orders_of(H, H[box + Box.SHARED])
    for node in range(H[At.NODES]):
        H[Long.MAPPED], H[Long.MAPPED + Item.COUNT] = local_of(H, row, node), 1
        H[box + Box.SETS + node] = set_of(H, Long.MAPPED)
    list_words(H, row, size)
    for i in range(Long.WORDS, end_of(H, Long.WORDS)):
        add_bit(H, box + Box.MESSAGES, message_of(H, H[i]))
    return box


def box_after(H: Array[Word], box: Word, at: Word) -> Word:
    """A new box, after an exit."""
    take_exit(H, box, at)
    after = allocate(H, Arena.PER_TASK, H[At.BOX_SIZE])
    copy_words(H, after, H, Short.OFFER, H[At.BOX_SIZE])
    return after


def examine(H: Array[Word], box: Word) -> Word:
    """Saturate a box, and list its exits. Returns all its flags."""
    turn_to(H, H[box + Box.SHARED])
    saturate(H, box)
    return 0 if H[At.FAILURE] else flags_of(H, box) | list_exits(H, box)


def rename_label(H: Array[Word], label: Word, order: Word) -> Word:
    """A renamed label."""
    begin_label(H, shared_image(H, H[label], order) if H[label] != 0 else 0)
    for i in range(label + 1, end_of(H, label)):
        push(H, Long.LABEL, H[message_images(H, order) + H[i]])
    return kept_label(H)
