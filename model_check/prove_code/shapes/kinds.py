"""Shapes: which values a field may hold.

A shape makes an arbitrary value before a call, and checks the field after it. So the states from
which a proof starts include all states that its calls end in.

For example, `Optional(NUMBER).any("voted_for")` is None or any integer, and `fits` gives the
formula that a value is one of those. PROVED trusts that the two agree for each class here: `any`
must be able to give each value that `has` accepts. Otherwise a call could end in a state from which
no call was proved.
"""

import dataclasses
import inspect
import math
import operator
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from typing import Any

from ionian.model_check.prove_code.code.assignments import place_of_field
from ionian.model_check.prove_code.values import dicts, lists, outboxes, tables
from ionian.model_check.prove_code.values.choices import (
    Case,
    cases_of,
    distinct,
    one_of,
    same,
    type_of,
)
from ionian.model_check.prove_code.values.clusters import (
    Cluster,
    any_member,
    at_most,
    is_member,
    is_unseen,
)
from ionian.model_check.prove_code.values.lists import Items
from ionian.model_check.prove_code.values.per_node_containers import PerNodeSet
from ionian.model_check.prove_code.values.per_node_dicts import PerNodeDict
from ionian.model_check.prove_code.values.ratios import Ratio, share
from ionian.model_check.prove_code.values.reals import INEXACT, Real, is_marked_inexact
from ionian.model_check.prove_code.values.records import field_names, undeclared_in, with_parts
from ionian.model_check.prove_code.values.rows import Rows
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Unanswered, Undecided
from ionian.model_check.prove_code.values.terms import (
    INDEX,
    Bool,
    Opaque,
    all_of,
    any_of,
    flag,
    implies,
    make,
    number,
)
from ionian.model_check.prove_code.values.writes import slots_of
from ionian.model_check.shared.words.wording import listed


class Shape(ABC):
    """A set of values."""

    @abstractmethod
    def any(self, name: str) -> Any:
        """An arbitrary value of this shape. The name labels the input in a counterexample."""

    @abstractmethod
    def has(self, value: Any) -> bool:
        """Whether a value has this shape. The value must not be a `Choice` of several objects."""

    def fits(self, value: object) -> bool:
        """Whether any value has this shape. For a `Choice`, the case that holds must have it."""
        if type(value) is Opaque:
            return False
        return all_of(*[implies(when, self.has(case)) for when, case in cases_of(value)])

    def trimmed(self, value: object, name: str) -> Any:
        """A value that fits, without the cases of other classes, which then never hold.

        A clause reads all cases, even in an entry that a dict lacks, and expects their classes.
        """
        cases = cases_of(value)
        fitting = {id(v): self._trimmed(v, name) for _, v in cases if self.has(v) is not False}
        if all(id(v) in fitting and fitting[id(v)] is v for _, v in cases):
            return value
        stand_in = next(iter(fitting.values())) if fitting else self.any(name)
        return distinct([(when, fitting.get(id(v), stand_in)) for when, v in cases])

    def _trimmed(self, value: Any, name: str) -> object:
        return value

    def column(self, name: str) -> Any:
        """An arbitrary function from positions to such values, for a list of any length."""
        raise Undecided(f"a list of {type(self).__name__} is not modelled")


class Scalar(Shape):
    """Any value of a class."""

    def __init__(self, kind: type) -> None:
        self._kind: Any = kind

    def any(self, name: str) -> Any:
        return now.run.new(name, self._kind)

    def has(self, value: Any) -> bool:
        return type_of(value) is self._kind

    def column(self, name: str) -> Any:
        space = name.partition("[")[0]
        if self._kind is bool:
            numbers = now.run.function(name, int, space)
            return lambda position: numbers(position) != 0
        return now.run.function(name, self._kind, space)


NUMBER = Scalar(int)
FLAG = Scalar(bool)
BYTES = Scalar(bytes)


class _AnyTime(Scalar):
    def has(self, value: Any) -> bool:
        if type(value) is Real:
            return not is_marked_inexact(value.z)
        return type(value) in (int, float) and math.isfinite(value)


TIME = _AnyTime(float)
"""Any reading of a clock."""


class _AnyFloat(_AnyTime):
    def has(self, value: Any) -> bool:
        return type(value) is Real or super().has(value)

    def any(self, name: str) -> Any:
        return super().any(name + INEXACT)

    def column(self, name: str) -> Any:
        return now.run.function(name + INEXACT, float, name.partition("[")[0])


FLOAT = _AnyFloat(float)
"""Any float that no table calls a time. Each result that the code computes from it is arbitrary."""


class FloatOption(_AnyFloat):
    """A float option. A replay prefers the default, because the code may refuse most others."""

    def __init__(self, default: float) -> None:
        super().__init__(float)
        self._default = default

    def any(self, name: str) -> Any:
        found = now.run.new(name + INEXACT, float, self._default)
        if math.isfinite(self._default):
            now.run.wish(lambda _: [make(Bool, operator.eq, found, self._default)])
        return found


class Deadline(Shape):
    """Any time, or the value that means "long ago", such as None or `-inf`."""

    def __init__(self, long_ago: object, time: Shape = TIME) -> None:
        self._time = time
        self._long_ago = long_ago

    def any(self, name: str) -> Any:
        return one_of(f"has {name}", self._long_ago, self._time.any(name))

    def has(self, value: Any) -> bool:
        is_long_ago = type(value) is type(self._long_ago) and value == self._long_ago
        return self._time.has(value) or is_long_ago


class _AnyShare(Shape):
    def any(self, name: str) -> float:
        return share(name)

    def has(self, value: Any) -> bool:
        return type(value) is Ratio or (type(value) in (int, float) and 0 <= value < 1)


SHARE = _AnyShare()
"""Any number from 0 to below 1."""


class AtLeast(Shape):
    """Any integer from a number on, and perhaps up to another."""

    def __init__(self, low: int, at_most: int | None = None) -> None:
        self._low = low
        self._high = at_most

    def any(self, name: str) -> int:
        return number(name, self._low, self._high)

    def has(self, value: Any) -> bool:
        if type_of(value) is not int:
            return False
        return all_of(value >= self._low, self._high is None or value <= self._high)


class OneOf(Shape):
    """One of a few values, such as the members of an enumeration."""

    def __init__(self, *values: object) -> None:
        self._values = values

    def any(self, name: str) -> Any:
        return one_of(name, *self._values)

    def has(self, value: Any) -> bool:
        kind = type_of(value)
        return any_of(*[same(value, option) for option in self._values if type_of(option) is kind])


class Among(Shape):
    """The id of any member of a cluster."""

    def __init__(self, ids: Sequence[int]) -> None:
        self._ids = ids

    def any(self, name: str) -> int:
        return any_member(self._ids, name)

    def has(self, value: Any) -> bool:
        return type_of(value) is int and is_member(self._ids, value)


class OrUnseen(OneOf):
    """One of a few values, or the id of an unseen node if the cluster has any size."""

    def __init__(self, ids: Sequence[int], *values: object) -> None:
        super().__init__(*values)
        self._ids = ids

    def any(self, name: str) -> Any:
        if not isinstance(self._ids, Cluster):
            return super().any(name)
        other = now.run.new(f"unseen {name}", int)
        found = one_of(name, *self._values, other)
        now.run.define(implies(cases_of(found)[-1][0], self._ids.hides(other)))
        return found

    def has(self, value: Any) -> bool:
        return any_of(super().has(value), type_of(value) is int and is_unseen(self._ids, value))


class Optional(Shape):
    """None, or a value of a shape."""

    def __init__(self, shape: Shape) -> None:
        self._shape = shape

    def any(self, name: str) -> Any:
        return one_of(f"has {name}", None, self._shape.any(name))

    def has(self, value: Any) -> bool:
        return value is None or self._shape.has(value)

    def _trimmed(self, value: Any, name: str) -> object:
        return None if value is None else self._shape.trimmed(value, name)


class TupleOf(Shape):
    """A tuple with a shape for each position."""

    def __init__(self, *shapes: Shape) -> None:
        self._shapes = shapes

    def any(self, name: str) -> tuple[Any, ...]:
        return tuple(shape.any(f"{name}[{i}]") for i, shape in enumerate(self._shapes))

    def has(self, value: Any) -> bool:
        if type(value) is not tuple or len(value) != len(self._shapes):
            return False
        return all_of(*[shape.fits(part) for shape, part in zip(self._shapes, value, strict=True)])

    def column(self, name: str) -> Any:
        columns = [shape.column(f"{name}[{i}]") for i, shape in enumerate(self._shapes)]
        return lambda position: tuple(column(position) for column in columns)


class Record(Shape):
    """An object that never changes, with a shape for each field."""

    def __init__(self, cls: type, **fields: Shape) -> None:
        self._cls = cls
        self._fields = fields

    def any(self, name: str, **given: object) -> Any:
        """An arbitrary record of this class, except for the given fields."""
        has_no_eq = inspect.getattr_static(self._cls, "__eq__") is object.__eq__
        if has_no_eq and not dataclasses.is_dataclass(self._cls):  # see `code/identity.py`
            reason = f"the node holds a {self._cls.__name__}, which `==` compares by identity"
            raise Unanswered(reason, "make it a named tuple, or a dataclass without `eq=False`")
        chosen = {f: s.any(f"{name}.{f}") for f, s in self._fields.items() if f not in given}
        return build(self._cls, **chosen, **given)

    def has(self, value: Any) -> bool:
        if type(value) is not self._cls or undeclared_in(value):
            return False
        return all_of(*[shape.fits(getattr(value, f)) for f, shape in self._fields.items()])

    def _trimmed(self, value: Any, name: str) -> object:
        parts = {f: shape.trimmed(getattr(value, f), name) for f, shape in self._fields.items()}
        if all(part is getattr(value, f) for f, part in parts.items()):
            return value
        made: object = build(self._cls, **parts)
        now.run.writes.allow(made, ())  # so that it counts as new
        return made

    def column(self, name: str) -> Any:
        columns = {f: shape.column(f"{name}[{f}]") for f, shape in self._fields.items()}
        order = [columns[f] for f in field_names(self._cls) or ()]
        return lambda position: with_parts(self._cls, [column(position) for column in order])


class ListOf(Shape):
    """A list or a deque of any length. Its items are numbers, flags, bytes, or records of these."""

    def __init__(self, item: Shape, kind: type = list, maxlen: int | None = None) -> None:
        self.item = item
        self._maxlen = maxlen
        self._kind = kind

    def any(self, name: str) -> Any:
        found = lists.list_of(
            Items(number(f"len({name})", 0, self._maxlen), self.item.column(name))
        )
        if self._kind is list:
            return found
        if now.is_symbolic:
            return lists.Deque(lists.content_of(found), self._maxlen)
        return deque(found, self._maxlen)

    def has(self, value: Any) -> bool:
        if type_of(value) is not self._kind or type(value) is outboxes.Outbox:
            return False
        if maxlen_of(value) != self._maxlen:
            return False
        content = lists.content_of(value)
        items = content if isinstance(content, list) else [content.read(INDEX)]
        return all(self.item.fits(item) is True for item in items) or lists.length(value) == 0


def maxlen_of(values: object) -> int | None:
    """The `maxlen` of a deque; None for any other value."""
    if isinstance(values, lists.Deque):
        return values.bound
    return values.maxlen if isinstance(values, deque) else None


class Outbox(Shape):
    """A list to which the code only adds."""

    def any(self, name: str) -> list[Any]:
        return outboxes.outbox(name)

    def has(self, value: Any) -> bool:
        return type_of(value) is list


def _rows(cluster: Cluster, cases: list[Case[Any]], name: str) -> Rows:
    """The content of a container with these watched items, and any number of unseen ones."""
    unseen = at_most(f"unseen nodes in {name}", cluster.unseen)
    are_members = [implies(c, there) for (c, _), there in zip(cases, cluster.present, strict=True)]
    now.run.define(all_of(*are_members))
    return Rows(cluster, tuple(cases), unseen)


def _is_key(keys: Sequence[Any], key: Any) -> bool:
    return Among(keys).fits(key) if isinstance(keys, Cluster) else lists.holds_item(keys, key)


class SetOf(Shape):
    """A set of some of a few distinct values."""

    def __init__(self, members: Sequence[object]) -> None:
        self._members = members

    def any(self, name: str) -> Any:
        members = enumerate(self._members, 1)
        cases = [(flag(f"{place} in {name}"), key) for place, key in members]
        if isinstance(self._members, Cluster):
            return PerNodeSet(_rows(self._members, cases, name))
        return tables.set_of(cases)

    def has(self, value: Any) -> bool:
        if type_of(value) is not set:
            return False
        found = tables.elements_of(value)
        return all_of(*[implies(c, _is_key(self._members, key)) for c, key in found])


class DictOf(Shape):
    """A dict with some of a few distinct keys."""

    def __init__(self, keys: Sequence[object], value: Shape) -> None:
        self._keys = keys
        self._value = value

    def any(self, name: str) -> Any:
        entries = [
            (key, (flag(f"{place} in {name}"), self._value.any(f"{name}[{place}]")))
            for place, key in enumerate(self._keys, 1)
        ]
        if isinstance(self._keys, Cluster):
            return PerNodeDict(_rows(self._keys, [case for _, case in entries], name))
        return dicts.dict_of(entries)

    def has(self, value: Any) -> bool:
        if type_of(value) is not dict:
            return False
        return dicts.each_entry(
            value, lambda k, v: all_of(_is_key(self._keys, k), self._value.fits(v))
        )

    def _trimmed(self, value: Any, name: str) -> object:
        trim = partial(self._value.trimmed, name=name)
        if type(value) is PerNodeDict:
            return PerNodeDict(value.rows.by_node(lambda _, v: trim(v)), value.of_unseen)
        return dicts.dict_of([(k, (c, trim(v))) for k, (c, v) in dicts.entries_of(value)])


class DictWith(Shape):
    """A dict that always has the same plain keys, with a shape for each value."""

    def __init__(self, values: Mapping[object, Shape]) -> None:
        self._values = values

    def any(self, name: str) -> dict[Any, Any]:
        shapes = self._values.items()
        return dicts.dict_of([(k, (True, shape.any(f"{name}[{k}]"))) for k, shape in shapes])

    def has(self, value: Any) -> bool:
        entries = dict(dicts.entries_of(value)) if type_of(value) is dict else {}
        if entries.keys() != self._values.keys():
            return False
        return all_of(*[all_of(c, self._values[k].fits(v)) for k, (c, v) in entries.items()])


class Guessed(Shape):
    """The shape of a field that no table lists, and so no clause reads."""

    def __init__(self, shape: Shape, field: str) -> None:
        self.shape = shape
        self._field = field

    def any(self, name: str) -> Any:
        if not now.is_symbolic:
            return self.shape.any(name)
        path = now.path
        fact_count = len(now.path.facts)
        value = self.shape.any(name)
        path.for_report.guessed[name] = self._field
        path.for_report.bounds.update(list(path.facts)[fact_count:])
        return value

    def has(self, value: Any) -> bool:
        return self.shape.has(value)

    def column(self, name: str) -> Any:
        if now.is_symbolic:
            now.path.for_report.guessed[name.rstrip("]")] = self._field
        return self.shape.column(name)


class Special(Shape):
    """A field that has no arbitrary value of its own."""

    def any(self, name: str) -> Any:
        raise Undecided(f"the proof gives {name} no value", now.run.advice)

    def has(self, value: Any) -> bool:
        return True


CONSTANT = Special()
"""The constructor sets the field, and nothing in it ever changes."""
GIVEN = Special()
"""The obligation sets the field, and the invariant says what it holds."""
BUILT = Special()
"""A view computes the field from others, and says which containers it shares with them."""
type Table = Mapping[str, Shape]
"""The shape of each field of a class."""


def build[T](cls: type[T], **fields: object) -> T:
    """An object with these fields. No code of its class runs."""
    kind: type = cls
    if dataclasses.is_dataclass(cls):
        names = [field.name for field in dataclasses.fields(cls)]
    else:
        names = list(getattr(cls, "_fields", None) or slots_of(kind))
    compare_names(cls, names, fields)
    if issubclass(cls, tuple):
        instance: T = tuple.__new__(cls, [fields[name] for name in names])
    else:
        instance = object.__new__(cls)
        for name, value in fields.items():
            object.__setattr__(instance, name, value)
    now.run.note_built(instance)
    return instance


def check_buildable(record: object) -> None:
    """Raise Undecided if the code has made a record that `build` cannot make."""
    for name in undeclared_in(record):
        reason = f"{type(record).__name__}.{name} is set, but not declared as a field"
        raise Undecided(
            reason, "compute it in a method or a property", place_of_field(type(record), name)
        )


def compare_names(cls: type, present: Iterable[str], known: Iterable[str]) -> None:
    """Raises UnknownField unless a class has exactly the known fields."""
    if set(present) == set(known):
        return
    new = sorted({*present} - {*known})
    gone = sorted({*known} - {*present})
    if not new:
        reason = f"{cls.__name__} has no field `{gone[0]}`, but the invariant needs it"
        raise UnknownField(cls, "", reason)
    reason = f"{cls.__name__} has the field `{new[0]}`, which the invariant does not know"
    if gone:
        lacked = listed(f"`{name}`" for name in gone)
        reason += f". It lacks {lacked}"
    raise UnknownField(cls, new[0], reason)


class Misfit(Undecided):
    """A field is not as its table says."""

    def __init__(self, cls: type, field: str, reason: str, advice: str = "") -> None:
        super().__init__(reason, advice or now.run.advice)
        self.cls = cls
        self.field = field


class ChangingField(Misfit):
    """A field has a value outside its inferred shape, but a second guess would include it."""

    label: str
    """What `inference.known_to_change` needs for that guess."""


class UnknownField(Misfit):
    """The fields of a class are not those of its table."""
