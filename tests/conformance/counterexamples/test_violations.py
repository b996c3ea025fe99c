"""What is said of a run that diverges from the spec, and that the Python shown repeats it."""

import json
import os
import re
import shutil
import subprocess
import sys
from itertools import islice
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.conformance.campaign import IMPLEMENTATIONS, SEEDS, Campaign
from ionian.conformance.counterexamples.reason import SENTENCES, reason_of
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.runs import Runs
from ionian.impl.raft.state import State
from ionian.model_check.traces.raft_rules import ACKNOWLEDGES_ITS_LOG, NAMED, ONLY_CONFLICTS_GO
from ionian.report.implementations.conformance import text
from tests.conformance.mutants.catalogue import MUTANTS

pytestmark = pytest.mark.inside

ROOT = Path(__file__).parents[3]


@pytest.fixture
def told_too_early(monkeypatch):
    """The bug: nothing waits for the write."""
    monkeypatch.setattr(State, "send_after_write", State.send)


@pytest.fixture
def votes_twice(monkeypatch):
    """The bug: a vote is forgotten with the election timer."""
    reset = State.reset_election_timer

    def forget(self):
        self.voted_for = None
        reset(self)

    monkeypatch.setattr(State, "reset_election_timer", forget)


def violation(happens) -> RefinementViolation:
    cluster = RaftCluster(3, election_ticks=3, pre_vote=False)
    with pytest.raises(RefinementViolation) as caught:
        happens(cluster)
    return caught.value


TOO_EARLY = (
    "n1 sent RequestVote before its disk write had finished; "
    "the disk lacked its vote for n1 in term 1"
)


def test_a_message_that_leaves_too_early(told_too_early):
    found = violation(lambda c: c.elect(1))
    assert found.event == "n1 starts to write, sends RequestVote to n2 and n3"
    assert reason_of(found) == TOO_EARLY
    assert [d.variable for d in found.differences] == ["vote_requests", "vote_requests"]
    assert [n.step for n in found.close if n.refusal is None] == ["timeout(n=n1)"]


def test_the_state_after_and_the_steps_that_come_nearest(votes_twice):
    found = violation(lambda c: c.elect(1))
    assert found.steps == ["timeout(n=n1)"]
    assert "current_term[n1]: 0 -> 1" in found.changes
    assert [str(d) for d in found.differences] == [
        "voted_for[n1]: the spec has n1, the implementation None"
    ]
    assert reason_of(found) == "n1 must not forget that it voted for itself in term 1"


def test_an_old_append_entries_must_not_truncate_the_log(monkeypatch):
    monkeypatch.setattr(
        "ionian.impl.raft.log.Log.conflict", lambda log, entries: entries.first_index
    )

    def happens(c):
        c.elect(1)
        c.propose(1)
        c.begin(1)
        c.deliver(1, 2, again=True)
        c.propose(1)
        c.finish(1)
        c.begin(1)
        c.deliver(1, 2, 1)
        c.deliver(1, 2)
        c.work(2)

    found = violation(happens)
    assert (
        reason_of(found)
        == "n2 must not delete entry 3: this AppendEntries does not conflict with it"
    )
    assert found.reason.rule == ONLY_CONFLICTS_GO
    file, _, line = found.place.partition(":")
    assert (ROOT / file).read_text().splitlines()[int(line) - 1].strip().startswith("def store(")


@pytest.mark.slow
@pytest.mark.mutants
@pytest.mark.parametrize(
    ("bug", "reason", "rule"),
    [
        (
            "a finished write counts for entries that replaced it",
            r"n\d must delete entry \d: the log conflicts with the AppendEntries from n\d",
            NAMED["truncate on conflict"],
        ),
        (
            "a granted vote is not remembered",
            r"n\d must not forget that it voted for n\d in term 1",
            NAMED["vote once per term"],
        ),
        (
            "AppendReply acknowledges one entry too many",
            r"n\d's AppendReply has match_index 2; it must have match_index 1",
            ACKNOWLEDGES_ITS_LOG,
        ),
    ],
)
def test_the_reason_comes_with_the_rule_of_raft(bug, reason, rule, monkeypatch):
    (mutant,) = [m for m in MUTANTS if m.name == bug]
    campaign = Campaign(IMPLEMENTATIONS["raft"])
    monkeypatch.setattr("ionian.conformance.counterexamples.shorten._PATIENCE", 0)  # no variations
    with mutant.in_place():
        campaign.go(range(SEEDS))
        divergence = campaign.to_json()["divergence"]
    assert re.fullmatch(reason, divergence["reason"])
    assert divergence["rule"] == rule


def test_a_hint_that_the_spec_refuses_is_shown_with_the_guard_and_its_values(monkeypatch):
    monkeypatch.setattr(
        "ionian.impl.raft.election.count_vote",
        lambda node, voter, granted: __import__(
            "ionian.impl.raft.election"
        ).impl.raft.election.become_leader(node),
    )
    monkeypatch.setattr(
        "ionian.impl.raft.core.election.count_vote",
        lambda node, voter, granted: __import__(
            "ionian.impl.raft.election"
        ).impl.raft.election.become_leader(node),
    )
    found = violation(lambda c: c.elect(1))
    (refusal,) = found.refusals
    assert (refusal.step.action, refusal.conjunct) == (
        "become_leader",
        "self.has_quorum(n, self.votes_granted[n])",
    )
    assert refusal.rule == "leader needs a majority of votes"
    assert dict(refusal.values)["self.votes_granted[n]"] == "{n1}"
    assert (
        reason_of(found) == "n1 became leader with votes from n1 only; the spec requires a majority"
    )


def test_the_full_report_has_python_that_repeats_the_run(told_too_early):
    campaign = Campaign(IMPLEMENTATIONS["raft"], 3)
    campaign.go([0])
    assert campaign.failure is not None
    code = (
        text(campaign.failure)
        .partition("The run as Python; paste it to step through the implementation:\n")[2]
        .partition("\n\nEvent ")[0]
    )
    assert re.search(r"c\.begin\(\d\) +# sends RequestVote to", code)
    with pytest.raises(RefinementViolation):
        exec(code, {})


def test_a_shrunk_run_needs_each_of_its_events(told_too_early):
    campaign = Campaign(IMPLEMENTATIONS["raft"], 3)
    campaign.go([0])
    play = campaign.failure.play
    for left_out in range(len(play.moves)):
        moves, cluster = (
            play.moves[:left_out] + play.moves[left_out + 1 :],
            RaftCluster(play.nodes, play.seed, **play.settings),
        )
        for name, *arguments in moves:
            getattr(cluster, name)(*arguments)


def test_what_the_implementation_raises_is_a_failure_too(monkeypatch):
    def broken(self, context):
        raise KeyError(context)

    monkeypatch.setattr("ionian.impl.raft.core.Raft.read", broken)
    campaign = Campaign(IMPLEMENTATIONS["raft"], 3)
    campaign.go([1])
    assert not isinstance(campaign.failure.error, RefinementViolation)
    shown = text(campaign.failure)
    assert re.search(r"^c\.read\(\d", shown, re.MULTILINE)
    assert re.search(r"^The implementation raised KeyError: b'", shown, re.MULTILINE)
    assert "in broken: raise KeyError(context)" in shown


def test_every_sentence_is_for_a_guard_of_a_spec():
    """Where a rule or a guard changes its name, its sentence is to follow."""
    source = "".join(
        (ROOT / "spec" / name).read_text()
        for name in (
            "raft.py",
            "raft_family/deployed_raft.py",
            "raft_family/members.py",
            "paxos.py",
            "paxos_family/multi_paxos.py",
        )
    )
    assert [key for key in SENTENCES if key.rpartition(": ")[2] not in source] == []


# --- The command


def test_a_divergence_fits_on_a_small_screen_and_ends_with_its_reason(
    told_too_early, capsys, tmp_path
):
    assert run(["refine", "impl", "raft", "--seed", "0", "--json", str(tmp_path / "r.json")]) == 1
    lines = capsys.readouterr().out.splitlines()
    assert len(lines) < 24
    assert lines[0] == "The run, shortened from 4 events to 3:"
    assert all(len(line) <= 80 for line in lines)
    assert " ".join(line.strip() for line in lines[-6:-4]) == f"{TOO_EARLY}."
    assert lines[-4:] == [
        "DIVERGES  safety: impl/raft does not follow deployed_raft.py (seed 0)",
        "checked: 1 run; not covered: the runs after this failure",
        "next: ionian refine impl raft --seed 0 --full (this run as Python)",
        "next, if the change is intended: docs/tutorials/change-the-protocol.md",
    ]
    result = json.loads((tmp_path / "r.json").read_text())
    assert result["verdict"] == "diverges"
    assert result["divergence"]["reason"] == TOO_EARLY


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["zab"], "'zab' is not one of"),
        (["raft", "--nodes", "50"], "raft runs with 1 to 9 nodes"),
        (["raft", "--seeds", "0"], "--seeds"),
        (
            ["raft", "--seed", "7", "--seeds", "5"],
            "--seed 7 uses one seed, --seeds 5 uses 5; give only one of them",
        ),
    ],
)
def test_what_cannot_be_meant_is_refused(arguments, message, capsys):
    assert run(["refine", "impl", *arguments]) == 2
    assert message in capsys.readouterr().err


def test_without_impl_the_command_for_the_implementation_is_suggested(capsys):
    assert run(["refine", "raft"]) == 2
    message = (
        "missing ABSTRACT, the simpler protocol that raft refines; "
        "write `ionian refine raft replicated-log`, or `ionian refine impl raft` to "
        "check impl/raft"
    )
    assert message in capsys.readouterr().err


def test_a_syntax_error_in_the_implementation_has_its_place_and_no_traceback(tmp_path):
    shutil.copytree(ROOT / "impl", tmp_path / "impl", ignore=shutil.ignore_patterns("__pycache__"))
    (tmp_path / "impl" / "raft" / "log.py").write_text("class Log\n")
    environment = os.environ | {"PYTHONPATH": f"{tmp_path}{os.pathsep}{ROOT}"}
    command = [sys.executable, "-m", "ionian", "refine", "impl", "raft"]
    found = subprocess.run(
        command,
        cwd=tmp_path,
        env=environment,
        capture_output=True,
        text=True,
        check=False,
        timeout=60,
    )
    assert found.returncode == 2
    assert re.fullmatch(r"error: impl/raft/log\.py:\d+: expected ':'\n", found.stderr)


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        ["refine", "impl", "raft", "--seeds", "1"],
        ["run", "raft", "--duration", "1"],
        ["latency", "--operations", "5", "--crashes", "1"],
    ],
)
def test_the_size_of_a_cluster_may_be_given_in_servers(command, capsys, monkeypatch):
    plan = Runs.plan
    monkeypatch.setattr(Runs, "plan", lambda *given: islice(plan(*given), 2))
    assert run([*command, "--nodes", "5"]) == 0
    assert re.search(r"\b5[ -]node", capsys.readouterr().out)


def test_a_divergence_can_be_seen_as_a_page(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """The steps of the spec up to the divergence, and the reason that the report gives."""
    monkeypatch.setattr(State, "send_after_write", State.send)
    page = tmp_path / "run.html"
    assert run(["refine", "impl", "raft", "--html", str(page)]) == 1
    text = page.read_text(encoding="utf-8")
    assert '"verdict":"DIVERGES"' in text
    assert "before its disk write had finished" in text
    assert "before its disk write had finished" in " ".join(capsys.readouterr().out.split())


def test_a_node_that_cannot_start_diverges(capsys):
    from ionian.cli.main import run
    from tests.conformance.mutants.injection import Replacement

    with Replacement("no start", "log.Log.__init__", lambda *_: 1 / 0).in_place():
        assert run(["refine", "impl", "raft", "--full"]) == 1
    assert "The implementation raised ZeroDivisionError" in capsys.readouterr().out
