"""The *cover mask* of a box: the messages that it has or that are dead in all its states."""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.boxes.kernel.heap import (
    add_bit,
    allocate,
    clear,
    end_of,
    extend,
    has_bit,
)
from ionian.model_check.explore.search.boxes.kernel.records import (
    STATUS_VIEW,
    Arena,
    At,
    Box,
    Item,
    Long,
    Question,
    Short,
    Statuses,
    Vector,
)
from ionian.model_check.explore.search.boxes.kernel.values import (
    ask,
    first_message,
    message_of,
    node_of,
    place_message,
    views_of,
)


def statuses_in(H: Array[Word], value: Word) -> Word:
    """The record of statuses that belongs to a view, or to a set of views."""
    if H[value + Item.STATUSES] == 0:
        statuses = allocate(H, Arena.PERMANENT, Statuses.LIVE + 2 * H[At.CAPACITY])
        H[value + Item.STATUSES], H[statuses + Statuses.KNOWN] = statuses, first_message(H)
    return H[value + Item.STATUSES]


def add_waiting(H: Array[Word], statuses: Word, answer: Word, word: Word, bits: Word) -> None:
    """Record that some messages of one word matter until an answer is sent."""
    H[statuses + Statuses.LIVE + H[At.CAPACITY] + word] |= bits
    start = H[statuses + Statuses.ANSWERS + Vector.START]
    for at in range(start, start + H[statuses + Statuses.ANSWERS + Vector.COUNT], 3):
        if H[at] == answer and H[at + 1] == word:
            H[at + 2] |= bits
            return
    at = extend(H, Arena.PERMANENT, statuses + Statuses.ANSWERS, 3)
    H[at], H[at + 1], H[at + 2] = answer, word, bits


def statuses_of_view(H: Array[Word], view: Word) -> Word:
    """Look all known messages up in the tables of dead messages."""
    statuses = statuses_in(H, view)
    while H[statuses + Statuses.KNOWN] < H[Long.MESSAGES + Item.COUNT]:
        message = H[statuses + Statuses.KNOWN]
        H[statuses + Statuses.KNOWN] += 1
        copy_words(H, Short.ORIGINAL, H, view, H[At.FIXED])
        tail = place_message(H, Short.ORIGINAL, H[Long.MESSAGES + message])
        answers = ask(H, Question.STATUS, Short.ORIGINAL, tail, node_of(H, view))
        if answers < 0:
            add_bit(H, statuses + Statuses.LIVE, message)
        for i in range(answers):
            answer = message_of(H, H[Short.ANSWERS + i])
            add_waiting(H, statuses, answer, message >> 6, Word(1) << (message & 63))
    return statuses


def statuses_of(H: Array[Word], members: Word) -> Word:
    """The messages that matter to any local state of a set."""
    statuses = H[members + Item.STATUSES]
    if statuses == 0 or H[statuses + Statuses.KNOWN] < H[Long.MESSAGES + Item.COUNT]:
        statuses = H[members + Item.STATUSES] = statuses_of_views(
            H, views_of(H, members, STATUS_VIEW)
        )
    return statuses


def statuses_of_views(H: Array[Word], views: Word) -> Word:
    """The messages that matter to any view of a set."""
    statuses = statuses_in(H, views)
    while H[statuses + Statuses.KNOWN] < H[Long.MESSAGES + Item.COUNT]:
        H[statuses + Statuses.KNOWN] = H[Long.MESSAGES + Item.COUNT]
        for i in range(views, end_of(H, views)):
            one = statuses_of_view(H, H[i])
            for j in range(H[At.WIDTH]):
                H[statuses + Statuses.LIVE + j] |= H[one + Statuses.LIVE + j]
        for i in range(views, end_of(H, views)):
            answers = H[H[i] + Item.STATUSES] + Statuses.ANSWERS
            start = H[answers + Vector.START]
            for at in range(start, start + H[answers + Vector.COUNT], 3):
                if H[at + 2] & ~H[statuses + Statuses.LIVE + H[at + 1]] != 0:
                    add_waiting(H, statuses, H[at], H[at + 1], H[at + 2])
    return statuses


def cover_mask_of(H: Array[Word], box: Word) -> Word:
    """The address of a box's cover mask."""
    return box + Box.MESSAGES + H[At.CAPACITY]


def fill_cover_mask(H: Array[Word], box: Word) -> None:
    """Find the cover mask of a box, and drop its dead messages."""
    H[box + Box.KNOWN] = 0
    while H[box + Box.KNOWN] != H[Long.MESSAGES + Item.COUNT]:  # an answer may be a new message
        H[box + Box.KNOWN] = H[Long.MESSAGES + Item.COUNT]
        clear(H, Short.LIVE, H[At.WIDTH])
        for node in range(H[At.NODES]):
            statuses = statuses_of(H, H[box + Box.SETS + node])
            for j in range(H[At.WIDTH]):
                H[Short.LIVE + j] |= H[statuses + Statuses.LIVE + j]
    # A reply may itself wait for a reply, which is in a later set. So there is no cycle.
    while propagate_live(H, box):
        pass
    cover_mask = cover_mask_of(H, box)
    for j in range(H[At.WIDTH]):
        H[box + Box.MESSAGES + j] &= H[Short.LIVE + j]
        H[cover_mask + j] = H[box + Box.MESSAGES + j] | ~H[Short.LIVE + j]


def propagate_live(H: Array[Word], box: Word) -> bool:
    """Count messages as live if their answer is live and unsent. Returns whether any are new."""
    new = 0
    for node in range(H[At.NODES]):
        answers = H[H[box + Box.SETS + node] + Item.STATUSES] + Statuses.ANSWERS
        start = H[answers + Vector.START]
        for at in range(start, start + H[answers + Vector.COUNT], 3):
            if has_bit(H, Short.LIVE, H[at]) & ~has_bit(H, box + Box.MESSAGES, H[at]):
                new |= H[at + 2] & ~H[Short.LIVE + H[at + 1]]
                H[Short.LIVE + H[at + 1]] |= H[at + 2]
    return new != 0
