"""The script for releases chooses the right tests, and runs them against the present package."""

from tests.released.earlier_tests import chosen_tests, git, lay_out, run_tests
from tests.released.moved_modules import moves_in, with_present_imports

HELPERS = """
from ionian import check
from ionian.model_check.checking.schedule import run_schedule

def outer(): return check
def inner(): return run_schedule
"""
TESTS = """
import pytest
from ionian.cli.main import run
from ionian.service.replica.disk.log import Log
from ionian.spec.raft import Raft
from tests import helpers
from tests.helpers import inner, outer

LOGS = [Log]

@pytest.fixture
def log(): return LOGS[0]

def test_public(): assert run and Raft and outer()
def test_inner_name(): assert Log
def test_inner_fixture(log): pass
def test_inner_helper(): assert inner()
def test_whole_helper(): assert helpers
def test_patch(monkeypatch): monkeypatch.setattr("ionian.service.replica.disk.log.NAME", None)
def test_late_import(): from ionian.service.replica.disk.log import NAME
"""


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")


def test_the_manual_the_examples_and_the_public_tests_are_chosen(tmp_path):
    write(tmp_path, {"tests/helpers.py": HELPERS, "tests/test_a.py": TESTS})
    write(tmp_path, {"tests/docs/test_b.py": TESTS, "tests/test_c.py": "ROOT / 'examples'"})
    expected = ["tests/docs/test_b.py", "tests/test_a.py::test_public", "tests/test_c.py"]
    assert chosen_tests(tmp_path) == expected


def test_an_earlier_test_notices_a_change_of_behaviour(tmp_path):
    repository = tmp_path / "repository"
    test = "from ionian import answer\ndef test_answer(): assert answer == 1"
    files = {"ionian/__init__.py": "answer = 1", "ionian/gone.py": "", "tests/test_a.py": test}
    write(repository, files)
    git("init", repository=repository)
    git("add", ".", repository=repository)
    git("-c", "user.name=a", "-c", "user.email=a@a", "commit", "-m", "a", repository=repository)
    (repository / "ionian/gone.py").unlink()
    for answer, status in ((1, 0), (2, 1)):
        write(repository, {"ionian/__init__.py": f"answer = {answer}"})
        folder = tmp_path / str(answer)
        lay_out("HEAD", folder, repository)
        assert not (folder / "ionian/gone.py").exists()
        assert run_tests(folder, ["tests/test_a.py::test_answer"], []) == status


def test_a_file_that_fails_to_import_does_not_stop_the_others(tmp_path, capfd):
    write(tmp_path, {"test_a.py": "import gone\ndef test_a(): pass"})
    write(tmp_path, {"test_b.py": "def test_chosen(): pass\ndef test_chosen_not(): assert False"})
    assert run_tests(tmp_path, ["test_a.py::test_a", "test_b.py::test_chosen"], []) == 1
    assert " 1 passed, 1 error in " in capfd.readouterr().out


def test_an_earlier_test_follows_the_modules_that_have_moved():
    renames = [("impl/old/a.py", "service/b.py"), ("impl/kept/__init__.py", "impl/new/__init__.py")]
    moves = moves_in(renames, exists=lambda module: module == "ionian.impl.kept")
    assert moves == {"ionian.impl.old.a": "ionian.service.b"}
    text = "from ionian.impl.old import (a,\n c as d)\npatch('ionian.impl.old.a.X')"
    assert with_present_imports(text, moves).splitlines() == [
        "import ionian.service.b as a",
        "from ionian.impl.old import c as d",
        "patch('ionian.service.b.X')",
    ]
