"""The objects within a value: which collection is at which keys, under which conditions."""

from collections.abc import Hashable, Iterable, Iterator
from typing import NamedTuple

from ionian.language import ir
from ionian.language.parsing.sharing.facts import (
    NO_FACTS,
    Fact,
    Facts,
    Symbol,
    Symbols,
    are_consistent,
    equal,
)
from ionian.language.parsing.sharing.notes import COLLECTION, Changed, Named
from ionian.language.types import MapType, RecordType, SeqType, Type, WindowType, content_of

type Path = tuple[Symbol, ...]
"""The keys, positions and fields that lead from a value to a part of it."""

_MAX_FACTS = 24
_MAX_CASES = 8
"""Each `if` may double the cases in which a value has an object. More than these are merged."""


class Object(NamedTuple):
    """One of Python's collections. Two are the same if their origins and their keys are equal."""

    origin: Hashable
    keys: Path = ()


class Binding(NamedTuple):
    """The assignment or call through which a holder got an object."""

    time: int = 0
    place: ir.Place = ir.NOWHERE
    is_nested: bool = False
    """Whether the object was inside the value, where a shallow copy would still share it."""


class Missed(NamedTuple):
    """A change in place that a holder's value does not show, and the holder that has made it."""

    change: Changed
    through: Binding
    is_tolerated: bool
    key: Symbol | None = None
    """The only key of a map, or member of a set, that has changed. None if any may have."""


class Holding(NamedTuple):
    """A value has an object at a path, if some facts hold.

    With `missed`, the object was changed through another holder, so the value is out of date.
    """

    path: Path
    object: Object
    facts: Facts = NO_FACTS
    binding: Binding = Binding()
    missed: Missed | None = None
    read_as: Named | None = None


type Holdings = frozenset[Holding]
NOTHING: Holdings = frozenset()


def of_type(symbols: Symbols, type_: Type, origin: Hashable, path: Path = ()) -> Iterator[Holding]:
    """The objects of a value that shares none. The members of a set cannot change."""
    type_ = content_of(type_)
    if isinstance(type_, COLLECTION):
        yield Holding(path, Object((origin, len(path)), path))
    match type_:
        case MapType():
            keys = (symbols.each() for _ in type_.keys)
            yield from of_type(symbols, type_.value, origin, (*path, *keys))
        case SeqType() | WindowType():
            yield from of_type(symbols, type_.of, origin, (*path, symbols.each()))
        case RecordType():
            for name, field in type_.fields:
                yield from of_type(symbols, field, origin, (*path, symbols.constant(name)))


def outermost(value: Holdings) -> Holdings:
    """The collection that a value is itself."""
    return frozenset(holding for holding in value if not holding.path)


def inner(value: Holdings) -> Holdings:
    """The collections within a value."""
    return frozenset(holding for holding in value if holding.path)


def below(path: Path, value: Holdings) -> Holdings:
    """A value as a part of another."""
    return frozenset(holding._replace(path=(*path, *holding.path)) for holding in value)


def only_if(facts: Facts, value: Iterable[Holding]) -> Holdings:
    """A value in the cases in which some facts hold."""
    restricted = (holding._replace(facts=holding.facts | facts) for holding in value)
    return frozenset(holding for holding in restricted if are_consistent(holding.facts))


def in_branch(facts: Facts, value: Holdings) -> Holdings:
    """A value after one branch of an `if`. A long chain of `elif` adds no further facts."""
    settled = frozenset(holding for holding in value if len(holding.facts) > _MAX_FACTS)
    return settled | only_if(facts, value - settled)


def substituted(symbols: Symbols, holding: Holding, old: Symbol, new: Symbol) -> Holding:
    """A holding with one unknown replaced."""

    def changed(symbol: Symbol) -> Symbol:
        return symbols.substituted(symbol, old, new)

    if holding.missed and holding.missed.key:
        holding = holding._replace(missed=holding.missed._replace(key=changed(holding.missed.key)))
    return holding._replace(
        path=tuple(map(changed, holding.path)),
        object=holding.object._replace(keys=tuple(map(changed, holding.object.keys))),
        facts=frozenset(Fact(changed(a), changed(b), same) for a, b, same in holding.facts),
    )


def at_key(symbols: Symbols, value: Holdings, depth: int, key: Symbol) -> Holdings:
    """The holdings whose paths have a key at some depth."""
    found = []
    for holding in (holding for holding in value if len(holding.path) > depth):
        step = holding.path[depth]
        if step.is_each:
            found.append(substituted(symbols, holding, step, key))
        else:
            path = (*holding.path[:depth], key, *holding.path[depth + 1 :])
            found.append(holding._replace(path=path, facts=holding.facts | equal([step], [key])))
    return only_if(NO_FACTS, found)


def part_at(symbols: Symbols, value: Holdings, path: Path) -> Holdings:
    """A part of a value."""
    for depth, key in enumerate(path):
        value = at_key(symbols, value, depth, key)
    return frozenset(holding._replace(path=holding.path[len(path) :]) for holding in value)


def elsewhere(holding: Holding, path: Path) -> Holdings:
    """The cases in which a holding is not at a path, or below it."""
    if len(holding.path) < len(path):
        return frozenset([holding])
    differences = (Fact(a, b, False) for a, b in zip(holding.path, path, strict=False))
    return NOTHING.union(*(only_if(frozenset([fact]), [holding]) for fact in differences))


def without(value: Holdings, path: Path) -> Holdings:
    """A value without one of its parts."""
    return NOTHING.union(*(elsewhere(holding, path) for holding in value))


def merged(value: Holdings) -> Holdings:
    """A value with a bounded number of cases. Forgetting a fact can only add conflicts."""
    if len(value) <= _MAX_CASES:
        return value
    cases: dict[Holding, list[Facts]] = {}
    for holding in value:
        cases.setdefault(holding._replace(facts=NO_FACTS), []).append(holding.facts)
    return frozenset(
        holding._replace(facts=facts)
        for holding, found in cases.items()
        for facts in (found if len(found) <= _MAX_CASES else [frozenset.intersection(*found)])
    )
