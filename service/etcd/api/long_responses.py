"""Responses that are encoded while they are sent, and share their records with the store.

One call into C holds the GIL to its end, even in a thread. To encode or copy a large response in
one call would make the member miss its heartbeats.

The encodings of two messages, joined, are the encoding of one message with the fields of both. So
a response can be a list of *parts*, each with some of its fields.
"""

import json
from collections.abc import Callable, Iterable, Iterator, Sized
from dataclasses import dataclass
from itertools import islice
from operator import itemgetter
from typing import Any

from google.protobuf import json_format

from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import Error, EtcdError
from ionian.service.etcd.api.schema import Message

MAX_RECORD_BYTES = 1 << 30
"""The limit on the records of one response. It must never change: all members refuse alike."""
RUN_BYTES = 1 << 20
_RUN_ITEMS = 10_000
_LENGTH_BYTES = [max(1, -(-bits // 7)) for bits in range(64)]
"""The size of an encoded length, by its number of bits."""


def runs[T: Sized](items: Iterable[T]) -> Iterator[list[T]]:
    """The items, as many at a time as one call into C can take."""
    rest = iter(items)
    while run := list(islice(rest, _RUN_ITEMS)):
        yield from _halved(run)


def _halved[T: Sized](run: list[T]) -> Iterator[list[T]]:
    if len(run) == 1 or sum(map(len, run)) <= RUN_BYTES:
        yield run
    else:
        yield from _halved(run[: len(run) // 2])
        yield from _halved(run[len(run) // 2 :])


@dataclass(slots=True)
class Listed:
    """The encoded items that a message lacks. `name` is their field in `pb.Records`."""

    message: Message
    name: str
    items: list[bytes]

    def encoded(self, items: list[bytes]) -> bytes:
        """A part with some of the items."""
        fields: dict[str, Any] = {self.name: items}
        return pb.Records(**fields).SerializeToString()

    def __len__(self) -> int:
        """The size of the encoding: each item follows one byte for its field, and its length."""
        size = 0
        for start in range(0, len(self.items), _RUN_ITEMS):
            sizes = list(map(len, self.items[start : start + _RUN_ITEMS]))
            lengths = map(_LENGTH_BYTES.__getitem__, map(int.bit_length, sizes))
            size += len(sizes) + sum(lengths) + sum(sizes)
        return size


class _Nested:
    """The value of a field that is a message, or one item of such a list."""

    def __init__(self, field: Any, value: LongResponse) -> None:
        self.field = field
        self.value = value
        self.head = _varint(field.number << 3 | 2) + _varint(len(value))

    def __len__(self) -> int:
        return len(self.head) + len(self.value)


type _Part = bytes | Listed | _Nested


class LongResponse:
    """A message in parts, of which a header is the first. Its length is that of its encoding."""

    def __init__(self, kind: type[Message], parts: list[_Part]) -> None:
        self._kind = kind
        self._parts = parts
        self._size = sum(map(len, parts))

    def __len__(self) -> int:
        return self._size

    def replace_first(self, change: Callable[[bytes], bytes]) -> None:
        """Change the part with the header."""
        first = self._parts[0]
        assert isinstance(first, bytes), "each response with a list has a header"
        self._parts[0] = change(first)
        self._size += len(self._parts[0]) - len(first)

    def pieces(self) -> Iterator[bytes]:
        """The encoding."""
        for part in self._parts:
            if isinstance(part, _Nested):
                yield part.head
                yield from part.value.pieces()
            else:
                yield from _encodings(part)

    def json_pieces(self) -> Iterator[bytes]:
        """The same as `to_json` of the whole encoding."""
        yield b"{"
        last = ""
        end_of_last = b""
        for name, is_list, pieces in self._json_values():
            if name == last:
                yield b","
            else:
                yield end_of_last + (b"," if last else b"")
                yield b'"%b":%b' % (name.encode(), b"[" if is_list else b"")
            yield from pieces
            last = name
            end_of_last = b"]" if is_list else b""
        yield end_of_last + b"}"

    def _json_values(self) -> Iterator[tuple[str, bool, Iterable[bytes]]]:
        """Each field's name, whether it is a list, and its value. A list may come in sections."""
        for part in self._parts:
            if isinstance(part, _Nested):
                yield part.field.name, part.field.is_repeated, part.value.json_pieces()
                continue
            for encoding in _encodings(part):
                for name, value in _json_fields(self._kind, encoding).items():
                    is_list = isinstance(value, list)
                    yield name, is_list, [dumped(value)[1:-1] if is_list else dumped(value)]


type Response = bytes | LongResponse


def _encodings(part: bytes | Listed) -> Iterable[bytes]:
    return [part] if isinstance(part, bytes) else map(part.encoded, runs(part.items))


def checked_size(listed: Listed) -> int:
    """The bytes of the items in a response's only list. Refuses too many."""
    size = sum(map(len, listed.items))
    if size > MAX_RECORD_BYTES:
        raise EtcdError(Error.RESPONSE_TOO_LARGE)
    return size


def completed(response: Message, lists: list[Listed], size: int) -> Response:
    """A response with the lists that it lacks at any depth. `size` is that of all their items."""
    if size > RUN_BYTES:
        return _in_parts(response, {id(listed.message): listed for listed in lists})
    for listed in lists:
        listed.message.MergeFromString(listed.encoded(listed.items))
    return response.SerializeToString()


def _in_parts(message: Any, lists: dict[int, Listed]) -> LongResponse:
    kind = type(message)
    parts: list[tuple[int, _Part]] = []
    if (listed := lists.get(id(message))) is not None:
        parts.append((pb.Records.DESCRIPTOR.fields_by_name[listed.name].number, listed))
    for field, value in message.ListFields():
        if field.message_type is None or field.name == "header":
            parts.append((field.number, kind(**{field.name: value}).SerializeToString()))
        else:
            for inner in value if field.is_repeated else [value]:
                parts.append((field.number, _Nested(field, _in_parts(inner, lists))))
    # In this order, the bytes are those of `SerializeToString`, which results have checksums of.
    return LongResponse(kind, [part for _, part in sorted(parts, key=itemgetter(0))])


def _varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + _varint(number >> 7)


def coalesced(pieces: Iterable[bytes]) -> Iterator[bytes]:
    """The same bytes, in pieces that are worth a write."""
    gathered = bytearray()
    for piece in pieces:
        gathered += piece
        if len(gathered) >= RUN_BYTES // 2:
            yield bytes(gathered)
            gathered.clear()
    if gathered:
        yield bytes(gathered)


def to_json(kind: type[Message], encoding: bytes) -> bytes:
    """A message as etcd's gateway writes it."""
    return dumped(_json_fields(kind, encoding))


def _json_fields(kind: type[Message], encoding: bytes) -> dict[str, Any]:
    return json_format.MessageToDict(kind.FromString(encoding), preserving_proto_field_name=True)


def dumped(value: object) -> bytes:
    """Compact JSON."""
    return json.dumps(value, separators=(",", ":")).encode()
