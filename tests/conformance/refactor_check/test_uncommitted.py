"""The uncommitted changes of a core, for each kind of edit and of checkout."""

import os
import subprocess

import pytest

from ionian.conformance.refactor_check.source_diff import uncommitted
from ionian.conformance.refactor_check.source_diff.line_changes import line_changes
from ionian.conformance.refactor_check.source_diff.statements import Version

PACKAGE = "ionian.impl.toy"
FILE = "impl/toy/__init__.py"
RESET = """\
def reset(node):
    node.votes = {}
    node.reads = []
"""
CODE = f"""\
{RESET}class Node:
    @property
    def term(self):
        return self._term
    @term.setter
    def term(self, term):
        def newer():
            return term > self._term
        if newer():
            reset(self)
        elif term < 0:
            send(
                term,
                force=True,
            )
        match term:
            case 0:
                self.start()
"""
WITHOUT_READS = CODE.replace("    node.reads = []\n", "")


def shown(changes):
    return [f"{c.function}:{c.line} {c.kind} {c.old}|{c.new}" for c in changes]


def changes_to(code, other=""):
    old = Version({FILE: CODE.encode()}, PACKAGE, "")
    new = Version({FILE: code.encode(), "impl/toy/other.py": other.encode()}, PACKAGE, "")
    return line_changes(old, new)


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("    node.votes = {}\n", "", "reset:2 deleted node.votes = {}|"),
        ("    node.reads = []\n", "", "reset:2 deleted node.reads = []|"),
        ("[]\n", "[]\n    node.stop()\n", "reset:4 added |node.stop()"),
        ("@property", "@cached_property", "Node.term:5 changed @property|@cached_property"),
        ("term > self._term", "1", "Node.term.newer:11 changed return term > self._term|return 1"),
        ("elif", "if", "Node.term:14 changed elif term < 0:|if term < 0:"),
        ("                force=True,\n", "", "Node.term:17 changed force=True,|"),
        ("case 0", "case 1", "Node.term:20 changed case 0:|case 1:"),
        (
            "votes = {}\n    node.reads = []",
            "reads = []\n    node.votes = {}",
            "reset:2 moved |node.reads = []",
        ),
    ],
)
def test_an_edit_has_its_function_its_line_and_both_texts(old, new, expected):
    assert shown(changes_to(CODE.replace(old, new))) == [expected]


@pytest.mark.parametrize(
    ("old", "new"),
    [("reset", "clear"), ("node", "state"), ("= {}", "= ({})  # none"), ("(node)", "(node: Node)")],
)
def test_new_names_comments_layout_and_types_are_no_changes(old, new):
    assert not changes_to(CODE.replace(old, new))


def test_a_moved_and_renamed_function_shows_only_what_it_has_lost():
    rest = CODE.replace(RESET, "").replace("reset", "clear")
    (change,) = changes_to(rest, "def clear(node):\n    node.votes = {}\n")
    assert change.file == "impl/toy/other.py"
    assert shown([change]) == ["clear:2 deleted node.reads = []|"]


def git(folder, *words):
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.org"]
    subprocess.run(["git", *identity, *words], cwd=folder, check=True, capture_output=True)


def write(root, code):
    (root / FILE).parent.mkdir(parents=True, exist_ok=True)
    (root / FILE).write_bytes(code.encode())


@pytest.fixture
def changes_in(tmp_path, monkeypatch):
    for name in [name for name in os.environ if name.startswith("GIT_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv(uncommitted.NO_GIT, "")
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    monkeypatch.setenv("GIT_CEILING_DIRECTORIES", str(tmp_path.parent))

    def changes(root):
        monkeypatch.setattr(uncommitted, "folder_of", lambda name: root / name)
        return shown(uncommitted.uncommitted_changes(PACKAGE))

    return changes


@pytest.fixture
def clone(tmp_path, changes_in):
    root = tmp_path / "my clone"
    write(root, CODE)
    git(root, "init")
    git(root, "add", "--all")
    git(root, "commit", "--message=A core")
    return root


def test_staged_unstaged_and_untracked_changes_count_until_they_are_committed(clone, changes_in):
    write(clone, WITHOUT_READS)
    git(clone, "add", "--all")
    write(clone, WITHOUT_READS.replace("case 0", "case 1"))
    (clone / "impl/toy/new.py").write_text("def helper():\n    return 1\n")
    assert [text.split()[1] for text in changes_in(clone)] == ["deleted", "changed", "added"]
    git(clone, "add", "--all")
    git(clone, "commit", "--message=An edit")
    assert not changes_in(clone)


def test_a_worktree_with_crlf_has_its_own_changes(clone, tmp_path, changes_in):
    git(clone, "worktree", "add", "../other")
    write(tmp_path / "other", WITHOUT_READS.replace("\n", "\r\n"))
    assert changes_in(tmp_path / "other") == ["reset:2 deleted node.reads = []|"]
    assert not changes_in(clone)


def test_an_installation_inside_another_repository_has_no_changes(clone, changes_in):
    write(clone / "venv/ionian", WITHOUT_READS)
    assert not changes_in(clone / "venv/ionian")


def test_nothing_has_changed_without_a_repository_or_a_commit(tmp_path, changes_in):
    write(tmp_path, CODE)
    assert not changes_in(tmp_path)
    git(tmp_path, "init")
    assert not changes_in(tmp_path)


@pytest.mark.parametrize("variable", ["PATH", uncommitted.NO_GIT])
def test_nothing_has_changed_without_git(variable, clone, changes_in, monkeypatch):
    write(clone, WITHOUT_READS)
    assert changes_in(clone)
    monkeypatch.setenv(variable, "1")
    assert not changes_in(clone)
