"""Decides whether a box contains the states after some steps.

Take a step from a state s of box B to a state t whose local states and shared value are in box K.
Suppose that the effects of t are within those of s, and that no message of B is absent in t, by K.
Then each message that is absent in t is absent in s, by induction on the definition of "absent"
(`common/certificate.py`). So s does not have it. If the step does not send it, K contains t.
"""

from __future__ import annotations

from ionian.model_check.explore.certify.checker.kernel.loading import Box, box_size, messages_of
from ionian.model_check.explore.certify.checker.kernel.memory import (
    NOTE,
    At,
    Kind,
    Scratch,
    add_bit,
    end,
    length,
    pair,
    recall,
    remember,
    zeros,
)
from ionian.model_check.explore.native.compiling.runtime import lowest_bit
from ionian.model_check.explore.native.kernel_types import Array, Word


def is_member(H: Array[Word], local: Word, members: Word) -> bool:
    """Whether a set has a local state, by binary search."""
    count = length(H, members)
    while count > 1:
        half = count >> 1
        members += half * int(H[members + half] <= local)
        count -= half
    return H[members] == local


def is_subset(H: Array[Word], some: Word, members: Word) -> bool:
    """Whether a set of local states is within another one."""
    if some == members or recall(H, Kind.SUBSET, pair(some, members)):
        return True
    for i in range(some, end(H, some)):
        if not is_member(H, H[i], members):
            return False
    remember(H, Kind.SUBSET, pair(some, members), True)
    return True


def find_absent(H: Array[Word], scratch: Word, sets: Word, messages: Word) -> Word:
    """A superset of the absent messages of each combination of some sets, one for each node."""
    width, rows = H[At.WIDTH], H[At.EFFECT_ROWS]
    absent, done = zeros(H, scratch, width), zeros(H, Scratch.KEY, width)
    row = 0
    while row < rows:
        for node in range(H[At.NODES]):
            causes = H[H[sets + node] + NOTE] + row * width
            for j in range(width):
                H[absent + j] |= H[causes + j] & ~H[messages + j]
        add_bit(H, done, row)
        row = least_outside(H, absent, done)
    return absent


def least_outside(H: Array[Word], messages: Word, others: Word) -> Word:
    """The least message of a set that another set lacks; beyond all messages if there is none."""
    for j in range(H[At.WIDTH]):
        if H[messages + j] & ~H[others + j] != 0:
            return j << 6 | lowest_bit(H[messages + j] & ~H[others + j])
    return H[At.WIDTH] << 6


def intersect(H: Array[Word], messages: Word, others: Word) -> bool:
    """Whether two sets of messages have one in common."""
    common = 0
    for j in range(H[At.WIDTH]):
        common |= H[messages + j] & H[others + j]
    return common != 0


def contains(H: Array[Word], box: Word, wanted: Word) -> bool:
    """Whether a box has the values of another one, and none of the other's messages is absent."""
    if H[box + Box.SHARED] != H[wanted + Box.SHARED]:
        return False
    for node in range(H[At.NODES]):
        if not is_subset(H, H[wanted + Box.SETS + node], H[box + Box.SETS + node]):
            return False
    absent = find_absent(H, Scratch.BITS, wanted + Box.SETS, messages_of(H, box))
    return not intersect(H, messages_of(H, wanted), absent)


def is_contained(H: Array[Word], wanted: Word) -> bool:
    """Whether one of `Scratch.BOXES` contains a box."""
    box = Scratch.BOXES
    while box < end(H, Scratch.BOXES):
        if contains(H, box, wanted):
            return True
        box += box_size(H)
    return False
