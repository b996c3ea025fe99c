"""The safety monitor finds harm without the spec, and the gate lets no unjudged run pass."""

import pytest

from ionian.cli.main import run
from ionian.conformance.campaign import Campaign, find_implementation
from ionian.conformance.oracles.safety import NodeFacts, Safety
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.own_raft.cluster import OwnRaftCluster
from ionian.conformance.own_raft.steps import FollowedNode
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement.checker import Checker
from ionian.conformance.scenarios.runs import Runs
from ionian.impl.raft import Role
from ionian.model_check.traces.raft_rules import LEADER_IS_COMPLETE, ONE_LEADER
from tests.conformance.single_runs import random_events

USURPER = """
class Node:
    term, voted_for, role, log, commit_index = 0, None, "follower", (), 0
    def __init__(self, name, nodes, disk): self.name = name
    def tick(self): self.term, self.voted_for, self.role = 1, self.name, "leader"
    def propose(self, command): pass
    def receive(self, message): pass
"""


@pytest.mark.inside
@pytest.mark.parametrize(("later", "rule"), [(0, ONE_LEADER), (1, LEADER_IS_COMPLETE)])
def test_the_monitor_alone_stops_a_wrong_leader(later, rule, monkeypatch):
    cluster = RaftCluster(3)
    cluster.elect(1)
    cluster.propose(1)
    cluster.talk((1, 2))
    monkeypatch.setattr(Checker, "_explain", lambda *_: None)
    node = cluster.hosts[3].node
    node.role, node.current_term = Role.LEADER, node.current_term + later
    monkeypatch.setattr(type(node), "tick", lambda _: None)
    with pytest.raises(RefinementViolation) as found:
        cluster.tick(3)
    assert found.value.reason.rule == rule


@pytest.mark.inside
def test_the_monitor_alone_stops_a_users_raft(tmp_path, monkeypatch, capsys):
    (path := tmp_path / "usurper.py").write_text(USURPER)
    monkeypatch.setattr(FollowedNode, "follow", lambda *_: None)
    cluster = OwnRaftCluster(2, make_node=f"{path}:Node")
    cluster.tick(1)
    with pytest.raises(RefinementViolation):
        cluster.tick(2)
    assert run(["refine", "impl", f"{path}:Node", "--seeds", "1"]) == 1
    assert "Term 1 has two leaders" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("first", "is_broken"), [((1, "x"), False), ((1, "y"), True), ((2, "x"), True)]
)
def test_committed_entries_are_compared_below_an_equal_last_one(first, is_broken):
    safety = Safety()
    for name, entry in (("n1", (1, "x")), ("n2", first)):
        safety.see_state(name, NodeFacts(term=3, last_index=2, last_term=3, commit_index=2))
        safety.see_committed(name, 1, [entry, (3, "z")])
    assert safety.is_broken == is_broken


def test_no_run_is_no_conformance():
    campaign = Campaign(find_implementation("raft"))
    campaign.go([])
    assert (campaign.verdict, campaign.to_json()["objection"]) == (
        "inconclusive",
        "no run was checked",
    )


@pytest.mark.inside
@pytest.mark.parametrize(
    ("is_decided", "status", "said"),
    [(True, 0, "safety monitor: no violation"), (False, 3, "1 run got no verdict")],
)
def test_a_run_with_undecided_progress_is_inconclusive(
    is_decided, status, said, monkeypatch, capsys
):
    monkeypatch.setattr(Runs, "run", lambda runs, seed, nodes: random_events(runs, seed, nodes, 20))
    monkeypatch.setattr(RaftCluster, "_serves", lambda *_: is_decided)
    assert run(["refine", "impl", "raft", "--seeds", "1"]) == status
    assert said in capsys.readouterr().out
