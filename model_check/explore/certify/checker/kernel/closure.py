"""Checks that the steps of one node lead into the certificate.

Most steps stay in the current box. The others are *exits*, and a linked box must contain them.
"""

from __future__ import annotations

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import List, PackedList, copy_items

from .inclusion import intersect, is_contained, is_member
from .loading import grouped, messages_of, singleton
from .memory import (
    Kind,
    add_bit,
    append,
    copy,
    fail,
    has_bit,
    intern,
    pair,
    recall,
    remember,
    zeros,
)
from .records import Context, Failure, Label, LocalSet, Memory, Part, Row, Situation
from .steps import steps_of


def check_closure(H: Memory, context: Context, mover: Word) -> None:
    """Each step of the moving node must lead into one of `H.boxes`."""
    # A label omits the messages that the row already has, so none of them may be absent.
    if context.messages and intersect(H, context.messages, H.absent):
        fail(H, Failure.EFFECTS)
    for exits in exits_of(H, context, H.parts[mover]):
        label = Label(H, exits.key)
        if leads_inside(H, mover, label, exits.members):
            continue
        # No single box contains all targets, but each target may have its own.
        for target in exits.members:
            if not leads_inside(H, mover, label, singleton(H, target)):
                fail(H, Failure.NOT_CONTAINED)


def leads_inside(H: Memory, mover: Word, label: Label, targets: LocalSet) -> bool:
    """Whether one box contains the states after some exits with the same label."""
    after, last = H.wanted, label.count - 1
    after.shared = Row(H, label[last]) if label[last] else H.box.shared
    copy_items(after.sets, H.parts, H.nodes)
    after.sets[mover] = targets
    messages = messages_of(H, after)
    copy_items(messages, messages_of(H, H.box), H.width)
    for message in label[:last]:
        add_bit(messages, message)
    return is_contained(H, after)


def exits_of(H: Memory, context: Context, members: LocalSet) -> PackedList[Part]:
    """The result of `find_exits`, which is the same in all boxes that look alike to the node."""
    received = received_by(H, context, members)
    key = copy(H.key, received, received.count)
    append(H, key, pair(context.address, members.address))
    situation = Situation(H, intern(H, Kind.SITUATION, key).address)
    found = recall(H, Kind.EXITS, with_absent(H, situation)) if situation.sent else 0
    if not found:
        found = grouped(H, find_exits(H, context, members, received))
        situation.sent = intern(H, Kind.LIST, H.bits)
        remember(H, Kind.EXITS, with_absent(H, situation), found)
    return PackedList[Part](H, found)


def received_by(H: Memory, context: Context, members: LocalSet) -> List[Word]:
    """The messages of the current box that have an effect on some local state of a set."""
    one_of, messages = context.obligation.one_of, messages_of(H, H.box)
    received = copy(H.received, one_of, one_of.count)
    for j in range(received.count):
        effective = 0
        for row in range(H.effect_rows):
            effective |= members.effects[row * H.width + j]
        received[j] &= effective & messages[j]
    return received


def with_absent(H: Memory, situation: Situation) -> Word:
    """A key for a situation and for those of its sent messages that are absent."""
    absent = copy(H.key, H.absent, H.width)
    for j in range(H.width):
        absent[j] &= situation.sent[j]
    return pair(situation.address, intern(H, Kind.LIST, absent).address)


def find_exits(H: Memory, context: Context, members: LocalSet, received: List[Word]) -> List[Word]:
    """The `pair(label, target)` of each exit. `H.bits` gets all that any step sends."""
    exits, sent = zeros(H.pairs, 0), zeros(H.bits, H.width)
    for local in members:
        step = steps_of(H, context, local, received)
        while step:
            if step.mask & received[step.word] != 0:
                label, target = step.label, step.target
                last = label.count - 1
                stays = label[last] == 0 and (target == local or is_member(target, members))
                for message in label[:last]:
                    add_bit(sent, message)
                    stays &= not has_bit(H.absent, message)
                if not stays:
                    append(H, exits, pair(label.address, target.address))
            step = step.next
    return exits
