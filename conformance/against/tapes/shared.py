"""What an implementation holds outside its hosts: in modules, classes, defaults and caches."""

from __future__ import annotations

import sys
from collections import deque
from collections.abc import Iterator, Mapping
from enum import Enum
from types import FunctionType

from ionian.conformance.against.digests import digest_of

_ATOMS = (int, float, str, bytes, bytearray, range, Enum, type(None))
_DEEPEST = 6


class Shared:
    """The values of some imported modules, before any run."""

    def __init__(self, modules: tuple[str, ...]) -> None:
        loaded = [sys.modules[name] for name in modules if name in sys.modules]
        classes = [v for module in loaded for v in vars(module).values() if isinstance(v, type)]
        self._owners: list[object] = [*loaded, *{c for c in classes if c.__module__ in modules}]
        named = self._named()
        values = [getattr(value, "__func__", value) for _, value in named]
        self._caches = [value.cache_clear for value in values if hasattr(value, "cache_clear")]
        self.constants = digest_of(sorted({(n, text) for n, v in named if (text := _text(v))}))
        """The source may not say what they are: one can come from a file or the environment."""
        kept = [part for f in values if isinstance(f, FunctionType) for part in _kept_by(f)]
        data = {id(v): v for v in (*values, *kept) if _text(v) and not isinstance(v, _ATOMS)}
        self._data = list(data.values())
        self._first = named, _text(self._data)

    def _named(self) -> list[tuple[str, object]]:
        return [item for o in self._owners for item in vars(o).items() if item[0][:2] != "__"]

    def empty_caches(self) -> None:
        """Otherwise only the first run would enter what a cached function calls."""
        for empty in self._caches:
            empty()

    def has_changed(self) -> bool:
        """Whether a run has left something here. No checksum of a host shows that."""
        return (self._named(), _text(self._data)) != self._first


def _kept_by(function: FunctionType) -> Iterator[object]:
    yield from function.__defaults__ or ()
    yield from (function.__kwdefaults__ or {}).values()


def _text(value: object, depth: int = 0) -> str:
    """The data in a value, alike in every process. Empty for a class, a function or a module."""
    if isinstance(value, _ATOMS):
        return repr(value)
    if depth > _DEEPEST or callable(value):
        return ""
    if isinstance(value, Mapping):
        value = [*value.items()]
    elif type(value).__module__.startswith("ionian.impl.") and not isinstance(value, tuple):
        value = [object.__getstate__(value)]
    if not isinstance(value, list | tuple | deque | set | frozenset):
        return ""
    parts = [_text(part, depth + 1) for part in value]
    return f"({','.join(sorted(parts) if isinstance(value, set | frozenset) else parts)})"
