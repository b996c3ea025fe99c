"""Rare orders of events: each is a correct run, at the end of which the cluster serves
its clients.
"""

import pytest

from ionian.conformance import raft
from ionian.conformance.campaign import IMPLEMENTATIONS, MIX
from ionian.conformance.multi_paxos.scenarios import RUNS as MULTI_PAXOS
from ionian.conformance.raft.actions import situations as raft_situations
from ionian.conformance.raft.scenarios import RUNS as RAFT


@pytest.mark.parametrize("nodes", [3, *(pytest.param(n, marks=pytest.mark.slow) for n in (2, 5))])
@pytest.mark.parametrize(
    ("make", "situation"),
    [(runs.cluster, s) for runs in (RAFT, MULTI_PAXOS) for s in runs.situations],
)
def test_a_correct_cluster_copes(make, situation, nodes):
    c = make(nodes, election_ticks=4)
    c.stabilize()
    leader = next(n for n in c.hosts if c.role(n) == "leader")
    situation(c, leader, 1 + leader % nodes)
    c.recover()


def happened(situation):
    c = raft.RaftCluster(3, election_ticks=4)
    c.stabilize()
    leader = next(n for n in c.hosts if c.role(n) == "leader")
    situation(c, leader, 1 + leader % 3)
    return c, leader, 1 + leader % 3


def test_a_leader_that_handed_over_and_was_cut_off_has_a_successor():
    c, leader, other = happened(raft_situations.cut_off_as_it_hands_over)
    assert (c.role(leader), c.role(other)) == ("leader", "leader")
    assert c.hosts[other].node.commit_index > c.hosts[leader].node.commit_index


def test_a_snapshot_is_under_way():
    c, leader, other = happened(raft_situations.snapshot_under_way)
    assert "InstallSnapshot" in {type(m).__name__ for m in c.links[leader, other]}


@pytest.mark.parametrize("runs", IMPLEMENTATIONS.values(), ids=lambda runs: runs.name)
def test_each_scenario_belongs_to_the_runs_of_a_default_seed(runs):
    assert runs.scenarios.keys() <= {*MIX[:2]}
