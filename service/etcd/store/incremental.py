"""Sorts and encodes large collections in small steps.

One call into C holds the GIL to its end, even in a thread. With a million records, the member would
miss its heartbeats.
"""

import heapq
from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import Any

_RUN = 10_000


def runs[T](items: Iterable[T]) -> Iterator[list[T]]:
    """The items, some thousands at a time."""
    rest = iter(items)
    while run := list(islice(rest, _RUN)):
        yield run


def sorted_in_runs[T](
    items: Iterable[T], key: Callable[[T], Any] = lambda item: item, reverse: bool = False
) -> list[T]:
    """The same as `sorted`."""
    in_order = [sorted(run, key=key, reverse=reverse) for run in runs(items)]
    return list(heapq.merge(*in_order, key=key, reverse=reverse))


def encoded_in_runs(message: Any) -> bytes:
    """The same as `SerializeToString`, for a response with long lists of records at any depth."""
    parts = []
    for field, value in message.ListFields():
        if field.name in ("kvs", "prev_kvs"):
            parts += [type(message)(**{field.name: run}).SerializeToString() for run in runs(value)]
        elif field.message_type is None:
            parts.append(type(message)(**{field.name: value}).SerializeToString())
        else:
            for inner in map(encoded_in_runs, value if field.name == "responses" else [value]):
                parts += [_varint(field.number << 3 | 2), _varint(len(inner)), inner]
    return b"".join(parts)


def _varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + _varint(number >> 7)
