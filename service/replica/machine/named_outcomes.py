"""The canonical forms of results in format 2. They are stable when the user's classes change.

Fields count by name, and a field that has its default does not count. So a class may gain one. But
defaults may change too, and so may the numbers of an enum. The log therefore has a *baseline*: the
first default of each field, and the first number of each member. An undeclared class gets there
only after its first result; until then, each node uses its own values.
"""

from decimal import Decimal
from enum import Enum, Flag
from typing import Any

from msgspec import NODEFAULT, Struct

from ionian.service.replica.machine import values
from ionian.service.replica.machine.declared_types import Declared, bits_of
from ionian.service.replica.machine.defaults import key_of
from ionian.service.replica.machine.outcomes import (
    AS_THEY_ARE,
    Forms,
    compared_fields,
    encode,
    is_record,
)
from ionian.service.replica.machine.records import fixed_defaults, is_fixed

type Baseline = dict[str, bytes]
"""By `Class.name`: an encoded form or number. It is empty for a field without a fixed default."""

_DEFAULT_ITEMS = 256
_DEFAULT_RECORDS = 32
"""Only so much of a value is compared with a default. Records may form a large graph."""
_EMPTY_SEQUENCE = encode(["sequence", 0, []])
_LEAST_RECORD = len(encode(["record", "A", [], []]))
_MAX_CLASSES = 1024


class _TooLarge(Exception):
    pass


class _Field(Struct, frozen=True):
    name: str
    default: bytes
    alternative: bytes
    """A second value that does not count, until the baseline has the field; else empty.

    A stored value gets the recorded default there, but a user's `__init__` sets the current one.
    """


class NamedForms(Forms):
    """Computes one node's canonical forms. `news` has its additions to the baseline."""

    def __init__(self, declared: Declared, baseline: Baseline) -> None:
        super().__init__()
        self.baseline: Baseline = {}
        self.news: Baseline = {}
        self.undeclared: Baseline = {}
        """This node's own defaults and numbers, for the other classes that results have had."""
        self.dropped: tuple[str, ...] = ()
        """The keys of the fields that do not count in this entry, since a member lacks them."""
        self._declared = declared
        self._met = set(declared.forms)
        self._fields: dict[type, list[_Field]] = {}
        self._budget: int | None = None
        """While a value is compared with a default: how many more records may be seen."""
        self.learn(baseline)

    def learn(self, news: Baseline) -> None:
        """Add a part of the baseline from the log. The first value for each name wins."""
        self.baseline = news | self.baseline
        self._fields = {}
        has_met_class = self.has_met_class
        own = dict(self.undeclared)
        for kind in self._declared.forms:
            own |= self._own_baseline(kind)
        self.has_met_class = has_met_class
        self.news = self._lacking(own)

    def changed_before_record(self) -> list[str]:
        """The fields for which the baseline has an earlier default than `defaults.py` has."""
        forms = NamedForms(self._declared, self.baseline)  # a thread may be using this object
        return [
            name
            for kind in self._declared.records
            for name, recorded in forms._own_baseline(kind).items()
            if (self.baseline.get(name) or recorded) != recorded
        ]

    def _lacking(self, own: Baseline) -> Baseline:
        return {name: data for name, data in own.items() if name not in self.baseline}

    def _meet(self, kind: type) -> None:
        if kind not in self._met and len(self._met) < _MAX_CLASSES:
            self._met.add(kind)
            own = self._own_baseline(kind)
            self.undeclared = own | self.undeclared
            self.news = self._lacking(own) | self.news

    def _own_baseline(self, kind: type) -> Baseline:
        if is_record(kind) or issubclass(kind, Struct):
            own = self._own_defaults(kind, as_recorded=True)
        else:
            members = getattr(kind, "__members__", {}) if issubclass(kind, int) else {}
            own = {name: values.encode(int(member)) for name, member in members.items()}
        return {f"{kind.__name__}.{name}": data for name, data in own.items()}

    def _own_defaults(self, kind: type, *, as_recorded: bool) -> dict[str, bytes]:
        budget, self._budget = self._budget, None  # what is cached must not decide a form
        defaults = _defaults(kind)
        if as_recorded and kind in self._declared.records:
            defaults |= self._declared.records[kind].first_defaults
        own = {
            name: self._sketch(defaults[name], _DEFAULT_ITEMS) if name in defaults else b""
            for name in sorted(compared_fields(kind))
        }
        self._budget = budget
        return own

    def _of_record(self, record: Any, room: int, depth: int) -> object:
        if isinstance(record, type):
            return ["object", "type"]
        if self._budget is not None:
            self._budget -= 1
            if self._budget < 0:
                raise _TooLarge
        kind = type(record)
        dropped = self.dropped if self._budget is None else ()  # a default's form is cached
        names = []
        items = []
        for field in self._fields.get(kind) or self._fields_of(kind):
            item = getattr(record, field.name)
            if field.default and self._sketch(item, len(field.default)) == field.default:
                continue
            if field.alternative and self._sketch(item, _DEFAULT_ITEMS) == field.alternative:
                continue
            if dropped and key_of(kind.__name__, field.name) in dropped:
                continue
            names.append(field.name)
            items.append(item)
        return ["record", kind.__name__, names, self._forms(items, room // 2, depth)]

    def fields_at_default(self, record: object) -> list[str]:
        """The names of the fields that are left out of the form."""
        fields = self._fields.get(type(record)) or self._fields_of(type(record))
        has_met_class = self.has_met_class
        names = [
            field.name
            for field in fields
            if field.default
            and self._sketch(getattr(record, field.name), len(field.default)) == field.default
        ]
        self.has_met_class = has_met_class
        return names

    def _sketch(self, item: object, size: int) -> bytes:
        """The encoded form of a value. It may be empty in place of more than `size` bytes."""
        if type(item) in AS_THEY_ARE:
            return encode(item)
        if size <= len(_EMPTY_SEQUENCE) and type(item) in (list, tuple):
            return b"" if item else _EMPTY_SEQUENCE
        if size < _LEAST_RECORD and is_record(item):
            return b""  # as for a link to another record whose default is None
        if self._budget is not None:
            return encode(self._form(item, _DEFAULT_ITEMS, 0))
        self._budget = _DEFAULT_RECORDS
        try:
            return encode(self._form(item, _DEFAULT_ITEMS, 0))
        except _TooLarge:
            return b""
        finally:
            self._budget = None

    def _fields_of(self, kind: type) -> list[_Field]:
        self._meet(kind)
        present = self._own_defaults(kind, as_recorded=False)
        fields = []
        for name, first in self._own_defaults(kind, as_recorded=True).items():
            key = f"{kind.__name__}.{name}"
            is_open = key not in self.baseline and present[name] != first
            alternative = present[name] if is_open else b""
            fields.append(_Field(name, self.baseline.get(key, first), alternative))
        if len(self._fields) < _MAX_CLASSES:
            self._fields[kind] = fields
        return fields

    def _of_member(self, member: Enum) -> object:
        is_number = isinstance(member, int)
        if isinstance(member, Flag):
            bits = bits_of(member)
            if not is_number:
                return ["members", sorted(bits.names), bits.rest]
            return bits.rest + sum(self._number(type(member)[name]) for name in bits.names)
        return self._number(member) if is_number else super()._of_member(member)

    def _number(self, member: Any) -> int:
        """Use the number, not the name: a correct `restore` may turn a member into its number."""
        self._meet(type(member))
        first = self.baseline.get(f"{type(member).__name__}.{member.name}")
        return int(values.decode(first) if first else member)

    def _of_decimal(self, number: Decimal) -> object:
        """Normalize a decimal without `normalize`, which rounds."""
        sign, digits, exponent = number.as_tuple()
        if not isinstance(exponent, int):
            return super()._of_decimal(number)
        kept = bytes(digits).rstrip(b"\0")
        return ["decimal", sign, kept, exponent + len(digits)] if kept else ["decimal"]


def _defaults(kind: Any) -> dict[str, object]:
    if not issubclass(kind, Struct):
        return {name: make() for name, make in fixed_defaults(kind).items()}
    found = {}
    of_struct: Any = kind
    names = reversed(of_struct.__struct_fields__)
    for name, default in zip(names, reversed(of_struct.__struct_defaults__), strict=False):
        if type(default).__name__ != "Factory":
            found[name] = default
        elif is_fixed(default.factory):
            found[name] = default.factory()
    return {name: default for name, default in found.items() if default is not NODEFAULT}
