"""Copies and compares a student's objects, whatever fields they have.

The search tries many events from one state of a node, so it needs copies (`Snapshot`). It must also
recognize a state that it has seen (`Fingerprints`). A student may add any field, even a lock or a
logger, so both work without knowing the class.
"""

import io
import logging
import pickle
import threading
from collections import deque
from collections.abc import Hashable, Mapping
from enum import Enum
from types import FunctionType, GeneratorType, ModuleType
from typing import Any

from ionian.impl.paxos import Config

LARGEST = 8
"""No term or index of the search is larger, and no log is longer."""
_LOCKS = (type(threading.Lock()), type(threading.RLock()))
_SHARED = (
    type,
    FunctionType,
    ModuleType,
    GeneratorType,
    io.IOBase,
    logging.Logger,
    Config,
    *_LOCKS,
)
"""All copies use the same object, because it never changes, or because pickle refuses it."""


def _shared(position: int) -> object:
    """Stands in a pickle for the shared object at this position. It is never called."""
    raise NotImplementedError("_Unpickler replaces this function")


class _Pickler(pickle.Pickler):
    shared: list[object]

    def reducer_override(self, value: object) -> Any:
        if value is _shared or not isinstance(value, _SHARED):
            return NotImplemented
        self.shared.append(value)
        return _shared, (len(self.shared) - 1,)


class _Unpickler(pickle.Unpickler):
    shared: list[object]

    def find_class(self, module: str, name: str) -> Any:
        return self.shared.__getitem__ if module == __name__ else super().find_class(module, name)


class Uncopyable(Exception):
    """An object holds something that pickle refuses, such as a socket."""


class Snapshot:
    """An object at one moment. `copy.deepcopy` is several times slower, and refuses a lock."""

    def __init__(self, value: object) -> None:
        pickler = _Pickler(data := io.BytesIO())
        self._shared = pickler.shared = []
        try:
            pickler.dump(value)
        except Exception as error:
            raise Uncopyable from error
        self._data = data.getvalue()

    def copy(self) -> Any:
        """A new object with that state."""
        unpickler = _Unpickler(io.BytesIO(self._data))
        unpickler.shared = self._shared
        return unpickler.load()


class _Unbounded(Exception):
    """A value is beyond the scope of the search."""


class Fingerprints:
    """Makes fields hashable.

    A counter, a clock or a list of all events would make each state a new one. So a field is left
    out once it has held a large value.
    """

    def __init__(self) -> None:
        self._left_out: set[str] = set()

    def of(self, fields: Mapping[str, object]) -> dict[str, Hashable]:
        """A hashable form of each field that still counts. Sets and dicts lose their order."""
        fingerprints = {}
        for name, value in fields.items():
            if name not in self._left_out:
                try:
                    fingerprints[name] = _frozen(value, 0)
                except _Unbounded, TypeError:  # or it does not show its state
                    self._left_out.add(name)
        return fingerprints


def _frozen(value: Any, depth: int) -> Hashable:
    """A value as nested tuples and frozensets. Raises _Unbounded for a large one."""
    if value is None or isinstance(value, (str, bytes)):
        return value
    if isinstance(value, (int, float)):
        if abs(value) > LARGEST:
            raise _Unbounded
        return value
    if isinstance(value, (tuple, list, dict, set, frozenset, deque)):
        if len(value) > LARGEST or depth > LARGEST:
            raise _Unbounded
        if isinstance(value, dict):
            return frozenset([(key, _frozen(item, depth + 1)) for key, item in value.items()])
        items = [_frozen(item, depth + 1) for item in value]
        return frozenset(items) if isinstance(value, (set, frozenset)) else tuple(items)
    if isinstance(value, Enum):
        return value.name
    return None if isinstance(value, _SHARED) else _frozen(value.__getstate__(), depth + 1)
