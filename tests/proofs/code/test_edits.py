"""PROVED says if the code is not the shipped one, and what deserves a review."""

import ast
import json
from dataclasses import asdict

import pytest

from ionian.checks.code_proofs import PROVABLE
from ionian.conformance.proof_sources import sources_of
from ionian.model_check.prove_code.proving import edits
from ionian.model_check.prove_code.proving.edits import Edits, _code_in, digests_of, edits_of
from tests.conformance.refactor_check.repositories import Repository
from tests.model_check.prove_code.programs import imported

pytestmark = pytest.mark.inside
CORE = """
class Config:
    size = 3
class Node:
    def step(self):
        return 1
"""


@pytest.mark.parametrize("name", PROVABLE)
def test_the_record_has_the_present_prover(name):
    """A user's edit of a core or a spec must keep its warning, so only a release renews those."""
    found = edits_of(name, digests_of(f"ionian.impl.{name}", sources_of(name)))
    stale = [
        file for file in found.trusted_files if file.startswith(("model_check", "conformance"))
    ]
    assert not stale, "run `python -m ionian.generate.shipped_code`"


@pytest.fixture
def after(tmp_path, monkeypatch):
    monkeypatch.setattr(edits, "record_of", lambda _: tmp_path / "record.json")
    monkeypatch.setattr(edits, "trusted_files", lambda *_: {})
    (folder := tmp_path / "core").mkdir()

    def digests(text):
        (folder / "node.py").write_text(text)
        with imported(text, tmp_path, "core") as module:
            module.__path__ = [folder]
            return digests_of("core", ())

    edits.record_of("").write_text(json.dumps(asdict(digests(CORE))))
    return lambda old, new, variant="": edits_of("core", digests(CORE.replace(old, new)), variant)


@pytest.mark.parametrize(
    ("old", "new", "review"),
    [
        ("return 1", "return 2", ""),
        ("size = 3", "size = 4", "changed public classes (Config)"),
        ("return 1", "return 1\n    def reset(self): pass", "new public names (Node.reset)"),
        ("class Node", "class Stats:\n def f(): pass\nclass Node", "new public names (Stats)"),
    ],
)
def test_only_a_change_of_the_interface_needs_a_review(old, new, review, after):
    assert (after(old, new).core_files, after(old, new).to_review()) == (("core/node.py",), review)


def test_comments_and_docstrings_are_no_edit_but_a_variant_is(after):
    assert not after("size = 3", "'''Options.'''\n    size = (3)  # nodes")
    assert after("", "", "own.py") == Edits(variant="own.py")


def test_a_damaged_record_hides_no_edit(after):
    edits.record_of("").write_text("[")
    assert after("", "")


@pytest.mark.slow
def test_the_verdict_and_its_json_name_the_edits(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit("impl/paxos/config.py", "q1 + q2 <= n", "n >= q1 + q2")
    copy.edit("impl/options.py", "_WORDS = ", "_UNUSED = _WORDS = ")
    found = copy.ionian("prove impl paxos --nodes 1 --workers 1 --json ../result.json")
    result = json.loads((tmp_path / "result.json").read_text())
    assert (found.status, result["verdict"]) == (0, "proved")
    assert "PROVED is weaker evidence for edited code" in found.text
    assert "review by eye: changed public classes (Config); trusted files" in found.text
    assert "impl/options.py" in result["edits"]["trusted_files"]
    assert "impl/paxos/config.py" in result["caveats"][-1]["names"]


def test_an_import_reads_the_same_in_python_3_15():
    (statement,) = ast.parse("import a").body
    statement._fields = ("names",)
    before = list(_code_in(statement))
    statement._fields = ("names", "is_lazy")
    for is_lazy in (0, 1):
        statement.is_lazy = is_lazy
        assert (list(_code_in(statement)) == before) == (not is_lazy)
