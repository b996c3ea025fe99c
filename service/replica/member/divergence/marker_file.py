"""The file `diverged` stores the *verdict*: the majority's digest where this node diverged.

The node rebuilds its state at each start, so fixed code repairs it. With the same bug, it must stop
at the same index even if no peer is available, as in `salvage`. But the bug may have been the
majority's. So the verdict is cleared if a majority of the other nodes now agrees with this one.

The file is deleted when the node's state at that index is confirmed.
"""

from dataclasses import dataclass

from ionian.service.replica.disk import markers
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.disk.log import Log
from ionian.service.replica.errors import Diverged
from ionian.service.replica.machine.digests import Mark
from ionian.service.replica.member.divergence.quarantine import is_releasable, read_quarantine
from ionian.service.replica.member.divergence.slow_marker import read_slow_methods

NAME = "diverged"
UNDECIDED = -1
"""In place of an origin: the node has stopped, but no majority had one digest."""


@dataclass(frozen=True)
class Markers:
    """What a folder remembers of its node's comparisons."""

    verdict: Mark | None
    quarantined_at: int | None
    is_releasable: bool
    slow_methods: dict[str, float]

    @classmethod
    def of(cls, log: Log) -> Markers:
        """Read the files."""
        folder = log.folder
        return cls(
            verdict=pending_verdict(log),
            quarantined_at=read_quarantine(folder),
            is_releasable=is_releasable(folder),
            slow_methods=read_slow_methods(folder),
        )


def pending_verdict(log: Log) -> Mark | None:
    """The verdict that a starting node must check. Snapshots hold only confirmed states."""
    verdict = read_verdict(log.folder)
    return verdict if verdict is not None and verdict.index > log.snapshot_index else None


def repeated(node: int, verdict: Mark) -> Diverged:
    """The error of a node that differs from its verdict again."""
    again = f"node {node} differs from the majority at index {verdict.index} again"
    return Diverged(f"{again}; start it while the others run, and with the same code as theirs")


def remove_verdict(folder: Folder) -> None:
    """Delete the file durably, if it is there."""
    markers.remove(folder, NAME)


def write_verdict(folder: Folder, majority: Mark) -> None:
    """Make the file durable."""
    markers.write(folder, NAME, majority)


def read_verdict(folder: Folder) -> Mark | None:
    """The majority's digest; None if the folder has none."""
    return markers.read(folder, NAME, Mark)
