"""The steps of one local state that may need several messages, such as a quorum of replies.

More messages never disable such a step. So the spec is asked once, with all the messages of the
box that these steps read. Such messages are called *counted*.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, count_bits
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.boxes.kernel.heap import allocate, clear, memo
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_COUNTED,
    Arena,
    At,
    Failure,
    Item,
    Long,
    Question,
    Short,
    Table,
    Vector,
)
from ionian.model_check.explore.search.boxes.kernel.steps import add_step, label_of, target_of
from ionian.model_check.explore.search.boxes.kernel.values import (
    ask,
    first_message,
    node_of,
    place,
    place_all,
    place_local,
)


def quorum_steps_of(H: Array[Word], local: Word) -> Word:
    """The vector of those steps for the messages in `Short.RECEIVED`. Permit 0 enables each."""
    H[Short.KEY], H[Short.KEY + 1] = local, H[At.SHARED]
    count = 0
    for j in range(H[At.WIDTH]):
        H[Short.KEY + 2 + j] = H[Short.RECEIVED + j] & H[Short.COUNTED + j]
        count += count_bits(H[Short.KEY + 2 + j])
    known = memo(H, Table.QUORUM_STEPS, 2 + H[At.WIDTH])
    if H[known] == 0:
        H[known] = allocate(H, Arena.PER_TASK, Vector.SIZE)
        if count > MOST_COUNTED:
            H[At.FAILURE] = Failure.TOO_LARGE
        else:
            copy_words(H, Short.GIVEN, H, Short.KEY + 2, H[At.WIDTH])
            try_messages(H, local, H[known])
            clear(H, Short.GIVEN, H[At.WIDTH])
    return H[known]


def try_messages(H: Array[Word], local: Word, steps: Word) -> None:
    """Add the steps that the messages in `Short.GIVEN` enable together."""
    copy_words(H, Short.ROW, H, H[At.BASE], H[At.FIXED])
    place_local(H, Short.ROW, local)
    place(H, Short.ROW, H[At.SHARED], H[At.SHARED_MASK])
    node, tail = node_of(H, local), place_all(H, Short.ROW, Short.GIVEN)
    flags = ask(H, Question.STEPS, 4 * first_message(H), node, tail)
    if flags != 0:
        add_step(H, Arena.PER_TASK, steps, 0, 0, 0, flags)
    for k in range(H[Long.FLAGS + Item.COUNT]):
        label = label_of(H, k, node, 1, 0)
        add_step(H, Arena.PER_TASK, steps, 0, target_of(H, k, node), label, H[Long.FLAGS + k])
