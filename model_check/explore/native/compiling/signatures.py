"""Compares the annotations of a compiled function with the types that the lowering has found.

The functions that a spec is translated to have no annotations, and take the types of each call.
All others need them, or mypy fails.
"""

from __future__ import annotations

import functools
import inspect
import itertools
import typing
from collections.abc import Callable
from types import UnionType
from typing import Any, NoReturn, Union

import numpy as np

from ionian.model_check.explore.native.kernel_types import Array
from ionian.model_check.explore.native.records import expression_of, kind_of

Signature = tuple[tuple[str, bool], ...]
"""For each parameter or result: the name of its NumPy type, and whether it is an array."""
_Function = Callable[..., object]
_NAMES = {"int64": "Word", "uint64": "Hash"}


class Annotations:
    """Checks the functions of one entry. Each annotation is evaluated once for each file."""

    def __init__(self) -> None:
        self._values: dict[tuple[object, ...], object] = {}

    def declared(self, function: _Function, name: str, **variables: object) -> object:
        """The annotation of a parameter or of `return`, or None. Type variables may be given."""
        written = function.__annotations__.get(name) or annotations_of(function).get(name)
        if not isinstance(written, str):
            return written
        key = function.__code__.co_filename, written, *variables.values()
        if key not in self._values:
            self._values[key] = eval(expression_of(written), function.__globals__, variables)
        return self._values[key]

    def kinds(self, function: _Function, name: str, **variables: object) -> tuple[Any, ...]:
        """The `kind_of` a parameter, or of each result."""
        return _kinds_in(self.declared(function, name, **variables))

    def check_arguments(self, function: _Function, given: Signature) -> None:
        """Raise TypeError unless the function declares that it takes such arguments."""
        if function.__annotations__:
            code = function.__code__
            takes_more = code.co_flags & inspect.CO_VARARGS
            if len(given) != code.co_argcount and not takes_more:
                _refuse(function, f"it takes {code.co_argcount} arguments, but gets {len(given)}")
            for i, type_ in enumerate(given):
                self._check(function, code.co_varnames[min(i, code.co_argcount)], (type_,))

    def check_results(self, function: _Function, actual: Signature) -> None:
        """Raise TypeError unless the function declares that it has such results."""
        if function.__annotations__:
            self._check(function, "return", actual)

    def _check(self, function: _Function, name: str, actual: Signature) -> None:
        written = annotations_of(function)
        if name not in written:
            _refuse(function, f"`{name}` has no annotation; write {_written(actual)}")
        if actual not in _meaning(self.declared(function, name)):
            problem = f"`{name}` is annotated as {written[name]}, but gets {_written(actual)}"
            _refuse(function, problem)


def annotations_of(function: _Function) -> dict[str, object]:
    """The annotations as they are written. The `self` of a method has that of its class."""
    owner = function.__qualname__.rpartition(".")[0]
    return {"self": owner} | function.__annotations__ if owner else function.__annotations__


@functools.lru_cache(maxsize=256)
def _kinds_in(annotation: object) -> tuple[Any, ...]:
    is_tuple = typing.get_origin(annotation) is tuple
    return tuple(map(kind_of, typing.get_args(annotation) if is_tuple else [annotation]))


@functools.lru_cache(maxsize=256)
def _meaning(annotation: object) -> set[Signature]:
    """All that an annotation allows. It is empty for a type that compiled code does not have."""
    origin, parts = typing.get_origin(annotation), typing.get_args(annotation)
    if annotation is None:
        return {()}
    if origin in (Union, UnionType):
        return {allowed for part in parts for allowed in _meaning(part)}
    if origin is tuple:
        return {sum(choice, ()) for choice in itertools.product(*map(_meaning, parts))}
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
