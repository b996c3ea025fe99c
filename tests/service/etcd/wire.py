"""Reads the fields of a response as they were sent.

Python's protobuf hides what other libraries trip over. It merges a field that occurs twice, and
cannot tell a zero that was sent from one that was left out.
"""

from dataclasses import dataclass, replace
from io import BytesIO

from google.protobuf.message import Message

from tests.service.etcd import clients

VARINT = 0
LENGTH_DELIMITED = 2


@dataclass(frozen=True)
class Field:
    """One occurrence of a field."""

    path: str
    """From the response down, such as `header.revision`."""
    value: int | bytes | list[Field] | None
    """None if it is masked."""


@dataclass(frozen=True)
class Response:
    message: Message
    data: bytes

    def fields(self):
        """In the order of the wire. Fails if a singular field occurs twice, at any depth."""
        return _fields(self.message.DESCRIPTOR, self.data, prefix="")


class Client(clients.Client):
    """Its calls return a `Response`."""

    def decode(self, kind, data):
        return Response(kind.FromString(data), data)


def _fields(descriptor, data, prefix):
    stream = BytesIO(data)
    fields = []
    taken = set()
    while stream.tell() < len(data):
        number, wire_type = divmod(_varint(stream), 8)
        assert number in descriptor.fields_by_number, f"etcd has no field {prefix}{number}"
        declared = descriptor.fields_by_number[number]
        path = prefix + declared.name
        is_repeated = declared.default_value == []  # protobuf 5 and 7 share no name for this
        if not is_repeated:
            place = (declared.containing_oneof or declared).name
            assert place not in taken, f"{prefix}{place} occurs twice"
            taken.add(place)
        assert wire_type in (VARINT, LENGTH_DELIMITED), f"{path} has the wire type {wire_type}"
        value = _varint(stream) if wire_type == VARINT else stream.read(_varint(stream))
        if declared.message_type is not None:
            value = _fields(declared.message_type, value, f"{path}.")
        fields.append(Field(path, value))
    return fields


def _varint(stream):
    (byte,) = stream.read(1)
    return byte if byte < 128 else byte - 128 + 128 * _varint(stream)


def masked(fields, paths):
    """The fields without the values at some paths. A zero or an empty string stays visible."""

    def mask(field):
        if isinstance(field.value, list):
            return replace(field, value=masked(field.value, paths))
        return replace(field, value=None) if field.value and field.path in paths else field

    return [mask(field) for field in fields]


def sorted_at(fields, path):
    """The fields, with the items of one list sorted within the places that they have."""
    items = iter(sorted((field for field in fields if field.path == path), key=repr))
    return [next(items) if field.path == path else field for field in fields]
