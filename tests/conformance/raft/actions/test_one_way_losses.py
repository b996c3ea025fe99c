"""A follower may compact ahead of what its leader knows, and a leader may not resend in a loop."""

import pytest

from ionian.conformance.campaign import MIX
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.actions.situations import lose_all, snapshot_under_way
from ionian.conformance.raft.scenarios import RUNS
from ionian.impl.raft import LostLog, follower
from tests.conformance.mutants.injection import Replacement

pytestmark = [pytest.mark.inside, pytest.mark.slow]


def _refuses_below_its_snapshot(handle, node, m):
    if m.term == node.current_term and m.prev_log_index < node.log.first_index() - 1:
        node.election_elapsed = 0
        follower._refuse_with_hint(node, m)
    else:
        handle(node, m)


def _resends_at_once(reported, node, follower, delivered):
    reported(node, follower, delivered)
    if follower in node.progress:
        p = node.progress[follower]
        p.probe(p.match_index + 1)
        node.to_replicate = True


def failures(seeds):
    outcomes = (RUNS.after_one_way_losses(0, seed, max(3, MIX[seed % 10])) for seed in seeds)
    return [outcome.failure for outcome in outcomes if outcome.failure]


def test_correct_code_passes():
    assert failures(range(20)) == []


@pytest.mark.mutants
def test_a_follower_that_refuses_below_its_snapshot_is_found():
    bug = Replacement("refuses", "follower.handle_append_entries", _refuses_below_its_snapshot)
    with bug.in_place():
        found = [type(failure.error) for failure in failures(range(20))]
    assert found.count(LostLog) >= 3


@pytest.mark.mutants
def test_a_failed_snapshot_must_not_be_resent_in_a_loop():
    def fails_repeatedly():
        c = RaftCluster(election_ticks=10, pre_vote=False)
        c.elect(1)
        snapshot_under_way(c, 1, 3)
        for _ in range(10):
            lose_all(c, 1, 3)
            c.work(1)

    fails_repeatedly()
    bug = Replacement("resends", "replication.snapshot_reported", _resends_at_once)
    with bug.in_place(), pytest.raises(RefinementViolation, match="same InstallSnapshot 3 times"):
        fails_repeatedly()
