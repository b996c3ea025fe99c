"""The file `raft-results`, which has the parts of `machine/replay_check.py`.

An append is not synced, so it survives the process, but perhaps not a power loss. The log could not
hold these records: only its last one may be torn. Whatever is missing or damaged here only leaves
some entries unchecked, so reading stops there without an error.

The first record is the folder's name in the roster. The file may be left from another folder.
"""

from collections.abc import Iterator

from ionian.service.replica.disk import records
from ionian.service.replica.disk.files import File, Folder
from ionian.service.replica.errors import DamagedFile

NAME = "raft-results"
_KIND = b"IONIANRS"


def read_results(folder: Folder, owner: str) -> list[bytes]:
    """The parts that belong to the folder with this name."""
    if NAME not in folder.names():
        return []
    data = folder.read(NAME)
    try:
        salt = records.read_preamble(data, _KIND, folder.path / NAME)
    except DamagedFile:
        return []
    payloads = _payloads(data, salt)
    return list(payloads) if next(payloads, None) == owner.encode() else []


def _payloads(data: bytes, salt: int) -> Iterator[bytes]:
    offset = records.PREAMBLE_SIZE
    while True:
        size = records.size_of(data[offset : offset + records.HEADER_SIZE], salt, offset)
        payload = records.payload_of(data[offset : offset + size], salt, offset)
        if payload is None:
            return
        yield payload
        offset += size


class ResultsFile:
    """Writes the file. Call `replace` first."""

    def __init__(self, folder: Folder, owner: str) -> None:
        self.size = 0
        self._folder = folder
        self._owner = owner
        self._file: File | None = None
        self._salt = 0

    def replace(self, part: bytes) -> None:
        """Make a file with one part durable, so that no crash brings back the earlier parts."""
        file = File(self._folder, NAME, new=True)
        self.close()
        self._file = file
        self._salt = self._folder.system.random.getrandbits(32)
        data = records.preamble(_KIND, self._salt)
        for payload in (self._owner.encode(), part):
            data += records.record(payload, self._salt, len(data))
        file.write(data, 0)
        file.publish()
        self.size = len(data)

    def append(self, part: bytes) -> None:
        """Hand a part to the operating system."""
        assert self._file is not None, "the file was made at the start"
        record = records.record(part, self._salt, self.size)
        self._file.write(record, self.size)
        self.size += len(record)

    def close(self) -> None:
        """Close the file."""
        if self._file is not None:
            self._file.close()
            self._file = None
