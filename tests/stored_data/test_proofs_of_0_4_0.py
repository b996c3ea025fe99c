"""The proof hints, traces and names of proofs that e79ec7dc had. It wrote the stored files."""

import shutil

import pytest

from ionian.cli.main import run
from ionian.folders import PACKAGE
from ionian.generate import liveness_hints, proof_hints
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove_liveness.proof_hints import read_liveness_hints
from ionian.model_check.shared.loading.specs import find_protocol

ROOT = PACKAGE.parent
STORED = ROOT / "tests/data/stored/e79ec7dc"
FORMER_FILES = {"lock.ledger.json", "lock.progress.json"}


@pytest.fixture
def lock(tmp_path):
    return str(shutil.copy(STORED / "lock.py.txt", tmp_path / "lock.py"))


def hints_files(folder):
    return {file.name for file in folder.glob("*.json")} - {"lock.steps.json"}


def assert_has_hints(lock):
    spec = find_protocol(lock)
    assert "held_is_not_free" in read_hints(spec)[Obligation("take", "mutex")].support[0]
    assert (("held_is_not_free",),) in read_liveness_hints(spec).values()


def write_hints(lock):
    liveness_hints.main([lock], standalone_mode=False)
    proof_hints.main([lock, "--seconds", "0"], standalone_mode=False)


def test_existing_files_are_read_and_updated_in_place(lock, tmp_path):
    for name in FORMER_FILES:
        shutil.copy(STORED / name, tmp_path)
    assert_has_hints(lock)
    (tmp_path / "lock.progress.json").write_text("{}")
    write_hints(lock)
    assert hints_files(tmp_path) == FORMER_FILES
    assert_has_hints(lock)


def test_new_files_get_the_present_names_which_take_precedence(lock, tmp_path):
    write_hints(lock)
    assert hints_files(tmp_path) == {"lock.hints.json", "lock.liveness-hints.json"}
    for name in FORMER_FILES:
        (tmp_path / name).write_text("damaged")
    assert_has_hints(lock)


def test_a_trace_names_a_proof_by_its_former_path_and_class(capsys, monkeypatch):
    monkeypatch.chdir(ROOT)
    assert run(["replay", str(STORED / "paxos-progress.itf.json")]) == 0
    assert "VALID  8 steps" in capsys.readouterr().out


@pytest.mark.slow
@pytest.mark.parametrize(
    "reference",
    [
        "ionian/proofs/paxos/progress.py:PaxosProgress",  # in an installed wheel
        "proofs/progress/paxos.py:PaxosProgress",
        "proofs/paxos.py:PaxosProof",
        "proofs/paxos/multi_paxos/progress.py:MultiPaxosProgress",
        "proofs/raft/progress/proof.py:RaftProgress",
    ],
)
def test_each_renamed_proof_is_found(reference):
    present = reference.partition(":")[2].replace("Progress", "Liveness")
    assert find_protocol(f"{ROOT}/{reference}").__name__ == present


def test_a_renamed_proof_keeps_the_identity_of_its_saved_searches():
    from ionian.model_check.explore.common.ir_copies import with_ir
    from ionian.model_check.explore.saved.spec_digest import as_saved, original_ir, spec_digest
    from ionian.proofs.paxos.liveness import PaxosLiveness

    spec = as_saved(with_ir(PaxosLiveness(), original_ir(PaxosLiveness)))
    assert spec.name == "PaxosProgress"
    assert spec_digest(spec) == "04bfa621a2dadccba3552f66"
