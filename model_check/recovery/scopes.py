"""The sizes of the recoveries, and the sets of live nodes."""

import itertools
from collections.abc import Mapping

from ionian.language.parsing.recovery import ParsedRecovery
from ionian.language.types import SortType
from ionian.model_check.recovery.result import Undecided
from ionian.spec.language import Protocol, Scope, ScopeError

SPARE_IF_ORDERED = 3
SPARE_IF_UNORDERED = 2
"""One for a new value, and one to see whether a recovery would use a further one."""

type Live = frozenset[int]
"""The numbers of the nodes that are up."""
type Spare = Mapping[str, int]
"""How many further elements each sort gets."""


def spare_of(protocol: Protocol, recovery: ParsedRecovery) -> Spare:
    """The further elements for the last attempt at a recovery.

    Every sort gets some, since a bound may stop a step without any sign: a guard that asks for an
    unused value is simply false.
    """
    declared = (recovery.declared.spare or Scope()).sizes
    spare = {
        name: declared.get(name, SPARE_IF_ORDERED if sort.ordered else SPARE_IF_UNORDERED)
        for name, sort in protocol.sort_names().items()
        if name in protocol.scope.sizes and sort != recovery.nodes
    }
    return {name: count for name, count in spare.items() if count}


def first_spare(protocol: Protocol, spare: Spare) -> Spare:
    """The further elements for the first attempt, which nearly always succeeds."""
    return {name: 1 for name in spare if protocol.sort_names()[name].ordered}


def enlarged(protocol: Protocol, spare: Spare) -> Protocol:
    """The protocol with further elements. Raises Undecided if it allows no such scope."""
    sizes = {name: protocol.scope.sizes[name] + count for name, count in spare.items()}
    systems = protocol.quorum_systems
    try:
        scope = protocol.scope.replace(**sizes)
        return type(protocol)(scope, without=tuple(protocol.without), quorums=systems)
    except ScopeError as error:
        problem = str(error).partition(";")[0]
        fix = "to keep the size of a sort, give it 0 in `Recovery(spare=Scope(...))`"
        raise Undecided(f"a recovery needs a larger scope, but {problem}; {fix}") from None


def live_sets(protocol: Protocol, nodes: SortType, max_down: int | None) -> list[Live]:
    """The least sets that contain a quorum of each kind, and lack at most `max_down` nodes."""
    size = protocol.context.sizes[nodes.cls]
    kinds = [nodes.cls, *(kind.cls for kind in protocol.ir.quorum_kinds if kind.sort == nodes)]
    systems = [protocol.context.quorums[kind](size) for kind in kinds]
    found: list[Live] = []
    for count in range(1 if max_down is None else max(1, size - max_down), size + 1):
        for live in map(frozenset, itertools.combinations(range(size), count)):
            has_quorums = all(any(quorum <= live for quorum in system) for system in systems)
            if has_quorums and not any(smaller < live for smaller in found):
                found.append(live)
    return found
