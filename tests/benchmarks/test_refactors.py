"""The benchmark of `--against` still fits the code."""

import ast
import shutil

import pytest

from benchmarks.page import ROOT
from benchmarks.refactors.__main__ import main
from benchmarks.refactors.edits import EDITS

pytestmark = pytest.mark.inside


@pytest.mark.parametrize("edit", EDITS.values(), ids=EDITS)
def test_each_edit_changes_the_code_and_is_undone(edit, tmp_path):
    file = shutil.copytree(ROOT / "impl/raft", tmp_path / "impl/raft") / edit.file
    before = file.read_text()
    with edit.applied(tmp_path):
        assert ast.dump(ast.parse(file.read_text())) != ast.dump(ast.parse(before))
    assert file.read_text() == before


@pytest.mark.long
def test_a_later_edit_follows_the_first(capsys):
    assert main([str(ROOT), "--quick", "--rows", "vote"]) == 0
    rows = [line.partition(":")[0] for line in capsys.readouterr().out.splitlines()]
    assert rows == ["quorum", "vote"]
