"""The simulation of the runtime repeats, passes, and finds faults that replicas once had."""

import asyncio
import json
import os
import subprocess
import sys

import pytest

from ionian.cli.main import run as command
from ionian.service.replica.member.divergence.comparison import Comparison
from ionian.service.replica.member.node.driver import Driver
from ionian.service.replica.member.node.leader_requests import Requests
from ionian.service.replica.member.operations import membership
from ionian.service.replica.member.peer_health import PeerHealth
from ionian.service.replica.network.peers import Peers
from ionian.service.replica.testing.virtual.objects.episodes import OF_OBJECTS
from ionian.service.replica.testing.virtual.run import KINDS, Plan, run
from tests.service.replica.testing.test_mutants import inject
from tests.tiers import long_except

PRINT_RUN = """
from ionian.service.replica.testing.virtual.run import Plan, run
outcome = run(Plan(3))
print(outcome.history, outcome.story)
"""


@pytest.mark.slow
def test_a_seed_repeats_its_run_exactly(tmp_path):
    first, second = (run(Plan(1, traces=tmp_path / name)) for name in "ab")
    assert first == second != run(Plan(2))
    traces = [
        {file.name: file.read_bytes() for file in (tmp_path / name).iterdir()} for name in "ab"
    ]
    assert traces[0] == traces[1] != {}


@pytest.mark.slow
def test_a_seed_repeats_in_other_processes():
    printed = {
        subprocess.check_output(
            [sys.executable, "-c", PRINT_RUN], env=os.environ | {"PYTHONHASHSEED": seed}
        )
        for seed in "12"
    }
    assert len(printed) == 1


def test_it_runs_within_another_event_loop():
    async def main():
        return run(Plan(0, faults=()))

    assert asyncio.run(main()).history


@pytest.mark.slow
@pytest.mark.parametrize(
    ("seed", "runs", "nodes"),
    [
        (0, 6, 3),
        (0, 2, 5),
        pytest.param(0, 150, 3, marks=pytest.mark.long),
    ],
)
def test_histories_traces_and_progress_are_right(tmp_path, seed, runs, nodes):
    words = f"run raft --virtual --seed {seed} --runs {runs} --nodes {nodes}".split()
    assert command([*words, "--json", str(tmp_path / "runs.json")]) == 0
    done = json.loads((tmp_path / "runs.json").read_text())
    assert {(each["history"], each["trace"]) for each in done} == {("linearizable", "valid")}
    if runs >= 150:
        assert {kind for each in done for kind in each["faults"]} == set(KINDS)


UNSERVED = "has still not|has been no leader|new client has"
UNDONE = {
    "nodes do not compare outcomes": (
        [
            (
                Comparison._count,
                "difference = tally.count(self._node.voters, self._unhealthy())",
                "difference = None; tally.trusted = tally.own.last.index",
            )
        ],
        "CommandFailed|applied it 0 times",
    ),
    "only whole frames are a sign of life": (
        [(PeerHealth.beat, "self._deliver(last)", "pass")],
        "during slow|a slow link alone",
    ),
    "only TCP ends a connection": (
        [(Peers._keep_pinging, "link.connection.ping()", "pass")],
        UNSERVED,
    ),
    "the guard of a removal asks the socket": (
        [
            (
                Requests._has_passed,
                "n not in stored or self._problem(n)",
                "self._problem(n)",
            ),
            (
                PeerHealth.problem,
                "return self._peers.problem(peer) or (",
                "return self._peers._link(peer).problem or ('' and ",
            ),
        ],
        f"members.*({UNSERVED})",
    ),
    "a transfer goes to any node, again and again": (
        [
            (
                membership.transfer_leadership,
                "None if driver.peer_health.problem(target) else ",
                "",
            ),
            (Requests._has_passed, "return trial.request.target not in down", "return True"),
            (Requests._grant, "_REST * self._election_timeout", "0"),
        ],
        f"transfer.*({UNSERVED}|writes at node)",
    ),
    "a stale read does not wait after a start": (
        [(Driver._notice_catching_up, "if self.host.applied_index >=", "if 2**63 >=")],
        "has shown",
    ),
    "the log is closed within the event loop": (
        [(Driver._release, "await self.writer.close(", "(lambda work: work())(")],
        "within the event loop",
    ),
}
QUICK = ("nodes do not compare outcomes", "the log is closed within the event loop")


@pytest.mark.inside
@pytest.mark.slow
@pytest.mark.mutants
@pytest.mark.parametrize("fix", long_except(QUICK, UNDONE))
def test_a_reverted_fix_is_found(monkeypatch, fix):
    """The seeds are those of the plain command. No run is written for one fault."""
    edits, finding = UNDONE[fix]
    for edit in edits:
        inject(monkeypatch, *edit)
    faults = tuple(kind for kind in KINDS if kind not in OF_OBJECTS)  # their episode comes last
    outcomes = (run(Plan(seed, faults=faults)) for seed in range(100))
    with pytest.raises(AssertionError, match=finding):  # noqa: PT012  # any seed may find it
        for seed, outcome in enumerate(outcomes):
            findings = outcome.error or outcome.miscounted()
            assert not findings, f"seed {seed}: {findings}"


@pytest.mark.inside
@pytest.mark.slow
def test_the_liveness_oracle_finds_a_member_that_never_learns_of_its_removal(monkeypatch):
    plans = [Plan(seed, faults=("permanent",), clients=1) for seed in range(30)]
    with monkeypatch.context() as patch:
        patch.setattr("ionian.impl.raft.removal.ask", lambda node: None)
        plan = next(plan for plan in plans if "not learned of the removal" in run(plan).error)
    assert run(plan).error == ""


@pytest.mark.inside
@pytest.mark.slow
def test_the_liveness_oracle_demands_that_the_operator_succeeds(monkeypatch):
    monkeypatch.setattr("ionian.impl.raft.Raft.transfer_leadership", lambda node, target: None)
    plans = (Plan(seed, faults=("transfer", "hung-disk"), clients=1) for seed in range(30))
    assert any("the operator's call has not ended" in run(plan).error for plan in plans)


@pytest.mark.inside
def test_a_failed_run_keeps_its_story(monkeypatch, tmp_path, capsys):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    inject(monkeypatch, Peers._keep_pinging, "link.connection.ping()", "pass")
    assert command(["run", "raft", "--virtual", "--faults", "silence", "--runs", "9"]) == 1
    assert "simulated replicas: 1 finding" in capsys.readouterr().out
    (story,) = tmp_path.glob("*/story.txt")
    assert "FOUND: during silence" in story.read_text()


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("paxos --virtual", "paxos has no runtime"),
        ("raft --virtual --real", "--real cannot be combined with --virtual"),
        ("raft --virtual --duration 3", "--duration cannot be combined with --virtual"),
        ("raft --virtual --nodes 10", "at most 9"),
        ("raft --virtual --faults drift", "unknown kind of fault"),
        ("raft --faults cancel", "`cancel` needs --virtual"),
    ],
)
def test_wrong_options_are_refused(capsys, words, message):
    assert command(["run", *words.split()]) == 2
    assert message in capsys.readouterr().err
