"""The backup from which a cluster began, and what its first leader must log.

A command line may keep `from_backup`, while the next backup replaces that file. So a restart with
the first path reads nothing. Any other path must hold the same backup, or else someone has meant to
restore it. The file `raft-origin` keeps the first path, and the roster keeps the backup's hash.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Protocol, runtime_checkable

from ionian.impl.raft import Raft
from ionian.service.replica.disk import markers, snapshots
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.errors import DamagedFile, WrongFolder
from ionian.service.replica.machine import counters, entries
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.replica.settings import AnyPath
from ionian.service.replica.roster import LEVEL_WITH_BASE, Roster
from ionian.service.replica.tasks import logger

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


def base_entry(node: Raft, own: Roster, sessions: Sessions, peers: Iterable[Roster]) -> bytes:
    """What a new leader must propose before all else; empty if there is nothing.

    That is the base of `machine/counters.py`, if nothing has happened since the restore. So each
    log has at most one, before its first command. A cluster that is in use keeps its counters.
    """
    if not (own.origin and counters.has_counters(sessions.machine) and sessions.is_unused):
        return b""
    log = node.log
    first = sessions.digests.last.index + 1
    if first < log.first_index():  # a snapshot is not restored yet, and it may be of a later time
        return b""
    unapplied = range(first, log.last_index + 1)
    if any(log.entries(index, index, 1).commands[0] for index in unapplied):
        return b""
    if old := [peer.node for peer in peers if peer.level < LEVEL_WITH_BASE]:
        risk = "so this restore issues the fencing tokens and revisions after its backup again"
        logger.warning("node %d: node %d runs Ionian 0.12.0, %s", node.id, min(old), risk)
        return b""
    return entries.with_base(counters.new_base())
