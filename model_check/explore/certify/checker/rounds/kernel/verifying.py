"""Loads the sets of a certificate, and verifies what it says about their local states."""

from ionian.model_check.explore.certify.checker.kernel.memory import (
    ADDRESS_BITS,
    MAX_WORDS,
    ROOM,
    Failure,
    pair,
)
from ionian.model_check.explore.native.compiling.runtime import copy_words
from ionian.model_check.explore.native.kernel_types import Array, Word
from ionian.model_check.explore.native.records import NULL, List, array_of

from .commands import Command, execute
from .labels import is_within, label_of, union
from .records import CAUSE, MESSAGE, Labels, Local, Members, Memory, local_of, sent_of
from .sets import as_set
from .steps import masked, owed_after, plain_edges, sent_after

_OWES = 2
"""The position of what a local state owes is this many words before its own."""


def verify(
    words: Array[Word], data: Array[Word], command: Word, a: Word, b: Word, c: Word, d: Word
) -> Word:
    """Execute a command of the checker. The result is -1 after a failure."""
    H = Memory(words)
    result = 0
    if command == Command.LOAD:
        result = load_members(H, data, a)
    elif command == Command.CLOSE:
        demand_closed(H, Members(H, a), List[List[Word]](H, b))
    elif command == Command.BEGIN:
        demand_no_debts(H, Members(H, a))
    elif command == Command.FINISH:
        demand_true_debts(H)
    else:
        result = execute(H, command, a, b, c, d)
    return -1 if H.failure else result


def read_list(H: Memory, data: Array[Word], position: Word, least: Word, copy: List[Word]) -> bool:
    """Copy a list of the certificate. Fails unless it has at least some number of words."""
    count = data[position - 1] if position >= _OWES and position <= data.size else -1
    if count < least or count > ROOM or position + count > data.size:
        H.fail(Failure.MALFORMED)
    if H.failure:
        return False
    copy.count = count
    copy_words(array_of(copy, count), 0, data, position, count)
    return True


def read_labels(H: Memory, data: Array[Word], position: Word) -> List[Word]:
    """The positions of the labels of a set."""
    positions = H.scratch.read_labels
    positions.count = 0
    read_list(H, data, position, 0, positions)
    return positions


def read_label(H: Memory, data: Array[Word], position: Word) -> List[Word]:
    """The two words of a label."""
    words = H.scratch.read_label
    read_list(H, data, position, 2, words)
    return words


def load_labels(H: Memory, data: Array[Word], position: Word) -> Labels:
    """A set of labels."""
    known = H.load_labels.get(position + 1)  # no key may be 0
    if known:
        return known
    labels = H.scratch.load_labels.zeros(0)
    for each in read_labels(H, data, position):
        words = read_label(H, data, each)
        labels.append(label_of(H, words[MESSAGE], words[CAUSE]))
    return H.load_labels.put(position + 1, Labels(H, as_set(H, labels)))


def load_local(H: Memory, data: Array[Word], position: Word) -> Local:
    """A local state of the current round. If it is listed twice, it must owe the same."""
    key, row = pair(position, H.round + 1), H.scratch.load_local
    local = H.load_local.get(key)
    if local or not read_list(H, data, position, H.fixed, row):
        return local
    words = masked(H, row, H.local_mask)
    words.append(H.round)
    local = H.locals.intern(words)
    owes = load_labels(H, data, data[position - _OWES])
    if local.owes and local.owes != owes:
        H.fail(Failure.MALFORMED)
    local.owes = owes
    return H.load_local.put(key, local)


def load_members(H: Memory, data: Array[Word], position: Word) -> Word:
    """A set of local states."""
    members = H.scratch.load_members
    if not read_list(H, data, position, 1, members):
        return 0
    for i in range(members.count):
        local = load_local(H, data, members[i] >> ADDRESS_BITS & MAX_WORDS - 1)
        members[i] = pair(local, load_labels(H, data, members[i] & MAX_WORDS - 1))
    return as_set(H, members)


def demand_closed(H: Memory, members: Members, inbox: List[List[Word]]) -> None:
    """No plain step may leave a set. `H.relaxed` gets the relaxed messages that they send."""
    H.visits += 1
    H.relaxed = H.nothing
    for member in members:
        local = local_of(H, member)
        local.visit, local.sent = H.visits, sent_of(H, member)
    for member in members:
        for edge in plain_edges(H, local_of(H, member), inbox):
            target, sent = edge.target, sent_after(H, sent_of(H, member), edge.effect)
            if target.visit != H.visits or not is_within(H, sent, target.sent):
                H.fail(Failure.NOT_CONTAINED)
            H.relaxed = union(H, H.relaxed, edge.effect.relaxed)


def demand_no_debts(H: Memory, members: Members) -> None:
    """The local states with which a round begins have received nothing."""
    for member in members:
        if local_of(H, member).owes != H.nothing:
            H.fail(Failure.EFFECTS)


def demand_true_debts(H: Memory) -> None:
    """After any step that was seen, a node may owe only what it owed before, and its message."""
    edges = H.newest
    while edges and not H.failure:
        for edge in edges:
            claimed = edge.target.owes
            if claimed and not is_within(H, claimed, owed_after(H, edges.source.owes, edge.effect)):
                H.fail(Failure.EFFECTS)
        edges = edges.older
    H.newest = NULL
