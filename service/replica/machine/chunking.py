"""Splits a value of any size into parts of at most 1 MiB.

One call that encodes or decodes a large state holds the GIL for seconds, even in a thread. The node
would miss its heartbeats. So a large value is split, at any depth.

The first byte of a part says what the rest is:

    V   a whole value                   (   an empty value of the type that now begins
    I   some of its items               )   nothing: the value ends
    +   the first bytes of the next part's rest
    R   the name of a dataclass; the dict of its fields follows
    D   as V: the name of a field that has its default, which a reader may lack

Between `(` and `)`, a value is one item. The items of a dict are its keys and values in turn.
"""

from collections.abc import Iterable, Iterator
from enum import Enum, auto
from itertools import chain, islice
from operator import attrgetter, length_hint
from typing import Any, NamedTuple

from ionian.service.replica.machine import columns
from ionian.service.replica.machine.declared_types import MAPPINGS
from ionian.service.replica.machine.values import (
    MAX_STATE_DEPTH,
    PLAIN,
    SCALARS,
    Codec,
    encode_unchecked,
)

PART_BYTES = 1 << 20
_CONTAINERS: frozenset[type] = frozenset({list, tuple, set, frozenset, *MAPPINGS})
_KNOWN = SCALARS | _CONTAINERS
_NATIVE = SCALARS | {list, dict}
_TEXTS: frozenset[type] = frozenset({str, bytes})
_DICTS: frozenset[type] = frozenset(MAPPINGS)
_ITEM_BYTES = 16
_AT_ONCE = 4096


class _Size(Enum):
    LARGE = auto()
    SMALL = auto()
    NATIVE = auto()
    """Small, and only of types that MessagePack has. It can be encoded without a walk in Python."""


class _Piece(NamedTuple):
    kind: bytes
    data: bytes


def split(value: object, codec: Codec = PLAIN) -> Iterator[bytes]:
    """The parts of a value. Raises TypeError or ValueError as `Codec.encode` does."""
    for piece in _pieces(value, MAX_STATE_DEPTH, codec):
        data = memoryview(piece.data)
        while len(data) > PART_BYTES:
            yield b"+" + data[:PART_BYTES]
            data = data[PART_BYTES:]
        yield piece.kind + data


def _pieces(value: Any, room: int, codec: Codec) -> Iterator[_Piece]:
    kind = type(value)
    if room == 0 or _size([value], PART_BYTES, room, codec) is not _Size.LARGE:
        yield _Piece(b"V", columns.encode(value, room, codec))
        return
    if kind in codec.declared.records:
        yield from _pieces_of_record(value, room - 1, codec)
        return
    yield _Piece(b"(", codec.encode(kind()))
    if isinstance(value, str | bytes):
        step = PART_BYTES // 2
        for start in range(0, len(value), step):
            yield _Piece(b"V", codec.encode(value[start : start + step]))
    else:
        rest = chain.from_iterable(value.items()) if kind in _DICTS else iter(value)
        while items := list(islice(rest, _AT_ONCE)):
            yield from _runs(items, room - 1, codec)
    yield _Piece(b")", codec.encode(None))


def _pieces_of_record(value: object, room: int, codec: Codec) -> Iterator[_Piece]:
    record = codec.declared.records[type(value)]
    fields = record.plain(value)
    defaults = record.take_defaults(fields)
    yield _Piece(b"R", codec.encode(type(value).__name__))
    yield _Piece(b"(", codec.encode({}))
    yield from _runs([*chain.from_iterable(fields.items())], room, codec)
    for name, default in defaults.items():
        yield _Piece(b"D", codec.encode(name))
        yield _Piece(b"V", codec.encode(default, room))
    yield _Piece(b")", codec.encode(None))


def _runs(items: list[object], room: int, codec: Codec) -> Iterator[_Piece]:
    if len(items) == 1:
        yield from _pieces(items[0], room, codec)
        return
    size = _size(items, PART_BYTES, room, codec)
    if size is _Size.LARGE:
        yield from _runs(items[: len(items) // 2], room, codec)
        yield from _runs(items[len(items) // 2 :], room, codec)
        return
    try:
        is_native = size is _Size.NATIVE
        data = encode_unchecked(items) if is_native else columns.encode(items, room + 1, codec)
    except OverflowError:
        data = codec.encode(items, room + 1)
    yield _Piece(b"I", data)


def is_small(value: Any, limit: int, codec: Codec) -> bool:
    """Whether a value has at most about this many bytes. The limit also bounds the work."""
    kind = type(value)
    if kind in SCALARS:
        return length_hint(value) <= limit
    if kind not in _CONTAINERS:
        record = codec.declared.records.get(kind)
        if record is None:
            return True
        value, kind = record.plain(value), dict
    limit -= _ITEM_BYTES * len(value)  # most results have only this level
    if limit < 0:
        return False
    level = [*value, *value.values()] if kind in _DICTS else [*value]
    if SCALARS.issuperset(map(type, level)):
        return sum(map(length_hint, level)) <= limit
    return _size(level, limit, MAX_STATE_DEPTH, codec) is not _Size.LARGE


def _size(values: list[Any], limit: int, room: int, codec: Codec) -> _Size:
    """Look at some values level by level. That needs no Python call for each of them.

    Keys and values stay in lists of their own, since a list of one type is the quickest to measure.
    """
    found = _Size.NATIVE
    levels = [(values, room)]
    while levels:
        level, room = levels.pop()
        kinds = set(map(type, level))
        if not kinds <= _NATIVE:
            found = _Size.SMALL
        if not kinds <= _KNOWN:
            # A dataclass counts as the dict of its fields. Other values are small, or are refused.
            for kind in kinds & codec.declared.records.keys():
                rows = _only(frozenset({kind}), level, kinds)
                fields = codec.declared.records[kind].fields
                limit -= len(rows) * sum(_ITEM_BYTES + len(name) for name in fields)
                if limit >= 0 and room > 0:
                    levels += [(list(map(attrgetter(name), rows)), room - 1) for name in fields]
            level = _only(_KNOWN, level, kinds)
            kinds &= _KNOWN
        if not kinds.isdisjoint(_TEXTS):
            limit -= sum(map(len if kinds <= _TEXTS else length_hint, level))
        containers = _only(_CONTAINERS, level, kinds)
        limit -= _ITEM_BYTES * sum(map(len, containers))
        if limit < 0:
            return _Size.LARGE
        if containers and room == 0:
            return _Size.SMALL  # too deep; the codec refuses it
        if containers:
            levels.append(([*chain.from_iterable(containers)], room - 1))
        if dicts := _only(_DICTS, containers, kinds & _CONTAINERS):
            levels.append(([*chain.from_iterable([one.values() for one in dicts])], room - 1))
    return found


def _only(wanted: frozenset[type], level: list[Any], kinds: set[type]) -> list[Any]:
    if kinds.isdisjoint(wanted):
        return []
    return level if kinds <= wanted else [item for item in level if type(item) in wanted]


def join(parts: Iterable[bytes], codec: Codec = PLAIN) -> Any:
    """The value with these parts."""
    (value,) = chain.from_iterable(_read_runs(_whole(parts), codec))
    return value


def _whole(parts: Iterable[bytes]) -> Iterator[_Piece]:
    data = []
    for part in parts:
        data.append(part[1:])
        if part[:1] != b"+":
            yield _Piece(part[:1], b"".join(data))
            data = []


def _read_runs(pieces: Iterator[_Piece], codec: Codec, record: str = "") -> Iterator[list[object]]:
    """The items up to the end of the current value. Other threads can run between two runs."""
    for piece in pieces:
        value = codec.decode(piece.data)
        if piece.kind == b")":
            return
        if piece.kind == b"(":
            yield [_filled(value, chain.from_iterable(_read_runs(pieces, codec, record)))]
        elif piece.kind == b"D" and value not in codec.declared.fields_of(record):
            codec.declared.drop(record, value, next(pieces).data)
        elif piece.kind == b"R":
            (fields,) = next(_read_runs(pieces, codec, value))
            yield [codec.declared.make(value, fields)]
        else:
            yield value if piece.kind == b"I" else [value]


def _filled(empty: Any, items: Iterator[Any]) -> object:
    if isinstance(empty, str | bytes):
        return empty.join(items)
    if isinstance(empty, MAPPINGS):
        return type(empty)(zip(items, items, strict=True))
    return type(empty)(items)
