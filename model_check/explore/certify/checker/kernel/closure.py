"""Checks that the steps of one node are allowed, and lead into the certificate.

Most steps stay in the current box. The others are *exits*, and a linked box must contain them.

`H.parts` has a subset of each set of the current box, `H.box`. The context is the same throughout
these parts, so the spec is asked only once for each context, local state and message.

The calls go `check_closure` > `exits_of` > `enabled_steps` > `steps_of` > `receive_all` > `receive`
> `check_effects`. So finding the exits also checks each step's properties and effects, when the
step is first seen. `leads_inside` > `contains` then looks for a box for each exit.
"""

from collections.abc import Iterator

from ionian.model_check.explore.native.compiling.runtime import numbers_in
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, List, PackedList

from .loading import grouped, local_in, shared_in, singleton, union
from .memory import Bits, Failure, Scratch, add_bit, has_bit, pair
from .records import Box, Context, Label, Local, LocalSet, Memory, Part, Row, Situation, Step, Steps
from .rows import add_message, check_step, list_new_messages, successors


def check_closure(H: Memory, context: Context, mover: Word) -> None:
    """Each step of the moving node must lead into one of `H.boxes`."""
    # A label omits the messages that the row already has, so none of them may be absent.
    if context.messages and context.messages.intersects(H.absent):
        H.fail(Failure.EFFECTS)
    for exits in exits_of(H, context, H.parts[mover]):
        label = Label(H, exits.key)
        if not leads_inside(H, mover, label, exits.members):
            # No single box contains all targets, but each target may have its own.
            for target in exits.members:
                if not leads_inside(H, mover, label, singleton(H, target)):
                    H.fail(Failure.NOT_CONTAINED)


def leads_inside(H: Memory, mover: Word, label: Label, targets: LocalSet) -> bool:
    """Whether one box contains the states after some exits with the same label."""
    after = H.wanted
    after.shared = label.shared if label.shared else H.box.shared
    after.sets.assign(H.parts, H.nodes)
    after.sets[mover] = targets
    after.messages.assign(H.box.messages, H.width)
    for message in label[1:]:
        add_bit(after.messages, message)
    return is_contained(H, after)


def exits_of(H: Memory, context: Context, members: LocalSet) -> PackedList[Part]:
    """The result of `find_exits`, which is the same in all boxes that look alike to the node."""
    received = received_by(H, context, members)
    key = H.scratch.exits_of.assign(received, received.count)
    key.append(pair(context, members))
    situation = H.situations.intern(key)
    if not situation.sent:
        situation.sent = sent_by(H, context, members, received)
    with_box = with_absent(H, situation)
    exits = H.exits_of.get(with_box)
    if not exits:
        exits = H.exits_of.put(with_box, grouped(H, find_exits(H, context, members, received)))
    return exits


def received_by(H: Memory, context: Context, members: LocalSet) -> Bits:
    """The messages of the current box that have an effect on some local state of a set."""
    one_of, received = context.obligation.one_of, H.scratch.received_by
    received.count = one_of.count
    for j in range(one_of.count):
        effective = 0
        for row in range(H.effect_rows):
            effective |= members.effects[row * H.width + j]
        received[j] = one_of[j] & effective & H.box.messages[j]
    return received


def sent_by(H: Memory, context: Context, members: LocalSet, received: Bits) -> Bits:
    """All that the steps of some local states send."""
    sent = H.scratch.sent_by.zeros(H.width)
    for local in members:
        for step in enabled_steps(H, context, local, received):
            for message in step.label[1:]:
                add_bit(sent, message)
    return H.bit_sets.intern(sent)


def with_absent(H: Memory, situation: Situation) -> Word:
    """A key for a situation and for those of its sent messages that are absent."""
    absent = H.scratch.with_absent.assign(H.absent, H.width)
    for j in range(H.width):
        absent[j] &= situation.sent[j]
    return pair(situation, H.bit_sets.intern(absent))


def find_exits(H: Memory, context: Context, members: LocalSet, received: Bits) -> Scratch[Word]:
    """The `pair(label, target)` of each exit."""
    exits = H.scratch.find_exits.zeros(0)
    for local in members:
        for step in enabled_steps(H, context, local, received):
            label, target = step.label, step.target
            stays = not label.shared and (target == local or is_member(target, members))
            for message in label[1:]:
                stays &= not has_bit(H.absent, message)
            if not stays:
                exits.append(pair(label, target))
    return exits


# --- The steps of one local state


def enabled_steps(H: Memory, context: Context, local: Local, received: Bits) -> Iterator[Step]:
    """The steps of a local state that some messages enable."""
    step = steps_of(H, context, local, received).first
    while step:
        if step.mask & received[step.word] != 0:
            yield step
        step = step.next


def build_row(H: Memory, context: Context, local: Local) -> None:
    """Make `H.row` a state of the parts, in which the moving node has a given local state."""
    H.row.assign(H.box.shared, H.fixed)
    for node in range(H.nodes):
        chosen = local if node == context.obligation.mover else H.parts[node][0]
        for j in range(H.fixed):
            H.row[j] |= chosen[j]
    if context.messages:
        for message in context.messages.members():
            add_message(H, H.row, message)


def steps_of(H: Memory, context: Context, local: Local, messages: Bits) -> Steps:
    """The steps of a local state: at least those that some messages enable."""
    steps = H.steps_of.get(pair(context, local))
    if not steps:
        steps = Steps(H, H.new_list(Steps.HEADER, messages.count))
        H.steps_of.put(pair(context, local), steps)
        # A state may have any message that is not live, so each of these must be harmless.
        receive_all(H, context, local, context.obligation.one_of, local.effects, NULL)
    receive_all(H, context, local, messages, steps, steps)
    for j in range(messages.count):
        steps[j] |= messages[j]
    return steps


def receive_all(
    H: Memory, context: Context, local: Local, messages: Bits, excluded: Bits, steps: Steps
) -> None:
    """Let a local state receive each of some messages, except the excluded ones."""
    without_message = H.scratch.receive_all.zeros(0)
    for j in range(messages.count):
        for message in numbers_in(messages[j] & ~excluded[j], j):
            if without_message.count == 0:  # most calls have no message, and need no row
                build_row(H, context, local)
                without_message.assign(H.row, H.row.count)
            add_message(H, H.row.assign(without_message, without_message.count), message)
            receive(H, context, local, message, steps)


def receive(H: Memory, context: Context, local: Local, message: Word, steps: Steps) -> None:
    """Check the steps of `H.row`, and add them to `steps` unless that is NULL."""
    mover, words = context.obligation.mover, H.scratch.receive
    for after in successors(H, context.obligation.group, mover):
        target = local_in(H, after, mover) if differs(H, after, H.node_masks[mover]) else local
        shared = shared_in(H, after) if differs(H, after, H.shared_mask) else NULL
        words[0], words.count = shared.address, 1  # the first word of a `Label`
        list_new_messages(H, words, after, H.row)
        changes = target != local or shared != NULL
        if changes:  # any other step is a stutter for the properties
            check_step(H, after)
        check_effects(H, local, message, target, words)
        if steps and not H.failure and (changes or words.count > 1):
            label = H.labels.intern(words)
            label.shared = shared
            add_step(H, steps, message, label, target)


def differs(H: Memory, after: Row, mask: Row) -> bool:
    """Whether a successor differs from `H.row` in some bits."""
    difference = 0
    for j in range(H.fixed):
        difference |= (after[j] ^ H.row[j]) & mask[j]
    return difference != 0


def check_effects(H: Memory, local: Local, message: Word, target: Local, label: List[Word]) -> None:
    """Effects must not grow, and a message that is not live may only cause the replies they name.

    These are tests A and B of the argument in `../__init__.py`. `label` has a `Label`'s words.
    """
    effects = local.effects
    if not target.effects:  # no box that was loaded so far has the target
        H.fail(Failure.NOT_CONTAINED)
    elif union(H, effects, target.effects) != effects:
        H.fail(Failure.EFFECTS)
    if has_bit(effects, message):
        return
    if target != local or label[0] != 0:
        H.fail(Failure.EFFECTS)
    for reply in label[1:]:
        if reply >= H.effect_rows or not has_bit(effects[reply * H.width :], message):
            H.fail(Failure.EFFECTS)


def add_step(H: Memory, steps: Steps, message: Word, label: Label, target: Local) -> None:
    """Record that a message enables a step."""
    step, word = steps.first, message >> 6
    while step and not (step.label == label and step.target == target and step.word == word):
        step = step.next
    if not step:
        step = Step(H, H.allocate(Step.SIZE))
        step.next, steps.first = steps.first, step
        step.word, step.label, step.target = word, label, target
    step.mask |= Word(1) << (message & 63)


# --- Whether a box contains some states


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
    if some == members or H.is_subset.get(pair(some, members)):
        return True
    for local in some:
        if not is_member(local, members):
            return False
    return H.is_subset.put(pair(some, members), True)


def find_absent(H: Memory, absent: Bits, sets: List[LocalSet], messages: Bits) -> Bits:
    """A superset of the absent messages of each combination of some sets, one for each node."""
    width, reply = H.width, 0
    absent, done = absent.zeros(width), H.scratch.find_absent.zeros(width)
    while reply < H.effect_rows:
        for members in sets:
            causes = members.effects[reply * width :]
            for j in range(width):
                absent[j] |= causes[j] & ~messages[j]
        add_bit(done, reply)
        reply = least_outside(absent, done)
    return absent


def least_outside(messages: Bits, others: Bits) -> Word:
    """The least message of a set that another set lacks; beyond all messages if there is none."""
    for j in range(messages.count):
        for message in numbers_in(messages[j] & ~others[j], j):
            return message
    return messages.count << 6


def contains(H: Memory, box: Box, wanted: Box) -> bool:
    """Whether a box has the values of another one, and none of the other's messages is absent.

    This is test C of the argument in `../__init__.py`, which shows why it is enough.
    """
    if box.shared != wanted.shared:
        return False
    for node in range(H.nodes):
        if not is_subset(H, wanted.sets[node], box.sets[node]):
            return False
    absent = find_absent(H, H.scratch.contains, wanted.sets, box.messages)
    return not wanted.messages.intersects(absent)


def is_contained(H: Memory, wanted: Box) -> bool:
    """Whether one of `H.boxes` contains a box."""
    for box in H.boxes:
        if contains(H, box, wanted):
            return True
    return False
