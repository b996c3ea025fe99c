"""The formats of entries, snapshots and their files.

Format 2 compares results by names, and has the owners of claims. A file gets version 2 with its
first such content. A cluster with only plain commands stays at format 1.

Version 3 of the log has the same bytes. It says that a default has changed since the log recorded
it, so that the entries make sense only with the records.

So a release that would misread a folder refuses it.
"""

from msgspec import msgpack

FIRST = 1
SECOND = 2
THIRD = 3

SECOND_ENTRY = b"\xc1\x80"
AFTER_SECOND_ENTRY = b"\xc2"
"""The entries of format 2 sort between these."""
THIRD_BATCHES = (b"\x98", b"\x99")
"""How a batch with changed defaults begins, after its version: as an array of 8 or 9 fields."""
SECOND_SNAPSHOT = b"V" + msgpack.encode(msgpack.Ext(5, msgpack.encode(["of Ionian 0.4.0", None])))
"""The first part of a snapshot of format 2. These bytes are stored, so they must never change."""


def needed_for(entry: bytes) -> int:
    """The version that a log needs for an entry."""
    if not SECOND_ENTRY <= entry < AFTER_SECOND_ENTRY:
        return FIRST
    return THIRD if entry.startswith(THIRD_BATCHES, 9) else SECOND
