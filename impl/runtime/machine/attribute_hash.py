"""A hash of the attributes from which the object makes its snapshot.

Equal states can have different snapshots: `list(a_set)` depends on the process, and a pickle also
on which equal strings are one object. If `snapshot` is a function of attributes, and these are
equal, the difference is of that kind. So no snapshot has to be parsed, whatever its format.

This would hide a real difference if `snapshot` also read a file or a database. So there is no hash
unless its code and the attributes use only libraries that are known to read nothing else.

The hash calls none of the user's methods for pickling: they may omit what `snapshot` reads, and a
program whose snapshot does not call them may not expect their effects.
"""

from __future__ import annotations

import re
from abc import ABC
from collections import OrderedDict
from collections.abc import Callable
from dataclasses import fields, is_dataclass
from enum import Enum
from random import Random
from types import FunctionType
from typing import Any, Generic, Protocol

from ionian.impl.runtime.machine.code_reader import Reach, is_code, is_library
from ionian.impl.runtime.machine.state_hash import Forms, StateHash
from ionian.impl.runtime.machine.values import SCALARS

_PURE = {
    *("array", "collections", "datetime", "decimal", "enum", "fractions", "uuid"),
    *("base64", "json", "marshal", "msgspec", "pickle", "struct", "zlib", "zoneinfo"),
    *("abc", "builtins", "copy", "dataclasses", "itertools", "math", "operator", "types", "typing"),
}
_INDIRECT = {"__dict__", "__getattribute__", "__getstate__", "vars", "getattr"}
"""With one of these words, code may use attributes that it does not name."""
_UNLIMITED = {"globals", "eval", "exec", "__import__"}
"""With one of these functions, code may use anything."""
_PLACEHOLDER = re.compile(r"%s|\{\w*\}")
_EMPTY_BASES = (object, ABC, Generic, Protocol)
"""Any other base class from a library may hold data, or read attributes."""
_HOOKS = ("__reduce_ex__", "__reduce__", "__getstate__", "__getnewargs__", "__getnewargs_ex__")
_CONTAINER_HOOKS = (*_HOOKS, "__iter__", "items")
_MAX_REPEATS = 100
"""How often a value may be referenced, on average. Else the work could grow exponentially."""


class AttributeHash(StateHash):
    """It also takes the values of undeclared classes, as pickle does."""

    def collect_from(self, machine: object) -> Callable[[], bytes]:
        """Like `collect`. Raises an error if `snapshot` may read something else."""
        self._code: set[object] = {type(machine)}
        self._seen: set[int] = set()
        self._visits = 0
        # Each step may bring further classes, and so further code.
        data = self._reach().data
        of_data = self.collect(data)
        rest = self.collect(_part_of(machine, self._reach().words))
        more = {name: value for name, value in self._reach().data.items() if name not in data}
        of_more = self.collect(more)
        reach = self._reach()
        if impure := {name for name in reach.libraries if name.lstrip("_") not in _PURE}:
            raise ValueError(f"it uses {min(impure)}")
        if unlimited := reach.builtins & _UNLIMITED:
            raise ValueError(f"it uses {min(unlimited)}")
        if not reach.is_complete or reach.data.keys() != {*data, *more}:
            raise ValueError("its code is too hard to follow")
        return lambda: rest() + of_data() + of_more()

    def _reach(self) -> Reach:
        reach = Reach(self._code, ["snapshot"], self._pace)
        while names := _composed_names(reach) - reach.words:
            reach = Reach(self._code, reach.words | names, self._pace)
        return reach

    def _of_kind(self, kind: type, values: list[Any], room: int) -> Forms:
        if kind in SCALARS:
            return self._scalars(values)
        if kind is not Random:  # unlike the functions of its module, it has no global state
            self._code.add(kind)
        self._seen.update(map(id, values))
        self._visits += len(values)
        if self._visits > _MAX_REPEATS * (len(self._seen) + _MAX_REPEATS):
            raise ValueError("it has too many references to the same values")
        if kind in (dict, list, tuple, set, frozenset) or kind in self._codec.declared.forms:
            return super()._of_kind(kind, values, room)
        if _has_hook(kind) and not (issubclass(kind, (type, Enum)) or _is_record(kind)):
            raise TypeError(f"{kind.__name__} has its own way to be pickled")
        return self._forms(list(map(self._plain, values)), room)

    def _immutable(self, values: list[Any], room: int) -> Forms:
        return self._forms(values, room)  # here a key may be any object, so it cannot wait

    def _plain(self, value: Any) -> object:
        name = type(value).__name__
        if is_code(value):
            self._code.add(value)
            return name, getattr(value, "__name__", None)
        if value is NotImplemented:  # comparison methods return it
            return (name,)
        if isinstance(value, Enum):
            return name, value.name or value.value
        if _is_record(type(value)):  # an old pickle lacks a new field, so the class supplies it
            declared = {each.name: getattr(value, each.name) for each in fields(value)}
            return name, declared | _attributes(value)
        parts = None if callable(value) else value.__reduce_ex__(2)
        if type(parts) is not tuple:
            raise TypeError(f"it has a value of type {name}")
        _, arguments, state, items, pairs, *_ = *parts, None, None, None
        mapping = list if isinstance(value, OrderedDict) else dict
        return name, arguments, state, list(items or ()), mapping(pairs or ())


def _part_of(machine: object, words: set[str]) -> object:
    """What code with these words can read. The rest may be local, such as a logger."""
    if _is_compiled(type(machine)):
        return machine
    attributes = _attributes(machine)
    bases = [each for each in type(machine).__mro__ if each not in _EMPTY_BASES]
    if any(map(is_library, bases)) or words & _INDIRECT:
        return attributes
    return {name: value for name, value in attributes.items() if name in words}


def _composed_names(reach: Reach) -> set[str]:
    """The members of classes and modules that the code may name as `"dump_" + kind` does."""
    parts = {part for text in reach.strings for part in _PLACEHOLDER.split(text) if part.strip("_")}
    prefixes = tuple(part for part in parts if part.endswith("_"))
    suffixes = tuple(part for part in parts if part.startswith("_"))
    names = {name for owner in reach.owners for name in vars(owner)}
    return {name for name in names if name.startswith(prefixes) or name.endswith(suffixes)}


def _is_compiled(kind: type) -> bool:
    """Whether its values may hold more than attributes, as those of a subclass of `dict` do."""
    constructor: object = kind.__new__
    return constructor is not object.__new__


def _is_record(kind: type) -> bool:
    return is_dataclass(kind) and not _is_compiled(kind)


def _has_hook(kind: type) -> bool:
    """Whether `__reduce_ex__` would run the user's code."""
    names = _CONTAINER_HOOKS if _is_compiled(kind) else _HOOKS
    hooks = (getattr(kind, name, None) for name in names)
    return any(type(hook) is FunctionType and not is_library(hook) for hook in hooks)


def _attributes(value: object) -> dict[str, object]:
    state: Any = object.__getstate__(value)
    in_dict, in_slots = state if type(state) is tuple else (state, {})
    return {**(in_dict or {}), **in_slots}
