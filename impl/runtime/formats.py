"""The formats of entries, snapshots and their files.

Format 2 compares results by names, and has the owners of claims. A cluster writes it only once no
member runs an earlier release. A file gets version 2 with its first such content.

Version 3 of the log has the same bytes. It says that a default has changed since the log recorded
it, so that the entries make sense only with the records, which release 0.4.0 ignores.

So an earlier release refuses the folders that it would misread. Release 0.5.0 also refuses version
3, which it could read: no mark tells it apart from 0.4.0.
"""

from msgspec import msgpack

FIRST = 1
SECOND = 2
THIRD = 3

SECOND_ENTRY = b"\xc1\x80"
AFTER_SECOND_ENTRY = b"\xc2"
"""The entries of format 2 sort between these.

Release 0.3.0 reads their prefix as a version of `apply` that it lacks, and stops there.
"""
THIRD_BATCHES = (b"\x98", b"\x99")
"""How a batch with changed defaults begins, after its version: as an array of 8 or 9 fields."""
SECOND_SNAPSHOT = b"V" + msgpack.encode(msgpack.Ext(5, msgpack.encode(["of Ionian 0.4.0", None])))
"""The first part of a snapshot of format 2. Release 0.3.0 stops at it, as at an undeclared type."""


def needed_for(entry: bytes) -> int:
    """The version that a log needs for an entry."""
    if not SECOND_ENTRY <= entry < AFTER_SECOND_ENTRY:
        return FIRST
    return THIRD if entry.startswith(THIRD_BATCHES, 9) else SECOND
