"""Makes a backup from one folder, for a cluster that has lost its majority."""

from __future__ import annotations

from contextlib import ExitStack
from pathlib import Path

from impl.raft.members import without_members
from impl.runtime.disk import snapshots
from impl.runtime.disk.log import NAME
from impl.runtime.errors import DiskError
from impl.runtime.machine import claims
from impl.runtime.machine.sessions import Sessions, StateMachine, decode_batch
from impl.runtime.replica.compaction import write_backup
from impl.runtime.replica.opening import read_folder
from impl.runtime.replica.settings import AnyPath, check_methods


def salvage(machine: StateMachine, folder: AnyPath, file: AnyPath) -> None:
    """Apply all that a stopped node has stored to a new object, and write a backup of that.

    It lacks commands that never reached this node, and may hold some whose outcome was unknown.
    The folder is not changed. Raises DiskError if it is locked, damaged or has no log.
    """
    check_methods(machine)
    source = Path(folder)
    target = backup_path(file, source)
    if not (source / NAME).exists():
        raise DiskError(f"{source / NAME} is missing; name the folder of a node")
    with ExitStack() as opened:
        storage = read_folder(source, opened).storage
        claims.claim(machine)
        sessions = Sessions(machine, node=0, life=0, answer=lambda *_: None)
        snapshot = storage.snapshot()
        if snapshot is not None:
            sessions.restore(snapshots.parts_of(source / snapshot.state.decode()))
        entries = storage.entries(storage.first_index(), storage.last_index())
        for entry in filter(None, map(without_members, entries.commands)):
            for _ in sessions.apply(decode_batch(entry)):
                pass
        write_backup(sessions, target)


def backup_path(file: AnyPath, folder: Path) -> Path:
    """Where a backup goes. Raises ValueError if it could replace a file of the node."""
    path = Path(file).resolve()
    if path.is_dir() or path.parent == folder.resolve():
        raise ValueError(f"cannot back up to {file}; name a file outside the replica's folder")
    return path
