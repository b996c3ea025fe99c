"""Who belongs to a cluster. A roster stands in the log and in every greeting.

Each folder gets a random name when it is made. Nodes tell each other all names that they know, and
never forget one. So they notice a wiped folder, and one of another cluster with the same settings.
"""

from __future__ import annotations

from typing import Annotated

from msgspec import Meta, Struct
from msgspec.structs import replace

NodeId = Annotated[int, Meta(gt=0, le=2**63 - 1)]

DISPUTED = ""
"""In place of a folder's name: two folders have used this id, so neither is accepted."""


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
    """It grows with each start of the node."""
    folders: dict[NodeId, str]
    addresses: dict[NodeId, str]
    version: int = 0
    """That of the object's `apply` in this life. 0 in a release without versions and digests."""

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
        for judge, judged in ((other, self), (self, other)):
            if judge.disowns(judged):
                known = f"node {judge.node} knows node {judged.node} with another folder"
                return f"{known}: a folder was wiped, or is from another cluster"
        acquainted = other.node in self.folders and self.node in other.folders
        for node in () if acquainted else self.folders.keys() & other.folders.keys():
            if len({self.folders[node], other.folders[node]} - {DISPUTED}) > 1:
                return f"{nodes} know node {node} with different folders: these are two clusters"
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
        if other.node in other.addresses:  # a node knows its own address best
            addresses[other.node] = other.addresses[other.node]
        return replace(self, folders=folders, addresses=addresses)
