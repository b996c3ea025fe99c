"""A disk: stable storage, and queued writes that are not synced yet."""

from collections.abc import Callable, Iterable, Sized
from typing import Protocol


class Disk[Storage, Write](Protocol):
    """The interface between a host and its disk.

    The host queues writes at BeginWrite, and then calls `sync` at FinishWrite. In between, another
    thread may make the queue durable, so that `sync` need not wait. The node continues reading
    meanwhile: change `storage`, and empty `unsynced`, only in `sync`.
    """

    @property
    def storage(self) -> Storage:
        """The synced state."""

    def write(self, write: Write, /) -> None:
        """Queue a write, without waiting. Writes must become durable in this order."""

    @property
    def unsynced(self) -> Sized:
        """The queued writes."""

    def sync(self) -> None:
        """Return when all writes are durable, and `storage` shows them. An error stops the host."""

    def crash(self, surviving: int, /) -> None:
        """Drop the queue. A simulated disk first finishes this many parts of it."""


class MemoryDisk[Storage, Write]:
    """Stable storage with a queue of writes.

    Args:
        storage: The state that survives every crash. Only this disk writes to it.
        put: Applies one write to the storage.
        split: Splits a write into smaller ones. A crash may happen between any two of them.
    """

    def __init__(
        self,
        storage: Storage,
        put: Callable[[Storage, Write], None],
        split: Callable[[Write], Iterable[Write]],
    ) -> None:
        self.storage = storage
        self._put, self._split = put, split
        self.unsynced: list[Write] = []
        """The writes, in the order in which they reach the storage."""

    def write(self, write: Write) -> None:
        """Queue a write."""
        self.unsynced.append(write)

    def sync(self) -> None:
        """Finish all queued writes."""
        for write in self.unsynced:
            self._put(self.storage, write)
        self.unsynced = []

    def pieces(self) -> list[Write]:
        """The queued writes, split into the smallest parts.

        After a crash, the first ones of these are on disk.
        """
        return [piece for write in self.unsynced for piece in self._split(write)]

    def crash(self, surviving: int) -> None:
        """Finish the first `surviving` parts, and lose the others."""
        for piece in self.pieces()[:surviving]:
            self._put(self.storage, piece)
        self.unsynced = []
