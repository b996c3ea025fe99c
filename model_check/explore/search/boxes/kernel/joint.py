"""The steps that read other nodes.

Such a step is tried for each combination of the other nodes' views. In the box after it, these
nodes keep only the local states whose views allowed the step. Nothing is approximated.
"""

from collections.abc import Iterator
from typing import Any

from ionian.model_check.explore.native.compiling.runtime import count_bits, numbers_in
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, Items, copy_items
from ionian.model_check.explore.search.storing.heap import MAX_ITEMS, Failure, clear

from .closure import add_exit, add_transition, begin_exits, end_exits
from .properties import combinations, flags_of_steps, pick, run_test
from .records import (
    MAX_VIEWS,
    Box,
    Closure,
    Joint,
    JointStep,
    JointSteps,
    Label,
    Local,
    Memory,
    Move,
    Question,
    Set,
)
from .steps import label_of, steps_of, target_of
from .values import (
    add_bit,
    ask,
    first_message,
    hashed,
    is_too_much,
    kept_label,
    place_local,
    place_samples,
    plain_set_of,
    set_of,
    sort_by_hash,
    view_of,
    views_of,
    with_view,
)

_WORK_OF_A_STEP = 100


def new_move(H: Memory, label: Label, sets: Items[Set[Local]]) -> Move:
    """A move that lasts until the exits of the next box are listed."""
    move = Move(H, H.moves[H.moves.count + Move.HEADER :].address)
    if H.moves.count < 3 * MAX_ITEMS:
        H.moves.count += Move.HEADER + H.nodes
    else:
        H.failure = Failure.TOO_LARGE
    move.label, move.count = label, H.nodes
    for node in range(H.nodes):
        move[node] = sets[node]
    return move


def list_joint_steps(H: Memory, box: Box) -> Word:
    """Fill `H.joint` with the moves of the joint steps. Returns their flags."""
    flags = H.joint.count = 0
    for joint in H.joints:
        if (H.permits | H.left_out) >> joint.permit & 1:
            continue
        if joint.test and run_test(H, joint.test, box, -1, NULL) == 0:
            continue
        for node in range(1 if joint.test else H.nodes):
            candidates = candidates_of(H, joint, box.sets[node])
            if candidates:
                steps = joint_steps_of(H, joint, box, node, candidates)
                flags |= add_joint_steps(H, joint, box, node, steps)
    sort_by_hash(H, H.joint)
    return flags


def candidates_of(H: Memory, joint: Joint, members: Set[Local]) -> Set[Local]:
    """The local states of a set that pass the action's guards on their own node, or NULL."""
    if not joint.is_relaxed:
        return members
    known = H.task.candidates.cell_of(joint, H.shared, members)
    if known.value == 0:
        clear(H.received, H.capacity)
        add_bit(H.received, joint.permit)
        H.members.count = 0
        for local in members:
            for is_shared in range(2):
                steps = steps_of(H, local, is_shared, H.received)
                for step in steps.start[: steps.count]:
                    if step.mask & H.received[step.word] != 0:
                        H.members.append(local)
        known.value = 1 + plain_set_of(H, H.members).address
    return Set[Local](H, known.value - 1)


def joint_steps_of(
    H: Memory, joint: Joint, box: Box, node: Word, candidates: Set[Local]
) -> JointSteps:
    """The joint steps of a node."""
    others, steps = H.nodes - 1, H.joint_steps
    for i in range(others):
        H.chosen[i] = views_of(H, box.sets[other_than(node, i)], joint.view)
        if H.chosen[i].count > MAX_VIEWS:
            H.failure = Failure.TOO_LARGE
    known = H.task.joint_steps.cell(joint_key(H, joint, candidates, H.chosen))
    if not known.value:
        steps.flags = steps.count = 0
        count = combinations(H, others)
        for number in range(count):
            if not is_too_much(H, _WORK_OF_A_STEP * count * candidates.count):
                pick(H, others, number)
                try_views(H, joint, box, node, candidates)
        if H.failure:
            steps.count = 0
        for i in range(others):
            merge_joint_steps(H, i)
        known.value = JointSteps(H, H.per_task.new_list(JointSteps.HEADER, steps.count))
        known.value.flags = steps.flags
        copy_items(known.value, steps, steps.count)
    return known.value


def other_than(node: Word, number: Word) -> Word:
    """The other nodes, by numbers from 0."""
    return number if number < node else number + 1


def joint_key(H: Memory, joint: Joint, candidates: Set[Local], others: Items[Any]) -> Word:
    """Write the key of some candidates' steps, for a value of each other node. Returns its size."""
    H.key[0], H.key[1], H.key[2] = joint, H.shared, candidates
    copy_items(H.key[3:], others, H.nodes - 1)
    return 2 + H.nodes


def each_step(H: Memory, steps: JointSteps) -> Iterator[JointStep]:
    """The records of a list. Their size depends on the number of nodes."""
    size = JointStep.SIZE + H.nodes - 1
    for i in range(steps.count // size):
        yield JointStep(H, steps.address + i * size)


def try_views(H: Memory, joint: Joint, box: Box, node: Word, candidates: Set[Local]) -> None:
    """Add to `H.joint_steps` the steps for the views in `H.picked`."""
    others, steps = H.nodes - 1, H.joint_steps
    known = H.task.outcomes.cell(joint_key(H, joint, candidates, H.picked))
    if not known.value:
        place_samples(H, box)
        for i in range(others):
            members = box.sets[other_than(node, i)]
            place_local(H, H.row, with_view(H, members, joint.view, H.picked[i]))
        known.value = take_joint_steps(H, joint, node, candidates)
    if H.failure:
        return
    steps.flags |= known.value.flags
    for exits in known.value.exits:
        if steps.count + JointStep.SIZE + others > MAX_ITEMS:
            H.failure = Failure.TOO_LARGE
            return
        new = JointStep(H, steps.address + steps.count)
        steps.count += JointStep.SIZE + others
        new.label, new.targets = exits.label, exits.targets
        new.transitions = known.value.transitions
        for i in range(others):
            new.masks[i] = 1 << H.positions[i]


def take_joint_steps(H: Memory, joint: Joint, node: Word, candidates: Set[Local]) -> Closure:
    """The steps of some local states, with the other nodes as in `H.row`."""
    stamp, flags = begin_exits(H), 0
    for local in candidates:
        place_local(H, H.row, local)
        flags |= ask(H, Question.STEPS, 2 * (first_message(H) + joint.permit), node, 0)
        for k in range(H.flags.count):
            flags |= H.flags[k]
            target, label = target_of(H, k, node), label_of(H, k, node, 1, 0)
            if H.open & H.wide_step_flags:
                add_transition(H, local, target, label)
            if label or target != local:
                add_exit(H, label if label else kept_label(H), target, 0, stamp)
    return Closure(H, 0) if H.failure else end_exits(H, NULL, flags)


def merge_joint_steps(H: Memory, other: Word) -> None:
    """Merge those of `H.joint_steps` that differ only in the views of one other node."""
    size, stamp, end = JointStep.SIZE + H.nodes - 1, H.new_stamp(), 0
    for step in each_step(H, H.joint_steps):
        mask, step.masks[other] = step.masks[other], 0
        copy_items(H.key, step.words, size)
        H.key[size] = stamp
        first = H.task.merged.cell(size + 1)
        if not first.value:
            first.value = JointStep(H, H.joint_steps.address + end)
            copy_items(first.value.words, H.key, size)
            end += size
        first.value.masks[other] |= mask
    H.joint_steps.count = end


def add_joint_steps(H: Memory, joint: Joint, box: Box, node: Word, steps: JointSteps) -> Word:
    """Add the moves of some joint steps to `H.joint`. Returns the flags of these steps."""
    flags, after = steps.flags, H.part
    after.shared = H.shared
    for step in each_step(H, steps):
        after.sets[node] = step.targets
        for i in range(H.nodes - 1):
            other = other_than(node, i)
            after.sets[other] = narrowed(H, box.sets[other], joint.view, step.masks[i])
        flags |= flags_of_steps(H, after, node, step.transitions)
        move = new_move(H, step.label, after.sets)
        move.hash = hashed(0, step.label.hash)
        for members in move:
            move.hash = hashed(move.hash, members.hash)
        H.joint.append(move)
    return flags


def narrowed(H: Memory, members: Set[Local], view: Word, mask: Word) -> Set[Local]:
    """The local states of a set whose views are in a mask."""
    views = views_of(H, members, view)
    if count_bits(mask) == views.count:
        return members
    known = H.task.parts.cell_of(members, view, mask)
    if not known.value:
        stamp = H.new_stamp()
        for i in numbers_in(mask, 0):
            views[i].mark = stamp
        H.members.count = 0
        for local in members:
            if view_of(H, local, view).mark == stamp:
                H.members.append(local)
        keeps_sample = H.members[0] == members[0]
        known.value = set_of(H, H.members) if keeps_sample else plain_set_of(H, H.members)
    return known.value
