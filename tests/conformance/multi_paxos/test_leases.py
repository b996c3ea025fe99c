"""Leases of Multi-Paxos follow the spec, and each mutant is found."""

from collections import Counter

import pytest

from ionian.cli.main import run
from ionian.conformance.counterexamples.reason import reason_of
from ionian.conformance.multi_paxos.lease_scenarios import LEASE_SCENARIOS
from ionian.conformance.multi_paxos.scenarios import RUNS
from tests.conformance.mutants.catalogue import named
from tests.conformance.mutants.lease_mutants import LEASES
from tests.conformance.mutants.paxos_changes import late_replies
from tests.conformance.single_runs import focused

pytestmark = pytest.mark.inside


def test_the_scripted_runs_conform_and_take_every_kind_of_step():
    outcomes = [RUNS.scenario(scenario, 3) for scenario in LEASE_SCENARIOS]
    outcomes += [focused(RUNS, "change_leader", number, 0, 3, position=1) for number in range(3)]
    assert [outcome.failure for outcome in outcomes if outcome.failure] == []
    covered = sum((outcome.covered for outcome in outcomes), Counter())
    assert {action.name for action in RUNS.spec.ir.actions} <= covered.keys()


@pytest.mark.parametrize("nodes", [1, 2, 3, 5])
def test_a_random_run_conforms(nodes):
    assert focused(RUNS, "propose", 0, nodes, nodes).failure is None


def test_a_lease_vote_may_leave_after_another_has_replaced_it(monkeypatch):
    late_replies(monkeypatch)
    c = RUNS.cluster(3, lease_ticks=3, heartbeat_ticks=1, check_quorum=False)
    outdated = 0
    for _ in range(60):
        c.pause(2)
        c.tick(1)
        known = len(c.sent)
        c.calm(1)
        grants = [m for m in c.sent[known:] if type(m).__name__ == "LeaseGrant"]
        outdated += any(m.until < c.hosts[m.sender].disk.storage.lease_vote.until for m in grants)
    assert outdated


@pytest.mark.mutants
@pytest.mark.parametrize("bug", LEASES, ids=lambda m: m.name)
def test_a_scripted_run_finds_the_bug(bug):
    with bug.in_place():
        failure = next(filter(None, (RUNS.scenario(s, 3).failure for s in LEASE_SCENARIOS)))
    reason = reason_of(failure.error).lower()
    assert "lease" in reason or "read" in reason


@pytest.mark.slow
def test_clients_see_stale_reads_only_if_clocks_break_their_bound(capsys):
    assert run(["run", "multi-paxos", "--leases", "--runs", "2"]) == 0
    assert "2 runs with leases and clock errors" in capsys.readouterr().out
    assert run(["run", "multi-paxos", "--clock-error", "500", "--runs", "10"]) == 1
    out = capsys.readouterr().out
    assert "Clocks are off by up to 500 ms, but the leases allow for" in out
    assert "next: ionian run multi-paxos --clock-error 500" in out


@pytest.mark.slow
def test_clients_see_a_lease_that_never_ends(capsys):
    with named("a leader's lease never ends", "multi_paxos").in_place():
        assert run(["run", "multi-paxos", "--leases", "--runs", "10"]) == 1
    assert "NOT LINEARIZABLE" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("words", "fix"),
    [
        ("raft --clock-error 5", "raft has --drift"),
        ("multi-paxos --drift 5", "multi-paxos has --clock-error"),
        ("multi-paxos --clock-error 5 --no-leases", "leave --no-leases out"),
    ],
)
def test_options_that_do_not_go_together(words, fix, capsys):
    assert run(["run", *words.split()]) == 2
    assert fix in " ".join(capsys.readouterr().err.split())
