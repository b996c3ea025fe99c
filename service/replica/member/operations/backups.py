"""Writes a backup of a running node, once a majority has confirmed its state."""

import asyncio
from contextlib import ExitStack, closing
from pathlib import Path

from ionian.platforms.overwriting import OutputKind
from ionian.platforms.own_files import FileKind
from ionian.service.replica.disk import snapshots
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.errors import OutcomeUnknown
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.member.node.driver import Driver
from ionian.service.replica.member.operations.membership import until
from ionian.service.replica.member.settings import AnyPath
from ionian.service.replica.tasks import closed_in_thread, in_thread

# The label follows the preamble and its record's header. A node's snapshot has another one.
_BACKUP = OutputKind("a backup", FileKind(beginning=rb"(?s)IONIANSN.{0,32}backup").includes)


def backup_path(file: AnyPath, folder: Path) -> Path:
    """Where a backup goes. Raises ValueError if it could replace a file other than a backup."""
    path = Path(file).resolve()
    if path.is_dir() or path.parent == folder.resolve():
        raise ValueError(f"cannot back up to {file}; name a file outside the replica's folder")
    if not _BACKUP.may_replace(path):
        problem = _BACKUP.refusal(Path(file), "the backup")
        raise ValueError(f"{problem}; name a new file, or delete this one")
    return path


class Draft:
    """The object's state in a file that has no name yet. An error here does not concern the log."""

    def __init__(self, sessions: Sessions, path: Path, opened: ExitStack) -> None:
        self.lineage = sessions.digests.lineage
        self.index = sessions.digests.last.index
        folder = opened.enter_context(closing(Folder(path.parent)))
        self._writer = snapshots.writer_in(
            folder, path.name, opened, snapshots.BACKUP, is_optional=True
        )
        self._parts = sessions.backup()
        if not self._parts.is_copy:
            self._writer.add(self._parts)

    def finish(self) -> None:
        """Make the file durable. This does not use the object any more."""
        self._writer.add(self._parts)
        self._writer.finish()


async def back_up(driver: Driver, path: Path, seconds: float, stale: bool) -> None:
    """Write a durable backup. Raises NotApplied if it is not confirmed within the seconds."""
    while not await _attempt(driver, path, seconds, stale):
        pass


async def _attempt(driver: Driver, path: Path, seconds: float, stale: bool) -> bool:
    """False if a snapshot, an audit or a quarantine came between, which invalidates the draft."""
    quarantine = driver.quarantine
    await until(driver, lambda: not quarantine.is_active, driver.now() + seconds)
    quarantined_at = quarantine.index
    comparison = driver.comparison
    sessions = driver.applier.sessions
    drafts: list[Draft] = []

    def is_replaced() -> bool:
        is_restored = drafts[0].lineage is not sessions.digests.lineage
        return is_restored or quarantine.index != quarantined_at

    def is_settled() -> bool:
        # A stale backup is for a cluster without a majority, where nobody could confirm it.
        is_alone = stale and not driver.reaches_leader()
        index = drafts[0].index
        needed = min(index, comparison.doubted_index()) if is_alone else index
        driver.wake()
        return is_replaced() or comparison.confirms(needed)

    may_be_written = False
    try:
        async with closed_in_thread() as opened:
            lend = driver.applier.lend
            await lend(lambda: drafts.append(Draft(sessions, path, opened)), vital=False)
            await until(driver, is_settled, driver.now() + seconds)
            if is_replaced():
                return False
            may_be_written = True
            await in_thread(drafts[0].finish)
    except asyncio.CancelledError:
        if may_be_written:  # the node stops, but its thread has run to the end
            raise OutcomeUnknown(f"node {driver.id} has stopped; {path} may be written") from None
        raise
    return True
