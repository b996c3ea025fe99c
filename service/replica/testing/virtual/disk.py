"""A disk with one folder. It can hang, be full, and lose its power at any call."""

import errno
import math
import os
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from random import Random

from ionian.service.replica.system.files import Files


@dataclass(frozen=True, slots=True)
class _Undo:
    offset: int
    replaced: bytes
    size: int


@dataclass(eq=False)
class _File:
    data: bytearray = field(default_factory=bytearray)
    unsynced: list[_Undo] = field(default_factory=list)

    def write(self, data: bytes, offset: int) -> None:
        end = offset + len(data)
        self.data += bytes(max(0, offset - len(self.data)))
        self.unsynced.append(_Undo(offset, bytes(self.data[offset:end]), len(self.data)))
        self.data[offset:end] = data

    def truncate(self, size: int) -> None:
        self.unsynced.append(_Undo(size, bytes(self.data[size:]), len(self.data)))
        del self.data[size:]

    def lose_power(self, random: Random) -> None:
        """Keep a prefix of the unsynced changes, and part of the next one."""
        lost = self.unsynced[random.randint(0, len(self.unsynced)) :]
        for undo in reversed(lost):
            new = self.data[undo.offset :].rstrip(b"\0")
            self.data[undo.offset : undo.offset + len(undo.replaced)] = undo.replaced
            del self.data[undo.size :]
            if undo is lost[0]:
                torn = new[: random.randint(0, len(new))]
                self.data[undo.offset : undo.offset + len(torn)] = torn
        self.unsynced = []


class Disk:
    """A simulated disk. It outlives the processes of its computer."""

    def __init__(self) -> None:
        self.names: dict[str, _File] = {}
        self.synced_names: dict[str, _File] = {}
        self.is_full = False
        self.hung: list[Callable[[], None]] | None = None
        """While it hangs: the work that waits."""
        self.calls_until_power_loss: int | None = None

    def recover(self) -> None:
        """End a hang, and free the disk's space."""
        waiting, self.hung = self.hung or [], None
        self.is_full = False
        self.calls_until_power_loss = None
        for resume in waiting:
            resume()

    def lose_power(self, random: Random) -> None:
        """Keep what is synced, and a random part of the rest."""
        self.names = dict(random.choice([self.names, self.synced_names]))
        self.synced_names = dict(self.names)
        for file in self.names.values():
            file.lose_power(random)


class VirtualFiles(Files):
    """The calls of one process. `check` is called before each, and `lose_power` may end it."""

    def __init__(
        self, disk: Disk, check: Callable[[], None], lose_power: Callable[[], None]
    ) -> None:
        self._disk = disk
        self._check = check
        self._lose_power = lose_power
        self._open: dict[int, _File] = {}
        self._descriptors = count(1)

    def _change(self) -> Disk:
        disk = self._disk
        if disk.calls_until_power_loss == 0:
            self._lose_power()
        elif disk.calls_until_power_loss is not None:
            disk.calls_until_power_loss -= 1
        self._check()
        return disk

    def make_folder(self, path: Path) -> None:
        """Do nothing, because the folder always exists."""

    def open_folder(self, path: Path) -> int:
        """Descriptor 0 is the folder."""
        self._check()
        return 0

    def open(self, folder: int | None, name: str, flags: int) -> int:
        """A descriptor from 1 on."""
        self._check()
        if flags & os.O_CREAT:
            self._change().names[name] = _File()
        if name not in self._disk.names:
            raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT))
        descriptor = next(self._descriptors)
        self._open[descriptor] = self._disk.names[name]
        return descriptor

    def close(self, descriptor: int) -> None:
        """Release a descriptor."""
        self._open.pop(descriptor, None)

    def lock(self, folder: int) -> None:
        """A computer runs one process at a time."""

    def unlock(self, folder: int) -> None:
        """There is no lock."""

    def names(self, folder: int) -> list[str]:
        """The files."""
        self._check()
        return list(self._disk.names)

    def rename(self, folder: int, old: str, new: str) -> None:
        """Replace a file by another one."""
        names = self._change().names
        names[new] = names.pop(old)

    def remove(self, folder: int, name: str) -> None:
        """Delete a file."""
        self._change().names.pop(name, None)

    def sync_folder(self, folder: int) -> None:
        """Make the names durable."""
        disk = self._change()
        disk.synced_names = dict(disk.names)

    def free_bytes(self, folder: int) -> float:
        """Only a write shows that the disk is full, as with a quota."""
        return math.inf

    def size(self, descriptor: int) -> int:
        """The bytes in a file."""
        return len(self._open[descriptor].data)

    def read(self, descriptor: int, size: int, offset: int) -> bytes:
        """Read this many bytes, or fewer at the end of the file."""
        self._check()
        return bytes(self._open[descriptor].data[offset : offset + size])

    def write(self, descriptor: int, data: bytes, offset: int) -> None:
        """Write the data. A full disk stores only a prefix."""
        if self._change().is_full:
            self._open[descriptor].write(data[: len(data.rstrip(b"\0")) // 2], offset)
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
        self._open[descriptor].write(data, offset)

    def truncate(self, descriptor: int, size: int) -> None:
        """Truncate the file."""
        self._change()
        self._open[descriptor].truncate(size)

    def sync(self, descriptor: int) -> None:
        """Make the content durable."""
        self._change()
        self._open[descriptor].unsynced = []
