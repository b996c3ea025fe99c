"""Compares a value of a real node with the one that a pre-state has in its place.

The proof compares constants, too. This module shares no code with that, or one bug would hit both.

A field that the proof takes for a constant, such as a quorum test, must be the same in each real
node. `==` cannot tell: it equates 1 and True, and never equates two closures. So the comparison
goes through classes, fields, items and closures, and names the first part that differs.
"""

import ast
import inspect
import sys
from collections import deque
from collections.abc import Collection
from dataclasses import dataclass
from enum import Enum
from functools import cache
from math import isclose
from operator import is_
from types import FunctionType, MethodType
from typing import Any

from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.code.attributes import Trusted
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.confinement import shown

SCALARS = frozenset({int, bool, float, bytes, type(None)})


@dataclass
class Mismatch(Exception):
    """A real node is no pre-state."""

    path: str
    """The part that shows it, as in `Proposer._tally.is_enough`."""
    problem: str

    def __str__(self) -> str:
        return f"{self.path} {self.problem}"


class Constants:
    """One comparison of values.

    If a view has built the assumed one, it may differ where a path leaves that open: a list of
    nodes has any order there, and a time is a real number without rounding.
    """

    def __init__(self, package: str, is_built: bool = False) -> None:
        self._package = package
        self._is_built = is_built
        self._entered: dict[tuple[int, int], object] = {}

    def compare(self, path: str, real: Any, assumed: Any) -> None:
        """Raise Mismatch unless two values have the same classes and contents."""
        if real is assumed or isinstance(assumed, Trusted):  # the latter is any caller's object
            return
        kind = type(real)
        if self._is_built and {kind, type(assumed)} in ({float}, {float, int}):
            is_equal = isclose(real, assumed, abs_tol=1e-6)
        elif kind is not type(assumed):
            raise other_class(path, real, assumed)
        elif kind in SCALARS or isinstance(real, set | frozenset | Enum | type):
            is_equal = real == assumed
        elif kind is str:
            is_equal = real == assumed or self._is_unknown(real, assumed)
        elif (id(real), id(assumed)) in self._entered:
            return
        else:
            self._entered[id(real), id(assumed)] = real, assumed  # this keeps their ids in use
            is_equal = self._compare_parts(path, real, assumed)
        if not is_equal:
            raise Mismatch(path, f"is {_shown(real)}, but the proof assumes {_shown(assumed)}")

    def _compare_parts(self, path: str, real: Any, assumed: Any) -> bool:
        """Returns whether two values of one class have the same form."""
        if isinstance(real, list | tuple | deque):
            return self._compare_items(path, real, assumed)
        if type(real) is FunctionType and real.__code__ is not assumed.__code__:
            return False
        parts = _parts_of(real)
        others = _parts_of(assumed)
        if parts is None or others is None:
            return bool(real == assumed)
        if parts.keys() != others.keys():
            return False
        for name, part in parts.items():
            if part is not others[name]:
                self.compare(f"{path}.{name}", part, others[name])
        return True

    def _compare_items(self, path: str, real: Collection[Any], assumed: Collection[Any]) -> bool:
        if len(real) != len(assumed):
            return False
        if all(map(is_, real, assumed)):
            return True
        if self._is_built and type(real) in (list, tuple):
            real = sorted(real, key=shown)
            assumed = sorted(assumed, key=shown)
        for position, (item, other) in enumerate(zip(real, assumed, strict=True)):
            self.compare(f"{path}[{position}]", item, other)
        return True

    def _is_unknown(self, real: str, assumed: str) -> bool:
        """Of a formatted string, such as a label with the term, a path knows no content."""
        literals = _strings_in(self._package)
        return real not in literals and assumed not in literals


def other_class(path: str, real: object, assumed: object) -> Mismatch:
    """The mismatch of two values whose classes differ."""
    found = type(real).__qualname__
    expected = type(assumed).__qualname__
    return Mismatch(path, f"has the class {found}, but the proof assumes {expected}")


def _parts_of(value: Any) -> dict[Any, object] | None:
    """What a value holds, by name. None if only `==` can tell."""
    if isinstance(value, dict):
        return value
    if type(value) is FunctionType:
        cells = zip(value.__code__.co_freevars, value.__closure__ or (), strict=True)
        defaults = {"__defaults__": value.__defaults__, "__kwdefaults__": value.__kwdefaults__}
        return {name: cell.cell_contents for name, cell in cells} | defaults
    if type(value) is MethodType:
        return {"__func__": value.__func__, "__self__": value.__self__}
    if not is_python(type(value).__module__):
        return fields_of(value)
    try:  # two equal results of `partial` or `attrgetter` differ for `==`
        return {"__reduce__()": value.__reduce__()}
    except TypeError:
        return None


def _shown(value: object) -> str:
    return value.__qualname__ if isinstance(value, FunctionType) else shown(value)


@cache
def _strings_in(package: str) -> set[object]:
    modules = [each for name, each in sys.modules.items() if name.startswith(f"{package}.")]
    nodes = [node for each in modules for node in ast.walk(ast.parse(inspect.getsource(each)))]
    return {node.value for node in nodes if isinstance(node, ast.Constant)}
