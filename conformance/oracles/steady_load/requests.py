"""The requests that a cluster has accepted: when each is complete, and how long that may take."""

from abc import ABC, abstractmethod
from collections.abc import Collection
from dataclasses import dataclass
from typing import ClassVar

from ionian.conformance.oracles.checks import (
    Check,
    promise,
    time_bound,
)
from ionian.conformance.oracles.describe import describe_members
from ionian.conformance.oracles.liveness_adapter import RunAdapter
from ionian.impl.liveness_oracle.oracle import names_with_verb
from ionian.impl.raft import Members


@dataclass(eq=False)
class Request(ABC):
    """A request that a node has accepted."""

    node: int
    term: object
    """The term or the ballot of that node at the time."""
    accepted: int
    """In ticks."""
    round_trips: ClassVar[int] = 4
    """The bound. A follower's command or read needs two, and may queue behind others."""
    bound: ClassVar[Check]
    """The promise that a late request breaks."""

    @abstractmethod
    def missing(self, adapter: RunAdapter, members: Collection[int]) -> str:
        """What the client still waits for, in words; empty if the request is complete."""


@dataclass(eq=False)
class Command(Request):
    """A command, or a batch. It is complete when all members have applied it."""

    commands: list[bytes]
    is_forwarded: bool
    bound = time_bound("command-time", "In a stable cluster, all members apply a command in time.")

    def missing(self, adapter: RunAdapter, members: Collection[int]) -> str:
        """The members that have not applied it."""
        late = [n for n in members if not all(c in adapter.applied(n) for c in self.commands)]
        return f"{names_with_verb(late, 'has', 'have')} not applied it" if late else ""

    def __str__(self) -> str:
        what = "the batch that begins with" if self.commands[1:] else "the command"
        return f"{what} {self.commands[0]!r}"


@dataclass(eq=False)
class Read(Request):
    """A read. It is complete when its node answers it."""

    context: bytes
    bound = time_bound("read-time", "In a stable cluster, each member answers a read in time.")

    def missing(self, adapter: RunAdapter, members: Collection[int]) -> str:
        """The answer."""
        is_answered = self.context in adapter.cluster.hosts[self.node].answered
        return "" if is_answered else "has not answered it"

    def __str__(self) -> str:
        return f"the read {self.context!r}"


@dataclass(eq=False)
class Transfer(Request):
    """A leadership transfer. It is complete when its target leads."""

    target: int
    bound = promise(
        "transfer-time",
        "In a stable cluster, the first attempt of a transfer succeeds.",
        of=["raft"],
    )

    def missing(self, adapter: RunAdapter, members: Collection[int]) -> str:
        """The election of the target, unless a membership change has taken its vote."""
        leads = adapter.leadership()
        is_demoted = self.target not in adapter.members(self.node).voters
        if is_demoted or (leads is not None and leads.node == self.target):
            return ""
        return f"n{self.target} has not taken over"

    def __str__(self) -> str:
        return f"a transfer to n{self.target}"


@dataclass(eq=False)
class Change(Request):
    """A membership change. It is complete when its members have applied it, and a voter leads."""

    goal: Members
    log_length: int
    """With small limits, a new member may need a round trip for each of these entries."""
    round_trips: ClassVar[int] = 12
    """New members catch up, three entries are committed, and the leader may have to hand over."""
    bound = time_bound(
        "change-time", "In a stable cluster, a membership change completes in time.", of=["raft"]
    )

    def missing(self, adapter: RunAdapter, members: Collection[int]) -> str:
        """The members that have not applied it, or the leader."""
        if late := [n for n in self.goal.nodes if adapter.applied_members(n) != self.goal]:
            return f"{names_with_verb(late, 'has', 'have')} not applied it"
        leads = adapter.leadership()
        return (
            "" if leads and leads.node in self.goal.voters else "none of these voters is the leader"
        )

    def __str__(self) -> str:
        return f"a change to {describe_members(self.goal)}"
