"""The functions that a spec calls: guards, rules, quorums and rings."""

import functools
from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from types import CellType, FunctionType, GeneratorType
from typing import Any, cast, get_args, overload

from ionian.language.errors import ForbiddenByRule, NotEnabled
from ionian.language.values.aliases import Quorum, Set
from ionian.language.values.containers import sort_key
from ionian.language.values.context import active
from ionian.language.values.sorts import Ordered, Sort, elements


def next_in_ring[R: Ordered](element: R) -> R:
    """The next element of an ordered sort. After the last one comes the first."""
    return type(element)((int(element) + 1) % len(type(element)))


def previous_in_ring[R: Ordered](element: R) -> R:
    """The previous element of an ordered sort. Before the first one comes the last."""
    return type(element)((int(element) - 1) % len(type(element)))


def require(condition: object, *, rule: str = "") -> None:
    """A guard: the action is enabled only if it holds. A named rule's guard can be removed."""
    if not condition and (not rule or in_force(rule)):
        raise ForbiddenByRule if rule else NotEnabled


def in_force(rule: str) -> bool:
    """Whether the named safety rule holds in this run (`--without RULE` removes it)."""
    return rule_id(rule) not in active().without


@functools.cache
def rule_id(name: str) -> str:
    """A rule's name as the command line writes it.

    The words are in lower case and joined by hyphens. Other characters are dropped.
    """
    return "-".join("".join(c for c in name.lower() if c.isalnum() or c in " -").split())


def first[T](candidates: Iterator[T]) -> T | None:
    """The least of the given elements, None where there is none."""
    return next(_ascending(candidates), None)


def _ascending[T](candidates: Iterator[T]) -> Iterator[T]:
    """A generator expression over a set, started again over the sorted members.

    Python visits a set in the order of its hash table. `min` would not do: the condition
    may have no value for the members after the first match.
    """
    if not isinstance(candidates, GeneratorType) or candidates.gi_frame is None:
        return candidates
    code, frame = candidates.gi_code, candidates.gi_frame
    names = frame.f_locals
    members = names.get(".0")  # CPython's name for the iterator after `in`
    if members is None or type(members) is _LIST_ITERATOR:
        return candidates
    closure = tuple(CellType(names[name]) for name in code.co_freevars)
    start = FunctionType(code, frame.f_globals, closure=closure)
    return cast("Iterator[T]", start(iter(sorted(members, key=sort_key))))


_LIST_ITERATOR = type(iter([0]))


def members_of_kind(kind: object) -> type[Sort] | None:
    """The sort Node for `class Electing(Quorum[Node])`. None for anything else."""
    if isinstance(kind, type) and issubclass(kind, frozenset):
        match [get_args(base) for base in getattr(kind, "__orig_bases__", ())]:
            case [(type() as sort,)] if issubclass(sort, Sort):
                return sort
    return None


def _voters(named: type) -> list[Any]:
    """The elements of a sort, or of the sort of a kind of quorum."""
    sort = members_of_kind(named) or named
    return elements(sort, active().sizes[sort])


@overload
def quorums[S](sort: type[frozenset[S]]) -> list[Quorum[S]]: ...


@overload
def quorums[S](sort: type[S]) -> list[Quorum[S]]: ...


def quorums(sort: type) -> list[Any]:
    """The minimal quorums of a sort, or of a kind of quorum."""
    context, members = active(), _voters(sort)
    return [context.set_class(members[i] for i in q) for q in context.quorums[sort](len(members))]


def subsets[S](sort: type[S]) -> list[Set[S]]:
    """All subsets of a sort, in the order of their bit masks."""
    members = elements(sort, active().sizes[sort])
    return [
        active().set_class(m for i, m in enumerate(members) if mask >> i & 1)
        for mask in range(1 << len(members))
    ]


def is_quorum[S](members: AbstractSet[S], sort: type[S | frozenset[S]]) -> bool:
    """Whether a set contains a quorum of the sort, or of a kind of quorum."""
    context, everyone = active(), _voters(sort)
    numbers = {number for number, element in enumerate(everyone) if element in members}
    return any(map(numbers.issuperset, context.quorums[sort](len(everyone))))


def is_majority[S](members: AbstractSet[S], of: AbstractSet[S]) -> bool:
    """Whether more than half of `of` are members.

    `of` may be part of the state, such as a configuration. The empty set has no majority.
    """
    return 2 * len(members & of) > len(of)
