"""The steps that read other nodes.

Such a step is tried for each combination of the other nodes' views. In the box after it, these
nodes keep only the local states whose views allowed the step. Nothing is approximated.
"""

from __future__ import annotations

from typing import Any

from ionian.model_check.explore.native.compiling.runtime import count_bits, lowest_bit
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, Items, copy_items

from .closure import add_exit, add_transition, begin_exits, end_exits
from .heap import (
    add_bit,
    allocate,
    clear,
    hashed,
    is_too_much,
    memo,
    memo_of,
    new_stamp,
    push,
    put_key,
    sort_by_hash,
)
from .properties import combinations, flags_of_steps, run_test
from .records import (
    MAX_ITEMS,
    MAX_VIEWS,
    Box,
    Cell,
    Closure,
    Failure,
    Joint,
    JointStep,
    JointSteps,
    Label,
    Local,
    Memory,
    Move,
    Question,
    Set,
    Table,
    Words,
)
from .steps import label_of, steps_of, target_of
from .values import (
    ask,
    first_message,
    kept_label,
    place_local,
    place_samples,
    plain_set_of,
    set_of,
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
    table = H.task.candidates
    known = Cell[Word](H, memo_of(H, table, joint.address, H.shared.address, members.address))
    if known.value == 0:
        clear(H.received, H.capacity)
        add_bit(H.received, joint.permit)
        H.members.count = 0
        for local in members:
            for is_shared in range(2):
                steps = steps_of(H, local, is_shared, H.received)
                for step in steps.start[: steps.count]:
                    if step.mask & H.received[step.word] != 0:
                        push(H, H.members, local)
        known.value = 1 + plain_set_of(H, H.members).address
    return Set[Local](H, known.value - 1)


def joint_steps_of(
    H: Memory, joint: Joint, box: Box, node: Word, candidates: Set[Local]
) -> JointSteps:
    """The joint steps of a node."""
    others, found = H.nodes - 1, H.joint_steps
    for i in range(others):
        H.chosen[i] = views_of(H, box.sets[other_than(node, i)], joint.view)
        if H.chosen[i].count > MAX_VIEWS:
            H.failure = Failure.TOO_LARGE
    known = Cell[JointSteps](H, joint_memo(H, H.task.joint_steps, joint, candidates, H.chosen))
    if not known.value:
        found.flags = found.count = 0
        count = combinations(H, others)
        for number in range(count):
            if not is_too_much(H, _WORK_OF_A_STEP * count * candidates.count):
                try_views(H, joint, box, node, candidates, number)
        if H.failure:
            found.count = 0
        for i in range(others):
            merge_joint_steps(H, JointStep.SIZE + i)
        at = allocate(H, H.per_task, JointSteps.HEADER + found.count)
        known.value = JointSteps(H, at + JointSteps.HEADER)
        known.value.flags, known.value.count = found.flags, found.count
        copy_items(known.value, found, found.count)
    return known.value


def other_than(node: Word, number: Word) -> Word:
    """The other nodes, by numbers from 0."""
    return number if number < node else number + 1


def joint_memo(
    H: Memory, table: Table, joint: Joint, candidates: Set[Local], others: Items[Any]
) -> Word:
    """The address of the cell for some candidates' steps, given a value of each other node."""
    H.key[0], H.key[1], H.key[2] = joint.address, H.shared.address, candidates.address
    put_key(H, 3, others, H.nodes - 1)
    return memo(H, table, 2 + H.nodes)


def try_views(
    H: Memory, joint: Joint, box: Box, node: Word, candidates: Set[Local], number: Word
) -> None:
    """Add to `H.joint_steps` the steps for one combination of the views in `H.chosen`."""
    others, found = H.nodes - 1, H.joint_steps
    for i in range(others):
        views = H.chosen[i]
        position = number % views.count
        H.picked[i], H.masks[i] = views[position], 1 << position
        number //= views.count
    known = Cell[Closure](H, joint_memo(H, H.task.outcomes, joint, candidates, H.picked))
    if not known.value:
        place_samples(H, box)
        for i in range(others):
            members = box.sets[other_than(node, i)]
            place_local(H, H.row, with_view(H, members, joint.view, H.picked[i]))
        known.value = take_joint_steps(H, joint, node, candidates)
    if H.failure:
        return
    found.flags |= known.value.flags
    for exits in known.value.exits:
        if found.count + JointStep.SIZE + others > MAX_ITEMS:
            H.failure = Failure.TOO_LARGE
            return
        new = JointStep(H, found[found.count :].address)
        found.count += JointStep.SIZE + others
        new.label, new.targets, new.transitions = (
            exits.label,
            exits.targets,
            known.value.transitions,
        )
        for i in range(others):
            new.masks[i] = H.masks[i]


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


def merge_joint_steps(H: Memory, field: Word) -> None:
    """Merge the joint steps that differ only in one word, which has the views of one node."""
    steps, size, stamp = H.joint_steps, JointStep.SIZE + H.nodes - 1, new_stamp(H)
    at = end = 0
    while at < steps.count:
        put_key(H, 0, steps[at:], size)
        H.key[field], H.key[size] = 0, stamp
        first, mask = Cell[Words](H, memo(H, H.task.merged, size + 1)), steps[at + field]
        if not first.value:
            first.value = steps[end:]
            copy_items(first.value, H.key, size)
            end += size
        first.value[field] |= mask
        at += size
    steps.count = end


def add_joint_steps(H: Memory, joint: Joint, box: Box, node: Word, steps: JointSteps) -> Word:
    """Add the moves of some joint steps to `H.joint`. Returns the flags of these steps."""
    flags, at, after = steps.flags, 0, H.part
    after.shared = H.shared
    while at < steps.count:
        step = JointStep(H, steps[at:].address)
        at += JointStep.SIZE + H.nodes - 1
        after.sets[node] = step.targets
        for i in range(H.nodes - 1):
            other = other_than(node, i)
            after.sets[other] = narrowed(H, box.sets[other], joint.view, step.masks[i])
        flags |= flags_of_steps(H, after, node, step.transitions)
        move = new_move(H, step.label, after.sets)
        move.hash = hashed(0, step.label.hash)
        for members in move:
            move.hash = hashed(move.hash, members.hash)
        push(H, H.joint, move)
    return flags


def narrowed(H: Memory, members: Set[Local], view: Word, mask: Word) -> Set[Local]:
    """The local states of a set whose views are in a mask."""
    views = views_of(H, members, view)
    if count_bits(mask) == views.count:
        return members
    known = Cell[Set[Local]](H, memo_of(H, H.task.parts, members.address, view, mask))
    if not known.value:
        stamp = new_stamp(H)
        while mask != 0:
            views[lowest_bit(mask)].mark = stamp
            mask &= mask - 1
        H.members.count = 0
        for local in members:
            if view_of(H, local, view).mark == stamp:
                push(H, H.members, local)
        keeps_sample = H.members[0] == members[0]
        known.value = set_of(H, H.members) if keeps_sample else plain_set_of(H, H.members)
    return known.value
