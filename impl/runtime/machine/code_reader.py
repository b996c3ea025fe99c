"""Finds what a part of the user's code can use, by following its names. It runs none of it."""

from __future__ import annotations

import builtins
import dis
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from functools import lru_cache
from types import BuiltinFunctionType, CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple, TypeAlias

_MAX_VALUES = 2000
MAX_FIELDS = 256
"""A longer container holds data, and not fields or handlers."""
_WRAPPERS: dict[type, str] = {staticmethod: "__func__", classmethod: "__func__", property: "fget"}

_Values: TypeAlias = Iterator[object]


class _Word(NamedTuple):
    operation: str
    """The instruction that uses a name; empty for a string."""
    text: str


class Reach:
    """What `roots` can use. Each word is looked up in every class and module that is found."""

    def __init__(self, roots: Iterable[object], words: Iterable[str]) -> None:
        self.words = set(words)
        """The names and strings in the code and in its data."""
        self.uses: list[str] = []
        """Each word in the code, after the name of its function."""
        self.data: dict[str, object] = {}
        """The global variables, closures and class attributes that are not code."""
        self.libraries: set[str] = set()
        """The modules that were not entered: the standard library, and compiled code."""
        self._owners: list[type | ModuleType] = []
        seen: dict[int, object] = {}
        new = {id(value): value for value in roots}
        while new and len(seen) < _MAX_VALUES:
            seen |= new
            found = [inner for value in new.values() for inner in self._enter(value)]
            for owner in self._owners:
                found += self._look_up(owner.__name__, vars(owner), self.words)
            new = {id(value): value for value in found if id(value) not in seen}
        self.is_complete = not new

    def _enter(self, value: Any) -> _Values:
        kind = type(value)
        if kind is str:
            self.words.add(value)
        elif kind in (dict, list, tuple) and len(value) <= MAX_FIELDS:
            yield from [*value, *value.values()] if kind is dict else [*value]
        elif kind in _WRAPPERS:
            yield getattr(value, _WRAPPERS[kind])
        elif is_code(value):
            module = getattr(value, "__name__" if kind is ModuleType else "__module__", "")
            package = str(module).partition(".")[0]
            if package in sys.stdlib_module_names or kind is BuiltinFunctionType:
                self.libraries.add(package)
            elif kind is FunctionType:
                yield from self._enter_function(value)
            else:
                self._owners.append(value)
                yield from () if kind is ModuleType else value.__bases__

    def _enter_function(self, function: FunctionType) -> _Values:
        owner = function.__name__
        code = function.__code__
        cells = {}
        for name, cell in zip(code.co_freevars, function.__closure__ or (), strict=True):
            with suppress(ValueError):  # the variable has no value yet
                cells[name] = cell.cell_contents
        yield from self._look_up(owner, cells, cells)
        for operation, word in _words_in(code):
            self.words.add(word)
            self.uses.append(f"{owner}.{word}")
            if operation == "IMPORT_NAME":
                yield sys.modules.get(word, sys)  # an unknown module might do anything
            elif operation == "LOAD_GLOBAL":
                is_own = word in function.__globals__
                scope = function.__globals__ if is_own else vars(builtins)
                yield from self._look_up(owner, scope, [word])

    def _look_up(self, owner: str, scope: Mapping[str, object], names: Iterable[str]) -> _Values:
        for name in scope.keys() & names:
            if not (is_code(scope[name]) or name.startswith("__")):
                self.data[f"{owner}.{name}"] = scope[name]
            yield scope[name]


def is_code(value: object) -> bool:
    """Whether a value is a function, a class or a module."""
    kind = type(value)
    is_function = kind in (FunctionType, BuiltinFunctionType) or kind in _WRAPPERS
    return is_function or kind is ModuleType or issubclass(kind, type)


@lru_cache(maxsize=_MAX_VALUES)
def _words_in(code: CodeType) -> list[_Word]:
    words = []
    for step in dis.get_instructions(code):
        constant = code.co_consts[step.arg or 0] if step.opcode in dis.hasconst else None
        if step.opcode in dis.hasname:
            words.append(_Word(step.opname, step.argval))
        elif type(constant) is CodeType:
            words += _words_in(constant)
        else:
            items = constant if type(constant) is tuple else [constant]
            words += [_Word("", item) for item in items if type(item) is str]
    return words
