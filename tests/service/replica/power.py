"""Replaces `os` in the runtime's file layer.

It knows what a power loss could leave, and it can fail.

Without a sync, any sectors of a file may be old, and any changes of the folder's names may be
missing.
"""

import errno
import os
import threading
from dataclasses import dataclass
from pathlib import Path

from ionian.platforms import syncing
from ionian.service.replica.system import files as runtime_files

SECTOR = 512


@dataclass(eq=False)
class Inode:
    synced: bytes = b""
    cached: bytes = b""


@dataclass
class Moment:
    """The disk just before one call, and what the node had promised by then."""

    call: str
    promised: object
    names: dict
    changes: list
    files: dict

    def outcomes(self, random):
        for keeps_name, content in [
            (lambda: False, lambda old, _: old),
            (lambda: True, lambda old, _: old),
            (lambda: True, lambda _, new: new),
            *[(lambda: random.random() < 0.5, lambda old, new: torn(old, new, random))] * 3,
        ]:
            names = dict(self.names)
            for change in self.changes:
                if keeps_name():
                    names |= change
            yield {name: content(*self.files[inode]) for name, inode in names.items() if inode}


def torn(old, new, random):
    if old == new:
        return old
    same = next(
        (at for at, (a, b) in enumerate(zip(old, new, strict=False)) if a != b),
        min(len(old), len(new)),
    )
    if random.random() < 0.5:
        cut = random.randint(same, max(same, len(new.rstrip(b"\0"))))
        return (new[:cut] + old[cut:]).ljust(random.choice((0, len(new))), b"\0")
    size = max(len(old), len(new))
    versions = old.ljust(size, b"\0"), new.ljust(size, b"\0")
    return b"".join(random.choice(versions)[at : at + SECTOR] for at in range(0, size, SECTOR))


class Power:
    def __init__(self, folder, promised=lambda: None, fails_at=None):
        self.folder, self.promised, self.fails_at = folder, promised, fails_at
        self.moments = []
        self.names, self.synced_names, self.changes = {}, {}, []
        self.opened = {}
        self.is_named = False
        """Whether the name of the folder itself is durable."""
        self.lock = threading.RLock()

    def __getattr__(self, name):
        return getattr(os, name)

    def note(self, call):
        with self.lock:
            names, changes = (self.synced_names, self.changes) if self.is_named else ({}, [])
            inodes = [inode for group in (names, *changes) for inode in group.values() if inode]
            files = {inode: (inode.synced, inode.cached) for inode in inodes}
            self.moments.append(Moment(call, self.promised(), dict(names), list(changes), files))
            if len(self.moments) == self.fails_at:
                raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    def rename(self, change):
        self.names |= change
        self.changes.append(change)

    def open(self, name, flags, *mode, dir_fd=None):
        with self.lock:
            path = Path(name) if dir_fd is None else self.opened[dir_fd] / name
            is_ours = path.parent == self.folder
            if is_ours and flags & os.O_CREAT:
                self.note("create")
                self.rename({path.name: Inode()})
            descriptor = os.open(name, flags, *mode, dir_fd=dir_fd)
            self.opened[descriptor] = self.names.get(path.name) if is_ours else path
            return descriptor

    def pwrite(self, descriptor, data, offset):
        with self.lock:
            inode = self.opened.get(descriptor)
            if isinstance(inode, Inode):
                try:
                    self.note("write")
                except OSError:
                    data = data[: len(data.rstrip(b"\0")) // 2]
                inode.cached = (
                    inode.cached[:offset].ljust(offset, b"\0")
                    + data
                    + inode.cached[offset + len(data) :]
                )
            return os.pwrite(descriptor, data, offset)

    def ftruncate(self, descriptor, size):
        with self.lock:
            inode = self.opened.get(descriptor)
            if isinstance(inode, Inode):
                self.note("truncate")
                inode.cached = inode.cached[:size]
            os.ftruncate(descriptor, size)

    def install(self, patch):
        patch.setattr(runtime_files, "os", self)
        patch.setattr(syncing, "os", self)
        patch.setattr(syncing, "fcntl", None)  # so that macOS calls `fsync`, too

    def fsync(self, descriptor):
        with self.lock:
            target = self.opened.get(descriptor)
            if isinstance(target, Inode):
                self.note("sync")
                target.synced = target.cached
            elif target == self.folder:
                self.note("sync the folder")
                self.synced_names, self.changes = dict(self.names), []
            elif target == self.folder.parent:
                self.is_named = self.folder.exists()

    fdatasync = fsync

    def replace(self, old, new, src_dir_fd, dst_dir_fd):
        with self.lock:
            old, new = self.opened[src_dir_fd] / old, self.opened[dst_dir_fd] / new
            if new.parent == self.folder:
                self.note("rename")
                self.rename({old.name: None, new.name: self.names[old.name]})
            os.replace(old, new)

    def unlink(self, name, dir_fd):
        with self.lock:
            path = self.opened[dir_fd] / name
            if path.parent == self.folder:
                self.note("delete")
                self.rename({path.name: None})
            os.unlink(path)


def fill(folder, files):
    folder.mkdir(exist_ok=True)
    for path in folder.iterdir():
        path.unlink()
    for name, content in files.items():
        (folder / name).write_bytes(content)
    return folder
