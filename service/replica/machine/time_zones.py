"""Times with their zones as plain values. Machines differ in the zones that they have."""

import zoneinfo
from datetime import datetime, time, timedelta, timezone, tzinfo
from functools import cache
from typing import Any, NoReturn
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from ionian.service.replica.errors import Unreadable

_UNIT = timedelta(microseconds=1)


class MissingZone(tzinfo):
    """A placeholder for a zone that this machine lacks. It knows the offsets of the stored times.

    So a node can store, compare and pass on such times. It never guesses another offset.
    """

    def __init__(self, key: str) -> None:
        self.key = key
        self.offsets: dict[tuple[str, int], timedelta] = {}

    def __str__(self) -> str:
        return self.key

    def __deepcopy__(self, _: object) -> MissingZone:
        return self

    def utcoffset(self, at: datetime | None, /) -> timedelta | None:
        """The offset that the writer of this time had."""
        if at is None:
            return None
        offset = self.offsets.get((at.replace(tzinfo=None).isoformat(), at.fold))
        return self._refuse(at) if offset is None else offset

    def _refuse(self, _: datetime | None, /) -> NoReturn:
        raise Unreadable(f"a time that needs the zone {self.key!a:.80}", fix="install tzdata")

    dst = tzname = _refuse


def available() -> frozenset[str]:
    """The keys of this machine's zones. The first call reads many files."""
    return _available(zoneinfo.TZPATH)


@cache
def _available(_path: object) -> frozenset[str]:
    return frozenset(zoneinfo.available_timezones())


def as_plain(at: datetime | time) -> list[object]:
    """The text, the fold, the zone, and its name or offsets, which old data may lack."""
    plain: list[object] = [_without_zone(at).isoformat(), at.fold]
    zone = at.tzinfo
    if zone is None:
        return [*plain, None]
    if type(zone) is timezone:
        offset, *name = zone.__getinitargs__()  # type: ignore[attr-defined]  # as for pickle
        return [*plain, offset // _UNIT, *name]
    if (type(zone) is ZoneInfo or type(zone) is MissingZone) and zone.key is not None:
        plain.append(zone.key)
        try:  # `==` and `hash` also ask for the offset of the other fold
            offset, other = at.utcoffset(), at.replace(fold=1 - at.fold).utcoffset()
        except Unreadable:
            return plain
        if offset is not None and other is not None:
            plain += (offset // _UNIT, other // _UNIT)
        return plain
    raise TypeError(f"cannot replicate the time zone {zone!r}; use a timezone or a ZoneInfo")


def _without_zone(at: datetime | time) -> datetime | time:
    """`replace` takes several times as long."""
    return datetime.combine(at, at.time()) if isinstance(at, datetime) else at.replace(tzinfo=None)


def from_plain(
    kind: type[datetime | time], stand_ins: dict[str, MissingZone] | None, plain: list[Any]
) -> datetime | time:
    """The time with this form. Without `stand_ins`, a missing zone is an error."""
    text, fold, zone, *detail = plain
    if isinstance(zone, str):
        zone = _zone(zone, stand_ins)
        if type(zone) is MissingZone and detail:
            zone.offsets[text, fold] = detail[0] * _UNIT
            zone.offsets[text, 1 - fold] = detail[1] * _UNIT
    elif zone is not None:
        zone = timezone(zone * _UNIT, *detail)
    at = kind.fromisoformat(text)
    if isinstance(at, datetime) and not fold:
        return datetime.combine(at, at.time(), zone)
    return at.replace(fold=fold, tzinfo=zone)


def _zone(key: str, stand_ins: dict[str, MissingZone] | None) -> tzinfo:
    if stand_ins and key in stand_ins:
        return stand_ins[key]
    try:
        return ZoneInfo(key)
    except ZoneInfoNotFoundError:
        if stand_ins is None:
            raise
        return stand_ins.setdefault(key, MissingZone(key))
