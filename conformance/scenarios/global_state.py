"""Notices when an implementation changes state outside its nodes.

Such state lives in a module, a class, a default argument, a closure or a cache. It outlasts a run,
so the next run may depend on it. Nothing here resets it: a real process would not, either.
"""

import gc
import random
import re
import struct
import sys
import types
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Collection, Mapping
from functools import cached_property, partial
from operator import attrgetter, is_, itemgetter
from typing import NamedTuple


class _Holder(NamedTuple):
    name: str
    value: object
    contents: list[object]


_IMMUTABLE = (int, float, complex, str, bytes, range, type(None), re.Pattern, struct.Struct)
_FIELD_OF_A_TUPLE = type(vars(_Holder)["name"])
"""Its module is not the same in every version of Python."""
_DESCRIPTORS = (types.MemberDescriptorType, types.GetSetDescriptorType, _FIELD_OF_A_TUPLE)
_ACCESSORS = (*_DESCRIPTORS, attrgetter, itemgetter)
_DECLARATIONS = (types.GenericAlias, types.UnionType)
_STATELESS = (*_IMMUTABLE, *_ACCESSORS, *_DECLARATIONS, types.ModuleType)
_STATELESS_MODULES = ("typing", "__future__", "_abc", "dataclasses", "logging")

_CONTAINERS = (tuple, list, set, frozenset, deque, dict, defaultdict, OrderedDict, Counter)
_WRAPPERS = (property, cached_property, staticmethod, classmethod, partial, types.MappingProxyType)
_CALLABLES = (types.FunctionType, types.MethodType, types.BuiltinFunctionType, types.CellType)
_TRANSPARENT = (*_CONTAINERS, *_WRAPPERS, *_CALLABLES, object)
"""The types whose whole state is the objects that they refer to."""
_PLAIN_BASES = ("enum", "typing", "abc")
_OF_PYTHON = (
    *("__builtins__", "__loader__", "__spec__", "__path__", "__warningregistry__"),
    *("__slotnames__", "__annotations__", "__annotations_cache__", "__dataclass_fields__"),
    *("__annotate__", "__annotate_func__", "__classdictcell__", "__conditional_annotations__"),
    "__compared__",  # reading a variant marks the modules that it imports
)


class GlobalState:
    """All objects that some imported modules can reach, as they are now."""

    def __init__(self, modules: Collection[str]) -> None:
        self._modules = modules
        self._holders: list[_Holder] = []
        self._opaque: list[str] = []
        self._seen: set[int] = set()
        for name in modules:
            if name in sys.modules:
                self._add(name.removeprefix("ionian."), sys.modules[name])

    def changed(self) -> str:
        """The name of a value that has changed, or whose changes cannot be seen; else empty."""
        for name, value, before in self._holders:
            now = _contents(value)
            if len(now) != len(before) or not all(map(is_, now, before)):
                return name
        return self._opaque[0] if self._opaque else ""

    def _add(self, name: str, value: object) -> None:
        self._holders.append(_Holder(name, value, _contents(value)))
        if isinstance(value, type | types.ModuleType):
            for attribute, part in _attributes(value).items():
                self._visit(f"{name}.{attribute}", part)
            for base in value.__bases__ if isinstance(value, type) else ():
                self._visit(name, base)
            if any(part is random for part in vars(value).values()):
                self._opaque.append(f"{name}.random")
        else:
            for part in _contents(value):
                self._visit(name, part)

    def _visit(self, name: str, value: object) -> None:
        kind = type(value)
        is_own = kind.__module__ in self._modules
        is_stateless = isinstance(value, _STATELESS) or kind.__module__ in _STATELESS_MODULES
        if id(value) in self._seen or (is_stateless and not is_own):
            return
        self._seen.add(id(value))
        if isinstance(value, type | types.FunctionType):
            if value.__module__ in self._modules:
                self._add(f"{value.__module__}.{value.__qualname__}".removeprefix("ionian."), value)
        elif all(map(self._is_transparent, kind.__mro__)):
            self._add(name, value)
        else:  # such as a cached function, an iterator or a random generator
            self._opaque.append(name)

    def _is_transparent(self, kind: type) -> bool:
        is_plain = kind.__module__ in (*self._modules, *_PLAIN_BASES)
        return is_plain or kind in _TRANSPARENT or kind in _IMMUTABLE


def _attributes(owner: object) -> dict[str, object]:
    """Python itself adds submodules, and data such as `__slotnames__`."""
    return {
        name: value
        for name, value in vars(owner).items()
        if name not in _OF_PYTHON and not isinstance(value, types.ModuleType)
    }


def _contents(value: object) -> list[object]:
    if isinstance(value, types.FunctionType):
        defaults = [*(value.__defaults__ or ()), *(value.__kwdefaults__ or {}).values()]
        return [*defaults, *(value.__closure__ or ()), *vars(value).values()]
    if isinstance(value, type | types.ModuleType):
        return [*_attributes(value).values()]
    if isinstance(value, Mapping):
        own = getattr(value, "__dict__", None), getattr(value, "default_factory", None)
        return [*value, *value.values(), *own]
    # Python creates an instance's dictionary on first use, which changes its referents.
    return [getattr(value, "__dict__", None), *gc.get_referents(value)]
