"""Runs that the spec guides."""

from __future__ import annotations

from random import Random

import pytest

from conformance.campaign import IMPLEMENTATIONS
from conformance.making.schedules import Action, Guide, Player
from conformance.raft import RaftCluster
from conformance.raft.scenarios import RUNS
from tests.conformance.mutants import named


@pytest.mark.parametrize("runs", IMPLEMENTATIONS.values(), ids=lambda runs: runs.name)
def test_the_abstract_state_ignores_the_names_of_nodes(runs):
    def state(node, peers, hops):
        player = Player(runs.cluster(3, **runs.scenario_settings))
        player.play(Action("elect", node, peers, 1, hops))
        player.play(Action("propose", node, peers, 1, hops))
        return player.c.checker.abstract_state()

    assert state(1, (1, 2, 3), 5) == state(3, (3, 1, 2), 5) != state(1, (1, 2, 3), 0)


def test_the_way_to_a_rare_state_is_varied_most():
    guide = Guide(RaftCluster, 3, Random(0))
    common, rare = guide.draw(), guide.draw()
    guide.learn(common, ["common"])
    guide.learn(rare, ["common", "common", "rare"])
    varied = [s for s in (guide.draw() for _ in range(20)) if s.seed == rare.seed]
    assert len(set(varied)) > 10
    assert {s.actions[:3] for s in varied} == {rare.actions[:3]}


def test_a_guided_run_finds_a_mistake_and_can_be_repeated():
    guide = Guide(RaftCluster, 3, Random(9))
    with named("a follower does not check prev_log_term").in_place():
        failure = next(filter(None, (RUNS.guided(guide, 3).failure for _ in range(200))))
        assert str(failure.play.replay()[0]) == str(failure.error)
    assert failure.play.replay()[0] is None
