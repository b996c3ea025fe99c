"""The canonical form of a command's outcome, which nodes compare to detect divergence.

A false alarm stops a healthy node. So only values count here: no address, `repr` or `hash()`, no
order of a set or dict, and no text of an exception. Nor does the kind of a container count, since
a correct `restore` may bring a list back in place of a deque.

Nodes of different releases compare these forms, so they must never change. Each entry says whether
its results take these, or those of `named_outcomes.py`.

These are compared by value: plain values and their subclasses, frozendicts, deques, enums,
decimals, fractions, UUIDs, dates, times, paths, and the compared fields of dataclasses and msgspec
structs. For any other object, only the class name is compared. The comparison goes 16 levels deep
and covers at most 65,536 items; for a larger container, it covers only the length.
"""

import dataclasses
import math
from collections import deque
from collections.abc import Collection
from contextlib import suppress
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from hashlib import blake2b
from operator import length_hint
from pathlib import PurePath
from typing import Any
from uuid import UUID

from msgspec import Struct, msgpack

from ionian.service.replica.errors import Unreadable
from ionian.service.replica.machine import values
from ionian.service.replica.machine.declared_types import MAPPINGS

AS_THEY_ARE = frozenset({type(None), bool, int, str, bytes})
"""A result of these types is its own form. Floats are not, since NaNs differ between processors."""

_MAX_ITEMS = 1 << 16
"""Bounds the work for one result, even for a graph with many paths to the same object."""
_MAX_DEPTH = 16
_LONG_BYTES = 1 << 16
"""From this length on, MessagePack gives bytes the head C6 with a length in four bytes."""
_SEQUENCES = (list, tuple, deque)
_BY_FORMAT = (Enum, Decimal)
_KNOWN_BY_TEXT = (Decimal, Fraction, UUID, date, time, timedelta, PurePath)
_encode = msgpack.Encoder().encode


def of_error(error: Exception) -> object:
    """The form of an exception that `apply` raised."""
    return ["raised", type(error).__name__]


def checksum(index: int, forms: list[object]) -> int:
    """A 32-bit checksum of the forms of one entry's commands."""
    if max(map(length_hint, forms), default=0) >= _LONG_BYTES:
        with suppress(OverflowError, UnicodeEncodeError):
            return _checksum_in_place(index, forms)
    return int.from_bytes(blake2b(encode([index, forms]), digest_size=4).digest())


def _checksum_in_place(index: int, forms: list[object]) -> int:
    """The same, without a copy of long bytes. If msgspec runs out of memory, the process dies."""
    hashed = blake2b(_encode([index, [None] * len(forms)])[: -len(forms)], digest_size=4)
    for form in forms:
        if type(form) is bytes and len(form) >= _LONG_BYTES:
            hashed.update(b"\xc6" + len(form).to_bytes(4))
            hashed.update(form)
        else:
            hashed.update(_encode(form))
    return int.from_bytes(hashed.digest())


class Forms:
    """The forms of format 1."""

    def __init__(self) -> None:
        self.has_met_class = False
        """Whether a result had a record, a decimal or an enum. Only there do the formats differ."""

    def of_result(self, result: object) -> object:
        """The form of a result. Later commands cannot change it."""
        if type(result) in AS_THEY_ARE:
            return result
        try:
            return self._form(result, _MAX_ITEMS, 0)
        except MemoryError, Unreadable:
            raise
        except Exception:  # from a method of the user's class; the command itself has succeeded
            return ["object", type(result).__name__]

    def _form(self, value: Any, room: int, depth: int) -> object:
        """The form of a value that needs conversion."""
        if depth == _MAX_DEPTH:
            return ["nested"]
        if isinstance(value, _SEQUENCES):
            return ["sequence", len(value), self._forms(value, room, depth)]
        if isinstance(value, MAPPINGS):
            return ["dict", len(value), _in_order(self._pairs(value, room // 2, depth))]
        if isinstance(value, float):
            return ["nan"] if math.isnan(value) else float(value)
        if isinstance(value, set | frozenset):
            return ["set", len(value), _in_order(self._forms(value, room, depth))]
        if is_record(value):
            self.has_met_class = True
            return self._of_record(value, room, depth)
        if isinstance(value, _BY_FORMAT):
            self.has_met_class = True
            return self._of_member(value) if isinstance(value, Enum) else self._of_decimal(value)
        return _form_of_atom(value)

    def _forms(self, items: Collection[object], room: int, depth: int) -> list[object]:
        """Split the budget evenly among the items, so their order does not affect the form."""
        if len(items) > room:
            return []
        if AS_THEY_ARE.issuperset(map(type, items)):
            return list(items)
        share = room // len(items)
        return [x if type(x) in AS_THEY_ARE else self._form(x, share, depth + 1) for x in items]

    def _pairs(self, items: dict[object, object], room: int, depth: int) -> Collection[object]:
        if len(items) <= room and AS_THEY_ARE.issuperset(map(type, [*items, *items.values()])):
            return items.items()  # the usual case, in half of the time
        keys = self._forms(items.keys(), room, depth)
        return list(zip(keys, self._forms(items.values(), room, depth), strict=True))

    def _of_record(self, record: Any, room: int, depth: int) -> object:
        items = [getattr(record, name) for name in compared_fields(record)]
        # Records often point at each other, so they get a smaller budget than containers.
        return ["record", type(record).__name__, self._forms(items, room // 2, depth)]

    def _of_member(self, member: Enum) -> object:
        return _form_of_atom(member)

    def _of_decimal(self, number: Decimal) -> object:
        return _form_of_atom(number)


def _in_order(forms: Collection[object]) -> list[bytes]:
    try:
        return sorted(map(_encode, forms))
    except OverflowError, UnicodeEncodeError:
        return sorted(map(encode, forms))


def is_record(value: object) -> bool:
    """Whether a value is compared by its fields."""
    return isinstance(value, Struct) or dataclasses.is_dataclass(value)


def compared_fields(record: Any) -> list[str]:
    """What `==` would look at, in a record or in its class."""
    if hasattr(record, "__struct_config__"):
        return list(record.__struct_fields__) if record.__struct_config__.eq else []
    fields = dataclasses.fields(record) if record.__dataclass_params__.eq else ()
    return [field.name for field in fields if field.compare]


def _form_of_atom(value: object) -> object:
    if isinstance(value, int):
        return int(value)
    if isinstance(value, str):
        return str.__str__(value)
    if isinstance(value, bytes | bytearray):
        return bytes(value)
    if isinstance(value, Enum):
        return ["member", value.name]
    if isinstance(value, datetime) and value.utcoffset() is not None:
        return ["text", str(value.astimezone(UTC))]  # machines differ in their time zones
    if isinstance(value, _KNOWN_BY_TEXT):
        return ["text", str(value)]
    return ["object", type(value).__name__]


def encode(form: object) -> bytes:
    """The bytes of a form."""
    try:
        return _encode(form)
    except OverflowError, UnicodeEncodeError:  # rare, so only now look at each item
        return _encode(_encodable(form))


def _encodable(form: object) -> object:
    """MessagePack has no large integers, and no strings with half a surrogate pair."""
    if isinstance(form, list | tuple):
        return list(map(_encodable, form))
    if isinstance(form, str):
        return ["str", form.encode(errors="surrogatepass")]
    return ["int", values.encode(form)] if isinstance(form, int) else form
