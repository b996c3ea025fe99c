"""A hash of the object's whole state, most of which is computed while commands continue.

All nodes need the object at the same index, so they must need it only briefly. The first step
merely collects references to the immutable values, a whole column at a time, which takes no Python
call for each value. The second step hashes these, and does not touch the object.

Each value has a *form*: the encoding of an immutable value, or the hash of a container's forms. The
order within sets and dicts does not count. Nor does a field that has its recorded default, since
that is what a stored value without the field means.

Nodes of different releases compare these hashes, so they must never change. That is why a tuple has
the form of a list, and a separate *mark* says where a value has tuples. It is 0 if there are none.
Forms are computed one at a time, as their container reads them. So a container leaves its mark in
`tuples` when it yields its form, and the container around it takes the mark from there at once.
"""

import math
from collections.abc import Callable, Iterable, Iterator, Mapping
from enum import Enum, Flag
from functools import cache
from hashlib import blake2b
from itertools import accumulate, chain, islice
from operator import attrgetter
from typing import Any, NamedTuple

from ionian.service.replica.machine.declared_types import MAPPINGS, bits_of
from ionian.service.replica.machine.state_summary import MAX_FIELDS, Summary
from ionian.service.replica.machine.values import MAX_STATE_DEPTH, SCALARS, Codec

_RUN = 1024
"""The number of values between two calls of `pace`."""
_LONG = 1 << 16
_SIZE = 16
_MARKS = 1 << 63

type Forms = Iterator[bytes]


class _Marked(NamedTuple):
    form: bytes | None
    mark: int


_NO_DEFAULT = _Marked(None, 0)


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
        """Likewise: the state's mark."""
        self.summary = Summary()
        self._pace = pace
        self._codec = codec
        self._member = cache(self._of_member)
        self._omitted: dict[type, dict[str, _Marked]] = {}
        """The forms and marks of the defaults."""
        self._open = dict(defaults)
        for kind in sorted(defaults, key=attrgetter("__name__")):
            self._omitted_in(kind)
        self.used, self.summary = set(), Summary()  # the defaults are no state

    def collect(self, state: object) -> Callable[[], bytes]:
        """The first step. Returns the second. Both raise an error if no snapshot could be taken."""
        forms = self._forms([state], MAX_STATE_DEPTH + 1)
        return lambda: _digest(next(forms))

    def at_once(self, state: object) -> bytes:
        """Both steps, for a state that nothing changes."""
        return self.collect(state)()

    def _omitted_in(self, kind: type) -> dict[str, _Marked]:
        if defaults := self._open.pop(kind, None):  # one may contain a value of its own class
            forms = self._forms(list(defaults.values()), MAX_STATE_DEPTH)
            marked = (_Marked(form, self._take_mark()) for form in forms)
            self._omitted[kind] = dict(zip(defaults, marked, strict=True))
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
        if kind not in (list, tuple, set, frozenset, *MAPPINGS):
            return self._others(values)
        sizes = list(map(len, values))
        items = list(chain.from_iterable(values))
        if kind is tuple:
            return self._tuples(self._forms(items, room), sizes)
        if kind is list:
            forms = self._forms(items, room)
            if room == MAX_STATE_DEPTH:  # the whole state is no row
                return self._ordered(forms, sizes, is_tuple=False)
            return self._lists(items, forms, sizes)
        keys = self._keys(items, room)
        if kind not in MAPPINGS:
            return self._unordered(b"S", keys, sizes)
        mapped = self._forms([*chain.from_iterable([one.values() for one in values])], room)
        return self._unordered(b"D", self._pairs(items, sizes, keys, mapped), sizes)

    def _keys(self, values: list[Any], room: int) -> Forms:
        """Keys and the items of sets never change, except for a record's unhashed fields."""
        may_hold_record = self._codec.declared.records and not SCALARS.issuperset(map(type, values))
        return self._forms(values, room) if may_hold_record else self._immutable(values, room)

    # --- The second step

    def _immutable(self, values: list[Any], room: int) -> Forms:
        """These values never change, so even collecting them can wait."""
        yield from self._forms(values, room)

    def _pairs(self, items: list[Any], sizes: list[int], keys: Forms, mapped: Forms) -> Forms:
        for end, size in zip(accumulate(sizes), sizes, strict=True):
            if size <= MAX_FIELDS:
                self.summary.add_keys(items[end - size : end])
        for key in keys:
            if not self.tuples:
                yield key + next(mapped)
                continue
            of_key = self._take_mark().to_bytes(8)
            pair = key + next(mapped)
            self.tuples = _placed(self.tuples, of_key) % _MARKS
            yield pair

    def _lists(self, items: list[Any], forms: Forms, sizes: list[int]) -> Forms:
        for end, size in zip(accumulate(sizes), sizes, strict=True):
            if size <= MAX_FIELDS:
                self.summary.add_list(items[end - size : end])
        yield from self._ordered(forms, sizes, is_tuple=False)

    def _tuples(self, forms: Forms, sizes: list[int]) -> Forms:
        self.summary.add_tuples(sizes)
        yield from self._ordered(forms, sizes, is_tuple=True)

    def _ordered(self, forms: Forms, sizes: Iterable[int], is_tuple: bool) -> Forms:
        for size in sizes:
            hashed = blake2b(digest_size=_SIZE)
            marks = int(is_tuple)
            for position, form in enumerate(islice(forms, size)):
                hashed.update(form)
                if self.tuples:
                    marks += _placed(self._take_mark(), b"%d" % position)
            self.tuples = marks % _MARKS
            yield b"\xc1L" + hashed.digest()

    def _unordered(self, tag: bytes, forms: Forms, sizes: Iterable[int]) -> Forms:
        """A sum needs no sorting, which would hold the GIL for long."""
        for size in sizes:
            total = marks = 0
            for digest in map(_digest, islice(forms, size)):
                total += int.from_bytes(digest)
                if self.tuples:
                    marks += _placed(self._take_mark(), digest)
            self.tuples = marks % _MARKS
            yield b"\xc1" + tag + (total % (1 << 8 * _SIZE)).to_bytes(_SIZE)

    def _take_mark(self) -> int:
        mark, self.tuples = self.tuples, 0
        return mark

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
        omitted: dict[str, _Marked],
    ) -> Forms:
        encode = self._codec.encode
        defaults = [omitted.get(name, _NO_DEFAULT) for name in names]
        fields = list(zip(map(encode, names), defaults, columns, strict=True))
        head = encode(kind.__name__)
        for _ in range(count):
            parts = [head]
            marks = 0
            for name, default, column in fields:
                form = next(column)
                usual_mark = default.mark
                if form != default.form:
                    parts += name, form
                    usual_mark = 0
                if self.tuples != usual_mark:
                    marks += _placed(self.tuples, name)
                self.tuples = 0
            self.tuples = marks % _MARKS
            yield b"\xc1R" + _digest(b"".join(parts))


def _placed(mark: int, place: bytes) -> int:
    """What an item with this mark adds to the mark of its container."""
    return int.from_bytes(_digest(mark.to_bytes(8) + place))


def _digest(data: bytes) -> bytes:
    return blake2b(data, digest_size=_SIZE).digest()
