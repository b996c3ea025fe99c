"""The plain runs find bugs that need a lax storage, permanent faults or steady writes."""

from dataclasses import replace

import pytest

from examples.small_raft import Node
from ionian import IonianError
from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS, find_implementation
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.own_raft.cluster import OwnRaftCluster
from ionian.conformance.raft import RaftCluster
from ionian.impl.paxos import Prepare, Promise
from tests.conformance.mutants.injection import Replacement
from tests.conformance.mutants.recovery_mutants import (
    CANDIDATES,
    LAX,
    LAX_OF_MULTI_PAXOS,
    OF_MULTI_PAXOS,
    UNDER_PERMANENT_FAULTS,
)
from tests.conformance.single_runs import focused, random_events

pytestmark = pytest.mark.inside

DEAF = ((2, 1), (3, 1))
CHAINED = ((1, 2), (2, 1))
QUICK = (LAX[3], CANDIDATES[0], UNDER_PERMANENT_FAULTS[0], OF_MULTI_PAXOS[3], LAX_OF_MULTI_PAXOS[1])


def failures(bug):
    runs = IMPLEMENTATIONS.get(bug.package, IMPLEMENTATIONS["raft"])
    for seed in range(SEEDS):
        failure = runs.run(seed, MIX[seed % len(MIX)]).failure
        if failure and not failure.scenario:  # the calls alone do not repeat a script's demand
            yield failure


@pytest.mark.slow
@pytest.mark.mutants
@pytest.mark.parametrize(
    "bug",
    [
        pytest.param(m, id=m.name, marks=() if m in QUICK else pytest.mark.long)
        for m in (*LAX, *CANDIDATES, *UNDER_PERMANENT_FAULTS, *OF_MULTI_PAXOS, *LAX_OF_MULTI_PAXOS)
    ],
)
def test_a_bug_is_found(bug):
    with bug.in_place():
        failure = next(filter(None, failures(bug)), None)
        assert failure is not None
        assert type(failure.play.replay()[0]) is type(failure.error)
    assert failure.play.replay()[0] is None


@pytest.mark.slow
@pytest.mark.mutants
def test_a_caller_of_paxos_takes_answers_before_it_confirms_their_request():
    def trusts_its_caller(step, machine, m):
        ready = getattr(machine, "_handed_over", None)
        asked = [a.ballot for a in ready.messages if type(a) is Prepare] if ready else []
        assert not (type(m) is Promise and m.ballot in asked and ready.state), "too early"
        step(machine, m)

    lax = IMPLEMENTATIONS["paxos"]
    with Replacement("", "machine.Receiver.step", trusts_its_caller, package="paxos").in_place():
        seed = next(seed for seed in range(SEEDS) if random_events(lax, seed, 3).failure)
        assert random_events(replace(lax, has_lax_callers=False), seed, 3).failure is None
    assert random_events(lax, seed, 3).failure is None


def led_by_n1(make, **settings):
    c = make(3, election_ticks=3, heartbeat_ticks=1, **settings)
    while c.role(1) != "leader":
        c.tick(1)
        c.calm(6)
    return c


@pytest.mark.parametrize("make", [RaftCluster, MultiPaxosCluster])
@pytest.mark.parametrize(("cuts", "busy"), [(DEAF, False), (CHAINED, True)])
def test_a_quorum_serves_beside_a_broken_leader(make, cuts, busy):
    c = led_by_n1(make, lax=True)
    assert c.recover(World(cuts=cuts, busy=busy, lasting=True))
    assert any(command.startswith(b"write") for command in c.hosts[3].machine.commands) is busy


@pytest.mark.parametrize(
    ("bug", "cuts", "finding"),
    [
        (OF_MULTI_PAXOS[0], DEAF, "n1 reaches no quorum, but leads"),
        (OF_MULTI_PAXOS[2], CHAINED, "was deposed, although a quorum heard it"),
    ],
)
def test_the_liveness_oracle_needs_no_rule_of_the_checker(bug, cuts, finding):
    c = led_by_n1(MultiPaxosCluster)
    c.checker, c.patience = lambda event: None, 100
    with bug.in_place(), pytest.raises(Stuck, match=finding):
        c.recover(World(cuts=cuts, lasting=True))


@pytest.mark.slow
def test_a_removed_member_must_learn_of_it_while_the_faults_last():
    def answers_after_the_faults(answer, node, m):
        if c.hosts[5].node is not None:
            answer(node, m)

    findings = []
    with Replacement("", "removal.handle_question", answers_after_the_faults).in_place():
        for seed in range(SEEDS):
            c = RaftCluster(5, seed, spares=0, election_ticks=3, heartbeat_ticks=1)
            c.patience = 100
            try:
                c.recover(World(down=(5,), cuts=CHAINED, lasting=True))
            except Stuck as stuck:
                findings.append(str(stuck))
                break
    assert "not learned of the removal" in "".join(findings)


def test_a_member_that_comes_back_may_wait_for_the_next_heartbeat():
    def waits(track, node):
        known = node.progress
        track(node)
        for n in node.progress.keys() - known.keys():
            node.progress[n].awaiting = node.heartbeat_elapsed > 0

    c = RaftCluster(3, spares=0, heartbeat_ticks=3)
    c.elect(1)
    with Replacement("", "membership._track_followers", waits).in_place():
        for voters in ((1, 2), (1, 2, 3)):
            c.calm(4)
            assert c.change_members(1, voters)
            for _ in range(7):
                c.calm(4)
                c.tick(1)
    assert c.hosts[3].applied_members.voters == (1, 2, 3)


def test_a_users_raft_gets_the_liveness_oracle_only_if_it_asks(monkeypatch):
    name, world = "examples.small_raft:Node", World(cuts=DEAF, lasting=True)
    assert OwnRaftCluster(3, make_node=name).recover(world)
    with pytest.raises(Stuck):
        OwnRaftCluster(3, make_node=name, liveness=True).recover(world)
    with pytest.raises(IonianError, match="write `liveness=True`"):
        OwnRaftCluster(3, make_node=name, progress=True)
    monkeypatch.setattr(Node, "pre_vote", False, raising=False)
    assert OwnRaftCluster(3, make_node=name, liveness=True).recover(world)
    assert (
        focused(find_implementation(name, liveness=True), "change_leader", 0, 0, 3).failure is None
    )
