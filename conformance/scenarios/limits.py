"""Makes the limits in the code of an implementation small, such as the most entries in a batch.

A bug beyond a limit of 4,096 entries shows only in a run with more entries. With a limit of 2, it
shows at once. `large_numbers.py` decides which numbers are limits.
"""

import ast
import functools
import inspect
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from copy import deepcopy
from pathlib import Path
from types import CodeType, FunctionType, ModuleType

from ionian.conformance.scenarios.large_numbers import (
    LARGE,
    SETTINGS,
    LargeNumber,
    large_numbers,
    value_of,
)
from ionian.folders import path_of
from ionian.platforms import engine_lock

type Small = frozenset[tuple[int, int]]
"""Pairs of a number in the code and its current value."""

_WRAPPED = ("__wrapped__", "fget", "fset", "func")
"""Where decorators and properties keep their functions."""


_small: dict[str, dict[int, int]] = {}
"""For each package: what its limits are currently, by their values in the code."""
_changes = ExitStack()
"""Closing it restores them."""


def limits_of(package: str) -> list[str]:
    """The names of the limits in a package. A limit without a name is named by its value."""
    return [number.name for number in numbers_of_limits(package)]


def equal_limits(package: str, name: str) -> list[str]:
    """The names of all constants that become small together with a limit, including its own."""
    equal = [number.constants for number in _numbers(package) if name in number.constants]
    return [*dict.fromkeys(equal[0])] if equal else [name]


def prepare_limits(package: str) -> None:
    """Read the source of a package ahead of its first run."""
    _numbers(package)
    for module in _modules(package):
        _literals_in_functions(module)


def numbers_of_limits(package: str) -> list[LargeNumber]:
    """The same limits, each with its value and all of its names."""
    return [number for number in _numbers(package) if number.is_limit]


def fixed_numbers(package: str) -> list[str]:
    """The large numbers that no run makes small, each with its place if it has no name."""
    numbers = _numbers(package)
    fixed = [number for number in numbers if not number.is_limit]
    found = [n.name if n.constants else f"{n.value} at {n.place}" for n in fixed]
    written = {number.value for number in numbers}
    for module in _modules(package):  # a constant may be computed, as in `1 << BITS`
        values = {name: value for name, value in vars(module).items() if type(value) is int}
        found += [name for name, value in values.items() if value in LARGE and value not in written]
    return [*dict.fromkeys(found)]


def set_limit(package: str, name: str, value: int) -> None:
    """Change a limit, given by a name or by its digits. Without such a limit, nothing happens."""
    for number in _numbers(package):
        if name in (*number.constants, str(number.value)):
            _small.setdefault(package, {})[number.value] = value
    # One function may hold several limits, so all are changed again.
    _changes.close()
    for changed, small in _small.items():
        _lower(changed, small)


def small_limits(module: ModuleType) -> Small:
    """The numbers within the functions of a module that are small currently."""
    for package, small in _small.items():
        if module in _modules(package):
            return frozenset((n, small[n]) for n in small if n in _literals_in_functions(module))
    return frozenset()


@contextmanager
def limits_restored() -> Iterator[None]:
    """Afterwards, all limits are again those in the code. No other thread sees them before."""
    with engine_lock.held():
        try:
            yield
        finally:
            _small.clear()
            _changes.close()


def _lower(package: str, small: dict[int, int]) -> None:
    """Change some values: in constants, in defaults, and in the bodies of functions."""

    def change(owner: object, attribute: str, value: object) -> None:
        _changes.callback(setattr, owner, attribute, getattr(owner, attribute))
        setattr(owner, attribute, value)

    def is_changed(value: object) -> bool:
        return type(value) is int and value in small

    for module in _modules(package):
        recompiled = lowered_code(module, small_limits(module))
        for owner in _namespaces(module):
            for name, value in vars(owner).items():
                if type(value) is int and value in small and not name.startswith("__"):
                    change(owner, name, small[value])
        for function in _functions(module):
            defaults, named = function.__defaults__ or (), function.__kwdefaults__ or {}
            if (defaults or named) and any(map(is_changed, (*defaults, *named.values()))):
                defaults = tuple(small[v] if is_changed(v) else v for v in defaults)
                named = {k: small[v] if is_changed(v) else v for k, v in named.items()}
                change(function, "__defaults__", defaults)
                change(function, "__kwdefaults__", named)
            if recompiled and function.__code__ in recompiled:
                change(function, "__code__", recompiled[function.__code__])


class _Lower(ast.NodeTransformer):
    """Replaces numbers in the source."""

    def __init__(self, small: dict[int, int]) -> None:
        self._small = small

    def visit(self, node: ast.AST) -> ast.AST:
        value = value_of(node)
        if value is None:
            return self.generic_visit(node)
        return ast.copy_location(ast.Constant(self._small.get(value, value)), node)


@functools.cache
def lowered_code(module: ModuleType, small: Small) -> dict[CodeType, CodeType]:
    """The original and the recompiled code of each function that contains a lowered number."""
    if not small:
        return {}
    tree, lowered = _tree(module), deepcopy(_tree(module))
    _Lower(dict(small)).visit(lowered)
    file = inspect.getfile(module)
    old, new = (nested_code(compile(t, file, "exec", dont_inherit=True)) for t in (tree, lowered))
    return {before: after for before, after in zip(old, new, strict=True) if before != after}


def nested_code(code: CodeType) -> Iterator[CodeType]:
    """All code objects within one."""
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            yield inner
            yield from nested_code(inner)


@functools.cache
def _literals_in_functions(module: ModuleType) -> set[int | None]:
    functions = [node for node in ast.walk(_tree(module)) if isinstance(node, ast.FunctionDef)]
    return {value_of(node) for function in functions for node in ast.walk(function)}


@functools.cache
def _functions(module: ModuleType) -> list[FunctionType]:
    """The functions and methods of a module, also behind properties and decorators."""
    found = [value for owner in _namespaces(module) for value in vars(owner).values()]
    for value in found:  # the list grows by what each value wraps
        found += [getattr(value, name) for name in _WRAPPED if hasattr(value, name)]
    return [f for f in found if isinstance(f, FunctionType) and f.__module__ == module.__name__]


@functools.cache
def _namespaces(module: ModuleType) -> list[object]:
    """A module and its classes."""
    classes = [value for value in vars(module).values() if isinstance(value, type)]
    own = [cls for cls in classes if cls.__module__ == module.__name__]
    return [module, *(cls for cls in own if cls.__name__ != SETTINGS)]


@functools.cache
def _numbers(package: str) -> list[LargeNumber]:
    trees = {}
    for module in _modules(package):
        is_package = hasattr(module, "__path__")
        file = path_of(module.__name__) + ("/__init__.py" if is_package else ".py")
        trees[file] = _tree(module)
    return large_numbers(trees)


@functools.cache
def _tree(module: ModuleType) -> ast.Module:
    """The source of a module; none if it is compiled."""
    file = inspect.getsourcefile(module)
    return ast.parse(Path(file).read_bytes() if file else "")


@functools.cache
def _modules(package: str) -> list[ModuleType]:
    loaded = sorted(sys.modules.items())
    return [module for name, module in loaded if f"{name}.".startswith(f"{package}.")]
