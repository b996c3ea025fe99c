"""A disk: stable storage, and queued writes that are not synced yet."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Generic, TypeVar

Storage = TypeVar("Storage")
Write = TypeVar("Write")


class Disk(Generic[Storage, Write]):
    """Stable storage with a queue of writes.

    Args:
        storage: The state that survives every crash. Only this disk writes to it.
        put: Applies one write to the storage.
        split: Splits a write into smaller ones. A crash may happen between any two of them.
    """

    def __init__(self, storage: Storage, put: Callable[[Storage, Write], None], split: Callable[[Write], Iterable[Write]]) -> None:
        self.storage = storage
        self._put, self._split = put, split
        self.unsynced: list[Write] = []
        """The writes, in the order in which they reach the storage."""

    def sync(self) -> None:
        """Finish all queued writes."""
        for write in self.unsynced:
            self._put(self.storage, write)
        self.unsynced = []

    def pieces(self) -> list[Write]:
        """The queued writes, split into the smallest parts. After a crash, the first ones of these are on disk."""
        return [piece for write in self.unsynced for piece in self._split(write)]

    def crash(self, surviving: int) -> None:
        """Finish the first `surviving` parts, and lose the others."""
        for piece in self.pieces()[:surviving]:
            self._put(self.storage, piece)
        self.unsynced = []
