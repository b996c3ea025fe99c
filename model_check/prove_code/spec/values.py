"""Symbolic forms of a spec's values: logs of any length, and sets of which a part is known.

A log (`Entries`) is two ends and a function from an index to its entry.

The spec's sets of messages have no bound, and a node knows few of their members. So `Members` lists
the known ones, and says whether there may be others. `has` then means "is known to be a member",
and a false answer shows nothing. An operation that needs all members, such as `len`, is refused for
such a set. `Group` and `Quorum` are sets of nodes whose size is known, too.

`Universe` says which values of the code represent each sort of the spec, and makes arbitrary ones.
"""

import dataclasses
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ionian.language import types
from ionian.language.values.records import record_of
from ionian.model_check.prove_code.values.choices import (
    Case,
    Choice,
    cases_of,
    choice,
    one_of,
    same,
)
from ionian.model_check.prove_code.values.clusters import (
    Cluster,
    Subset,
    any_member,
    size_of_cluster,
)
from ionian.model_check.prove_code.values.run import Fact, now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import (
    KINDS,
    Int,
    all_of,
    any_of,
    declared,
    flag,
    greatest,
    implies,
    is_formula,
    ite,
    make,
    not_,
    number,
)


@dataclass(frozen=True, slots=True, eq=False)
class Entries[T]:
    """A sequence or a window: the entries after position `after`, up to `last`."""

    after: int
    last: int
    at: Callable[[int], T]

    def then(self, start: int, last: int, other: Entries[T]) -> Entries[T]:
        """These entries before `start`, and then those of another sequence up to `last`."""
        mine = self.at
        theirs = other.at
        if type(start) is int and start <= 1:
            return Entries(self.after, last, theirs)

        def at(i: int) -> T:
            is_mine = i < start
            if not is_formula(is_mine):
                return mine(i) if is_mine else theirs(i)
            return either(is_mine, mine(i), theirs(i))

        return Entries(self.after, last, at)

    def extend(self, window: Entries[T]) -> Entries[T]:
        """With those entries of a window that lie beyond the end."""
        return self.then(self.last + 1, greatest(self.last, window.last), window)


def agree[T](a: Entries[T], b: Entries[T], low: int, high: int, when: bool = True) -> bool | Fact:
    """That two sequences have the same entries from low to high, if a condition holds."""
    if when is False or a.at is b.at or (high < low) is True:
        return True
    return now.run.for_all(low, high, lambda i: implies(when, same(a.at(i), b.at(i))))


@dataclass(eq=False)
class Members[T]:
    """A set. Each known value is in it if its condition holds."""

    known: list[Case[T]]
    rest: list[Callable[[bool, T], None]] | None = None
    """None if it has no other members.

    Otherwise functions that assume what is known of any other.
    """

    @classmethod
    def open(cls, *known: Case[T]) -> Members[T]:
        """A set with these members, and any others."""
        return cls(list(known), [])

    def has(self, value: T) -> bool:
        """Whether a value is known to be in it."""
        return any_of(*[all_of(when, _is_same(value, member)) for when, member in self.known])

    def whole(self) -> list[Case[T]]:
        """All members. Raises Undecided if there may be unknown ones."""
        if self.rest is not None or type(self) is not Members:
            raise Undecided("the spec needs all members of a set that has no bound")
        return self.known

    def only(self, other: Members[T], inside: bool = True) -> Members[T]:
        """The members inside another set, or those outside it."""
        other.whole()
        cases = [(when, x, other.has(x)) for when, x in self.whole()]
        return Members([(all_of(c, has if inside else not_(has)), x) for c, x, has in cases])

    def count(self) -> int:
        """The number of members. A value may be listed twice."""
        cases = enumerate(self.whole())
        return sum(all_of(c, not_(Members(self.known[:i]).has(x))) for i, (c, x) in cases)

    def equals(self, other: Members[T]) -> bool:
        """Whether both have the same members."""
        extra = self.only(other, inside=False).known + other.only(self, inside=False).known
        return not_(any_of(*[when for when, _ in extra]))


class Group(Members[int]):
    """Some nodes of a cluster of any size, such as its voters. The unseen ones are counted."""

    def __init__(self, ids: Sequence[int], nodes: Subset) -> None:
        super().__init__(list(zip(nodes.flags, ids, strict=True)), [])
        self.ids = ids
        self.nodes = nodes

    def nodes_of(self, other: Members[int]) -> Subset:
        """For an operation with another set, which must be a group or empty."""
        if isinstance(other, Group):
            return other.nodes
        if other.whole():
            raise Undecided("the spec combines a group of any size with another kind of set")
        return Subset((False,) * len(self.ids))

    def count(self) -> int:
        """The number of members."""
        return self.nodes.size()

    def equals(self, other: Members[int]) -> bool:
        """Whether both have the same members."""
        return self.nodes.equals(self.nodes_of(other))

    def combined(self, operator: str, other: Members[int], name: str) -> Group:
        """`|`, `&` or `-`. Nothing is known of the unseen nodes of the result."""
        theirs = self.nodes_of(other).flags
        theirs = tuple(map(not_, theirs)) if operator == "-" else theirs
        flags = tuple(map(any_of if operator == "|" else all_of, self.nodes.flags, theirs))
        return Group(self.ids, Subset(flags, number(name), now.run.new(name, int)))


def equal(a: Any, b: Any) -> bool:
    """`same`, extended to sets and to values that hold sets."""
    if a is b:
        return True
    if Choice in (type(a), type(b)):
        return any_of(*[all_of(c, d, equal(x, y)) for c, x in cases_of(a) for d, y in cases_of(b)])
    if isinstance(a, Members) and isinstance(b, Members):
        return b.equals(a) if isinstance(b, Group) else a.equals(b)
    if isinstance(a, tuple) and isinstance(b, tuple):
        return len(a) == len(b) and all_of(*map(equal, a, b))
    if type(a) is type(b) and dataclasses.is_dataclass(type(a)):
        return all_of(*[equal(getattr(a, f), getattr(b, f)) for f in a.__dataclass_fields__])
    return same(a, b)


def _is_same(a: object, b: object) -> bool:
    """Like `equal`, but plainly False if the path knows that the two differ.

    The ids of nodes are known to differ. To use that here keeps the formulas small.
    """
    found = equal(a, b)
    return False if is_formula(found) and now.path.knows(not_(found)) else found


@dataclass(eq=False, kw_only=True)
class Quorum(Members[int]):
    """Some nodes that the code holds, as the argument of a step. The known ones are watched."""

    size: int
    hides: Callable[[int], bool]
    """Whether a node is one of its unseen members."""

    @classmethod
    def of(cls, ids: Sequence[int], known: list[Case[int]], size: int) -> Quorum:
        """Nothing but their number is known of its unseen members. A path has one such set."""

        def hides(node: int) -> bool:
            if not isinstance(ids, Cluster):
                return False
            return all_of(ids.hides(node), make(Int, declared("is in the quorum"), node) != 0)

        return cls(known, size=size, hides=hides)

    def has(self, value: int) -> bool:
        """Whether a node is in it."""
        return any_of(super().has(value), self.hides(value))


def either[T](condition: bool, a: T, b: T) -> T:
    """`a if condition else b`, without a fork."""
    if a is b:
        return a
    if not is_formula(condition):
        return a if condition else b
    found = _merged(condition, a, b)
    if found is not None:
        return found  # type: ignore[no-any-return]  # of the class of both
    cases: dict[int, Case[T]] = {}
    for side, value in ((condition, a), (not_(condition), b)):
        for when, option in cases_of(value):
            before = cases[id(option)][0] if id(option) in cases else False
            cases[id(option)] = any_of(before, all_of(side, when)), option
    return choice(list(cases.values()))


def _merged(condition: bool, a: Any, b: Any) -> Any:
    """`a if condition else b` as one value of their class. None if it needs a `Choice`."""
    if type(a) in KINDS and type(b) in KINDS:
        return ite(condition, a, b)
    if type(a) is Group or type(b) is Group:
        group = a if type(a) is Group else b
        return Group(group.ids, group.nodes_of(b).unless(condition, group.nodes_of(a)))
    if isinstance(a, Members) and isinstance(b, Members) and Quorum in (type(a), type(b)):
        raise Undecided("a choice between a quorum and another set in a spec is not modelled")
    if type(a) is not type(b):
        return None
    if type(a) is Entries:
        ends = ite(condition, a.after, b.after), ite(condition, a.last, b.last)
        return Entries(*ends, lambda i: either(condition, a.at(i), b.at(i)))
    if type(a) is Members:
        known = [(all_of(condition, when), member) for when, member in a.known]
        known += [(all_of(not_(condition), when), member) for when, member in b.known]
        return Members(known, a.rest if a.rest is b.rest else [])
    if dataclasses.is_dataclass(type(a)):
        parts = [either(condition, getattr(a, f), getattr(b, f)) for f in a.__dataclass_fields__]
        return record_of(type(a), parts)
    return None


@dataclass(frozen=True)
class Universe:
    """What the sorts of a spec are in the code. An ordered sort is the natural numbers."""

    finite: Mapping[str, Sequence[int]]
    """Sorts with a few elements, such as the nodes. Their plain quorums are majorities."""
    strings: tuple[str, ...]
    """Sorts of byte strings."""
    ids: Sequence[int]
    """The elements of the only finite sort again, with the own node first."""
    sizes: Mapping[type | None, int] = dataclasses.field(default_factory=dict)
    """The size of the quorums of each kind that is no majority."""
    stable: Mapping[str, Members[tuple[object, ...]]] = dataclasses.field(default_factory=dict)
    """Helpers that never become false, each with the arguments for which a lemma has said so."""

    def quorum_size(self, kind: type | None) -> int:
        """The size of the smallest quorums of a kind."""
        return self.sizes[kind] if kind in self.sizes else size_of_cluster(self.ids) // 2 + 1

    @property
    def own(self) -> int:
        """The element for which lemmas are assumed."""
        return self.ids[0]

    def places(self, keys: tuple[int, ...]) -> tuple[int, ...]:
        """Plain keys for an entry of a map: the positions in `ids`."""
        return tuple(map(self._place, keys))

    def _place(self, key: int) -> int:
        for position, known in enumerate(self.ids):
            if key is known:
                return position
        for position, known in enumerate(self.ids):
            if key == known:  # this forks
                return position
        raise Undecided("the spec has no entry for a node that is unseen or not a member")

    def elements(self, sort: types.Type) -> Sequence[int]:
        """All elements of a finite sort, or the watched ones."""
        if not isinstance(sort, types.SortType) or sort.name not in self.finite:
            raise Undecided(f"the spec iterates over all of {sort}, which has no bound")
        return self.ids

    def with_unseen(self, known: list[Case[int]]) -> Members[int]:
        """A set of these nodes. In a cluster of any size, it may have unseen ones."""
        return Members(known, [] if isinstance(self.ids, Cluster) else None)

    def any(self, type_: types.Type, name: str) -> Any:
        """An arbitrary value of a type."""
        match type_:
            case types.BoolType():
                return flag(name)
            case types.SortType() if type_.name in self.strings:
                return now.run.new(name, bytes)
            case types.SortType(ordered=True):
                return number(name)
            case types.SortType():
                self.elements(type_)  # it must be finite
                return any_member(self.finite[type_.name], name)
            case types.EnumType(cls=cls):
                return one_of(name, *cls)
            case types.OptionType(of=of):
                return one_of(f"has {name}", None, self.any(of, name))
            case types.RecordType(fields=fields, cls=cls):
                return record_of(cls, [self.any(part, f"{name}.{f}") for f, part in fields])
            case types.SeqType(of=of):
                return Entries(0, number(f"{name}.last"), self.column(of, name))
            case types.WindowType(of=of):
                after = number(f"{name}.after")
                return Entries(after, number(f"{name}.last", after), self.column(of, name))
            case types.SetType(of=types.SortType() as of) if of.name in self.finite:
                places = enumerate(self.finite[of.name], 1)
                return self.with_unseen([(flag(f"{i} in {name}"), n) for i, n in places])
            case types.SetType():
                return Members.open()
        raise Undecided(f"an arbitrary {type_} is not modelled")

    def column(self, type_: types.Type, name: str) -> Callable[[int], Any]:
        """An arbitrary function from positions to entries."""
        if isinstance(type_, types.RecordType):
            parts = [self.column(part, f"{name}.{f}") for f, part in type_.fields]
            return lambda i: record_of(type_.cls, [part(i) for part in parts])
        if not isinstance(type_, types.SortType):
            raise Undecided(f"a sequence of {type_} is not modelled")
        if type_.name in self.strings:
            return now.run.function(name, bytes)
        return now.run.function(name, int)
