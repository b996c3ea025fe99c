"""cvc5 alone confirms the exported proofs, with the commands and the program of the guide."""

import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.docs.pages import DOCS, section
from tests.second_solver import require_cvc5

PAGE = section("how-to/prove-a-spec.md", "Check a proof with another solver")
PAXOS, ELECTIONS, RAFT = re.findall(r"^ionian (.*)", PAGE, re.MULTILINE)
(PROGRAM,) = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)


def run_cvc5():
    command = [sys.executable, "-c", PROGRAM]
    return subprocess.run(command, capture_output=True, text=True, check=False)


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
@pytest.mark.parametrize(
    ("command", "query", "lemma"),
    [
        (PAXOS, "phase_2b.votes_bind.0.smt2", "votes_bind"),
        (ELECTIONS, "become_leader.election_safety.0.smt2", "leaders_were_elected"),
        pytest.param(
            RAFT, "implied.election_safety.0.smt2", "leaders_were_elected", marks=pytest.mark.long
        ),
    ],
    ids=["Paxos", "Election Safety", "Election Safety of the full spec"],
)
def test_cvc5_confirms_a_proof_and_misses_a_lemma(command, query, lemma, tmp_path, monkeypatch):
    require_cvc5()
    assert "ionian" not in PROGRAM
    monkeypatch.chdir(tmp_path)
    words = [str(DOCS.parent / w) if ".py:" in w else w for w in shlex.split(command)]
    assert run([*words, "--workers", "1"]) == 0
    files = list(Path("queries").glob("*.smt2"))
    assert len(files) > 40
    confirmed = run_cvc5()
    assert (confirmed.stdout, confirmed.returncode) == (f"{{'unsat': {len(files)}}}\n", 0)

    blocks = Path("queries", query).read_text(encoding="utf-8").split("\n\n")
    for file in files:
        file.unlink()
    kept = [block for block in blocks if not block.startswith(f"; Lemma {lemma}:")]
    Path("queries", query).write_text("\n\n".join(kept), encoding="utf-8")
    refuted = run_cvc5()
    assert (refuted.stdout, refuted.returncode) == (f"{query} sat\n{{'sat': 1}}\n", 1)
