"""What a scope calls sorts and kinds of quorum, and whether it suits a protocol."""

import re
from typing import TYPE_CHECKING

from ionian.language import ir as tree
from ionian.language.declarations.quorum_kinds import majorities, of_size, quorum_sizes
from ionian.language.declarations.tables import missing_key
from ionian.language.errors import ScopeError, did_you_mean, short_path
from ionian.language.types import SortType
from ionian.language.values.context import Scope

if TYPE_CHECKING:
    from ionian.language.protocol import Protocol


def check_tables(protocol: tree.ProtocolIR, scope: Scope) -> None:
    """Raise ScopeError if a fixed table or a literal map lacks a key of the scope."""
    sized = (s for s in protocol.sorts if sort_option(s.name) in scope.sizes)
    sizes: dict[type, int] = {s.cls: scope.sizes[sort_option(s.name)] for s in sized}
    for table in protocol.tables:
        sorts = [key for key in table.keys if isinstance(key, SortType)]
        if all(sort.cls in sizes for sort in sorts) and (key := missing_key(table, sizes)):
            given = dict.fromkeys(f"{sort_option(sort.name)}={sizes[sort.cls]}" for sort in sorts)
            problem = f"{short_path(str(table.place))}: {table.name} has no entry for {key}"
            instead = f"add one, or choose a smaller scope than {', '.join(given)}"
            raise ScopeError(f"{problem}; {instead}")


def kind_names(protocol: tree.ProtocolIR) -> dict[str, tree.QuorumKind]:
    """The scope's names for the kinds of quorum. A scope need not give their sizes."""
    return {sort_option(kind.name): kind for kind in protocol.quorum_kinds}


def inherited_default(spec: type[Protocol]) -> Scope:
    """The default scope of the nearest base class that has one. Empty if there is none."""
    scopes = (vars(base).get("default_scope") for base in spec.__mro__[1:])
    return next((scope for scope in scopes if isinstance(scope, Scope)), Scope())


def completed_from(default: Scope, scope: Scope, spec: type[Protocol]) -> Scope:
    """A scope that lacks a size which it must have, with the other sizes of a default scope.

    Any other scope is unchanged, so a switch that it leaves out is off.
    """
    lacking = spec.scope_names().keys() - scope.sizes.keys()
    if lacking.isdisjoint(default.sizes):
        return scope
    kinds = kind_names(spec.ir)
    known = {*spec.sort_names(), *dict(spec.ir.constants), *dict(spec.ir.switches), *kinds}
    sizes = {**default.sizes, **scope.sizes}
    for name, kind in kinds.items():
        voters = sort_option(kind.sort.name)
        if sizes.get(voters) != default.sizes.get(voters):
            known.remove(name)  # the size of a quorum is for one number of nodes
    return Scope(**{name: sizes[name] for name in sizes if name in known or name in scope.sizes})


def add_quorum_kinds(protocol: Protocol) -> None:
    """Give each kind of quorum its sets."""
    context, kinds, scope = protocol.context, kind_names(protocol.ir), protocol.scope.sizes
    given = {kind.cls: scope[name] for name, kind in kinds.items() if name in scope}
    for sort in {kind.sort.cls for kind in kinds.values()}:
        system, size = context.quorums[sort], context.sizes[sort]
        given[sort] = size // 2 + 1 if system is majorities else min(map(len, system(size)))
    context.quorum_sizes = quorum_sizes(protocol.ir, context.sizes, given)
    context.quorums = systems = dict(context.quorums)
    for name, kind in kinds.items():
        systems[kind.cls] = of_size(context.quorum_sizes[kind.cls])
        if kind.is_default:
            systems[kind.sort.cls] = systems[kind.cls]
            if sort_option(kind.sort.name) in protocol.quorum_systems:
                problem = f"the quorums of {kind.sort} are those of {kind.name}"
                raise ScopeError(f"quorums: {problem}; give `{name}` a size instead")


def check_quorum_sorts(protocol: Protocol) -> None:
    """Raise ScopeError for a quorum system that would be ignored, because no sort has its name."""
    sorts = protocol.sort_names()
    for name in protocol.quorum_systems:
        if name not in sorts:
            known = f"its sorts are {', '.join(sorts)}{did_you_mean(str(name), sorts)}"
            raise ScopeError(f"quorums: {protocol.ir.name} has no sort `{name}`; {known}")


def sort_option(name: str) -> str:
    """The scope's name of a sort: `DataManager` is `data_manager`."""
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", name).lower()
