"""The sizes of the starts and of the recoveries, and the sets of live nodes."""

import itertools
from collections.abc import Mapping
from contextlib import suppress

from ionian.language.declarations.optional_parts import sizes_of_parts
from ionian.language.declarations.recovery import Recovery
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


def starting_protocols(default: Protocol, declared: Recovery) -> list[Protocol]:
    """A spec at the scope of its starts, and then with each further switch on."""
    spec = type(default)
    first = default
    with suppress(ScopeError):  # a variant may need more elements than its parent has declared
        first = _at(default, default.scope.replace(**(declared.scope or Scope()).sizes))
    found = [first]
    for switch, _ in spec.ir.switches:
        if switch not in first.scope.sizes:
            sizes = {switch: 1} | sizes_of_parts(spec, {switch: 1})
            with suppress(ScopeError):  # it excludes the quorum system that the user has chosen
                found.append(_at(first, first.scope.replace(**sizes)))
    return found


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
    try:
        return _at(protocol, protocol.scope.replace(**sizes))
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


def _at(protocol: Protocol, scope: Scope) -> Protocol:
    return type(protocol)(scope, without=tuple(protocol.without), quorums=protocol.quorum_systems)
