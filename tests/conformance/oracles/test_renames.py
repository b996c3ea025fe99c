"""A rename never weakens the check in silence: the report lists it, or the command refuses."""

from random import Random

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, Campaign
from ionian.conformance.oracles.liveness import draw_world
from ionian.conformance.raft.scenarios import RUNS
from ionian.errors import IonianError
from ionian.impl import multi_paxos, paxos
from ionian.impl.raft.progress import Progress
from ionian.impl.raft.state import State
from ionian.report.shared.caveats import uncovered
from tests.conformance.mutants.injection import Replacement, hide
from tests.conformance.single_runs import random_events, with_situation

pytestmark = pytest.mark.inside


def checks_off() -> list[str]:
    """What the JSON and the report list after a short run."""
    outcome = with_situation(RUNS, 0, 0, 3)
    assert outcome.failure is None
    campaign = Campaign(RUNS, covered=outcome.covered)
    found = campaign.to_json()["checks_off"]
    assert {*found} <= {*uncovered(campaign.caveats)}
    return found


def test_no_check_is_off_for_the_code_as_it_is():
    assert checks_off() == []


@pytest.mark.parametrize(
    ("owner", "name", "checks"),
    [
        (State, "election_elapsed", ["restarts of the election timer"]),
        (State, "votes", ["beliefs about votes and pre-votes"]),
        (State, "read_round", ["beliefs about confirmations of reads"]),
        (State, "progress", ["beliefs about matches", "beliefs about confirmations of reads"]),
        (Progress, "match_index", ["beliefs about matches"]),
        (Progress, "read_round", ["beliefs about confirmations of reads"]),
    ],
)
def test_a_check_that_a_rename_turns_off_is_listed(monkeypatch, owner, name, checks):
    hide(monkeypatch, owner, name)
    found = checks_off()
    assert [words.partition(",")[0] for words in found] == checks
    assert all(name in words for words in found)


def test_votes_with_other_values_are_listed():
    def counts_ones(count_vote, node, voter, granted):
        count_vote(node, voter, granted)
        node.votes = {n: int(vote) for n, vote in node.votes.items()}

    with Replacement("votes are numbers", "election.count_vote", counts_ones).in_place():
        (words,) = checks_off()
    assert "beliefs about votes" in words


def test_a_number_that_stays_large_is_listed(monkeypatch):
    monkeypatch.setattr("ionian.impl.raft.log.PAGE", 1 << 9, raising=False)
    assert checks_off() == ["small values of PAGE, which may be needed as written"]


@pytest.mark.parametrize(
    ("implementation", "owner", "name"),
    [
        ("multi_paxos", multi_paxos.messages.Accept, "commit_index"),
        ("multi_paxos", multi_paxos.messages.Accepted, "last_slot"),
        ("multi_paxos", multi_paxos.messages.Promise, "votes"),
        ("paxos", paxos.messages.Promise, "highest_vote"),
        ("paxos", paxos.messages.Accepted, "value"),
    ],
)
def test_an_attribute_that_the_checker_needs_is_an_error(monkeypatch, implementation, owner, name):
    hide(monkeypatch, owner, name)
    with pytest.raises(IonianError, match=f"{owner.__name__} has no attribute `{name}`"):
        random_events(IMPLEMENTATIONS[implementation], 0, 3, 300)


def test_a_node_without_its_role_is_not_taken_for_one_of_single_decree_paxos(monkeypatch):
    monkeypatch.delattr(multi_paxos.Node, "role")
    with pytest.raises(IonianError, match="Node has no attribute `role`"):
        with_situation(IMPLEMENTATIONS["multi_paxos"], 0, 0, 3)


def test_renamed_quorums_are_not_taken_for_majorities():
    cluster = IMPLEMENTATIONS["paxos"].cluster()
    object.__delattr__(cluster.hosts[1].config, "is_quorum")
    with pytest.raises(AttributeError, match="is_quorum"):
        draw_world(Random(0), cluster)
