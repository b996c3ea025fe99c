"""Random writes to a storage.

A run knows what must be stored afterwards, and what a crash may leave of the files.
"""

import errno
import os
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from copy import deepcopy
from pathlib import Path
from random import Random
from typing import Any, Protocol

from ionian.impl.raft import Entries, HardState, MemoryStorage, Snapshot, Storage
from ionian.platforms.syncing import syncs_replaced_by

RUNS, _WRITES, _CUTS = 8, 12, 2
"""Random runs, the writes in each, and how often a crash cuts a file that a write changes."""

type Write = tuple[str, Any]
"""A method that writes, and its arguments."""
type Files = dict[str, tuple[int, bytes]]
"""The files in a folder by their names, each with its inode and its content."""


class WritableStorage(Storage, Protocol):
    """A storage, and the methods that write to it.

    Each writes what the same method of `ionian.impl.raft.MemoryStorage` does.
    """

    def set_hard_state(self, hard_state: HardState) -> None:
        """Write a hard state."""

    def append(self, entries: Entries) -> None:
        """Write entries. They replace all stored entries from their first index on."""

    def restore(self, snapshot: Snapshot) -> None:
        """Write a snapshot from the leader. It replaces the whole log."""

    def compact(self, index: int, data: bytes) -> Snapshot:
        """Replace the log up to an entry by a snapshot."""

    def sync(self) -> None:
        """Return once everything that was written is on the disk."""


class Run:
    """Random writes to a storage, and to one in memory that says what must be there."""

    last_state: object
    """What the storage held after all writes."""

    def __init__(self, folder: Path, random: Random) -> None:
        self.folder, self.random = folder, random
        folder.mkdir()
        self.writes: list[Write] = []
        self.expected = [MemoryStorage()]
        """What must be in the storage after each write, and before the first."""
        self.files: list[Files] = []
        """The files then."""
        self.synced = [0]
        """How many writes had been synced then."""
        self._on_disk: dict[int, bytes] = {}
        """The content of each file when it was last synced, by inode."""
        self._synced_as: dict[tuple[int, bytes], str] = {}
        """The name under which an inode was first synced with a content."""
        self.sync_fails = False
        self.sees_syncs = True

    def write_all(self, storage: WritableStorage, synced: Callable[[int], bool]) -> None:
        """Make all writes, and sync after some."""
        self.files.append(_files(self.folder))
        for number in range(1, _WRITES + 1):
            self.write(storage)
            if synced(number):
                storage.sync()
                if self.sees_syncs:
                    self._demand_synced_files()
            self.files.append(_files(self.folder))
            self.synced.append(number if synced(number) else self.synced[-1])
        self.last_state = state(storage)

    def _demand_synced_files(self) -> None:
        for name, (inode, content) in _files(self.folder).items():
            assert not content or self._on_disk.get(inode) == content, (
                f"sync returned, but {name} was not handed to os.fsync after its last "
                "change, as far as Python shows; ionian.platforms.syncing.sync_file chooses "
                "the durable call for each system. If a database such as SQLite syncs this file, "
                "set uses_database = True in your test class"
            )

    def write(self, storage: WritableStorage) -> None:
        """Make one more write."""
        method, arguments = write = self._draw()
        self.writes.append(write)
        self.expected.append(after_write(self.expected[-1], write))
        getattr(storage, method)(*arguments)

    def note_sync(self, file: int) -> None:
        """Replaces the system calls that sync a file."""
        if self.sync_fails:
            raise OSError(errno.EIO, os.strerror(errno.EIO))
        inode = os.fstat(file).st_ino
        for name, (other, content) in _files(self.folder).items():
            if other == inode:
                self._on_disk[inode] = content
                self._synced_as.setdefault((inode, content), name)

    def _draw(self) -> Write:
        """A write that a node may ask for now."""
        random, now = self.random, self.expected[-1]
        term, first, last = now.hard_state().current_term, now.first_index(), now.last_index()
        kind = random.choice(["set_hard_state", "append", "append", "append", "compact", "restore"])
        if kind == "set_hard_state" or term == 0:
            return "set_hard_state", (HardState(term + 1, random.choice([None, 1, 2])),)
        if kind == "compact" and first <= last:
            return kind, (random.randint(first, last), b"state")
        if kind == "restore":
            return kind, (Snapshot(last + random.randint(1, 3), term, b"state of the leader"),)
        start, count = random.randint(max(first, last - 1), last + 1), random.randint(1, 3)
        return "append", (
            Entries(start, [term] * count, [b"%d" % random.randrange(1000) for _ in range(count)]),
        )

    def crashes(self) -> Iterator[tuple[int, dict[str, bytes]]]:
        """The files that each crash may leave, with the number of writes finished before it."""
        for number in range(_WRITES):
            before, after = (
                {name: content for name, (_, content) in files.items()}
                for files in self.files[number : number + 2]
            )
            yield number, before
            for name, new in after.items():
                old, on_disk = (
                    before.get(name, b""),
                    self._on_disk.get(self.files[number + 1][name][0], b""),
                )
                kept = max(
                    len(part)
                    for part in (old, old.rstrip(b"\0"), on_disk, b"")
                    if new.startswith(part)
                )
                if self._synced_as.get(self.files[number + 1][name], name) != name:
                    kept = len(new)  # synced, and then renamed
                for cut in {
                    min(kept + 1, len(new)),
                    max(kept, len(new) - 1),
                    *(self.random.randint(kept, len(new)) for _ in range(_CUTS)),
                }:
                    if new != old:
                        yield number, {**before, name: new[:cut]}

    def crashed(self, files: dict[str, bytes], folder: Path | None = None) -> Path:
        """A folder with these files."""
        folder = folder or self.folder.with_name("after a crash")
        fill(folder, files)
        return folder

    def allowed(self, number: int) -> list[Any]:
        """The states that a crash may leave after this many writes, and within the next."""
        found = [state(self.expected[number + 1])]
        for before, (method, arguments) in list(zip(self.expected, self.writes, strict=False))[
            self.synced[number] : number + 1
        ]:
            found.append(state(before))
            for entries in arguments if method == "append" else ():
                parts = (
                    Entries(entries.first_index, entries.terms[:count], entries.commands[:count])
                    for count in range(len(entries))
                )
                found += [state(after_write(before, ("append", (part,)))) for part in parts]
        return found


def state(storage: Storage) -> Any:
    """All that a node can read."""
    first, last = storage.first_index(), storage.last_index()
    entries = [
        (storage.term(index), *storage.entries(index, index).commands)
        for index in range(first, last + 1)
    ]
    return storage.hard_state(), storage.snapshot(), first, storage.term(first - 1), entries


def after_write(before: MemoryStorage, write: Write) -> MemoryStorage:
    """A storage in memory after one more write."""
    found, (method, arguments) = deepcopy(before), write
    getattr(found, method)(*arguments)
    return found


def _files(folder: Path) -> Files:
    return {
        str(path.relative_to(folder)): (path.stat().st_ino, _content(path))
        for path in sorted(folder.rglob("*"))
        if path.is_file()
    }


def _content(path: Path) -> bytes:
    return path.read_bytes() if path.stat().st_size else b""  # reading a lock file would unlock it


def contents(folder: Path) -> dict[str, bytes]:
    """The files in a folder, by their names."""
    return {name: content for name, (_, content) in _files(folder).items()}


def fill(folder: Path, files: dict[str, bytes]) -> None:
    """Let a folder hold these files, and no others."""
    for path in folder.rglob("*"):
        if path.is_file():
            path.unlink()
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    folder.mkdir(exist_ok=True)


@contextmanager
def new_run(seed: int) -> Iterator[Run]:
    """A run in an empty folder. It sees all syncs."""
    with new_folder() as parent:
        run = Run(parent / "storage", Random(seed))
        with syncs_replaced_by(run.note_sync):
            yield run


@contextmanager
def new_folder() -> Iterator[Path]:
    """An empty folder. Syncs do nothing meanwhile, because thousands would take minutes."""
    with (
        tempfile.TemporaryDirectory(prefix="ionian-storage-") as name,
        syncs_replaced_by(lambda _: None),
    ):
        yield Path(name)
