"""What is kept of a run."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple, TypeAlias

from ionian.conformance.scenarios.outcome import Outcome
from ionian.impl.host import Host, MultiPaxosHost, RaftHost
from ionian.impl.host.events import Deliver, Event, FinishWrite

Marks: TypeAlias = int
"""A set of functions. Each has a byte, at its position in `Digests.parts`."""


@dataclass
class Extent:
    """The largest figures of the runs. A bug beyond them cannot show."""

    log: int = 0
    lag: int = 0
    """By how many entries the logs of a message's sender and receiver have differed."""

    def note(self, hosts: Mapping[int, Host], event: Event) -> None:
        """Look at the hosts after an event."""
        if type(event) is Deliver:
            own, other = _log_length(hosts[event.host]), _log_length(hosts[event.message.sender])
            self.lag = max(self.lag, abs(own - other))
        elif type(event) is FinishWrite:
            self.log = max(self.log, _log_length(hosts[event.host]))


def _log_length(host: Host) -> int:
    """On its disk, with compacted entries. Single-Decree Paxos has no log."""
    if isinstance(host, RaftHost):
        return host.disk.storage.last_index()
    return host.disk.storage.log.last_slot if isinstance(host, MultiPaxosHost) else 0


class Call(NamedTuple):
    """An event. A message is given by its position among those of the run, if a node sent it."""

    kind: type[Event]
    arguments: tuple[Any, ...]
    now: float | None
    hides_snapshot: bool
    raises: bool
    entered: Marks
    checksum: int


class Limit(NamedTuple):
    """A limit in the code becomes small."""

    name: str
    value: int


@dataclass
class Script:
    """All that a replay needs."""

    nodes: int
    seed: int
    settings: dict[str, Any]
    first: int
    last: int = 0
    """These two are checksums of all hosts."""
    calls: list[Call | Limit] = field(default_factory=list)


@dataclass
class RecordedRun:
    """A run without a failure. Versions of the code are named by `Digests.whole`."""

    version: str
    outcome: Outcome
    extent: Extent
    inside: Marks
    outside: Marks
    script: bytes
    """The packed Script; empty if the run cannot be replayed."""
    same_states: list[str] = field(default_factory=list)
    """The latest versions that have replayed alike."""
    same_outputs: list[str] = field(default_factory=list)
    """The latest versions whose outputs were the same throughout the run."""
