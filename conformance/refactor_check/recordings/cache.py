"""The cache of recordings. A file that is damaged, stale or unwritable is left out."""

from __future__ import annotations

import os
import pickle
from contextlib import suppress
from typing import TypeVar

from ionian.conformance.refactor_check.source_diff.digests import digest_of
from ionian.model_check.explore.common import cache
from ionian.model_check.shared.process.cache_folder import cache_root

T = TypeVar("T")

MAX_BYTES = 256_000_000
_BLOCK = 4096
_FOLDER = "tapes"  # as in earlier releases, so that their files are trimmed too


class Cache:
    """The values for one version of the checker. `key` must cover all their inputs."""

    def __init__(self, key: object) -> None:
        self._key = digest_of(key)

    def find(self, name: object, kind: type[T]) -> T | None:
        """A value that was kept."""
        # The classes in an intact file may have changed in any way.
        with suppress(Exception):
            found = pickle.loads(cache.read(repr((self._key, name)), _FOLDER))
            with suppress(OSError):
                os.utime(cache.file_of(repr((self._key, name)), _FOLDER))
            return found if isinstance(found, kind) else None
        return None

    def keep(self, name: object, value: object) -> None:
        """Write a value. A checksum detects concurrent writes."""
        cache.write(repr((self._key, name)), pickle.dumps(value), _FOLDER)

    def trim(self) -> None:
        """Delete the files that were used longest ago, down to the bound."""
        with suppress(OSError):
            files = {
                file: file.stat() for file in (cache_root() / _FOLDER).iterdir() if file.is_file()
            }
            total = 0
            for file in sorted(files, key=lambda file: -files[file].st_mtime):
                total += files[file].st_size + _BLOCK
                if total > MAX_BYTES:
                    file.unlink(missing_ok=True)
