"""Lets the functions of `time` show a node's virtual time while that node runs."""

import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from threading import local

_EPOCH = 1_000_000_000
_CLOCKS = ("time", "monotonic", "perf_counter")
_REAL = {
    name: getattr(time, name) for name in (*_CLOCKS, *(f"{name}_ns" for name in _CLOCKS), "sleep")
}


class _Present(local):
    now: Callable[[], float] | None = None


_present = _Present()


def _virtual(name: str) -> Callable[..., object]:
    start = _EPOCH if name.startswith("time") else 0

    def function(*arguments: float) -> object:
        if _present.now is None:  # another thread asks
            return _REAL[name](*arguments)
        if name == "sleep":
            return None
        now = start + _present.now()
        return int(now * 1e9) if name.endswith("_ns") else now

    return function


@dataclass(frozen=True)
class _Use:
    namespace: dict[str, object]
    name: str
    real: object
    virtual: object


class Clocks:
    """All names for those functions, also after `from time import monotonic`."""

    def __init__(self) -> None:
        virtual = {id(real): _virtual(name) for name, real in _REAL.items()}
        modules = [
            getattr(module, "__dict__", {})
            for name, module in list(sys.modules.items())
            if name == "time" or name.partition(".")[0] not in sys.stdlib_module_names
        ]
        self._uses = [
            _Use(namespace, name, value, virtual[id(value)])
            for namespace in modules
            for name, value in namespace.items()
            if id(value) in virtual
        ]

    @contextmanager
    def showing(self, now: Callable[[], float]) -> Iterator[None]:
        """A context with virtual time."""
        _present.now = now
        for use in self._uses:
            use.namespace[use.name] = use.virtual
        try:
            yield
        finally:
            _present.now = None
            for use in self._uses:
                use.namespace[use.name] = use.real
