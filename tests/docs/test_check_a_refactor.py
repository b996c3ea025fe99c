"""docs/how-to/compare-with-a-revision.md: both refactors are made as shown, and the commands print what
is shown.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys

import pytest

from ionian.cli.main import run
from ionian.spec.raft import Raft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from tests.conformance.mutants.catalogue import REPOSITORY
from tests.conformance.refactor_check.repositories import Repository
from tests.docs.pages import assert_shown

DOCUMENT = (REPOSITORY / "docs" / "how-to" / "compare-with-a-revision.md").read_text(
    encoding="utf-8"
)
CORRECT, WRONG = re.findall(r"```diff\n(.*?)```", DOCUMENT, flags=re.DOTALL)
AGAINST, CONFORMS, DIVERGES, FULL = re.findall(
    r"```text\n\$ ionian ([^\n]*)\n(.*?)```", DOCUMENT, flags=re.DOTALL
)


def sides(change):
    return [
        "".join(line[1:] + "\n" for line in change.splitlines() if line[0] == sign) for sign in "-+"
    ]


@pytest.fixture
def ionian(tmp_path):
    """Make a refactor in a copy of `impl`, and run a command there."""

    def refactored(change, arguments):
        shutil.copytree(
            REPOSITORY / "impl",
            tmp_path / "impl",
            ignore=shutil.ignore_patterns("__pycache__"),
            dirs_exist_ok=True,
        )
        file = tmp_path / "impl" / "raft" / "quorum.py"
        before, after = sides(change)
        source = file.read_text()
        assert source.count(before) == 1, "the document shows the present code"
        file.write_text(source.replace(before, after))
        environment = os.environ | {
            "PYTHONPATH": f"{tmp_path}{os.pathsep}{REPOSITORY}",
            "COLUMNS": "80",
        }
        command = [sys.executable, "-m", "ionian", *arguments.split()]
        found = subprocess.run(
            command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False
        )
        return found.returncode, found.stdout.replace(f"{REPOSITORY}/", "")

    return refactored


@pytest.mark.long
def test_the_correct_refactor_is_compared_proved_and_reached(tmp_path):
    repository = Repository(tmp_path / "clone")
    repository.edit("impl/raft/quorum.py", *sides(CORRECT))
    arguments, shown = AGAINST
    found = repository.ionian(arguments)
    assert found.status == 0
    assert_shown(
        re.sub(r"(?<=HEAD \()\w+", repository.git("rev-parse", "HEAD")[:8], shown), found.screen
    )


@pytest.mark.slow
def test_the_correct_refactor_passes(ionian):
    """With fewer seeds than shown.

    So the figures and the rarest situations differ, and nothing else.
    """
    arguments, shown = CONFORMS
    status, printed = ionian(CORRECT, f"{arguments} --seeds 2")
    assert status == 0
    proof = "proof of this spec (not run now): ionian prove deployed-raft"
    for start in (
        "covered: impl/raft against deployed_raft.py, ",
        "  runs:",
        "  rarest situations:",
        proof,
        "not covered: ",
    ):
        assert f"\n{start}" in printed
    assert_shown(re.sub(r"[\d,]*\d", "N", shown), re.sub(r"[\d,]*\d", "N", printed))


@pytest.mark.long
def test_the_correct_refactor_passes_all_runs(ionian):
    arguments, shown = CONFORMS
    status, printed = ionian(CORRECT, arguments)
    assert status == 0
    assert_shown(shown, printed)


@pytest.mark.slow
@pytest.mark.parametrize("example", [DIVERGES, FULL], ids=["short", "full"])
def test_the_wrong_refactor_is_shown_as_printed(ionian, example):
    arguments, shown = example
    status, printed = ionian(WRONG, arguments)
    assert status == 1
    beginning, dots, _ = (
        shown.partition("\n...\n") if shown.endswith("\n...\n") else (shown, "", "")
    )
    assert printed[: len(beginning)] == beginning if dots else printed.strip() == beginning.strip()


@pytest.mark.slow
def test_its_commands_work():
    assert run(["refine", "impl", "raft", "--seeds", "1", "--nodes", "5"]) == 0
    assert run(["refine", "impl", "raft", "--seed", "7"]) == 0
    assert (
        run(
            [
                "check",
                "spec/raft_family/deployed_raft.py",
                *["--nodes", "2", "--terms", "1", "--index", "1", "--values", "1"],
            ]
        )
        == 0
    )


def test_its_tables_have_every_variable_and_every_step():
    told = set(re.findall(r"`(\w+)`", DOCUMENT))
    assert {
        v.name for v in DeployedRaft.ir.variables if v.kind != "history"
    } <= told  # the sets of messages too
    assert {a.name for a in DeployedRaft.ir.actions} - {a.name for a in Raft.ir.actions} <= told
