"""The loops that only the search needs, in the subset of Python that Ionian compiles.

A set is closed under plain steps, and what a local state may have *sent* grows along them. What it
*owes* shrinks along all steps, and is the same in every set. Distances guide `runs.py`.
"""

from ionian.model_check.explore.certify.checker.kernel.memory import pair
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command, execute
from ionian.model_check.explore.certify.checker.rounds.kernel.labels import (
    address_of,
    intersection,
    union,
)
from ionian.model_check.explore.certify.checker.rounds.kernel.records import (
    Edges,
    Labels,
    Local,
    Members,
    Memory,
    local_of,
    sent_of,
)
from ionian.model_check.explore.certify.checker.rounds.kernel.sets import as_set, collect
from ionian.model_check.explore.certify.checker.rounds.kernel.steps import (
    masked,
    owed_after,
    plain_edges,
    sent_after,
)
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import NULL, Items, List


def explore(words: Array[Word], command: Word, a: Word, b: Word, c: Word, d: Word) -> Word:
    """Execute a command of the search. The result is -1 after a failure."""
    H = Memory(words)
    result = 0
    if command == Command.CLOSE:
        result = close(H, Members(H, a), Members(H, b), List[List[Word]](H, c))
    elif command == Command.BEGIN:
        for member in Members(H, a):
            lower_debts(H, local_of(H, member), H.nothing)
    elif command == Command.LOAD:
        result = load_states(H)
    elif command == Command.DISTANCES:
        result = distances(H, Members(H, a), List[Local](H, b), List[List[Word]](H, c))
    elif command == Command.SOURCES:
        result = sources(H, Members(H, a), Members(H, b))
    else:
        result = execute(H, command, a, b, c, d)
    if not H.failure:
        settle_debts(H)
    return -1 if H.failure else result


def close(H: Memory, members: Members, more: Members, inbox: List[List[Word]]) -> Word:
    """The closure of the union of two sets. `H.relaxed` gets the relaxed messages that it sends."""
    H.visits += 1
    H.relaxed = H.nothing
    found = collect(H)
    for member in members:
        if reach(H, local_of(H, member), sent_of(H, member)):
            found.append(local_of(H, member))
    for member in more:
        if reach(H, local_of(H, member), sent_of(H, member)):
            found.append(local_of(H, member))
    while H.first_waiting and not H.failure:
        local = next_waiting(H)
        for edge in plain_edges(H, local, inbox):
            H.relaxed = union(H, H.relaxed, edge.effect.relaxed)
            if reach(H, edge.target, sent_after(H, local.sent, edge.effect)):
                found.append(edge.target)
    for i in range(found.count):
        local = Local(H, found[i])
        found[i] = pair(local, local.sent)
    return as_set(H, found)


def reach(H: Memory, local: Local, sent: Labels) -> bool:
    """Add a local state to the closure. Returns whether it is new there."""
    is_new = local.visit != H.visits
    if not is_new:
        sent = union(H, local.sent, sent)
    if is_new or sent != local.sent:
        local.visit, local.sent = H.visits, sent
        let_wait(H, local)
    return is_new


def settle_debts(H: Memory) -> None:
    """Follow the steps that are new since the last call."""
    edges = H.newest
    while edges != H.settled:
        follow(H, edges)
        edges = edges.older
    H.settled = H.newest
    while H.first_waiting and not H.failure:
        edges = next_waiting(H).edges
        while edges:
            follow(H, edges)
            edges = edges.next


def follow(H: Memory, edges: Edges) -> None:
    """The targets of some steps owe at most what their source owes, and the step's message."""
    if edges.source.owes:
        for edge in edges:
            lower_debts(H, edge.target, owed_after(H, edges.source.owes, edge.effect))


def lower_debts(H: Memory, local: Local, owes: Labels) -> None:
    """Record a path to a local state on which it has received just these messages."""
    if local.owes:
        owes = intersection(H, local.owes, owes)
    if owes != local.owes:
        local.owes = owes
        H.has_lowered_debts |= local.is_in_debt
        let_wait(H, local)


def load_states(H: Memory) -> Word:
    """The list of the local states in `H.given`, which has each row and then what it owes.

    Another heap has their steps, so any change of their debts must begin the round again.
    """
    found = collect(H)
    for i in range(H.given.count // (H.fixed + 1)):
        row = Items[Word](H, H.given.address + i * (H.fixed + 1))
        words = masked(H, row, H.local_mask)
        words.append(H.round)
        local, owes = H.locals.intern(words), Labels(H, row[H.fixed])
        if local.owes and local.owes != owes:
            H.has_lowered_debts = True
        lower_debts(H, local, owes)
        local.is_in_debt = True
        found.append(local)
    return address_of(H, found)


def distances(H: Memory, members: Members, goals: List[Local], inbox: List[List[Word]]) -> Word:
    """The `pair(local state, steps to a goal)` of the members that can reach one within the set."""
    H.visits += 1
    found, distance, known = collect(H), 0, -1
    for goal in goals:
        goal.visit, goal.distance = H.visits, 0
        found.append(pair(goal, 0))
    while found.count > known:
        known = found.count
        for member in members:
            local = local_of(H, member)
            if local.visit != H.visits and has_step_to(H, local, distance, inbox):
                local.visit, local.distance = H.visits, distance + 1
                found.append(pair(local, distance + 1))
        distance += 1
    return as_set(H, found)


def has_step_to(H: Memory, local: Local, distance: Word, inbox: List[List[Word]]) -> bool:
    """Whether a step leads to a visited local state with at most this distance."""
    for edge in plain_edges(H, local, inbox):
        if edge.target.visit == H.visits and edge.target.distance <= distance:
            return True
    return has_exit_to(H, local, distance)


def has_exit_to(H: Memory, local: Local, distance: Word) -> bool:
    """The same for the steps that are not plain."""
    edges = local.edges
    while edges:
        target = edges[0].target
        if not edges.is_plain and target.visit == H.visits and target.distance <= distance:
            return True
        edges = edges.next
    return False


def sources(H: Memory, members: Members, targets: Members) -> Word:
    """The local states of a set from which an exit leads to one of another set."""
    H.visits += 1
    for member in targets:
        local = local_of(H, member)
        local.visit, local.distance = H.visits, 0
    found = collect(H)
    for member in members:
        if has_exit_to(H, local_of(H, member), 0):
            found.append(local_of(H, member))
    return as_set(H, found)


def let_wait(H: Memory, local: Local) -> None:
    """Append a local state to the queue, unless it is there. The last one is its own successor."""
    if local.next_waiting:
        return
    if H.first_waiting:
        H.last_waiting.next_waiting = local
    else:
        H.first_waiting = local
    H.last_waiting = local.next_waiting = local


def next_waiting(H: Memory) -> Local:
    """Remove the first local state from the queue."""
    local = H.first_waiting
    H.first_waiting = NULL if local.next_waiting == local else local.next_waiting
    local.next_waiting = NULL
    return local
