"""Programs that use the guided runs of 0.3.0, or the kinds of run of 0.4.0, keep working."""

from random import Random

import pytest

from conformance.judging.progress import bare_majority
from conformance.making.runs import GUIDED
from conformance.making.schedules import Guide, Player, Schedule
from ionian.conformance.campaign import IMPLEMENTATIONS

RAFT = IMPLEMENTATIONS["raft"]


@pytest.mark.parametrize("runs", IMPLEMENTATIONS.values(), ids=lambda runs: runs.name)
def test_a_guided_run_is_checked_and_teaches_its_guide(runs):
    guide = Guide(runs.cluster, 3, Random(0))
    outcome = runs.guided(guide, 3) + runs.guided(guide, 3, bare_majority)
    assert (outcome.failure, outcome.covered[GUIDED]) == (None, 2)
    assert outcome.steps > 10
    assert max(guide.visits.values()) == 2


def test_the_way_to_a_rare_state_is_varied_most():
    guide = Guide(RAFT.cluster, 3, Random(0))
    common, rare = guide.draw(), guide.draw()
    guide.learn(common, ["common"])
    guide.learn(Schedule(rare.seed, rare.actions), ["common", "common", "rare"])
    varied = {s for s in (guide.draw() for _ in range(30)) if s.seed == rare.seed}
    assert len(varied) > 10
    assert {s.actions[:3] for s in varied} == {rare.actions[:3]}


def test_a_schedule_is_also_a_list_of_actions():
    player = Player(RAFT.cluster(3))
    for action in Guide(RAFT.cluster, 3, Random(0)).draw()[:10]:
        player.try_next_stage(action, Random(0))
        player.play(action)
    assert player.c.moves


@pytest.mark.parametrize(
    "kind", ["featured", "interruptions", "rivalries", "situation", "strained", "successions"]
)
def test_each_former_kind_makes_a_run(kind):
    outcome = getattr(RAFT, kind)(0, 0, 3)
    assert outcome.failure is None
    assert outcome.steps > 5


def test_a_printed_test_still_finds_its_scripted_run():
    from ionian.conformance.raft import RaftCluster
    from ionian.conformance.raft.scripted_runs.contract import removed_node_campaigns
    from ionian.conformance.scenarios.first_attempt import requests_need_no_retry

    removed_node_campaigns(c := RaftCluster(3, spares=0, pre_vote=False, check_quorum=False))
    assert (c.role(1), c.role(3)) == ("leader", "candidate")
    requests_need_no_retry(c := RaftCluster(3, election_ticks=16, heartbeat_ticks=1))
    assert all(host.answered for host in c.hosts.values())
