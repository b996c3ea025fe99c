"""Checks that the steps of one node are allowed, and lead into the certificate.

Most steps stay in the current box. The others are *exits*, and a linked box must contain them.

`H.parts` has a subset of each set of the current box, `H.box`. The context is the same throughout
these parts, so the spec is asked only once for each context, local state and message.

The calls go `check_closure` > `exits_of` > `find_exits` > `steps_of` > `receive_all` > `receive` >
`check_effects`. So finding the exits also checks each step's properties and effects, the first time
that the step is seen. `leads_inside` > `contains` then looks for a box for each exit.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import lowest_bit
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, Items, List, PackedList, copy_items

from .loading import grouped, local_in, messages_of, shared_in, singleton, union
from .memory import (
    Kind,
    add_bit,
    allocate,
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
from .records import (
    Bits,
    Box,
    Context,
    Failure,
    Label,
    Local,
    LocalSet,
    Memory,
    Obligation,
    Part,
    Question,
    Row,
    Situation,
    Step,
    Steps,
)
from .rows import add_message, add_messages, ask, check_step, list_new_messages, successor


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


# --- The steps of one local state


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
    if not target.effects:  # no box that was loaded so far has the target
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
    """Whether a box has the values of another one, and none of the other's messages is absent.

    That is enough. Take a step from a state s of box B to a state t whose values are in box K. The
    effects of t are within those of s, and no message of B is absent in t, by K. Then each message
    that is absent in t is absent in s, by induction on the definition of "absent"
    (`common/certificate.py`). So s does not have it. If the step does not send it, K contains t.
    """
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
