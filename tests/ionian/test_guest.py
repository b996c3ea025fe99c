"""Ionian beside a user's own `spec`, `impl` or `proofs`."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.folders import FOLDERS
from ionian.former.names.finder import SWITCH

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
FORMER = """
from impl.raft import Raft
from spec import voting
import ionian.impl.raft, ionian.spec.abstract.voting
print(Raft is ionian.impl.raft.Raft and voting is ionian.spec.abstract.voting)
"""


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True, parents=True)
        (folder / name).write_text(text)


def output(folder, *words, python=None):
    """Without another Python, the clone is on the path, where it competes with the user's files."""
    environment = os.environ | {"PYTHONPATH": "" if python else str(ROOT)}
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


def test_a_plain_folder_takes_only_the_names_of_its_files(tmp_path):
    write(tmp_path, {"spec/paxos.py": WRONG, "impl/raft/raft.go": ""})
    assert output(tmp_path, "-c", FORMER) == "True\n"


READ_DATA = """
from importlib.resources import files
for name in ("spec", "proofs", "impl.raft", "spec.paxos", "model_check"):
    print((files(name) / "data.txt").read_text())
"""
DATA = {
    f"{folder}/data.txt": folder
    for folder in ("spec", "proofs", "impl/raft", "spec/paxos", "model_check")
}


@pytest.mark.slow
@pytest.mark.parametrize("python", [None, sys.executable], ids=["clone", "installed"])
def test_a_folder_without_python_wins_and_former_imports_still_work(tmp_path, python):
    write(tmp_path, DATA)
    former = "from model_check import check; from spec.paxos import *; print(check.__name__, Paxos)"
    *data, same, names = output(
        tmp_path, "-c", READ_DATA + FORMER + former, python=python
    ).splitlines()
    assert data == list(DATA.values())
    assert (same, names) == ("True", "check <class 'ionian.spec.paxos.Paxos'>")


def test_a_module_in_an_archive_wins_too(tmp_path):
    write(tmp_path, {"app/spec/paxos.py": "mine = True"})
    archive = shutil.make_archive(tmp_path / "app", "zip", tmp_path / "app")
    program = f"import ionian.spec.paxos, sys; sys.path.append({archive!r}); from spec import paxos"
    assert output(tmp_path, "-c", f"{program}; print(paxos.mine)") == "True\n"


@pytest.mark.inside
@pytest.mark.parametrize("first", ["", "import ionian.spec.raft"])
def test_the_former_top_level_names_can_be_turned_off(tmp_path, monkeypatch, first):
    monkeypatch.setenv(SWITCH, "1")
    write(tmp_path, {"spec/data.txt": "", "later/impl.py": "mine = True"})
    program = f"""{first}
import spec, sys
from importlib.util import find_spec
print(find_spec("impl"), find_spec("spec.raft"), hasattr(spec, "raft"))
sys.path.append("later")
import impl, ionian.spec.voting
print(impl.mine, ionian.spec.voting.__name__)
"""
    shown = output(tmp_path, "-c", program, python=sys.executable)
    assert shown == "None None False\nTrue ionian.spec.abstract.voting\n"


@pytest.mark.inside
def test_a_clone_on_the_path_loads_once_without_the_top_level_names(tmp_path, monkeypatch):
    monkeypatch.setenv(SWITCH, "1")
    assert output(tmp_path, "-c", FORMER) == "True\n"


@pytest.mark.inside
@pytest.mark.parametrize("file", ["mine.py", "spec/mine.py", "checks/mine.py"])
def test_a_command_finds_the_users_module_and_then_ours(tmp_path, monkeypatch, file):
    variant = "from spec.paxos import Paxos\n\nclass Mine(Paxos): ...\n"
    write(tmp_path / "with", {"spec/paxos.py": WRONG, file: variant})
    write(tmp_path / "without", {file: variant})
    small = "--acceptors 1 --ballots 1 --values 1 --property agreement"
    for folder, scope, status in (("with", "", 1), ("without", small, 0)):
        monkeypatch.chdir(tmp_path / folder)
        assert run(f"check {file} --engine interpreter --max-time 60 {scope}".split()) == status


@pytest.mark.parametrize(
    ("program", "folder"),
    [
        ("from spec.paxos import Paxos", "project"),
        ("from spec import paxos", "."),
        ("import ionian; import spec.paxos", "."),
    ],
)
def test_a_module_of_the_user_off_the_path_is_not_replaced(tmp_path, program, folder):
    write(tmp_path / "project", {"spec/paxos.py": WRONG, "tests/program.py": program})
    with pytest.raises(AssertionError, match="`spec.paxos` may mean .*project.spec.paxos.py"):
        output(tmp_path / folder, tmp_path / "project/tests/program.py")


def test_nor_is_one_that_joins_the_path_later(tmp_path):
    write(tmp_path, {"project/spec/paxos.py": WRONG})
    with pytest.raises(AssertionError, match="`spec.paxos` may mean"):
        output(tmp_path, "-c", "import spec, sys; sys.path.append('project'); import spec.paxos")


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
    assert output(project, "-c", FORMER, python=python) == "True\n"
    assert "PROVED" in output(project, "-m", "ionian", "prove", "voting", python=python)
    why = output(project, "-m", "ionian", "prove", "raft", "--why", "log_matching", python=python)
    assert " impl/raft/" in why
    term = output(project, "-m", "ionian", "why", "inductive invariant", python=python)
    assert (project / term.partition("chapter: ")[2].splitlines()[0]).is_file()
    mypy = ["-m", "mypy", "--python-executable", python, "typed.py"]
    assert "ionian.impl.raft.core.Raft" in output(project, *mypy, python=sys.executable)
    for layout in LAYOUTS:
        found = verdicts_on_users_files(tmp_path / layout, layout, python)
        assert found == ["violated"] * len(FOLDERS)
