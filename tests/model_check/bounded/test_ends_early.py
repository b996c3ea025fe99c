"""What ends a check or a proof early: Ctrl-C at a terminal, a lack of memory.

What was covered so far is reported, and no process is left behind.
"""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

from ionian.cli import main
from ionian.cli.main import run
from tests.terminal import interrupted

ROOT = Path(__file__).parents[3]


@pytest.mark.slow
def test_an_interrupted_proof_reports_what_it_has_discharged(tmp_path) -> None:
    file = tmp_path / "proof.json"

    def begun(shown: str) -> bool:
        return re.search(r"[1-9]\d* of \d+ obligations proved", shown) is not None

    status, shown = interrupted(
        ["prove", "raft", "--workers", "2", "--json", str(file)], tmp_path, begun
    )
    assert status == 3
    assert re.search(r"INCONCLUSIVE  interrupted with \d+ obligations open", shown)
    assert re.search(r"open, no answer yet: \w+/\w+", shown)
    assert "Traceback" not in shown
    found = json.loads(file.read_text())
    assert found["verdict"] == "inconclusive"
    assert {"unsat", "not tried"} == {o["result"] for o in found["obligations"]}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "begun", "covered"),
    [
        (
            ["bmc", "raft", "--nodes", "3", "--terms", "3", "--max-depth", "40"],
            "no violation within",
            "; no violation within",
        ),
        # A fast machine answers all goals before any progress is shown. So the search for state 0
        # has a limit on memory in place of its few seconds, which leaves time to interrupt it.
        (
            ["induct", "raft", "--nodes", "3", "--terms", "4", "--max-memory", "4GB"],
            "inductive|searching for a run",
            "election_safety",
        ),
    ],
    ids=["bmc", "induct"],
)
def test_a_bounded_check_says_how_far_it_came(
    command: list[str], begun: str, covered: str, tmp_path
) -> None:
    file = tmp_path / "result.json"
    status, shown = interrupted(
        [*command, "--json", str(file)], tmp_path, lambda shown: bool(re.search(begun, shown))
    )
    assert status == 3
    assert "INCONCLUSIVE  stopped: interrupted" in shown
    assert covered in shown
    assert "Traceback" not in shown
    found = json.loads(file.read_text())
    assert (found["verdict"], found["stopped"]) == ("inconclusive", "interrupted")


def test_so_does_one_that_has_hardly_begun(monkeypatch, capsys) -> None:
    """While a command's engine is imported."""

    def pressed(name: str) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(main.importlib, "import_module", pressed)
    assert run(["prove", "raft"]) == 3
    assert capsys.readouterr().err.strip() == "interrupted"


def test_even_while_the_packages_are_imported() -> None:
    pressed = "class Pressed:\n    def find_spec(*_): raise KeyboardInterrupt"
    done = subprocess.run(
        [
            sys.executable,
            "-c",
            f"import sys\nfrom ionian import __main__ as ionian\n{pressed}\n"
            "sys.meta_path.insert(0, Pressed)\nionian.main()",
        ],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stdout, done.stderr) == (3, "", "\ninterrupted\n")


# --- Out of memory

IN_LITTLE_MEMORY = """
import sys, z3
z3.set_param("memory_max_size", 20)
from ionian.cli.main import run
sys.exit(run(sys.argv[1:]))
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "covered"),
    [
        (
            ["bmc", "raft", "--nodes", "3", "--terms", "3", "--index", "2", "--max-depth", "9"],
            "INCONCLUSIVE  stopped: out of memory; no violation within",
        ),
        (
            ["induct", "raft", "--nodes", "3", "--terms", "3", "--index", "2"],
            "INCONCLUSIVE  stopped: out of memory",
        ),
    ],
    ids=["bmc", "induct"],
)
def test_a_solver_without_memory_is_inconclusive(command: list[str], covered: str) -> None:
    done = subprocess.run(
        [sys.executable, "-c", IN_LITTLE_MEMORY, *command],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stderr) == (3, "")
    assert covered in done.stdout
