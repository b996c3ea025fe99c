"""Writes the values of boxes as the lists of a certificate (`common/certificate.py`).

It needs a heap of its own, whose per-task arena then holds these lists and nothing else.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words
from ionian.model_check.explore.native.kernel_types import Array, Int32, Word
from ionian.model_check.explore.search.boxes.kernel.catalog import message_set_of, read_row
from ionian.model_check.explore.search.boxes.kernel.heap import (
    clear,
    end_of,
    intern,
    memo_of,
    new_list,
)
from ionian.model_check.explore.search.boxes.kernel.message_masks import statuses_of_view
from ionian.model_check.explore.search.boxes.kernel.records import (
    STATUS_VIEW,
    Arena,
    At,
    Box,
    Item,
    Long,
    Short,
    Statuses,
    Table,
    Vector,
)
from ionian.model_check.explore.search.boxes.kernel.values import view_of


def export_rows(H: Array[Word], rows: Array[Int32], effect_rows: Word) -> None:
    """Replace the shared value, the messages and the sets of each row by positions of lists."""
    size = Box.SETS + H[At.NODES]
    for number in range(rows.size // size):
        read_row(H, rows, number)
        row, box = number * size, Short.OFFER
        rows[row + Box.SHARED] = export_words(H, H[box + Box.SHARED], H[At.FIXED])
        rows[row + Box.MESSAGE_SET] = export_words(
            H, message_set_of(H, box + Box.MESSAGES), H[At.WIDTH]
        )
        for node in range(H[At.NODES]):
            rows[row + Box.SETS + node] = export_set(H, H[box + Box.SETS + node], effect_rows)


def begin_export(H: Array[Word], value: Word, count: Word) -> Word:
    """The address of the new list for a value."""
    at = new_list(H, Arena.PER_TASK, count)
    H[value + Item.WRITTEN] = at - H[Arena.PER_TASK + Arena.START]
    return at


def export_words(H: Array[Word], value: Word, count: Word) -> Word:
    """The position of a value's words, cut or padded to a length."""
    if H[value + Item.WRITTEN] == 0:
        copy_words(H, begin_export(H, value, count), H, value, min(count, H[value + Item.COUNT]))
    return H[value + Item.WRITTEN]


def export_set(H: Array[Word], members: Word, effect_rows: Word) -> Word:
    """The position of a set of local states."""
    if H[members + Item.WRITTEN] == 0:
        positions = begin_export(H, members, H[members + Item.COUNT])
        for i in range(members, end_of(H, members)):
            local = H[i]
            if H[local + Item.WRITTEN] == 0:
                at = begin_export(H, local, 1 + H[At.FIXED])
                H[at] = export_effects(H, view_of(H, local, STATUS_VIEW), effect_rows)
                copy_words(H, at + 1, H, local, H[At.FIXED])
            H[positions + i - members] = H[local + Item.WRITTEN]
    return H[members + Item.WRITTEN]


def export_effects(H: Array[Word], view: Word, effect_rows: Word) -> Word:
    """The position of what the tables of dead messages say about a view."""
    known = memo_of(H, Table.TESTED, view, 0, 0)
    if H[known] == 0:
        statuses, width = statuses_of_view(H, view), H[At.WIDTH]
        clear(H, Long.WHOLE, effect_rows * width)
        copy_words(H, Long.WHOLE, H, statuses + Statuses.LIVE, width)
        start = H[statuses + Statuses.ANSWERS + Vector.START]
        for at in range(start, start + H[statuses + Statuses.ANSWERS + Vector.COUNT], 3):
            H[Long.WHOLE + H[at] * width + H[at + 1]] |= H[at + 2]
        matrix = intern(H, Table.TRANSITIONS, Long.WHOLE, effect_rows * width, -Item.WRITTEN)
        H[known] = export_words(H, matrix, effect_rows * width)
    return H[known]
