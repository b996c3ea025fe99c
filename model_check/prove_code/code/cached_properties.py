"""Lowers a `cached_property` of a frozen dataclass to a property, for the duration of a proof.

A cache is state that no shape describes. But no code can tell a cached value from one that is
computed again, as long as all of these hold. A path that would break one is refused.

- The function reads only values that never change. It gets the object without its other fields.
- No frozen object changes once a cache may have read it. So in a program that has such a property,
  only a constructor may set a frozen object's field.
- The function has no effect, and nothing can change its result.
- Nobody asks for the result's identity. `comparisons.py` refuses `is` between equal records.

On plain values, as in a replay, the real `cached_property` runs.
"""

import enum
import numbers
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from functools import cached_property
from types import NoneType
from typing import Any

from ionian.model_check.prove_code.code.allowed_classes import is_frozen
from ionian.model_check.prove_code.code.attributes import Trusted
from ionian.model_check.prove_code.values.choices import Choice, cases_of
from ionian.model_check.prove_code.values.lists import Items, List
from ionian.model_check.prove_code.values.per_node_containers import PerNodeContainer
from ionian.model_check.prove_code.values.records import field_names
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import Table
from ionian.model_check.prove_code.values.terms import Opaque, Symbolic
from ionian.model_check.prove_code.values.writes import cached_names, fields_of

type Callee = Callable[[Any], Any]
_SCALARS = (bool, int, float, numbers.Real, str, bytes, range, NoneType)
_INSTEAD = "write `@property`, or compute the value in the constructor"
_lowered: list[property] = []
"""The properties that are in place now."""
_unfinished: list[object] = []
"""The objects whose constructors are running, and that no cache has read."""


@contextmanager
def as_properties(classes: Iterable[type], callee: Callee) -> Iterator[None]:
    """Temporarily replace each `cached_property` of some classes. `callee` runs its function."""
    found = [
        (cls, name, member)
        for cls in classes
        for name, member in vars(cls).items()
        if type(member) is cached_property
    ]
    before = len(_lowered)
    try:
        for cls, name, member in found:
            _lowered.append(property(_Getter(member, callee)))
            setattr(cls, name, _lowered[-1])
        yield
    finally:
        del _lowered[before:]
        for cls, name, member in found:
            setattr(cls, name, member)


def getter_of(member: object) -> object:
    """The function of a `property` or a `cached_property`, also during a proof. Else None."""
    if isinstance(member, property) and isinstance(member.fget, _Getter):
        member = member.fget.original
    if isinstance(member, cached_property):
        return member.func
    return member.fget if isinstance(member, property) else None


@contextmanager
def constructing(thing: object) -> Iterator[None]:
    """Encloses the constructor of an object."""
    _unfinished.append(thing)
    try:
        yield
    finally:
        _finish([thing])


def _finish(things: list[object]) -> None:
    _unfinished[:] = [each for each in _unfinished if not any(each is x for x in things)]


def before_forced_change(thing: object, name: str) -> None:
    """The code is about to set a field although its object may be frozen."""
    cls: type = type(thing)
    if not _lowered or not is_frozen(cls):
        return
    if name in cached_names(cls) or not any(thing is each for each in _unfinished):
        reason = f"{cls.__name__}.{name} changes, so a `cached_property` may be outdated"
        raise Undecided(reason, _INSTEAD)


class _Getter(Trusted):
    """As a property's function, it also runs for an object that holds a cached value."""

    def __init__(self, original: cached_property[object], callee: Callee) -> None:
        self.original = original
        self._callee = callee

    def __call__(self, thing: Any) -> object:
        original = self.original
        if not now.is_symbolic:
            return original.__get__(thing)
        name = f"the `cached_property` {original.func.__qualname__}"

        def refuse_change(_thing: object, _name: str) -> None:
            raise Undecided(f"{name} has an effect", _INSTEAD)

        given = thing if isinstance(thing, Symbolic) else _without_changing_fields(thing)
        try:
            with now.path.writes.fenced(refuse_change):
                result = self._callee(original.func)(given)
        except Undecided as error:
            if given is thing:
                raise
            reason = f"{name} may read only the fields whose values cannot change: {error.reason}"
            raise Undecided(reason, _INSTEAD) from error
        records: list[object] = []
        if not _never_changes(result, records):
            advice = "return a tuple, a frozenset or another value that cannot change"
            raise Undecided(f"{name} returns a value that can change", advice)
        _finish(records)
        for record in records:
            now.path.writes.forget(record)  # a new object would differ from all others for `is`
        return result


def _without_changing_fields(thing: Any) -> object:
    """A frozen object, or a copy in which each field that can change refuses all uses."""
    records = [thing]
    fields = fields_of(thing)
    changing = [name for name, value in fields.items() if not _never_changes(value, records)]
    _finish(records)
    if not changing:
        return thing
    copy = object.__new__(type(thing))
    for name, value in fields.items():
        object.__setattr__(copy, name, Opaque() if name in changing else value)
    return copy


def _never_changes(value: Any, records: list[object]) -> bool:
    """Whether a value and all its parts are immutable. It adds the frozen objects to `records`."""
    kind: Any = getattr(type(value), "stands_for", type(value))
    parts: Iterable[object]
    if type(value) is Choice:
        parts = [option for _, option in cases_of(value)]
    elif kind in _SCALARS or isinstance(value, enum.Enum):
        return True
    elif is_frozen(kind) and isinstance(value, Symbolic):
        return True  # a summary, whose fields are formulas
    elif is_frozen(kind) and field_names(kind) is not None:
        records.append(value)
        parts = fields_of(value).values()
    elif kind is frozenset or issubclass(kind, tuple):
        parts = _items_in(value)
    else:
        return False
    return all(_never_changes(part, records) for part in parts)


def _items_in(values: Any) -> Iterable[object]:
    if isinstance(values, PerNodeContainer):
        return [item for _, item in values.rows.cases()]
    if isinstance(values, Table):
        return [item for _, item in values.cases()]
    if isinstance(values, List) and isinstance(values.content, Items):
        return [values.content.any_item()]
    return list(values)
