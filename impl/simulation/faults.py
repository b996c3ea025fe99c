"""The faults of a simulated run: crashes, partitions, slow disks and others. `nemesis.py` chooses them at random, `simulation.py` injects them.

Times are in microseconds of virtual time. Faults may overlap. When all of them have ended, hosts, links, clocks and disks are as before.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Fault:
    """A fault, or an action of an operator."""

    at: int


@dataclass(frozen=True)
class LastingFault(Fault):
    """A fault with an end. Until then, it changes links, clocks or disks."""

    until: int


@dataclass(frozen=True)
class Crash(LastingFault):
    """Hosts crash, and later restart from their disks.

    With `surviving`, a host crashes during its next write and leaves it incomplete: only the first `surviving` parts (a hard state, an entry, a vote, ...)
    are on the disk. Otherwise, everything that is not synced is lost.
    """

    hosts: tuple[int, ...]
    surviving: int | None = None


@dataclass(frozen=True)
class Partition(LastingFault):
    """The hosts on one side and all others cannot reach each other."""

    side: tuple[int, ...]


@dataclass(frozen=True)
class OneWay(LastingFault):
    """Messages from these hosts to the others are lost. Messages from the others arrive."""

    side: tuple[int, ...]


@dataclass(frozen=True)
class Unreliable(LastingFault):
    """Links between hosts lose, duplicate and reorder more messages than usual."""

    loss: float = 0.0
    duplication: float = 0.0
    reordering: float = 0.0


@dataclass(frozen=True)
class SlowDisk(LastingFault):
    """A host's writes take longer by a factor."""

    host: int
    factor: float


@dataclass(frozen=True)
class Drift(LastingFault):
    """A host's clock is slow, or fast if the factor is below 1. The factor is for the time between two ticks."""

    host: int
    factor: float


@dataclass(frozen=True)
class Transfer(Fault):
    """An operator transfers leadership to a host."""

    target: int


@dataclass(frozen=True)
class Compact(Fault):
    """An operator lets a host replace its log by a snapshot."""

    host: int


@dataclass(frozen=True)
class ChangeMembers(Fault):
    """An operator asks for these members, again and again, until they are in force or outdated."""

    voters: tuple[int, ...]
    learners: tuple[int, ...] = ()
