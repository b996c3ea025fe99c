"""Which messages a node of a box may receive."""

import functools
import itertools
import math
import operator
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ionian.language.types import BoolType, EnumType, OptionType, SortType, Type, elements_of
from ionian.language.values.records import record_of
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.certify.checker.rounds.kernel.records import MESSAGE, NO_MESSAGE
from ionian.model_check.explore.certify.checker.rounds.structure import Structure
from ionian.model_check.explore.common.round_certificate import Delivery, MessageSet, NodeSet
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT

if TYPE_CHECKING:
    from ionian.model_check.explore.certify.checker.rounds.graph import Graph, Names

MAX_LISTED = 4096
"""Every local state tries each owed or assumed message of a round. So a set may have no more."""
_OUTBOX = operator.attrgetter("outbox")


def can_be_listed(structure: Structure, messages: MessageSet) -> bool:
    """Whether a set has few enough possible messages in one round to be owed or assumed."""
    fields = structure.record_of(messages.name).fields
    sizes = structure.protocol.context.sizes
    counts = (len(_values_of(type_, sizes)) for name, type_ in fields if name != messages.rank)
    return 0 < math.prod(counts) <= MAX_LISTED


def _values_of(type_: Type, sizes: Mapping[type, int]) -> list[Any]:
    """All values of a simple type; none for any other."""
    if isinstance(type_, OptionType):
        values = _values_of(type_.of, sizes)
        return values and [None, *values]
    return elements_of(type_, sizes) if isinstance(type_, SortType | EnumType | BoolType) else []


def orbit[T: Hashable](
    first: T, swaps: Sequence[Names], renamed: Callable[[T, Names], T]
) -> list[T]:
    """All that some swaps can make of a value."""
    found, seen = [first], {first}
    for value in found:
        new = {renamed(value, swap) for swap in swaps} - seen
        seen |= new
        found += sorted(new)  # type: ignore[type-var]  # numbers, or pairs of them
    return found


class Messages:
    """Messages as words: the tag of their set, and then their code."""

    def __init__(self, graph: Graph) -> None:
        self.graph, self.layout = graph, graph.layout
        self._sets = {self.layout.slots[each.name].tag: each for each in graph.plan.messages}
        self.always = functools.cache(self._always)
        self.outbox_of = functools.cache(self._outbox_of)
        self.between = functools.cache(self._between)
        self._inbox = functools.cache(self._uncached_inbox)
        self._lists = functools.cache(self._lists_for)
        self._renamings = functools.cache(self._all_renamings)

    def _always(self, rank: int) -> int:
        """The `Memory.always` of a round."""
        words = (word for each in self._sets.values() for word in self._listed(each, rank))
        return self.graph.address_of([NO_MESSAGE, *words])

    def _listed(self, messages: MessageSet, rank: int) -> Iterator[int]:
        structure, layout = self.graph.structure, self.layout
        if set(messages.delivery) == {Delivery.RELAXED}:
            return
        if not can_be_listed(structure, messages):
            raise Rejected(f"the messages of `{messages.name}` cannot be listed")
        record, sizes = structure.record_of(messages.name), structure.protocol.context.sizes
        choices = {name: _values_of(type_, sizes) for name, type_ in record.fields}
        choices[messages.rank] = [choices[messages.rank][rank]]
        tag = layout.slots[messages.name].tag << TAG_SHIFT
        for values in itertools.product(*choices.values()):
            flag = bool(messages.flag and values[list(choices).index(messages.flag)])
            if messages.delivery[flag] != Delivery.RELAXED:
                yield tag | layout.encode(record, record_of(record.cls, values))

    def sender_of(self, word: int) -> int | None:
        """The node that has sent a message, if its set names one."""
        messages = self._sets.get(word >> TAG_SHIFT)
        if messages is None:
            raise Rejected("it has a word that is no message")
        if not messages.sender:
            return None
        record = self.graph.structure.record_of(messages.name)
        shift, node = self.layout.field_shift(record, messages.sender)
        return word >> shift & (1 << self.layout.width(node)) - 1

    def _between(self, word: int, sender: int, receiver: int) -> int | None:
        """A message with these nodes named 0 and 1. None if it tells the other nodes apart."""
        graph = self.graph
        order = [sender, receiver, *(n for n in range(graph.nodes) if n not in (sender, receiver))]
        word = graph.renamed_message(word, tuple(map(order.index, range(graph.nodes))))
        is_fixed = all(graph.renamed_message(word, swap) == word for swap in graph.peer_swaps(2))
        return word if is_fixed else None

    def _all_renamings(self, word: int) -> tuple[int, ...]:
        """A message under all renamings of the peers of node 0."""
        return tuple(sorted(orbit(word, self.graph.peer_swaps(), self.graph.renamed_message)))

    def _outbox_of(self, labels: int) -> frozenset[int]:
        """A set of labels of relaxed messages, as a `NodeSet.outbox`."""
        words = (self.graph.items(label)[MESSAGE] for label in self.graph.items(labels))
        return frozenset(self._renamings(word)[0] for word in words)

    def inbox(self, rank: int, sets: Sequence[NodeSet], node: int) -> int:
        """The address of the lists of all messages that a node may receive, if it is named 0."""
        return self._inbox(rank, tuple(map(_OUTBOX, sets)), node)

    def _uncached_inbox(self, rank: int, outboxes: tuple[frozenset[int], ...], node: int) -> int:
        lists = {each for word in outboxes[node] for each in self._lists(word, False)}
        for word in frozenset[int]().union(*outboxes[:node], *outboxes[node + 1 :]):
            lists |= self._lists(word, True)
        return self.graph.address_of([self.always(rank), *sorted(lists)])

    def _lists_for(self, word: int, is_of_peer: bool) -> set[int]:
        """The lists of all renamings of a message of node 0, as that node or a peer sees it."""
        graph = self.graph
        receivers = range(1, graph.nodes) if is_of_peer else [0]
        words = (graph.renamed_message(word, graph.swap(0, node)) for node in receivers)
        return {graph.address_of(self._renamings(x)) for x in words if not self._is_ignored(x)}

    def _is_ignored(self, word: int) -> bool:
        return self.sender_of(word) == 0 and self._sets[word >> TAG_SHIFT].ignored_by_sender
