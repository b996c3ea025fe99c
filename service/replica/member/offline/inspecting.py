"""Says what a folder holds. It takes no lock and changes nothing, so the node may run."""

import os
from contextlib import closing, suppress
from dataclasses import dataclass, field
from pathlib import Path

from ionian.service.replica.disk import snapshots
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.disk.log import NAME, Log
from ionian.service.replica.errors import DamagedFile, DiskError
from ionian.service.replica.member.divergence.marker_file import pending_verdict
from ionian.service.replica.member.divergence.quarantine import is_releasable, read_quarantine
from ionian.service.replica.member.node.startup import check_files, stored_members
from ionian.service.replica.member.snapshots.other_code import ways_out

_LOOKS = 5
"""A running node may change its files between two reads, so only a repeated error is damage."""


@dataclass
class Stored:
    """The state in a readable log."""

    id: int
    cluster: str
    term: int
    voted_for: int | None
    members: dict[int, str]
    """The members in the log's last configuration, which may not be committed."""
    voters: tuple[int, ...]
    learners: tuple[int, ...]
    snapshot_index: int
    last_index: int


@dataclass
class Contents:
    """What was found in a folder."""

    stored: Stored | None = None
    damage: list[str] = field(default_factory=list)
    """What keeps the node from starting."""
    notes: list[str] = field(default_factory=list)
    diverged_at: int | None = None
    """The index at which the node has diverged from others, until it is repaired."""
    is_releasable: bool = False
    """Whether that has quarantined it under the default policy."""
    other_code: str = ""
    """What to do, if the last start had other code, and has got no snapshot for it."""


def inspect_folder(path: Path) -> Contents:
    """Read and check every byte. Raises DiskError if this is not a replica's folder."""
    with closing(Folder(path, make=False)) as folder:
        names = folder.names()
        if NAME not in names and not any(map(snapshots.index_in, names)):
            raise DiskError(f"{path} has no file {NAME}; name the folder of a node")
        for _ in range(_LOOKS):
            contents = _look(folder)
            if not contents.damage:
                break
    return contents


def peers_of_lone_voter(path: Path, *, is_founded_alone: bool) -> set[str] | None:
    """The addresses of all members that a node has ever had; None unless it is the only voter.

    `is_founded_alone` decides for a node that has no log yet. A start reports a damaged one.
    """
    if not os.path.exists(path / NAME):
        return set() if is_founded_alone else None
    with suppress(DiskError), closing(Folder(path, make=False)) as folder:
        log = Log(folder)
        stored = _stored(log)
        if log.roster is not None and stored is not None and stored.voters == (stored.id,):
            moves = log.roster.moves.values()
            return {*log.roster.addresses.values(), *(move.address for move in moves)}
    return None


def _look(folder: Folder) -> Contents:
    contents = Contents()
    try:
        log = Log(folder)
        contents.stored = _stored(log)
        if log.torn_at is not None:
            unfinished = f"{NAME} ends in an unfinished write at byte {log.torn_at}"
            harmless = "unless the file was cut or damaged later, it was never acknowledged"
            contents.notes.append(f"{unfinished}, which a start drops; {harmless}")
        check_files(log)
        verdict = pending_verdict(log)
        contents.diverged_at = read_quarantine(folder) if verdict is None else verdict.index
        contents.is_releasable = verdict is None and is_releasable(folder)
        if log.roster is not None and log.roster.code.waiting:
            contents.other_code = ways_out(log.roster)
    except DamagedFile as error:
        contents.damage.append(str(error))
    return contents


def _stored(log: Log) -> Stored | None:
    roster = log.roster
    if roster is None:
        return None
    members = stored_members(log, roster)
    nodes = members.nodes
    voters = tuple(sorted({*members.voters, *members.old_voters}))
    state = log.storage.hard_state()
    return Stored(
        id=roster.node,
        cluster=roster.cluster,
        term=state.current_term,
        voted_for=state.voted_for,
        members={node: roster.address(node) for node in nodes},
        voters=voters,
        learners=tuple(node for node in nodes if node not in voters),
        snapshot_index=log.snapshot_index,
        last_index=log.storage.last_index(),
    )
