"""Checksums of how a release lays out its state.

During a rolling upgrade, the snapshots of two correct nodes may differ: the new release has added a
field, and has perhaps begun to fill it. These checksums tell that apart from a real difference.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import islice
from types import CodeType
from typing import Any
from zlib import crc32

from ionian.impl.runtime.machine.defaults import Defaults

_DEPTH = 3
_WIDTH = 64


def of_classes(defaults: Defaults) -> int:
    """For the fields of the declared classes, and the defaults that are not settled yet."""
    records = defaults.for_log.declared.records
    fields = sorted((kind.__name__, sorted(record.fields)) for kind, record in records.items())
    unsettled = sorted(defaults.provisional.union(defaults.unrecorded()))
    return _checksum([fields, [(key, defaults.own[key]) for key in unsettled]])


def of_initial_state(state: object) -> int:
    """For the outermost containers of a new object's snapshot, without the values in them."""
    return _checksum(_outline(state, _DEPTH))


def of_code(machine: object, state: object) -> int:
    """For what a new object and its code call the parts of that snapshot."""
    names = set(getattr(machine, "__dict__", ()))
    keys = set(_names(_outline(state, _DEPTH)))
    for owner in type(machine).__mro__:
        for method in ("__init__", "snapshot", "restore"):
            found = _names(getattr(vars(owner).get(method), "__code__", None))
            # The other strings of a constructor are initial values.
            names.update(keys.intersection(found) if method == "__init__" else found)
    return _checksum(sorted(names))


def _outline(value: Any, depth: int) -> object:
    if depth and type(value) is dict and len(value) <= _WIDTH:
        named = sorted(key for key in value if type(key) is str)
        return {key: _outline(value[key], depth - 1) for key in named}
    if depth and type(value) in (list, tuple):
        return [_outline(item, depth - 1) for item in islice(value, _WIDTH)]
    return None


def _names(constant: object) -> Iterator[str]:
    if isinstance(constant, str):
        yield constant
    elif isinstance(constant, CodeType):
        yield from _names((constant.co_names, constant.co_consts))
    elif isinstance(constant, dict):
        yield from _names(list(constant.items()))
    elif isinstance(constant, tuple | list):
        for item in constant:
            yield from _names(item)


def _checksum(plain: object) -> int:
    return crc32(ascii(plain).encode())
