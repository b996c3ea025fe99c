"""Wrong beliefs and wrong timers are found by random runs alone, before they do harm."""

import pytest

from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.scenarios import RUNS
from ionian.impl.raft.state import State
from ionian.report.implementations.conformance import text
from tests.conformance.mutants.injection import Replacement, hide, keeping
from tests.conformance.mutants.reported_mutants import BELIEFS_AND_TIMERS
from tests.conformance.single_runs import random_events

pytestmark = pytest.mark.inside

SENTENCES = (
    "holds its log up to entry",
    "holds its log up to entry",
    "counts a pre-vote",
    "has confirmed round",
    "heard its leader",
    "restarted its election timer",
    "restarted its election timer",
    "restarted its election timer",
)


def first_failure():
    return next(
        filter(
            None, (random_events(RUNS, seed, 5 if seed % 2 else 3).failure for seed in range(20))
        )
    )


@pytest.mark.slow
@pytest.mark.parametrize(("mutant", "sentence"), [*zip(BELIEFS_AND_TIMERS, SENTENCES, strict=True)])
def test_a_bug_is_named_with_its_rule(mutant, sentence):
    with mutant.in_place():
        failure = first_failure()
        assert sentence in str(failure.error)
        assert "Rule: " in text(failure)
    assert failure.play.replay()[0] is None


def test_a_vote_that_nobody_granted_is_found_without_a_majority():
    c = RaftCluster(5, pre_vote=False)
    c.campaign(1)
    c.hosts[1].node.votes[2] = True
    with pytest.raises(Exception, match="n1 counts a vote of n2 in term 1"):
        c.work(1)


def test_a_hidden_timer_is_checked_by_its_elections(monkeypatch):
    hide(monkeypatch, State, "election_elapsed")
    with Replacement(
        "early", "follower.handle_append_entries", keeping("election_elapsed")
    ).in_place():
        assert "starts an election, but" in str(first_failure().error)
    with Replacement("late", "election.on_election_timeout", lambda *_: None).in_place():
        assert "starts no election" in str(first_failure().error)
