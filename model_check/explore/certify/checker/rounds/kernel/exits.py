"""The steps of a set of local states that may leave their box."""

from ionian.model_check.explore.certify.checker.kernel.memory import pair
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import NULL, List, PackedList

from .labels import address_of, ask, union
from .records import (
    NO_MESSAGE,
    Edge,
    Effect,
    ExitAction,
    ExitKey,
    ExitStep,
    Labels,
    Local,
    Members,
    Memory,
    Question,
    Row,
    local_of,
    sent_of,
)
from .sets import as_set, collect
from .steps import edge_to, is_unchanged, masked, new_edges, owed_for, sent_after, successors


def candidates(H: Memory, guard_group: Word, members: Members) -> Word:
    """The members that pass the first guards of an action that receives nothing."""
    found = collect(H)
    for member in members:
        H.row.assign(local_of(H, member), H.fixed)
        if ask(H, Question.STEPS, H.row.address, guard_group, NO_MESSAGE):
            found.append(member)
    return address_of(H, found)


def find_exits(
    H: Memory, action: ExitAction, shared: Row, members: Members, inbox: List[List[Word]]
) -> Word:
    """The address of a packed list of `Exit` records."""
    steps, exits = exit_steps(H, action, shared, members, inbox), H.scratch.find_exits.zeros(0)
    for first in steps:
        key = first.key
        if key:
            debts, targets, relaxed = debts_of(H, steps, key), collect(H), H.nothing
            for step in steps:
                if step.key == key:
                    targets.append(step.target)
                    relaxed = union(H, relaxed, step.relaxed)
                    step.key = NULL
            exits.append(key.shared)
            exits.append(key.sent)
            exits.append(as_set(H, targets))
            exits.append(debts)
            exits.append(relaxed)
    return address_of(H, exits)


def debts_of(H: Memory, steps: PackedList[ExitStep], key: ExitKey) -> Word:
    """The different debts of the steps with a key."""
    debts = H.scratch.debts_of.zeros(0)
    for step in steps:
        if step.key == key and step.debt:
            debts.append(step.debt)
    return as_set(H, debts)


def exit_steps(
    H: Memory, action: ExitAction, shared: Row, members: Members, inbox: List[List[Word]]
) -> PackedList[ExitStep]:
    """All steps of an action from a set, as a scratch list."""
    steps = PackedList[ExitStep](H, H.scratch.exit_steps.zeros(0).address)
    for member in members:
        local = local_of(H, member)
        for j in range(H.fixed):
            H.row[j] = local[j] | shared[j]
        if not action.receives:
            add_steps(H, steps, action, shared, member, NO_MESSAGE)
            continue
        for messages in inbox:
            for message in messages:
                add_steps(H, steps, action, shared, member, message)
    return steps


def add_steps(
    H: Memory,
    steps: PackedList[ExitStep],
    action: ExitAction,
    shared: Row,
    member: Word,
    message: Word,
) -> None:
    """Append the steps of `H.row`, which has a member of a set, on receipt of a message."""
    local, sent = local_of(H, member), sent_of(H, member)
    words = Row(H, steps.address)
    for after in successors(H, action.group, message):
        target, effect = edge_to(H, local, message, after)
        record(H, local, target, effect)
        key = key_of(H, action, shared, after, target, member)
        debt = Labels(H, 0)
        if key.sent:
            debt, local.is_in_debt = union(H, local.owes, owed_for(H, message)), True
        words.append(key.address)
        words.append(pair(target, sent_after(H, sent, effect)))
        words.append(debt.address)
        words.append(effect.relaxed.address)


def key_of(
    H: Memory, action: ExitAction, shared: Row, after: Row, target: Local, member: Word
) -> ExitKey:
    """The one record with the key of a step."""
    words = H.scratch.key_of.zeros(ExitKey.SIZE)
    key = ExitKey(H, words.address)
    new_shared = Row(H, address_of(H, masked(H, after, H.shared_mask)))
    key.shared = new_shared
    is_decision = not is_unchanged(H, local_of(H, member), after, action.decides)
    if action.always_exits or is_decision or new_shared != shared:
        key.sent = sent_of(H, member)
        key.split = Row(H, address_of(H, masked(H, target, action.splits_by)))
    return ExitKey(H, address_of(H, words))


def record(H: Memory, local: Local, target: Local, effect: Effect) -> None:
    """Record a step once, although it is found again for each shared value."""
    edges = local.edges
    while edges:
        if edges[0].target == target and edges[0].effect == effect:
            return
        edges = edges.next
    edge = new_edges(H, local, Edge.SIZE)[0]
    edge.target, edge.effect = target, effect
