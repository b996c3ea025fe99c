"""Makes a backup from one folder, for a cluster that has lost its majority."""

from collections.abc import Collection
from contextlib import ExitStack
from pathlib import Path

from ionian.impl.raft.members import without_members
from ionian.service.replica.disk import snapshots
from ionian.service.replica.disk.log import NAME, Log
from ionian.service.replica.errors import DiskError, Diverged
from ionian.service.replica.machine import single_use
from ionian.service.replica.machine.code_checksum import checksum_of_code
from ionian.service.replica.machine.entries import defaults_in
from ionian.service.replica.machine.log_format import READING
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.machine.state_machine import StateMachine
from ionian.service.replica.member.divergence import marker_file, quarantine
from ionian.service.replica.member.divergence.marker_file import Markers, repeated
from ionian.service.replica.member.node.startup import read_folder
from ionian.service.replica.member.operations.backups import Draft, backup_path
from ionian.service.replica.member.settings import AnyPath, check_entry_names, check_methods
from ionian.service.replica.member.snapshots.other_code import Wait

_KEEP = "other folders may lack commands that it has acknowledged, so keep this one"


def salvage(
    machine: StateMachine,
    folder: AnyPath,
    file: AnyPath,
    *,
    skip: Collection[str] = (),
    accept_replay: Collection[str] = (),
) -> None:
    """Apply all that a stopped node has stored to a new object, and write a backup of that.

    The backup lacks commands that never reached this node, and may hold some whose outcome was
    unknown. The folder is not changed. Raises DiskError if it is locked, damaged or has no log.
    Raises Outdated if the object's version is too low, and Diverged if the node has diverged from
    the majority and the object diverges again, or if other code has stored commands after the
    snapshot. It also raises Diverged if the node is quarantined; the object then holds that state.
    `skip` and `accept_replay` are as for a replica.
    """
    check_methods(machine)
    check_entry_names("skip", skip)
    check_entry_names("accept_replay", accept_replay)
    source = Path(folder)
    target = backup_path(file, source)
    if not (source / NAME).exists():
        raise DiskError(f"{source / NAME} is missing; name the folder of a node")
    with ExitStack() as opened:
        log = read_folder(source, opened, if_locked="stop that one, and salvage the folder again")
        assert log.roster is not None, "the folder has a log"
        storage = log.storage
        single_use.claim(machine)
        markers = Markers.of(log)
        verdict = markers.verdict
        sessions = Sessions(machine, log.roster.node, 0, lambda *_: None, verdict, skip)
        code = checksum_of_code(machine, sessions.version, sessions.codec.declared.forms)
        wait = Wait.of(log, log.roster.with_code(sessions.version, code), accept_replay, skip)
        if wait is not None and markers.quarantined_at is None:
            raise wait.error(log)
        opened.callback(READING.reset, READING.set(sessions.reading))
        entries = storage.entries(storage.first_index(), storage.last_index())
        _restore(sessions, log, entries.commands)
        for entry in map(without_members, entries.commands):
            for _ in sessions.apply_entry(entry):
                pass
            if verdict is not None and sessions.differs_again:
                again = f"{repeated(log.roster.node, verdict)}, or salvage it with that code"
                accept = _how_to_accept(source / marker_file.NAME)
                raise Diverged(f"{again}; {_KEEP}. {accept}")
        if (index := markers.quarantined_at) is not None:
            found = f"node {log.roster.node} had another state than the majority at index {index}"
            start = "Start the node together with a majority, so that it passes its log on"
            accept = _how_to_accept(source / quarantine.NAME)
            raise Diverged(f"{found}; {_KEEP}. {start}. {accept}")
        Draft(sessions, target, opened).finish()


def _how_to_accept(marker: Path) -> str:
    return f"To accept its state, delete {marker}, and salvage it again"


def _restore(sessions: Sessions, log: Log, entries: list[bytes]) -> None:
    """Restore the snapshot, if there is one, with the defaults that the whole folder records."""
    defaults = sessions.reading.defaults
    snapshot = log.storage.snapshot()

    def read() -> None:
        if snapshot is not None:
            parts = snapshots.parts_in(log.folder, snapshot.state.decode())
            sessions.restore(parts, snapshot.last_index)

    read()
    defaults.learn(sessions.reading.named_forms.baseline)
    for records in filter(None, map(defaults_in, entries)):
        defaults.learn(records)
    if defaults.guesses or sessions.has_restored_too_early():
        defaults.guesses.clear()
        read()
