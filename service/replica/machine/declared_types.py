"""The classes that a user has declared for commands and snapshots, and their plain forms.

Only a declared class is ever made from bytes. It is known by its name alone, since the same
program may be `__main__` in one process and a module in another.
"""

import builtins
import dataclasses
from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum, Flag
from functools import lru_cache, partial
from typing import Any, NamedTuple, NewType, TypeAliasType, get_args
from uuid import UUID

from ionian.service.replica.errors import Unreadable
from ionian.service.replica.machine import time_zones
from ionian.service.replica.machine.records import Record

_KINDS = "dataclasses, enums, frozendict, UUID, datetime, date, time, timedelta and Decimal"
_FROZEN_DICT: list[Any] = [builtins.frozendict] if hasattr(builtins, "frozendict") else []
"""It is new in Python 3.15. It must be declared, since other members may be unable to read it."""
MAPPINGS: tuple[Any, ...] = (dict, *_FROZEN_DICT)


class _Form(NamedTuple):
    plain: Callable[[Any], object]
    make: Callable[[Any], object]


class Bits(NamedTuple):
    """The form of a `Flag`."""

    names: list[str]
    rest: int
    """The bits that no member has."""


_STANDARD: dict[type, _Form] = {
    UUID: _Form(lambda value: value.bytes, lambda plain: UUID(bytes=plain)),
    date: _Form(date.isoformat, date.fromisoformat),
    timedelta: _Form(lambda t: [t.days, t.seconds, t.microseconds], lambda p: timedelta(*p)),
    Decimal: _Form(str, Decimal),
    **{kind: _Form(dict, kind) for kind in _FROZEN_DICT},
}


@lru_cache(maxsize=1024, typed=True)
def bits_of(flag: Flag) -> Bits:
    """Single members come first, since one like ALL means more when the class has grown."""
    names = []
    rest = flag.value
    for member in sorted(type(flag).__members__.values(), key=lambda m: m.value.bit_count()):
        if member.value > 0 and member.value & rest == member.value:
            names.append(str(member.name))
            rest ^= member.value
    return Bits(names, rest)


def _flag(kind: type[Flag], plain: Bits | int) -> Flag:
    if isinstance(plain, int):  # stored by release 0.3.0
        return kind(plain)
    number = plain.rest
    for name in plain.names:
        number |= kind[name]._value_
    return kind(number)


def _member_name(member: Enum) -> str:
    if type(member).__members__.get(member.name) is not member:
        raise TypeError(f"cannot replicate {member!r}, which its enum does not list")
    return member.name


class Declared:
    """The given classes, and the classes in their field annotations. Raises TypeError.

    With `is_for_log`, a missing time zone gets a stand-in: it is too late to refuse such a value.
    """

    def __init__(self, types: Iterable[object], *, is_for_log: bool = False) -> None:
        self.forms: dict[type, _Form] = {}
        self.records: dict[type, Record] = {}
        """The dataclasses. Their form is a dict, which may be large."""
        self._by_name: dict[str, type] = {}
        self._stand_ins: dict[str, time_zones.MissingZone] | None = {} if is_for_log else None
        self._aliases: list[object] = []
        for annotation in types:
            self._add(annotation, is_given=True)

    def _add(self, annotation: object, is_given: bool) -> None:
        for argument in get_args(annotation):
            self._add(argument, is_given=False)
        kind: Any = getattr(annotation, "__origin__", annotation)
        if isinstance(kind, NewType):
            self._add(kind.__supertype__, is_given)
        elif isinstance(kind, TypeAliasType):
            if kind not in self._aliases:  # it may name itself
                self._aliases.append(kind)
                with suppress(NameError):
                    self._add(kind.__value__, is_given)
        elif not isinstance(kind, type):
            if is_given and not get_args(annotation):
                raise TypeError(f"cannot declare {annotation!r}; name classes")
        elif (form := self._form_of(kind)) is not None:
            self._add_class(kind, form)
        elif is_given and kind.__module__ != "builtins":
            raise TypeError(f"cannot declare {kind.__name__}; a replica supports {_KINDS}")

    def _form_of(self, kind: type) -> _Form | None:
        if issubclass(kind, Flag):
            return _Form(bits_of, partial(_flag, kind))
        if issubclass(kind, Enum):
            return _Form(_member_name, kind.__members__.__getitem__)
        if dataclasses.is_dataclass(kind):
            record = self.records.setdefault(kind, Record(kind))
            return _Form(record.plain, record.make)
        if kind is datetime or kind is time:
            return _Form(time_zones.as_plain, partial(time_zones.from_plain, kind, self._stand_ins))
        return _STANDARD.get(kind)

    def _add_class(self, kind: type, form: _Form) -> None:
        if kind in self.forms:
            return
        if self._by_name.setdefault(kind.__name__, kind) is not kind:
            raise TypeError(f"two declared classes are named {kind.__name__}; rename one")
        self.forms[kind] = form
        if kind in self.records:
            for annotation in self.records[kind].annotations():
                self._add(annotation, is_given=False)

    def fields_of(self, name: str) -> Collection[str]:
        """The fields of the dataclass with this name, if there is one."""
        record = self.records.get(self._by_name.get(name, object))
        return () if record is None else record.fields

    def lacks_field(self, name: str, field: str) -> bool:
        """Whether there is a class with this name, and it does not have the field."""
        return name in self._by_name and field not in self.fields_of(name)

    def has_default(self, name: str, field: str) -> bool:
        """Whether the dataclass with this name has the field, with a fixed default."""
        record = self.records.get(self._by_name.get(name, object))
        return record is not None and field in record.defaults

    def drop(self, name: str, field: str, data: bytes) -> None:
        """An unknown field has its writer's default. Raises Unreadable if it must not be lost."""

    def make(self, name: str, plain: object) -> object:
        """The value with this form. Raises Unreadable."""
        if name not in self._by_name:
            raise Unreadable(f"a value of the undeclared type {name!a:.80}")
        try:
            return self.forms[self._by_name[name]].make(plain)
        except Unreadable:  # a default that was filled in
            raise
        except Exception as error:  # it must not be mistaken for an exception from `apply`
            raise Unreadable(
                f"a {name} that cannot be constructed here ({error!s:.200})"
            ) from error
