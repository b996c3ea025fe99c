"""The steps that read other nodes.

Such a step is tried for each combination of the other nodes' views. In the box after it, these
nodes keep only the local states whose views allowed the step. Nothing is approximated.
"""

from __future__ import annotations

from ionian.model_check.explore.native.compiling.runtime import copy_words, count_bits, lowest_bit
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.search.boxes.kernel.closure import (
    add_exit,
    add_transition,
    begin_exits,
    end_exits,
)
from ionian.model_check.explore.search.boxes.kernel.heap import (
    add_bit,
    allocate,
    clear,
    end_of,
    hashed,
    is_too_much,
    memo,
    memo_of,
    new_list,
    new_stamp,
    push,
    sort_by_hash,
)
from ionian.model_check.explore.search.boxes.kernel.properties import (
    combinations,
    flags_of_steps,
    run_test,
)
from ionian.model_check.explore.search.boxes.kernel.records import (
    MOST_NODES,
    MOST_VIEWS,
    Arena,
    At,
    Box,
    Cell,
    Closure,
    Failure,
    Item,
    Joint,
    JointStep,
    Long,
    Question,
    Short,
    Step,
    Table,
    Vector,
)
from ionian.model_check.explore.search.boxes.kernel.steps import label_of, steps_of, target_of
from ionian.model_check.explore.search.boxes.kernel.values import (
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


def list_joint_steps(H: Array[Word], box: Word) -> Word:
    """Fill `Long.JOINT` with records of a label and the sets after it. Returns their flags."""
    flags, joints = 0, H[At.JOINTS]
    H[Long.JOINT + Item.COUNT] = 0
    for i in range(joints, end_of(H, joints)):
        joint, test = H[i], H[H[i] + Joint.TEST]
        if (H[At.PERMITS] | H[At.LEFT_OUT]) >> H[joint + Joint.PERMIT] & 1:
            continue
        if test != 0 and run_test(H, test, box, -1, 0) == 0:
            continue
        for node in range(1 if test != 0 else H[At.NODES]):
            candidates = candidates_of(H, joint, H[box + Box.SETS + node])
            if candidates != 0:
                flags |= add_joint_steps(
                    H, joint, box, node, joint_steps_of(H, joint, box, node, candidates)
                )
    sort_by_hash(H, Long.JOINT)
    return flags


def candidates_of(H: Array[Word], joint: Word, members: Word) -> Word:
    """The local states of a set that pass the action's guards on their own node."""
    if not H[joint + Joint.IS_RELAXED]:
        return members
    known = memo_of(H, Table.CANDIDATES, joint, H[At.SHARED], members)
    if H[known] == 0:
        clear(H, Short.RECEIVED, H[At.CAPACITY])
        add_bit(H, Short.RECEIVED, H[joint + Joint.PERMIT])
        H[Long.MEMBERS + Item.COUNT] = 0
        for i in range(members, end_of(H, members)):
            for is_shared in range(2):
                steps = steps_of(H, H[i], is_shared, Short.RECEIVED)
                start = H[steps + Vector.START]
                for step in range(start, start + H[steps + Vector.COUNT], Step.SIZE):
                    if H[step + Step.MASK] & H[Short.RECEIVED + H[step + Step.WORD]] != 0:
                        push(H, Long.MEMBERS, H[i])
        H[known] = 1 + plain_set_of(H, Long.MEMBERS)
    return H[known] - 1


def joint_steps_of(H: Array[Word], joint: Word, box: Word, node: Word, candidates: Word) -> Word:
    """A list with the flags of a node's joint steps, and then their records of `JointStep`."""
    nodes, view = H[At.NODES], H[joint + Joint.VIEW]
    for i in range(nodes - 1):
        H[Short.CHOSEN + i] = views_of(H, H[box + Box.SETS + other_than(node, i)], view)
        if H[H[Short.CHOSEN + i] + Item.COUNT] > MOST_VIEWS:
            H[At.FAILURE] = Failure.TOO_LARGE
    known = joint_memo(H, Table.JOINT_STEPS, joint, candidates, Short.CHOSEN)
    if H[known] == 0:
        H[Long.JOINT_STEPS], H[Long.JOINT_STEPS + Item.COUNT] = 0, 1
        count = combinations(H, Short.CHOSEN, nodes - 1)
        for number in range(count):
            if not is_too_much(H, _WORK_OF_A_STEP * count * H[candidates + Item.COUNT]):
                try_views(H, joint, box, node, candidates, number)
        if H[At.FAILURE]:
            H[Long.JOINT_STEPS + Item.COUNT] = 1
        for i in range(nodes - 1):
            merge_joint_steps(H, JointStep.MASKS + i)
        H[known] = new_list(H, Arena.PER_TASK, H[Long.JOINT_STEPS + Item.COUNT])
        copy_words(H, H[known], H, Long.JOINT_STEPS, H[Long.JOINT_STEPS + Item.COUNT])
    return H[known]


def other_than(node: Word, number: Word) -> Word:
    """The other nodes, by numbers from 0."""
    return number if number < node else number + 1


def joint_memo(H: Array[Word], table: Word, joint: Word, candidates: Word, others: Word) -> Word:
    """Where to remember the steps of some candidates, given a value for each other node."""
    H[Short.KEY], H[Short.KEY + 1], H[Short.KEY + 2] = joint, H[At.SHARED], candidates
    copy_words(H, Short.KEY + 3, H, others, H[At.NODES] - 1)
    return memo(H, table, 2 + H[At.NODES])


def try_views(
    H: Array[Word], joint: Word, box: Word, node: Word, candidates: Word, number: Word
) -> None:
    """Add to `Long.JOINT_STEPS` the steps for one combination of the views in `Short.CHOSEN`."""
    picked, masks = Short.CHOSEN + MOST_NODES, Short.CHOSEN + 2 * MOST_NODES
    for i in range(H[At.NODES] - 1):
        views = H[Short.CHOSEN + i]
        position = number % H[views + Item.COUNT]
        H[picked + i], H[masks + i] = H[views + position], 1 << position
        number //= H[views + Item.COUNT]
    known = joint_memo(H, Table.OUTCOMES, joint, candidates, picked)
    if H[known] == 0:
        place_samples(H, box)
        for i in range(H[At.NODES] - 1):
            members = H[box + Box.SETS + other_than(node, i)]
            place_local(H, Short.ROW, with_view(H, members, H[joint + Joint.VIEW], H[picked + i]))
        H[known] = take_joint_steps(H, joint, node, candidates)
    if H[At.FAILURE]:
        return
    H[Long.JOINT_STEPS] |= H[H[known] + Closure.FLAGS]
    exits = H[H[known] + Closure.EXITS]
    for at in range(exits, end_of(H, exits), 2):
        push(H, Long.JOINT_STEPS, H[at])
        push(H, Long.JOINT_STEPS, H[at + 1])
        push(H, Long.JOINT_STEPS, H[H[known] + Closure.TRANSITIONS])
        for i in range(H[At.NODES] - 1):
            push(H, Long.JOINT_STEPS, H[masks + i])


def take_joint_steps(H: Array[Word], joint: Word, node: Word, candidates: Word) -> Word:
    """The steps of some local states, with the other nodes as in `Short.ROW`."""
    stamp, flags = begin_exits(H), 0
    for i in range(candidates, end_of(H, candidates)):
        place_local(H, Short.ROW, H[i])
        flags |= ask(H, Question.STEPS, 2 * (first_message(H) + H[joint + Joint.PERMIT]), node, 0)
        for k in range(H[Long.FLAGS + Item.COUNT]):
            flags |= H[Long.FLAGS + k]
            target, label = target_of(H, k, node), label_of(H, k, node, 1, 0)
            if H[At.OPEN] & H[At.WIDE_STEP_FLAGS]:
                add_transition(H, H[i], target, label)
            if label != 0 or target != H[i]:
                add_exit(H, label or kept_label(H), target, 0, stamp)
    return 0 if H[At.FAILURE] else end_exits(H, 0, flags)


def merge_joint_steps(H: Array[Word], field: Word) -> None:
    """Merge the joint steps that differ only in the views of one node."""
    size, stamp = JointStep.MASKS + H[At.NODES] - 1, new_stamp(H)
    joint_step = end = Long.JOINT_STEPS + 1
    while joint_step < end_of(H, Long.JOINT_STEPS):
        copy_words(H, Short.KEY, H, joint_step, size)
        H[Short.KEY + field], H[Short.KEY + size] = 0, stamp
        first, mask = memo(H, Table.MERGED, size + 1), H[joint_step + field]
        if H[first] == 0:
            H[first] = end
            copy_words(H, end, H, Short.KEY, size)
            end += size
        H[H[first] + field] |= mask
        joint_step += size
    H[Long.JOINT_STEPS + Item.COUNT] = end - Long.JOINT_STEPS


def add_joint_steps(H: Array[Word], joint: Word, box: Word, node: Word, joint_steps: Word) -> Word:
    """Add the boxes after some joint steps to `Long.JOINT`. Returns the flags of these steps."""
    flags, nodes, joint_step = H[joint_steps], H[At.NODES], joint_steps + 1
    sets = Short.PART + Box.SETS
    H[Short.PART + Box.SHARED] = H[At.SHARED]
    while joint_step < end_of(H, joint_steps):
        H[sets + node] = H[joint_step + JointStep.TARGETS]
        for i in range(nodes - 1):
            other = other_than(node, i)
            members = H[box + Box.SETS + other]
            H[sets + other] = narrowed(
                H, members, H[joint + Joint.VIEW], H[joint_step + JointStep.MASKS + i]
            )
        flags |= flags_of_steps(H, Short.PART, node, H[joint_step + JointStep.TRANSITIONS])
        found = allocate(H, Arena.PER_TASK, Cell.FIELDS + 1 + nodes) + Cell.FIELDS
        H[found] = H[joint_step + JointStep.LABEL]
        copy_words(H, found + 1, H, sets, nodes)
        for i in range(found, found + 1 + nodes):
            H[found + Item.HASH] = hashed(H[found + Item.HASH], H[H[i] + Item.HASH])
        push(H, Long.JOINT, found)
        joint_step += JointStep.MASKS + nodes - 1
    return flags


def narrowed(H: Array[Word], members: Word, view: Word, mask: Word) -> Word:
    """The local states of a set whose views are in a mask."""
    views = views_of(H, members, view)
    if count_bits(mask) == H[views + Item.COUNT]:
        return members
    known = memo_of(H, Table.PARTS, members, view, mask)
    if H[known] == 0:
        stamp = new_stamp(H)
        while mask != 0:
            H[H[views + lowest_bit(mask)] + Item.MARK] = stamp
            mask &= mask - 1
        H[Long.MEMBERS + Item.COUNT] = 0
        for i in range(members, end_of(H, members)):
            if H[view_of(H, H[i], view) + Item.MARK] == stamp:
                push(H, Long.MEMBERS, H[i])
        keeps_sample = H[Long.MEMBERS] == H[members]
        H[known] = set_of(H, Long.MEMBERS) if keeps_sample else plain_set_of(H, Long.MEMBERS)
    return H[known]
