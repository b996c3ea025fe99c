"""A hash of the object's whole state, most of which is computed while commands continue.

All nodes need the object at the same index, so they must need it only briefly. The first step
merely collects references to the immutable values, a whole column at a time, which takes no Python
call for each value. The second step hashes these, and does not touch the object.

Each value has a *form*: the encoding of an immutable value, or the hash of a container's forms. The
order within sets and dicts does not count. Nor does a field that has its recorded default, since
that is what a stored value without the field means.

Nodes of different releases compare these hashes, so they must never change. That is why a tuple has
the form of a list, and a separate sum of the tuples' forms tells the two apart. That sum misses
only a list and a tuple with equal items that have swapped places.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Mapping
from enum import Enum, Flag
from functools import cache
from hashlib import blake2b
from itertools import accumulate, chain, islice
from operator import add, attrgetter
from typing import Any, TypeAlias

from ionian.impl.runtime.machine.declared_types import bits_of
from ionian.impl.runtime.machine.state_summary import MAX_FIELDS, Summary
from ionian.impl.runtime.machine.values import MAX_STATE_DEPTH, SCALARS, Codec

_RUN = 1024
"""The number of values between two calls of `pace`."""
_LONG = 1 << 16
_SIZE = 16

Forms: TypeAlias = Iterator[bytes]


class StateHash:
    """`pace` is called often in both steps. It may sleep, or raise an exception to give up.

    `defaults` has the values that do not count, by class and field.
    """

    def __init__(
        self,
        codec: Codec,
        defaults: Mapping[type, Mapping[str, object]],
        pace: Callable[[], None],
    ) -> None:
        self.used: set[str] = set()
        """After both steps: the names of the dataclasses in the state."""
        self.tuples = 0
        """Likewise: the sum of the tuples' forms."""
        self.summary = Summary()
        self._pace = pace
        self._codec = codec
        self._member = cache(self._of_member)
        self._omitted: dict[type, dict[str, bytes]] = {}
        """The forms of the defaults."""
        self._open = dict(defaults)
        for kind in sorted(defaults, key=attrgetter("__name__")):
            self._omitted_in(kind)
        self.used, self.tuples, self.summary = set(), 0, Summary()  # the defaults are no state

    def collect(self, state: object) -> Callable[[], bytes]:
        """The first step. Returns the second. Both raise an error if no snapshot could be taken."""
        forms = self._forms([state], MAX_STATE_DEPTH + 1)
        return lambda: _digest(next(forms))

    def at_once(self, state: object) -> bytes:
        """Both steps, for a state that nothing changes."""
        return self.collect(state)()

    def _omitted_in(self, kind: type) -> dict[str, bytes]:
        if defaults := self._open.pop(kind, None):  # one may contain a value of its own class
            forms = self._forms(list(defaults.values()), MAX_STATE_DEPTH)
            self._omitted[kind] = dict(zip(defaults, forms, strict=True))
        return self._omitted.get(kind, {})

    def _forms(self, values: list[Any], room: int) -> Forms:
        """Collect now, and hash when the result is read."""
        if values and room == 0:
            raise ValueError("the state contains itself, or is nested too deeply")
        starts = range(0, len(values), _RUN)
        return chain.from_iterable([self._run(values[at : at + _RUN], room) for at in starts])

    def _run(self, values: list[Any], room: int) -> Forms:
        self._pace()
        distinct = set(map(type, values))
        if distinct <= SCALARS:
            return self._scalars(values)
        if len(distinct) == 1:
            return self._of_kind(distinct.pop(), values, room - 1)
        by_kind = {
            kind: self._of_kind(kind, [value for value in values if type(value) is kind], room - 1)
            for kind in distinct
        }
        return (next(by_kind[kind]) for kind in list(map(type, values)))

    def _of_kind(self, kind: type, values: list[Any], room: int) -> Forms:
        if kind in SCALARS:
            return self._scalars(values)
        if record := self._codec.declared.records.get(kind):
            self.used.add(kind.__name__)
            names = sorted(record.fields)
            columns = [self._forms(list(map(attrgetter(name), values)), room) for name in names]
            return self._records(kind, names, columns, len(values), self._omitted_in(kind))
        if kind not in (dict, list, tuple, set, frozenset):
            return self._others(values)
        sizes = list(map(len, values))
        items = list(chain.from_iterable(values))
        if kind is tuple:
            return self._tuples(self._forms(items, room), sizes)
        if kind is list:
            forms = self._forms(items, room)
            is_whole_state = room == MAX_STATE_DEPTH
            return _ordered(forms, sizes) if is_whole_state else self._lists(items, forms, sizes)
        keys = self._immutable(items, room)
        if kind is not dict:
            return _unordered(b"S", keys, sizes)
        mapped = self._forms(list(chain.from_iterable(map(dict.values, values))), room)
        return _unordered(b"D", self._pairs(items, sizes, keys, mapped), sizes)

    # --- The second step

    def _immutable(self, values: list[Any], room: int) -> Forms:
        """Keys and the items of sets never change, so even collecting them can wait."""
        yield from self._forms(values, room)

    def _pairs(self, items: list[Any], sizes: list[int], keys: Forms, mapped: Forms) -> Forms:
        for end, size in zip(accumulate(sizes), sizes, strict=True):
            if size <= MAX_FIELDS:
                self.summary.add_keys(items[end - size : end])
        yield from map(add, keys, mapped)

    def _lists(self, items: list[Any], forms: Forms, sizes: list[int]) -> Forms:
        for end, size in zip(accumulate(sizes), sizes, strict=True):
            if size <= MAX_FIELDS:
                self.summary.add_list(items[end - size : end])
        yield from _ordered(forms, sizes)

    def _tuples(self, forms: Forms, sizes: list[int]) -> Forms:
        self.summary.add_tuples(sizes)
        for form in _ordered(forms, sizes):
            self.tuples = (self.tuples + int.from_bytes(form[-8:])) % (1 << 63)
            yield form

    def _scalars(self, values: list[Any]) -> Forms:
        self._pace()
        encode = self._codec.encode
        summarize = self.summary.add_value
        for value in values:
            kind = type(value)
            if (kind is bytes or kind is str) and len(value) > _LONG:
                form = self._of_long(value)
            elif kind is float and math.isnan(value):  # its bits differ between processors
                form = b"\xc1N"
            else:
                form = encode(value)
            summarize(value, form)
            yield form

    def _of_long(self, text: str | bytes) -> bytes:
        hashed = blake2b(digest_size=_SIZE)
        for start in range(0, len(text), _LONG):
            self._pace()
            hashed.update(self._codec.encode(text[start : start + _LONG]))
        return b"\xc1T" + hashed.digest()

    def _others(self, values: list[Any]) -> Forms:
        self._pace()
        for value in values:
            if isinstance(value, Enum):
                form = self._member(type(value), value)
            else:
                form = self._codec.encode(value)
            self.summary.add_value(value, form)
            yield form

    def _of_member(self, kind: type, member: Enum) -> bytes:
        if isinstance(member, Flag) and kind in self._codec.declared.forms:
            bits = bits_of(member)
            return b"\xc1F" + self._codec.encode([kind.__name__, sorted(bits.names), bits.rest])
        return self._codec.encode(member)

    def _records(
        self,
        kind: type,
        names: list[str],
        columns: list[Forms],
        count: int,
        omitted: dict[str, bytes],
    ) -> Forms:
        encode = self._codec.encode
        fields = [(encode(n), omitted.get(n), c) for n, c in zip(names, columns, strict=True)]
        head = encode(kind.__name__)
        for _ in range(count):
            parts = [head]
            for name, default, column in fields:
                if (form := next(column)) != default:
                    parts += name, form
            yield b"\xc1R" + _digest(b"".join(parts))


def _ordered(forms: Forms, sizes: Iterable[int]) -> Forms:
    for size in sizes:
        hashed = blake2b(digest_size=_SIZE)
        for form in islice(forms, size):
            hashed.update(form)
        yield b"\xc1L" + hashed.digest()


def _unordered(tag: bytes, forms: Forms, sizes: Iterable[int]) -> Forms:
    """A sum needs no sorting, which would hold the GIL for long."""
    for size in sizes:
        total = sum(map(int.from_bytes, map(_digest, islice(forms, size))))
        yield b"\xc1" + tag + (total % (1 << 8 * _SIZE)).to_bytes(_SIZE)


def _digest(data: bytes) -> bytes:
    return blake2b(data, digest_size=_SIZE).digest()
