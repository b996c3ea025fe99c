"""The lab files and the hints of the code's proof that 0.9.0 has written.

The stored labs are that release's skeletons, with correct handlers. Never write them again.
"""

import shutil
from pathlib import Path

import pytest

from ionian import IonianError, assert_stage
from ionian.cli.main import run
from ionian.model_check.prove_code.proving import hint_files
from tests.tiers import long_except

pytestmark = pytest.mark.inside

STORED = Path(__file__).parents[1] / "data" / "stored" / "3d705152"
LAB_OF = {
    **dict.fromkeys(["elections", "replication", "crashes", "figure-8"], "raft"),
    **dict.fromkeys(["acceptor", "proposer", "learner", "proof"], "paxos"),
}


def solution(lab, folder):
    return Path(shutil.copy(STORED / f"my_{lab}.py.txt", folder / f"my_{lab}.py"))


@pytest.mark.parametrize("stage", long_except(["elections", "learner"], LAB_OF))
def test_a_solution_on_the_released_skeleton_passes(stage, tmp_path):
    assert_stage(solution(LAB_OF[stage], tmp_path), stage, seed=1)


def test_a_teachers_test_tells_a_wrong_solution_from_a_wrong_call(tmp_path):
    file = solution("paxos", tmp_path)
    with pytest.raises(IonianError):
        assert_stage(str(file), "no such stage")
    with file.open("a", encoding="utf-8") as opened:
        opened.write("\nAcceptor.on_prepare = lambda *_: 1 / 0\n")
    with pytest.raises(AssertionError, match="ZeroDivisionError"):
        assert_stage(file=str(file), stage="acceptor")
    assert run(["lab", "grade", str(file), "acceptor", "--seed", "2", "--full"]) == 1


def test_the_hints_of_the_codes_proof_open_whole():
    file = STORED / "code-hints.txt"
    hints = hint_files.read_hints(file)
    assert len({type(hint) for hint in hints}) == 3
    assert hint_files.text_of(hints) == file.read_text(encoding="utf-8")
