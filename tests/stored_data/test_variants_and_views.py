"""The variant files and the view that were written for 0.7.0 and 0.8.0."""

import json
import re
import shutil

import pytest

from ionian.cli.main import run
from ionian.spec.raft_family.quarantine import Quarantine
from tests.conformance.refactor_check.repositories import Repository
from tests.proofs.code.restructured import KEEPS_THE_BEST_VOTE, Restructured
from tests.released.test_programs import result_of
from tests.stored_data.stored_files import STORED

pytestmark = pytest.mark.inside


@pytest.mark.slow
def test_the_stored_variant_is_a_spec(tmp_path, capsys):
    file = shutil.copy(STORED / "feb7b7e4/follower_commit.py.txt", tmp_path / "follower_commit.py")
    assert run(["list", f"{file}:Proof"]) == 0
    printed = capsys.readouterr().out
    assert "follower_commit" in printed
    assert "notices_are_true" in printed


def test_the_stored_variant_of_paxos_holds(tmp_path):
    file = shutil.copy(STORED / "5bfc5f04/first_ballot.py.txt", tmp_path / "first_ballot.py")
    words = ["check", str(file), "--acceptors", "2", "--ballots", "2", "--engine", "interpreter"]
    assert result_of(words, 0, tmp_path)["verdict"] == "holds"


@pytest.mark.long
def test_paxos_is_proved_against_the_stored_variant(tmp_path):
    file = shutil.copy(STORED / "5bfc5f04/first_ballot.py.txt", tmp_path / "first_ballot.py")
    words = ["prove", "impl", "paxos", "--variant", str(file), "--workers", "1"]
    assert result_of(words, 0, tmp_path)["verdict"] == "proved"


@pytest.mark.parametrize(
    ("options", "verdict"),
    [("--call Promise", "partly_proved"), pytest.param("", "proved", marks=pytest.mark.long)],
)
def test_the_stored_view_keeps_the_proof_of_a_refactor(options, verdict, tmp_path):
    repository = Repository(tmp_path / "clone")
    shutil.rmtree(repository.folder / "impl")
    renamed = ("proposer", re.compile(r"self\._value\b"), "self._wish")
    Restructured("paxos", [*KEEPS_THE_BEST_VOTE, renamed]).copy_to(repository.folder)
    shutil.copy(
        STORED / "5bfc5f04/paxos_view.py.txt", repository.folder / "proofs/code/paxos/view.py"
    )
    printed = repository.ionian(f"prove impl paxos {options} --workers 1 --json result.json")
    found = json.loads((repository.folder / "result.json").read_text(encoding="utf-8"))
    assert (found["verdict"], found["view_notes"]) == (verdict, []), printed.screen


def test_a_stored_run_may_remove_a_rule_by_its_former_name():
    protocol = Quarantine(without=("equal-contents-end-the-quarantine",))
    assert set(protocol.without) == {"only-equal-states-end-the-quarantine"}
