"""All reports end alike: the verdict, what was checked, what was not, and the next command.

After a change of wording, `pytest --snapshot-update` with this file renews the stored endings.
"""

import re
import shlex

import pytest

from ionian import Scope
from ionian.cli.main import run
from ionian.model_check.shared.running.trace import Origin
from ionian.report.shared.size_labels import scope_in_words
from ionian.spec.raft import Raft
from tests.tiers import ROOT

FIGURE_8 = (
    "bmc raft --nodes 3 --terms 4 --index 1 --max-depth 8 "
    '--without "commit only entries of the current term" --from docs/figure-8.itf.json'
)
NO_QUORUM = "paxos --ballots 2 --without promises-from-a-quorum"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "status", "verdict"),
    [
        ("check paxos", 0, "HOLDS"),
        (f"check {NO_QUORUM}", 1, "VIOLATED  agreement after 6 steps"),
        ("check docs/two_phase_commit.py", 0, "HOLDS"),
        ("refine paxos voting --ballots 2", 0, "HOLDS"),
        ("simulate paxos --runs 5", 0, "NO VIOLATION FOUND"),
        ("bmc raft --nodes 3 --terms 3 --index 2 --max-depth 6", 0, "HOLDS"),
        (f"bmc {NO_QUORUM} --max-depth 12", 1, "VIOLATED  agreement after 6 steps"),
        pytest.param(FIGURE_8, 1, "VIOLATED  leader_completeness after 6 steps", id="figure 8"),
        ("induct consensus", 0, "HOLDS"),
        ("induct paxos --ballots 2", 3, "INCONCLUSIVE"),
        ("prove voting", 0, "PROVED"),
        ("replay docs/figure-8.itf.json", 0, "VALID  23 steps"),
    ],
)
def test_the_ending(command, status, verdict, snapshot, capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    monkeypatch.chdir(ROOT)
    assert run(shlex.split(command)) == status
    ending = capsys.readouterr().out.rpartition("\n\n")[2]
    assert ending.startswith(verdict)
    order = ["scope", "checked", "not covered", "next"]
    labels = re.findall(f"^({'|'.join(order)}): ", ending, flags=re.MULTILINE)
    assert labels == sorted(labels, key=order.index)
    assert labels[-1] == "next"
    assert ending == snapshot


@pytest.mark.slow
def test_induct_says_which_properties_are_inductive(capsys):
    assert run(["induct", "paxos", "--ballots", "2"]) == 3
    out = capsys.readouterr().out
    assert re.search("^inductive: .*validity.*stability", out, flags=re.MULTILINE)
    assert re.search("^not inductive: .*agreement", out, flags=re.MULTILINE)


@pytest.mark.parametrize(
    ("scope", "words"),
    [
        (Scope(node=3, term=2, index=2, value=1), "3 nodes, 2 terms, 2 log entries, 1 value"),
        (Scope(node=1, term=1, index=1, value=2), "1 node, 1 term, 1 log entry, 2 values"),
    ],
)
def test_a_scope_is_written_in_words(scope, words):
    assert scope_in_words(Origin.of(Raft(scope))) == words
