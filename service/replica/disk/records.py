"""The bytes of a file: a preamble, then records. Numbers are little-endian; checksums are CRC-32.

    preamble   kind (8 bytes), version (4), salt (4), checksum of these (4)
    record     MARK (4), length (8), checksum of the payload (4), checksum of these (4),
               payload, END (1)

A header's checksum starts from the file's salt plus the record's offset. So a record is valid only
in its own place, and a command that looks like a record is not mistaken for one.
"""

import struct
from pathlib import Path
from zlib import crc32

from ionian.service.replica.errors import DamagedFile, WrongFolder
from ionian.service.replica.formats import FIRST, THIRD

PREAMBLE_SIZE = HEADER_SIZE = 20
_MARK = b"\xd3REC"
_END = b"\xa5"
"""No single bit flip turns this byte into zero, or into a byte of the mark."""
_SECTOR = 512
_PREAMBLE = struct.Struct("<8sII")
_HEADER = struct.Struct("<4sQI")


def damaged(path: Path, offset: int) -> DamagedFile:
    """The error for corrupted data."""
    return DamagedFile(f"{path} is damaged at byte {offset} or in the record that begins there")


def preamble(kind: bytes, salt: int, version: int = FIRST) -> bytes:
    """The preamble of a file."""
    return _sealed(_PREAMBLE.pack(kind, version, salt), 0)


def read_preamble(data: bytes, kind: bytes, path: Path) -> int:
    """Check the preamble of a file, and return its salt."""
    fields = data[: _PREAMBLE.size]
    if not fields.startswith(kind) or _sealed(fields, 0) != data[:PREAMBLE_SIZE]:
        raise DamagedFile(f"{path} is damaged at its beginning, or is another kind of file")
    _, version, salt = _PREAMBLE.unpack(fields)
    if not FIRST <= version <= THIRD:
        found = f"{path} has format version {version}"
        raise WrongFolder(f"{found}, but this release reads up to {THIRD}; upgrade Ionian")
    return int(salt)


def version_in(data: bytes) -> int:
    """The version in a preamble that has been checked."""
    return int(_PREAMBLE.unpack_from(data)[1])


def record(payload: bytes, salt: int, offset: int) -> bytes:
    """A record for one place in one file."""
    header = _sealed(_HEADER.pack(_MARK, len(payload), crc32(payload)), salt + offset)
    return b"".join((header, payload, _END))


def size_of(header: bytes, salt: int, offset: int) -> int:
    """The size of the whole record with this header; 0 if the header is invalid."""
    fields = header[: _HEADER.size]
    if not fields.startswith(_MARK) or _sealed(fields, salt + offset) != header:
        return 0
    return HEADER_SIZE + int(_HEADER.unpack(fields)[1]) + len(_END)


def payload_of(data: bytes, salt: int, offset: int) -> bytes | None:
    """The payload, if the data are exactly one valid record."""
    payload = data[HEADER_SIZE : -len(_END)]
    return payload if record(payload, salt, offset) == data else None


def is_torn(data: bytes, salt: int, offset: int) -> bool:
    """Whether an interrupted write explains the invalid rest of a file, from an offset on.

    Such a write leaves a part of one record, and nothing after it. What is missing reads as zeros:
    the record's end, or any of its sectors. A whole record with a wrong bit is not torn.
    """
    end = len(data.rstrip(b"\0"))
    if end < offset + HEADER_SIZE:
        return True
    size = size_of(data[offset : offset + HEADER_SIZE], salt, offset)
    if not size:
        return _has_hole(data, offset, offset + HEADER_SIZE) and not _has_later_record(
            data, salt, offset
        )
    if end == offset + size:
        return _has_hole(data, offset, end)
    return end < offset + size


def _has_hole(data: bytes, start: int, end: int) -> bool:
    sectors = range(start - start % _SECTOR, end, _SECTOR)
    return any(not any(data[max(sector, start) : sector + _SECTOR]) for sector in sectors)


def _has_later_record(data: bytes, salt: int, offset: int) -> bool:
    """Whether a later record begins anywhere. Then the one at the offset had been synced."""
    while (offset := data.find(_MARK, offset + 1)) >= 0:
        if size_of(data[offset : offset + HEADER_SIZE], salt, offset):
            return True
    return False


def _sealed(fields: bytes, start: int) -> bytes:
    return fields + crc32(fields, start & 0xFFFFFFFF).to_bytes(4, "little")
