"""Computes the cache key of a function's LLVM IR, much faster than lowering the function.

The description follows the live objects, as `lowering.py` does. So it changes with any file that
holds a called function, and also when a function or a constant is replaced in memory. It has the
layout of each class of records that a function names or declares, and of those in their fields.
"""

from __future__ import annotations

import functools
import hashlib
from collections.abc import Callable, Iterator
from types import FunctionType, ModuleType

import numpy as np

from ionian.model_check.explore.native import kernel_types, records
from ionian.model_check.explore.native.compiling import (
    addresses,
    expressions,
    instructions,
    lowering,
    signatures,
)


def identity(function: Callable[..., object]) -> str:
    """A digest of a function, of all that it names, and of the translator."""
    parts = [*_translator(), *_described(function, (), {}, signatures.Annotations())]
    return hashlib.sha256("\n".join(parts).encode()).hexdigest()


def _described(
    value: object, names: tuple[str, ...], seen: dict[int, int], declared: signatures.Annotations
) -> Iterator[str]:
    """A value of the module, for a function that uses these names of globals and attributes."""
    if isinstance(value, np.ndarray):
        yield f"{value.dtype} {value.shape} {hashlib.sha256(value.tobytes()).hexdigest()}"
    elif id(value) in seen:
        yield f"number {seen[id(value)]}"
    elif isinstance(value, type) and issubclass(value, records.Record):
        seen[id(value)] = len(seen)
        yield from _layout(value, seen, declared)
    elif isinstance(value, FunctionType):
        seen[id(value)] = len(seen)
        yield _text_of(value)
        for name in value.__annotations__:
            for kind in declared.kinds(value, name):
                yield from _described(kind, (), seen, declared)
        used = value.__code__.co_names
        for name in filter(value.__globals__.__contains__, used):
            yield name
            yield from _described(value.__globals__[name], used, seen, declared)
    elif isinstance(value, ModuleType) or callable(value):
        # Not its `repr`: that may contain an address, which differs in each process.
        yield getattr(value, "__name__", type(value).__name__)
        for name in () if value is np else names:
            if hasattr(value, name):
                others = tuple(other for other in names if other != name)
                yield name
                yield from _described(getattr(value, name), others, seen, declared)
    else:
        yield f"{type(value).__name__} {value!r}"


def _layout(
    kind: type[records.Record], seen: dict[int, int], declared: signatures.Annotations
) -> Iterator[str]:
    """The bases, constants, methods and fields of a class of records."""
    for base in kind.__mro__[:-1]:
        yield base.__name__
        for name, member in vars(base).items():
            value = member.__func__ if isinstance(member, staticmethod) else member
            is_method = isinstance(value, FunctionType) and base.__module__ != records.__name__
            if is_method or isinstance(value, int | np.integer | np.ndarray):
                yield name
                yield from _described(value, (), seen, declared)
    yield from _described(kind.ELEMENT, (), seen, declared)
    for name, field in kind.LAYOUT.items():
        yield f"{name} {field.offset} {field.is_inline}"
        yield from _described(field.kind, (), seen, declared)


def _translator() -> Iterator[str]:
    """The types of kernels, and the functions, methods and constants of the lowering."""
    yield _digest(instructions.text_of(kernel_types.__file__))
    yield _digest(instructions.text_of(records.__file__))
    for module in (lowering, expressions, addresses, instructions, signatures):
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
