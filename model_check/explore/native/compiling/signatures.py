"""Compares the annotations of a compiled function with the types that the lowering has found.

The functions that a spec is translated to have no annotations, and take the types of each call.
All others need them, or mypy fails.
"""

from __future__ import annotations

import inspect
import typing
from collections.abc import Callable
from types import UnionType
from typing import Any, NoReturn, Union

import numpy as np

from ionian.model_check.explore.common.numbers import Numbers
from ionian.model_check.explore.native.kernel_types import Array
from ionian.model_check.explore.native.records import kind_of

Signature = tuple[tuple[str, bool], ...]
"""For each parameter or result: the name of its NumPy type, and whether it is an array."""
_Function = Callable[..., object]
_NAMES = {"int64": "Word", "uint64": "Hash"}


class Annotations:
    """Checks the functions of one entry. Each annotation is evaluated once for each file."""

    def __init__(self) -> None:
        self._meanings: dict[tuple[str, object], set[Signature]] = {}
        self._values: dict[tuple[str, object], object] = {}

    def declared(self, function: _Function, name: str) -> object:
        """The annotation of a parameter, or of `return`. None if it has none."""
        written = function.__annotations__.get(name)
        key = function.__code__.co_filename, written
        if key not in self._values:
            is_text = isinstance(written, str)
            self._values[key] = eval(str(written), function.__globals__) if is_text else written
        return self._values[key]

    def kinds(self, function: _Function, name: str) -> list[Any]:
        """The `kind_of` a parameter, or of each result."""
        declared = self.declared(function, name)
        is_tuple = typing.get_origin(declared) is tuple
        return [kind_of(part) for part in (typing.get_args(declared) if is_tuple else [declared])]

    def check_arguments(self, function: _Function, given: Signature) -> None:
        """Raise TypeError unless the function declares that it takes such arguments."""
        if function.__annotations__:
            code = function.__code__
            takes_more = code.co_flags & inspect.CO_VARARGS
            if len(given) != code.co_argcount and not takes_more:
                _refuse(function, f"it takes {code.co_argcount} arguments, but gets {len(given)}")
            for i, type_ in enumerate(given):
                self._check(function, code.co_varnames[min(i, code.co_argcount)], (type_,))

    def check_results(self, function: _Function, found: Signature) -> None:
        """Raise TypeError unless the function declares that it has such results."""
        if function.__annotations__:
            self._check(function, "return", found)

    def _check(self, function: _Function, name: str, found: Signature) -> None:
        if name not in function.__annotations__:
            _refuse(function, f"`{name}` has no annotation; write {_written(found)}")
        written = function.__annotations__[name]
        key = function.__code__.co_filename, written
        if key not in self._meanings:
            self._meanings[key] = _meaning(self.declared(function, name))
        if found not in self._meanings[key]:
            _refuse(function, f"`{name}` is annotated as {written}, but gets {_written(found)}")


def _meaning(annotation: object) -> set[Signature]:
    """All that an annotation allows. It is empty for a type that compiled code does not have."""
    origin, parts = typing.get_origin(annotation), typing.get_args(annotation)
    if annotation is None:
        return {()}
    if origin in (Union, UnionType):
        return {allowed for part in parts for allowed in _meaning(part)}
    if origin is tuple:
        found: set[Signature] = {()}
        for part in parts:
            found = {before + last for before in found for last in _meaning(part)}
        return found
    if annotation is Numbers:
        return {(("int64", True),)}
    if origin is Array:
        return {((np.dtype(parts[0]).name, True),)}
    if annotation in (int, bool, np.int64) or kind_of(annotation):
        return {(("int64", False),)}
    return {(("uint64", False),)} if annotation is np.uint64 else set()


def _written(types: Signature) -> str:
    """The annotation for some types."""
    parts = []
    for type_, is_array in types:
        name = _NAMES.get(type_) or type_.replace("u", "U").replace("int", "Int")
        parts.append(f"Array[{name}]" if is_array else name)
    return f"tuple[{', '.join(parts)}]" if parts[1:] else "".join(parts) or "None"


def _refuse(function: _Function, reason: str) -> NoReturn:
    place = f"{function.__code__.co_filename}:{function.__code__.co_firstlineno}"
    raise TypeError(f"{place}: cannot compile `{function.__name__}`: {reason}")
