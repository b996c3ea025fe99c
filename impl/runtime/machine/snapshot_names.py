"""A checksum of the names and strings in `snapshot`, and in the user's functions that it names.

If two nodes write their states with different code, different values do not show that one of them
is wrong. So the checksum is a part of the outline (`state_summary.py`), and can only keep a
difference from stopping a node. It makes no states equal or unknown, and ignores all global data.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sized
from contextlib import suppress
from types import CodeType, FunctionType, ModuleType
from zlib import crc32

from ionian.impl.runtime.machine.state_summary import MAX_FIELDS

_MAX_VALUES = 2000
_CALLED_WITHOUT_NAME = ("__iter__", "__getitem__", "__call__", "__str__", "__getstate__")


def checksum_of_snapshot(kind: type) -> int:
    """Read a class. None of its code runs."""
    words = {"snapshot", *_CALLED_WITHOUT_NAME}
    seen: dict[int, object] = {}
    new: list[object] = [kind]
    while new and len(seen) < _MAX_VALUES:
        seen |= {id(value): value for value in new}
        for value in new:
            if type(value) is FunctionType:
                words.update(_words_in(value.__code__) - {value.__doc__})
        # A new word may name a method of a class that was found earlier.
        parts = (part for value in seen.values() for part in _parts_of(value, words))
        new = [part for part in parts if id(part) not in seen and _may_have_users_code(part)]
    return crc32(ascii(sorted(words)).encode())


def _words_in(code: CodeType) -> set[str]:
    words = set(code.co_names)
    for constant in code.co_consts:
        if type(constant) is CodeType:
            words |= _words_in(constant)
        items = constant if type(constant) is tuple else [constant]
        words.update(item for item in items if type(item) is str)
    return words


def _parts_of(value: object, words: set[str]) -> Iterator[object]:
    if isinstance(value, FunctionType):
        for name in _words_in(value.__code__):
            yield value.__globals__.get(name, sys.modules.get(name))  # it may import a module
        yield from value.__defaults__ or ()
        for cell in value.__closure__ or ():
            with suppress(ValueError):  # the variable has no value yet
                yield cell.cell_contents
    elif isinstance(value, type | ModuleType):
        yield from value.__bases__ if isinstance(value, type) else ()
        yield from map(vars(value).get, words)
    elif isinstance(value, dict | list | tuple):
        yield from list(value.values() if isinstance(value, dict) else value)
    elif isinstance(value, property):
        yield value.fget
    elif isinstance(value, staticmethod | classmethod):
        yield value.__func__


def _may_have_users_code(value: object) -> bool:
    """Only the type is asked, since a proxy may run code for any attribute."""
    kind = type(value)
    if kind is FunctionType or kind is ModuleType or issubclass(kind, type):
        module = getattr(value, "__name__" if kind is ModuleType else "__module__", "")
        return str(module).partition(".")[0] not in sys.stdlib_module_names
    if kind in (dict, list, tuple) and isinstance(value, Sized):
        return len(value) <= MAX_FIELDS
    return kind in (property, staticmethod, classmethod)
