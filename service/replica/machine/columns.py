"""Encodes many values at once, with the bytes that `Codec.encode` would give.

The codec makes several Python calls for each dataclass. Here, the values of one field form a
column, which one call encodes, and each record is a template that is filled with such bytes.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from enum import Enum
from functools import cache
from itertools import chain, islice, repeat
from operator import attrgetter, itemgetter
from typing import Any, NamedTuple

from msgspec import Raw, msgpack

from ionian.service.replica.machine.records import Record
from ionian.service.replica.machine.values import CODES, DECLARED, SCALARS, Codec, encode_unchecked

_FEW = 8
"""For fewer values, columns cost more than they save."""
_NIL = encode_unchecked(None)


class _Template(NamedTuple):
    text: bytes
    pick: Callable[[tuple[bytes, ...]], Any]
    """Selects the encoded fields that the text needs, in its order."""


def encode(value: object, room: int, codec: Codec) -> bytes:
    """Encode a value as `codec.encode(value, room)` does, and with the same errors."""
    with suppress(OverflowError, LookupError, AttributeError, TypeError, ValueError):
        return encode_unchecked(_prepared([value], room, codec)[0])
    return codec.encode(value, room)  # for a large integer, an unusual object, or the right error


def _prepared(values: list[Any], room: int, codec: Codec) -> list[Any]:
    """The values in types that msgspec encodes rightly. If they have such types, the same list."""
    kinds = set(map(type, values))
    if kinds <= SCALARS:
        return values
    if room <= 0:
        raise ValueError("too deep")
    if len(kinds) == 1:
        return _of_kind(kinds.pop(), values, room, codec)
    by_kind = {
        kind: iter(_of_kind(kind, [value for value in values if type(value) is kind], room, codec))
        for kind in kinds - SCALARS
    }
    return [value if type(value) in SCALARS else next(by_kind[type(value)]) for value in values]


def _of_kind(kind: type, values: list[Any], room: int, codec: Codec) -> list[Any]:
    if kind is list or kind in CODES:
        return _sequences(kind, values, room, codec)
    if kind is dict and SCALARS.issuperset(map(type, chain.from_iterable(values))):
        flat = list(chain.from_iterable(map(dict.values, values)))
        if (items := _prepared(flat, room - 1, codec)) is flat:
            return values
        rest = iter(items)
        return [dict(zip(keys, rest, strict=False)) for keys in values]
    record = codec.declared.records.get(kind)
    if record is not None and record.fields:
        return _records(kind, record, values, room, codec)
    if issubclass(kind, Enum):
        members = dict(zip(map(id, values), values, strict=True))  # their own hash is slow
        encoded = {key: Raw(codec.encode(member)) for key, member in members.items()}
        return list(map(encoded.__getitem__, map(id, values)))
    return [Raw(codec.encode(value, room)) for value in values]


def _sequences(kind: type, values: list[Any], room: int, codec: Codec) -> list[Any]:
    flat = list(chain.from_iterable(values))
    items = _prepared(flat, room - 1, codec)
    if kind is list and items is flat:
        return values
    lists = map(list, map(islice, repeat(iter(items)), map(len, values)))
    if kind is list:
        return list(lists)
    return list(map(msgpack.Ext, repeat(CODES[kind]), map(encode_unchecked, lists)))


def _records(kind: type, record: Record, rows: list[Any], room: int, codec: Codec) -> list[Any]:
    if len(rows) < _FEW:
        return [Raw(codec.encode(row, room)) for row in rows]
    encoded = {
        name: list(map(encode_unchecked, _prepared(column, room - 1, codec)))
        for name, column in _columns(record, rows).items()
    }
    marks = [
        map(_encoded_defaults(record, name, codec).__contains__, encoded[name])
        for name in record.defaults
    ]
    patterns: Iterator[tuple[bool, ...]] = zip(*marks, strict=True) if marks else repeat(())
    templates = map(cache(lambda pattern: _template(kind, record, pattern)), patterns)
    filled = zip(templates, zip(*encoded.values(), strict=True), strict=False)
    return [msgpack.Ext(DECLARED, text % pick(row)) for (text, pick), row in filled]


def _columns(record: Record, rows: list[Any]) -> dict[str, list[Any]]:
    if not hasattr(rows[0], "__dict__"):
        return {name: list(map(attrgetter(name), rows)) for name in record.fields}
    plain: list[dict[str, object]] = list(map(attrgetter("__dict__"), rows))
    if set(map(len, plain)) != {len(record.fields)}:
        plain = list(map(record.plain, rows))  # it refuses an attribute that is not a field
    return {name: list(map(itemgetter(name), plain)) for name in record.fields}


def _encoded_defaults(record: Record, name: str, codec: Codec) -> list[bytes]:
    found = []
    for defaults in (record.defaults, record.first_defaults):
        with suppress(KeyError, TypeError, ValueError):  # no stored value can be such a default
            found.append(codec.encode(defaults[name]))
    return found


def _template(kind: type, record: Record, pattern: tuple[bool, ...]) -> _Template:
    """For the records in which these fields have their default. See `values.py` for the form."""
    at_default = [name for name, has_it in zip(record.defaults, pattern, strict=True) if has_it]
    first = [name for name in record.fields if name not in at_default]
    last = [name for name in at_default if name not in record.provisional]
    pairs = [_literal(name) + b"%b" for name in first + last]
    if last:
        pairs.insert(len(first), _literal(last[0]) + _NIL)
    header = bytes([0x80 + len(pairs)]) if len(pairs) < 16 else b"\xde" + len(pairs).to_bytes(2)
    text = b"".join([b"\x92", _literal(kind.__name__), header.replace(b"%", b"%%"), *pairs])
    positions = list(map(list(record.fields).index, first + last))
    return _Template(text, itemgetter(*positions) if positions else lambda _: ())


def _literal(name: str) -> bytes:
    return encode_unchecked(name).replace(b"%", b"%%")
