"""Chooses the order of sorts for a protocol that gives none.

The order decides only which maps become functions, and so how quickly Z3 answers.
A proof is valid in every order.

Z3 could apply functions forever: from a node to its term, to that term's leader, and so on. To
prevent such cycles, a map becomes a function only if the sort of its values comes after the sorts
of its keys, and a relation otherwise. The default order is: terms or ballots, nodes, positions,
values. If a map holds sequences, their positions must come after the map's keys.
"""

from ionian.language import ir
from ionian.language.types import SeqType, SortType, WindowType, closure
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.spec.language import Protocol


def order_of(protocol: type[Protocol]) -> tuple[type, ...]:
    """The sorts from the highest to the lowest: the protocol's `order`, or else the default."""
    return protocol.order or tuple(sort.cls for sort in default_order(protocol.ir))


def default_order(protocol: ir.ProtocolIR) -> list[SortType]:
    """Terms and ballots, then nodes and other keys of maps, then positions, then the rest.

    The positions of a sequence always come after the keys that lead to it.
    """
    counted = (each.sort.name for each in inventory_of(protocol).thresholds)
    voters = ir.sorts_with_quorums(protocol).union(counted)
    keys = {key for variable in protocol.variables for key in variable.keys}

    def rank(sort: SortType) -> int:
        if sort.position:
            return 3
        if sort.ordered:
            return 0
        if sort.name in voters:
            return 1
        return 2 if sort in keys else 4

    waiting = sorted(protocol.sorts, key=rank)
    order: list[SortType] = []
    while waiting:
        free = [sort for sort in waiting if _keys_above(protocol, sort).isdisjoint(waiting)]
        # No order fits a cycle. The encoding then names the variable.
        chosen = (free or waiting)[0]
        waiting.remove(chosen)
        order.append(chosen)
    return order


def _keys_above(protocol: ir.ProtocolIR, index: SortType) -> set[object]:
    """The keys of the maps that hold sequences with these positions."""
    found: set[object] = set()
    for variable in protocol.variables:
        for part in closure([variable.value_type]):
            if isinstance(part, (SeqType, WindowType)) and part.index == index:
                found.update(variable.keys)
    return found
