"""What an implementation holds outside its hosts: in modules, classes, defaults and caches."""

from __future__ import annotations

import sys
from collections import deque
from collections.abc import Mapping
from enum import Enum

from ionian.conformance.refactor_check.source_diff.digests import digest_of
from ionian.conformance.scenarios.global_state import GlobalState

_ATOMS = (int, float, str, bytes, bytearray, range, Enum, type(None))
_DEEPEST = 6


class ModuleValues:
    """The values of some imported modules, before any run."""

    def __init__(self, modules: tuple[str, ...]) -> None:
        loaded = [sys.modules[name] for name in modules if name in sys.modules]
        classes = [v for module in loaded for v in vars(module).values() if isinstance(v, type)]
        owners: list[object] = [*loaded, *{c for c in classes if c.__module__ in modules}]
        named = [item for owner in owners for item in vars(owner).items() if item[0][:2] != "__"]
        self.constants = digest_of(sorted({(n, text) for n, v in named if (text := _text(v))}))
        """A digest of the values, which may come from a file or the environment."""
        self._state = GlobalState(modules)

    def has_changed(self) -> bool:
        """Whether a run may have left something here. No checksum of a host shows that."""
        return bool(self._state.changed())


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
