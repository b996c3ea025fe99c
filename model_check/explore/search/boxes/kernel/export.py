"""Writes the values of boxes as the lists of a certificate (`common/certificate.py`).

It needs a heap of its own, whose per-task arena then holds these lists and nothing else.
"""

from __future__ import annotations

from typing import Any

from ionian.model_check.explore.native.kernel_types import Array, Int32, Word
from ionian.model_check.explore.native.records import List, copy_items

from .catalog import message_set_of, read_row
from .heap import clear, intern, memo_of, new_list
from .message_masks import statuses_of_view
from .records import STATUS_VIEW, BoxRow, Cell, Item, Local, Memory, Set
from .values import view_of


def export_rows(H: Memory, rows: Array[Int32], effect_rows: Word) -> None:
    """Replace the shared value, the messages and the sets of each row by positions of lists."""
    size = BoxRow.SETS + H.nodes
    for number in range(rows.size // size):
        read_row(H, rows, number)
        row, box = number * size, H.offer
        rows[row + BoxRow.SHARED] = export_words(H, box.shared, H.fixed)
        rows[row + BoxRow.MESSAGE_SET] = export_words(H, message_set_of(H, box.messages), H.width)
        for node in range(H.nodes):
            rows[row + BoxRow.SETS + node] = export_set(H, box.sets[node], effect_rows)


def begin_export(H: Memory, value: Item[Any], count: Word) -> List[Word]:
    """The new list for a value."""
    new = new_list(H, H.per_task, count)
    value.written = new.address - H.per_task.start
    return new


def export_words(H: Memory, value: Item[Word], count: Word) -> Word:
    """The position of a value's words, cut or padded to a length."""
    if value.written == 0:
        copy_items(begin_export(H, value, count), value, min(count, value.count))
    return value.written


def export_set(H: Memory, members: Set[Local], effect_rows: Word) -> Word:
    """The position of a set of local states."""
    if members.written == 0:
        positions = begin_export(H, members, members.count)
        for i in range(members.count):
            local = members[i]
            if local.written == 0:
                new = begin_export(H, local, 1 + H.fixed)
                new[0] = export_effects(H, view_of(H, local, STATUS_VIEW), effect_rows)
                copy_items(new[1:], local, H.fixed)
            positions[i] = local.written
    return members.written


def export_effects(H: Memory, view: Local, effect_rows: Word) -> Word:
    """The position of what the tables of dead messages say about a view."""
    known = Cell[Word](H, memo_of(H, H.tested, view.address, 0, 0))
    if known.value == 0:
        statuses, size = statuses_of_view(H, view), effect_rows * H.width
        clear(H.whole, size)
        copy_items(H.whole, statuses.live, H.width)
        for waiting in statuses.waiting.start[: statuses.waiting.count]:
            H.whole[waiting.answer * H.width + waiting.word] |= waiting.mask
        matrix = Item[Word](H, intern(H, H.known_transitions, H.whole, size, Item.HEADER))
        known.value = export_words(H, matrix, size)
    return known.value
