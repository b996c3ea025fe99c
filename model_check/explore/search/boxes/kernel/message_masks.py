"""The *shadow* of a box: the messages that it has, and those that are dead in all its states."""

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
    FATE_VIEW,
    Arena,
    At,
    Box,
    Fates,
    Item,
    Long,
    Question,
    Short,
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


def fates_in(H: Array[Word], value: Word) -> Word:
    """The record of fates that belongs to a view, or to a set of views."""
    if H[value + Item.FATES] == 0:
        fates = allocate(H, Arena.LASTING, Fates.LIVE + 2 * H[At.CAPACITY])
        H[value + Item.FATES], H[fates + Fates.KNOWN] = fates, first_message(H)
    return H[value + Item.FATES]


def add_waiting(H: Array[Word], fates: Word, answer: Word, word: Word, bits: Word) -> None:
    """Note that some messages of one word matter until an answer is sent."""
    H[fates + Fates.LIVE + H[At.CAPACITY] + word] |= bits
    start = H[fates + Fates.ANSWERS + Vector.START]
    for at in range(start, start + H[fates + Fates.ANSWERS + Vector.COUNT], 3):
        if H[at] == answer and H[at + 1] == word:
            H[at + 2] |= bits
            return
    at = extend(H, Arena.LASTING, fates + Fates.ANSWERS, 3)
    H[at], H[at + 1], H[at + 2] = answer, word, bits


def fates_of_view(H: Array[Word], view: Word) -> Word:
    """Look all known messages up in the tables of dead messages."""
    fates = fates_in(H, view)
    while H[fates + Fates.KNOWN] < H[Long.MESSAGES + Item.COUNT]:
        message = H[fates + Fates.KNOWN]
        H[fates + Fates.KNOWN] += 1
        copy_words(H, Short.ORIGINAL, H, view, H[At.FIXED])
        tail = place_message(H, Short.ORIGINAL, H[Long.MESSAGES + message])
        answers = ask(H, Question.FATE, Short.ORIGINAL, tail, node_of(H, view))
        if answers < 0:
            add_bit(H, fates + Fates.LIVE, message)
        for i in range(answers):
            answer = message_of(H, H[Short.ANSWERS + i])
            add_waiting(H, fates, answer, message >> 6, Word(1) << (message & 63))
    return fates


def fates_of(H: Array[Word], members: Word) -> Word:
    """The messages that matter to any local state of a set."""
    fates = H[members + Item.FATES]
    if fates == 0 or H[fates + Fates.KNOWN] < H[Long.MESSAGES + Item.COUNT]:
        fates = H[members + Item.FATES] = fates_of_views(H, views_of(H, members, FATE_VIEW))
    return fates


def fates_of_views(H: Array[Word], views: Word) -> Word:
    """The messages that matter to any view of a set."""
    fates = fates_in(H, views)
    while H[fates + Fates.KNOWN] < H[Long.MESSAGES + Item.COUNT]:
        H[fates + Fates.KNOWN] = H[Long.MESSAGES + Item.COUNT]
        for i in range(views, end_of(H, views)):
            one = fates_of_view(H, H[i])
            for j in range(H[At.WIDTH]):
                H[fates + Fates.LIVE + j] |= H[one + Fates.LIVE + j]
        for i in range(views, end_of(H, views)):
            answers = H[H[i] + Item.FATES] + Fates.ANSWERS
            start = H[answers + Vector.START]
            for at in range(start, start + H[answers + Vector.COUNT], 3):
                if H[at + 2] & ~H[fates + Fates.LIVE + H[at + 1]] != 0:
                    add_waiting(H, fates, H[at], H[at + 1], H[at + 2])
    return fates


def shadow_of(H: Array[Word], box: Word) -> Word:
    """The address of a box's shadow."""
    return box + Box.MESSAGES + H[At.CAPACITY]


def shade(H: Array[Word], box: Word) -> None:
    """Find the shadow of a box, and drop its dead messages."""
    H[box + Box.KNOWN] = 0
    while H[box + Box.KNOWN] != H[Long.MESSAGES + Item.COUNT]:  # an answer may be a new message
        H[box + Box.KNOWN] = H[Long.MESSAGES + Item.COUNT]
        clear(H, Short.LIVE, H[At.WIDTH])
        for node in range(H[At.NODES]):
            fates = fates_of(H, H[box + Box.SETS + node])
            for j in range(H[At.WIDTH]):
                H[Short.LIVE + j] |= H[fates + Fates.LIVE + j]
    # An answer may itself wait for an answer, which lies in a later set. So there is no circle.
    while revive(H, box):
        pass
    shadow = shadow_of(H, box)
    for j in range(H[At.WIDTH]):
        H[box + Box.MESSAGES + j] &= H[Short.LIVE + j]
        H[shadow + j] = H[box + Box.MESSAGES + j] | ~H[Short.LIVE + j]


def revive(H: Array[Word], box: Word) -> bool:
    """Count messages as live if their answer is live and unsent. Returns whether any are new."""
    new = 0
    for node in range(H[At.NODES]):
        answers = H[H[box + Box.SETS + node] + Item.FATES] + Fates.ANSWERS
        start = H[answers + Vector.START]
        for at in range(start, start + H[answers + Vector.COUNT], 3):
            if has_bit(H, Short.LIVE, H[at]) & ~has_bit(H, box + Box.MESSAGES, H[at]):
                new |= H[at + 2] & ~H[Short.LIVE + H[at + 1]]
                H[Short.LIVE + H[at + 1]] |= H[at + 2]
    return new != 0
