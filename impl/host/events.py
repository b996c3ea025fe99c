"""The events at the hosts of a cluster, as records. A run is a sequence of them.

`Host.handle` makes an event happen, and then passes the record to the observer. Each class says
what has happened by then.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any


@dataclass(slots=True)
class Event:
    """Something that has happened at a host."""

    host: int
    now: float | None = field(default=None, kw_only=True, repr=False)
    """The host's clock in ticks, read just before `handle`. Only a host with leases needs it."""


@dataclass(slots=True)
class Tick(Event):
    """One unit of the host's own time has passed."""


@dataclass(slots=True)
class Deliver(Event):
    """A message has arrived. It may be a duplicate."""

    message: Any


@dataclass(slots=True)
class Propose(Event):
    """The host has accepted a client's command, or forwarded it."""

    command: bytes


@dataclass(slots=True)
class ProposeBatch(Event):
    """The host has accepted several commands at once, or forwarded them."""

    commands: list[bytes]


@dataclass(slots=True)
class Read(Event):
    """The host has accepted a client's read."""

    context: bytes


@dataclass(slots=True)
class Campaign(Event):
    """The host has told its node to start an election now."""


@dataclass(slots=True)
class Transfer(Event):
    """The host starts a leadership transfer."""

    target: int


@dataclass(slots=True)
class ChangeMembers(Event):
    """The host, a leader, has begun to change the cluster to these members."""

    voters: tuple[int, ...]
    learners: tuple[int, ...] = ()


@dataclass(slots=True)
class ReportSnapshot(Event):
    """The host has learned how the transfer of a snapshot ended."""

    follower: int
    delivered: bool


@dataclass(slots=True)
class Compact(Event):
    """The host has replaced its log up to an index by a snapshot."""

    index: int
    state: bytes | None = field(default=None, repr=False)
    """The state machine's snapshot after that index, if it was taken before this event."""


@dataclass(slots=True)
class BeginWrite(Event):
    """The host has queued its writes, and sent the messages that need not wait for them."""

    messages: list[Any] = field(default_factory=list)
    """The host fills these in."""


@dataclass(slots=True)
class FinishWrite(Event):
    """The host's writes are on its disk, and it has sent the messages that had to wait for them."""

    messages: list[Any] = field(default_factory=list)
    """The host fills these in."""


@dataclass(slots=True)
class Crash(Event):
    """The host has lost everything except its disk.

    This many of the unsynced parts of writes survive there.
    """

    surviving: int = 0


@dataclass(slots=True)
class Restart(Event):
    """The host has started again from its disk."""


@dataclass(slots=True)
class Resume(Restart):
    """The host has started again from its disk, and its state machine has survived the crash."""


type Observer = Callable[[Event], None]
type FailureObserver = Callable[[Event, Exception], None]
