"""The faults of a simulated run: crashes, partitions, slow disks and others.

`nemesis.py` chooses them at random, `simulation.py` injects them.

Times are in microseconds of virtual time. Faults may overlap. When all of them have ended, hosts,
links, clocks and disks are as before.
"""

from dataclasses import dataclass
from typing import Protocol

from ionian.impl.simulation.network import Link, Way


class Stage(Protocol):
    """What a fault can do to a run. A fault of your own overrides the methods of its base class."""

    def crash(self, host: int) -> None:
        """Crash a host, unless it is down."""

    def crash_while_writing(self, host: int, surviving: int) -> None:
        """Crash a host during its next write. The first `surviving` parts reach its disk."""

    def restart(self, host: int) -> None:
        """Restart a host from its disk, if it is down."""

    def transfer(self, target: int) -> None:
        """Ask each Raft leader to transfer leadership to the target."""

    def compact(self, host: int) -> None:
        """Let a host of Raft replace its log by a snapshot, if it can."""


@dataclass(frozen=True)
class Fault:
    """A fault, or an action of an operator."""

    at: int

    def begin(self, stage: Stage) -> None:
        """Act at the time `at`."""


@dataclass(frozen=True)
class LastingFault(Fault):
    """A fault with an end. Until then, it changes links, clocks or disks."""

    until: int

    def end(self, stage: Stage) -> None:
        """Act at the time `until`."""

    def link(self, way: Way, link: Link) -> Link:
        """The link from one host to another while the fault lasts."""
        return link

    def slower_clock(self, host: int) -> float:
        """The factor for the time between two ticks of a host."""
        return 1.0

    def slower_disk(self, host: int) -> float:
        """The factor for the time of a host's writes."""
        return 1.0


@dataclass(frozen=True)
class Crash(LastingFault):
    """Hosts crash, and later restart from their disks.

    With `surviving`, a host crashes during its next write and leaves it incomplete: only the first
    `surviving` parts (a hard state, an entry, a vote, ...) are on the disk. Otherwise, everything
    that is not synced is lost.
    """

    hosts: tuple[int, ...]
    surviving: int | None = None

    def begin(self, stage: Stage) -> None:
        """Crash the hosts, now or at their next write."""
        for host in self.hosts:
            if self.surviving is None:
                stage.crash(host)
            else:
                stage.crash_while_writing(host, self.surviving)

    def end(self, stage: Stage) -> None:
        """Restart the hosts."""
        for host in self.hosts:
            stage.restart(host)


@dataclass(frozen=True)
class Partition(LastingFault):
    """The hosts on one side and all others cannot reach each other."""

    side: tuple[int, ...]

    def link(self, way: Way, link: Link) -> Link:
        """Cut the links between the sides."""
        sender, receiver = way
        return Link(cut=True) if (sender in self.side) != (receiver in self.side) else link


@dataclass(frozen=True)
class OneWay(LastingFault):
    """Messages from these hosts to the others are lost. Messages from the others arrive."""

    side: tuple[int, ...]

    def link(self, way: Way, link: Link) -> Link:
        """Cut the links that leave the side."""
        sender, receiver = way
        return Link(cut=True) if sender in self.side and receiver not in self.side else link


@dataclass(frozen=True)
class Unreliable(LastingFault):
    """Links between hosts lose, duplicate and reorder more messages than usual."""

    loss: float = 0.0
    duplication: float = 0.0
    reordering: float = 0.0

    def link(self, way: Way, link: Link) -> Link:
        """Worsen the links between different hosts."""
        sender, receiver = way
        if sender == receiver:
            return link
        return link.worse(self.loss, self.duplication, self.reordering)


@dataclass(frozen=True)
class SlowDisk(LastingFault):
    """A host's writes take longer by a factor."""

    host: int
    factor: float

    def slower_disk(self, host: int) -> float:
        """Only one disk is slow."""
        return self.factor if host == self.host else 1.0


@dataclass(frozen=True)
class Drift(LastingFault):
    """A host's clock is slow, or fast if the factor is below 1.

    The factor is for the time between two ticks.
    """

    host: int
    factor: float

    def slower_clock(self, host: int) -> float:
        """Only one clock drifts."""
        return self.factor if host == self.host else 1.0


@dataclass(frozen=True)
class StrandLeader(LastingFault):
    """The leader is cut off, its clock is slow, and all other clocks are fast.

    This is the worst case for a lease.
    """


@dataclass(frozen=True)
class Transfer(Fault):
    """An operator transfers leadership to a host."""

    target: int

    def begin(self, stage: Stage) -> None:
        """Ask the leader."""
        stage.transfer(self.target)


@dataclass(frozen=True)
class Compact(Fault):
    """An operator lets a host replace its log by a snapshot."""

    host: int

    def begin(self, stage: Stage) -> None:
        """Ask the host."""
        stage.compact(self.host)


@dataclass(frozen=True)
class ChangeMembers(Fault):
    """An operator requests these members until the change is committed or superseded."""

    voters: tuple[int, ...]
    learners: tuple[int, ...] = ()
