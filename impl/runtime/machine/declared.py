"""The classes that a user has declared for commands and snapshots, and their plain forms.

Only a declared class is ever made from bytes. It is known by its name alone, since the same
program may be `__main__` in one process and a module in another.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Iterable
from contextlib import suppress
from datetime import date, datetime, time, timedelta, timezone, tzinfo
from decimal import Decimal
from enum import Enum, Flag
from functools import cached_property
from typing import Any, NamedTuple, get_args, get_type_hints
from uuid import UUID
from zoneinfo import ZoneInfo

_KINDS = "dataclasses, enums, UUID, datetime, date, time, timedelta and Decimal"


class Unreadable(Exception):
    """Bytes hold a value of a class that is not declared here, or is declared otherwise."""


class _Form(NamedTuple):
    plain: Callable[[Any], object]
    make: Callable[[Any], object]


def _zone_as_plain(zone: tzinfo | None) -> object:
    if zone is None:
        return None
    if type(zone) is timezone:
        return zone.utcoffset(None) // timedelta(microseconds=1)
    if type(zone) is ZoneInfo and zone.key is not None:
        return zone.key
    raise TypeError(f"cannot replicate the time zone {zone!r}; use a timezone or a ZoneInfo")


def _zone(plain: int | str | None) -> tzinfo | None:
    if isinstance(plain, str):
        return ZoneInfo(plain)
    return None if plain is None else timezone(timedelta(microseconds=plain))


def _moment(kind: type[datetime | time]) -> _Form:
    return _Form(
        lambda at: [at.replace(tzinfo=None).isoformat(), at.fold, _zone_as_plain(at.tzinfo)],
        lambda plain: kind.fromisoformat(plain[0]).replace(fold=plain[1], tzinfo=_zone(plain[2])),
    )


_STANDARD: dict[type, _Form] = {
    UUID: _Form(lambda value: value.bytes, lambda plain: UUID(bytes=plain)),
    datetime: _moment(datetime),
    time: _moment(time),
    date: _Form(date.isoformat, date.fromisoformat),
    timedelta: _Form(lambda t: [t.days, t.seconds, t.microseconds], lambda p: timedelta(*p)),
    Decimal: _Form(str, Decimal),
}


def _record(kind: Any) -> _Form:
    """Fields go by name, so a later version of the class may add some that have defaults."""
    fields = {field.name: field for field in dataclasses.fields(kind)}

    def make(plain: dict[str, object]) -> object:
        # Not by its constructor: `__post_init__` has run already, and may change values again.
        record = kind.__new__(kind)
        for name in plain.keys() - fields.keys():
            raise ValueError(f"the class has no field {name!a:.80}")
        for name, field in fields.items():
            object.__setattr__(record, name, plain[name] if name in plain else _default(field))
        return record

    def as_plain(record: object) -> object:
        for name in getattr(record, "__dict__", {}).keys() - fields.keys():
            if name != "__orig_class__" and type(getattr(kind, name, None)) is not cached_property:
                lost = f"cannot replicate {kind.__name__}.{name}, which is no field"
                raise TypeError(f"{lost}; declare it with field(init=False)")
        return {name: getattr(record, name) for name in fields}

    return _Form(as_plain, make)


def _default(field: dataclasses.Field[object]) -> object:
    if field.default is not dataclasses.MISSING:
        return field.default
    if field.default_factory in (list, dict, set):  # another factory may differ between nodes
        return field.default_factory()
    raise ValueError(f"the new field {field.name} needs a fixed default")


def _member_name(member: Enum) -> str:
    if type(member).__members__.get(member.name) is not member:
        raise TypeError(f"cannot replicate {member!r}, which its enum does not list")
    return member.name


def _form_of(kind: type) -> _Form | None:
    if issubclass(kind, Flag):
        return _Form(lambda member: member.value, kind)
    if issubclass(kind, Enum):
        return _Form(_member_name, kind.__members__.__getitem__)
    return _record(kind) if dataclasses.is_dataclass(kind) else _STANDARD.get(kind)


class Declared:
    """Some classes, and those that the annotations of their fields name. Raises TypeError."""

    def __init__(self, types: Iterable[object]) -> None:
        self.forms: dict[type, _Form] = {}
        self.records: set[type] = set()
        """The dataclasses. Their form is a dict, which may be large."""
        self._by_name: dict[str, type] = {}
        for annotation in types:
            self._add(annotation, is_given=True)

    def _add(self, annotation: object, is_given: bool) -> None:
        for argument in get_args(annotation):
            self._add(argument, is_given=False)
        kind = getattr(annotation, "__origin__", annotation)
        if not isinstance(kind, type):
            if is_given and not get_args(annotation):
                raise TypeError(f"cannot declare {annotation!r}; name classes")
        elif (form := _form_of(kind)) is not None:
            self._add_class(kind, form)
        elif is_given and kind.__module__ != "builtins":
            raise TypeError(f"cannot declare {kind.__name__}; a replica takes {_KINDS}")

    def _add_class(self, kind: type, form: _Form) -> None:
        if kind in self.forms:
            return
        if self._by_name.setdefault(kind.__name__, kind) is not kind:
            raise TypeError(f"two declared classes are named {kind.__name__}; rename one")
        self.forms[kind] = form
        if dataclasses.is_dataclass(kind):
            self.records.add(kind)
            with suppress(NameError):  # as for a class within a function; the user names the rest
                for annotation in get_type_hints(kind).values():
                    self._add(annotation, is_given=False)

    def make(self, name: str, plain: object) -> object:
        """The value with this form. Raises Unreadable."""
        if name not in self._by_name:
            raise Unreadable(f"a value of the undeclared type {name!a:.80}")
        try:
            return self.forms[self._by_name[name]].make(plain)
        except Exception as error:  # it must not pass for an exception of `apply`
            raise Unreadable(f"a {name} that cannot be made here ({error!s:.200})") from error
