"""Divides the bits of a state among the nodes and the shared value."""

import itertools
from collections.abc import Iterator

from ionian.language import ir
from ionian.language.types import OptionType, RecordType, SetType, SortType, Type
from ionian.model_check.explore.native.generating.layout import WORD_BITS, Layout, Slot
from ionian.model_check.explore.search.decision_diagrams.kernel.records import (
    MAX_LEVELS,
    MAX_WORDS,
)
from ionian.spec.language import IonianError, Protocol, Sort


class Unsuited(IonianError):
    """Decision diagrams do not apply, so the search enumerates states. The message says why."""


class Split:
    """The owner of each bit. Raises Unsuited if the spec has no nodes, or no row of fixed size."""

    def __init__(self, protocol: Protocol) -> None:
        self.layout = layout = Layout(protocol, most_bits=MAX_WORDS * WORD_BITS)
        for slot in layout.tagged:
            raise Unsuited(f"`{slot.variable.name}` has too many possible members")
        if layout.fixed_words > MAX_WORDS:
            raise Unsuited("a single state is too large")
        self.node = _sort_of_nodes(layout)
        self.levels = layout.size(self.node)
        self.local = _divided_by(protocol.ir, self.node)
        """The variables in which nodes have bits."""
        self.owned = [[0] * layout.fixed_words for _ in range(self.levels + 1)]
        """A row with the bits of each node, then one with the shared bits."""
        for slot in layout.slots.values():
            for number, level in enumerate(self._owners(slot)):
                word, shift = layout.position(slot, number // slot.width)
                self.owned[level][word] |= 1 << shift + number % slot.width

    def _owners(self, slot: Slot) -> Iterator[int]:
        """The level of each bit of a variable."""
        layout, keys, type_ = self.layout, slot.variable.keys, slot.variable.value_type
        for key in itertools.product(*(range(layout.size(sort)) for sort in keys)):
            if self.node in keys:
                yield from [key[keys.index(self.node)]] * slot.width
            elif isinstance(type_, SetType):
                for rank in range(layout.values(type_.of)):
                    yield self._named_by(type_.of, layout.unrank(type_.of, rank))
            else:
                yield from [self.levels] * slot.width

    def _named_by(self, type_: Type, code: int) -> int:
        """The first node in a value. In a message, that is mostly the sender."""
        if type_ == self.node:
            return min(code, self.levels)  # a sum may have a code beyond the last node
        if isinstance(type_, OptionType) and code:
            return self._named_by(type_.of, code - 1)
        for shift, part in self.layout.parts(type_) if isinstance(type_, RecordType) else ():
            if _may_name(part, self.node):
                return self._named_by(part, code >> shift & (1 << self.layout.width(part)) - 1)
        return self.levels


def _may_name(type_: Type, node: SortType) -> bool:
    if isinstance(type_, RecordType):
        return any(_may_name(part, node) for _, part in type_.fields)
    return _may_name(type_.of, node) if isinstance(type_, OptionType) else type_ == node


def _divided_by(spec: ir.ProtocolIR, node: SortType) -> frozenset[str]:
    return frozenset(
        v.name
        for v in spec.variables
        if node in v.keys
        or (isinstance(v.value_type, SetType) and _may_name(v.value_type.of, node))
    )


def _sort_of_nodes(layout: Layout) -> SortType:
    """The sort with quorums; else the one that is the key of most maps, or divides most sets."""
    spec = layout.protocol.ir
    with_quorums = ir.sorts_with_quorums(spec)

    def merit(sort: SortType) -> tuple[int, ...]:
        maps = sum(sort in variable.keys for variable in spec.variables)
        is_unordered = issubclass(sort.cls, Sort)
        return sort.name in with_quorums, maps, is_unordered, len(_divided_by(spec, sort))

    sorts = [s for s in spec.sorts if _divided_by(spec, s) and 2 <= layout.size(s) <= MAX_LEVELS]
    if not sorts:
        raise Unsuited(f"no sort with 2 to {MAX_LEVELS} elements divides the state")
    return max(sorts, key=merit)
