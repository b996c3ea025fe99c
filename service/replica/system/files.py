"""The system calls for files. Each may raise OSError.

A file is named within the descriptor of its folder, never by a path: the path may lead to another
folder by now.
"""

import errno
import math
import os
from contextlib import suppress
from pathlib import Path

from ionian.platforms.syncing import sync_file
from ionian.service.replica.system import deleted_files, forks

try:
    import fcntl
except ImportError:
    HAS_FOLDERS = False  # clients and simulations need none, so the import continues
else:
    HAS_FOLDERS = True

NO_FOLDERS = "this Python has no `fcntl` to lock and sync a replica's folder; use Linux or WSL"

_MAX_AT_ONCE = 1 << 30
"""Systems read and write less than 2 GiB in one call."""


class Files:
    """The real file system."""

    def make_folder(self, path: Path) -> None:
        """Make a folder if it is missing, and make its name durable."""
        _require_folders()
        if not path.parent.exists():
            self.make_folder(path.parent)
        if not path.exists():
            with suppress(FileExistsError):
                os.mkdir(path)
        # Sync even if it existed: whoever made it may not have synced its name.
        with suppress(PermissionError):
            parent = self.open(None, str(path.parent), os.O_RDONLY)
            try:
                sync_file(parent)
            finally:
                self.close(parent)

    def open_folder(self, path: Path) -> int:
        """The descriptor of a folder."""
        _require_folders()
        return self.open(None, str(path), os.O_RDONLY | os.O_DIRECTORY)

    def open(self, folder: int | None, name: str, flags: int) -> int:
        """A descriptor. Without a folder, the name is a path."""
        descriptor = os.open(name, flags, 0o600, dir_fd=folder)
        forks.descriptors.add(descriptor)
        return descriptor

    def close(self, descriptor: int) -> None:
        """Release a descriptor."""
        forks.descriptors.discard(descriptor)
        os.close(descriptor)

    def lock(self, folder: int) -> None:
        """Raise BlockingIOError if another descriptor has the lock."""
        fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)

    def unlock(self, folder: int) -> None:
        """Release the lock, even for a child that is between its fork and its exec."""
        fcntl.flock(folder, fcntl.LOCK_UN)

    def names(self, folder: int) -> list[str]:
        """The files in a folder."""
        return os.listdir(folder)

    def rename(self, folder: int, old: str, new: str) -> None:
        """Replace a file by another one, which gets its mode."""
        with suppress(FileNotFoundError):
            os.chmod(old, os.stat(new, dir_fd=folder).st_mode & 0o777, dir_fd=folder)
        os.replace(old, new, src_dir_fd=folder, dst_dir_fd=folder)

    def remove(self, folder: int, name: str) -> None:
        """Delete a file."""
        os.unlink(name, dir_fd=folder)

    def sync_folder(self, folder: int) -> None:
        """Make the names of the files durable."""
        sync_file(folder)

    def free_bytes(self, folder: int) -> float:
        """The free space on a folder's disk; infinite if the file system does not report it."""
        with suppress(OSError):
            disk = os.fstatvfs(folder)
            if disk.f_blocks:
                return disk.f_frsize * (disk.f_bavail if os.geteuid() else disk.f_bfree)
        return math.inf

    def size(self, descriptor: int) -> int:
        """The bytes in a file."""
        return os.fstat(descriptor).st_size

    def read(self, descriptor: int, size: int, offset: int) -> bytes:
        """Read this many bytes, or fewer at the end of the file."""
        parts = []
        while size and (part := os.pread(descriptor, min(size, _MAX_AT_ONCE), offset)):
            parts.append(part)
            size -= len(part)
            offset += len(part)
        return b"".join(parts)

    def write(self, descriptor: int, data: bytes, offset: int) -> None:
        """Write all of the data."""
        for start in range(0, len(data), _MAX_AT_ONCE):
            part = data[start : start + _MAX_AT_ONCE]
            written = os.pwrite(descriptor, part, offset + start)
            if written != len(part):
                short = f"wrote {written} of {len(part)} bytes; is the disk full?"
                raise OSError(errno.ENOSPC, short)

    def truncate(self, descriptor: int, size: int) -> None:
        """Truncate the file."""
        os.ftruncate(descriptor, size)

    def sync(self, descriptor: int) -> None:
        """Make the content durable. Raises OSError if the file was deleted."""
        sync_file(descriptor, data_only=True)
        if deleted_files.is_deleted(descriptor):
            raise OSError(errno.ENOENT, "it was deleted or replaced while the node ran")


def _require_folders() -> None:
    if not HAS_FOLDERS:
        raise OSError(errno.ENOTSUP, NO_FOLDERS)
