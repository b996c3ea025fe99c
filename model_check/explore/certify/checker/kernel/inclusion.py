"""Decides whether a box contains the states after some steps.

Take a step from a state s of box B to a state t whose local states and shared value are in box K.
Suppose that the effects of t are within those of s, and that no message of B is absent in t, by K.
Then each message that is absent in t is absent in s, by induction on the definition of "absent"
(`common/certificate.py`). So s does not have it. If the step does not send it, K contains t.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import lowest_bit
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import Items, List

from .loading import messages_of
from .memory import Kind, add_bit, pair, recall, remember, zeros
from .records import Bits, Box, Local, LocalSet, Memory


def is_member(local: Local, members: LocalSet) -> bool:
    """Whether a set has a local state, by binary search."""
    rest, count = members[0:], members.count
    while count > 1:
        half = count >> 1
        rest = rest[half * int(rest[half].address <= local.address) :]
        count -= half
    return rest[0] == local


def is_subset(H: Memory, some: LocalSet, members: LocalSet) -> bool:
    """Whether a set of local states is within another one."""
    if some == members or recall(H, Kind.SUBSET, pair(some.address, members.address)):
        return True
    for local in some:
        if not is_member(local, members):
            return False
    remember(H, Kind.SUBSET, pair(some.address, members.address), True)
    return True


def find_absent(H: Memory, scratch: List[Word], sets: Items[LocalSet], messages: Bits) -> Bits:
    """A superset of the absent messages of each combination of some sets, one for each node."""
    width, rows = H.width, H.effect_rows
    absent, done = zeros(scratch, width), zeros(H.key, width)
    row = 0
    while row < rows:
        for members in sets[: H.nodes]:
            causes = members.effects[row * width :]
            for j in range(width):
                absent[j] |= causes[j] & ~messages[j]
        add_bit(done, row)
        row = least_outside(H, absent, done)
    return absent


def least_outside(H: Memory, messages: Bits, others: Bits) -> Word:
    """The least message of a set that another set lacks; beyond all messages if there is none."""
    for j in range(H.width):
        if messages[j] & ~others[j] != 0:
            return j << 6 | lowest_bit(messages[j] & ~others[j])
    return H.width << 6


def intersect(H: Memory, messages: Bits, others: Bits) -> bool:
    """Whether two sets of messages have one in common."""
    common = 0
    for j in range(H.width):
        common |= messages[j] & others[j]
    return common != 0


def contains(H: Memory, box: Box, wanted: Box) -> bool:
    """Whether a box has the values of another one, and none of the other's messages is absent."""
    if box.shared != wanted.shared:
        return False
    for node in range(H.nodes):
        if not is_subset(H, wanted.sets[node], box.sets[node]):
            return False
    absent = find_absent(H, H.bits, wanted.sets, messages_of(H, box))
    return not intersect(H, messages_of(H, wanted), absent)


def is_contained(H: Memory, wanted: Box) -> bool:
    """Whether one of `H.boxes` contains a box."""
    for box in H.boxes:
        if contains(H, box, wanted):
            return True
    return False
