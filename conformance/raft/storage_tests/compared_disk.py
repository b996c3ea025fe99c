"""A disk with a user's storage, which must answer as a MemoryStorage does after the same writes.

A storage that breaks its contract makes a correct node break the spec, often much later. So each
call is compared at once, and the error names the call.
"""

import reprlib
from collections.abc import Callable
from functools import partial
from typing import Any

from ionian.conformance.raft.storage_tests.random_writes import WritableStorage
from ionian.impl.host.disk import MemoryDisk
from ionian.impl.host.raft_host import Write, _put, _split
from ionian.impl.raft import Entries, MemoryStorage, Snapshot

_WRITES = ("set_hard_state", "append", "restore", "compact")
_READS = ("hard_state", "snapshot", "first_index", "last_index", "term", "entries")


class ComparedDisk(MemoryDisk[Any, Write]):
    """A crash happens between two calls of the storage, which is then reopened."""

    storage: _ComparedStorage

    def __init__(self, node: int, open_storage: Callable[[], WritableStorage]) -> None:
        super().__init__(_ComparedStorage(node, open_storage), _put, _split)

    def sync(self) -> None:
        """Finish all queued writes, and sync the storage."""
        super().sync()
        self.storage.sync()

    def crash(self, surviving: int) -> None:
        """Finish some parts of the queued writes, and reopen the storage."""
        if not self.storage.has_failed:  # that error takes the host down, and must stay the last
            super().crash(surviving)
            self.storage.reopen()


class _ComparedStorage:
    """Passes each call to both storages. Raises AssertionError if they differ."""

    def __init__(self, node: int, open_storage: Callable[[], WritableStorage]) -> None:
        self._node, self._open = node, open_storage
        self._own, self._reference = open_storage(), MemoryStorage()
        self._since = "it was opened in an empty folder"
        self.has_failed = False
        self._compare()

    def __getattr__(self, method: str) -> Callable[..., object]:
        if method not in (*_WRITES, *_READS):
            raise AttributeError(method)
        return partial(self._write if method in _WRITES else self._read, method)

    def snapshot(self) -> object:
        """Some runs hide the snapshot of every MemoryStorage. The user's is then hidden too."""
        is_hidden = self._reference.first_index() > 1 and self._reference.snapshot() is None
        return None if is_hidden else self._read("snapshot")

    def sync(self) -> None:
        self._call("sync")

    def reopen(self) -> None:
        self.sync()
        self.close()
        self._own = self._open()
        if "reopened" not in self._since:
            self._since += ", the storage had synced, and it was reopened"
        self._compare()

    def close(self) -> None:
        if hasattr(self._own, "close"):
            self._own.close()

    def _write(self, method: str, *arguments: object) -> object:
        result = getattr(self._reference, method)(*arguments)
        self._call(method, *arguments)
        self._since = _shown_call(method, arguments)
        try:
            self._compare()
        except AssertionError:
            self.has_failed = False
        else:
            return result
        self.sync()  # a storage need not show a write before that
        self._compare()
        return result

    def _compare(self) -> None:
        """Read everything."""
        for method in _READS[:4]:
            self._read(method)
        first, last = self._reference.first_index(), self._reference.last_index()
        for index in range(first - 1, last + 1):
            self._read("term", index)
        if first <= last:
            self._read("entries", first, last)

    def _read(self, method: str, *arguments: int) -> object:
        expected = getattr(self._reference, method)(*arguments)
        found = self._call(method, *arguments)
        if found != expected and _plain(found) != _plain(expected):
            found, expected = _from_first_difference(found, expected)
            returns = f"returns {_shown(found)}, but MemoryStorage returns {_shown(expected)}"
            raise self._error(f"{_shown_call(method, arguments)} {returns}")
        return found

    def _call(self, method: str, *arguments: object) -> object:
        try:
            return getattr(self._own, method)(*arguments)
        except Exception as error:
            raise self._error(f"{_shown_call(method, arguments)} raises {error!r}") from error

    def _error(self, wrong: str) -> AssertionError:
        self.has_failed = True
        storage = f"the storage {type(self._own).__name__} of n{self._node} is wrong"
        return AssertionError(f"{storage}: after {self._since}, {wrong}")


def _plain(value: object) -> object:
    """The columns of entries may be any sequences."""
    if isinstance(value, Entries):
        return value.first_index, [*value.terms], [*value.commands]
    return value


def _from_first_difference(found: object, expected: object) -> tuple[object, object]:
    """Leave out the entries with which both begin, so that a short message shows the others."""
    if not (isinstance(found, Entries) and isinstance(expected, Entries)):
        return found, expected
    columns = [zip(e.terms, e.commands, strict=False) for e in (found, expected)]
    pairs = [a == b for a, b in zip(*columns, strict=False)]
    same = [*pairs, False].index(False)
    ours, theirs = (
        Entries(e.first_index + same, e.terms[same:], e.commands[same:]) for e in (found, expected)
    )
    return ours, theirs


def _shown_call(method: str, arguments: tuple[object, ...]) -> str:
    return f"{method}({', '.join(map(_shown, arguments))})"


def _shown(value: object) -> str:
    if isinstance(value, Entries):
        columns = f"terms={reprlib.repr(value.terms)}, commands={reprlib.repr(value.commands)}"
        return f"Entries(first_index={value.first_index}, {columns})"
    if isinstance(value, Snapshot):
        end = f"last_index={value.last_index}, last_term={value.last_term}"
        return f"Snapshot({end}, data={reprlib.repr(value.data)})"
    return reprlib.repr(value) if isinstance(value, bytes | str | list) else repr(value)
