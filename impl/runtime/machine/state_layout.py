"""Checksums of how a release lays out its state.

During a rolling upgrade, the snapshots of two correct nodes may differ: the new release has added a
field, and has perhaps begun to fill it. These checksums tell that apart from a real difference.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import islice
from types import CodeType
from typing import Any, TypeAlias
from zlib import crc32

from ionian.impl.runtime.machine.defaults import Defaults, key_of

_DEPTH = 3
_MAX_PATHS = 256

_Path: TypeAlias = tuple[str | int, ...]


def of_classes(defaults: Defaults) -> dict[str, int]:
    """For each dataclass: its fields, and those of its defaults that are not settled yet."""
    unsettled = {key: defaults.own[key] for key in (*defaults.provisional, *defaults.unrecorded())}
    return {
        kind.__name__: _checksum(
            [(name, unsettled.get(key_of(kind.__name__, name))) for name in sorted(record.fields)]
        )
        for kind, record in defaults.for_log.declared.records.items()
    }


def of_initial_state(state: object) -> frozenset[int]:
    """For each field in the outermost containers of a new object's snapshot: its path."""
    return frozenset(map(_checksum, _paths(state)))


def of_code(machine: object, state: object) -> int:
    """For what a new object and its code call the parts of that snapshot."""
    names = set(getattr(machine, "__dict__", ()))
    keys = {key for path in _paths(state) for key in path if isinstance(key, str)}
    for owner in type(machine).__mro__:
        for method in ("__init__", "snapshot", "restore"):
            found = _names(getattr(vars(owner).get(method), "__code__", None))
            # The other strings of a constructor are initial values.
            names.update(keys.intersection(found) if method == "__init__" else found)
    return _checksum(sorted(names))


def _paths(state: object) -> list[_Path]:
    return list(islice(_leaves(state, ()), _MAX_PATHS))


def _leaves(value: Any, path: _Path) -> Iterator[_Path]:
    """An empty container is a leaf, so a state in which it is filled has not gained a field."""
    items: list[tuple[Any, object]] = []
    if type(value) in (dict, list, tuple) and len(path) < _DEPTH and len(value) <= _MAX_PATHS:
        if type(value) is dict:
            items = [(key, value[key]) for key in sorted(k for k in value if type(k) is str)]
        elif type(value) is tuple or not path:  # the items of an inner list are data
            items = list(enumerate(value))
    if not items:
        yield path
    for key, item in items:
        yield from _leaves(item, (*path, key))


def _names(constant: object) -> Iterator[str]:
    if isinstance(constant, str):
        yield constant
    elif isinstance(constant, CodeType):
        yield from _names((constant.co_names, constant.co_consts))
    elif isinstance(constant, tuple):
        for item in constant:
            yield from _names(item)


def _checksum(plain: object) -> int:
    return crc32(ascii(plain).encode())
