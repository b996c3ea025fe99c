"""Kinds of quorum: `class Electing(Quorum[Node])`, and which of them intersect.

A proof knows about a kind only what `meeting_quorums` says. A search needs actual sets: there, a
kind's quorums are all sets of one size, which the scope may give. A sort's own quorums are
its majorities, unless the user chooses another system from `spec/quorums.py`.
"""

import ast
import itertools
from collections.abc import Mapping, Sequence
from functools import cache

from ionian.language import ir
from ionian.language.declarations.annotations import read_type
from ionian.language.errors import ScopeError
from ionian.language.source import Source, class_text
from ionian.language.types import SortType
from ionian.language.values import Ordered, Sort
from ionian.language.values.context import QuorumSystem
from ionian.language.values.functions import members_of_kind

_EXAMPLE = "meeting_quorums = ((Electing, Choosing),)"


class DeclaredQuorums:
    """What a class says about its quorums. Raises SpecError if that is not well formed."""

    def __init__(self, cls: type) -> None:
        self.cls = cls
        self.kinds: dict[type, ir.QuorumKind] = {}
        """Those that the class declares or uses."""
        self.default: type | None = None
        if declared := self._setting("default_quorums"):
            kind, place = declared
            if not isinstance(kind, type) or members_of_kind(kind) is None:
                instead = "declare `class Choosing(Quorum[Node])`, and name that class"
                raise place.error(f"`default_quorums` must be a kind of quorum; {instead}")
            self.default = kind
            self.domain_of(kind)
        declared = self._setting("meeting_quorums")
        self.meetings = self._meetings(*declared) if declared else ()

    def _setting(self, name: str) -> tuple[object, ir.Place] | None:
        owner = next((base for base in self.cls.__mro__ if name in vars(base)), None)
        if owner is None or name in class_text(owner).methods:
            return None
        place = class_text(owner).place_of(name)
        extends = any("__reading__" in vars(base) for base in owner.__mro__[1:])
        if extends and not getattr(owner, "is_variant", False):
            instead = f"write `class {owner.__name__}(Base, variant=True)`"
            raise place.error(f"only a variant may change `{name}`; {instead}")
        return vars(owner)[name], place

    def _meetings(self, groups: object, place: ir.Place) -> tuple[ir.Meeting, ...]:
        if not isinstance(groups, tuple) or not all(isinstance(g, tuple) and g[1:] for g in groups):
            problem = "`meeting_quorums` must list groups of two or more kinds"
            raise place.error(f"{problem}; write {_EXAMPLE}")
        meetings = []
        for group in groups:
            domains = tuple(filter(None, map(self.domain_of, group)))
            if len(domains) < len(group) or len({domain.sort for domain in domains}) > 1:
                problem = "each group in `meeting_quorums` needs kinds of quorum of one sort"
                raise place.error(f"{problem}; declare each as `class Electing(Quorum[Node])`")
            if not any(domain.kind for domain in domains):
                problem = f"only two quorums of {domains[0].sort} are sure to intersect"
                raise place.error(f"{problem}; declare a kind: `class Fast(Quorum[Node])`")
            meetings.append(domains)
        return tuple(meetings)

    def domain_of(self, named: object) -> ir.QuorumDomain | None:
        """The quorums of a kind or of a sort. None for any other value."""
        if not isinstance(named, type):
            return None
        if issubclass(named, Sort | Ordered) and not named.beyond:
            is_default = members_of_kind(self.default) is named
            return ir.QuorumDomain(SortType(named), self.default if is_default else None)
        if (members := members_of_kind(named)) is None:
            return None
        self.kinds[named] = ir.QuorumKind(named, SortType(members), named is self.default)
        return ir.QuorumDomain(SortType(members), named)

    def domain(self, source: Source, node: ast.expr) -> ir.QuorumDomain:
        """The quorums that a name denotes."""
        domain = self.domain_of(named_by(source, node))
        if domain is None:
            read_type(source, node)  # has a better message for an unknown name
            instead = "name a Sort such as Node, or an Ordered sort without `zero=True`"
            source.refuse(node, "has no quorums", instead)
        return domain


def named_by(source: Source, node: ast.expr) -> object:
    """The value of a name, which an annotation may put in quotes."""
    value = source.value_of(node)
    return source.look_up(value, node) if isinstance(value, str) else value


@cache
def majorities(size: int) -> tuple[frozenset[int], ...]:
    """All sets of just over half the members."""
    return tuple(frozenset(c) for c in itertools.combinations(range(size), size // 2 + 1))


@cache
def of_size(count: int) -> QuorumSystem:
    """All sets of a given size."""
    return cache(lambda size: tuple(map(frozenset, itertools.combinations(range(size), count))))


def quorum_sizes(
    spec: ir.ProtocolIR, members: Mapping[type, int], given: Mapping[type, int]
) -> dict[type, int]:
    """The size of each kind's quorums. `given` has some, and the least size of each sort's own.

    The other kinds begin with all members, and shrink in turn for as long as they still intersect.
    """
    sizes, free = dict(given), []
    for kind in spec.quorum_kinds:
        most = members[kind.sort.cls]
        if kind.cls not in given:
            free.append(kind.cls)
        if not 1 <= sizes.setdefault(kind.cls, most) <= most:
            problem = f"a quorum of {kind.name} cannot have {given[kind.cls]} of {most} members"
            raise ScopeError(f"{problem}; give it a size from 1 to {most}")
    while free:
        cls = free.pop(0)
        smaller = sizes | {cls: sizes[cls] - 1}
        own = (group for group in spec.meetings if any(each.kind is cls for each in group))
        if smaller[cls] and all(always_meet(group, members, smaller) for group in own):
            sizes = smaller
            free.append(cls)
    return sizes


def always_meet(
    group: Sequence[ir.QuorumDomain], members: Mapping[type, int], sizes: Mapping[type, int]
) -> bool:
    """Whether sets of these sizes must share a member: together they cannot leave out everyone."""
    everyone = members[group[0].sort.cls]
    return sum(everyone - sizes[each.cls] for each in group) < everyone
