"""Operations on sets of local states."""

from typing import Any

from ionian.model_check.explore.certify.checker.kernel.memory import Scratch, pair
from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import List

from .labels import address_of, ask, is_within
from .records import InvariantGroup, Labels, Members, Memory, Question, Row, local_of, sent_of
from .steps import is_unchanged, masked, sort_peers


def collect(H: Memory) -> Scratch[Any]:
    """An empty list for the result of a command. No command calls another."""
    return H.scratch.collect.zeros(0)


def as_set(H: Memory, items: Scratch[Any]) -> Word:
    """The address of the sorted list of some words."""
    items.sort_unique()
    return address_of(H, items)


def is_subset(H: Memory, some: Members, members: Members) -> bool:
    """Whether a set has each local state of another one, and that may have sent no less there."""
    j = 0
    for member in some:
        local = local_of(H, member)
        while j < members.count and local_of(H, members[j]).address < local.address:
            j += 1
        if j == members.count or local_of(H, members[j]) != local:
            return False
        if not is_within(H, sent_of(H, member), sent_of(H, members[j])):
            return False
    return True


def all_sent(H: Memory, members: Members) -> Word:
    """The different sets of labels that the members may have sent."""
    found, last = collect(H), H.nothing
    for member in members:
        if found.count == 0 or sent_of(H, member) != last:
            last = sent_of(H, member)
            found.append(last)
    return as_set(H, found)


def having_sent(H: Memory, members: Members, wanted: List[Labels]) -> Word:
    """The members whose set of labels is one of some."""
    found = collect(H)
    for member in members:
        for sent in wanted:
            if sent_of(H, member) == sent:
                found.append(member)
    return address_of(H, found)


def views_of(H: Memory, members: Members, mask: Row) -> Word:
    """The different values that some bits have in a set. Neighbours often have the same."""
    found = collect(H)
    for member in members:
        local = local_of(H, member)
        if mask == H.local_mask:
            found.append(local)  # it begins with its row
        elif found.count == 0 or not is_unchanged(H, local, Row(H, found[found.count - 1]), mask):
            found.append(address_of(H, masked(H, local, mask)))
    return as_set(H, found)


def forgotten(H: Memory, views: List[Row], blank: Row) -> Word:
    """The set of some views with further bits, as local states that have sent nothing."""
    found, row = collect(H), H.scratch.forgotten
    for view in views:
        for j in range(H.fixed):
            row[j] = view[j] | blank[j]
        local, _ = sort_peers(H, row)
        found.append(pair(local, H.nothing))
    return as_set(H, found)


def invariants_hold(
    H: Memory, group: InvariantGroup, shared: Row, firsts: List[Row], seconds: List[Row]
) -> bool:
    """Whether some invariants hold for all views of the nodes 0 and 1.

    If not, `H.first_view` and `H.second_view` show where they fail.
    """
    for second in seconds:
        ask(H, Question.RENAME_ROW, second.address, H.swaps[0].address, group.second_mask.address)
        for first in firsts:
            for j in range(H.fixed):
                H.row[j] = group.filler[j] | shared[j] | first[j] | H.image[j]
            if not ask(H, Question.INVARIANTS, H.row.address, group.number, 0):
                H.first_view, H.second_view = first, second
                return False
    return True
