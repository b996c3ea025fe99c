"""Finds what a part of the user's code can use, by following its names. It runs none of it."""

from __future__ import annotations

import builtins
import dis
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from functools import lru_cache
from itertools import pairwise
from types import BuiltinFunctionType, CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple, TypeAlias

_MAX_VALUES = 2000
MAX_FIELDS = 256
"""A longer container holds data, and not fields or handlers."""
_WRAPPERS: dict[type, str] = {staticmethod: "__func__", classmethod: "__func__", property: "fget"}
_INERT = {
    *("__init__", "__post_init__", "__new__", "__del__", "__setattr__", "__delattr__"),
    *("__repr__", "__eq__", "__hash__"),
    *("__annotate__", "__annotate_func__"),  # from Python 3.14 on; they refer to the whole class
}
"""Any other special method counts as used, since code calls it without naming it."""

_Values: TypeAlias = Iterator[object]


class _Word(NamedTuple):
    operation: str
    """The instruction that uses a name; empty for a string."""
    text: str


class Reach:
    """What `roots` can use. Each word is looked up in every class and module that is found.

    `pace` is called for each value, and may raise an exception to give up.
    """

    def __init__(
        self, roots: Iterable[object], words: Iterable[str], pace: Callable[[], object] = bool
    ) -> None:
        self.words = set(words)
        """The names and strings in the code and its data, and `__dict__` if it passes on `self`."""
        self.uses: list[str] = []
        """Each word in the code, after the name of its function."""
        self.data: dict[str, object] = {}
        """The global variables, closures, defaults and class attributes that are not code."""
        self.libraries: set[str] = set()
        """The modules that were not entered: the standard library, and compiled code."""
        self.is_complete = True
        """False if the code is too large, or two values in `data` have one name."""
        self.owners: list[type | ModuleType] = []
        """The user's classes and modules that the code names."""
        self.builtins: set[str] = set()
        """The built-in names that it uses."""
        self.strings: set[str] = set()
        """Its string literals."""
        self._pace = pace
        seen: dict[int, object] = {}
        new = {id(value): value for value in roots}
        while new and len(seen) < _MAX_VALUES:
            seen |= new
            found = [inner for value in new.values() for inner in self._enter(value)]
            for owner in self.owners:
                found += self._look_up(owner.__name__, vars(owner), self.words)
            new = {id(value): value for value in found if id(value) not in seen}
        self.is_complete &= not new

    def _enter(self, value: Any) -> _Values:
        self._pace()
        kind = type(value)
        if kind is str:
            self.words.add(value)
        elif kind in (dict, list, tuple) and len(value) <= MAX_FIELDS:
            yield from [*value, *value.values()] if kind is dict else [*value]
        elif kind in _WRAPPERS:
            yield getattr(value, _WRAPPERS[kind])
        elif is_code(value):
            if is_library(value):
                self.libraries.add(_package_of(value))
            elif kind is FunctionType:
                yield from self._enter_function(value)
            else:
                self.owners.append(value)
                yield from () if kind is ModuleType else (*value.__bases__, *_special_in(value))

    def _enter_function(self, function: FunctionType) -> _Values:
        owner = function.__name__
        code = function.__code__
        parameters = reversed(code.co_varnames[: code.co_argcount])
        cells = dict(zip(parameters, reversed(function.__defaults__ or ()), strict=False))
        cells |= (function.__kwdefaults__ or {}) | vars(function)
        for name, cell in zip(code.co_freevars, function.__closure__ or (), strict=True):
            with suppress(ValueError):  # the variable has no value yet
                cells[name] = cell.cell_contents
        yield from self._look_up(owner, cells, cells)
        for operation, word in _words_in(code, _self_in(code)):
            self.words.add(word)
            self.uses.append(f"{owner}.{word}")
            if not operation:
                self.strings.add(word)
            elif operation == "IMPORT_NAME":
                yield sys.modules.get(word, sys)  # an unknown module might do anything
            elif operation == "LOAD_GLOBAL":
                is_own = word in function.__globals__
                scope = function.__globals__ if is_own else vars(builtins)
                self.builtins.update(() if is_own else [word])
                yield from self._look_up(owner, scope, [word])

    def _look_up(self, owner: str, scope: Mapping[str, object], names: Iterable[str]) -> _Values:
        for name in sorted(scope.keys() & names):
            value = scope[name]
            if not (is_code(value) or name.startswith("__")):
                self.is_complete &= self.data.setdefault(f"{owner}.{name}", value) is value
            yield value


def is_code(value: object) -> bool:
    """Whether a value is a function, a class or a module."""
    kind = type(value)
    is_function = kind in (FunctionType, BuiltinFunctionType) or kind in _WRAPPERS
    return is_function or kind is ModuleType or issubclass(kind, type)


def is_library(code: object) -> bool:
    """Whether code belongs to the standard library, or is a compiled function."""
    return _package_of(code) in sys.stdlib_module_names or type(code) is BuiltinFunctionType


def _package_of(code: object) -> str:
    module = getattr(code, "__name__" if type(code) is ModuleType else "__module__", "")
    return str(module).partition(".")[0]


def _special_in(kind: type) -> _Values:
    for name, value in list(vars(kind).items()):
        if type(value) is FunctionType and str(name).endswith("__") and name not in _INERT:
            yield value


def _self_in(code: CodeType) -> str:
    outer = code.co_qualname.rpartition(".")[0]
    is_method = outer and not outer.endswith("<locals>") and code.co_argcount
    return code.co_varnames[0] if is_method else "self"


def _passes_on(variable: str, step: dis.Instruction, then: dis.Instruction) -> bool:
    """Whether the code loads a variable for anything but one of its attributes."""
    if "LOAD_FAST" not in step.opname and step.opname != "LOAD_DEREF":
        return False
    # From Python 3.13 on, one instruction may load two variables.
    *first, last = step.argval if type(step.argval) is tuple else [step.argval]
    return variable in first or (variable == last and not then.opname.endswith(("ATTR", "METHOD")))


@lru_cache(maxsize=_MAX_VALUES)
def _words_in(code: CodeType, instance: str) -> list[_Word]:
    steps = list(dis.get_instructions(code))
    is_passed_on = any(_passes_on(instance, *pair) for pair in pairwise(steps))
    words = [_Word("", "__dict__")] if is_passed_on else []
    for step in steps:
        constant = code.co_consts[step.arg or 0] if step.opcode in dis.hasconst else None
        if step.opcode in dis.hasname:
            words.append(_Word(step.opname, step.argval))
        elif type(constant) is CodeType:
            words += _words_in(constant, instance)
        else:
            items = constant if type(constant) is tuple else [constant]
            words += [_Word("", item) for item in items if type(item) is str]
    return words
