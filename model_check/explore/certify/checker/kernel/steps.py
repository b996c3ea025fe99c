"""Finds the steps of one local state, and checks their properties and effects.

The current box is the first of `Scratch.BOXES`, and `Scratch.PARTS` has a subset of each of its
sets. The *context* is all that a step reads, except the moving node and one message. It is the same
throughout the parts, so the spec is asked only once for each context, local state and message.

The *label* of a step lists the messages that it sends, followed by the new shared value or 0.
"""

from __future__ import annotations

from ionian.model_check.explore.certify.checker.kernel.loading import (
    Box,
    local_in,
    shared_in,
    union,
)
from ionian.model_check.explore.certify.checker.kernel.memory import (
    NOTE,
    At,
    Failure,
    Kind,
    Question,
    Scratch,
    add_bit,
    allocate,
    append,
    copy,
    end,
    fail,
    has_bit,
    intern,
    length,
    pair,
    recall,
    remember,
)
from ionian.model_check.explore.certify.checker.kernel.rows import (
    add_message,
    add_messages,
    ask,
    check_step,
    list_new_messages,
    successor,
)
from ionian.model_check.explore.native.compiling.runtime import lowest_bit
from ionian.model_check.explore.native.kernel_types import Array, Word


class Obligation:
    """The fields of a group of the program, applied to particular nodes (`../locality.py`).

    MOVER is -1 for properties. ONE_OF and ALL_OF are sets of messages, and VIEWS + n is a mask of
    node n's bits. ALL_OF and a view are 0 if they are empty.
    """

    GROUP, MOVER, SHARED, ONE_OF, ALL_OF, VIEWS = range(6)


class Context:
    """The fields of a context. MESSAGES are those of ALL_OF that a state may have."""

    OBLIGATION, SHARED, MESSAGES, VIEWS = range(4)


class Step:
    """A step in a linked list. Each message in MASK, a part of word WORD of a set, enables it."""

    NEXT, WORD, MASK, LABEL, TARGET, SIZE = range(6)


def build_row(H: Array[Word], context: Word, local: Word) -> None:
    """Make `Scratch.ROW` a state of the parts, in which the moving node has a given local state."""
    mover = H[H[context + Context.OBLIGATION] + Obligation.MOVER]
    copy(H, Scratch.ROW, H, H[Scratch.BOXES + Box.SHARED], H[At.FIXED])
    for node in range(H[At.NODES]):
        chosen = local if node == mover else H[H[Scratch.PARTS + node]]
        for j in range(H[At.FIXED]):
            H[Scratch.ROW + j] |= H[chosen + j]
    if H[context + Context.MESSAGES] != 0:
        add_messages(H, H[context + Context.MESSAGES])


def steps_of(H: Array[Word], context: Word, local: Word, messages: Word) -> Word:
    """The first step of a local state, in a list with all that some messages enable."""
    width = length(H, messages)
    head = recall(H, Kind.STEPS, pair(context, local))
    if head == 0:
        head = remember(H, Kind.STEPS, pair(context, local), allocate(H, 1 + width))
        one_of = H[H[context + Context.OBLIGATION] + Obligation.ONE_OF]
        # A state may have any message that is not live, so each of these must be harmless.
        receive_all(H, context, local, one_of, H[local + NOTE], 0)
    tried = head + 1
    receive_all(H, context, local, messages, tried, head)
    for j in range(width):
        H[tried + j] |= H[messages + j]
    return H[head]


def receive_all(
    H: Array[Word], context: Word, local: Word, messages: Word, excluded: Word, head: Word
) -> None:
    """Let a local state receive each of some messages, except the excluded ones."""
    size = 0
    for j in range(length(H, messages)):
        bits = H[messages + j] & ~H[excluded + j]
        while bits != 0:
            if size == 0:
                build_row(H, context, local)
                size = length(H, Scratch.ROW)
                copy(H, Scratch.CORE, H, Scratch.ROW, size)
            message = j << 6 | lowest_bit(bits)
            bits &= bits - 1
            add_message(H, copy(H, Scratch.ROW, H, Scratch.CORE, size), message)
            receive(H, H[context + Context.OBLIGATION], local, message, head)


def receive(H: Array[Word], obligation: Word, local: Word, message: Word, head: Word) -> None:
    """Check the steps of `Scratch.ROW`. Add them to the list at `head`, unless that is 0."""
    group, mover = H[obligation + Obligation.GROUP], H[obligation + Obligation.MOVER]
    own_bits = H[H[At.NODE_MASKS] + mover]
    for k in range(ask(H, Question.SUCCESSORS, Scratch.ROW, group, mover)):
        after = successor(H, k)
        target = local_in(H, after, mover) if differs(H, after, own_bits) else local
        shared = shared_in(H, after) if differs(H, after, H[At.SHARED_MASK]) else 0
        list_new_messages(H, Scratch.SENT, after, successor(H, k + 1), Scratch.ROW)
        changes = target != local or shared != 0
        if changes:  # any other step is a stutter for the properties
            check_step(H, k)
        check_effects(H, local, message, target, changes)
        if head != 0 and not H[At.FAILURE] and (changes or length(H, Scratch.SENT) != 0):
            append(H, Scratch.SENT, shared)
            add_step(H, head, message, intern(H, Kind.LIST, Scratch.SENT), target)


def differs(H: Array[Word], after: Word, mask: Word) -> bool:
    """Whether a successor differs from `Scratch.ROW` in some bits."""
    difference = 0
    for j in range(H[At.FIXED]):
        difference |= (H[after + j] ^ H[Scratch.ROW + j]) & H[mask + j]
    return difference != 0


def check_effects(H: Array[Word], local: Word, message: Word, target: Word, changes: bool) -> None:
    """Effects must not grow, and a message that is not live may only cause the replies they name.

    Such a reply is not absent, unless the message is absent too or belongs to the box. So only
    the messages of the box can lead out of it.
    """
    effects = H[local + NOTE]
    if H[target + NOTE] == 0:
        fail(H, Failure.NOT_CONTAINED)
    elif union(H, effects, H[target + NOTE]) != effects:
        fail(H, Failure.EFFECTS)
    if has_bit(H, effects, message):
        return
    if changes:
        fail(H, Failure.EFFECTS)
    for i in range(Scratch.SENT, end(H, Scratch.SENT)):
        if H[i] >= H[At.EFFECT_ROWS] or not has_bit(H, effects + H[i] * H[At.WIDTH], message):
            fail(H, Failure.EFFECTS)


def add_step(H: Array[Word], head: Word, message: Word, label: Word, target: Word) -> None:
    """Record that a message enables a step."""
    step, word = H[head], message >> 6
    while step != 0:
        is_alike = H[step + Step.LABEL] == label and H[step + Step.TARGET] == target
        if is_alike and H[step + Step.WORD] == word:
            break
        step = H[step + Step.NEXT]
    if step == 0:
        step = allocate(H, Step.SIZE)
        H[step + Step.NEXT], H[head] = H[head], step
        H[step + Step.WORD], H[step + Step.LABEL], H[step + Step.TARGET] = word, label, target
    add_bit(H, step + Step.MASK, message & 63)
