"""One folder in memory that knows everything that a power loss could leave of it.

The model promises as little as a journaling file system does:

- Each sector on the disk has its synced content, or any that was written since. So has the size.
- Any subset of the unsynced creations, renames and removals survives. A rename is atomic.
- A failed write has stored nothing, or its first half.
- After a failed sync, reads still show the data, but no later sync writes them, as on Linux.
"""

import errno
import math
import os
from itertools import compress, product
from typing import NamedTuple

from ionian.service.replica.disk.files import UNFINISHED
from ionian.service.replica.system.files import Files

SECTOR = 512
ZEROS = frozenset([bytes(SECTOR)])


def sector(data, number):
    return data[number * SECTOR : (number + 1) * SECTOR].ljust(SECTOR, b"\0")


def sectors_for(size):
    return math.ceil(size / SECTOR)


class Inode(NamedTuple):
    cached: bytes = b""
    """What a read returns."""
    sectors: tuple[frozenset[bytes], ...] = ()
    """What each sector on the disk may hold."""
    sizes: frozenset[int] = frozenset([0])
    dirty: frozenset[int] = frozenset()
    """The sectors that the next sync writes."""

    def changed(self, data, start, end):
        touched = range(start // SECTOR, sectors_for(end))
        sectors = [*self.sectors, *[ZEROS] * (touched.stop - len(self.sectors))]
        for number in touched:
            sectors[number] |= {sector(data, number)}
        return Inode(data, tuple(sectors), self.sizes | {len(data)}, self.dirty.union(touched))

    def written(self, data, offset):
        end = offset + len(data)
        whole = self.cached[:offset].ljust(offset, b"\0") + data + self.cached[end:]
        return self.changed(whole, offset, end)

    def truncated(self, size):
        assert size <= len(self.cached), "the model only shortens files"
        if size == len(self.cached):
            return self
        return self.changed(self.cached[:size], size, len(self.cached))

    def synced(self):
        sectors = tuple(
            frozenset([sector(self.cached, number)]) if number in self.dirty else versions
            for number, versions in enumerate(self.sectors[: sectors_for(len(self.cached))])
        )
        return Inode(self.cached, sectors, frozenset([len(self.cached)]))

    def after_power_loss(self):
        contents = {
            b"".join(chosen)[:size]
            for size in self.sizes
            for chosen in product(*self.sectors[: sectors_for(size)])
        }
        return [Inode().written(content, 0).synced() for content in sorted(contents)]


class Rename(NamedTuple):
    """A change of the folder. A creation has no old name, and a removal no new one."""

    old: str | None
    new: str | None
    inode: int | None


def listing(synced, renames):
    names = dict(synced)
    for rename in renames:
        names.pop(rename.old, None)
        if rename.new is not None:
            names[rename.new] = rename.inode
    return names


class Image(NamedTuple):
    """The disk and the kernel's cache: what a killed process leaves."""

    synced: tuple[tuple[str, int], ...] = ()
    renames: tuple[Rename, ...] = ()
    inodes: tuple[Inode, ...] = ()

    def after_power_loss(self):
        for kept in product((False, True), repeat=len(self.renames)):
            names = sorted(listing(self.synced, compress(self.renames, kept)).items())
            numbered = tuple((name, number) for number, (name, _) in enumerate(names))
            options = [
                [Inode()] if name.endswith(UNFINISHED) else self.inodes[inode].after_power_loss()
                for name, inode in names
            ]
            for inodes in product(*options):
                yield Image(numbered, (), inodes)


class Fault(NamedTuple):
    call: int
    """The number of the system call that fails."""
    code: int


ERRORS = {
    "write": (errno.EIO, errno.ENOSPC),  # the second one comes after half of the data
    "create": (errno.EIO, errno.EMFILE),  # a node outlives the second one
    "open": (errno.EIO, errno.EMFILE),
    "list": (errno.EIO, errno.EMFILE),
}


class ModelFiles(Files):
    """The system calls of one process. `before_call` may look at the image."""

    def __init__(self, image, fault, before_call):
        self._synced, self._renames = image.synced, list(image.renames)
        self._inodes = list(image.inodes)
        self._fault, self._before_call = fault, before_call
        self.calls = []

    def image(self):
        """Equal images explore alike, so this leaves out what no later process can see."""
        names = [*self._synced, *((rename.new, rename.inode) for rename in self._renames)]
        readable = {inode for name, inode in names if name and not name.endswith(UNFINISHED)}
        inodes = (inode if n in readable else Inode() for n, inode in enumerate(self._inodes))
        return Image(self._synced, tuple(self._renames), tuple(inodes))

    def faults(self, first):
        """Each error of the calls from a number on, and the earlier errors that a node outlives."""
        return [
            Fault(number, code)
            for number, call in enumerate(self.calls)
            for code in ERRORS.get(call, [errno.EIO])
            if number >= first or code == errno.EMFILE or call == "remove"
        ]

    def _call(self, name):
        self._before_call()
        self.calls.append(name)
        if self._fault is not None and self._fault.call == len(self.calls) - 1:
            raise OSError(self._fault.code, os.strerror(self._fault.code))

    def open(self, folder, name, flags):
        if flags & os.O_CREAT:
            self._call("create")
            self._renames.append(Rename(None, name, len(self._inodes)))
            self._inodes.append(Inode())
        else:
            assert not name.endswith(UNFINISHED), "the images leave out the content of these files"
            self._call("open")
        try:
            return listing(self._synced, self._renames)[name]
        except KeyError:
            raise FileNotFoundError(name) from None

    def names(self, folder):
        self._call("list")
        return list(listing(self._synced, self._renames))

    def rename(self, folder, old, new):
        self._call("rename")
        self._renames.append(Rename(old, new, listing(self._synced, self._renames)[old]))

    def remove(self, folder, name):
        self._call("remove")
        self._renames.append(Rename(name, None, None))

    def sync_folder(self, folder):
        self._call("sync the folder")
        self._synced = tuple(sorted(listing(self._synced, self._renames).items()))
        self._renames = []

    def size(self, descriptor):
        return len(self._inodes[descriptor].cached)

    def read(self, descriptor, size, offset):
        self._call("read")
        return self._inodes[descriptor].cached[offset : offset + size]

    def write(self, descriptor, data, offset):
        inode = self._inodes[descriptor]
        try:
            self._call("write")
        except OSError as error:
            if error.errno == errno.ENOSPC:
                half = len(data.rstrip(b"\0")) // 2
                self._inodes[descriptor] = inode.written(data[:half], offset)
            raise
        self._inodes[descriptor] = inode.written(data, offset)

    def truncate(self, descriptor, size):
        self._call("truncate")
        self._inodes[descriptor] = self._inodes[descriptor].truncated(size)

    def sync(self, descriptor):
        inode = self._inodes[descriptor]
        try:
            self._call("sync")
        except OSError:
            self._inodes[descriptor] = inode._replace(dirty=frozenset())
            raise
        self._inodes[descriptor] = inode.synced()

    def _ignore(self, _):
        """The folder exists, and one process at a time uses it."""

    make_folder = open_folder = close = lock = unlock = _ignore
