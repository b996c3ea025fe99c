"""The file `diverged`: the majority's digest at an index where this node had another one.

The node's state is rebuilt at each start, so mended code heals it. With the same mistake it must
stop at the same index, even where no peer can tell it so, as in `salvage`.
"""

from __future__ import annotations

from contextlib import closing

from msgspec import msgpack

from impl.runtime.disk import snapshots
from impl.runtime.disk.files import Folder
from impl.runtime.machine.digests import Mark

NAME = "diverged"


def write_verdict(folder: Folder, majority: Mark) -> None:
    """Make the file durable."""
    with closing(snapshots.SnapshotWriter(folder, NAME)) as writer:
        writer.add([msgpack.encode(majority)])
        writer.finish()


def read_verdict(folder: Folder) -> Mark | None:
    """The majority's digest; None if this node never differed."""
    if NAME not in folder.names():
        return None
    return msgpack.decode(b"".join(snapshots.parts_in(folder, NAME)), type=Mark)
