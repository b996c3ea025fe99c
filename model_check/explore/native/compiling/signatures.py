"""Compares the annotations of a compiled function with the types that the lowering has found.

The functions that a spec is translated to have no annotations, and take the types of each call.
All others need them, or mypy fails.
"""

import functools
import inspect
import itertools
import typing
from annotationlib import get_annotations
from collections.abc import Callable
from types import UnionType
from typing import Any, NoReturn, Union

import numpy as np

from ionian.model_check.explore.native.kernel_types import Array
from ionian.model_check.explore.native.records import kind_of, substituted
from ionian.type_hints import annotation_texts, short_name

type Signature = tuple[tuple[str, bool], ...]
"""For each parameter or result: the name of its NumPy type, and whether it is an array."""
type _Function = Callable[..., object]
_NAMES = {"int64": "Word", "uint64": "Hash"}


class Annotations:
    """Checks the functions of one entry."""

    def __init__(self) -> None:
        self._types: dict[_Function, dict[str, object]] = {}

    def of(self, function: _Function) -> dict[str, object]:
        """The types of a function's parameters, and of `return`."""
        if function not in self._types:
            self._types[function] = get_annotations(function, eval_str=True)
        return self._types[function]

    def declared(self, function: _Function, name: str) -> object:
        """The type of a parameter or of `return`, or None. A method's `self` has its class."""
        if name == "self" and name not in self.of(function):
            return function.__globals__.get(function.__qualname__.rpartition(".")[0])
        return self.of(function).get(name)

    def kinds(self, function: _Function, name: str, **variables: object) -> tuple[Any, ...]:
        """The `kind_of` a parameter, or of each result. Type variables may be given."""
        declared = self.declared(function, name)
        parts = typing.get_args(declared) if typing.get_origin(declared) is tuple else [declared]
        return tuple(kind_of(substituted(part, variables)) for part in parts)

    def check_arguments(self, function: _Function, given: Signature) -> None:
        """Raise TypeError unless the function declares that it takes such arguments."""
        if self.of(function):
            code = function.__code__
            takes_more = code.co_flags & inspect.CO_VARARGS
            if len(given) != code.co_argcount and not takes_more:
                _refuse(function, f"it takes {code.co_argcount} arguments, but gets {len(given)}")
            for i, type_ in enumerate(given):
                self._check(function, code.co_varnames[min(i, code.co_argcount)], (type_,))

    def check_results(self, function: _Function, actual: Signature) -> None:
        """Raise TypeError unless the function declares that it has such results."""
        if self.of(function):
            self._check(function, "return", actual)

    def _check(self, function: _Function, name: str, actual: Signature) -> None:
        declared = self.declared(function, name)
        if declared is None and name not in self.of(function):
            _refuse(function, f"`{name}` has no annotation; write {_written(actual)}")
        if actual not in _meaning(declared):
            written = annotation_texts(function).get(name) or short_name(declared)
            _refuse(function, f"`{name}` is annotated as {written}, but gets {_written(actual)}")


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
