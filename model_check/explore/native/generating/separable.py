"""The fingerprint of an orbit without any permutation of the largest sort, where that is possible.

A state is *separable* if no value relates two elements of that sort: each entry or member belongs
to one element, or to none. The acceptors of Paxos are an example. Two such states are renamings of
each other exactly if their elements have the same multiset of parts. A sum of hashes shows that.
"""

from __future__ import annotations

from contextlib import ExitStack
from typing import TYPE_CHECKING

from ionian.model_check.explore.native.generating.actions import NEXT, define
from ionian.model_check.explore.native.generating.emitter import bits
from ionian.model_check.explore.native.generating.layout import Layout, Slot
from ionian.model_check.explore.native.generating.signatures import held_type, members_of
from ionian.spec.language.types import RecordType, SetType, SortType, sorts_of

if TYPE_CHECKING:
    from ionian.model_check.explore.native.generating.symmetry import Orbit


def separable(layout: Layout, sort: SortType) -> bool:
    """Whether each entry and member of a state has at most one element of a sort, as its owner."""
    for slot in layout.slots.values():
        if sort in sorts_of(held_type(slot)):
            if _owner_shift(layout, slot, sort) is None:
                return False
        elif slot.variable.keys.count(sort) > 1:
            return False
    return True


def _owner_shift(layout: Layout, slot: Slot, sort: SortType) -> int | None:
    """For a set whose members name exactly one element each: its lowest bit in a member."""
    if not isinstance(slot.variable.type, SetType):
        return None
    member = slot.member
    parts = layout.parts(member) if isinstance(member, RecordType) else [(0, member)]
    naming = [(shift, type_) for shift, type_ in parts if sort in sorts_of(type_)]
    return naming[0][0] if [type_ for _, type_ in naming] == [sort] else None


def write_separable_print(orbit: Orbit) -> None:
    """Write `orbit_print`. `G[e]` adds up the parts of e, and `G[size]` those without an owner."""
    writer, size = orbit.writer, orbit.layout.size(orbit.sorts[0])
    define(writer, "orbit_print(C, c, m, th, salt)")
    writer.line(f"p0 = {writer.table('ALL_FIRST', [0] * size)}")
    writer.line("least = np.uint64(0xFFFFFFFFFFFFFFFF)")
    with orbit.other_sorts():
        writer.line(f"G = np.zeros({size + 1}, np.uint64)")
        for slot in orbit.slots:
            _add_parts(orbit, slot)
        with writer.block(f"for e in range({size}):"):
            writer.line(f"G[{size}] += mix(G[e] ^ salt)")
        writer.line(f"least = min(least, G[{size}])")
    writer.line("return max(mix(least), 1)")


def _add_parts(orbit: Orbit, slot: Slot) -> None:
    writer, layout, main = orbit.writer, orbit.layout, orbit.sorts[0]
    owner, place = str(layout.size(main)), f"({orbit.signatures.factor()} ^ salt)"
    shift = _owner_shift(layout, slot, main)
    with ExitStack() as loops:
        if shift is not None or slot.form != "fields":
            loops.enter_context(orbit.values.over(members_of(slot)))
            code = orbit.permuted(slot.member, orbit.values.names["x"])
            if shift is not None:
                owner = bits(orbit.values.names["x"], shift, layout.width(main))
        else:
            keys = {f"k{i}": sort for i, sort in enumerate(slot.variable.keys)}
            for key, sort in keys.items():
                loops.enter_context(writer.block(f"for {key} in range({layout.size(sort)}):"))
                if sort == main:
                    owner = key
                else:
                    place = f"mix({place} + np.uint64({orbit.permuted(sort, key)}))"
            code = orbit.permuted(held_type(slot), orbit.values.entry(NEXT, slot, list(keys)))
        writer.line(f"G[{owner}] += mix({place} ^ np.uint64({code}))")
