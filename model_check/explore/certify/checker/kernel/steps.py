"""Finds the steps of one local state, and checks their properties and effects.

`H.parts` has a subset of each set of the current box, `H.box`. The context is the same throughout
these parts, so the spec is asked only once for each context, local state and message.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import lowest_bit
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, Items, List

from .loading import local_in, shared_in, union
from .memory import Kind, allocate, append, copy, fail, has_bit, intern, pair, recall, remember
from .records import (
    Bits,
    Context,
    Failure,
    Label,
    Local,
    Memory,
    Obligation,
    Question,
    Row,
    Step,
    Steps,
)
from .rows import add_message, add_messages, ask, check_step, list_new_messages, successor


def build_row(H: Memory, context: Context, local: Local) -> None:
    """Make `H.row` a state of the parts, in which the moving node has a given local state."""
    copy(H.row, H.box.shared, H.fixed)
    for node in range(H.nodes):
        chosen = local if node == context.obligation.mover else H.parts[node][0]
        for j in range(H.fixed):
            H.row[j] |= chosen[j]
    if context.messages:
        add_messages(H, context.messages)


def steps_of(H: Memory, context: Context, local: Local, messages: List[Word]) -> Step:
    """The first step of a local state, in a list with all that some messages enable."""
    key = pair(context.address, local.address)
    steps = Steps(H, recall(H, Kind.STEPS, key))
    if not steps:
        steps = Steps(H, remember(H, Kind.STEPS, key, allocate(H, Steps.SIZE + messages.count)))
        # A state may have any message that is not live, so each of these must be harmless.
        receive_all(H, context, local, context.obligation.one_of, local.effects, NULL)
    receive_all(H, context, local, messages, steps.tried, steps)
    for j in range(messages.count):
        steps.tried[j] |= messages[j]
    return steps.first


def receive_all(
    H: Memory, context: Context, local: Local, messages: List[Word], excluded: Bits, steps: Steps
) -> None:
    """Let a local state receive each of some messages, except the excluded ones."""
    size = 0
    for j in range(messages.count):
        bits = messages[j] & ~excluded[j]
        while bits != 0:
            if size == 0:
                build_row(H, context, local)
                size = copy(H.core, H.row, H.row.count).count
            message = j << 6 | lowest_bit(bits)
            bits &= bits - 1
            add_message(H, copy(H.row, H.core, size), message)
            receive(H, context.obligation, local, message, steps)


def receive(H: Memory, obligation: Obligation, local: Local, message: Word, steps: Steps) -> None:
    """Check the steps of `H.row`, and add them to `steps` unless that is NULL."""
    mover = obligation.mover
    for k in range(ask(H, Question.SUCCESSORS, H.row, obligation.group, mover)):
        after, size = successor(H, k)
        target = local_in(H, after, mover) if differs(H, after, H.node_masks[mover]) else local
        shared = shared_in(H, after).address if differs(H, after, H.shared_mask) else 0
        list_new_messages(H, H.sent, after, size, H.row)
        changes = target != local or shared != 0
        if changes:  # any other step is a stutter for the properties
            check_step(H, after, size)
        check_effects(H, local, message, target, changes)
        if steps and not H.failure and (changes or H.sent.count != 0):
            append(H, H.sent, shared)
            add_step(H, steps, message, Label(H, intern(H, Kind.LIST, H.sent).address), target)


def differs(H: Memory, after: Items[Word], mask: Row) -> bool:
    """Whether a successor differs from `H.row` in some bits."""
    difference = 0
    for j in range(H.fixed):
        difference |= (after[j] ^ H.row[j]) & mask[j]
    return difference != 0


def check_effects(H: Memory, local: Local, message: Word, target: Local, changes: bool) -> None:
    """Effects must not grow, and a message that is not live may only cause the replies they name.

    Such a reply is not absent, unless the message is absent too or belongs to the box. So only
    the messages of the box can lead out of it.
    """
    effects = local.effects
    if not target.effects:
        fail(H, Failure.NOT_CONTAINED)
    elif union(H, effects, target.effects) != effects:
        fail(H, Failure.EFFECTS)
    if has_bit(effects, message):
        return
    if changes:
        fail(H, Failure.EFFECTS)
    for reply in H.sent:
        if reply >= H.effect_rows or not has_bit(effects[reply * H.width :], message):
            fail(H, Failure.EFFECTS)


def add_step(H: Memory, steps: Steps, message: Word, label: Label, target: Local) -> None:
    """Record that a message enables a step."""
    step, word = steps.first, message >> 6
    while step and not (step.label == label and step.target == target and step.word == word):
        step = step.next
    if not step:
        step = Step(H, allocate(H, Step.SIZE))
        step.next, steps.first = steps.first, step
        step.word, step.label, step.target = word, label, target
    step.mask |= Word(1) << (message & 63)
