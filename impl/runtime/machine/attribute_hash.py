"""A hash of the attributes from which the object makes its snapshot.

Equal states can have different snapshots: `list(a_set)` depends on the process, and a pickle also
on which equal strings are one object. If `snapshot` is a function of attributes, and these are
equal, the difference is of that kind. So no snapshot has to be parsed, whatever its format.

This would hide a real difference if `snapshot` also read a file or a database. So there is no hash
unless its code and the attributes use only libraries that are known to read nothing else.
"""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Callable
from dataclasses import fields, is_dataclass
from enum import Enum
from typing import Any

from ionian.impl.runtime.machine.code_reader import Reach, is_code
from ionian.impl.runtime.machine.state_hash import Forms, StateHash
from ionian.impl.runtime.machine.values import SCALARS

_PURE = {
    *("array", "collections", "datetime", "decimal", "enum", "fractions", "random", "uuid"),
    *("base64", "json", "marshal", "pickle", "struct", "zlib", "zoneinfo"),
    *("abc", "builtins", "copy", "dataclasses", "itertools", "math", "operator", "types", "typing"),
}
_INDIRECT = {"__dict__", "vars", "getattr", "setattr"}
"""With one of these words, code may use attributes that it does not name."""
_MAX_REPEATS = 100
"""How often a value may be referenced, on average. Else the work could grow exponentially."""


class AttributeHash(StateHash):
    """It also takes the values of undeclared classes, as pickle does."""

    def collect_from(self, machine: object) -> Callable[[], bytes]:
        """Like `collect`. Raises an error if `snapshot` may read something else."""
        self._code: set[object] = {type(machine)}
        self._seen: set[int] = set()
        self._visits = 0
        words = Reach(self._code, ["snapshot", "restore"]).words
        attributes = _attributes(machine)
        named = {name: value for name, value in attributes.items() if name in words}
        rest = self.collect(named if named and words.isdisjoint(_INDIRECT) else attributes)
        data = Reach(self._code, ["snapshot"]).data
        of_data = self.collect(data)
        reach = Reach(self._code, ["snapshot"])  # the data may have brought further classes
        if impure := {name for name in reach.libraries if name.lstrip("_") not in _PURE}:
            raise ValueError(f"it uses {min(impure)}")
        if not reach.is_complete or reach.data.keys() != data.keys():
            raise ValueError("it uses too much code")
        return lambda: rest() + of_data()

    def _of_kind(self, kind: type, values: list[Any], room: int) -> Forms:
        if kind in SCALARS:
            return self._scalars(values)
        self._code.add(kind)
        self._seen.update(map(id, values))
        self._visits += len(values)
        if self._visits > _MAX_REPEATS * (len(self._seen) + _MAX_REPEATS):
            raise ValueError("it has too many references to the same values")
        if kind in (dict, list, tuple, set, frozenset) or kind in self._codec.declared.forms:
            return super()._of_kind(kind, values, room)
        return self._forms(list(map(self._plain, values)), room)

    def _immutable(self, values: list[Any], room: int) -> Forms:
        return self._forms(values, room)  # here a key may be any object, so it cannot wait

    def _plain(self, value: Any) -> object:
        name = type(value).__name__
        if is_code(value):
            self._code.add(value)
            return name, getattr(value, "__name__", None)
        if isinstance(value, Enum):
            return name, value.name or value.value
        if is_dataclass(value):  # an old pickle lacks a new field, so the class supplies it
            declared = {each.name: getattr(value, each.name) for each in fields(value)}
            return name, declared | _attributes(value)
        parts = None if callable(value) else value.__reduce_ex__(2)
        if type(parts) is not tuple:
            raise TypeError(f"it has a value of type {name}")
        _, arguments, state, items, pairs, *_ = *parts, None, None, None
        mapping = list if isinstance(value, OrderedDict) else dict
        return name, arguments, state, list(items or ()), mapping(pairs or ())


def _attributes(value: object) -> dict[str, object]:
    state: Any = object.__getstate__(value)
    in_dict, in_slots = state if type(state) is tuple else (state, {})
    return {**(in_dict or {}), **in_slots}
