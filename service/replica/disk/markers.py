"""Small files that each hold one value, for what a node must remember beside its log.

A release that does not know such a file ignores it.
"""

from contextlib import closing

from msgspec import msgpack

from ionian.service.replica.disk import snapshots
from ionian.service.replica.disk.files import Folder


def read[T](folder: Folder, name: str, kind: type[T]) -> T | None:
    """The value in a file; None if there is no such file. Raises DamagedFile."""
    if name not in folder.names():
        return None
    return msgpack.decode(b"".join(snapshots.parts_in(folder, name)), type=kind)


def write(folder: Folder, name: str, value: object, *, is_optional: bool = False) -> None:
    """Make the file durable. An optional one raises NoSpace, and leaves the folder usable."""
    with closing(snapshots.SnapshotWriter(folder, name, is_optional=is_optional)) as writer:
        writer.add([msgpack.encode(value)])
        writer.finish()


def remove(folder: Folder, name: str) -> None:
    """Delete the file durably, if it is there."""
    folder.remove(name)
    folder.sync()
