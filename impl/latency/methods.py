"""The ways to write and to read that are measured, each with the formula of its minimum latency."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from ionian.impl.latency.minimum import (
    Deployment,
    commit,
    decree,
    paxos_lease_read,
    quorum_read,
    read_index,
)


@dataclass(frozen=True)
class Method:
    """A way to write or to read."""

    name: str
    """The name in JSON."""
    protocol: str
    """The protocol's name in the simulator."""
    reads: bool
    """Whether it is a read. Otherwise, it is a command that is applied once."""
    led: bool
    """Whether its latency depends on the place of a stable leader."""
    minimum: Callable[[Deployment, int, int, int], int]
    """The formula for the minimum in microseconds. Its arguments are the deployment, the leader,
    the client's node and the time of a write.
    """
    leases: bool = False
    """Whether the leader answers by its lease."""


METHODS: Final = (
    Method("raft", "raft", False, True, commit),
    Method("multi-paxos", "multi-paxos", False, True, commit),
    Method("paxos", "paxos", False, False, lambda d, _, client, fsync: decree(d, client, fsync)),
    Method(
        "read-index", "raft", True, True, lambda d, leader, client, _: read_index(d, leader, client)
    ),
    Method(
        "quorum-read", "multi-paxos", True, False, lambda d, _, client, __: quorum_read(d, client)
    ),
    Method(
        "lease-read",
        "raft",
        True,
        True,
        lambda d, leader, client, _: d.round_trip(client, leader),
        leases=True,
    ),
    Method(
        "multi-paxos-lease-read",
        "multi-paxos",
        True,
        True,
        lambda d, leader, client, _: paxos_lease_read(d, leader, client),
        leases=True,
    ),
)

ANSWER: Final = tuple(method for method in METHODS if method.reads or method.name == "raft")
"""The methods in the short answer."""
