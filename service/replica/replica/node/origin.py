"""The backup from which a cluster began.

A command line may keep `from_backup`, while the next backup replaces that file. So a restart with
the first path reads nothing. Any other path must hold the same backup, or else someone has meant to
restore it. The file `raft-origin` keeps the first path, and the roster keeps the backup's hash.
"""

from __future__ import annotations

import hashlib
import os
from contextlib import suppress
from pathlib import Path
from typing import Protocol, runtime_checkable

from ionian.service.replica.disk import markers, snapshots
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.errors import DamagedFile, WrongFolder
from ionian.service.replica.replica.settings import AnyPath

NAME = "raft-origin"


@runtime_checkable
class Packed(Protocol):
    """A backup within another file. It is unpacked when its own path is asked for."""

    container: Path


def hash_of(backup: AnyPath) -> str:
    """The hash of a backup's content. Raises DiskError."""
    digest = hashlib.sha256()
    for part in snapshots.parts_of(Path(backup), snapshots.BACKUP):
        digest.update(part)
    return digest.hexdigest()


def remember_path(folder: Folder, backup: AnyPath) -> None:
    """Store the path durably."""
    markers.write(folder, NAME, _spellings(backup))


def check_backup(folder: Folder, origin: str, backup: AnyPath) -> None:
    """Raise WrongFolder if a restored folder gets another backup than its own."""
    first = _first_path(folder)
    given = _spellings(backup)
    if not first:  # release 0.12.0 has restored it, and its command line must still work
        remember_path(folder, backup)
        return
    if set(first) & set(given):
        return
    with suppress(DamagedFile):
        if hash_of(backup) == origin:
            return
    found = f"was restored from {os.fsdecode(first[0])}, and {os.fsdecode(given[0])} is not that"
    fix = "To keep its data, start without from_backup. To restore that file, name a new folder"
    raise WrongFolder(f"{folder.path} {found} backup. {fix}")


def _spellings(backup: AnyPath) -> list[bytes]:
    """The path as it was given, which outlasts a move of the working folder, and in full."""
    path = backup.container if isinstance(backup, Packed) else Path(backup)
    return [os.fsencode(path), os.fsencode(os.path.abspath(path))]


def _first_path(folder: Folder) -> list[bytes]:
    try:
        return markers.read(folder, NAME, list[bytes]) or []
    except DamagedFile:  # the data does not depend on it
        return []
