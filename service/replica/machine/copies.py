"""Copies of results and answers, so that a caller shares nothing mutable with the user's object."""

import dataclasses
from collections import OrderedDict
from collections.abc import Collection, Mapping
from contextlib import suppress
from copy import deepcopy
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from types import MappingProxyType
from typing import Any
from uuid import UUID

from ionian.service.replica.machine.values import SCALARS

_ATOMS = SCALARS | {object, date, datetime, time, timedelta, Decimal, UUID}
"""Immutable types. A bare `object` is a sentinel, which is known by its identity."""
_VIEWS = {
    type(getattr(kind(), name)()): name
    for kind in (dict, OrderedDict)
    for name in ("keys", "values", "items")
}


def copied(value: object) -> object:
    """A deep copy. It shares the parts that are immutable, and those that Python cannot copy."""
    if type(value) in _ATOMS:
        return value
    with suppress(RecursionError):
        return _copy(value, {})
    return value


def _copy(value: Any, memo: dict[int, object]) -> object:
    """`deepcopy` alone would be many times slower, and would fail as a whole for one item."""
    kind = type(value)
    if kind in _ATOMS:
        return value
    if id(value) in memo:
        return memo[id(value)]
    if kind is list:
        items: list[object] = []
        memo[id(value)] = items  # first, since it may contain itself
        items += _copies(value, memo)
        return items
    if kind is dict:
        pairs: dict[object, object] = {}
        memo[id(value)] = pairs
        pairs.update(_pairs(value, memo))
        return pairs
    if _is_immutable(value, memo):
        return value
    if kind in (tuple, set, frozenset):
        return memo.setdefault(id(value), kind(_copies(value, memo)))
    if kind is MappingProxyType:
        return MappingProxyType(_pairs(value, memo))
    if kind in _VIEWS:
        return getattr(_pairs(value.mapping, memo), _VIEWS[kind])()
    return _deep_copy(value, memo)


def _deep_copy(value: object, memo: dict[int, object]) -> object:
    known = len(memo)
    try:
        return deepcopy(value, memo)
    except Exception:  # for a lock or a connection, or from a method of the user's class
        while len(memo) > known:  # these copies are unfinished
            memo.popitem()
        return value


def _copies(items: Collection[object], memo: dict[int, object]) -> Collection[object]:
    return items if _are_atoms(items) else [_copy(item, memo) for item in items]


def _pairs(items: Mapping[object, object], memo: dict[int, object]) -> dict[object, object]:
    return dict(zip(_copies(items.keys(), memo), _copies(items.values(), memo), strict=True))


def _are_atoms(items: Collection[object]) -> bool:
    return _ATOMS.issuperset(map(type, items))


def _is_immutable(value: object, memo: dict[int, object]) -> bool:
    if type(value) in _ATOMS or isinstance(value, Enum) or memo.get(id(value)) is value:
        return True
    parts = _parts_if_frozen(value)
    if parts is None:
        return False
    if _are_atoms(parts):
        return True
    if not all(_is_immutable(part, memo) for part in parts):
        return False
    memo[id(value)] = value  # a graph may have exponentially many paths to it
    return True


def _parts_if_frozen(value: Any) -> Collection[object] | None:
    if isinstance(value, tuple | frozenset) and not hasattr(value, "__dict__"):
        return value
    parameters = getattr(type(value), "__dataclass_params__", None)
    if parameters is None or not parameters.frozen:
        return None
    fields = [getattr(value, field.name, None) for field in dataclasses.fields(value)]
    return [*fields, *getattr(value, "__dict__", {}).values()]
