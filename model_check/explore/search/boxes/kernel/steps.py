"""The steps of one local state. The spec is asked once for each local state and message.

The lowest message numbers are pseudo-messages, or *permits*. Permit 0 enables the steps that need
no message. Each further one enables a joint action without its guards on other nodes.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, lowest_bit
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.boxes.kernel.heap import (
    add_bit,
    allocate,
    end_of,
    extend,
    has_bit,
    new_stamp,
    push,
)
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_WORDS,
    Arena,
    At,
    Item,
    Local,
    Long,
    Question,
    Short,
    Step,
    Vector,
)
from ionian.model_check.explore.search.boxes.kernel.values import (
    ask,
    begin_label,
    end_label,
    first_message,
    list_words,
    local_of,
    message_of,
    node_of,
    place,
    place_local,
    place_message,
    shared_of,
)


def turn_to(H: Array[Word], shared: Word) -> None:
    """Make a shared value the current one."""
    if H[At.SHARED] != shared:
        H[At.SHARED], H[At.TURN] = shared, new_stamp(H)


def renew(H: Array[Word], local: Word) -> None:
    """Invalidate what a local state has cached for an earlier shared value."""
    if H[local + Local.TURN] != H[At.TURN]:
        H[local + Local.TURN] = H[At.TURN]
        H[local + Local.SHARED_STEPS] = H[local + Local.COLUMN] = 0


def steps_of(H: Array[Word], local: Word, is_shared: Word, received: Word) -> Word:
    """The vector of a local state's steps, with or without shared variables.

    It has at least those that the received messages enable. The messages tried so far follow it.
    """
    renew(H, local)
    field = local + (Local.SHARED_STEPS if is_shared else Local.STEPS)
    if H[field] == 0:
        H[field] = new_steps(H, is_shared)
    steps = H[field]
    for j in range(H[At.WIDTH]):
        untried = H[received + j] & ~H[steps + Vector.SIZE + j]
        while untried != 0:
            try_message(H, local, is_shared, steps, j << 6 | lowest_bit(untried))
            untried &= untried - 1
    return steps


def new_steps(H: Array[Word], is_shared: Word) -> Word:
    """An empty vector of steps."""
    steps = allocate(
        H, Arena.PER_TASK if is_shared else Arena.PERMANENT, Vector.SIZE + H[At.CAPACITY]
    )
    if is_shared and not H[At.HAS_SHARED_RECEIPTS]:
        for j in range(H[At.CAPACITY]):
            H[steps + Vector.SIZE + j] = -1
        H[steps + Vector.SIZE] <<= first_message(H)
    return steps


def try_message(H: Array[Word], local: Word, is_shared: Word, steps: Word, message: Word) -> None:
    """Add the steps that a message enables.

    The rest of the row is that of an initial state. Neither the steps nor their tests depend on it.
    """
    add_bit(H, steps + Vector.SIZE, message)
    copy_words(H, Short.ROW, H, H[At.BASE], H[At.FIXED])
    place_local(H, Short.ROW, local)
    if is_shared:
        place(H, Short.ROW, H[At.SHARED], H[At.SHARED_MASK])
    node, tail, group = node_of(H, local), 0, min(message, first_message(H))
    if group == first_message(H):
        tail = place_message(H, Short.ROW, H[Long.MESSAGES + message])
    arena = Arena.PER_TASK if is_shared else Arena.PERMANENT
    flags = ask(H, Question.STEPS, 2 * group + is_shared, node, tail)
    if flags != 0:
        add_step(H, arena, steps, message, 0, 0, flags)
    for k in range(H[Long.FLAGS + Item.COUNT]):
        label = label_of(H, k, node, is_shared, message)
        add_step(H, arena, steps, message, target_of(H, k, node), label, H[Long.FLAGS + k])


def target_of(H: Array[Word], k: Word, node: Word) -> Word:
    """The local state after step k of the last answer."""
    return local_of(H, Long.SUCCESSORS + H[Long.OFFSETS + k], node)


def label_of(H: Array[Word], k: Word, node: Word, is_shared: Word, received: Word) -> Word:
    """The label of step k of the last answer."""
    row = Long.SUCCESSORS + H[Long.OFFSETS + k]
    shared = shared_of(H, row) if is_shared else 0
    begin_label(H, 0 if shared == H[At.SHARED] else shared)
    list_words(H, row, H[Long.OFFSETS + k + 1] - H[Long.OFFSETS + k])
    for i in range(Long.WORDS, end_of(H, Long.WORDS)):
        if H[i] != H[Long.MESSAGES + received]:
            message = message_of(H, H[i])
            if has_bit(H, Short.GIVEN, message):
                continue
            push(H, Long.LABEL, message)
            add_bit(H, Short.SENT_BY + MOST_WORDS * node, message)
    return end_label(H)


def add_step(
    H: Array[Word], arena: Word, steps: Word, message: Word, target: Word, label: Word, flags: Word
) -> None:
    """Record a step. Without a target, it has only flags, such as that it would leave the scope."""
    start, found = H[steps + Vector.START], 0
    for step in range(start, start + H[steps + Vector.COUNT], Step.SIZE):
        is_alike = H[step + Step.TARGET] == target and H[step + Step.LABEL] == label
        if is_alike and H[step + Step.WORD] == message >> 6 and H[step + Step.FLAGS] == flags:
            found = step
    if found == 0:
        found = extend(H, arena, steps, Step.SIZE)
        H[found + Step.WORD], H[found + Step.FLAGS] = message >> 6, flags
        H[found + Step.TARGET], H[found + Step.LABEL] = target, label
    add_bit(H, found + Step.MASK, message & 63)
