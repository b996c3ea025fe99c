"""The steps of one local state. The spec is asked once for each local state and message.

The lowest message numbers are pseudo-messages, or *permits*. Permit 0 enables the steps that need
no message. Each further one enables a joint action without its guards on other nodes.

Some steps may need several messages, such as a quorum of replies. More messages never disable such
a step. So the spec is asked once, with all the messages of the box that these steps read. Such
messages are called *counted*.
"""

from ionian.model_check.explore.native.compiling.runtime import count_bits, numbers_in
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, copy_items
from ionian.model_check.explore.search.storing.heap import Failure, clear

from .records import MAX_COUNTED, Bits, Label, Local, Memory, Question, Shared, Step, Steps
from .values import (
    add_bit,
    ask,
    begin_label,
    end_label,
    first_message,
    has_bit,
    list_words,
    local_of,
    message_of,
    node_of,
    place,
    place_all,
    place_local,
    place_message,
    shared_of,
)


def turn_to(H: Memory, shared: Shared) -> None:
    """Make a shared value the current one."""
    if H.shared != shared:
        H.shared, H.turn = shared, H.new_stamp()


def renew(H: Memory, local: Local) -> None:
    """Invalidate what a local state has cached for an earlier shared value."""
    if local.turn != H.turn:
        local.turn, local.shared_steps, local.column = H.turn, NULL, NULL


def steps_of(H: Memory, local: Local, is_shared: Word, received: Bits) -> Steps:
    """The steps with or without shared variables: at least those that some messages enable."""
    renew(H, local)
    steps = local.shared_steps if is_shared else local.steps
    if not steps:
        steps = new_steps(H, local, is_shared)
    for j in range(H.width):
        for message in numbers_in(received[j] & ~steps.tried[j], j):
            try_message(H, local, is_shared, steps, message)
    return steps


def new_steps(H: Memory, local: Local, is_shared: Word) -> Steps:
    """Give a local state an empty vector of steps."""
    if not is_shared:
        local.steps = Steps(H, H.permanent.allocate(Steps.SIZE + H.capacity))
        return local.steps
    steps = local.shared_steps = Steps(H, H.per_task.allocate(Steps.SIZE + H.capacity))
    if not H.has_shared_receipts:
        for j in range(H.capacity):
            steps.tried[j] = -1
        steps.tried[0] <<= first_message(H)
    return steps


def begin_row(H: Memory, local: Local, is_shared: Word) -> None:
    """Put a local state into `H.row`, and perhaps the shared value.

    The rest of the row is that of an initial state. Neither the steps nor their tests depend on it.
    """
    copy_items(H.row, H.base, H.fixed)
    place_local(H, H.row, local)
    if is_shared:
        place(H, H.row, H.shared, H.shared_mask)


def try_message(H: Memory, local: Local, is_shared: Word, steps: Steps, message: Word) -> None:
    """Add the steps that a message enables."""
    add_bit(steps.tried, message)
    begin_row(H, local, is_shared)
    node, tail, group = node_of(H, local), 0, min(message, first_message(H))
    if group == first_message(H):
        tail = place_message(H, H.row, 0, H.messages[message])
    flags = ask(H, Question.STEPS, 2 * group + is_shared, node, tail)
    add_steps(H, steps, node, is_shared, message, flags)


def add_steps(
    H: Memory, steps: Steps, node: Word, is_shared: Word, message: Word, flags: Word
) -> None:
    """Record the steps of the last answer, and its own flags."""
    if flags != 0:
        add_step(H, steps, message, NULL, NULL, flags)
    for k in range(H.flags.count):
        label = label_of(H, k, node, is_shared, message)
        add_step(H, steps, message, target_of(H, k, node), label, H.flags[k])


def target_of(H: Memory, k: Word, node: Word) -> Local:
    """The local state after step k of the last answer."""
    return local_of(H, H.successors[H.offsets[k] :], node)


def label_of(H: Memory, k: Word, node: Word, is_shared: Word, received: Word) -> Label:
    """The label of step k of the last answer."""
    row = H.successors[H.offsets[k] :]
    shared = shared_of(H, row) if is_shared else H.shared
    begin_label(H, NULL if shared == H.shared else shared)
    for word in list_words(H, row, H.offsets[k + 1] - H.offsets[k]):
        if word != H.messages[received]:
            message = message_of(H, word)
            if not has_bit(H.given, message):
                H.label.append(message)
                add_bit(H.sent_by[node], message)
    return end_label(H)


def add_step(
    H: Memory, steps: Steps, message: Word, target: Local, label: Label, flags: Word
) -> None:
    """Record a step. Without a target, it has only flags, such as that it would leave the scope."""
    word, bit = message >> 6, Word(1) << (message & 63)
    for step in steps.start[: steps.count]:
        is_alike = step.target == target and step.label == label
        if is_alike and step.word == word and step.flags == flags:
            step.mask |= bit
            return
    step = Step(H, steps.extend(1, Step.SIZE))
    step.word, step.mask, step.target, step.label, step.flags = word, bit, target, label, flags


def quorum_steps_of(H: Memory, local: Local) -> Steps:
    """The steps that may need several of the messages in `H.received`. Permit 0 enables each."""
    H.key[0], H.key[1] = local, H.shared
    count = 0
    for j in range(H.width):
        H.key[2 + j] = H.received[j] & H.counted[j]
        count += count_bits(H.key[2 + j])
    known = H.task.quorum_steps.cell(2 + H.width)
    if not known.value:
        known.value = Steps(H, H.per_task.allocate(Steps.SIZE))
        if count > MAX_COUNTED:
            H.failure = Failure.TOO_LARGE
        else:
            copy_items(H.given, H.key[2:], H.width)
            begin_row(H, local, 1)
            node, tail = node_of(H, local), place_all(H, H.row, H.given)
            flags = ask(H, Question.STEPS, 4 * first_message(H), node, tail)
            add_steps(H, known.value, node, 1, 0, flags)
            clear(H.given, H.width)
    return known.value
