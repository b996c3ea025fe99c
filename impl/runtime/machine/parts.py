"""A value of any size as parts of at most 1 MiB.

One call that encodes or decodes a large state holds Python's lock for seconds, even in a thread.
The node would miss its heartbeats. So a large value is taken apart, at any depth.

The first byte of a part says what the rest is:

    V   a whole value                   (   an empty value of the type that now begins
    I   some of its items               )   nothing: the value ends
    +   the first bytes of the next part's rest

Between `(` and `)`, a value is one item. The items of a dict are its keys and values in turn.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import chain, islice
from operator import length_hint
from typing import Any

from impl.runtime.machine import values

PART_BYTES = 1 << 20
_CONTAINERS = frozenset({list, tuple, dict, set, frozenset})
_AT_ONCE = 4096


def split(value: object) -> Iterator[bytes]:
    """The parts of a value. Raises TypeError or ValueError as `values.encode` does."""
    for kind, piece in _pieces(value, values.MAX_DEPTH):
        data = memoryview(values.encode(piece))
        while len(data) > PART_BYTES:
            yield b"+" + data[:PART_BYTES]
            data = data[PART_BYTES:]
        yield kind + data


def _pieces(value: Any, room: int) -> Iterator[tuple[bytes, object]]:
    if room == 0 or is_small([value], PART_BYTES):
        yield b"V", value
        return
    yield b"(", type(value)()
    if isinstance(value, str | bytes):
        step = PART_BYTES // 2
        for start in range(0, len(value), step):
            yield b"V", value[start : start + step]
    else:
        rest = _items(value)
        while items := list(islice(rest, _AT_ONCE)):
            yield from _runs(items, room - 1)
    yield b")", None


def _runs(items: list[object], room: int) -> Iterator[tuple[bytes, object]]:
    if len(items) == 1:
        yield from _pieces(items[0], room)
    elif is_small(items, PART_BYTES):
        yield b"I", items
    else:
        yield from _runs(items[: len(items) // 2], room)
        yield from _runs(items[len(items) // 2 :], room)


def _items(container: Any) -> Iterator[object]:
    return chain.from_iterable(container.items()) if type(container) is dict else iter(container)


def is_small_value(value: Any, limit: int) -> bool:
    """The same as `is_small` for one value, and faster."""
    if type(value) not in _CONTAINERS:
        return type(value) not in (str, bytes) or len(value) <= limit
    limit -= 16 * len(value)
    if limit < 0:
        return False
    return is_small([*value, *value.values()] if type(value) is dict else [*value], limit)


def is_small(level: list[Any], limit: int) -> bool:
    """Whether some values have at most about this many bytes. The limit also bounds the work."""
    for _ in range(values.MAX_DEPTH):
        if values.SCALARS.issuperset(map(type, level)):
            return sum(map(length_hint, level)) <= limit
        containers = [item for item in level if type(item) in _CONTAINERS]
        limit -= sum([len(item) for item in level if type(item) in (str, bytes)])
        limit -= 16 * sum(map(len, containers))
        if limit < 0 or not containers:
            break
        level = list(chain.from_iterable(map(_items, containers)))
    return limit >= 0


def join(parts: Iterable[bytes]) -> Any:
    """The value with these parts."""
    (value,) = chain.from_iterable(_read_runs(_decoded(parts)))
    return value


def _decoded(parts: Iterable[bytes]) -> Iterator[tuple[bytes, Any]]:
    data = []
    for part in parts:
        data.append(part[1:])
        if part[:1] != b"+":
            yield part[:1], values.decode(b"".join(data))
            data = []


def _read_runs(pieces: Iterator[tuple[bytes, Any]]) -> Iterator[list[object]]:
    """The items up to the end of the present value. Other threads can run between two runs."""
    for kind, piece in pieces:
        if kind == b")":
            return
        if kind == b"(":
            yield [_filled(piece, chain.from_iterable(_read_runs(pieces)))]
        else:
            yield piece if kind == b"I" else [piece]


def _filled(empty: Any, items: Iterator[Any]) -> object:
    if isinstance(empty, str | bytes):
        return empty.join(items)
    if isinstance(empty, dict):
        return dict(zip(items, items, strict=True))
    return type(empty)(items)
