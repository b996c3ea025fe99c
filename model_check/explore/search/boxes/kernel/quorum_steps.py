"""The steps of one local state that may need several messages, such as a quorum of replies.

More messages never disable such a step. So the spec is asked once, with all the messages of the
box that these steps read. Such messages are called *counted*.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import count_bits
from ionian.model_check.explore.native.records import copy_items

from .heap import allocate, clear, memo
from .records import MAX_COUNTED, Cell, Failure, Local, Memory, Question, Steps
from .steps import add_steps
from .values import ask, first_message, node_of, place, place_all, place_local


def quorum_steps_of(H: Memory, local: Local) -> Steps:
    """Those steps for the messages in `H.received`. Permit 0 enables each."""
    H.key[0], H.key[1] = local.address, H.shared.address
    count = 0
    for j in range(H.width):
        H.key[2 + j] = H.received[j] & H.counted[j]
        count += count_bits(H.key[2 + j])
    known = Cell[Steps](H, memo(H, H.task.quorum_steps, 2 + H.width))
    if not known.value:
        known.value = Steps(H, allocate(H, H.per_task, Steps.SIZE))
        if count > MAX_COUNTED:
            H.failure = Failure.TOO_LARGE
        else:
            copy_items(H.given, H.key[2:], H.width)
            try_messages(H, local, known.value)
            clear(H.given, H.width)
    return known.value


def try_messages(H: Memory, local: Local, steps: Steps) -> None:
    """Add the steps that the messages in `H.given` enable together."""
    copy_items(H.row, H.base, H.fixed)
    place_local(H, H.row, local)
    place(H, H.row, H.shared, H.shared_mask)
    node, tail = node_of(H, local), place_all(H, H.row, H.given)
    add_steps(H, steps, node, 1, 0, ask(H, Question.STEPS, 4 * first_message(H), node, tail))
