"""Formulas for the minimum latency.

They assume that a message takes half a round trip, that processing takes no time, and that nothing
else is in progress.

Times are in microseconds. `fsync` is the time of a synchronous write. A node's own vote costs no
round trip, so its *nearest quorum* is itself and the nearest other members that make up a majority
with it.
"""

from dataclasses import dataclass

from ionian.impl.latency.topology import Topology


@dataclass(frozen=True)
class Deployment:
    """The nodes of a cluster, each in a region of a topology."""

    topology: Topology
    places: tuple[int, ...]
    """The region of each node, as an index into the topology's regions."""

    @classmethod
    def of(cls, topology: Topology, nodes: int) -> Deployment:
        """Place this many nodes as the topology says. Raises LatencyError if it cannot."""
        return cls(topology, topology.place(nodes))

    @property
    def homes(self) -> tuple[int, ...]:
        """One node for each region with nodes, because nodes in the same region are equivalent."""
        return tuple(self.places.index(region) for region in sorted(set(self.places)))

    def region(self, node: int) -> str:
        """The name of a node's region."""
        return self.topology.regions[self.places[node]]

    def round_trip(self, a: int, b: int) -> int:
        """The round trip between two nodes. From a node to itself, it is 0."""
        return 0 if a == b else self.topology.round_trip[self.places[a]][self.places[b]]

    @property
    def longest_round_trip(self) -> int:
        """The longest round trip between two regions with nodes."""
        regions = set(self.places)
        return max(self.topology.round_trip[a][b] for a in regions for b in regions)

    def jitter(self, a: int, b: int) -> int:
        """The average delay that comes on top of the round trip."""
        return 0 if a == b else self.topology.jitter[self.places[a]][self.places[b]]

    def quorum_round_trip(self, node: int) -> int:
        """The round trip to the farthest member of a node's nearest quorum."""
        nearest = sorted(
            self.round_trip(node, other) for other in range(len(self.places)) if other != node
        )
        return nearest[len(self.places) // 2 - 1]


def commit(deployment: Deployment, leader: int, client: int, fsync: int) -> int:
    """The latency of a command under a stable leader, in Raft or Multi-Paxos.

    It runs from the command's arrival at the client's node until that node may answer.

    The leader writes while its messages travel. The replies of its nearest quorum come after its
    own write. A client at another node adds the round trip to the leader.
    """
    return deployment.round_trip(client, leader) + deployment.quorum_round_trip(leader) + fsync


def decree(deployment: Deployment, proposer: int, fsync: int) -> int:
    """The latency of a command in Single-Decree Paxos, without a leader.

    The proposer writes its ballot, and then both phases follow. Each of these three parts begins
    with a write: the ballot, the promises, the votes.
    """
    return 2 * deployment.quorum_round_trip(proposer) + 3 * fsync


def read_index(deployment: Deployment, leader: int, client: int) -> int:
    """A read by ReadIndex: a quorum confirms the leader.

    A follower first asks the leader. Nothing is written.
    """
    return deployment.round_trip(client, leader) + deployment.quorum_round_trip(leader)


def quorum_read(deployment: Deployment, client: int) -> int:
    """A read by a quorum, at any node and without a leader. Nothing is written."""
    return deployment.quorum_round_trip(client)


def paxos_lease_read(deployment: Deployment, leader: int, client: int) -> int:
    """A read in Multi-Paxos with leases. The leader asks nobody, any other node a quorum."""
    return 0 if client == leader else quorum_read(deployment, client)
