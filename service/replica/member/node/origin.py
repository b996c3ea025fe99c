"""The backup from which a cluster began.

A restart may still have `from_backup`. If that file is another backup, someone may have meant to
restore it, so the node refuses to start. Only the first path may be gone or unreadable. The file
`raft-origin` keeps that path, and the roster keeps the backup's hash.
"""

import hashlib
import os
from pathlib import Path
from typing import Protocol, runtime_checkable

from msgspec import Struct

from ionian.service.replica.disk import markers, snapshots
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.errors import DamagedFile, DiskError, WrongFolder
from ionian.service.replica.member.settings import AnyPath

NAME = "raft-origin"


class _Origin(Struct):
    paths: list[bytes] = []
    needs_base: bool = False
    """False if release 0.12.0 has restored the folder."""
    reads_first_path: bool = False
    """False up to release 0.13.0, whose users may have let the next backup replace that file."""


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
    markers.write(folder, NAME, _Origin(_spellings(backup), needs_base=True, reads_first_path=True))


def needs_base(folder: Folder) -> bool:
    """Whether the folder was restored by a release that raises the counters."""
    return _read(folder).needs_base


def check_backup(folder: Folder, origin: str, backup: AnyPath) -> None:
    """Raise WrongFolder if a restored folder gets another backup than its own."""
    stored = _read(folder)
    given = _spellings(backup)
    if not stored.paths:  # release 0.12.0 has restored it, and its command line must still work
        markers.write(folder, NAME, _Origin(given))
        return
    is_first_path = not set(stored.paths).isdisjoint(given)
    if is_first_path and not stored.reads_first_path:
        return
    try:
        is_accepted = hash_of(backup) == origin
    except DiskError:
        is_accepted = is_first_path
    if not is_accepted:
        first = f"was restored from {os.fsdecode(stored.paths[0])}"
        found = f"{os.fsdecode(given[0])} is {'no longer' if is_first_path else 'not'} that backup"
        fix = "To keep its data, start without from_backup. To restore that file, name a new folder"
        raise WrongFolder(f"{folder.path} {first}, and {found}. {fix}")


def _spellings(backup: AnyPath) -> list[bytes]:
    """The path as it was given, which outlasts a move of the working folder, and in full."""
    path = backup.container if isinstance(backup, Packed) else Path(backup)
    return [os.fsencode(path), os.fsencode(os.path.abspath(path))]


def _read(folder: Folder) -> _Origin:
    try:
        return markers.read(folder, NAME, _Origin) or _Origin()
    except DamagedFile:  # the data does not depend on it
        return _Origin()
