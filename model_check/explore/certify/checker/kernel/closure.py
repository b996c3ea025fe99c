"""Checks that the steps of one node lead into the certificate.

Most steps stay in the current box. The others are *exits*, and a linked box must contain them.
"""

from __future__ import annotations

from ionian.model_check.explore.certify.checker.kernel.inclusion import (
    intersect,
    is_contained,
    is_member,
)
from ionian.model_check.explore.certify.checker.kernel.loading import (
    Box,
    box_size,
    grouped,
    messages_of,
    set_of,
)
from ionian.model_check.explore.certify.checker.kernel.memory import (
    NOTE,
    At,
    Failure,
    Kind,
    Scratch,
    add_bit,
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
    zeros,
)
from ionian.model_check.explore.certify.checker.kernel.steps import (
    Context,
    Obligation,
    Step,
    steps_of,
)
from ionian.model_check.explore.native.compiling.runtime import copy_words
from ionian.model_check.explore.native.kernel_types import Array, Word


def check_closure(H: Array[Word], context: Word, mover: Word) -> None:
    """Each step of the moving node must lead into one of `Scratch.BOXES`."""
    # A label omits the messages that the row already has, so none of them may be absent.
    given = H[context + Context.MESSAGES]
    if given != 0 and intersect(H, given, Scratch.ABSENT):
        fail(H, Failure.EFFECTS)
    exits = exits_of(H, context, H[Scratch.PARTS + mover])
    for at in range(exits, end(H, exits), 2):
        label, targets = H[at], H[at + 1]
        if leads_inside(H, mover, label, targets):
            continue
        # No single box contains all targets, but each target may have its own.
        for i in range(targets, end(H, targets)):
            if not leads_inside(H, mover, label, set_of(H, copy(H, Scratch.MEMBERS, H, i, 1))):
                fail(H, Failure.NOT_CONTAINED)


def leads_inside(H: Array[Word], mover: Word, label: Word, targets: Word) -> bool:
    """Whether one box contains the states after some exits with the same label."""
    after = copy(H, Scratch.WANTED, H, Scratch.BOXES, box_size(H))
    copy_words(H, after + Box.SETS, H, Scratch.PARTS, H[At.NODES])
    H[after + Box.SETS + mover] = targets
    last = end(H, label) - 1
    for i in range(label, last):
        add_bit(H, messages_of(H, after), H[i])
    if H[last] != 0:
        H[after + Box.SHARED] = H[last]
    return is_contained(H, after)


def exits_of(H: Array[Word], context: Word, members: Word) -> Word:
    """The result of `find_exits`, which is the same in all boxes that look alike to the node.

    The *situation* decides which steps are enabled, and its note is the set of all that they send.
    """
    received = received_by(H, context, members)
    key = copy(H, Scratch.KEY, H, received, length(H, received))
    append(H, key, pair(context, members))
    situation = intern(H, Kind.SITUATION, key)
    found = recall(H, Kind.EXITS, with_absent(H, situation)) if H[situation + NOTE] != 0 else 0
    if found != 0:
        return found
    found = find_exits(H, context, members, received)
    H[situation + NOTE] = intern(H, Kind.LIST, Scratch.BITS)
    return remember(H, Kind.EXITS, with_absent(H, situation), found)


def received_by(H: Array[Word], context: Word, members: Word) -> Word:
    """The messages of the current box that have an effect on some local state of a set."""
    one_of = H[H[context + Context.OBLIGATION] + Obligation.ONE_OF]
    received = copy(H, Scratch.RECEIVED, H, one_of, length(H, one_of))
    for j in range(length(H, one_of)):
        effective = 0
        for row in range(H[At.EFFECT_ROWS]):
            effective |= H[H[members + NOTE] + row * H[At.WIDTH] + j]
        H[received + j] &= effective & H[messages_of(H, Scratch.BOXES) + j]
    return received


def with_absent(H: Array[Word], situation: Word) -> Word:
    """A key for a situation and for those of its sent messages that are absent."""
    absent = copy(H, Scratch.KEY, H, Scratch.ABSENT, H[At.WIDTH])
    for j in range(H[At.WIDTH]):
        H[absent + j] &= H[H[situation + NOTE] + j]
    return pair(situation, intern(H, Kind.LIST, absent))


def find_exits(H: Array[Word], context: Word, members: Word, received: Word) -> Word:
    """A list of pairs: a label, and its set of targets. `Scratch.BITS` gets all that is sent."""
    exits, sent = zeros(H, Scratch.PAIRS, 0), zeros(H, Scratch.BITS, H[At.WIDTH])
    for i in range(members, end(H, members)):
        step = steps_of(H, context, H[i], received)
        while step != 0:
            label, target = H[step + Step.LABEL], H[step + Step.TARGET]
            if H[step + Step.MASK] & H[received + H[step + Step.WORD]] != 0:
                last = end(H, label) - 1
                stays = H[last] == 0 and (target == H[i] or is_member(H, target, members))
                for k in range(label, last):
                    add_bit(H, sent, H[k])
                    stays &= not has_bit(H, Scratch.ABSENT, H[k])
                if not stays:
                    append(H, exits, pair(label, target))
            step = H[step + Step.NEXT]
    return grouped(H, exits)
