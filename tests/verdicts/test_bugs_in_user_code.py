"""A bug in a user's own code is reported with its location, not as a verdict or internal error."""

import subprocess
import sys
from pathlib import Path

import pytest

from ionian import IonianError, check
from ionian.spec.abstract.consensus import Consensus

CASES = Path(__file__).parent / "cases"


@pytest.mark.parametrize(
    ("body", "said"),
    [
        ("return str(1 // 0)", "fails with ZeroDivisionError"),
        ("return 3", "returns 3"),
        ("raise SystemExit(0)", "fails"),
    ],
)
def test_a_column_that_fails(body, said, ionian, changed):
    method = f"\n    @column\n    def cell(self, n: Node) -> str:\n        {body}\n"
    status, text = ionian(
        f"check {changed('mixin_action.py', {'invariant, ': 'invariant, column, '}, method)}"
    )
    assert (status, "mixin_action.py:39:1: the column `cell`" in text, said in text) == (
        2,
        True,
        True,
    )


def test_a_caption_that_fails(ionian, changed):
    path = changed(
        "mixin_action.py", {"@action\n    def steal": '@action("{n.name}")\n    def steal'}
    )
    status, text = ionian(f"check {path}")
    assert (status, "the caption of steal(n=n1) fails with AttributeError" in text) == (2, True)


@pytest.mark.slow
@pytest.mark.parametrize("command", ["bmc --max-depth 2", "induct", "export tla -o {}"])
def test_a_spec_that_is_too_deep_to_translate(command, ionian, changed, tmp_path):
    branch = "        elif self.has[n]:\n            return False\n"
    helper = "\n    def free(self, n: Node) -> bool:\n" + (branch * 550).replace("elif", "if", 1)
    helper += "        else:\n            return True\n"
    path = changed("simple.py", {"require(not": "require(self.free(n) and not"}, helper)
    status, text = ionian(f"{command.format(tmp_path)} {path}")
    assert (status, "`acquire` and its helpers are nested" in text) == (2, True)


def test_a_folder_with_the_name_of_a_package(ionian, changed, tmp_path):
    (tmp_path / "spec").mkdir()
    (tmp_path / "spec/simple.py").write_text((CASES / "simple.py").read_text())
    for module in ("spec.simple", ".spec.simple"):
        file = changed("two_files.py", {"from simple": f"from {module}"})
        assert ionian(f"refine {file} {tmp_path}/spec/simple.py")[0] == 0


@pytest.mark.slow
def test_a_spec_on_standard_input_of_python():
    text = (CASES / "simple.py").read_text()
    ended = subprocess.run(
        [sys.executable, "-"], input=text, capture_output=True, text=True, check=False
    )
    assert "write the spec in a file" in ended.stderr


@pytest.mark.long
def test_arguments_of_check():
    with pytest.raises(IonianError, match="'raft' is not a spec"):
        check("raft")
    assert check(Consensus, properties="agreement", engine="interpreter").verdict == "holds"
