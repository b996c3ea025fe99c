"""Clusters in one process are independent of each other."""

from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.paxos import PaxosCluster
from ionian.conformance.raft import RaftCluster


def test_clusters_of_different_protocols_and_sizes_take_turns():
    raft, paxos, multi_paxos = clusters = RaftCluster(3), PaxosCluster(2), MultiPaxosCluster(4)
    for _ in range(30):
        for c in clusters:
            c.propose(1)
            c.tick(1)
            c.calm(2)
    assert raft.hosts[2].machine.commands
    assert multi_paxos.hosts[2].machine.commands
    assert paxos.hosts[1].node.chosen
