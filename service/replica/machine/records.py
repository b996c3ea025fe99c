"""Dataclasses as plain values. Fields go by name, so a class may gain some, or reorder them.

A new field needs a *fixed* default, which is the same on all nodes. That is a value, or a
`default_factory` of one of these kinds: a plain type such as `list[str]`; a dataclass that has
fixed defaults and no `__post_init__`; a function that uses only such classes, enums and literals.
"""

import builtins
import dataclasses
import dis
import sys
from collections import Counter, OrderedDict, deque
from collections.abc import Callable, Iterator
from contextlib import suppress
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import EnumType
from functools import cached_property
from types import CodeType, FunctionType
from typing import Any, get_origin
from uuid import UUID

from ionian.type_hints import annotations_of, resolved

_EXACT = frozenset({int, str, bytes})
_CONTAINERS = (list, dict, set, tuple, frozenset, deque, Counter, OrderedDict)
_SCALARS = (str, bytes, int, float, bool, Decimal, UUID, date, datetime, time, timedelta)
_PURE_CLASSES = (*_CONTAINERS, *_SCALARS)


def is_fixed(factory: Any) -> bool:
    """Tell whether a factory of defaults gives the same value on all nodes."""
    if not _is_pure(factory, ()):
        return False
    try:
        factory()
    except Exception:  # the program may never use this default
        return False
    return True


def _is_pure(maker: object, callers: tuple[object, ...]) -> bool:
    """Tell whether what a class or a function returns depends on its arguments alone."""
    maker = get_origin(maker) or maker  # as for `list[str]`
    if not callable(maker):
        return False
    if maker in callers or maker in _PURE_CLASSES or isinstance(maker, EnumType):
        return True
    callers = (*callers, maker)
    if type(maker) is FunctionType:
        return _names_only_pure(maker, callers)
    if not isinstance(maker, type) or not dataclasses.is_dataclass(maker):
        return False
    if hasattr(maker, "__post_init__") or not maker.__dataclass_params__.init:  # type: ignore[attr-defined]
        return False
    factories = [field.default_factory for field in dataclasses.fields(maker)]
    return all(each is dataclasses.MISSING or _is_pure(each, callers) for each in factories)


def _names_only_pure(function: FunctionType, callers: tuple[object, ...]) -> bool:
    """Accept `lambda: [Money(0, Currency.EUR)]`, but no variable, and no method such as `now`."""
    code = function.__code__
    if code.co_varnames or code.co_freevars or CodeType in map(type, code.co_consts):
        return False
    named: object = None
    for step in dis.get_instructions(code):
        if step.opname == "LOAD_GLOBAL":
            named = function.__globals__.get(step.argval, getattr(builtins, step.argval, None))
            if not _is_pure(named, callers):
                return False
        elif step.opcode in dis.hasname and step.argval not in getattr(named, "__members__", ()):
            return False
    return True


def fixed_defaults(kind: Any) -> dict[str, Callable[[], object]]:
    """The factory of each field's default, if that default is the same on all nodes."""
    found = {}
    for field in dataclasses.fields(kind):
        factory: Any = field.default_factory
        if field.default is not dataclasses.MISSING:
            found[field.name] = _constant(field.default)
        elif is_fixed(factory):
            found[field.name] = factory
    return found


def _constant(value: object) -> Callable[[], object]:
    return lambda: value


class Record:
    """One dataclass."""

    def __init__(self, kind: Any) -> None:
        self.fields = dict.fromkeys(field.name for field in dataclasses.fields(kind)).keys()
        self._kind = kind
        self.factories = fixed_defaults(kind)
        self.defaults = {name: make() for name, make in self.factories.items()}
        self.first_defaults: dict[str, object] = {}
        """The defaults that the log has recorded, where they differ from the current ones."""
        self.provisional: frozenset[str] = frozenset()
        """The fields whose default is not stored, because the log has yet to record it."""

    def plain(self, record: object) -> dict[str, object]:
        """All fields. Raises TypeError if the object has more."""
        kind = self._kind
        attributes: dict[str, object] = getattr(record, "__dict__", {})
        if attributes.keys() == self.fields:
            return attributes.copy()
        for name in attributes.keys() - self.fields:
            if name != "__orig_class__" and type(getattr(kind, name, None)) is not cached_property:
                lost = f"cannot replicate {kind.__name__}.{name}, which is not a field"
                raise TypeError(f"{lost}; declare it with field(init=False)")
        return {name: getattr(record, name) for name in self.fields}

    def take_defaults(self, plain: dict[str, object]) -> dict[str, object]:
        """Move the fields that have their default, or their first default, out of `plain`.

        Returns them, except for the provisional ones.
        """
        taken = {}
        for name, default in self.defaults.items():
            value = plain[name]
            if value is default or (type(value) is type(default) and _is_same(value, default)):
                taken[name] = plain.pop(name)
            elif name in self.first_defaults:
                first = self.first_defaults[name]
                if type(value) is type(first) and _is_same(value, first):
                    taken[name] = plain.pop(name)
        for name in self.provisional:
            taken.pop(name, None)
        return taken

    def make(self, plain: dict[str, object]) -> object:
        """Build an instance without its constructor, so that `__post_init__` does not run twice."""
        if plain.keys() != self.fields:
            for name in plain.keys() - self.fields:
                raise ValueError(f"the class has no field {name!a:.80}")
            for name in self.fields - plain.keys():
                if name not in self.factories:
                    raise ValueError(f"the new field {name} needs a fixed default")
                plain[name] = self.factories[name]()
        record = self._kind.__new__(self._kind)
        for name in self.fields:
            object.__setattr__(record, name, plain[name])
        return record

    def annotations(self) -> Iterator[object]:
        """The types of the fields. A name that cannot be resolved hides only itself."""
        for owner in self._kind.__mro__:
            module = getattr(sys.modules.get(owner.__module__), "__dict__", {})
            for name, annotation in annotations_of(owner).items():
                overriders = self._kind.__mro__[: self._kind.__mro__.index(owner)]
                if not any(name in annotations_of(other) for other in overriders):
                    with suppress(AttributeError, TypeError):  # it has used a missing name
                        yield _resolved(annotation, {**vars(owner), **module})


class _Unresolved(type):
    """Replaces a missing name. It takes arguments, attributes and `|`, and declares nothing."""

    def __getattr__(cls, name: str) -> type:
        if name.startswith("_"):
            raise AttributeError(name)
        return cls


def _resolved(annotation: object, names: dict[str, object]) -> object:
    while True:
        try:
            return resolved(annotation, names)
        except NameError as error:  # as for a class within a function; the user declares that
            if error.name is None or error.name in names:
                return None
            names[error.name] = _Unresolved(error.name, (list,), {})


def _is_same(value: object, default: object) -> bool:
    if type(value) in _EXACT or (type(value) in _CONTAINERS and not default):
        return value == default
    if type(value) is float:  # also for a NaN, and -0.0 is not 0.0
        return repr(value) == repr(default)
    try:
        return value == default and repr(value) == repr(default)  # 2.50 is not 2.5
    except ArithmeticError:  # a signalling NaN
        return False
