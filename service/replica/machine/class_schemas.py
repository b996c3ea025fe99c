"""Describes what a member can decode: the schemas (`Shape`) of its classes, and its time zones."""

import zlib
from collections.abc import Collection
from datetime import datetime, time
from enum import Enum, Flag
from typing import Any, Literal

from msgspec import Struct, msgpack

from ionian.service.replica.errors import Unreadable
from ionian.service.replica.machine import time_zones
from ionian.service.replica.machine.declared_types import Bits, Declared
from ionian.service.replica.machine.defaults import Defaults, Encoded, key_of
from ionian.service.replica.machine.values import Codec

MAX_ANNOUNCED = 64 << 10
"""The limit on the compressed schemas, in bytes. They must fit into a handshake."""
_MAX_DEFAULTS = 16 << 10


class Shape(Struct, frozen=True, array_like=True):
    """The schema of a class: the properties that decide which values it can decode."""

    kind: Literal["record", "enum", "flag", "moment", "other"]
    names: frozenset[str] = frozenset()
    """Its fields or enum members. For a time, the time zones that the machine has."""
    required: frozenset[str] = frozenset()
    """The fields without a fixed default."""


def shapes_of(declared: Declared) -> dict[str, Shape]:
    """The shapes by the names of their classes."""
    return {kind.__name__: _shape(kind, declared) for kind in declared.forms}


def _shape(kind: type, declared: Declared) -> Shape:
    if record := declared.records.get(kind):
        fields = frozenset(record.fields)
        return Shape("record", fields, fields.difference(record.defaults))
    if issubclass(kind, Enum):
        return Shape("flag" if issubclass(kind, Flag) else "enum", frozenset(kind.__members__))
    return Shape("moment", time_zones.available()) if kind in (datetime, time) else Shape("other")


def announce(declared: Declared) -> bytes:
    """The shapes as bytes. Raises TypeError if they are too many."""
    data = zlib.compress(msgpack.encode(shapes_of(declared), order="deterministic"))
    if len(data) > MAX_ANNOUNCED:
        size = f"the names in replicated_types take {len(data)} bytes"
        raise TypeError(
            f"{size}, and the limit is {MAX_ANNOUNCED}; use strings for the largest enum"
        )
    return data


def announced(data: bytes) -> dict[str, Shape]:
    """The shapes in these bytes."""
    return msgpack.decode(zlib.decompress(data), type=dict[str, Shape])


def announce_defaults(own: Encoded) -> bytes:
    """A node's defaults as bytes. If they are too large, the smallest ones."""
    announced = {}
    room = _MAX_DEFAULTS
    for key, data in sorted(own.items(), key=lambda pair: len(pair[1])):
        room -= len(key) + len(data)
        if room >= 0:
            announced[key] = data
    return msgpack.encode(announced) if announced else b""


def announced_defaults(data: bytes) -> Encoded:
    """The defaults in these bytes."""
    return msgpack.decode(data, type=Encoded) if data else {}


class Foreign(Declared):
    """The classes of another member. It makes no values, but fails where that member would."""

    def __init__(
        self, shapes: dict[str, Shape], own: dict[str, Shape], defaults: Defaults | None = None
    ) -> None:
        super().__init__(())
        self._shapes = shapes
        self._own = own
        self._defaults = defaults
        self.codec = Codec(self)

    def fields_of(self, name: str) -> Collection[str]:
        """The fields that the member's class has."""
        return self._shapes[name].names if name in self._shapes else ()

    def lacks_field(self, name: str, field: str) -> bool:
        """Whether the member has the class, but not the field."""
        return name in self._shapes and field not in self.fields_of(name)

    def has_default(self, name: str, field: str) -> bool:
        """Whether the member's class has the field, with a fixed default."""
        return field in self.fields_of(name) and field not in self._shapes[name].required

    def drop(self, name: str, field: str, data: bytes) -> None:
        """The member would get the recorded default back, once its class has the field."""
        if self._defaults is not None and name in self._shapes:
            recorded = self._defaults.recorded.get(key_of(name, field), data)
            if not self._defaults.is_same(data, recorded):
                raise Unreadable(f"lacks {name}.{field}")

    def make(self, name: str, plain: Any) -> object:
        """Raise Unreadable with what the member lacks."""
        shape = self._shapes.get(name)
        own = self._own.get(name, shape)  # another member's default may have any class
        if shape is None or own is None or shape.kind != own.kind:
            raise Unreadable(f"lacks the type {name}")
        if shape.kind == "moment" and plain[2] in own.names and plain[2] not in shape.names:
            raise Unreadable(f"lacks the time zone {plain[2]}", fix="install tzdata there")
        used: Collection[str] = ()
        if shape.kind == "record":
            used = plain
        elif shape.kind == "enum":
            used = [plain]
        elif type(plain) is Bits:
            used = plain.names
        for lacking in sorted(set(used) - shape.names):
            raise Unreadable(f"lacks {name}.{lacking}")
        for needed in sorted(shape.required.difference(used)):
            raise Unreadable(f"needs {name}.{needed}", fix="give that field a fixed default")
        if shape.kind == "record" and self._defaults is not None:
            for filled in shape.names.difference(used):
                if recorded := self._defaults.recorded.get(key_of(name, filled)):
                    self.codec.decode(recorded)
        return object()
