"""Ionian beside a user's own `spec`, `impl` or `proofs`."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.folders import FOLDERS

ROOT = Path(__file__).parents[2]
WRONG = """
from ionian import Protocol, Scope, action, invariant

class Paxos(Protocol):
    default_scope = Scope()
    chosen: bool

    def init(self) -> None:
        self.chosen = False

    @action
    def choose(self) -> None:
        self.chosen = True

    @invariant
    def agreement(self) -> bool:
        return not self.chosen
"""
LAYOUTS = {
    "a file": ("{}", ["{}.py"]),
    "a plain folder": ("{}.paxos", ["{}/paxos.py"]),
    "a package": ("{}.paxos", ["{}/paxos.py", "{}/__init__.py"]),
}


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True, parents=True)
        (folder / name).write_text(text)


def output(folder, *words, python=None):
    """Without another Python, this is the Ionian that the tests have installed."""
    environment = os.environ | {"PYTHONPATH": ""}
    done = subprocess.run(
        [python or sys.executable, *words],
        cwd=folder,
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def verdicts_on_users_files(folder, layout, python=None):
    module, files = LAYOUTS[layout]
    write(folder, {file.format(name): WRONG for file in files for name in FOLDERS})
    check = "import ionian; print(ionian.check(Paxos, engine='interpreter').verdict)"
    lines = [f"from {module.format(name)} import Paxos; {check}" for name in FOLDERS]
    return output(folder, "-c", "\n".join(lines), python=python).split()


@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_users_module_wins(tmp_path, layout):
    assert verdicts_on_users_files(tmp_path, layout) == ["violated"] * len(FOLDERS)


@pytest.mark.parametrize("name", FOLDERS)
def test_a_bare_name_is_never_ionians(name, tmp_path):
    with pytest.raises(AssertionError, match=f"No module named '{name}'"):
        output(tmp_path, "-c", f"import ionian.{name}; import {name}")
    with pytest.raises(AssertionError, match=f"ImportError: write `ionian.{name}`"):
        output(ROOT, "-c", f"import {name}")


def test_ionian_takes_no_package_of_the_user_for_its_own(tmp_path):
    write(tmp_path, {f"{name}/__init__.py": "mine = True" for name in FOLDERS})
    program = "; ".join(f"import ionian.{n}; print(hasattr(ionian.{n}, 'mine'))" for n in FOLDERS)
    assert output(tmp_path, "-c", program).split() == ["False"] * len(FOLDERS)


def test_a_copy_of_the_specs_alone_still_counts_as_ionians(tmp_path):
    shutil.copytree(ROOT / "spec", tmp_path / "spec")
    program = """
import ionian.spec.paxos as paxos
from ionian.language.errors import is_shipped
print(paxos.__file__, is_shipped(paxos.__file__))
"""
    assert output(tmp_path, "-c", program) == f"{tmp_path / 'spec' / 'paxos.py'} True\n"


@pytest.mark.inside
@pytest.mark.parametrize("file", ["mine.py", "spec/mine.py", "checks/mine.py"])
def test_a_command_finds_the_users_module_or_names_ours(tmp_path, monkeypatch, capsys, file):
    variant = "from spec.paxos import Paxos\n\nclass Mine(Paxos): ...\n"
    write(tmp_path / "with", {"spec/paxos.py": WRONG, file: variant})
    write(tmp_path / "without", {file: variant})
    for folder, status in (("with", 1), ("without", 2)):
        monkeypatch.chdir(tmp_path / folder)
        assert run(["check", file, "--engine", "interpreter"]) == status
    assert "import `ionian.spec" in " ".join(capsys.readouterr().err.split())


def test_a_file_that_hides_its_own_base_is_told_the_new_name(tmp_path, capsys):
    write(tmp_path, {"spec.py": "from spec.raft import Raft\n"})
    assert run(["check", str(tmp_path / "spec.py")]) == 2
    assert "`ionian.spec.raft`" in capsys.readouterr().err


@pytest.mark.long
@pytest.mark.parametrize("way", ["git", "editable"])
def test_each_install_from_outside_the_checkout(tmp_path, way):
    clone, project = tmp_path / "clone", tmp_path / "project"
    unneeded = shutil.ignore_patterns(".*", "tests", "build", "__pycache__", "*.egg-info")
    shutil.copytree(ROOT, clone, symlinks=True, ignore=unneeded)
    for name in FOLDERS:
        (clone / "ionian" / name).unlink(missing_ok=True)
    if way == "git":
        commit = "git init -q && git add . && git -c user.name=a -c user.email=a@a commit -qm a"
        subprocess.run(commit, shell=True, cwd=clone, check=True)
    output(tmp_path, "-m", "venv", "--without-pip", "venv")
    python = tmp_path / "venv/bin/python"
    source = {"git": [f"git+{clone.as_uri()}"], "editable": ["-e", clone]}[way]
    install = ["-m", "pip", "--python", python, "install", "--no-compile", *source]
    # With the clone on its path, pip would take Ionian for installed.
    output(tmp_path, *install, python=sys.executable)

    write(project, {"impl/raft/raft.go": ""})
    imports = "from ionian import Replica, Protocol\nfrom ionian.impl.raft import Raft\n"
    write(project, {"typed.py": imports + "reveal_type(Raft.tick)\n"})
    startup = [file.read_text() for file in (tmp_path / "venv").rglob("ionian.pth")]
    assert [text for text in startup if text.startswith("import")] == []
    small = ["--nodes", "3", "--terms", "2", "--index", "1"]
    assert "HOLDS" in output(project, "-m", "ionian", "check", "raft", *small, python=python)
    quick = ["refine", "impl", "raft", "--quick"]
    assert "CONFORMS" in output(project, "-m", "ionian", *quick, python=python)
    assert "PROVED" in output(project, "-m", "ionian", "prove", "voting", python=python)
    why = output(project, "-m", "ionian", "why", "log_matching", "--full", python=python)
    assert " impl/raft/" in why
    term = output(project, "-m", "ionian", "why", "inductive invariant", python=python)
    assert (project / term.partition("chapter: ")[2].splitlines()[0]).is_file()
    mypy = ["-m", "mypy", "--python-executable", python, "typed.py"]
    assert "ionian.impl.raft.core.Raft" in output(project, *mypy, python=sys.executable)
    for layout in LAYOUTS:
        found = verdicts_on_users_files(tmp_path / layout, layout, python)
        assert found == ["violated"] * len(FOLDERS)
