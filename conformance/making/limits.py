"""Limits that stand in the code of an implementation, such as the most entries in one batch. A run can make them small.

A mistake beyond a limit of 4,096 entries shows only in a run with more entries. With a limit of 2, it shows at once.
"""

from __future__ import annotations

import functools
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from types import ModuleType

_NAME = re.compile(r"(^|_)(MAX|MOST|LIMIT)(_|$)")
_VALUES = range(64, 1 << 21)
"""Smaller limits are reached by every run. Larger numbers are bounds of a type."""
_in_the_code: dict[tuple[str, str], int] = {}
"""The limits that are changed at present: module, name and the value in the code."""


def limits_of(package: str) -> list[str]:
    """The names of the limits in a package. A refactor may remove or rename them."""
    return sorted({name for module in _modules(package) for name, value in vars(module).items() if _is_limit(name, value)})


def set_limit(package: str, name: str, value: int) -> None:
    """Change a limit in all modules of a package that use it. Without such a limit, nothing happens."""
    for module in _modules(package):
        if name in vars(module):
            _in_the_code.setdefault((module.__name__, name), vars(module)[name])
            setattr(module, name, value)


@contextmanager
def limits_restored() -> Iterator[None]:
    """Afterwards, all limits are again those in the code."""
    try:
        yield
    finally:
        while _in_the_code:
            (module, name), value = _in_the_code.popitem()
            setattr(sys.modules[module], name, value)


def _is_limit(name: str, value: object) -> bool:
    return type(value) is int and value in _VALUES and _NAME.search(name) is not None


@functools.cache
def _modules(package: str) -> list[ModuleType]:
    return [module for name, module in sorted(sys.modules.items()) if f"{name}.".startswith(f"{package}.")]
