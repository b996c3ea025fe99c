"""The record of what the parser has read, so that later changes to a class are noticed."""

import os
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

from ionian.language import ir
from ionian.language.errors import SpecWarning
from ionian.language.introspection.functions import ABSENT, Definition
from ionian.language.introspection.snapshots import Snapshot
from ionian.language.ir import Helper, Procedure, Property
from ionian.language.rewriting.conversions import forget_outdated_edits, install, written_code
from ionian.language.types import Type

_SETTINGS = ("ir", "default_scope", "order", "weakly_fair", "strongly_fair")

parser_lock = threading.RLock()
"""Held while a class is read, which changes its functions and those of its bases.

A class is read while its module is imported. So the holder must import nothing, except
what the spec itself imports lazily.
"""
if hasattr(os, "register_at_fork"):
    _release = parser_lock.release
    os.register_at_fork(
        before=parser_lock.acquire, after_in_parent=_release, after_in_child=_release
    )


@dataclass(eq=False)
class Reading:
    """An IR, and the objects that it was made from."""

    whole: ir.ProtocolIR
    """The IR with the parts of the class's `dropped_switches`."""
    ir: ir.ProtocolIR
    methods: dict[str, Definition]
    functions: list[Definition]
    """The helpers outside the class."""
    numbers: dict[str, object]
    """The attributes of the class that the spec reads: numbers, and other fixed values."""
    types: list[Type]
    snapshots: tuple[Snapshot, ...] = ()
    members: tuple[object, ...] = ()
    """The result of `members_of` at that time."""
    helpers: dict[str, Helper] = field(default_factory=dict)
    """The methods that return a value, including those that only a liveness proof uses."""
    inline_steps: tuple[Procedure, ...] = ()
    """The `@inline` methods without a result. The IR has their statements, but no calls."""
    theorems: tuple[Property, ...] = ()
    """The methods marked `@liveness`."""
    warnings: tuple[SpecWarning, ...] = ()

    def definitions(self) -> Iterator[Definition]:
        """All functions that were read."""
        yield from self.functions
        for method in self.methods.values():
            yield from method.chain()

    def install_conversions(self) -> None:
        """Make CPython convert plain values wherever the parser has."""
        for read in self.definitions():
            forget_outdated_edits(read.function, read.seen)
            if read.source.edits or (read.is_rewritten and read.kind != "column"):
                install(read.function, read.tree, read.source.edits)

    def is_outdated(self, cls: type) -> bool:
        """Whether something that the parser has read was replaced since."""
        if list(map(id, members_of(cls))) != list(map(id, self.members)):
            return True
        if any(snapshot.is_outdated for snapshot in self.snapshots):
            return True
        for read in self.definitions():
            names = read.source.names
            if written_code(read.function) is not read.code:
                return True
            if any(names.get(name, ABSENT) is not value for name, value in read.seen.items()):
                return True
        return False


def members_of(cls: type) -> tuple[object, ...]:
    """The names and values of all members of a class and its bases, except notes and settings."""
    found: list[object] = []
    for owner in cls.__mro__[:-1]:
        for name, member in vars(owner).items():
            if not name.startswith("__") and name not in _SETTINGS:
                found += [name, member]
    return tuple(found)


def reading_of(cls: type) -> Reading:
    """The parse record of a protocol, or of the one from which a program has derived it."""
    found: Reading = cls.__reading__  # type: ignore[attr-defined]  # every protocol has one
    return found


_caches: list[Any] = []


def until_read_again[F: Callable[..., Any]](cached: F) -> F:
    """Clear a `functools` cache keyed by protocol classes whenever a class is read again."""
    _caches.append(cached)
    return cached


def clear_caches() -> None:
    """Forget all that was computed from earlier parse records."""
    for cached in _caches:
        cached.cache_clear()
