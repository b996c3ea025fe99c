"""Seeded runs of `impl/raft`, each event of which is some steps of the spec, or none."""

from collections import Counter
from random import Random

import pytest

from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles import liveness
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement import steps
from ionian.conformance.raft.scenarios import (
    RUNS,
    SCENARIOS,
    draw_settings,
    old_snapshot,
    read_in_a_minority,
    replaced_while_written,
    snapshot_under_way,
    snapshot_within_the_log,
)
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents
from ionian.errors import IonianError
from ionian.impl.raft.messages import VoteReply
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.impl.simulation.nemesis import draw_faults
from ionian.impl.simulation.simulation import Simulation
from ionian.report.implementations.conformance import text
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from tests.conformance.raft.refinement.full_comparison import all_differences
from tests.conformance.single_runs import focused, random_events


@pytest.mark.slow
@pytest.mark.refinement
@pytest.mark.parametrize("nodes", [1, 2, 3, 5])
def test_runs_in_which_anything_may_happen_at_any_time(nodes, budget):
    for seed in range(max(1, budget // 20)):
        assert random_events(RUNS, seed, nodes).failure is None


def checked_events_of_a_simulation(seed, nodes):
    def observe(event):
        checker(event)

    cluster = SimulatedCluster("raft", nodes, draw_settings(Random(f"settings of {seed}")))
    faults = draw_faults(seed, cluster.ids, 1_000_000)
    simulation = Simulation(cluster, faults=faults, seed=seed, observer=observe)
    checker = RaftCluster.checker_class(simulation.hosts)
    simulation.strict = True
    simulation.run(1_000_000)
    return checker.events


@pytest.mark.slow
@pytest.mark.refinement
@pytest.mark.parametrize("nodes", [3, 5])
def test_runs_in_simulated_time(nodes, budget):
    for seed in range(max(1, budget // 30)):
        assert checked_events_of_a_simulation(seed, nodes) > 1_000


def test_the_comparison_of_what_changed_misses_nothing():
    for seed in range(6):
        random = Random(f"chaos {seed}")
        cluster = RaftCluster(3, seed, **draw_settings(random))
        chaos = RandomEvents(cluster, random)
        for number in range(1_000):
            chaos.event()
            if number % 10 == 0:
                assert all_differences(cluster) == []


def test_one_seed_is_one_run():
    first, second = (random_events(RUNS, 5, 3) for _ in range(2))
    assert (first.events, first.steps) == (second.events, second.steps)


def test_a_run_is_a_value_that_happens_again():
    random = Random(3)
    cluster = RaftCluster(3, 3, election_ticks=3)
    chaos = RandomEvents(cluster, random)
    for _ in range(500):
        chaos.event()
    error, moves = cluster.play().replay()
    assert error is None
    assert moves == cluster.moves


def a_cluster_with_a_leader() -> RaftCluster:
    c = RaftCluster(3, election_ticks=3, pre_vote=False)
    c.elect(1)
    assert c.hosts[1].node.role.name == "LEADER"
    return c


def taken(c: RaftCluster) -> Counter[str]:
    return Counter(step.action for step in c.checker.run.steps)


def test_a_leader_that_crashes_loses_what_it_was_still_writing():
    c = a_cluster_with_a_leader()
    c.propose(1)
    c.propose(1)
    c.begin(1)
    c.crash(1, surviving=1)
    assert taken(c)["lose_unwritten"] == 1
    c.restart(1)
    assert c.hosts[1].node.log.last_index == 2
    assert len(c.checker.run.peek("log", c.checker.nodes[1].node)) == 2


def test_a_vote_that_survives_its_crash_was_cast_in_silence():
    c = RaftCluster(3, election_ticks=3, pre_vote=False)
    for _ in range(6):
        c.tick(1)
    c.begin(1)
    c.crash(1, surviving=1)
    assert taken(c) == {"vote_in_silence": 1}


def test_of_a_call_a_beginning_survives():
    c = a_cluster_with_a_leader()
    for _ in range(3):
        c.propose(1)
    c.begin(1)
    c.deliver(1, 2)
    c.begin(2)
    c.crash(2, surviving=2)
    assert taken(c)["store_in_silence"] == 1
    assert c.hosts[2].disk.storage.last_index() == 3


def played(scenario, nodes=3) -> RaftCluster:
    c = RUNS.cluster_for(scenario, nodes)
    scenario(c)
    return c


@pytest.mark.parametrize(
    ("scenario", "nodes"), [(s, nodes) for nodes, scenarios in SCENARIOS.items() for s in scenarios]
)
def test_what_is_scripted_is_explained(scenario, nodes):
    assert all_differences(played(scenario, nodes)) == []


def test_a_read_in_a_minority_is_not_answered():
    c = played(read_in_a_minority, 5)
    assert c.hosts[3].node.commit_index > c.hosts[1].node.commit_index
    assert len(c.hosts[1].node.reads) == 1


def test_a_snapshot_within_the_log_takes_nothing_away():
    c = played(snapshot_within_the_log)
    assert (c.hosts[3].node.commit_index, c.hosts[3].node.log.last_index) == (3, 4)


def test_an_entry_replaced_while_it_is_written_is_written_again():
    c = played(replaced_while_written)
    assert c.hosts[1].disk.storage.term(2) == 2


# --- The end of the trouble


def test_when_the_trouble_is_over_clients_are_served():
    c = a_cluster_with_a_leader()
    c.crash(1)
    c.recover()
    assert all(host.completed for host in c.hosts.values())
    assert all(name != "recover" for name, *_ in c.moves)


@pytest.mark.inside
def test_a_cluster_that_serves_nobody_is_stuck(monkeypatch):
    monkeypatch.setattr("ionian.conformance.scenarios.cluster.PATIENCE", 20)
    monkeypatch.setattr("ionian.impl.raft.core.Raft.step", lambda node, message: None)
    failure = random_events(RUNS, 1, 3, count=50).failure
    assert isinstance(failure.error, Stuck)
    assert shorten(failure, RUNS).play.moves == [("recover", World())]
    assert "There has been no leader for 20 ticks." in text(failure)


def test_a_snapshot_is_a_call_that_begins_at_the_first_entry():
    c = a_cluster_with_a_leader()
    snapshot_under_way(c, 1, 3)
    c.deliver(1, 3)
    c.calm(2)
    assert taken(c)["send_snapshot"] == 1
    assert c.hosts[3].disk.storage.first_index() > 1
    assert all_differences(c) == []


def test_a_snapshot_that_survives_a_crash_was_restored_in_silence():
    c = a_cluster_with_a_leader()
    snapshot_under_way(c, 1, 3)
    c.deliver(1, 3)
    c.begin(3)
    c.crash(3, surviving=3)
    assert taken(c)["restore_in_silence"] == 1
    c.restart(3)
    assert c.hosts[3].node.commit_index > 0


def test_an_old_snapshot_is_answered_with_what_is_committed():
    c = played(old_snapshot)
    assert taken(c)["acknowledge_committed"] == 1
    assert all_differences(c) == []
    assert c.hosts[3].disk.storage.first_index() > c.hosts[1].disk.storage.first_index()


@pytest.mark.long
def test_together_the_runs_take_every_step_that_the_spec_has():
    found: Counter[str] = Counter()
    for seed in range(300):
        random = Random(f"chaos {seed}")
        cluster = RaftCluster(3, seed, **draw_settings(random))
        chaos = RandomEvents(cluster, random)
        for _ in range(2_000):
            chaos.event()
        found += taken(cluster)
        found += focused(RUNS, "propose", 1, seed, 3).covered
    assert {a.name for a in DeployedRaft.ir.actions} - found.keys() <= {
        "restore_in_silence",
        "acknowledge_committed",
    }


@pytest.mark.inside
def test_where_a_hint_is_missing_the_steps_are_found_by_search(monkeypatch):
    monkeypatch.delitem(steps.HANDLERS, VoteReply)
    c = a_cluster_with_a_leader()
    assert taken(c)["handle_vote_reply"] == 1
    c.propose(1)
    c.calm(3)
    assert all_differences(c) == []


@pytest.mark.inside
def test_what_the_checker_itself_cannot_read_is_no_divergence(monkeypatch):
    as_if_there = compile("lambda cluster: cluster.hosts[1].node.chief", liveness.__file__, "eval")
    monkeypatch.setattr(liveness, "leader_of", eval(as_if_there))
    with pytest.raises(
        IonianError,
        match=r"Raft has no attribute `chief`, which conformance/oracles/liveness.py:1 reads",
    ):
        random_events(RUNS, 0, 3, count=10)
