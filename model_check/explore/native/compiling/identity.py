"""Computes the cache key of a function's LLVM IR, much faster than lowering the function.

The description follows the live objects, as `lowering.py` does. So it changes with any file that
holds a called function, and also when a function or a constant is replaced in memory. It has the
layout of each class of records that a function names or declares, and of those in their fields.
"""

import ctypes
import functools
import hashlib
from collections.abc import Callable, Iterator
from types import FunctionType, ModuleType

import numpy as np

from ionian.model_check.explore.native import kernel_types, records
from ionian.model_check.explore.native.compiling import (
    addresses,
    exceptions,
    expressions,
    instructions,
    lowering,
    signatures,
)

_CONSTANTS = (int, np.integer, np.ndarray)


def identity(function: Callable[..., object]) -> str:
    """A digest of a function, of all that it names, and of the translator."""
    description = _Description()
    description.add(function)
    return hashlib.sha256("\n".join([*_translator(), *description.parts]).encode()).hexdigest()


class _Description:
    """The lines that describe some values. A function or a class is described only once."""

    def __init__(self) -> None:
        self.parts: list[str] = []
        self._seen: dict[int, int] = {}
        self._annotations = signatures.Annotations()

    def add(self, value: object, names: tuple[str, ...] = ()) -> None:
        """Describe a value, for a function that uses these names of globals and attributes."""
        if id(value) in self._seen:
            self.parts.append(f"number {self._seen[id(value)]}")
        elif isinstance(value, np.ndarray):
            contents = hashlib.sha256(value.tobytes()).hexdigest()
            self.parts.append(f"{value.dtype} {value.shape} {contents}")
        elif isinstance(value, type) and issubclass(value, records.Record):
            self._add_class(value)
        elif isinstance(value, FunctionType):
            self._add_function(value)
        elif isinstance(value, ModuleType) or callable(value):
            # Not its `repr`: that may contain an address, which differs in each process.
            self.parts.append(getattr(value, "__name__", type(value).__name__))
            # Nothing of a library is lowered, and ctypes has caches that grow as the process runs.
            for name in () if value is np or value is ctypes else names:
                if hasattr(value, name):
                    self.parts.append(name)
                    self.add(getattr(value, name), tuple(n for n in names if n != name))
        else:
            self.parts.append(f"{type(value).__name__} {value!r}")

    def _add_function(self, function: FunctionType) -> None:
        self._seen[id(function)] = len(self._seen)
        self.parts.append(_text_of(function))
        for name in self._annotations.of(function):
            for kind in self._annotations.kinds(function, name):
                self.add(kind)
        used = function.__code__.co_names
        for name in filter(function.__globals__.__contains__, used):
            self.parts.append(name)
            self.add(function.__globals__[name], used)

    def _add_class(self, kind: type[records.Record]) -> None:
        """The bases, constants, methods and fields of a class of records."""
        self._seen[id(kind)] = len(self._seen)
        self.parts.append(kind.__name__)
        for base in kind.__bases__:
            self.add(base)
        for name, member in vars(kind).items():
            value = member.__func__ if isinstance(member, staticmethod) else member
            is_method = isinstance(value, FunctionType) and kind.__module__ != records.__name__
            if name != "__annotate_func__" and (is_method or isinstance(value, _CONSTANTS)):
                self.parts.append(name)
                self.add(value)
        self.add(kind.ELEMENT)
        for name, field in kind.LAYOUT.items():
            self.parts.append(f"{name} {field.offset} {field.is_inline}")
            self.add(field.kind)


def _translator() -> Iterator[str]:
    """The types of kernels, and the functions, methods and constants of the lowering."""
    yield _digest(instructions.text_of(kernel_types.__file__))
    yield _digest(instructions.text_of(records.__file__))
    for module in (lowering, exceptions, expressions, addresses, instructions, signatures):
        yield from _members(module)


def _members(module: ModuleType) -> Iterator[str]:
    own = [c for c in vars(module).values() if isinstance(c, type)]
    for holder in (module, *(c for c in own if c.__module__ == module.__name__)):
        for name, value in vars(holder).items():
            if isinstance(value, FunctionType):
                yield f"{name} {_text_of(value)}"
            elif name.isupper():
                yield f"{name} {value!r}"


def _text_of(function: FunctionType) -> str:
    code = function.__code__
    file = _digest(instructions.text_of(code.co_filename))
    return f"{file} {function.__name__} {code.co_firstlineno}"


@functools.lru_cache(maxsize=64)
def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()
