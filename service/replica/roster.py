"""The identities of a cluster's nodes. A roster is stored in the log and sent in each handshake.

Each folder gets a random name when it is made. Nodes tell each other all names that they know, and
never forget one. So they notice a wiped folder, and one of another cluster with the same settings.
"""

import math
from typing import Annotated

from msgspec import Meta, Struct, field
from msgspec.structs import replace

type NodeId = Annotated[int, Meta(gt=0, le=2**63 - 1)]

LEVEL_OF_0_12 = 2
LEVEL = LEVEL_WITH_BASE = 3
"""From this level on, a node can apply the entry of `entries.with_base`."""
_CONFIRMED, _FAILED = 1, 2
DISPUTED = ""
"""In place of a folder's name: two folders have used this id, so neither is accepted."""


class Move(Struct, frozen=True, array_like=True):
    """A call has given a node another address. The move with the highest stamp counts."""

    address: str
    stamp: int


class Reader(Struct, frozen=True, array_like=True):
    """What a node can decode, starting with one of its incarnations."""

    since: int
    shapes: bytes
    """The schemas of its classes. Empty if they are unknown."""
    is_binding: bool = True
    """False unless the node has read the whole log with them."""
    previous: bytes = b""
    """The shapes that a rollback would return to, if there are any."""
    defaults: bytes = b""
    """The defaults of its classes. An old folder lacks them."""
    ends_defaults: bool = False
    """Whether a default ends with its field. In a folder up to 0.6.0, it may outlive it."""


class Lease(Struct, frozen=True):
    """Lets a leader answer reads alone. All nodes need the same values."""

    seconds: float
    """The lease's duration, counted from the creation of the leader's last committed entry."""
    max_drift: float
    """Reads are linearizable while each clock's rate is within this fraction of the true rate."""


class Code(Struct, frozen=True, array_like=True):
    """Checksums of the user's code. See `member/snapshots/other_code.py`."""

    accepted: int = 0
    """The code that may apply the log. Releases up to 0.13.0 leave it 0."""
    waiting: int = 0
    """The code of this incarnation, while it waits for a snapshot; else 0."""


class Roster(Struct, frozen=True, omit_defaults=True):
    """A node's identity, and what it knows of the others."""

    cluster: str
    """The name that the user gave."""
    founders: tuple[NodeId, ...]
    """The first voters. Empty while a new node asks for them."""
    origin: str
    """The hash of the backup from which the cluster began; else empty."""
    node: NodeId
    life: int
    """The node's incarnation number. It grows with each start."""
    folders: dict[NodeId, str]
    addresses: dict[NodeId, str]
    version: int = 0
    """This incarnation's version of `apply`. 0 in an old folder, or before the first start."""
    given: dict[NodeId, str] = field(default_factory=dict)
    """The addresses in `members` at the start of this incarnation."""
    moves: dict[NodeId, Move] = field(default_factory=dict)
    lease: Lease | None = None
    level: int = 0
    """Which frames and entries the node knows."""
    readers: dict[NodeId, Reader] = field(default_factory=dict)
    """Nodes pass these on and store them, so they also know those of a member that is down."""
    restored: int = 0
    """When the cluster began from its backup, by the clock of `life`; else 0."""
    shapes: bytes = b""
    """This incarnation's class schemas. They enter `readers` once the node has confirmed them."""
    code: Code = Code()

    @property
    def own_folder(self) -> str:
        """The name of this node's folder."""
        return self.folders[self.node]

    @property
    def seconds_since_restore(self) -> float:
        """The cluster's age at this node's start. Infinite if it did not begin from a backup."""
        return max(self.life - self.restored, 0) / 1e6 if self.restored else math.inf

    def address(self, node: int) -> str:
        """Where a node is dialed; empty if that is unknown."""
        if node in self.moves and node != self.node:
            return self.moves[node].address
        return self.given.get(node) or self.addresses.get(node, "")

    def announced(self, node: int) -> str:
        """Where the others dial a node. A node's own move counts before it has restarted there."""
        return self.moves[node].address if node in self.moves else self.address(node)

    def started_with(self, given: dict[int, str]) -> Roster:
        """This roster with the user's addresses. One that the user has changed overrides a move."""
        moves = dict(self.moves)
        for node in moves.keys() & given.keys() & self.given.keys():
            if given[node] != self.given[node]:
                moves[node] = Move(given[node], moves[node].stamp)
        return replace(self, addresses=self.addresses | given, given=given, moves=moves)

    def with_reader(self, node: int, reader: Reader) -> Roster:
        """This roster with what a node can read, unless that is outdated or already known."""
        known = self.readers.get(node)
        if known is not None and (known.since >= reader.since or known.shapes == reader.shapes):
            return self
        return replace(self, readers=self.readers | {node: reader})

    def with_life(self, now: int, shapes: bytes) -> Roster:
        """This roster at a start.

        Incarnations are spaced for two later values of `Reader.since`.
        """
        # With the time in it, even an old copy of the folder does not repeat a life.
        incarnation = max(self.life + _FAILED + 1, now)
        readers = {self.node: Reader(incarnation, shapes, is_binding=False)} | self.readers
        return replace(self, life=incarnation, shapes=shapes, readers=readers)

    def with_code(self, version: int, checksum: int) -> Roster:
        """This roster at a start, before the code is accepted."""
        return replace(self, version=version, code=Code(self.code.accepted, waiting=checksum))

    def after_wait(self) -> Roster:
        """This roster, once this incarnation's code may apply the log."""
        return replace(self, code=Code(accepted=self.code.waiting))

    def confirmed(self, defaults: bytes) -> Roster:
        """This roster, once the node has read the whole log with its current classes."""
        known = self.readers[self.node]
        previous = known.previous
        if self.shapes == previous:  # after a rollback, nobody wants to return
            previous = b""
        elif known.is_binding and self.shapes != known.shapes:
            # After several attempts at an upgrade, a rollback returns to what the others still run.
            in_use = {each.shapes for node, each in self.readers.items() if node != self.node}
            if not previous or previous not in in_use or known.shapes in in_use:
                previous = known.shapes
        since = self.life + _CONFIRMED
        reader = Reader(
            since, self.shapes, previous=previous, defaults=defaults, ends_defaults=True
        )
        return replace(self, readers=self.readers | {self.node: reader})

    def after_failure(self, needs_other_code: bool) -> Roster:
        """This roster, when the node stops with an error."""
        reader = replace(self.readers[self.node], since=self.life + _FAILED)
        if needs_other_code and reader.shapes == self.shapes:
            reader = replace(reader, is_binding=False)
        return replace(self, readers=self.readers | {self.node: reader})

    def moved(self, node: int, address: str, now: int) -> Roster:
        """This roster with a move that overrides all known moves."""
        stamp = max(now, self.moves[node].stamp + 1) if node in self.moves else now
        return replace(self, moves=self.moves | {node: Move(address, stamp)})

    def objection(self, other: Roster) -> str:
        """Why two nodes must not work together; empty if they may. Both come to the same result."""
        nodes = f"nodes {self.node} and {other.node}"
        if self.cluster != other.cluster:
            return f"{nodes} belong to different clusters, {self.cluster!r} and {other.cluster!r}"
        if self.founders != other.founders:
            began = f"{nodes} began with different members, {self.founders} and {other.founders}"
            return f"{began}; a node that comes later needs join=True"
        if self.origin != other.origin:
            return f"{nodes} did not begin from the same backup"
        if self.lease != other.lease:
            differ = f"{nodes} have different leases, {self.lease} and {other.lease}"
            return f"{differ}; stop all nodes before you change lease="
        for knower, peer in ((other, self), (self, other)):
            if knower.disowns(peer):
                known = f"node {knower.node} knows node {peer.node} with another folder"
                return f"{known}: perhaps a folder was wiped, or is from another cluster"
        acquainted = other.node in self.folders and self.node in other.folders
        for node in () if acquainted else self.folders.keys() & other.folders.keys():
            if len({self.folders[node], other.folders[node]} - {DISPUTED}) > 1:
                return f"{nodes} know node {node} with different folders: perhaps two clusters"
        return ""

    def disowns(self, other: Roster) -> bool:
        """Whether this node knows the other one's id with another folder."""
        folder = other.folders.get(other.node)
        return not folder or self.folders.get(other.node, folder) != folder

    def merged(self, other: Roster) -> Roster:
        """This roster, with what an accepted node knows."""
        folders = dict(self.folders)
        for node, folder in other.folders.items():
            if folders.setdefault(node, folder) != folder:
                folders[node] = DISPUTED
        addresses = other.addresses | self.addresses
        # A node knows its own address best. That spreads with the first report of its folder, and
        # replaces what somebody has typed before the node ran.
        for node, address in other.addresses.items():
            if node == other.node or (node in other.folders and node not in self.folders):
                addresses[node] = address
        moves = dict(self.moves)
        for node, move in other.moves.items():
            if node not in moves or move.stamp > moves[node].stamp:
                moves[node] = move
        readers = dict(self.readers)
        for node, reader in other.readers.items():
            since = readers[node].since if node in readers else -1
            # A copy from an old folder may lack fields, so a node's own report wins a tie.
            is_newer = reader.since > since or (node == other.node and reader.since == since)
            if node != self.node and is_newer:
                readers[node] = reader
        merged = replace(self, folders=folders, addresses=addresses, moves=moves, readers=readers)
        if other.node in other.readers:
            return merged
        # Its reader did not fit into the handshake, so the one that is known may be outdated.
        return merged.with_reader(other.node, Reader(other.life, b""))
