"""Checksums of all that a host holds: its node, its disk and its state machine.

A pickle has every field, and also shows which objects are shared. So no list of what the checker
reads is needed. Equal states may have different pickles, which only costs a fresh run.
"""

from __future__ import annotations

import copyreg
import io
import pickle
import sys
import zlib
from collections import deque
from collections.abc import Callable, Iterable, Mapping, Sequence
from enum import EnumType
from functools import cache, partial
from operator import attrgetter, itemgetter
from random import Random
from types import FunctionType, MethodType
from typing import Any, get_origin

from ionian.impl.host import Host
from ionian.impl.host.events import Event

_OF_THE_RUN = ("observer", "on_failure", "completed", "answered")
"""The run sets the first two, and may empty the other two."""
_GIVEN = (FunctionType, MethodType, partial, Random, type)


class HostChecksums:
    """The hosts of one run, before its first event. Its methods raise whatever `pickle` raises."""

    def __init__(self, hosts: Mapping[int, Host], modules: tuple[str, ...]) -> None:
        self._hosts = hosts
        self._file = io.BytesIO()
        self._pickler = pickle.Pickler(self._file)
        self._pickler.dispatch_table = _reducers(modules)
        self._known = {
            n: _knowing([*_constants(modules), host, host.config, *_given(host)])
            for n, host in hosts.items()
        }
        self._applied = self._answered = 0
        self.first = self.of_all()
        for n in hosts:  # `first` has shown these things by name
            self._checksum(n, None)
            seen = sorted(self._pickler.memo.copy().values(), key=itemgetter(0))
            count = len(self._known[n].memo.copy())
            self._known[n] = _knowing(x for number, x in seen if number < count or _is_fixed(x))

    def before(self, event: Event) -> None:
        """An event begins."""
        host = self._hosts[event.host]
        self._applied, self._answered = len(host.completed), len(host.answered)

    def after(self, event: Event, error: Exception | None) -> int:
        """The checksum of that event, with its messages, and of its host."""
        host = self._hosts[event.host]
        served = host.completed[self._applied :], host.answered[self._answered :]
        return self._checksum(event.host, (event, error, served))

    def of_all(self, sent: Sequence[object] = ()) -> int:
        """The checksum of all hosts, with their settings and their random numbers.

        It includes the messages so far, because a node may change a list that it has sent.
        """
        found = [self._checksum(min(self._hosts), sent)] if sent else []
        for n, host in self._hosts.items():
            owners = [getattr(given, "__self__", given) for given in _given(host)]
            drawn = [owner.getstate() for owner in owners if isinstance(owner, Random)]
            found.append(self._checksum(n, (drawn, _settings(host))))
        return hash(tuple(found))

    def _checksum(self, n: int, more: object) -> int:
        self._file.seek(0)
        self._file.truncate()
        self._pickler.memo = self._known[n].memo
        self._pickler.dump((_fields(self._hosts[n]), more))
        return zlib.crc32(self._file.getvalue())


def _fields(host: Host) -> list[object]:
    return [value for name, value in vars(host).items() if name not in _OF_THE_RUN]


def _settings(host: Host) -> list[object]:
    return list(vars(host.config).values())


def _given(host: Host) -> list[object]:
    of_disk = [v for v in vars(host.disk).values() if getattr(v, "__name__", "") == "<lambda>"]
    return [v for v in (*_fields(host), *_settings(host), *of_disk) if isinstance(v, _GIVEN)]


def _is_fixed(thing: object) -> bool:
    return isinstance(thing, type | FunctionType) or get_origin(thing) is not None


def _knowing(things: Iterable[object]) -> pickle.Pickler:
    """A pickler that writes only a number for each of these things."""
    pickler = pickle.Pickler(io.BytesIO())
    unique = {id(thing): thing for thing in things}
    pickler.memo = {id(thing): (number, thing) for number, thing in enumerate(unique.values())}
    return pickler


@cache
def _classes(modules: tuple[str, ...]) -> list[type]:
    loaded = filter(None, map(sys.modules.get, modules))
    return [
        kind
        for module in loaded
        for kind in vars(module).values()
        if isinstance(kind, type) and kind.__module__ == module.__name__
    ]


@cache
def _constants(modules: tuple[str, ...]) -> list[object]:
    """Their names would be most of each pickle."""
    enums: list[Any] = [kind for kind in _classes(modules) if isinstance(kind, EnumType)]
    return [deque, *_classes(modules), *(member for enum in enums for member in enum)]


@cache
def _reducers(modules: tuple[str, ...]) -> dict[type, Callable[[Any], Any]]:
    """Python's own way to pickle slots takes several times as long."""
    found: dict[type, Callable[[Any], Any]] = dict(copyreg.dispatch_table)
    for kind in _classes(modules):
        slots = [vars(base).get("__slots__") for base in kind.__mro__[:-1]]
        if None not in slots and any(slots):
            found[kind] = _reducer(kind, [name for names in slots for name in names or ()])
    return found


def _reducer(kind: type, slots: list[str]) -> Callable[[Any], Any]:
    values = attrgetter(*slots)
    return lambda thing: (kind, (), values(thing))
