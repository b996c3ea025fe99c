"""The cache on disk.

Each compiled function has one file, and so have each spec's tables of dead messages and each proved
obligation. If the disk cannot be written, nothing is kept.

A file begins with a digest of the code and its description. A damaged or half-written file does not
match it, and is made again.
"""

import hashlib
import os
from contextlib import suppress
from pathlib import Path

from ionian.platforms.cache_folder import cache_root
from ionian.platforms.own_files import FileKind

_ENTRY = FileKind(name="[0-9a-f]{32}", beginning=rb"[0-9a-f]{64}\n")
_BLOCK = 4096
MAX_BYTES = {
    "code": 256_000_000,
    "code-proofs": 64_000_000,
    "analysis": 32_000_000,
    "searched": 8_000_000,
    "rule-runs": 8_000_000,
}
"""The folders that `write` trims. The owners of the others call `trim` when their work ends."""
_until_trim: dict[Path, int] = {}
"""The bytes that this process may add to a folder before it lists the files again."""


def read(description: str, folder: str = "code") -> bytes:
    """The code that was written with this description; empty if there is none."""
    try:
        digest, _, code = file_of(description, folder).read_bytes().partition(b"\n")
    except OSError:
        return b""
    if folder in MAX_BYTES:
        touch(description, folder)
    return code if digest == _digest(description, code) else b""


def write(description: str, code: bytes, folder: str = "code") -> None:
    """Keep some code. The description must have everything that its meaning depends on."""
    file = file_of(description, folder)
    with suppress(OSError):
        file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        file.write_bytes(_digest(description, code) + b"\n" + code)
    if folder in MAX_BYTES:
        _until_trim[file.parent] = _until_trim.get(file.parent, 0) - len(code) - _BLOCK
        if _until_trim[file.parent] < 0:
            _until_trim[file.parent] = MAX_BYTES[folder] // 16
            trim(folder, MAX_BYTES[folder])


def touch(description: str, folder: str) -> None:
    """Note that a file was used, so that `trim` keeps it longer."""
    with suppress(OSError):
        os.utime(file_of(description, folder))


def trim(folder: str, max_bytes: int) -> None:
    """Delete the entries that were used longest ago, down to a size. Other files stay."""
    with suppress(OSError):
        named = filter(_ENTRY.has_name, (cache_root() / folder).iterdir())
        files = {file: file.stat() for file in named if file.is_file()}
        total = 0
        for file in sorted(files, key=lambda file: -files[file].st_mtime):
            size = files[file].st_size + _BLOCK
            if total + size <= max_bytes:
                total += size
            elif _ENTRY.includes(file):  # only now, because reading all files would be slow
                file.unlink(missing_ok=True)


def file_of(description: str, folder: str = "code") -> Path:
    """The file for a description, in a subfolder of the cache."""
    return cache_root() / folder / _digest(description, b"")[:32].decode()


def _digest(description: str, code: bytes) -> bytes:
    return hashlib.sha256(description.encode() + code).hexdigest().encode()
