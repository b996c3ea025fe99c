"""The backup from which a cluster began.

A command line may keep `from_backup`, while the next backup replaces that file. So a restart with
the first path reads nothing. Any other path must hold the same backup, or else someone has meant to
restore it. The file `raft-origin` keeps the first path, and the roster keeps the backup's hash.
"""

import hashlib
import os
from contextlib import suppress
from pathlib import Path
from typing import Protocol, runtime_checkable

from msgspec import Struct

from ionian.service.replica.disk import markers, snapshots
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.errors import DamagedFile, WrongFolder
from ionian.service.replica.member.settings import AnyPath

NAME = "raft-origin"


class _Origin(Struct):
    paths: list[bytes] = []
    needs_base: bool = False
    """False if release 0.12.0 has restored the folder."""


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


def remember_restore(folder: Folder, backup: AnyPath) -> None:
    """Store durably that this release restores the folder, and from which path."""
    markers.write(folder, NAME, _Origin(_spellings(backup), needs_base=True))


def needs_base(folder: Folder) -> bool:
    """Whether the folder was restored by a release that raises the counters."""
    return _read(folder).needs_base


def check_backup(folder: Folder, origin: str, backup: AnyPath) -> None:
    """Raise WrongFolder if a restored folder gets another backup than its own."""
    first = _read(folder).paths
    given = _spellings(backup)
    if not first:  # release 0.12.0 has restored it, and its command line must still work
        markers.write(folder, NAME, _Origin(given))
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


def _read(folder: Folder) -> _Origin:
    try:
        return markers.read(folder, NAME, _Origin) or _Origin()
    except DamagedFile:  # the data does not depend on it
        return _Origin()
