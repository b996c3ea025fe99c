"""The formats of entries, snapshots and their files.

Format 2 compares results by names, and has the owners of claims. A cluster writes it only once no
member runs an earlier release. A file gets version 2 with its first such content. So an earlier
release refuses exactly the folders that it would misread.
"""

from msgspec import msgpack

FIRST = 1
SECOND = 2

SECOND_ENTRY = b"\xc1\x80"
AFTER_SECOND_ENTRY = b"\xc2"
"""The entries of format 2 sort between these.

Release 0.3.0 reads their prefix as a version of `apply` that it lacks, and stops there.
"""
SECOND_SNAPSHOT = b"V" + msgpack.encode(msgpack.Ext(5, msgpack.encode(["of Ionian 0.4.0", None])))
"""The first part of a snapshot of format 2. Release 0.3.0 stops at it, as at an undeclared type."""
