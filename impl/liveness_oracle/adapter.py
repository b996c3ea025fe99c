"""The interface through which the liveness oracle drives a cluster."""

from collections.abc import Sequence
from typing import NamedTuple, Protocol

from ionian.impl.liveness_oracle.guarantee import LivenessGuarantee, Outage
from ionian.impl.raft import Members


class Leadership(NamedTuple):
    """A term or a ballot, and its leader."""

    term: object
    node: int


class Request(Protocol):
    """Some commands, or a read."""

    def ask(self, n: int) -> bool:
        """Send or resend the request to a node. Returns whether the node accepts it."""

    def has_ended(self, n: int) -> bool:
        """Whether a node has applied the commands, or has answered the read."""


class ClusterAdapter(Protocol):
    """A cluster under test. The oracle requests only the operations that its guarantee covers."""

    nodes: Sequence[int]
    """All nodes, including non-members."""
    promise: LivenessGuarantee

    async def tick(self) -> None:
        """Let a tick pass."""

    async def suffer(self, outage: Outage) -> None:
        """Make these faults permanent, and repair all others."""

    def is_quorum(self, nodes: frozenset[int]) -> bool:
        """Whether nodes are a quorum of the committed configuration and of their later ones."""

    def leadership(self) -> Leadership | None:
        """The latest term that has a leader."""

    def commands(self, count: int) -> Request:
        """New commands."""

    def read(self) -> Request:
        """A new read."""

    def transfer(self, leader: int, target: int) -> None:
        """Ask a leader to transfer leadership."""

    def change(self, leader: int, goal: Members) -> bool:
        """Ask a leader for a membership change. Returns whether it accepts."""

    def members(self, n: int) -> Members:
        """The configuration that a node uses."""

    def applied_members(self, n: int) -> Members:
        """The last configuration that a node has applied."""

    def is_member(self, n: int) -> bool:
        """Whether a node considers itself a member."""

    def refusal(self) -> str:
        """Why the last refused request was refused."""

    def describe(self) -> list[str]:
        """The state of all nodes, in lines."""
