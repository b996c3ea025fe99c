"""The explorer's behaviours drive the code, and old messages come back."""

from random import Random
from typing import get_args

import pytest

from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.model_based_runs.follow import stored_routes
from ionian.conformance.raft.model_based_runs.search import find, searches
from ionian.conformance.raft.scenarios import RUNS
from ionian.conformance.scenarios.families import UNDECIDED
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents
from ionian.conformance.scenarios.random_runs.stale_messages import deliver_stale
from ionian.impl.raft.messages import Message
from tests.conformance.mutants.catalogue import named
from tests.conformance.single_runs import focused, random_events

pytestmark = pytest.mark.inside

ROUTES = stored_routes()


def follow(name, nodes=3, seed=0):
    c = RaftCluster(nodes, seed, max_batch_bytes=1, **ROUTES[name].settings)
    ROUTES[name].follow(c, Random(seed))
    return c


def test_each_rule_and_each_goal_has_a_route():
    assert [*ROUTES] == [*searches()]


@pytest.mark.long
@pytest.mark.parametrize("name", ROUTES)
def test_the_explorer_finds_the_stored_route(name):
    assert find(name) == ROUTES[name]


@pytest.mark.parametrize("nodes", [3, 5])
def test_the_code_reaches_a_rare_state(nodes):
    c = follow("leads again after a truncation", nodes)
    assert {x.term for x in c.checker.run.peek("leaders") if repr(x.node) == "n1"} == {1, 3}
    assert c.hosts[1].node.log.term(1) == 2


@pytest.mark.parametrize(
    ("rule", "bug"),
    [
        ("vote once per term", "a node votes twice in one term"),
        ("candidate's log must be up to date", "a node votes for a candidate whose log is behind"),
        ("truncate on conflict", "a conflict does not truncate the log"),
        (
            "commit only entries of the current term",
            "a leader commits an entry of an earlier term by counting its copies",
        ),
    ],
)
def test_the_route_of_a_rule_shows_code_that_lacks_the_rule(rule, bug):
    play = follow(f"without: {rule}").play()
    with named(bug).in_place():
        assert type(play.replay()[0]).__name__ == "RefinementViolation"


def test_routes_lead_the_code_through_changes_and_leases():
    changed = follow("without: one change at a time")
    assert any(host.node.members.old_voters for host in changed.hosts.values())
    leased = follow("without: wait for old leases")
    assert [leased.role(n) for n in leased.hosts].count("leader") == 2
    assert "read_by_lease" in {step.action for step in leased.checker.run.steps}


def test_messages_of_every_kind_come_back():
    c, random = RaftCluster(3, election_ticks=3), Random(0)
    chaos = RandomEvents(c, random, RUNS.situations)
    for situation in RUNS.situations:
        c.pass_time(c.ids, 8)  # a situation needs a leader that the others know
        chaos.situation(situation)
        for n in c.hosts:
            c.restart(n)
            deliver_stale(c, n, random)
    again = [effect.message for effect in c.play().effects() if effect.move[0] == "redeliver"]
    assert {*map(type, again)} == {*get_args(Message)}


def test_every_kind_of_run_counts_an_undecided_recovery(monkeypatch):
    monkeypatch.setattr(RaftCluster, "recover", lambda *_: False)
    for outcome in (
        RUNS.routed(0, 0, 3),
        focused(RUNS, "propose", 0, 0, 3),
        random_events(RUNS, 0, 3, 10),
    ):
        assert outcome.covered[UNDECIDED] == 1
