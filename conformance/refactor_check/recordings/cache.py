"""The files of tapes. A file that is damaged, stale or unwritable is left out."""

from __future__ import annotations

import hashlib
import os
import pickle
from contextlib import suppress
from typing import TypeVar

from ionian.conformance.refactor_check.source_diff.digests import digest_of
from ionian.model_check.shared.process.cache_folder import cache_root

T = TypeVar("T")

MOST_BYTES = 256_000_000
_BLOCK = 4096


class Cache:
    """The values of one judge. `key` must change with all that a value depends on."""

    def __init__(self, key: object) -> None:
        self._folder, self._key = cache_root() / "tapes", digest_of(key)

    def find(self, name: object, kind: type[T]) -> T | None:
        """A value that was kept."""
        file = self._folder / digest_of((self._key, name))
        # The classes in a whole file may have changed in any way.
        with suppress(Exception):
            seal, _, data = file.read_bytes().partition(b"\n")
            if seal == _seal(file.name, data) and isinstance(found := pickle.loads(data), kind):
                with suppress(OSError):
                    os.utime(file)
                return found
        return None

    def keep(self, name: object, value: object) -> None:
        """Write a value. The seal shows if two writers have mixed theirs."""
        file, data = self._folder / digest_of((self._key, name)), pickle.dumps(value)
        with suppress(OSError):
            self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            file.write_bytes(_seal(file.name, data) + b"\n" + data)

    def trim(self) -> None:
        """Delete the files that were used longest ago, down to the bound."""
        with suppress(OSError):
            files = {file: file.stat() for file in self._folder.iterdir() if file.is_file()}
            total = 0
            for file in sorted(files, key=lambda file: -files[file].st_mtime):
                total += files[file].st_size + _BLOCK
                if total > MOST_BYTES:
                    file.unlink(missing_ok=True)


def _seal(name: str, data: bytes) -> bytes:
    return hashlib.sha256(name.encode() + data).hexdigest().encode()
