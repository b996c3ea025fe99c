"""The start of a replica: from its folder, from nothing, from a backup, or by joining."""

import asyncio
from contextlib import ExitStack, closing
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from msgspec.structs import replace

from ionian.impl.raft import HardState, Members, Snapshot
from ionian.impl.raft.log import Log as NodeLog
from ionian.service.replica.disk import snapshots
from ionian.service.replica.disk.files import UNFINISHED, Folder
from ionian.service.replica.disk.log import NAME, Log
from ionian.service.replica.errors import REPLACE_IT, DamagedFile, NotApplied, WrongFolder
from ionian.service.replica.machine.compared_state import InitialState
from ionian.service.replica.member.divergence.marker_file import Markers, read_verdict
from ionian.service.replica.member.divergence.quarantine import (
    is_releasable,
    read_quarantine,
    remove_quarantine,
)
from ionian.service.replica.member.node import origin
from ionian.service.replica.member.settings import AnyPath, Settings
from ionian.service.replica.member.snapshots.other_code import Wait
from ionian.service.replica.network.frames import Handshake
from ionian.service.replica.roster import LEVEL, Roster
from ionian.service.replica.system.current import system
from ionian.service.replica.tasks import in_thread, logger


@dataclass(frozen=True)
class AtStart:
    """What a start has found beside the log, in the folder and in the new object."""

    markers: Markers
    wait: Wait | None
    initial: InitialState
    needs_base: bool
    """Whether the folder was restored by a release that raises the counters."""


async def open_log(
    settings: Settings, version: int, code: int, shapes: bytes, opened: ExitStack
) -> tuple[Log, Wait | None]:
    """Lock and check the folder, and begin a new incarnation in it.

    `code` is the checksum of the user's code. `opened` gets what must be closed.
    """
    log = await in_thread(lambda: read_folder(Path(settings.folder), opened))
    roster = log.roster
    backup = settings.from_backup
    if roster is not None and _has_data(log):
        _check_owner(settings, log, roster)
        if backup is not None:
            await in_thread(partial(origin.check_backup, log.folder, roster.origin, backup))
            _warn_of_backup(settings, "keeps its data, so from_backup is ignored")
        backup = None  # the file may be gone
    else:  # it has promised nothing, so wrong arguments of a first start can still be corrected
        hashed = "" if backup is None else await in_thread(partial(origin.hash_of, backup))
        roster = _first_roster(settings, roster, hashed)
        if backup is not None:
            await in_thread(partial(origin.remember_restore, log.folder, backup))
            _warn_of_backup(settings, "is restored with from_backup")
        if settings.join:
            roster = await _join(settings, roster)
    roster = roster.with_life(system().microseconds(), shapes)
    roster = roster.started_with(dict(settings.dialing.addresses))
    roster = replace(roster.with_code(version, code), level=LEVEL, lease=settings.lease)
    wait = await in_thread(partial(_decide_replay, settings, log, roster))
    renewed = roster.after_wait() if wait is None else roster
    await in_thread(lambda: _begin_incarnation(backup, log, renewed))
    return log, wait


def _decide_replay(settings: Settings, log: Log, roster: Roster) -> Wait | None:
    """None if the node may replay. This also ends a quarantine that the settings release."""
    wait = Wait.of(log, roster, settings.accept_replay, settings.skip)
    if settings.on_difference in ("report", "ignore") and is_releasable(log.folder):
        if wait is not None:  # a peer's snapshot would replace the state that is to be kept
            raise wait.release_error(log)
        remove_quarantine(log.folder)
        logger.warning("node %d: is released from its quarantine with its own state", settings.id)
    # A quarantined node serves nothing until its state equals that of healthy nodes.
    return wait if read_quarantine(log.folder) is None else None


def _has_data(log: Log) -> bool:
    """Whether the node has met a peer, voted or stored an entry."""
    has_met_a_peer = log.roster is not None and len(log.roster.folders) > 1
    return has_met_a_peer or log.storage.hard_state().current_term > 0


def _warn_of_backup(settings: Settings, fact: str) -> None:
    fix = "remove that option before the next start. To restore again, name a new folder"
    logger.warning("node %d: %s %s; %s", settings.id, settings.folder, fact, fix)


def read_folder(path: Path, opened: ExitStack, *, if_locked: str = "") -> Log:
    """Lock a folder, and check every byte that is needed. This changes no file."""
    folder = opened.enter_context(closing(Folder(path)))
    folder.lock(if_locked)
    try:
        log = opened.enter_context(closing(Log(folder)))
        check_files(log)
    except DamagedFile as error:
        fix = f"while a majority has its data, {REPLACE_IT}"
        fix += ". A new cluster from a backup would lack all later commands"
        raise DamagedFile(f"{error}. No file was changed; {fix}") from None
    return log


def check_files(log: Log) -> None:
    """Raise DamagedFile unless the other files in a log's folder fit it, and are whole."""
    folder = log.folder
    if log.roster is None and any(map(snapshots.index_in, folder.names())):
        raise DamagedFile(f"{folder.path / NAME} is missing")
    if name := _snapshot_name(log):
        for _ in snapshots.parts_in(folder, name):
            pass
    read_verdict(folder)
    read_quarantine(folder)
    is_releasable(folder)


def _snapshot_name(log: Log) -> str:
    snapshot = log.storage.snapshot()
    return "" if snapshot is None else snapshot.state.decode()


def stored_members(log: Log, roster: Roster) -> Members:
    """The latest members in a folder, without starting a node."""
    read = NodeLog(log.storage, roster.founders, batch_bytes=1 << 20)
    read.load(log.storage.snapshot())
    return read.configurations.latest


def _check_owner(settings: Settings, log: Log, roster: Roster) -> None:
    members = stored_members(log, roster)
    unknown = settings.dialing.addresses.keys() - {roster.node, *roster.addresses}
    if roster.node != settings.id:
        fix = "to keep its data, pass that id"
        problem = f"belongs to node {roster.node}, not to node {settings.id}; {fix}"
    elif roster.cluster != settings.cluster:
        fix = "to keep its data, pass that name"
        problem = f"belongs to the cluster {roster.cluster!r}, not to {settings.cluster!r}; {fix}"
    elif settings.from_backup is not None and not roster.origin:
        fix = "To keep it, start without from_backup. To restore the backup, name a new folder"
        problem = f"already has a member's data. {fix}"
    elif settings.members is None and members.nodes != (roster.node,):
        problem = f"belongs to a cluster of the nodes {members.nodes}; pass members"
    elif unknown and members.voters == (roster.node,):  # it would lead before a peer could object
        fix = "to grow it, name only this node in members, and call add_member"
        problem = f"belongs to a cluster of one, without node {min(unknown)}; {fix}"
    else:
        return
    raise WrongFolder(f"{settings.folder} {problem}")


def _first_roster(settings: Settings, earlier: Roster | None, hashed: str) -> Roster:
    name = system().token(16) if earlier is None else earlier.own_folder
    founders = () if settings.join else tuple(sorted(settings.members or [settings.id]))
    roster = Roster(settings.cluster, founders, hashed, settings.id, 0, {settings.id: name}, {})
    return replace(roster, lease=settings.lease, restored=system().microseconds() if hashed else 0)


async def _join(settings: Settings, own: Roster) -> Roster:
    """Ask the given members in turn for the identity of their cluster."""
    dialing = settings.dialing
    deadline = system().monotonic() + settings.timeout
    problems = {}
    while system().monotonic() < deadline:
        for peer in sorted(dialing.addresses.keys() - {own.node}):
            try:
                theirs = await _ask(settings, own, peer)
            except OSError as error:
                problems[peer] = f"node {peer}: {str(error) or 'no answer'}"
                continue
            own = replace(own, founders=theirs.founders, origin=theirs.origin)
            if objection := own.objection(theirs):
                fix = f"; {REPLACE_IT}" if theirs.disowns(own) else ""
                raise WrongFolder(f"{settings.folder} is refused: {objection}{fix}")
            if own.origin and own.node in own.founders:
                raise WrongFolder(
                    f"node {own.node} is a founding member; pass from_backup, not join"
                )
            return replace(own.merged(theirs), restored=theirs.restored)
        await asyncio.sleep(dialing.pause)
    raise NotApplied(f"cannot join, since no member answers ({'; '.join(problems.values())})")


async def _ask(settings: Settings, own: Roster, peer: int) -> Roster:
    dialing = settings.dialing
    address = dialing.addresses[peer]
    connection = await dialing.endpoints.dial(address, dialing.patience, dials_again=False)
    with closing(connection):
        connection.send(Handshake(own, peer, has_log=False))
        theirs = (await connection.receive(Handshake, dialing.patience)).roster
    if theirs.node != peer or not theirs.founders:
        raise ConnectionError(f"node {theirs.node} answers there")
    return theirs


def _begin_incarnation(backup: AnyPath | None, log: Log, roster: Roster) -> None:
    log.repair()
    needed = _snapshot_name(log)
    for name in log.folder.names():
        is_unused = name != needed and (name.endswith(UNFINISHED) or snapshots.index_in(name))
        if is_unused or name == "raft-results":  # release 0.13.0 would trust its old checksums
            log.folder.remove(name)
    log.write(roster)
    log.sync()
    if backup is not None and log.storage.hard_state().current_term == 0:
        name = snapshots.new_name(1)
        with closing(snapshots.SnapshotWriter(log.folder, name)) as writer:
            writer.add(snapshots.parts_of(Path(backup), snapshots.BACKUP))
            writer.finish()
        log.write(HardState(1))
        log.write(Snapshot(1, 1, name.encode()))
        log.sync()
