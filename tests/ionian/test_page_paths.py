"""Every page and example that a message names can be opened, from any folder and any install."""

import ast
import os
import re
import shutil
import subprocess
import sys
from functools import cache
from pathlib import Path

import pytest
from rich.console import Console

from ionian.cli.main import run
from ionian.folders import FOLDERS
from ionian.generate.commands import commands
from ionian.page_paths import NAME, with_paths, with_source_paths
from ionian.report.shared.printing import put

ROOT = Path(__file__).parents[2]
LOOKS_LIKE_A_NAME = re.compile(r"\.md\b|(?<![\w/])(docs|examples)/")
"""Wider than `NAME`, so that a name which is assembled from parts is noticed."""
PATH = re.compile(r"[^\s(]+\.md\b")

PRINTED_ELSEWHERE = {
    "conformance/labs/stages.py": "PAGES[name]",
    "conformance/multi_paxos/variants.py": "core.example",
    "conformance/paxos/variants.py": "core.example",
    "conformance/raft/refinement/variants.py": "core.example",
    "service/replica/member/divergence/state_comparison.py": "ADVICE",
    "ionian/report/labs/rules.py": "page_for(failure.error, request.stage)",
    "model_check/prove_code/proving/retries.py": "doubt.advice",
    "model_check/prove_code/shapes/objects.py": "doubt.advice",
    "model_check/prove_code/values/signals.py": "doubt.advice",
    "model_check/prove_code/views/file.py": "doubt.advice",
    "proofs/chapters/terms.py": "chapter",
    "proofs/code/paxos/fields.py": "doubt.advice",
    "proofs/code/raft/fields.py": "doubt.advice",
    "proofs/code/trusted_clauses.py": "doubt.advice",
    "language/parsing/expressions/operators.py": "REFERENCE",
}
"""Files with names in constants, and what `with_paths` gets where such a constant is printed."""
WRITE_PAGES = (
    "ionian/generate/",
    "model_check/explain_proofs/markdown.py",
    "model_check/prove/smt_lib/folder.py",
    "ionian/page_paths.py",
)


@cache
def sources():
    """The files that could name a page, or that print such a name."""
    files = [file for top in ("ionian", *FOLDERS) for file in (ROOT / top).rglob("*.py")]
    texts = {file.relative_to(ROOT).as_posix(): file.read_text(encoding="utf-8") for file in files}
    return {
        name: ast.parse(text)
        for name, text in texts.items()
        if (LOOKS_LIKE_A_NAME.search(text) or "with_paths" in text)
        and not name.startswith(WRITE_PAGES)
    }


def strings_with_names(node, *, is_resolved=False):
    """Each string that names a page and is no docstring, and whether `with_paths` gets it."""
    match node:
        case ast.Expr(ast.Constant()):
            return
        case ast.Constant(str(text)) if LOOKS_LIKE_A_NAME.search(text):
            yield text, is_resolved
        case ast.Call(ast.Name("with_paths")):
            is_resolved = True
    for child in ast.iter_child_nodes(node):
        yield from strings_with_names(child, is_resolved=is_resolved)


def named_files():
    texts = [text for tree in sources().values() for text, _ in strings_with_names(tree)]
    texts += [command.help or "" for _, command in commands()]
    return sorted({name for text in texts for name in NAME.findall(text)})


def test_the_search_finds_a_name_that_is_printed_as_it_is():
    source = '"""docs/a.py"""\nprint(f"see docs/{b}", with_paths("docs/c.py"))'
    assert list(strings_with_names(ast.parse(source))) == [
        ("see docs/", False),
        ("docs/c.py", True),
    ]


@pytest.mark.slow
def test_every_name_in_a_message_becomes_a_path():
    found = [(file, *each) for file, tree in sources().items() for each in strings_with_names(tree)]
    assert [(file, text) for file, text, _ in found if not NAME.search(text)] == []
    assert {file for file, _, is_resolved in found if not is_resolved} == set(PRINTED_ELSEWHERE)
    arguments = {
        ast.unparse(node.args[0])
        for tree in sources().values()
        for node in ast.walk(tree)
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "with_paths"
    }
    assert set(PRINTED_ELSEWHERE.values()) <= arguments


@pytest.mark.slow
def test_a_name_stays_short_in_the_clone_and_opens_elsewhere(tmp_path, monkeypatch):
    names = named_files()
    assert "examples/follower_commit/variant.py" in names
    monkeypatch.chdir(ROOT)
    assert [with_paths(name) for name in names] == names
    (tmp_path / "docs/reference").mkdir(parents=True)
    (tmp_path / "docs/reference/language.md").write_text("a page of the user's own project")
    for folder in (tmp_path, ROOT / "docs", ROOT.parent):
        monkeypatch.chdir(folder)
        assert [name for name in names if not Path(with_paths(name)).samefile(ROOT / name)] == []


def test_wrapping_leaves_a_long_path_whole(capsys):
    path = "/a/long/way/to/the/installed/package/README.md"
    put(Console(width=30), f"to do: see {path}", 2)
    assert path in capsys.readouterr().out


@pytest.mark.slow
def test_help_and_why_print_whole_paths_in_a_narrow_terminal(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "40")
    expected = {("why", "inductive invariant"): ["proofs/chapters/1-inductive-invariants.md"]}
    for name, command in commands():
        expected[(*name.split(), "--help")] = NAME.findall(command.help or "")
    for words, names in expected.items():
        assert run(list(words)) == 0
        printed = PATH.findall(capsys.readouterr().out)
        assert printed == [(ROOT / name).as_posix() for name in names if ".md" in name], words


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    ["why keep-the-promise", "list paxos", "break consensus --rule choose-only-once"],
)
def test_a_source_file_opens_after_an_installation(command, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr("ionian.page_paths.IS_FROM_A_WHEEL", True)
    monkeypatch.setattr("ionian.page_paths.PACKAGE", ROOT)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "60")
    assert run(command.split()) == 0
    printed = re.findall(r"([^\s(]+\.py):\d+", capsys.readouterr().out)
    assert printed
    assert [path for path in printed if not Path(path).is_file()] == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "name"),
    [
        ("prove {}", "proofs/chapters/exercises/kept_promises.py"),
        ("prove ./{}:Stage1", "proofs/chapters/elections.py"),
        ("check {}", "examples/protocols/fenced_lock.py"),
        ("replay {}", "spec/raft.py"),
        ("refine impl paxos --variant {}", "examples/first_ballot/variant.py"),
        ("refine impl {}:Node", "examples/small_raft.py"),
    ],
)
def test_an_error_keeps_a_typed_path_and_names_the_installed_file(
    command, name, tmp_path, monkeypatch, capsys
):
    monkeypatch.setattr("ionian.page_paths.IS_FROM_A_WHEEL", True)
    monkeypatch.setattr("ionian.page_paths.PACKAGE", ROOT)
    monkeypatch.chdir(tmp_path)
    assert run(command.format(name).split()) == 2
    *error, note = capsys.readouterr().err.splitlines()
    assert (ROOT / name).as_posix() not in "".join(error)
    assert note == f"Ionian's own {name} is at {(ROOT / name).as_posix()}"


def test_a_source_file_of_the_user_keeps_its_name(tmp_path, monkeypatch):
    monkeypatch.setattr("ionian.page_paths.IS_FROM_A_WHEEL", True)
    monkeypatch.setattr("ionian.page_paths.PACKAGE", ROOT)
    monkeypatch.chdir(tmp_path)
    (tmp_path / "spec").mkdir()
    (tmp_path / "spec/raft.py").touch()
    own = "spec/raft.py:1, spec/mine.py:2, my/spec/paxos.py:3"
    assert (
        with_source_paths(f"{own}, spec/paxos.py:4") == f"{own}, {ROOT.as_posix()}/spec/paxos.py:4"
    )


@pytest.mark.long
def test_a_wheel_has_every_named_file(tmp_path):
    """The wheel is built from a source distribution, as a release would be."""
    clone, site, project = tmp_path / "clone", tmp_path / "site", tmp_path / "project"
    unneeded = shutil.ignore_patterns(".*", "tests", "build", "__pycache__", "*.egg-info")
    shutil.copytree(ROOT, clone, symlinks=True, ignore=unneeded)
    for name in FOLDERS:
        (clone / "ionian" / name).unlink(missing_ok=True)
    install = [
        sys.executable,
        "-m",
        "pip",
        "install",
        "-q",
        "--no-compile",
        "--no-deps",
        "--target",
    ]
    subprocess.run([*install, tmp_path / "tools", "setuptools>=77"], check=True)
    make_sdist = "from setuptools import build_meta; build_meta.build_sdist('dist')"
    environment = os.environ | {"PYTHONPATH": str(tmp_path / "tools")}
    subprocess.run([sys.executable, "-c", make_sdist], cwd=clone, env=environment, check=True)
    subprocess.run([*install, site, *clone.glob("dist/*.tar.gz")], check=True)

    project.mkdir()
    names = named_files()
    program = "import sys; from ionian.page_paths import with_paths; print(with_paths(sys.argv[1]))"
    printed = subprocess.check_output(
        [sys.executable, "-c", program, "\n".join(names)],
        cwd=project,
        env=os.environ | {"PYTHONPATH": str(site)},
        text=True,
    )
    for name, path in zip(names, map(Path, printed.splitlines()), strict=True):
        assert path.is_relative_to(site)
        assert path.read_bytes() == (ROOT / name).read_bytes()
