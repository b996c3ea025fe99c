"""Decides whether the fingerprint of an orbit needs no permutation of the largest sort.

A state is *separable* if no value relates two elements of that sort: each entry or member belongs
to one element, or to none. The acceptors of Paxos are an example. Two such states are renamings of
each other exactly if their elements have the same multiset of parts. A sum of hashes shows that.
"""

from ionian.language.types import RecordType, SetType, SortType, sorts_of
from ionian.model_check.explore.native.generating.layout import Layout, Slot
from ionian.model_check.explore.native.generating.signatures import held_type


def separable(layout: Layout, sort: SortType) -> bool:
    """Whether each entry and member of a state has at most one element of a sort, as its owner."""
    for slot in layout.slots.values():
        if sort in sorts_of(held_type(slot)):
            if owner_shift(layout, slot, sort) is None:
                return False
        elif slot.variable.keys.count(sort) > 1:
            return False
    return True


def owner_shift(layout: Layout, slot: Slot, sort: SortType) -> int | None:
    """For a set whose members name exactly one element each: its lowest bit in a member."""
    if not isinstance(slot.variable.type, SetType):
        return None
    member = slot.member
    parts = layout.parts(member) if isinstance(member, RecordType) else [(0, member)]
    naming = [(shift, type_) for shift, type_ in parts if sort in sorts_of(type_)]
    return naming[0][0] if [type_ for _, type_ in naming] == [sort] else None
